"""Every SDK reaches the stated outcome of each program, whatever happens at its turns."""
import contextlib
import dataclasses
import itertools
import re

import pytest

from conformance import histories, peers
from conformance.harness import Fault, Run
from conformance.scenarios import (
    ACCEPT,
    CANCEL,
    HOUR,
    MINUTE,
    SMALL,
    Scenario,
    guarded,
    op,
    sleep,
    step,
    wide,
)
from conformance.sequential import scenario_in


def slow(*values):
    return pytest.param(*values, marks=pytest.mark.slow)


@pytest.fixture(scope='module')
def workers():
    with contextlib.ExitStack() as stack:
        yield {each: stack.enter_context(peers.interpreter(each)) for each in peers.LANGUAGES}


@pytest.fixture
def play(request, workers):
    def play(language, scenario, *options, **named):
        return Run(request.config.option.build, [workers[language]], scenario, *options, **named)
    return play


@pytest.mark.parametrize(('name', 'fault', 'language'), [
    (pytest.param if fault is Fault.EVICTION or name == 'saga' else slow)(name, fault, language)
    for name in SMALL for fault in Fault for language in peers.LANGUAGES
], ids=str)
def test_a_fault_at_every_turn_changes_nothing(play, name, fault, language):
    scenario = scenario_in(language, name)
    run = play(language, scenario, fault)
    assert run.outcome == scenario.outcome, run.warnings

    if run.outcome.status == 'completed':
        assert bool(run.warnings) == scenario.warns, run.warnings
    if fault not in (Fault.LOST_WORKER, Fault.STALE_TURN):  # These repeat a new turn.
        for line, label in zip(run.logs, scenario.logs, strict=True):
            assert label in line and 'main' in line


SOURCE = r'(interpreter\.(py|mjs)|program\.go|Instructions\.java):\d+'


@pytest.mark.parametrize('language', peers.LANGUAGES)
def test_a_large_input_and_a_large_output_are_whole(play, language):
    program = [op('spoil', bytes=1_100_000), op('inflate', name='step', bytes=1_200_000)]
    outcome = play(language, Scenario(program, None), Fault.EVICTION).outcome
    assert (outcome.effects, outcome.notes) == (['x' * 1_200_000], ['x' * 1_100_000])


@pytest.mark.slow
@pytest.mark.parametrize('size', [70_000_000])
@pytest.mark.parametrize(('call', 'subject'), [('step', 'work'), ('continue', 'the continuation')])
@pytest.mark.parametrize('language', peers.LANGUAGES)
def test_an_input_that_is_too_large_is_named(play, language, call, subject, size):
    run = play(language, Scenario([step('a'), op('inflate', name=call, bytes=size)], None))
    assert run.outcome.status == 'paused'

    detail = run.incidents[0]['detail']
    named = re.search(SOURCE + rf': the input of {subject} has (?P<size>\d+) bytes', detail)
    assert named and size < int(named['size']) < size + 300, detail


@pytest.mark.parametrize('language', peers.LANGUAGES)
def test_a_state_that_is_too_large_is_named(play, language):
    run = play(language, Scenario([op('expose', bytes=20_000), step('a'), step('b')], None))
    assert len(run.warnings) == 1
    assert re.search(SOURCE + ': the state of .* has 20002 bytes', run.warnings[0]), run.warnings


