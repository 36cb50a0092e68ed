"""The runner overlaps lanes, and no failure or missing case can pass."""
import subprocess
import sys

import pytest

import first_tier
import jobs
import results
from jobs import ROOT, Job, Lane
from main import read_minimum
from tiers import JOBS, STAGES, TIERS


def run(tmp_path, *chosen, **minimum):
    return {outcome.job.name: results.read(outcome, minimum)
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
    assert {name: (result.outcome.status, result.failed) for name, result in ran.items()} == {
        'build': (-9, 1), 'child': (None, 1), 'grandchild': (None, 1), 'later': (0, 0)}
    assert ran['build'].notes == ['the cause']


def test_an_interrupted_run_leaves_no_process(tmp_path):
    lock, ready = tmp_path / 'lock', tmp_path / 'ready'
    outcomes = jobs.run([
        Job('a', Lane.WAITING, f"flock {lock} sh -c 'touch {ready}; sleep 300' & wait"),
        Job('b', Lane.SERIAL, f'until rm {ready}; do sleep 0.1; done')], tmp_path)
    assert next(outcomes).job.name == 'b'
    outcomes.close()
    subprocess.run(['flock', '--timeout=60', lock, 'true'], check=True)


def test_too_few_cases_fail_a_whole_job(tmp_path):
    job = Job('seeds', Lane.SERIAL, 'echo runs 7')
    assert run(tmp_path, job, seeds=7)['seeds'].failed == 0
    assert run(tmp_path, job, seeds=8)['seeds'].failed == 1
    assert run(tmp_path, job.only(), seeds=8)['seeds'].failed == 0


def test_the_results_of_ctest(tmp_path):
    (tmp_path / 'CTestTestfile.cmake').write_text(
        'add_test(seeds echo runs 7)\nadd_test(silent true)\nadd_test(wrong ls /the-cause)\n')
    result = run(tmp_path, Job('c', Lane.SERIAL, f'ctest -V -j2 --test-dir {tmp_path}'))['c']
    assert results.totals([result]) == '8 passed, 1 failed, 0 skipped'
    assert {cost.name for cost in result.costs} == {'seeds', 'silent', 'wrong'}
    assert '/the-cause' in result.notes[-1]


@pytest.mark.parametrize('workers', [0, 1])
def test_the_results_of_pytest(tmp_path, workers):
    (tmp_path / 'test_a.py').write_text(
        'import pytest\ndef test_a(): pass\ndef test_b(): pytest.skip("the reason")\n'
        'def test_c(): assert 0, "the cause"\ndef test_d(): assert 0\n')
    command = f'cd {tmp_path} && {sys.executable} -m pytest -v -rsfE -n{workers}'
    result = run(tmp_path, Job('p', Lane.SERIAL, command))['p']
    assert results.totals([result]) == '1 passed, 2 failed, 1 skipped'
    assert 'the reason' in result.notes[0] and 'the cause' in '\n'.join(result.notes)


def test_every_job_is_in_a_tier_and_the_gate_has_a_minimum_for_each():
    named = [name for names in (*TIERS.values(), STAGES['all-cases']) for name in names]
    assert jobs.with_needs(map(JOBS.get, named), JOBS) == [*JOBS.values()]
    assert {name for names in STAGES.values() for name in names} <= JOBS.keys()
    assert {name for job in JOBS.values() for name in job.after} <= JOBS.keys()
    assert read_minimum().keys() == {*TIERS['features'], *TIERS['thorough']} - {
        'collect', 'sdk-lint', 'console-lint'}


def test_the_first_tier_names_cases_that_exist():
    for case in first_tier.CASES:
        path, _, name = case.partition('[')[0].partition('::')
        assert (ROOT / path).is_dir() or f'def {name}' in (ROOT / path).read_text(), case


def scripts_test(*words):
    return subprocess.run([ROOT / 'scripts' / 'test', '--list', *words], capture_output=True,
                          text=True, check=False)


def test_the_first_tier_has_one_c_build():
    assert scripts_test().stdout.count('scripts/build ') == 1


def test_the_released_stage_names_work():
    assert scripts_test('--only', *'lint release process sanitized sdk console tsan sim unit style '
                        'budget fuzz artifacts long ingress kafka debian'.split()).returncode == 0


@pytest.mark.parametrize('words, message', [
    ('--only lnit', "unknown stage 'lnit'"), ('--changed no-such-commit', 'no-such-commit'),
    ('--quick --thorough', 'not allowed'), ('--seeds 5', 'scripts/hunt')])
def test_wrong_arguments(words, message):
    ended = scripts_test(*words.split())
    assert (ended.returncode, ended.stdout) == (2, '') and message in ended.stderr
