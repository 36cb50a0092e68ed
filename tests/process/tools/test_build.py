"""scripts/build, which cases and benchmarks run at the same time."""
import os
import pathlib
import shutil
import subprocess

from cluster import ROOT

# Fails if another call is in progress.
CMAKE = '#!/bin/sh\nmkdir busy || exit\nsleep 0.1\nrmdir busy\necho "$1" >>calls\n'


def test_builds_of_one_preset_take_turns(tmp_path):
    script = shutil.copytree(pathlib.Path(ROOT, 'scripts'), tmp_path / 'scripts') / 'build'
    (tmp_path / 'cmake').write_text(CMAKE)
    (tmp_path / 'cmake').chmod(0o755)
    environment = os.environ | {'PATH': f'{tmp_path}:{os.environ["PATH"]}',
                                'XDG_CACHE_HOME': str(tmp_path)}  # without a fetched CMake
    builds = [subprocess.Popen([script, 'sim'], env=environment) for _ in range(3)]
    assert [build.wait() for build in builds] == [0, 0, 0]
    assert (tmp_path / 'calls').read_text().split() == ['--preset', '--build'] * 3
