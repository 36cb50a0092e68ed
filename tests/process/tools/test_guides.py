"""A reader who saves the files of a guide and types its commands sees what the guide shows."""
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from cluster import DEADLINE_S, ROOT, Failed, wait_until
from gateway import Gateway

GUIDES = ('definitions', 'starting', 'signals', 'schedules', 'releasing')
BLOCK = re.compile(r'^```(\w+)\n(.*?)^```\n(?:\n```text\n(.*?)^```$)?', re.S | re.M)


def is_shown(output, shown):
    """Three dots stand for any lines, or for the rest of one."""
    pattern = ''.join(r'(?:.*\n)*?' if line == '...' else
                      '.*'.join(map(re.escape, line.split('...'))) + '\n'
                      for line in shown.splitlines())
    return re.fullmatch(pattern, output) is not None


def follow(test, page):
    test.cluster(1).form()
    gateway, folder = Gateway(test).start(), Path(test.path('reader'))
    (folder / 'node_modules').mkdir(parents=True)
    (folder / 'node_modules/pawl-sdk').symlink_to(f'{ROOT}/sdk/typescript')
    programs = [os.path.dirname(path) for path in (test.pawl_path, sys.executable)]
    environment = test.environment | {
        'PATH': os.pathsep.join([*programs, os.environ['PATH']]), 'PAWL_URL': gateway.url,
        'PAWL_TOKEN': gateway.token, 'PYTHONPATH': f'{ROOT}/sdk/python/src'}

    def run(script, shown):
        ended = subprocess.run(['bash', '-ec', script], cwd=folder, env=environment, text=True,
                               capture_output=True, timeout=DEADLINE_S, check=False)
        if ended.returncode != 0 or (shown and not is_shown(ended.stdout, shown)):
            raise Failed(f'{script}printed\n{ended.stdout}{ended.stderr}')
        return True

    for language, text, shown in BLOCK.findall(page):
        if language != 'sh':
            (folder / text.split()[1]).write_text(text)  # the first comment names the file
        elif text.endswith(' &\n'):
            *before, worker = text.removesuffix(' &\n').splitlines(keepends=True)
            run(''.join(before), shown)
            test.spawn('worker', test.words(*shlex.split(worker)[1:]))
        elif text.startswith('pawl wf ls'):  # a reader takes longer than this test
            wait_until(text, lambda text=text, shown=shown: run(text, shown))
        else:
            run(text, shown)


def read(guide):
    return Path(ROOT, f'docs/guides/{guide}.md').read_text()


@pytest.mark.parametrize('guide', GUIDES)
def test_the_guide_works(test, guide):
    follow(test, read(guide))


def test_a_finished_id_starts_again_without_the_reuse_policy(test):
    with pytest.raises(Failed, match=r'(?s)printed\nstarted\nalready started\n.*\nstarted\n'):
        follow(test, read('starting').replace(', on_reuse="reject"', ''))
