"""Steps with large values wait for a connector's memory. Each case keeps its own hashes."""
import hashlib
import json
import time
from pathlib import Path

import pytest
from cluster import wait_until
from connector import Shop, http, only
from large import MIB, digest

LEASE_S = 5


def shell(command, **more):
    return only({'run': {'shell': {'command': command, **more}}})


class Gate:
    """Holds scripts, which sign in by their workflow IDs."""

    def __init__(self, test):
        self.folder = Path(test.path('gate'))
        self.folder.mkdir()
        self.command = (f'echo $PAWL_WORKFLOW_ID >> {self.folder}/arrived; '
                        f'until [ -e {self.folder}/open ]; do sleep 0.1; done')
        (self.folder / 'arrived').touch()
        test.defer(self.open)

    def arrived(self):
        return sorted((self.folder / 'arrived').read_text().split())

    def await_arrivals(self, *workflows):
        wait_until(f'{workflows} at the gate', lambda: self.arrived() == sorted(workflows))

    def open(self):
        (self.folder / 'open').touch()


def await_assignment(test, workflow):
    wait_until(f'the step of {workflow} to be assigned', lambda: test.pawl_ok(
        '-o', 'json', 'wf', 'why', workflow).json['waits'][0]['reason'] == 'step-running')


def result_of(test, workflow):
    return test.pawl_ok('-o', 'json', 'wf', 'result', workflow).json


@pytest.mark.parametrize('waited_s', [0.5, pytest.param(LEASE_S + 2, marks=pytest.mark.slow)])
def test_large_inputs_are_fetched_in_turn(test, waited_s):
    test.cluster(1, worker_lease=f'{LEASE_S}s').form()
    shop, gate = Shop(test, {}, types=('shell',), is_formed=True), Gate(test)
    text = 'abc' * 15 * MIB  # two fit
    path = test.write('input.json', json.dumps({'text': text}))
    name = shop.deploy(shell(f'{gate.command}; sha256sum', stdin='${ .text }'))
    for workflow in 'abcd':
        test.pawl_ok('wf', 'start', name, '--id', workflow, '-i', f'@{path}')
        await_assignment(test, workflow)

    gate.await_arrivals('a', 'b')
    assert shop.result(shell('echo small')).strip() == 'small'
    test.pawl_ok('wf', 'terminate', 'c')
    time.sleep(waited_s)
    assert gate.arrived() == ['a', 'b']

    gate.open()
    for workflow in 'abd':
        assert result_of(test, workflow).split()[0] == hashlib.sha256(text.encode()).hexdigest()
    assert gate.arrived() == ['a', 'b', 'd']
    events = test.pawl_ok('-o', 'json', 'wf', 'history', 'd').json['events']
    assert {event['attempt'] for event in events if 'attempt' in event} == {1}


@pytest.mark.shared
def test_a_result_waits_for_larger_ones(test):
    text = 'y' * 3 * MIB
    shop = Shop(test, {'/': lambda asked: (200, {}, text)}, types=('http', 'shell'))
    gate = Gate(test)

    def printing(mebibytes):
        return shell(f"head -c {mebibytes * MIB} /dev/zero | tr '\\0' y; {gate.command}")

    def start(workflow, tasks):
        test.pawl_ok('wf', 'start', shop.deploy(tasks), '--id', workflow)

    start('a', printing(33))
    start('b', printing(33))
    gate.await_arrivals('a', 'b')
    start('script', printing(3))
    for workflow in ('request', 'ended'):
        start(workflow, only(http('get', shop.stub.at('/'))))
    wait_until('both requests', lambda: len(shop.stub.asked) == 2)

    assert shop.result(shell('echo small')).strip() == 'small'
    time.sleep(0.5)
    assert gate.arrived() == ['a', 'b']
    assert test.pawl_ok('-o', 'json', 'wf', 'show', 'request').json['status'] == 'running'
    test.pawl_ok('wf', 'terminate', 'ended')

    gate.open()
    assert [digest(result_of(test, workflow)) for workflow in ('a', 'b', 'script', 'request')] == [
        digest('y' * 33 * MIB)] * 2 + [digest(text)] * 2
    assert len(shop.stub.asked) == 2
    shop.connector.terminate()
    assert shop.connector.wait() == 0


@pytest.mark.slow
@pytest.mark.unsanitized
def test_many_large_responses_take_the_memory_of_a_few(test):
    count, text = 32, 'z' * 40 * MIB
    chunks = [b'z' * MIB] * 40
    shop = Shop(test, {'/': lambda asked: (200, {'Content-Type': 'text/plain'}, iter(chunks))})
    name = shop.deploy(only(http('get', shop.stub.at('/'))))
    lines = test.write('inputs.jsonl', ''.join(f'{number}\n' for number in range(count)))
    test.pawl_ok('wf', 'start', name, '--from', lines)

    def completed():
        runs = test.pawl_ok('-o', 'json', 'wf', 'ls', '--status', 'completed').json['workflows']
        time.sleep(0.2)
        return len(runs) == count and runs
    runs = wait_until('all runs', completed, deadline_s=300)
    assert digest(result_of(test, runs[0]['workflowId'])) == digest(text)
    assert len(shop.stub.asked) == count

    status = Path(f'/proc/{shop.connector.pid}/status').read_text()
    peak_bytes = int(status.partition('VmHWM:')[2].split()[0]) * 1024
    test.note(f'the connector had {peak_bytes // MIB} MiB')
    assert peak_bytes < count * len(text) / 2
