"""Each parameter and member of a request has its documented effect and default."""
import datetime
import pathlib

import pytest

from cluster import SUPPORT, wait_until
from contract import Api
from serving import SHOP, EventStream, open_shop

WAIT = {'Prefer': 'wait=60'}
HEAD = "document: {dsl: '1.0.3', namespace: shop, name: %s, version: '%s', " \
       "metadata: {pawl: {defaults: standard}}}\n"
YEARLY = """document: {dsl: '1.0.3', namespace: shop, name: yearly, version: '1.0.0',
           metadata: {pawl: {schedule: {overlap: skip}}}}
schedule: {cron: '0 6 1 1 *'}
"""
TWO_STEPS = 'do: [first: {call: a.first}, second: {call: a.second}]'


@pytest.fixture
def api(test):
    return Api(open_shop(test))


def seconds_between(earlier, later):
    parse = datetime.datetime.fromisoformat
    return round((parse(later) - parse(earlier)).total_seconds())


def test_starting(api):
    def start(definition, status, **members):
        return api.startWorkflow({'definition': definition, 'workflowId': 'w', **members},
                                 status=status)

    first = start('await', 201)
    assert first == {'namespace': 'shop', 'workflowId': 'w', 'run': first['run'],
                     'status': 'running', 'existing': False}
    assert start('await', 409, onConflict='fail')['code'] == 'EXISTS'
    assert start('await', 200, onConflict='use-existing') == {**first, 'existing': True}
    start('echo', 201, onConflict='terminate')
    assert api.getRun(run=first['run'])['status'] == 'terminated'
    for policy in ('reject', 'allow-if-failed'):
        start('echo', 409, onReuse=policy)
    for members in ({}, {'onConflict': 'use-existing'}):
        problem = start('echo', 400, **members)
        assert (problem['code'], problem['reason']) == ('INVALID', 'reuse-not-stated')
    start('echo', 201, onReuse='allow')
    failed = start('fail', 201, onReuse='allow')
    assert (failed['status'], failed['error']['status']) == ('faulted', 402)
    start('echo', 409, onReuse='reject')
    newest = start('echo', 201, onReuse='allow-if-failed')
    assert api.getWorkflowResult(workflowId='w')['output'] == {'echo': None}
    assert api.getWorkflow(workflowId='w')['run'] == newest['run']
    problem = api.getRunResult(run=failed['run'], status=424)
    assert [problem[name] for name in ('namespace', 'workflowId', 'run', 'detail')] == [
        'shop', 'w', failed['run'], 'the workflow failed: No']

    for version in ('1.0.0', '2.0.0'):
        api.deploy(HEAD % ('two', version) + TWO_STEPS)
    runs = [api.start('two', 'old', version='1.0.0', priority=5),
            api.start('two', 'new', priority=1)]
    assert [api.getRun(run=run)['version'] for run in runs] == ['1.0.0', '2.0.0']
    poll = {'types': ['a.first'], 'slots': 1, 'sequence': 1}
    [urgent] = wait_until('a step', lambda: poll.update(sequence=poll['sequence'] + 1)
                          or api.pollSteps(poll, workerId=runs[0])['steps'])
    assert urgent['workflowId'] == 'new'

    def listed(**filters):
        found = [each['run'] for each in api.listWorkflows(**filters)['workflows']]
        assert api.countWorkflows(**filters)['count'] == len(found)
        return found
    assert listed(definition='two') == listed(q='definition = two') == runs[::-1]
    found = api.gateway.get(f'{SHOP}/workflows?status=faulted').json['workflows']
    assert [each['run'] for each in found] == [failed['run']]
    assert api.gateway.get(f'{SHOP}/workflows?status=failed').status == 400
    assert listed(namespace='other') == [] and listed(namespace='-') == listed()

    # An incident ends the wait of a start, which has still succeeded.
    api.deploy(pathlib.Path(SUPPORT, 'ask.yaml').read_text())
    blocked = api.gateway.send('POST', f'{SHOP}/workflows', headers=WAIT,
                               json={'definition': 'ask', 'workflowId': 'ask', 'input': {}})
    wait_until('the start', lambda: api.request('getWorkflow', workflowId='ask').status == 200)
    while not api.getWorkflow(workflowId='ask')['incidents']:
        poll.update(types=['bank.charge'], sequence=poll['sequence'] + 1, waitMs=100)
        for step in api.pollSteps(poll, workerId=runs[1])['steps']:
            report = {name: step[name] for name in ('fence', 'run', 'step')}
            api.reportSteps({'reports': [{**report, 'outcome': 'failed'}]}, workerId=runs[1])
    answer = blocked.response()
    assert (answer.status, answer.json['status']) == (202, 'paused')
    assert api.getWorkflowResult(workflowId='ask', headers=WAIT, status=409)['outcome'] == 'none'
    assert api.request('retryWorkflow', {'incident': 2}, workflowId='ask').status in (404, 409)
    api.retryWorkflow({'incident': 1}, workflowId='ask')


