"""`pawl wf why` says what is true, says it once, and prints commands that work."""
import shlex
from typing import Any

import pytest

from contract import Api
from gateway import use_gateway
from http_worker import Worker, serve

pytestmark = pytest.mark.shared

CHARGE = 'charge: {call: charge, metadata: {pawl: {compensate: {call: refund}}}}'
CHARGE_COMMAND = {'command': 'step', 'id': 1, 'name': 'charge', 'type': 'charge',
                  'compensate': 'refund'}
PAUSING_TRY = ('pay: {try: [charge: {call: charge}], metadata: {pawl: {onFault: pause}},'
               ' catch: {retry: {limit: {attempt: {count: 0}}}}}')
EXCEPTION = {'type': 'runtime', 'status': 500, 'title': 'KeyError', 'detail': "'customer'",
             'effect': 'unknown', 'retryable': False}


class Order:
    def __init__(self, test: Any, tasks: str, options: str = '') -> None:
        test.use_node(worker_lease='10m')
        self.test, self.api = test, Api(use_gateway(test))
        self.api.deploy('document: {dsl: 1.0.3, namespace: shop, name: order, version: 1.0.0,'
                        f' metadata: {{pawl: {{{options}}}}}}}\ndo: [{tasks}]')
        self.api.start('order', 'o')

    def run(self, line: str) -> str:
        return str(self.test.pawl_ok(*shlex.split(line), namespace=self.test.shop).out)

    def why(self) -> str:
        return self.run('wf why o')

    def listed(self) -> list[Any]:
        return list(self.api.getWorkflow(workflowId='o').get('unknownSteps', []))

    def command(self, label: str) -> str:
        [line] = (each for each in self.why().splitlines() if each.startswith(f'  {label}'))
        return line.partition('pawl ')[2]

    def start_function(self, *commands: dict[str, Any]) -> None:
        turn = {'number': 1, 'rules': 2, 'events': [{'input': 'start'}, *commands]}
        self.fence = serve(self.api, 'order:1.0.0', turn=turn)['fence']

    def take_turn(self, **turn: Any) -> None:
        self.fence = serve(self.api, 'order:1.0.0', turn=turn | {'previous': self.fence})['fence']


@pytest.mark.parametrize(('tasks', 'options', 'failing'), [
    (CHARGE, '', 'charge'),
    (CHARGE, 'defaults: standard', 'charge'),
    (PAUSING_TRY, 'defaults: standard', 'charge'),
    (f'{CHARGE}, back: {{call: pawl.compensate}}', '', 'refund'),
], ids=['incident', 'faulted', 'try', 'compensation'])
def test_a_failure_names_its_exception_and_its_key_once(
    test: Any, tasks: str, options: str, failing: str
) -> None:
    order = Order(test, tasks, options)
    if failing == 'refund':
        serve(order.api, 'charge', output={})
    key = serve(order.api, failing, error=EXCEPTION)['idempotencyKey']

    text = order.why()
    assert ": KeyError: 'customer'\n" in text and text.count(key) == 1, text
    if 'incident' in text:
        assert "KeyError: 'customer'" in order.run('incident ls')

    order.run(order.command('if it did not').replace('KEY', key))
    assert 'effect: unknown' not in order.why() and order.listed() == []


def test_a_command_that_is_out_of_date_settles_no_other_step(test: Any) -> None:
    order = Order(test, f'{CHARGE}, ship: {{call: ship}}')
    serve(order.api, 'charge', error=EXCEPTION)
    outdated = order.command('if it did not')
    order.run(order.command('if it happened').replace('JSON', '{}'))
    serve(order.api, 'ship', error=EXCEPTION)

    assert test.pawl(*shlex.split(outdated)).code != 0
    assert [step['type'] for step in order.listed()] == ['ship']


@pytest.mark.parametrize('is_harmless', [False, True])
def test_the_loser_of_a_race_is_a_note_or_names_the_declaration(
    test: Any, is_harmless: bool
) -> None:
    declaration = ', metadata: {pawl: {harmless: true}}' * is_harmless
    order = Order(test, 'race: {fork: {compete: true, branches: [fast: {call: fast},'
                        f' slow: {{call: slow{declaration}}}]}}}}')
    key = Worker(order.api, 'slow').take()['idempotencyKey']
    serve(order.api, 'fast', output={})

    text = order.why()
    assert text.count(key) == 1, text
    if is_harmless:
        note = ('1 note, which needs no action:\n'
                f'  /do/0/race/fork/branches/1/slow: slow, key {key}\n'
                '    it is declared harmless\n')
        assert text == f'o is not waiting: it is completed\n{note}'
        assert order.run('wf show o').endswith(note)
    else:
        assert 'not declared harmless: /do/0/race/fork/branches/1/slow\n' in text
        order.run(order.command('if it did not'))
        assert order.why() == 'o is not waiting: it is completed\n'


def test_a_step_that_was_never_dispatched_is_a_note(test: Any) -> None:
    order = Order(test, 'function: {call: pawl.code}')
    poll = {'command': 'step', 'id': 1, 'name': 'poll', 'type': 'poll', 'harmless': True}
    order.start_function(poll, {'command': 'return'})

    text = order.why()
    assert '1 note' in text and 'never dispatched' in text and 'settle' not in text, text


