"""In every SDK, a job that may fail calls no operator, unless the effect of its step matters."""
import contextlib

import pytest

from conformance import peers
from conformance.harness import Fault, Run
from conformance.scenarios import CANCEL, HOUR, Scenario, guarded, hold, op, parallel, sleep, step


@pytest.fixture(scope='module', params=peers.LANGUAGES)
def workers(request):
    with contextlib.ExitStack() as stack:
        yield {is_job: stack.enter_context(peers.interpreter(request.param, is_job=is_job))
               for is_job in (False, True)}


@pytest.fixture
def play(request, workers):
    def play(*program, client=(), may_fail=True, differs=False, **options):
        return Run(request.config.option.build, [workers[may_fail != differs]],
                   Scenario(list(program), None, client), Fault.EVICTION,
                   may_fail=may_fail, **options)
    return play


def needs_operator(run):
    return bool(run.incidents) or None in run.listed_notes


def cleaned_up(last):
    return op('try', sleep(HOUR), cancelled=[op('shield', last)])


FAILED = 'faulted'
# A program, its client, its status, and the steps that the workers' books show.
ENDINGS = {
    'failed-step': ([step('a'), step('bad'), step('b')], (), FAILED, ['a']),
    'unknown-outcome': ([step('unknown')], (), FAILED, ['unknown'] * 3),
    'undeliverable-result': ([step('huge'), step('b')], (), FAILED, ['huge']),
    'inline-step': ([step('unknown', inline=True)], (), FAILED, ['unknown'] * 3),
    'finally': ([guarded(step('bad'), then=[step('unlock')])], (), FAILED, ['unlock']),
    'branch': ([parallel([step('slow')], [step('bad')])], (), FAILED, None),
    'child': ([op('child', step('unknown'))], (), FAILED, ['unknown'] * 3),
    'signal': ([op('send', id='missing', type='go', data=1)], (), FAILED, []),
    'cancel': ([step('slow')], CANCEL, 'cancelled', ['stopped slow']),
    'failed-clean-up': ([cleaned_up(step('unknown'))], CANCEL, 'cancelled', ['unknown'] * 3),
}


@pytest.mark.parametrize('name', ENDINGS)
def test_a_job_ends_and_calls_nobody(play, name):
    program, client, status, effects = ENDINGS[name]
    run = play(*program, client=client)
    assert (run.outcome.status, needs_operator(run)) == (status, False), run.incidents
    assert effects is None or run.outcome.effects == effects

    # Work in doubt stays visible.
    assert ('harmless' in run.listed_notes) == any(
        each in ('unknown', 'huge', 'stopped slow') for each in run.outcome.effects
    ) or name == 'child'
    if name != 'child':  # Its parent only waits for the paused child.
        assert needs_operator(play(*program, client=client, may_fail=False))


def test_a_cancel_at_any_turn_calls_nobody(play):
    program = [step('a'), guarded(step('unknown'), then=[op('shield', step('bad'))])]
    for point in range(play(*program).points):
        run = play(*program, cancel_at=point)
        assert run.outcome.status in (FAILED, 'cancelled') and not needs_operator(run), point


@pytest.mark.parametrize('program', [
    [step('bad', compensate=True)], [step('unknown', compensate=True)], [step('bad', commit=True)],
    [step('unknown', commit=True)], [step('done')], [step('bad', pauseOnError=True)], [op('crash')],
    [step('huge', compensate=True)], [step('huge', commit=True)],
], ids=str)
def test_the_exceptions_and_defects_pause_a_job(play, program):
    run, plain = play(*program), play(*program, may_fail=False)
    assert run.outcome.status == 'paused'
    assert (run.outcome, run.listed_notes) == (plain.outcome, plain.listed_notes)


def test_a_cancelled_step_that_states_its_effect_is_unsettled(play):
    run = play(step('slow done'), client=CANCEL)
    assert (run.outcome.status, run.listed_notes) == ('cancelled', [None])