@pytest.mark.shared
def test_controlling(api):
    api.deploy(HEAD % ('two', '1.0.0') + TWO_STEPS)
    api.deploy(HEAD % ('two', '2.0.0') + TWO_STEPS.replace('first:', 'renamed:'))
    run = api.start('two', 'w', version='1.0.0')
    history = api.getRunHistory(run=run)
    for operation, body in (('cancelRun', {}), ('terminateRun', {}), ('pauseRun', {}),
                            ('skipRunTask', {}), ('setRunData', {'variables': {'a': 1}}),
                            ('moveRun', {'task': 'second', 'input': {}}),
                            ('migrateRun', {'version': '2.0.0', 'taskMap': {'first': 'renamed'}}),
                            ('forkRun', {'task': 'first', 'workflowId': 'fork'})):
        getattr(api, operation)({**body, 'dryRun': True}, run=run)
    assert api.getRunHistory(run=run)['events'] == history['events']
    assert api.countWorkflows()['count'] == 1

    assert api.request('skipRunTask', {'task': 'second'}, run=run).status // 100 == 4
    api.moveRun({'task': 'second', 'input': {'moved': 1}, 'reason': 'the reason', 'actor': 'ada',
                 'dryRun': False}, run=run)
    assert api.getRun(run=run)['steps'][-1]['input'] == {'moved': 1}
    later = api.getRunHistory(run=run, after=history['next'])['events']
    assert 'the reason' in str(later) and '(ada)' in str(later)
    assert api.getRunHistory(run=run, before=history['next'])['events'] == history['events']
    fork = api.forkRun({'task': 'first', 'workflowId': 'fork', 'version': '2.0.0',
                        'taskMap': {'first': 'renamed'}, 'input': {'forked': 1}}, run=run)
    shown = api.getRun(run=fork['run'])
    assert (shown['version'], shown['steps'][-1]['input']) == ('2.0.0', {'forked': 1})

    assert api.cancelRun(run=run)['status'] == 'cancelled'
    api.deleteRun(run=run, unchangedSince=history['next'], status=409)
    api.deleteRun(run=run, dryRun=False)
    api.getRun(run=run, status=404)

    def batch(operation, **members):
        started = api.startBatch({'operation': operation, 'query': '@workflowId = b', **members})
        wait_until('the batch', lambda: api.getBatch(batchId=started['batchId'])['applied'] == 1)
        return started, api.getWorkflow(workflowId='b')
    api.start('two', 'b', version='1.0.0')
    started, shown = batch('pause', reason='the batch reason', actor='eve')
    assert (started['rate'], shown['status']) == ('100/s', 'paused')
    events = str(api.getWorkflowHistory(workflowId='b'))
    assert 'the batch reason' in events and 'eve' in events
    assert batch('resume', rate='7/s')[0]['rate'] == '7/s'
    started, shown = batch('migrate', rate='6000/m', version='2.0.0', taskMap={'first': 'renamed'})
    assert (started['rate'], shown['version']) == ('6000/m', '2.0.0')
    assert batch('terminate')[1]['status'] == 'terminated'
    for operation, members, named in (('pause', {'event': {'type': 'go'}}, "'event'"),
                                      ('migrate', {}, "'version'"),
                                      ('pause', {'version': '2.0.0'}, 'only to'),
                                      ('pause', {'input': 1}, 'only to'),
                                      ('pause', {'taskMap': {'a': 'b'}}, 'only to')):
        body = {'operation': operation, 'query': '@workflowId = b', **members}
        assert named in api.startBatch(body, status=400)['detail']
    api.getBatch(batchId=run, status=404)