@pytest.mark.parametrize('answer', ['if it is not needed', 'after you have done it'])
def test_an_unfinished_clean_up_is_not_said_to_have_taken_effect(test: Any, answer: str) -> None:
    order = Order(test, 'function: {call: pawl.code}')
    order.start_function()
    order.run('wf cancel o')
    serve(order.api, 'order:1.0.0', error=EXCEPTION | {'effect': 'none'})

    text = order.why()
    assert '1 step is unfinished' in text and ' effect' not in text, text
    [wait] = order.api.explainWorkflow(workflowId='o')['waits']
    assert 'effect' not in wait['message']

    order.run(order.command(answer).replace('KEY', order.listed()[0]['key']))
    assert order.listed() == []


def cancel_during_ticket(test: Any) -> Order:
    """Cancel a function that has charged, and that spares its next step as a shield does."""
    order = Order(test, 'function: {call: pawl.code}')
    order.start_function(CHARGE_COMMAND, {'command': 'step', 'id': 2, 'name': 'ticket',
                                          'type': 'ticket', 'atMostOnce': True})
    serve(order.api, 'charge', output={})
    assert 'the cancel is accepted: it cleans up, and then' in order.run('wf cancel o')

    events = [{'input': 'result', 'id': 1}, {'input': 'cancel'}]
    order.take_turn(number=2, events=events)
    return order


@pytest.mark.parametrize('effect', ['unknown', 'none'])
def test_an_incident_in_a_clean_up_has_a_deadline_and_offers_no_cancel(
    test: Any, effect: str
) -> None:
    order = cancel_during_ticket(test)
    serve(order.api, 'ticket', error=EXCEPTION | {'effect': effect})
    if 'incident' not in order.why():  # the function receives the error first
        order.take_turn(number=3, events=[], uncaught=2)

    [wait] = order.api.explainWorkflow(workflowId='o')['waits']
    for text in (order.why(), wait['message']):
        assert f'was cancelled, and its clean-up time ends at {wait["dueAt"]}' in text
        assert ('even if this step has happened' in text) == (effect == 'unknown')
        assert 'cancel ' not in text and 'give-up' not in text, text
    assert 'already cancelled' in test.pawl('wf', 'cancel', 'o', namespace=test.shop).err


def test_a_cancelled_function_names_the_step_that_is_in_doubt(test: Any) -> None:
    order = Order(test, 'function: {call: pawl.code}')
    order.start_function(CHARGE_COMMAND)
    serve(order.api, 'charge', error=EXCEPTION)
    assert 'the cancel is accepted' in order.run('wf cancel o')

    events = [{'input': 'error', 'id': 1}, {'input': 'cancel'}, {'command': 'return'}]
    order.take_turn(number=2, events=events)
    result = test.pawl('wf', 'result', 'o', namespace=test.shop)
    assert "'charge' may have taken effect" in result.err


def test_a_cancel_that_came_too_late_is_explained(test: Any) -> None:
    order = Order(test, CHARGE + ', ship: {call: ship, metadata: {pawl: {commit: true}}},'
                                 ' mail: {call: mail, metadata: {pawl: {harmless: true}}}')
    serve(order.api, 'charge', output={})
    serve(order.api, 'ship', output={})
    order.run('wf cancel o')
    assert 'too late for the work that it has committed' in order.why()


def test_the_printed_command_gives_up(test: Any) -> None:
    order = Order(test, 'charge: {call: charge}')
    serve(order.api, 'charge', error=EXCEPTION | {'effect': 'none'})

    order.run(order.command('to let the run fail'))
    assert order.api.getWorkflow(workflowId='o')['status'] == 'faulted'


@pytest.mark.parametrize('flags', ['', '--children'])
def test_a_deletion_does_not_count_a_note_as_discarded(test: Any, flags: str) -> None:
    order = Order(test, 'quote: {call: quote, metadata: {pawl: {harmless: true}}}')
    Worker(order.api, 'quote').take()
    assert '1 note' in order.run('wf cancel o')
    assert order.run(f'wf delete o {flags}') == 'o is deleted\n'


@pytest.mark.parametrize('verb', ['cancel', 'pause'])
def test_a_definition_with_a_timeout_is_not_said_to_clean_up(test: Any, verb: str) -> None:
    test.use_node(worker_lease='10m')
    api = Api(use_gateway(test))
    api.deploy('document: {dsl: 1.0.3, namespace: shop, name: order, version: 1.0.0,'
               ' metadata: {pawl: {onFault: compensate}}}\n'
               f'do: [{CHARGE}, ship: {{call: ship}}]\ntimeout: {{after: PT1H}}')
    api.start('order', 'o')
    serve(api, 'charge', output={})
    serve(api, 'ship', outcome='failed', error=EXCEPTION | {'effect': 'none'})
    text = test.pawl_ok('wf', verb, 'o', namespace=test.shop).out
    assert 'finishes after compensation: 1 step remaining' in text, text
