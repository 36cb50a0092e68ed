"""Every pattern of the cookbook meets each fault at each of its steps, on three nodes. An operator
uses only commands that `why` names, and the books of worker.py must balance.

The script of a story has three parts, separated by `yield`: what its user does before the fault,
what the user does after it, and the checks once all runs have finished.
"""
import json
import re
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from cluster import ROOT, Test, wait_until
from gateway import Gateway, segment, token_of

API = '/v1/namespaces/patterns'
PATTERNS = Path(ROOT, 'examples/patterns')
WORKER = Path(__file__).with_name('worker.py')
SHORTER = {'approval': ('P1D', 'PT0.5S'), 'entity': ('P1D', 'PT0.5S'),
           'polling': ('PT30S', 'PT0.1S'), 'reminders': ('P1D', 'PT0.5S'),
           'debounce': ('quiet: PT2S, max: PT5S, count: 100', 'count: 2')}
Command = tuple[str, dict[str, Any]]
RETRY: Command = ('retry', {})


class Story:
    """One workflow ID of a pattern, whose steps of the type `target` meet the fault."""

    def __init__(self, gateway: Gateway, approver: str, fault: str, name: str) -> None:
        self.gateway, self.approver, self.fault, self.name = gateway, approver, fault, name
        self.pattern, self.target = name.split('@')
        self.path = f'/workflows/{segment(name)}'
        self.folder = Path(gateway.test.directory)
        self.repair: Callable[[], list[Command]] = lambda: [RETRY]
        self.incident_count = 0
        self.approves = False
        self.cancelled_run = ''

    def get(self, path: str) -> Any:
        response = self.gateway.get(API + path, token=self.approver)
        assert response.status == 200, response
        return response.json

    def post(self, path: str, body: Any, **named: Any) -> Any:
        response = self.gateway.post(API + path, body, **named)
        assert response.status < 300, response
        return response.json

    def start(self, **data: Any) -> None:
        self.post('/workflows', {'definition': self.pattern, 'workflowId': self.name,
                                 'input': data, 'onConflict': 'queue'})

    def signal_with_start(self, event_type: str, data: Any) -> None:
        self.post(f'{self.path}/signal-with-start', {
            'definition': self.pattern, 'input': {}, 'event': {'type': event_type, 'data': data}})

    def tasks(self) -> list[str]:
        return [task['id'] for task in self.get(f'/tasks?workflowId={segment(self.name)}')['tasks']]

    def attend(self, run: str) -> None:
        """Decides a human task, or repairs one incident."""
        for wait in self.get(f'{run}/why')['waits']:
            if wait['reason'] == 'human-task' and self.approves:
                for task in self.tasks():
                    self.post(f'/tasks/{task}/complete', {'data': {'approved': True}},
                              token=self.approver)
                return
            if wait['reason'] == 'incident':
                self.gateway.test.note(f'{self.name}: {wait["message"]}')
                self.incident_count += 1
                task = wait['task'] + ''.join(f'[{item}]' for item in wait.get('items', []))
                for verb, body in self.repair():
                    assert re.search(rf'\b{verb}\b', wait['message']), (verb, wait)
                    self.post(f'{run}/{verb}', {} if verb == 'cancel' else {'task': task, **body})
                return

    def has_met_the_fault(self) -> bool:
        if not self.target or (self.folder / f'{self.name}.reached').exists():
            return True
        self.attend(self.path)
        return False

    def release(self) -> None:
        (self.folder / f'{self.name}.released').touch()

    def cancel(self) -> None:
        """Cancels while the step is held, or some milliseconds after its release."""
        random = self.gateway.test.random
        if is_late := random.random() < 0.4:
            self.release()
            time.sleep(random.uniform(0, 0.08))
        response = self.gateway.post(f'{API}{self.path}/cancel', {})
        assert response.status == 200 or (is_late and response.status == 409), response
        if response.status == 200:
            self.cancelled_run = f'/runs/{response.json["run"]}'

    def effects(self, *types: str) -> list[Any]:
        entries = map(json.loads, (self.folder / 'books').read_text().split('\n')[:-1])
        return [each for each in entries if each['story'] == self.name and each['type'] in types]

    def inputs(self, step_type: str) -> list[Any]:
        return [effect['input'] for effect in self.effects(step_type)]

    def expect(self, step_type: str, expected: list[Any]) -> None:
        """A cancel may omit the last effects."""
        found = self.inputs(step_type)
        assert found == (expected[:len(found)] if self.cancelled_run else expected), self.name

    def expect_output(self, **expected: Any) -> None:
        shown = self.get(self.path)
        assert shown['status'] == ('cancelled' if self.cancelled_run else 'completed'), shown
        assert self.cancelled_run or expected.items() <= shown['output'].items(), shown

    def cancelled_signals(self) -> list[Any]:
        """Returns the data of the signals that an operator can find in the cancelled run."""
        events = self.get(f'{self.cancelled_run}/history')['events'] if self.cancelled_run else []
        return [each['value']['data'] for each in events if each['event'] == 'event-received']

    def repair_malformed_result(self) -> None:
        """The operator gets the true result from the service."""
        if self.fault == 'malformed':
            result = self.folder / f'{self.name}.result'
            self.repair = lambda: [('set', {'input': json.loads(result.read_text())}), RETRY]


