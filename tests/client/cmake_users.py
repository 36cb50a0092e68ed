"""Both CMake recipes of the library guide build a program outside the tree.

FetchContent clones the last commit, so it does not see uncommitted changes.

Usage: cmake_users.py BUILD_DIR
"""
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROJECT = '''\
cmake_minimum_required(VERSION 4.4)
project(user C)
enable_testing()
add_executable(hello hello.c)
add_custom_target(programs) # a name that pawl's own build uses
'''
PROGRAM = '''\
#include <pawl.h>
#include <pawl/pawl.h>
#include <stdio.h>
int main() { int unused; return puts(pawl_error_name(PAWL_E_INVALID)) < 0; }
'''


def run(*words):
    result = subprocess.run(list(map(str, words)), capture_output=True, text=True, check=False)
    assert result.returncode == 0, f'{words}\n{result.stdout}{result.stderr}'
    return result.stdout


def build_user(directory, recipe, *options):
    """The program has an unused variable, so it fails if pawl's warning options reach it."""
    directory.mkdir()
    (directory / 'CMakeLists.txt').write_text(PROJECT + recipe)
    (directory / 'hello.c').write_text(PROGRAM)
    build = directory / 'build'
    run('cmake', '-G', 'Ninja', '-S', directory, '-B', build, *options)
    run('cmake', '--build', build, '--parallel', 2)
    assert run(build / 'hello') == 'INVALID\n'
    return build


def check_old_source_is_rejected(directory, find, prefix):
    """A program that asks for an earlier version reads the answers by other names."""
    directory.mkdir()
    (directory / 'CMakeLists.txt').write_text(PROJECT + re.sub(r'pawl [\d.]+', 'pawl 0.8', find))
    result = subprocess.run(['cmake', '-G', 'Ninja', '-S', directory, '-B', directory / 'build',
                             f'-DCMAKE_PREFIX_PATH={prefix}'], capture_output=True, text=True,
                            check=False)
    assert 'compatible with requested version "0.8"' in ' '.join(result.stderr.split()), result


def main():
    guide = (ROOT / 'docs' / 'reference' / 'c.md').read_text()
    find, fetch = re.findall(r'^```cmake\n(.*?)^```$', guide, re.S | re.M)
    with tempfile.TemporaryDirectory(prefix='pawl-cmake.') as name:
        top = pathlib.Path(name)
        for component in ('library', 'development'):
            run('cmake', '--install', sys.argv[1], '--prefix', top / 'a', '--component', component)
        (top / 'a').rename(top / 'moved')
        build_user(top / 'find', find, f'-DCMAKE_PREFIX_PATH={top}/moved')
        check_old_source_is_rejected(top / 'old', find, top / 'moved')
        build_user(top / 'source', find, f'-DCMAKE_PREFIX_PATH={sys.argv[1]}')

        commit = run('git', '-C', ROOT, 'rev-parse', 'HEAD').strip()
        build = build_user(top / 'fetch', fetch, f'-DPAWL_GIT=file://{ROOT}',
                           f'-DPAWL_COMMIT={commit}')
        assert 'Total Tests: 0' in run('ctest', '--test-dir', build, '-N')
        cache = (build / 'CMakeCache.txt').read_text()
        needed = set(re.findall(r'^(\w+)_MODULE_NAME:INTERNAL=.', cache, re.M))
        assert needed == {'MSGPACK', 'SODIUM', 'YAML', 'ZSTD'}, needed
        assert 'cmocka' not in cache
    print('find_package and FetchContent both provide pawl::pawl')


main()