@pytest.mark.parametrize('ending', [[], [op('continue', sleep(1))]], ids=['return', 'continue'])
@pytest.mark.parametrize(('failure', 'language'), [
    pytest.param(failure, each, id=f'{failure["op"]}-{each}')
    for failure in (step('bad'), op('crash')) for each in peers.LANGUAGES
    if failure['op'] == 'step' or each not in peers.SEQUENTIAL  # A future runs no code.
])
def test_an_unread_error_stops_the_run_until_it_is_accepted(play, failure, ending, language):
    program = [op('start', failure, name='x'), sleep(MINUTE), *ending]
    name = 'work' if failure['op'] == 'step' else 'branch'
    stopped = play(language, Scenario(program, None), Fault.EVICTION)
    assert stopped.outcome.status == 'paused'
    assert f"has not read, for '{name}'" in stopped.incidents[0]['detail']
    assert any('unread error' in each for each in stopped.warnings) == (name == 'branch')

    run = play(language, Scenario(program, None, ACCEPT), Fault.EVICTION)
    assert run.outcome.status == 'completed'
    if not ending:  # After a continuation, the outcome is that of the next run.
        assert run.outcome.listed == [name]


@pytest.mark.parametrize('language', peers.LANGUAGES)
@pytest.mark.parametrize('fault', [Fault.EVICTION, Fault.CARRIED_TURN], ids=str)
def test_only_harmless_or_cancelled_work_can_be_left_behind(play, fault, language):
    def left(work, *rest):
        program = [op('start', work, name='x'), step('a'), *rest]
        return play(language, Scenario(program, None), fault)

    for work in step('slow'), step('slow', inline=True), op('child', sleep(HOUR)):
        run = left(work)
        assert run.outcome.status == 'paused', work
        assert re.search(f"without the outcome .*{SOURCE}", run.incidents[0]['detail']), work
        assert left(work, op('cancel', name='x')).outcome.status == 'completed', work

    for label in 'slow', 'bad':
        run = left(step(label, harmless=True), sleep(1))
        assert (run.outcome.status, run.warnings) == ('completed', []), label


@pytest.mark.parametrize('language', peers.LANGUAGES)
@pytest.mark.parametrize('clean_up', [step('flaky delete'), op('child', step('flaky delete'))],
                         ids=['step', 'child'])
def test_an_unshielded_clean_up_finishes_or_is_listed(play, clean_up, language):
    scenario = Scenario([guarded(step('create'), sleep(MINUTE), then=[clean_up])], None)
    outcomes = [play(language, scenario, cancel_at=point).outcome
                for point in range(play(language, scenario).points)]
    owing = [each for each in outcomes
             if 'create' in each.effects and 'flaky delete' not in each.effects]
    assert owing and all(each.listed for each in owing)


@pytest.mark.parametrize('language', sorted({*peers.LANGUAGES} - {*peers.SEQUENTIAL}))
@pytest.mark.parametrize('wait', [sleep(1), op('child', step('a'))], ids=['sleep', 'child'])
def test_a_clean_up_that_waits_outside_a_shield_gets_a_warning(play, wait, language):
    for clean_up, count in ((wait, 1), (op('shield', wait), 0)):
        program = [guarded(sleep(HOUR), then=[clean_up, step('b')])]
        run = play(language, Scenario(program, None, CANCEL), Fault.EVICTION)
        assert ['ctx.shield' in each for each in run.warnings] == [True] * count


@pytest.mark.parametrize('language', peers.LANGUAGES)
def test_the_history_has_each_signal_that_a_return_leaves_untaken(play, language):
    client = [(MINUTE, 'signal', 'go', number) for number in (1, 2, 3)]
    run = play(language, Scenario([sleep(HOUR), op('receive', type='go')], None, client))

    assert (run.outcome.notes, run.outcome.listed) == ([1], [])
    assert str(run.history).count('event-dropped') == 2


@pytest.mark.parametrize('language', peers.LANGUAGES)
@pytest.mark.parametrize('interruption', ['race', 'timeout', 'cancel'])
def test_an_interrupted_step_is_a_note_only_if_it_is_harmless(play, interruption, language):
    for harmless, inline in itertools.product((False, True), repeat=2):
        work = step('slow', harmless=harmless, inline=inline)
        scenario = {
            'race': Scenario([op('race', branches=[[work], [sleep(MINUTE)]])], None),
            'timeout': Scenario([op('timeout', work, ms=MINUTE)], None),
            'cancel': Scenario([work], None, CANCEL),
        }[interruption]
        run = play(language, scenario, Fault.EVICTION)
        assert run.listed_notes == ['harmless' if harmless else None], work


