"""Delayed starts, and repairs after a deadline, through the command line."""
import datetime
import json

import pytest
from cluster import wait_until
from outcomes import expect, flow

NOW = "{ set: { at: '${ now }' } }"


def test_a_delayed_start_survives_a_restart(test):
    [node] = test.cluster(1).form().nodes
    test.pawl_ok('def', 'deploy', flow(test, 'post', NOW))
    at = datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=3)
    test.pawl_ok('wf', 'start', 'post', '--id', 'soon', '--start-at', at.isoformat())
    test.pawl_ok('wf', 'start', 'post', '--id', 'later', '--start-at', '2100-01-01T00:00Z')
    node.kill()
    node.start()

    assert json.loads(test.pawl_ok('wf', 'result', 'soon').out)['at'] >= at.timestamp() - 0.001
    assert test.pawl_ok('-o', 'json', 'wf', 'show', 'later').json['status'] == 'waiting'


@pytest.mark.shared
def test_the_commands_of_a_delayed_start(test):
    test.use_node()
    test.pawl_ok('def', 'deploy', flow(test, 'post', NOW))
    start = ['wf', 'start', 'post', '--id', 'w', '--start-at']
    for time in ('2100-03-01T09:00', '2100-03-01'):
        expect(test, 'a time needs its zone', 2, [*start, time], '', 'Z or an offset')
    expect(test, 'a zero value is a mistake', 2, [*start, '0001-01-01T00:00Z'], '', 'zero value')

    until = 'until 2100-03-01T08:00:00.000Z'
    expect(test, 'the start waits', 0, [*start, '2100-03-01T09:00+01:00'], f'^delayed w .*{until}')
    expect(test, 'why says so', 0, ['wf', 'why', 'w'], f'its start is delayed {until}')
    expect(test, 'show says so', 0, ['wf', 'show', 'w'], 'startAt: +2100-03-01T08:00:00.000Z')
    expect(test, 'a past time starts it now', 0,
           [*start, '2020-01-01T00:00Z', '--on-conflict', 'terminate', '--wait'], '"at"')


@pytest.mark.shared
def test_a_retry_after_the_deadline(test):
    test.use_node()
    test.deploy("""document: { dsl: '1.0.3', namespace: default, name: late, version: '1.0.0' }
timeout: { after: PT0.1S }
do: [ pay: { call: pay } ]""")
    test.pawl_ok('wf', 'start', 'late', '--id', 'w')
    wait_until('the timeout', lambda: 'faulted' in test.pawl_ok('wf', 'show', 'w').out)

    expect(test, 'why has the option', 0, ['wf', 'why', 'w'], 'wf retry .* --renew-deadline')
    expect(test, 'a retry needs it', 4, ['wf', 'retry', 'w'], '', 'deadline .*--renew-deadline')
    expect(test, 'it continues', 0, ['wf', 'retry', 'w', '--renew-deadline'], 'w is running')
