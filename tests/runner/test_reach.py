"""Which parts of the release tests a change outdates."""
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from jobs import PAGES_READ, ROOT
from reach import ALL, ENGINE, RULES, can_affect


def outdated(path):
    return {part for part in ALL if can_affect(path, part, ())}


def test_the_rules_name_only_parts_that_exist():
    assert all(parts <= ALL for _, parts in RULES)


@pytest.mark.parametrize('path', [
    'raft/raft.c', 'workflow/decide.c', 'node/daemon/daemon.c', 'client/lib/call.c',
    'programs/CMakeLists.txt', 'scripts/install', 'tests/runner/tiers.py', 'a-new-folder/file'])
def test_the_core_the_build_and_unknown_files_outdate_every_part(path):
    assert outdated(path) == ALL


@pytest.mark.parametrize('path, affected, unaffected', [
    ('docs/operating/upgrading.md', {'manual'}, ALL - {'manual'}),
    ('sdk/java/pom.xml', {'orm', 'chaos-seeds', 'slow-compat'}, {'explore', 'analyzer-1'}),
    ('sdk/typescript/test/jobs.test.ts', {'slow-sdk-cases', 'debian-12'}, {'containers', 'orm'}),
    ('examples/jobs/src/jobs.ts', {'orm', 'manual'}, {'kubernetes', 'slow-compat'}),
    ('examples/starter/java/pom.xml', {'packages', 'containers'}, ENGINE),
    ('tests/runner/reach.py', {'slow-cases', 'debian-12'}, {'containers', 'explore'}),
    ('tests/bench/driver/harness.py', {'slow-cases', 'budget', 'long-cases'}, {'kafka', 'orm'}),
    ('console/src/main.tsx', {'more-browser', 'containers'}, {'orm', 'mutants', 'kafka'}),
    ('programs/kafka/main.c', {'kafka', 'analyzer-2', 'asan-ctest'}, ENGINE),
    ('tests/sim/sim.c', ENGINE, {'containers', 'slow-cases'}),
    ('tests/process/kafka/test_new.py', {'kafka', 'slow-cases'}, {'orm', 'packages'}),
    ('tests/process/support/cluster.py', {'kafka', 'orm', 'packages'}, {'random'})])
def test_other_files_outdate_the_parts_that_use_them(path, affected, unaffected):
    assert affected <= outdated(path) and not unaffected & outdated(path)


def test_every_source_of_the_engine_s_tests_outdates_their_parts(request):
    listed = subprocess.check_output(
        ['ninja', '-C', request.config.option.build, '-t', 'inputs', 'sim', 'raft_random_test',
         'workflow_random_test', 'workflow_repair_test', 'workflow_explore_test'], text=True)
    sources = [str(Path(line).relative_to(ROOT)) for line in listed.splitlines()
               if line.startswith(f'{ROOT}/') and not line.startswith(f'{ROOT}/build/')]

    assert len(sources) > 500
    assert [source for source in sources if not outdated(source) >= ENGINE] == []


def test_every_user_of_the_benchmarks_modules_is_outdated_by_them():
    modules = '|'.join(path.stem for path in (ROOT / 'tests/bench/driver').glob('*.py'))
    importing = re.compile(rf'^ *(import|from) ({modules})\b', re.MULTILINE)
    users = [str(path.relative_to(ROOT)) for path in (ROOT / 'tests').rglob('*.py')
             if path.parent.name != 'driver' and importing.search(path.read_text())]

    assert 'tests/process/tools/test_bench.py' in users
    assert [user for user in users if outdated(user) - outdated('tests/bench/driver/a.py')] == []


def test_pytest_notes_the_pages_that_a_case_opens(tmp_path):
    subprocess.run([sys.executable, '-m', 'pytest', '-q', f'{__file__}::test_open_the_readme'],
                   cwd=ROOT, env=os.environ | {'PAWL_REPORTS': str(tmp_path)}, check=True)
    assert (tmp_path / PAGES_READ).read_text() == 'tests/README.md\n'


def test_open_the_readme():
    assert '`reach.py`' in (ROOT / 'tests/README.md').read_text()
