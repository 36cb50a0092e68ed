"""Today's pawl.h and libpawl keep the interface of the last release."""

import re
import subprocess

import abi
import pytest
from releases import LAST, RELEASES, ROOT

HEADER = ROOT / 'client' / 'pawl.h'
# The changelog has the upgrade step of each. They came with a new soname.
REMOVED = {'pawl_schedules()', 'PAWL_E_WAITS_FOR_PERSON'}
MOVED = re.compile(r'pawl_problem\.(effect|is_retryable|message|data_\w+|is_data_omitted)'
                   r'|pawl_publish\.(on_reuse|baggage|started_run)|PAWL_REUSE_ALLOW')


def _interface(release, scratch):
    tree = release.build()
    return abi.read_header(tree / 'client' / 'pawl.h', tree, scratch)


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_header_is_compatible(release, tmp_path):
    today = abi.read_header(HEADER, ROOT, tmp_path)
    breaks = abi.header_breaks(_interface(release, tmp_path), today)
    assert {name for name in breaks if not MOVED.fullmatch(name)} == REMOVED


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_symbols_keep_their_versions(release, today):
    old, new = abi.read_symbols(release.programs().library), abi.read_symbols(today.library)
    assert old
    if release.programs().library.name.startswith(today.library.name):
        assert abi.symbol_breaks(old, new) == {}
    else:  # Not even a link under the old soname may load the new library.
        assert set(old.values()).isdisjoint(new.values())


def test_library_exports_the_header(today, tmp_path):
    facts = abi.read_header(HEADER, ROOT, tmp_path).facts
    declared = {name.removesuffix('()') for name in facts if name.endswith('()')}
    assert declared == abi.read_symbols(today.library).keys()


def test_version_is_the_same_everywhere(today, tmp_path):
    source = tmp_path / 'version.c'
    source.write_text(r"""
        #include <stdio.h>
        #include "client/pawl.h"
        int main(void)
        {
            printf("%d.%d.%d %s", PAWL_VERSION_MAJOR, PAWL_VERSION_MINOR, PAWL_VERSION_PATCH,
                   pawl_version());
        }""")
    program = today.compile(source, tmp_path)
    versions = subprocess.check_output([program], env=today.loading({}), text=True).split()
    _, of_pawld = subprocess.check_output([today.pawld, '--version'], text=True).split()
    assert versions == [of_pawld, of_pawld]


@pytest.mark.parametrize(
    ('pattern', 'replacement', 'broken'),
    [
        (r'uint32_t priority;', r'\g<0> uint32_t added;', {'pawl_start.added'}),
        (r'uint32_t priority;', r'\g<0> uint64_t added;', set()),
        (r'uint32_t priority;', r'int32_t priority;', {'pawl_start.priority'}),
        (r'uint32_t ordinal;', r'\g<0> uint64_t added;', {'sizeof(pawl_fence)'}),
        (r'PAWL_ACT_GIVE_UP = 20', r'PAWL_ACT_GIVE_UP = 21', {'PAWL_ACT_GIVE_UP'}),
        (r'pawl_task_step\(', r'pawl_task_number(', {'pawl_task_step()'}),
        (r'uint32_t voters, ', r'uint64_t voters, ', {'pawl_init()'}),
    ],
)
def test_check_detects_a_changed_header(pattern, replacement, broken, tmp_path):
    tree = tmp_path / 'release'
    RELEASES[0].extract(tree, 'client', 'proto')  # whose header is a single file
    released = abi.read_header(tree / 'client' / 'pawl.h', tree, tmp_path)
    text, count = re.subn(pattern, replacement, (tree / 'client' / 'pawl.h').read_text())
    assert count == 1
    (tmp_path / 'pawl.h').write_text(text)
    changed = abi.read_header(tmp_path / 'pawl.h', tree, tmp_path)
    assert abi.header_breaks(released, changed).keys() == broken


def test_check_detects_changed_symbols():
    old = {'kept': 'A', 'moved': 'A', 'removed': 'A'}
    new = {'kept': 'A', 'moved': 'B', 'added': 'B', 'added_to_old_node': 'A'}
    assert abi.symbol_breaks(old, new).keys() == {'moved', 'removed', 'added_to_old_node'}
