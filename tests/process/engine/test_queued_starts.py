"""Queued starts: the runs of one workflow ID execute one at a time, in order."""
import json

import pytest
from cluster import wait_until
from outcomes import expect, flow

DEPOSIT = '{ do: [ { read: { call: read } }, { write: { call: write, with: { n: "${ . }" } } } ] }'
WRITE = 'echo $(($(tr -dc 0-9) + 10)) | tee "$0"'
LISTEN = '{ listen: { to: { one: { with: { type: go }, correlate: {} } } } }'


def queue(test, name, *words):
    return test.pawl_ok('-o', 'json', 'wf', 'start', name, '--id', 'account-7', '--on-conflict',
                        'queue', *words).json


def show(test, run):
    return test.pawl_ok('-o', 'json', 'wf', 'show', run).json


def test_five_deposits_give_fifty_across_a_failover(test):
    test.cluster(3).form()
    ledger = test.write('ledger', '0')
    test.pawl_ok('def', 'deploy', flow(test, 'deposit', DEPOSIT))
    runs = [queue(test, 'deposit') for _ in range(5)]
    assert [run.get('queued') for run in runs] == [None] + [True] * 4
    test.pawl_ok('cluster', 'transfer')
    for name, program in (('read', ['cat']), ('write', ['sh', '-c', WRITE])):
        words = test.words('run', '--type', name, '--concurrency', 5, '--', *program, ledger)
        test.spawn(name, words)
    results = [test.pawl_ok('wf', 'result', run['run']).out for run in runs]
    assert list(map(json.loads, results)) == [10, 20, 30, 40, 50]
    assert json.loads(test.pawl_ok('wf', 'start', 'deposit', '--id', 'account-7', '--on-conflict',
                                   'queue', '--wait').out) == 60


@pytest.mark.shared
def test_commands_on_a_queue(test):
    test.use_node()
    test.pawl_ok('def', 'deploy', flow(test, 'gate', LISTEN),
                 flow(test, 'echo', "{ set: { n: '${ .n }' } }"))
    first, second, third = (queue(test, name, '-i', '{"n":1}')['run']
                            for name in ('gate', 'echo', 'gate'))
    assert show(test, 'account-7')['nextRun'] == second
    shown = show(test, second)
    assert (shown['status'], shown['queuedBehind'], shown['nextRun']) == ('waiting', first, third)
    expect(test, 'why names the run ahead', 0, ['wf', 'why', third],
           f'queued behind run {second}; run {first} has the workflow ID, and 2 runs are queued')
    expect(test, 'a queued run takes no signal', 4, ['wf', 'signal', third, 'go'], '', 'is queued')
    expect(test, 'its version stays', 4, ['def', 'delete', 'echo@1.0.0'], '', second)
    test.pawl_ok('quota', 'set', 'open=3')
    wait_until('the quota to count', lambda: test.pawl_ok(
        '-o', 'json', 'quota', 'show').json['quotas'][0]['open'] == 3)
    words = ['wf', 'start', 'echo', '--id', 'account-7', '--on-conflict', 'queue']
    expect(test, 'queued runs are open', 9, words, '', 'quota of open workflows')
    test.pawl_ok('wf', 'cancel', third)
    test.pawl_ok('wf', 'delete', third)
    expect(test, 'a start prints that it waits', 0, [*words, '-i', '{"n":2}'],
           '^queued account-7  run ')
    query = '@workflowId = "account-7" and status = waiting'
    assert test.pawl_ok('wf', 'count', query).out.strip() == '3'
    test.pawl_ok('wf', 'signal', 'account-7', 'go')
    assert json.loads(test.pawl_ok('wf', 'result', 'account-7').out) == {'n': 2}
    assert json.loads(test.pawl_ok('wf', 'result', second).out) == {'n': 1}
    expect(test, 'the history shows the wait', 0, ['wf', 'history', second],
           'workflow-started.*workflow-queued.*workflow-dequeued.*workflow-completed')
