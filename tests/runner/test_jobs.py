"""The runner overlaps lanes, and no failure or missing case can pass."""
import subprocess
import sys

import pytest

import jobs
import results
from completeness import gaps
from jobs import ROOT, Job, Lane, Suite
from selection import Case, jobs_of
from tiers import FIRST, GATE, JOBS, PARTS, REPORT


def run(tmp_path, *chosen, may_skip=True):
    return {outcome.job.name: results.read(outcome, may_skip)
            for outcome in jobs.run(chosen, tmp_path)}


def test_lanes_overlap_and_the_jobs_of_a_lane_do_not(tmp_path):
    alone = f'mkdir {tmp_path}/busy && sleep 0.3 && rmdir {tmp_path}/busy'
    ran = run(tmp_path, Job('waits', Lane.WAITING, f'until rm {tmp_path}/go; do sleep 0.1; done'),
              Job('last', Lane.COMPUTING, f'touch {tmp_path}/go', after=('b', 'not chosen')),
              Job('a', Lane.SERIAL, alone), Job('b', Lane.SERIAL, alone))
    assert list(ran)[:2] == ['a', 'b']
    assert results.totals([*ran.values()]) == '0 passed, 0 failed, 0 skipped'


def test_a_failure_stops_only_the_jobs_that_need_it(tmp_path):
    ran = run(tmp_path, Job('build', Lane.COMPUTING, 'echo the cause; kill -9 $$'),
              Job('child', Lane.SERIAL, 'true', ('build',)),
              Job('grandchild', Lane.SERIAL, 'true', ('child',)),
              Job('later', Lane.SERIAL, 'true', after=('build',)))
    assert {name: (result.outcome.status, result.has_failed)
            for name, result in ran.items()} == {
        'build': (-9, 1), 'child': (None, 1), 'grandchild': (None, 1), 'later': (0, 0)}
    assert ran['build'].notes == ['FAILED build: \nthe cause']


def test_an_interrupted_run_leaves_no_process(tmp_path):
    lock, ready = tmp_path / 'lock', tmp_path / 'ready'
    outcomes = jobs.run([
        Job('a', Lane.WAITING, f"flock {lock} sh -c 'touch {ready}; sleep 300' & wait"),
        Job('b', Lane.SERIAL, f'until rm {ready}; do sleep 0.1; done')], tmp_path)
    assert next(outcomes).job.name == 'b'
    outcomes.close()
    subprocess.run(['flock', '--timeout=60', lock, 'true'], check=True)


def test_a_suite_needs_a_valid_report_of_this_run(tmp_path):
    for command, has_failed in ((f'echo "<testcase/>" >{REPORT}', False), ('true', True),
                                (f'echo "<testcase" >{REPORT}', True),
                                (f'echo "<testcase/>" >{REPORT}; false', True)):
        job = Job('p', Lane.SERIAL, command, suite=Suite.PYTEST)
        assert run(tmp_path, job)['p'].has_failed == has_failed, command


def test_the_results_of_ctest(tmp_path):
    (tmp_path / 'skips.c').write_text(
        '#include <setjmp.h>\n#include <stdarg.h>\n#include <stddef.h>\n#include <stdint.h>\n'
        '#include <cmocka.h>\nstatic void test_a(void **state) { skip(); }\n'
        'int main(void) { const struct CMUnitTest tests[] = {cmocka_unit_test(test_a)};\n'
        'return cmocka_run_group_tests(tests, NULL, NULL); }\n')
    subprocess.run(['cc', 'skips.c', '-o', 'skips', '-lcmocka'], cwd=tmp_path, check=True)
    (tmp_path / 'CTestTestfile.cmake').write_text(
        'add_test(skips ./skips)\nadd_test(silent true)\nadd_test(wrong ls /the-cause)\n')

    job = Job('c', Lane.SERIAL, JOBS['ctest'].command, arguments=('--test-dir', str(tmp_path)))
    result = run(tmp_path, job)['c']
    assert results.totals([result]) == '2 passed, 1 failed, 1 skipped'
    assert '/the-cause' in result.notes[0] and result.notes[1] == 'SKIPPED test_a'


def test_the_results_of_pytest(tmp_path):
    (tmp_path / 'test_a.py').write_text(
        'import pytest\ndef test_a(): pass\ndef test_b(): pytest.skip("expected")\n'
        'def test_c(): assert 0, "the cause"\ndef test_d(): pytest.skip("the reason")\n')
    job = Job('p', Lane.SERIAL, f'cd {tmp_path} && {sys.executable} -m pytest --junitxml={REPORT}',
              expected_skip='expected')

    result = run(tmp_path, job)['p']
    assert results.totals([result]) == '1 passed, 1 failed, 2 skipped'
    assert 'the cause' in result.notes[1] and 'the reason' in result.notes[2]

    strict = results.read(result.outcome, may_skip=False)
    assert results.totals([strict]) == '1 passed, 2 failed, 1 skipped'


def test_every_job_belongs_to_the_gate_or_to_one_part():
    named = [name for names in (FIRST, GATE, *PARTS.values()) for name in names]
    assert len(named) == len(set(named))
    assert jobs.with_needs(map(JOBS.get, [*named, 'quick-cases']), JOBS) == [*JOBS.values()]
    assert {name for job in JOBS.values() for name in job.after} <= JOBS.keys()


@pytest.mark.parametrize('folder', ['process', 'gateway', 'sdk', 'compat'])
def test_a_new_case_is_in_the_gate_unless_it_is_slow(folder):
    def job_with(*markers):
        [name] = jobs_of(Case(f'tests/{folder}/test_new.py::test_a', frozenset(markers)))
        return name

    assert job_with() in GATE and job_with('slow') in PARTS and job_with('integration') in PARTS


def test_a_lost_case_and_an_empty_job_are_found():
    assert gaps({'a', 'b'}, {'one': {'a'}, 'two': set()}) == [
        'no job runs b', 'the job two has no case']


def scripts_test(*words):
    return subprocess.run([ROOT / 'scripts' / 'test', '--list', *words], capture_output=True,
                          text=True, check=False)


def test_the_first_tier_has_one_c_build():
    assert scripts_test().stdout.count('scripts/build ') == 1


def test_the_options_and_each_kind_of_name_work():
    for words in ('--only budget seeds', '--thorough', '--integration', '--quick'):
        ended = scripts_test(*words.split())
        assert ended.returncode == 0 and 'build-sim: ' in ended.stdout, ended


@pytest.mark.parametrize('words, message', [
    ('--only lnit', "unknown job 'lnit'"),
    ('--release tsna', "unknown part 'tsna'"), ('--minutes 5', '--release'),
    ('--release --minutes 0', 'positive'), ('--status --candidate typo', 'typo'),
    ('--quick --thorough', 'not allowed'), ('--seeds 5', 'scripts/hunt')])
def test_wrong_arguments(words, message):
    ended = scripts_test(*words.split())
    assert (ended.returncode, ended.stdout) == (2, '') and message in ended.stderr
