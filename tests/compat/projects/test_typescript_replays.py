"""A release's TypeScript SDK and today's replay each other's turns, as in a rolling upgrade."""

import subprocess
from pathlib import Path

import pytest
from releases import LAST, ROOT, build_typescript


@pytest.mark.parametrize('writer', ['release', pytest.param('today', marks=pytest.mark.slow)])
@pytest.mark.parametrize('release', [LAST], ids=str)
def test_random_functions_replay(release, writer):
    released = release.build()
    trees = [released, ROOT] if writer == 'release' else [ROOT, released]
    build_typescript(ROOT)

    words = ['node', Path(__file__).with_name('cross_replay.mjs'), released / 'build/bin/pawl']
    ended = subprocess.run([*words, *trees], capture_output=True, text=True, check=False)
    assert ended.returncode == 0, ended.stderr
    assert int(ended.stdout) > 100