def check_billing(story: Story, numbers: list[int]) -> None:
    books: dict[str, list[str]] = {f'{story.name}:{number}': [] for number in numbers}
    for effect in story.effects('bank.charge', 'mail.invoice', 'bank.refund'):
        books[effect['input']['order']].append(effect['type'])
    story.expect_output()
    shown = story.get(story.path)
    billed, unbilled = ['bank.charge', 'mail.invoice'], ([], ['bank.charge', 'bank.refund'])
    if story.cancelled_run:
        assert all(each in (billed, *unbilled) for each in books.values()), (books, shown)
        return
    failed = {each['id'] for each in shown['output']['failed']}
    assert not failed or story.fault in ('final-error', 'malformed')
    for order, effects in books.items():
        assert effects in unbilled if order in failed else effects == billed, (order, shown)


def fan_out(story: Story) -> Iterator[None]:
    amounts = [*range(19), 'ten' if story.fault == 'malformed' else 10]
    story.start(orders=[{'id': f'{story.name}:{i}', 'amount': n} for i, n in enumerate(amounts)])
    yield
    yield
    check_billing(story, list(range(20)))


def fan_out_to_children(story: Story) -> Iterator[None]:
    story.start(count=2000)
    story.repair_malformed_result()
    yield
    yield
    check_billing(story, [*range(5), *range(1000, 1005)])


def pagination(story: Story) -> Iterator[None]:
    story.start()
    story.repair_malformed_result()
    yield
    yield
    story.expect('db.store', [{'items': [1, 2]}, {'items': [3]}])
    story.expect_output(count=3)


def polling(story: Story) -> Iterator[None]:
    story.start()
    story.repair_malformed_result()
    yield
    yield
    story.expect('job.submit', [{}])
    story.expect('job.status', [{'id': 7}] * 3)
    story.expect_output(state='done')


def per_customer_order(story: Story) -> Iterator[None]:
    """Each deposit is one bit of the balance. Only that of a cancelled run may be missing."""
    story.start(amount=1)
    if story.fault == 'malformed':
        story.start(amount='ten')
        story.repair = lambda: [('cancel', {})]
    story.start(amount=2)
    yield
    story.start(amount=4)
    yield
    dropped = story.get(story.cancelled_run)['input']['amount'] if story.cancelled_run else 0
    assert story.inputs('ledger.write')[-1]['balance'] | dropped == 7, story.name


def debounce(story: Story) -> Iterator[None]:
    first = [{'a': 1}, '<html>' if story.fault == 'malformed' else {'b': 2}]
    for change in first:
        story.signal_with_start('customer.changed', change)
    if story.fault == 'malformed':
        story.repair = lambda: [('set', {'input': [{'a': 1}, {'b': 2}]}), RETRY]
    yield
    for change in ({'c': 3}, {'d': 4}):
        story.signal_with_start('customer.changed', change)
    yield
    pushed = ''.join(sorted(name for each in story.inputs('crm.sync') for name in each['fields']))
    assert pushed == 'abcd'