@pytest.mark.parametrize('failure', [step('bad'), op('fail'), op('child', hold('c'), step('bad'))],
                         ids=['step', 'function', 'child'])
def test_a_failed_job_compensates_and_calls_nobody(play, failure):
    run = play(hold('a'), hold('b'), failure)
    assert (run.outcome.status, needs_operator(run)) == (FAILED, False)

    held = [each for each in run.outcome.effects if each.startswith('hold')]
    assert run.outcome.effects == held + [f'undo {each}' for each in reversed(held)]


def test_a_failed_job_keeps_what_it_has_committed(play):
    assert play(hold('a'), op('commit'), step('bad')).outcome.effects == ['hold a']


@pytest.mark.parametrize('may_fail', [False, True])
def test_the_state_before_an_uncaught_error_is_stored(play, may_fail):
    run = play(op('expose'), guarded(step('bad'), then=[op('note', label='failed')]),
               may_fail=may_fail)
    assert (run.outcome.status, run.outcome.state) == (FAILED if may_fail else 'paused', ['failed'])


@pytest.mark.parametrize(('spoil', 'cause'), [
    ({}, 'between characters'),
    pytest.param({'bytes': 70_000_000}, 'the limit is 64 MiB', marks=pytest.mark.slow),
], ids=['cut', 'huge'])
def test_an_undeliverable_output_fails_a_job_and_stops_another_function(play, spoil, cause):
    program = hold('a'), op('spoil', **spoil)
    job, plain = play(*program), play(*program, may_fail=False)
    assert (job.outcome.status, job.outcome.effects) == (FAILED, ['hold a', 'undo hold a'])
    assert job.error['title'] == 'Undeliverable result' and cause in job.error['detail']
    assert not needs_operator(job)

    assert (plain.outcome.status, plain.outcome.effects) == ('paused', ['hold a'])
    assert cause in str(plain.incidents)


@pytest.mark.parametrize('size', [{}, pytest.param({'bytes': 70_000_000}, marks=pytest.mark.slow)],
                         ids=['cut', 'huge'])
def test_an_undeliverable_input_fails_a_job_and_stops_another_function(play, size):
    program = hold('a'), guarded(op('inflate', name='step', **size), then=[step('unlock')])
    job = play(*program)
    assert (job.outcome.status, needs_operator(job)) == (FAILED, False), job.incidents
    assert job.outcome.effects == ['hold a', 'unlock', 'undo hold a']
    assert job.error['title'] == 'Undeliverable input'

    assert play(*program, may_fail=False).outcome.status == 'paused'


@pytest.mark.parametrize('size', [1_048_500, 1_100_000])  # The first overflows only its turn.
def test_a_job_sends_a_large_input(play, size):
    assert play(op('inflate', name='step', bytes=size)).outcome.status == 'completed'


@pytest.mark.parametrize('name', ['step', 'continue'])
def test_the_version_of_the_run_decides_about_a_cut_input(play, name):
    job = play(op('inflate', name=name), differs=True)
    assert (job.outcome.status, job.error['title']) == (FAILED, 'Undeliverable input')
    assert play(op('inflate', name=name), may_fail=False, differs=True).outcome.status == 'paused'


def test_a_cut_character_in_the_state_stops_nothing(play):
    run = play(op('expose'), op('spoil'), step('a'), sleep(48 * HOUR), may_fail=False)
    assert (run.outcome.effects, run.outcome.state) == (['a'], ['cut \ufffd'])
    assert not needs_operator(run)


@pytest.mark.parametrize(('effect', 'notes'),
                         [('done', []), ('none', ['no-effect']), ('unknown', ['handled'])])
def test_a_function_settles_what_it_has_caught(play, effect, notes):
    caught = op('try', step('unknown'), failed=[step('notify')])
    run = play(caught | {'settle': effect}, step('last'), may_fail=False)
    assert (run.outcome.status, run.listed_notes) == ('completed', notes)
    assert run.outcome.effects == ['unknown'] * 3 + ['notify', 'last']
    assert play(caught, may_fail=False).outcome.status == 'paused'
