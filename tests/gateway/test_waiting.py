"""Requests that wait or stream: results, the event feed and backups."""
import http.client
import re

import pytest

from cluster import wait_until
from gateway import Gateway, token_of
from serving import SHOP, EventStream, check_problem, open_shop, start

WAIT = {'Prefer': 'wait=60'}


def test_starting_and_waiting(test):
    gateway = open_shop(test)
    done = start(gateway, 'echo', wait=9999, input={'areMore': 1}).response()
    assert (done.status, done.json['output']) == (200, {'echo': {'areMore': 1}})
    assert done.headers['Preference-Applied'] == 'wait=300'
    assert gateway.get(done.headers['Location']).json['run'] == done.json['run']

    failed = check_problem(start(gateway, 'fail', 'bad', wait=60).response(), 424,
                           'WORKFLOW_FAILED')
    assert (failed['workflowId'], failed['error']['status']) == ('bad', 402)
    read = check_problem(gateway.get(f'{SHOP}/runs/{failed["run"]}/result'), 424, 'WORKFLOW_FAILED')
    assert (read['error'], read['outcome'], failed['outcome']) == (
        failed['error'], 'none', 'accepted')

    opened = start(gateway, 'await', 'one', wait=1).response()
    assert (opened.status, opened.json['status']) == (202, 'waiting')
    assert gateway.get(f'{SHOP}/workflows/one/result').status == 202
    check_problem(start(gateway, 'await', 'one').response(), 409, 'EXISTS')
    pending = [start(gateway, 'await', 'one', wait=60, onConflict='use-existing'),
               *(gateway.send('GET', f'{SHOP}/workflows/one/result', headers=WAIT)
                 for _ in range(20))]
    gateway.wait_parked(21)
    # The log is applied in order, so the parked start has found the workflow after this one.
    assert start(gateway, 'await', 'cancelled').response().status == 201
    test.pawl_ok('wf', 'signal', 'one', 'go', namespace='shop')
    results = [request.response().json for request in pending]
    assert all(result['output'] == {'done': True} for result in results) and results[0]['existing']

    doomed = start(gateway, 'await', 'doomed', wait=60)
    wait_until('the run', lambda: gateway.post(f'{SHOP}/workflows/doomed/terminate').status == 200)
    assert check_problem(doomed.response(), 424, 'WORKFLOW_FAILED')['outcome'] == 'accepted'

    test.pawl_ok('wf', 'cancel', 'cancelled', namespace='shop')
    check_problem(gateway.get(f'{SHOP}/workflows/cancelled/result', headers=WAIT), 424,
                  'WORKFLOW_FAILED', 'cancelled')

    # The start succeeds although its credential may not read the result.
    starter = token_of(test, 'starter', 'start', 'shop')
    assert start(gateway, 'await', wait=60, token=starter).response().status == 202

    other = Gateway(test).start()
    runs = [start(through, 'echo', key='k', input=1).response().json['run']
            for through in (gateway, other)]
    assert runs[0] == runs[1]
    assert start(gateway, 'echo', key='k', input=1, token=starter).response().json['run'] != runs[0]
    assert start(gateway, 'echo', key='k', input=2).response().status // 100 == 4


@pytest.mark.shared
def test_archiving_a_history_of_several_pages(test):
    gateway = open_shop(test)
    path = start(gateway, 'await').response().headers['Location']
    for i in range(20):
        event = {'type': 'other', 'data': f'<{i}>' + 'x' * 250_000}
        assert gateway.post(f'{path}/signals', event).status == 200
    assert gateway.post(f'{path}/terminate').status == 200
    pages = [gateway.get(f'{path}/history').json]
    while previous := pages[0]['previous']:
        pages.insert(0, gateway.get(f'{path}/history?before={previous}').json)
        assert pages[0]['previous'] != previous
    assert re.findall(r'<(\d+)>', str(pages)) == [str(i) for i in range(20)]
    assert [gateway.delete(f'{path}?unchangedSince={page["next"]}').status
            for page in (pages[0], pages[-1])] == [409, 200]


def test_the_event_stream_resumes_after_any_event(test):
    gateway = open_shop(test)
    for _ in range(3):
        assert start(gateway, 'echo', wait=60).response().status == 200
    page = gateway.get(f'{SHOP}/events').json
    received, last_id = [], None
    for _ in page['events']:
        stream = EventStream(gateway, f'{SHOP}/events', last_id)
        event = stream.next_message()
        stream.close()
        received.append(event['data'])
        last_id = event['id']
    assert received == page['events'] and len(received) >= 6
    # The last ID is a cursor. It can be later than the page's, because an idle leader appends an
    # entry when the minute changes.
    (index, cluster), (page_index, page_cluster) = last_id.split('-', 1), page['next'].split('-', 1)
    assert int(index) >= int(page_index) and cluster == page_cluster
    gateway.wait_parked(0)

    reader = token_of(test, 'reader', 'read', 'shop')
    live = EventStream(gateway, f'{SHOP}/events?after=now&types=workflow-started', token=reader)
    assert live.next()['event'] == 'cursor'
    poll = gateway.send('GET', f'{SHOP}/events?after={last_id}', headers=WAIT)
    start(gateway, 'await', 'late').response()
    assert live.next_message()['data']['workflowId'] == 'late'
    assert poll.response().json['events'][0]['workflowId'] == 'late'
    empty = gateway.get(f'{SHOP}/events?after=now', headers={'Prefer': 'wait=1'})
    assert empty.json['events'] == []

    test.nodes[0].kill()
    test.nodes[0].start()
    start(gateway, 'await', 'later').response()
    assert live.next_message()['data']['workflowId'] == 'later', 'the stream outlasts the node'
    test.pawl_ok('auth', 'delete', 'reader')
    *_, last = iter(live.next, None)
    assert (last['event'], last['data']['code']) == ('problem', 'UNAUTHENTICATED')
    check_problem(gateway.get(f'{SHOP}/events?after=x', headers={'Accept': 'text/event-stream'}),
                  400, 'INVALID')
    assert gateway.stop() == 0


def test_streams_wait_for_a_slow_client(test):
    gateway = open_shop(test, '--grace', '1s')
    count = 40
    for i in range(count):
        start(gateway, 'await', f'w{i}', input=test.random.randbytes(250000).hex()).response()

    # 20 MB of events do not fit into the sockets. The stream reads on only as fast as its client,
    # so it has not reached the last workflow when that is deleted.
    stream = EventStream(gateway, f'{SHOP}/events?types=workflow-started')
    backup = gateway.get('/v1/backup')
    test.pawl_ok('wf', 'terminate', f'w{count - 1}', namespace='shop')
    test.pawl_ok('wf', 'delete', f'w{count - 1}', namespace='shop')
    start(gateway, 'echo', 'end').response()
    events = [stream.next()]
    while events[-1]['data'].get('workflowId') != 'end':
        events.append(stream.next())
    assert [event['data']['workflowId'] for event in events if event['event'] == 'message'] == [
        *(f'w{i}' for i in range(count - 1)), 'end']
    assert any(event['event'] == 'gap' for event in events)
    stream.close()

    with open(test.path('backup'), 'wb') as file:
        file.write(backup.body)
    assert test.pawl_ok('-o', 'json', 'backup', 'verify', test.path('backup')).json['runs'] == count

    # A backup that is cut off does not look complete.
    unread = gateway.send('GET', '/v1/backup').connection.getresponse()
    gateway.terminate()
    wait_until('the grace period to end', lambda: not gateway.is_running())
    with pytest.raises((http.client.IncompleteRead, ConnectionResetError)):
        unread.read()