def entity(story: Story) -> Iterator[None]:
    for amount in (1, 'ten' if story.fault == 'malformed' else 0, 2):
        story.signal_with_start('deposited', {'amount': amount})
    if story.fault == 'malformed':
        story.repair = lambda: [('move', {'task': 'next'})]
    yield
    story.signal_with_start('deposited', {'amount': 4})
    yield
    dropped = sum(each['amount'] for each in story.cancelled_signals())
    assert story.inputs('ledger.store')[-1]['balance'] | dropped == 7, story.name


def request_reply(story: Story) -> Iterator[None]:
    signals = f'{story.path}/signals'
    story.start()
    story.post(signals, {'type': 'shipped', 'data': '<html>' if story.fault == 'malformed' else {}})
    yield
    if story.cancelled_run:
        assert story.gateway.post(API + signals, {'type': 'paid'}).status == 409
    else:
        answer = story.post(f'{signals}?reply=true', {'type': 'cancel'},
                            headers={'Prefer': 'wait=50'})
        assert answer['reply'] == {'accepted': False}
        story.post(signals, {'type': 'paid'})
    yield
    assert story.cancelled_signals() or story.get(story.path)['output'] == 'paid'


def reminders(story: Story) -> Iterator[None]:
    def has_sent_two() -> bool:
        story.attend(story.path)
        return len(story.effects('mail.remind')) >= 2

    story.start(invoice='i-1', deadline='soon' if story.fault == 'malformed' else 'P7D')
    if story.fault == 'malformed':
        story.repair = lambda: [('set', {'input': {'deadline': 'P7D'}}), RETRY]
    yield
    if not story.cancelled_run:
        wait_until('two reminders', has_sent_two)
        story.post(f'{story.path}/signals', {'type': 'invoice.paid', 'subject': 'i-1'})
    yield
    story.expect_output(stage='paid')


def working_days(story: Story) -> Iterator[None]:
    story.start(holidays='none' if story.fault == 'malformed' else [])
    if story.fault == 'malformed':
        story.repair = lambda: [('set', {'input': {'holidays': []}}), RETRY]
        story.attend(story.path)
    story.post(f'{story.path}/skip', {})  # the night
    yield
    yield
    assert len(story.effects('customer.call')) in ((0, 1) if story.cancelled_run else (1,))
    story.expect_output()


def clean_up(story: Story) -> Iterator[None]:
    story.start()
    if story.fault == 'malformed':
        story.repair = lambda: [('set', {'input': {'id': 7}}), RETRY]
    yield
    yield
    is_created = (story.fault, story.target) != ('final-error', 'vm.create')
    effects = [each['type'] for each in story.effects('vm.create', 'vm.delete')]
    assert effects == ['vm.create', 'vm.delete'] * is_created, story.name
    assert story.inputs('vm.delete') == [{'id': 7}] * is_created
    if story.fault == 'final-error' and story.target != 'vm.delete':
        assert story.get(story.path)['status'] == 'faulted'
    else:
        story.expect('vm.build', ['<html>' if story.incident_count and story.fault == 'malformed'
                                  else {'id': 7}])
        story.expect_output()


def approval(story: Story) -> Iterator[None]:
    story.start(order='o-7', total=40)
    [task] = wait_until('the human task', story.tasks)
    if story.fault == 'malformed':
        assert story.gateway.post(f'{API}/tasks/{task}/complete', {'data': {'approved': 'yes'}},
                                  token=story.approver).status == 400
    yield
    if not story.cancelled_run:
        wait_until('two reminders', lambda: len(story.effects('team.remind')) >= 2)
        assert story.tasks() == [task]
    story.approves = True
    yield
    assert story.tasks() == []
    story.expect_output(approved=True)


