"""Every script explains itself, and calls the tools that its options promise."""
import os
import shutil
import subprocess

import pytest
from jobs import ROOT


def test_every_script_prints_its_help():
    scripts = [path for path in (ROOT / 'scripts').iterdir()
               if path.is_file() and os.access(path, os.X_OK)]
    assert ROOT / 'scripts/bench' in scripts

    for script in scripts:
        ended = subprocess.run([script, '--help'], capture_output=True, text=True, check=False)
        assert ended.returncode == 0 and f'scripts/{script.name}' in ended.stdout, ended


def calls_of(root, mocks, *words):
    """Runs a copy of a script, and returns its calls of the mocked scripts and programs."""
    scripts = shutil.copytree(ROOT / 'scripts', root / 'scripts')
    for name in mocks:
        (scripts / name).write_text(f'#!/bin/sh\necho {name} "$@" >>{root}/calls\n')
        (scripts / name).chmod(0o755)

    subprocess.run(words, cwd=root, check=True,
                   env=os.environ | {'PATH': f'{scripts}:{os.environ["PATH"]}',
                                     'XDG_CACHE_HOME': str(root)})  # without fetched toolchains
    return (root / 'calls').read_text()


def test_the_build_of_the_readme_packs_every_sdk_that_init_offers(tmp_path):
    mocks = ('install', 'cmake', 'mvn', 'build-console', 'build-manual', 'pack-sdks')
    calls = calls_of(tmp_path, mocks, 'scripts/build', '--quick')
    assert 'pack-sdks go python typescript java\n' in calls


def test_install_provides_temporal(tmp_path):
    mocks = ('apt-get', 'sudo', 'npm', 'install-conda', 'install-toolchains')
    calls = calls_of(tmp_path, mocks, 'scripts/install', '--temporal')
    assert '@temporalio/worker' in calls and 'build/temporal/server temporalio-cli' in calls


def test_install_rejects_a_second_option_and_installs_nothing(tmp_path):
    mocks = ('apt-get', 'sudo', 'npm', 'install-conda', 'install-toolchains')
    with pytest.raises(subprocess.CalledProcessError):
        calls_of(tmp_path, mocks, 'sh', '-c', 'scripts/install --demo --temporal 2>said')
    assert "unexpected argument '--temporal'" in (tmp_path / 'said').read_text()
    assert not (tmp_path / 'calls').exists()
