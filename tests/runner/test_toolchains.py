"""scripts/install-toolchains, with a mock of conda-forge."""
import os
import shutil
import subprocess

import pytest

from jobs import ROOT

FETCHES = r'''mkdir -p "$1/bin" && cd "$1/bin"
printf '#!/bin/sh\necho 4.4.9\n' >cmake && chmod +x cmake'''


def program(path, text):
    path.parent.mkdir(exist_ok=True)
    path.write_text(f'#!/bin/sh\n{text}\n')
    path.chmod(0o755)


@pytest.fixture
def shell(tmp_path):
    """Runs a command in a copy of the scripts, for a user who has that version of CMake."""
    shutil.copytree(ROOT / 'scripts', tmp_path / 'scripts')
    shutil.copy(ROOT / '.python-version', tmp_path)

    def run(command, cmake, conda=FETCHES):
        program(tmp_path / 'own/cmake', f'echo cmake version {cmake}')
        program(tmp_path / 'scripts/install-conda', conda)
        environment = os.environ | {'PATH': f'{tmp_path}/own:/usr/bin:/bin',
                                    'XDG_CACHE_HOME': str(tmp_path / 'cache')}
        return subprocess.run(['bash', '-ec', command], cwd=tmp_path, env=environment,
                              capture_output=True, text=True, check=False)

    return run


USED = 'scripts/install-toolchains --print cmake; source scripts/common.sh; cmake --version'


@pytest.mark.parametrize('version', ['4.4', '4.4.0', '4.10.1', '5.0.0'])
def test_a_toolchain_that_is_new_enough_is_used(shell, version):
    ended = shell(USED, version, conda='exit 1')
    assert ended.stdout == f'toolchains: cmake {version}\ncmake version {version}\n', ended


def test_an_older_toolchain_is_replaced_until_the_user_upgrades_it(shell):
    assert shell(USED, '3.25.1').stdout.endswith('toolchains: cmake 4.4.9\n4.4.9\n')
    assert shell(USED, '3.25.1', conda='exit 1').stdout == 'toolchains: cmake 4.4.9\n4.4.9\n'
    assert shell(USED, '4.5.0').stdout == 'toolchains: cmake 4.5.0\ncmake version 4.5.0\n'


@pytest.mark.parametrize('conda', ['exit 1', 'mkdir -p "$1"'], ids=['fails', 'installs nothing'])
def test_a_failed_fetch_says_what_to_install_and_is_tried_again(shell, conda):
    ended = shell(USED, '4.3.9', conda)
    assert ended.returncode == 1 and 'could not fetch cmake 4.4; install it' in ended.stderr
    assert shell(USED, '4.3.9').stdout.endswith('\n4.4.9\n')


def test_an_unknown_toolchain_is_rejected(shell):
    ended = shell('scripts/install-toolchains cmake rust', '3.25.1')
    assert ended.returncode == 2 and "unknown toolchain 'rust'" in ended.stderr
    assert ended.stdout == ''
