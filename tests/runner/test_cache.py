"""The cache of build outputs, which all clones share."""
import os
import subprocess

import pytest

from jobs import ROOT

SCRIPT = '''
source "$1/scripts/common.sh"
produce() { mkdir -p out; echo "${PWD##*/}" | tee out/a >b; [[ ${PWD##*/} != broken ]]; }
cached "$2" out b -- produce
cat out/* b
'''


@pytest.fixture
def build(tmp_path):
    def builders(clone, key):
        """Returns the names of the clones that produced the files, or None after a failure."""
        (tmp_path / clone).mkdir(exist_ok=True)
        ended = subprocess.run(['bash', '-euc', SCRIPT, 'bash', ROOT, key], cwd=tmp_path / clone,
                               env=os.environ | {'XDG_CACHE_HOME': str(tmp_path / 'a cache')},
                               stdout=subprocess.PIPE, text=True, check=False)
        return set(ended.stdout.split()) if ended.returncode == 0 else None
    return builders


def test_only_an_equal_key_restores_and_it_leaves_no_older_file(build, tmp_path):
    assert build('first', 'one') == {'first'}
    assert build('second', 'two') == {'second'}
    (tmp_path / 'second/out/older').write_text('older\n')
    assert build('second', 'one') == {'first'}


def test_a_failed_build_and_a_truncated_entry_are_not_restored(build, tmp_path):
    assert build('broken', 'one') is None
    assert build('first', 'one') == {'first'}
    [entry] = tmp_path.rglob('*.tar')
    os.truncate(entry, 1030)
    assert build('second', 'one') == {'second'}
    assert build('third', 'one') == {'second'}
