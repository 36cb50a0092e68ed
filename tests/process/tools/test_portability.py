"""The archive's checks of its files, and warnings in a user's build."""
import os
import runpy
import shutil
import subprocess
from pathlib import Path

from cluster import ROOT

BUNDLE = runpy.run_path(f'{ROOT}/packaging/archive/bundle.py')


def test_a_program_of_this_machine_is_rejected_for_the_archive(tmp_path: Path) -> None:
    shutil.copy('/usr/bin/openssl', tmp_path)
    problems = BUNDLE['problems'](tmp_path)
    assert {'openssl needs GLIBC_2.34 of libc.so.6', 'openssl needs libssl.so.3'} <= set(problems)
    assert not [problem for problem in problems if 'GLIBC_2.4 ' in problem]


def test_warnings_are_errors_only_for_the_tests(tmp_path: Path) -> None:
    (tmp_path / 'a.c').write_text('static int unused;\n')
    (tmp_path / 'CMakeLists.txt').write_text(
        'cmake_minimum_required(VERSION 4.4)\nproject(a C)\n'
        f'include("{ROOT}/cmake/pawl.cmake")\nadd_library(a a.c)\n')
    for value, status in (('', 0), ('1', 1)):
        ended = subprocess.run('cmake -G Ninja -B out && ninja -C out', shell=True, cwd=tmp_path,
                               env=os.environ | {'PAWL_WERROR': value}, capture_output=True,
                               text=True, check=False)
        assert ended.returncode == status and 'unused-variable' in ended.stdout, ended


def test_the_demo_tolerates_warnings_and_the_tests_reuse_its_objects(tmp_path: Path) -> None:
    (tmp_path / 'a.c').write_text('static int unused;\n')
    (tmp_path / 'CMakeLists.txt').write_text(
        'cmake_minimum_required(VERSION 4.4)\nproject(a C)\n'
        f'include("{ROOT}/cmake/pawl.cmake")\nadd_library(a a.c)\n')
    for value, expected in (('0', 'unused-variable'), ('1', 'no work to do')):
        assert expected in subprocess.check_output(
            'cmake -G Ninja -B out -DPAWL_FAILPOINTS=ON && ninja -C out', shell=True, cwd=tmp_path,
            env=os.environ | {'PAWL_WERROR': value}, text=True)
