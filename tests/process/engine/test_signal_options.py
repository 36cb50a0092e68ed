"""Signals with start and replies through the CLI, across a change of leader."""
import uuid

from cluster import wait_until

DESK = """document: { dsl: '1.0.3', namespace: default, name: desk, version: '1.0.0' }
do:
  - open: { listen: { to: { one: { with: { type: opened }, correlate: {} } } } }
  - ask: { listen: { to: { one: { with: { type: asked }, correlate: {} } } } }
  - work: { wait: P1D }
  - answer: { call: pawl.reply, with: { to: '${ .[0] }', by: '${ $workflow.input }' } }
"""


def why(test):
    return test.pawl_ok('wf', 'why', 'd').out


def test_start_and_reply(test):
    cluster = test.cluster(3).form()
    test.pawl_ok('def', 'deploy', test.write('desk.yaml', DESK))
    opening = 'wf', 'signal', 'd', 'opened', '--start', 'desk'
    first = *opening, '-i', '"ada"', '--request', str(uuid.uuid4())
    started = test.pawl_ok('-o', 'json', *first).json
    assert started['started'] is True
    assert test.pawl_ok('-o', 'json', *opening, '-i', '"bob"').json['started'] is False
    assert 'both start' in test.pawl(*opening, '--reply').err
    assert 'need --start' in test.pawl('wf', 'signal', 'd', 'opened', '-i', '1').err

    asking = 'wf', 'signal', 'd', 'asked', '--data', '7', '--reply', '--request', str(uuid.uuid4())
    waiter = test.spawn('waiter', test.words(*asking))
    wait_until('the request', lambda: 'waits for pawl.reply' in why(test))
    impatient = test.pawl(*asking, '--timeout', '200ms')
    assert impatient.code != 0 and '--request' in impatient.err, impatient
    unanswered = test.spawn('unanswered', test.words('wf', 'signal', 'd', 'other', '--reply'))
    wait_until('both signals', lambda: len(
        test.pawl_ok('-o', 'json', 'wf', 'show', 'd').json['pendingEvents']) == 2)
    cluster.leader().kill()
    test.pawl_ok('wf', 'skip', 'd')
    assert waiter.wait() == 0 and '"ada"' in waiter.log()
    assert unanswered.wait() == 4 and 'without a reply' in unanswered.log()
    assert test.pawl_ok(*asking).json == {'to': 7, 'by': 'ada'}

    # The second signal with start is with a new run, which has the first input.
    assert test.pawl_ok('-o', 'json', *first).json == started
    successor = test.pawl_ok('-o', 'json', 'wf', 'show', 'd').json
    assert successor['run'] != started['run'] and successor['input'] == 'ada'
    wait_until('the second signal', lambda: "'asked'" in why(test))
