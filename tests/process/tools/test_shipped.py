"""What only the release build does, and that every program is tested as it ships."""
import os
import pathlib
import re
import signal
import subprocess

import pytest

from cluster import ROOT, wait_until
from shipped import CASES, EVERYWHERE

# A release has no planted defects, so this replaces a function of libm that expressions call.
ASSERTING_CBRT = """
#include <assert.h>
double cbrt(double x)
{
    assert(x != 1);
#line 1 "node/store/memory/row_index.c"
    assert(x != 2);
    return x;
}
"""
ROOTS = """document: { dsl: '1.0.3', namespace: default, name: roots, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - first: { set: { now: '${ .now | cbrt }', later: '${ .later }' } }
  - nap: { wait: PT0.1S }
  - second: { set: '${ .later | cbrt }' }
"""


@pytest.mark.release
def test_every_program_has_sanitized_cases_and_a_case_on_the_release_build(test):
    assert set(os.listdir(os.path.dirname(test.pawld))) == {*CASES, *EVERYWHERE}
    for program, prefix in CASES.items():
        files = pathlib.Path(ROOT).glob(f'{prefix}*.py')
        assert any('mark.quick' in file.read_text() for file in files), program


@pytest.mark.release
def test_a_release_has_no_failpoints(test):
    build = pathlib.Path(test.options.build)
    files = [*(build / 'bin').iterdir(), build / 'client' / 'libpawl.so']
    assert [file.name for file in files if b'failpoint' in file.read_bytes().lower()] == []


@pytest.mark.release
def test_libpawl_is_small_and_has_few_dependencies(test):
    stripped = pathlib.Path(test.path('libpawl.so'))
    subprocess.run(['strip', '--strip-unneeded', '-o', stripped,
                    os.path.join(test.options.build, 'client', 'libpawl.so')], check=True)
    assert stripped.stat().st_size < 530_000

    dynamic = subprocess.check_output(['readelf', '--dynamic', stripped], text=True)
    needed = set(re.findall(r'\(NEEDED\).*\[lib([a-z]+)', dynamic))
    assert {'nng', 'sodium'} <= needed <= {'c', 'm', 'nng', 'sodium', 'yaml', 'zstd'}


@pytest.mark.release
def test_a_release_contains_any_assertion_except_those_of_the_store(test):
    source, library = test.write('cbrt.c', ASSERTING_CBRT), test.path('cbrt.so')
    subprocess.run(['cc', '-shared', '-fPIC', '-fno-builtin', '-o', library, source], check=True)
    cluster = test.cluster(1)
    [node] = cluster.nodes
    node.environment = dict(os.environ, LD_PRELOAD=library)
    node.within = ['prlimit', '--core=0']
    cluster.form()
    test.pawl_ok('def', 'deploy', test.write('roots.yaml', ROOTS))

    def start(name, now, later):
        return ('wf', 'start', 'roots', '--id', name, '-i', f'{{"now": {now}, "later": {later}}}')

    rejected = test.pawl(*start('command', 1, 0))
    assert rejected.code != 0 and 'a defect in pawl' in rejected.err, rejected
    assert test.pawl('wf', 'show', 'command').code != 0
    test.pawl_ok(*start('timer', 0, 1))
    wait_until('the quarantine', lambda: 'is quarantined' in test.pawl('wf', 'why', 'timer').out)
    test.pawl_ok(*start('healthy', 0, 0), '--wait')
    assert node.is_running() and 'assertion failed at cbrt.c:5 in cbrt: x != 1' in node.log()

    # The store's memory may be inconsistent after an assertion, so the node must not continue.
    test.spawn('start', test.words(*start('store', 2, 0)))
    assert node.wait() == -signal.SIGABRT
    assert "node/store/memory/row_index.c:1: cbrt: Assertion `x != 2' failed" in node.log()
    os.truncate(node.log_path, 0)  # the fixture fails a case whose logs report an assertion