def test_administering(api):
    def listed(created):
        return next(each for each in api.listCredentials()['credentials']
                    if each['name'] == created['name'])

    def life_s(created):
        return created['expiresAt'] and seconds_between(listed(created)['createdAt'],
                                                        created['expiresAt'])

    for body, kind, permissions, seconds in (
            ({'permissions': ['read']}, 'user', ['default/read'], None),
            ({'permissions': ['serve:a'], 'namespace': 'shop'}, 'worker', ['shop/serve:a'], None),
            ({'permissions': ['read'], 'kind': 'worker'}, 'worker', ['default/read'], None),
            ({'permissions': ['serve:a'], 'kind': 'user'}, 'user', ['default/serve:a'], None),
            ({'permissions': ['read'], 'kind': 'service', 'ttlMs': 900_000}, 'service',
             ['default/read'], 900)):
        created = api.createCredential(body, status=201)
        assert (listed(created)['kind'], listed(created)['permissions'], life_s(created)) == (
            kind, permissions, seconds)
    assert [api.checkPermission(permission='read', token=created['token'], **query)['allowed']
            for query in ({}, {'namespace': 'shop'})] == [True, False]
    for body, seconds in (({}, 3600), ({'ttlMs': 600_000}, 600), ({'nodes': ['a', 'b']}, None),
                          ({'nodes': ['a'], 'ttlMs': 600_000}, 600)):
        created = api.createJoinToken(body)
        assert (life_s(created), listed(created)['nodes']) == (seconds, body.get('nodes', []))
    page = api.listCredentials(limit=2)
    rest = api.listCredentials(after=page['next'])['credentials']
    assert len(page['credentials']) == 2
    assert page['credentials'] + rest == api.listCredentials()['credentials']

    assert api.setQuota({'maxStarts': 5})['startWindowMs'] == 1000
    assert api.setQuota({'maxStarts': 5, 'startWindowMs': 1500})['startWindowMs'] == 1500
    for member in ('startWindowMs', 'startBurst'):
        assert 'maxStarts' in api.setQuota({member: 1000}, status=400)['detail']
    api.setQuota({'maxStarts': 1, 'startWindowMs': 3_600_000})
    api.start('echo', 'first')
    exceeded = api.request('startWorkflow', {'definition': 'echo'})
    assert (exceeded.status, exceeded.json['quota']['max']) == (429, 1)
    assert 3300 < int(exceeded.headers['Retry-After']) <= 3602
    api.deleteQuota()
    assert api.setRetention({'keepMs': 86_400_000})['rules'][0]['keepMs'] == 86_400_000

    api.deploy(YEARLY + TWO_STEPS)
    for body, count in (({}, 1), ({'respectOverlap': True}, 1), ({'respectOverlap': False}, 2)):
        api.request('triggerSchedule', body, name='yearly')
        assert api.countWorkflows(definition='yearly')['count'] == count
    for member in ('from', 'until'):
        body = {'from': '2020-01-01T00:00:00Z', 'until': '2020-01-02T00:00:00Z',
                member: '1969-12-31T23:59:59Z'}
        assert f"'{member}'" in api.backfillSchedule(body, name='yearly', status=400)['detail']


def test_events(api):
    gateway = api.gateway
    api.start('echo', 'first')
    cursor = api.listEvents()['next']
    api.start('fail', 'second')
    api.start('echo', 'third')

    def workflows(**query):
        return [event['workflowId'] for event in api.listEvents(types='workflow-started',
                                                                **query)['events']]
    assert workflows() == ['first', 'second', 'third']
    assert workflows(definition='echo') == ['first', 'third']
    assert workflows(after=cursor) == ['second', 'third']
    assert workflows(after='now') == workflows(namespace='other') == []
    stream = EventStream(gateway, f'{gateway.shop}/events?after=now&definition=echo', cursor)
    assert stream.next_message()['data']['workflowId'] == 'third', 'Last-Event-ID overrides after'
    assert stream.received.headers['X-Accel-Buffering'] == 'no'
    stream.close()
    for accept, expected in (('*/*', 'application/json'),
                             ('text/event-stream;q=0.5, application/json', 'application/json'),
                             ('application/json, text/event-stream', 'text/event-stream')):
        assert gateway.request('HEAD', f'{gateway.shop}/events',
                               headers={'Accept': accept}).headers['Content-Type'] == expected

    # A signal reaches only its workflow. A published event is kept for later listeners.
    for name in ('signalled', 'other'):
        api.start('await', name)
    api.signalWorkflow({'type': 'go'}, workflowId='signalled')
    api.getWorkflowResult(workflowId='signalled', status=200)
    api.getWorkflowResult(workflowId='other', status=202)
    api.publishEvent({'type': 'go'}, ttlMs=1)
    api.getWorkflowResult(workflowId='other', headers=WAIT, status=200)
    wait_until('the event to expire', lambda: api.request(
        'startWorkflow', {'definition': 'await'}, headers={'Prefer': 'wait=1'}).status == 202)
    api.publishEvent({'type': 'go'})
    api.startWorkflow({'definition': 'await'}, headers=WAIT, status=200)
