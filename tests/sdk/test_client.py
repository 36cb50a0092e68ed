"""What the client of every SDK does."""
import json
import uuid

import pytest

from cluster import wait_until
from proxy import NO_LEADER, Canned, Proxy, script

LARGE = 2**63 - 1


@pytest.mark.shared
def test_signal_with_start_and_reply(sdk):
    client = sdk.client()
    client.deploy('reply')
    opening = {'workflowId': 'a/b', 'definition': 'reply', 'type': 'opened', 'dataJson': '1'}
    assert client.call('signal-with-start', **opening)['started']
    asking = {'workflowId': 'a/b', 'type': 'asked', 'dataJson': '"two"'}
    assert client.call('signal-and-wait', **asking) == {'reply': {'both': [1, 'two']}}
    unanswered = client.error('signal-and-wait', **asking)
    assert (unanswered.code, unanswered.reason) == ('CONFLICT', 'finished-without-reply')
    late = client.error('signal', **asking)
    assert (late.code, late.reason) == ('CONFLICT', 'run-finished')
    assert late.values == {'status': 'completed'}


@pytest.mark.shared
def test_a_delayed_start(sdk):
    client = sdk.client()
    client.deploy('listen')
    started = client.call('start', definition='listen', workflowId='w',
                          startAt='2100-03-01T09:00:00+01:00')
    assert started['status'] == 'waiting'
    assert client.call('show', workflowId='w')['startAt'].startswith('2100-03-01T08:00:00')
    assert client.call('why', workflowId='w')['waits'][0]['reason'] == 'delayed'


@pytest.mark.shared
def test_human_tasks(sdk):
    client = sdk.client()
    client.deploy('approve')
    for name in ('a/b', 'c', 'd'):
        client.start('approve', name)
    [task] = client.call('humanTasks', workflowId='a/b', pageSize=2)
    others = set(client.call('humanTasks', pageSize=2)) - {task}
    assert len(others) == 2
    shown = client.call('humanTask', key=task)
    assert (shown['show'], shown['form']) == ({'n': 1}, {'type': 'integer'})
    assert client.error('completeHumanTask', key=task, dataJson='"no"').code == 'INVALID'
    outdated = client.error('completeHumanTask', key=task, dataJson='1', revision='0')
    assert outdated.code == 'CONFLICT'
    decided = client.call('completeHumanTask', key=task, dataJson=str(LARGE),
                          revision=shown['revision'])
    result = client.result('a/b')
    assert (result['value'], result['by']) == (LARGE, decided['actor'])
    assert client.error('completeHumanTask', key=task, dataJson='1').code == 'CONFLICT'
    assert set(client.call('humanTasks', pageSize=2)) == others


@pytest.mark.shared
@pytest.mark.first
def test_calls(sdk):
    client = sdk.client()
    client.deploy('listen')
    name = 'a/b c?d#e%2F+é'
    started = client.start('listen', name)
    assert started['workflowId'] == name
    assert client.call('show', workflowId=name)['run'] == started['run']
    assert client.call('why', workflowId=name)['waits'][0]['reason'] == 'event'
    client.call('pause', workflowId=name)
    assert client.call('show', workflowId=name)['status'] == 'paused'
    client.call('resume', workflowId=name)
    result = client.send('result', workflowId=name)
    client.call('signal', workflowId=name, type='signalled', dataJson=json.dumps({'n': LARGE}))
    client.call('publish', type='published', dataJson='"text"')
    assert json.loads(result.value()['outputJson']) == {'signal': {'n': LARGE}, 'event': 'text'}

    for name, op, status in (('..', 'cancel', 'cancelled'), (';.', 'terminate', 'terminated')):
        client.start('listen', name)
        assert client.error('start', definition='listen', workflowId=name).code == 'EXISTS'
        client.call(op, workflowId=name)
        assert client.error('result', workflowId=name).code == 'WORKFLOW_FAILED'
        assert client.call('show', workflowId=name)['status'] == status

    client.deploy_task('throw')
    client.start('throw', 'retried', {'message': 'no luck'})
    sdk.worker()
    assert client.problem('retried')['instance'] == '/do/0/only'
    client.call('retry', workflowId='retried')
    sdk.wait_begin('retried', 2)

    for error, code in ((client.error('show', workflowId='missing'), 'NOT_FOUND'),
                        (client.error('start', definition='missing'), 'NOT_FOUND'),
                        (client.error('deploy', source='do: 3'), 'INVALID'),
                        (client.error('search', query='status =', pageSize=1), 'INVALID')):
        assert (error.code, error.outcome) == (code, 'none')