def agent(story: Story) -> Iterator[None]:
    story.start(question='Order 17 is late.')
    story.approves = True
    story.repair_malformed_result()
    yield
    yield
    effects = [each['type'] for each in story.effects('vouchers.issue', 'vouchers.void')]
    if story.cancelled_run:
        assert effects in ([], ['vouchers.issue', 'vouchers.void']), story.name
    elif (story.fault, story.target) == ('final-error', 'vouchers.issue'):
        assert effects == [] and 'rejected' in str(story.inputs('model.small')[-1])
    else:
        assert effects == ['vouchers.issue'], story.name
    story.expect_output(answer='Done.')


SCRIPTS = {
    'agent': (agent, 'model.small vouchers.issue orders.get'),
    'approval': (approval, 'team.remind'),
    'clean-up': (clean_up, 'vm.create vm.build vm.delete'),
    'debounce': (debounce, 'crm.sync'),
    'entity': (entity, 'ledger.load ledger.store'),
    'fan-out': (fan_out, 'bank.charge mail.invoice'),
    'fan-out-to-children': (fan_out_to_children, 'orders.list bank.charge mail.invoice'),
    'pagination': (pagination, 'crm.list db.store'),
    'per-customer-order': (per_customer_order, 'ledger.read ledger.write'),
    'polling': (polling, 'job.submit job.status'),
    'reminders': (reminders, 'mail.remind'),
    'request-reply': (request_reply, ''),
    'working-days': (working_days, 'customer.call'),
}


def deploy(gateway: Gateway) -> None:
    assert {path.name.split('.')[0] for path in PATTERNS.glob('*.yaml')} == SCRIPTS.keys()
    for name in SCRIPTS:
        text = (PATTERNS / f'{name}.yaml').read_text()
        text = text.replace(*SHORTER[name]) if name in SHORTER else text
        response = gateway.post(f'{API}/definitions', body=text,
                                headers={'Content-Type': 'application/yaml'})
        assert response.status == 201, response


def attend_open_runs(stories: list[Story]) -> bool:
    """Returns True once all runs have finished."""
    by_name, get = {story.name: story for story in stories}, stories[0].get
    runs = [run for run in get('/workflows?limit=200')['workflows'] if not run.get('finishedAt')]
    for run in runs:
        path, name = f'/runs/{run["run"]}', run['workflowId']
        if name not in by_name:
            name = get(f'/runs/{get(path)["parentRun"]}')['workflowId']
        by_name[name].attend(path)
    return not runs


@pytest.mark.random
@pytest.mark.parametrize(
    'fault', ['outage', 'final-error', 'malformed', 'cancel', 'killed-worker', 'killed-leader'])
def case_the_books_balance(test: Test, fault: str) -> None:
    cluster = test.cluster(3, worker_lease='6s' if fault == 'killed-worker' else '10m').form()
    gateway = Gateway(test).start()
    deploy(gateway)
    test.write('books', '')
    words = [sys.executable, WORKER, test.directory, fault, test.seed]
    environment = {**test.environment, 'PAWL_URL': gateway.url, 'PAWL_TOKEN': gateway.token,
                   'PYTHONPATH': f'{ROOT}/sdk/python/src'}
    worker = test.spawn('worker', words, environment)
    approver = token_of(test, 'approver', 'admin')
    stories = [Story(gateway, approver, fault, f'{name}@{target}')
               for name, (_, targets) in SCRIPTS.items() for target in targets.split(' ')]
    scripts = [SCRIPTS[story.pattern][0](story) for story in stories]

    for script in scripts:
        next(script)
    for story in stories:
        wait_until(f'{story.name} to meet the fault', story.has_met_the_fault)
    if fault == 'killed-worker':
        worker.kill()
        worker = test.spawn('worker', words, environment)
    if fault == 'killed-leader':
        cluster.leader().kill()
    for story in stories:
        if fault == 'cancel':
            story.cancel()
        story.release()
    for script in scripts:
        next(script)
    wait_until('all runs to finish', lambda: attend_open_runs(stories), every_s=0.2)
    worker.terminate()  # late effects of revoked steps count too
    assert worker.wait() == 0
    for script in scripts:
        next(script, None)
    repaired = [story.name for story in stories if story.incident_count]
    assert bool(repaired) == (fault in ('final-error', 'malformed')), repaired
