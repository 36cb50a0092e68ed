"""An event stream neither ends, skips nor repeats after a deletion, an outage or a restore."""
import select

from cluster import Node, wait_until
from gateway import Gateway
from serving import SHOP, EventStream, check_problem, open_shop, start

EVENTS = f'{SHOP}/events'


def finish(gateway, *workflow_ids):
    for workflow_id in workflow_ids:
        assert start(gateway, 'echo', workflow_id, wait=60).response().status == 200


def read_until(stream, workflow_id):
    """Returns the stream's events, without cursors, up to the completion of a workflow."""
    events = []
    while not events or (events[-1]['data'].get('workflowId'), events[-1]['data'].get('event')) != (
            workflow_id, 'workflow-completed'):
        if (event := stream.next())['event'] != 'cursor':
            events.append(event)
    stream.close()
    return events


def data_of(events):
    return [event['data'] for event in events if event['event'] == 'message']


def test_resuming_after_a_deletion(test):
    gateway = open_shop(test)
    finish(gateway, 'first', 'deleted', 'last')
    events = read_until(EventStream(gateway, EVENTS), 'last')
    test.pawl_ok('wf', 'delete', 'deleted', namespace='shop')
    for i, event in enumerate(events[:-1]):
        expected = [data for data in data_of(events[i + 1:]) if data['workflowId'] != 'deleted']
        # Release 0.2.0 put the cursor of the page first, which was empty for the first page.
        for last_id in (event['id'], f'~{event["data"]["id"]}'):
            resumed = read_until(EventStream(gateway, EVENTS, last_id), 'last')
            assert data_of(resumed) == expected, last_id
            assert (resumed[0]['event'] == 'gap') == (event['data']['workflowId'] != 'last')
    gap = read_until(EventStream(gateway, EVENTS, events[0]['id']), 'last')[0]['data']
    indexes = {data['workflowId']: int(data['id'].split('-')[0]) for data in data_of(events)}
    assert int(gap['missingUpToIndex']) == indexes['deleted']
    for last_id in ('1~x', '1~0-0-1', '1~1-0-1-x', f'1~{"9" * 30}-0-1', f'1~{"9" * 19}-0-1'):
        check_problem(gateway.get(EVENTS, headers={'Accept': 'text/event-stream',
                                                   'Last-Event-ID': last_id}), 400, 'INVALID')


def test_connecting_during_an_outage(test):
    gateway = open_shop(test)
    finish(gateway, 'before')
    events = read_until(EventStream(gateway, EVENTS), 'before')
    # These gateways have never verified the token.
    hasty, leaving = (Gateway(test, '--timeout', '1s').start() for _ in range(2))
    test.nodes[0].kill()
    live = hasty.send('GET', f'{EVENTS}?after=now', headers={'Accept': 'text/event-stream'})
    moved = leaving.send('GET', f'{EVENTS}?after=now', headers={'Accept': 'text/event-stream'})
    resumed = EventStream(hasty, EVENTS, events[0]['id'])
    unknown = EventStream(hasty, EVENTS, token=f'{0:042}A')
    assert leaving.stop() == 0
    assert moved.response().status == 200
    assert select.select([live.connection.sock], [], [], 0)[0] == [], 'it has no position yet'

    test.nodes[0].start()
    opened = live.connection.getresponse()
    assert opened.status == 200
    finish(gateway, 'after')
    assert data_of(read_until(resumed, 'after')) == gateway.get(EVENTS).json['events'][1:]
    assert b'"workflowId":"after"' in next(line for line in opened if b'workflowId' in line)
    assert [event['data']['code'] for event in iter(unknown.next, None)] == ['UNAUTHENTICATED']


def test_resuming_after_a_restore(test):
    gateway = open_shop(test)
    old, backup = test.nodes[0], test.path('backup')
    finish(gateway, 'kept')
    test.pawl_ok('backup', 'create', backup)
    finish(gateway, 'lost', 'lost too')
    events = read_until(EventStream(gateway, EVENTS), 'lost too')
    assert gateway.stop() == 0
    old.kill()
    node = Node(test, 'new', test.path('new'),
                *(int(address.split(':')[1]) for address in (old.peer, old.client)))
    test.pawl_ok('backup', 'restore', '--resume', backup, *node.words()[1:])
    node.start()
    wait_until('a leader', lambda: node.status()['role'] == 'leader')
    gateway.start()
    finish(gateway, 'new', 'newer')
    present = gateway.get(EVENTS).json['events']
    kept = [data for data in present if data['workflowId'] == 'kept']

    for i, event in enumerate(events):
        resumed = read_until(EventStream(gateway, EVENTS, event['id']), 'newer')
        assert data_of(resumed) == present[min(i + 1, len(kept)):], event
        notices = [each for each in resumed if each['event'] != 'message']
        if i < len(kept):
            assert notices == []
            continue
        assert notices == resumed[:1] and notices[0]['event'] == 'restored'
        index = int(notices[0]['data']['restoredToIndex'])
        assert [data for data in data_of(events) if int(data['id'].split('-')[0]) <= index] == kept
        again = read_until(EventStream(gateway, EVENTS, resumed[1]['id']), 'newer')
        assert again[0]['event'] == 'message' and data_of(again) == data_of(resumed[2:])