@pytest.mark.parametrize('language', peers.LANGUAGES)
def test_a_cancel_during_a_committing_step_comes_too_late(play, language):
    charge = step('charge', compensate=True)
    ship = step('slow', commit=True)
    for shipment in ship, ship | {'inline': True}, op('child', ship, commit=True):
        run = play(language, Scenario([charge, shipment, step('invoice')], None, CANCEL),
                   Fault.EVICTION)
        assert (run.outcome.status, run.outcome.listed) == ('completed', []), shipment
        assert run.outcome.effects == ['charge', 'slow', 'invoice'], shipment


@pytest.mark.parametrize('language', peers.LANGUAGES)
def test_a_cancel_that_comes_too_late_ends_the_workflow_at_its_continuation(play, language):
    program = [step('ship', commit=True), sleep(HOUR), step('bill'), op('continue', step('next'))]
    run = play(language, Scenario(program, None, CANCEL))
    assert (run.outcome.status, run.outcome.effects) == ('cancelled', ['ship', 'bill'])


@pytest.mark.parametrize('language', peers.LANGUAGES)
def test_a_clean_up_follows_that_of_the_cancelled_child(play, language):
    def cleaned_up(work, *last):
        return op('try', work, cancelled=[op('shield', *last)])

    child = op('child', cleaned_up(sleep(HOUR), sleep(MINUTE), step('stop')))
    run = play(language, Scenario([cleaned_up(child, step('delete'))], None, CANCEL))
    assert (run.outcome.status, run.outcome.effects) == ('cancelled', ['stop', 'delete'])


@pytest.mark.parametrize('language', peers.LANGUAGES)
def test_a_continuation_can_be_cancelled_again(play, language):
    rest = op('continue', step('next', compensate=True), sleep(HOUR))
    run = play(language, Scenario([step('ship', commit=True), rest], None, CANCEL))
    assert (run.outcome.status, run.outcome.effects) == ('cancelled', ['ship', 'next', 'undo next'])


@pytest.mark.parametrize('language', peers.LANGUAGES)
def test_a_committing_step_with_a_compensation_is_rejected_by_the_sdk(play, language):
    run = play(language, Scenario([step('a', commit=True, compensate=True)], None))
    assert (run.outcome.status, run.outcome.effects) == ('paused', [])
    assert 'cannot have compensate' in str(run.history).lower()


@pytest.mark.parametrize('language', peers.LANGUAGES)
def test_a_harmless_step_with_a_compensation_is_rejected_by_the_sdk(play, language):
    run = play(language, Scenario([step('a', harmless=True, compensate=True)], None))
    assert (run.outcome.status, run.outcome.effects) == ('paused', [])
    assert 'cannot have compensate' in str(run.history).lower()


@pytest.mark.parametrize('language', peers.LANGUAGES)
def test_the_incident_of_a_failed_step_names_its_exception(play, language):
    for program in (step('bad'), guarded(step('bad'), then=[step('unlock')])):
        run = play(language, Scenario([program], None))
        assert ['KeyError' in each['detail'] for each in run.incidents] == [True], run.incidents


@pytest.mark.parametrize('language', peers.LANGUAGES)
def test_a_defect_states_the_same_runtime_as_each_turn(play, language):
    run = play(language, Scenario([step('a'), step('b'), op('crash')], None))
    errors = [each['value'] for each in run.history['events'] if each['event'] == 'step-failed']
    (runtime,) = {turn['memo']['runtime'] for turn in histories.turns_of(run)}
    assert re.fullmatch(r'(Python 3\.|Node\.js |Go 1\.|Java )\d+', runtime)
    assert {error['data']['runtime'] for error in errors} == {runtime}


