"""The verdict on work that a chaos test has not finished, cancels, and what a failure leaves."""

import json
import shlex
from pathlib import Path
from typing import Any

import pytest

from dev_command import chaos, dev_words, lines_of, project

CHARGE = [{'a': {'call': 'charge'}}]
REFUNDED = {'call': 'charge', 'metadata': {'pawl': {'compensate': {'call': 'refund'}}}}
WATCH = """pawl wf start order --id a; until_true '[ -e books ]'\n"""


def worker(handler: str = ':') -> str:
    script = shlex.quote(f'echo $PAWL_TYPE >>books; {handler}; echo {{}}')
    return f'pawl run --type charge,refund -- sh -c {script} &\n'


@pytest.mark.parametrize('is_strict', [False, True])
def test_a_repetition_that_was_not_awaited(test: Any, is_strict: bool) -> None:
    project(test, {'order': CHARGE})
    script = worker('pawl limit pause charge >&2') + WATCH
    script += """until_true 'pawl wf why a -o json | grep -q limit'"""
    verdict = chaos(test, script, '--faults', 'repeat,gateway', *['--strict'] * is_strict)

    assert verdict['failures'] == ['unawaited'] * is_strict
    assert [(step['workflowId'], step['type']) for step in verdict['unawaited']] == [
        ('a', 'charge')
    ]
    assert verdict['unrepeated'] == ['charge']


def test_a_test_can_wait_for_the_repetitions(test: Any) -> None:
    project(test, {'order': [*CHARGE, {'b': {'call': 'charge'}}, {'rest': {'wait': 'P1D'}}]})
    script = worker() + WATCH + 'pawl chaos wait; cp books seen'
    verdict = chaos(test, script, '--faults', 'repeat', '--strict')

    assert (verdict['passed'], verdict['open'], verdict['unrepeated']) == (True, 1, [])
    assert lines_of(test, 'seen') == ['charge'] * 4
    test.pawl_ok('chaos', 'wait')  # outside a chaos test


def test_a_repetition_that_still_fails(test: Any) -> None:
    """One run retries, one has failed, and one has caught the error."""
    caught = [{'t': {'try': CHARGE, 'catch': {}}}, {'rest': {'wait': 'P1D'}}]
    project(test, {'order': CHARGE, 'unsafe': CHARGE, 'caught': caught})
    for name in ('unsafe', 'caught'):
        file = Path(test.path(f'workflows/{name}.json'))
        definition = json.loads(file.read_text())
        definition['document']['metadata'] = {'pawl': {'defaults': 'standard'}}
        file.write_text(json.dumps(definition))

    script = worker('mkdir $PAWL_WORKFLOW_ID || exit 75')
    script += """for name in order unsafe caught; do pawl wf start $name --id $name; done
        pawl wf result unsafe || true
        until_true 'pawl wf why caught | grep -q /rest'
        until_true 'pawl wf history order | grep -q step-failed'
        pawl chaos wait --timeout 300ms 2>&1 | grep PAWL_TIMEOUT"""
    verdict = chaos(test, script, '--faults', 'repeat')

    assert verdict['failures'] == ['failing']
    assert [step['workflowId'] for step in verdict['failing']] == ['order', 'unsafe']
    assert 'mkdir' in verdict['failing'][0]['error']


def test_a_note_is_not_unsettled(test: Any) -> None:
    def definition(**options: bool) -> list[Any]:
        work = {'call': 'charge', 'metadata': {'pawl': options}}
        return [{'a': work}, {'rest': {'wait': 'P1D'}}]

    project(test, {'noted': definition(harmless=True), 'doubtful': definition(harmless=False)})
    script = """pawl run --type charge --concurrency 2 -- \\
            sh -c 'touch $PAWL_WORKFLOW_ID; sleep 900' &
        for name in noted doubtful; do
            pawl wf start $name --id $name; until_true "[ -e $name ]"; pawl wf skip $name
        done
        [ "$(pawl wf count @unknownOutcomes = true)" = 2 ]"""
    verdict = chaos(test, script, '--faults', 'gateway', '--strict')

    assert verdict['passed']
    assert [run['workflowId'] for run in verdict['unsettled']] == ['doubtful']


@pytest.mark.parametrize('refund_code', [0, 65])
def test_the_fault_cancel(test: Any, refund_code: int) -> None:
    child = {'namespace': 'default', 'name': 'pay', 'version': '1.0.0'}
    pay = [{'a': REFUNDED}, {'b': REFUNDED}]
    project(test, {'pay': pay, 'order': [{'child': {'run': {'workflow': child}}}]})
    end = 'incident = true' if refund_code else 'status = cancelled and definition = order'
    script = worker(f'[ $PAWL_TYPE = charge ] || exit {refund_code}') + WATCH
    script += f"""until_true '[ "$(pawl wf count {end})" -gt 0 ]'"""
    verdict = chaos(test, script, '--faults', 'cancel', '--seed', '2')

    assert verdict['faults']['cancel'] == 1
    assert verdict['failures'] == (['stuck'] if refund_code else [])
    assert lines_of(test, 'books') == ['charge', 'refund']


def test_a_failure_explains_open_runs_and_keeps_them(test: Any) -> None:
    project(test, {'order': CHARGE})
    data = ('--data', test.path('kept'))
    script = 'for id in a b c d e f; do pawl wf start order --id $id; done; exit 3'
    failed = test.pawl(*dev_words(test, script, '--chaos', '--faults', 'repeat', *data))

    assert failed.code == 3
    assert 'Open:        workflow f of definition order\n' in failed.out
    assert failed.out.count("/do/0/a: no worker serves 'charge'") == 5
    assert test.pawl(*dev_words(test, 'true', '--chaos', *data)).code == 2

    again = test.pawl('dev', *data, '--', 'sh', '-c', 'pawl wf count; exit 3')
    assert (again.code, again.out) == (3, '6\n')
    assert 'Open:        workflow f of definition order\n' in again.err