@pytest.mark.shared
def test_a_deletion_takes_the_children_only_on_request(sdk):
    client = sdk.client()
    client.deploy_task('leaf', set={'done': True})
    client.deploy_task('parent', run={
        'workflow': {'namespace': client.namespace, 'name': 'leaf', 'version': '1.0.0'}})
    for definition in ('parent', 'leaf'):
        client.start(definition, definition)
        client.result(definition)

    def remaining():
        return client.call('search', query='status = completed', pageSize=10)

    assert client.error('delete', workflowId='parent').code == 'CONFLICT'
    assert len(remaining()) == 3
    client.call('delete', workflowId='parent', children=True)
    wait_until('the child to be deleted', lambda: remaining() == ['leaf'])
    client.call('delete', workflowId='leaf')
    assert remaining() == []


def test_paging_and_the_feed(test, sdk):
    proxy = Proxy(test, [sdk.environment['PAWL_URL']])
    client = sdk.client(PAWL_URL=proxy.url)
    client.deploy_task('instant', set={'done': True})
    names = [f'w{i}' for i in range(7)]
    for name in names[:4]:
        client.start('instant', name)

    def follow(count, **members):
        return client.send('events', types=['workflow-completed'], count=count, **members)

    def workflows(answer):
        return [event['workflowId'] for event in answer['events']]

    # One iteration crosses broken connections and waits for events, without a gap or a repetition.
    proxy.plan = script('events', 'cut-response', 'drop-response', 'pass', 'cut-response')
    whole = follow(7)
    wait_until('the feed to reconnect', lambda: len(proxy.seen('events')) >= 3)
    for name in names[4:]:
        client.start('instant', name)
    assert workflows(whole.value()) == names

    # A new iteration may repeat events, but skips none.
    for count in (2, 7):
        cursor = follow(count).value().get('cursor')
        after = {'after': cursor} if cursor else {}
        names.append(f'after-{count}')
        client.start('instant', names[-1])
        first = workflows(follow(1, **after).value())[0]
        assert names.index(first) <= count
        rest = names[names.index(first):]
        assert workflows(follow(len(rest), **after).value()) == rest

    proxy.plan = script('workflows', 'pass', 'drop-response', 'pass', 'cut-response')
    assert client.call('search', query='definition = instant', pageSize=2) == names[::-1]
    assert len([seen for seen in proxy.seen('workflows') if seen.method == 'GET']) >= 7
    assert client.call('search', query='definition = "a&b=c"', pageSize=2) == []

    client.deploy('long')
    client.start('long', 'long')
    client.result('long')
    history = client.call('history', workflowId='long')
    assert len(proxy.seen('history')) > 1
    assert (history[0]['event'], history[-1]['event']) == ('workflow-started', 'workflow-completed')
    assert sum(event['event'] == 'task-completed' and event['task'].endswith('/mark')
               for event in history) == 10_100


@pytest.mark.shared
def test_failover_and_outcomes(test, sdk):
    url, down = sdk.environment['PAWL_URL'], f'http://{test.unused_address()}'
    proxy, direct = Proxy(test, [url]), sdk.client()
    direct.deploy_task('instant', set={'done': True})

    def count():
        return len(direct.call('search', query='definition = instant', pageSize=100))

    proxy.plan = script('workflows', 'drop-response', 'bad-gateway', 'unavailable', 'cut-response')
    sdk.client(PAWL_URL=f'{down}, {proxy.url}/').call('start', definition='instant')
    assert len(proxy.seen('workflows')) == 5
    assert len({seen.headers['Idempotency-Key'] for seen in proxy.seen('workflows')}) == 1
    assert all(seen.path.endswith('?timedKey=true') for seen in proxy.seen('workflows'))
    assert count() == 1

    unreachable = sdk.client(1000, PAWL_URL=down).send('start', definition='instant')
    hasty, key = sdk.client(3000, PAWL_URL=proxy.url), str(uuid.uuid4())
    hasty.error('show', workflowId='any')  # a JVM's first call may use up the timeout

    # An attempt just before the deadline could time out, which rightly makes the outcome unknown.
    # A pause that exceeds the deadline ends the call without such an attempt.
    much_later = Canned(503, json.dumps(NO_LEADER), headers=[('Retry-After', '60')])
    proxy.plan = script('workflows', 'unavailable', 'unavailable', then=much_later)
    error = sdk.client(30_000, PAWL_URL=proxy.url).error('start', definition='instant')
    assert (error.code, error.outcome) == ('NO_LEADER', 'none')
    assert unreachable.error().outcome == 'none'
    lost = unreachable.error()
    assert (lost.code, lost.reason) == ('NETWORK', 'network')

    # The last attempt had no effect, but the first one did.
    proxy.plan = script('workflows', 'drop-response', then='unavailable')
    assert hasty.error('start', definition='instant', idempotencyKey=key).outcome == 'unknown'
    wait_until('the lost start to take effect', lambda: count() == 2)
    direct.call('start', definition='instant', idempotencyKey=key)
    assert count() == 2

    proxy.plan = lambda request: 'silence'
    read, write = hasty.send('show', workflowId='any'), hasty.send('start', definition='instant')
    assert (read.error().outcome, write.error().outcome) == ('none', 'unknown')
    assert sdk.client(PAWL_TOKEN='wrong').error('show', workflowId='any').code == 'UNAUTHENTICATED'