def check_cancelled(scenario, outcome):
    effects = outcome.effects
    assert outcome.status == 'cancelled'
    assert len(set(effects)) == len(effects)

    for index, effect in enumerate(effects):
        if effect.startswith('hold'):
            assert f'undo {effect}' in effects[index:]
        if effect in scenario.owes:
            assert scenario.owes[effect] in effects[index:]


@pytest.mark.parametrize('name', [
    name if name in ('shielded-clean-up', 'clean-up-of-branches') else slow(name) for name in SMALL
])
@pytest.mark.parametrize('fault', [Fault.EVICTION, slow(Fault.CARRIED_TURN)], ids=str)
def test_a_cancel_at_every_turn_leaves_nothing_owed(play, name, fault):
    found = {}  # by program
    for language in peers.LANGUAGES:
        scenario = scenario_in(language, name)
        runs = [play(language, scenario, fault, cancel_at=point)
                for point in range(play(language, scenario, fault).points)]
        outcomes = [run.outcome for run in runs if run.is_cancelled]
        assert outcomes
        for outcome in outcomes:
            check_cancelled(scenario, outcome)

        # An SDK may need more turns than another one for the same progress.
        own = [dataclasses.astuple(outcome) for outcome, _ in itertools.groupby(outcomes)]
        assert own == found.setdefault(str(scenario.program), own), language


@pytest.mark.parametrize('language', peers.LANGUAGES)
@pytest.mark.parametrize(('name', 'count'), [
    ('sleeps', 200), ('event-waits', 200), ('children', 70), slow('sleeps', 4200),
    *(slow(name, 1100) for name in wide(0)),
])
def test_size_pauses_nothing(play, name, count, language):
    scenario = scenario_in(language, name, count)
    run = play(language, scenario)
    assert run.outcome == scenario.outcome, run.warnings

    # The second point is inside a fan-out that takes several turns, or just after its start.
    for point in (1, 2):
        cancelled = play(language, scenario, Fault.EVICTION, cancel_at=point).outcome
        assert cancelled.status == 'cancelled' and 'clean-up' not in cancelled.listed


@pytest.mark.parametrize('language', peers.LANGUAGES)
@pytest.mark.parametrize(('before', 'after', 'replays'), [
    ([step('a')], [step('a', compensate=True)], True),
    ([step('a')], [step('a', harmless=True)], True),
    ([sleep(1)], [sleep(2)], True),
    ([op('attributes', values={'a': 1})], [op('attributes', values={'a': 2})], True),
    ([op('note', label='a')], [op('note', label='b')], True),
    ([step('a')], [step('b')], False),
    ([step('a', inline=True)], [step('b', inline=True)], False),
    ([step('a')], [step('a'), step('b')], False),
    ([step('a'), sleep(1)], [sleep(1), step('a')], False),
    ([op('child', sleep(1), id='a')], [op('child', sleep(1), id='b')], False),
    ([op('listen', key='a')], [op('listen', key='b')], False),
])
def test_a_replay_accepts_the_same_changes(play, workers, language, before, after, replays):
    turns = histories.turns_of(play(language, Scenario(before, None)))
    turns[0]['events'][0]['value'] = after
    answer = workers[language].ask({'request': 'replay', 'turns': turns})
    assert ('error' not in answer) == replays, answer


@pytest.mark.parametrize('language', peers.LANGUAGES)
def test_the_histories_of_every_release_replay_or_name_their_sdk(workers, language):
    stored = {f'{path.name}: {name}': turns for path in histories.FOLDER.glob(f'*-{language}.*')
              for name, turns in histories.load(path).items()}
    assert any(event.get('input') == 'cancel'
               for turns in stored.values() for turn in turns for event in turn['events'])

    for name, turns in stored.items():
        error = workers[language].ask({'request': 'replay', 'turns': turns}).get('error')
        assert error is None if 'rules' in turns[0] else 'the SDK of 0.8.0' in error, name
