"""The example of a web product's jobs passes its own tests, with the commands of its README."""
import json
import os
import pathlib
import re
import shutil
import subprocess

import pytest

from cluster import ROOT
from databases import server_start

EXAMPLE = pathlib.Path(ROOT, 'examples/jobs')
COMMANDS = re.findall(r'```sh\n(.*?)\n```', (EXAMPLE / 'README.md').read_text(), re.S)[1]
BUILD, SKIP_TIME, CHAOS = COMMANDS.replace('\\\n', '').splitlines()


@pytest.fixture
def run(test):
    project = pathlib.Path(test.path('jobs'))
    shutil.copytree(EXAMPLE, project, ignore=shutil.ignore_patterns('node_modules', 'dist'))
    (project / 'node_modules').symlink_to(f'{ROOT}/build/tools/jobs/node_modules')
    pathlib.Path(test.path('node_modules')).mkdir()
    pathlib.Path(test.path('node_modules/pawl-sdk')).symlink_to(f'{ROOT}/sdk/typescript')

    server = server_start(test, 'postgresql')
    server.query((EXAMPLE / 'schema.sql').read_text())
    environment = test.environment | {
        'DATABASE_URL': server.url(), 'npm_config_update_notifier': 'false',
        'PATH': f'{os.path.dirname(test.pawl_path)}:{os.environ["PATH"]}'}

    def run(command):
        ended = subprocess.run(['bash', '-ec', command], cwd=project, env=environment, text=True,
                               stdin=subprocess.DEVNULL, capture_output=True, check=False)
        assert ended.returncode == 0, ended.stdout + ended.stderr
        return ended.stdout

    run(BUILD)
    return run


def test_the_jobs_work(run):
    assert 'ℹ pass 5\n' in run(SKIP_TIME)
    assert 'ℹ pass 1\n' in run(re.sub(r'--chaos .* -- ', '-- ', CHAOS))


@pytest.mark.integration
@pytest.mark.timeout(1800)
def test_chaos_with_cancels_calls_no_operator(run):
    for seed in 1, 2:
        verdict = json.loads(run(CHAOS.replace('--chaos', f'-o json --chaos --seed {seed}')))
        assert (verdict['stuck'], verdict['unsettled'], verdict['open']) == ([], [], 0), verdict
        assert verdict['faults']['cancel'] > 0 and verdict['undisturbed'] == [], verdict
