"""A change that is repeated under its Idempotency-Key is applied once, however it is spelled."""
import base64
import hashlib
import json
import uuid

import pytest

from cluster import wait_until
from contract import Api
from gateway import Gateway, token_of
from http_worker import detach_new, offer_form, open_task
from serving import SHOP, check_problem, open_shop, start

HEAD = "document: {dsl: '1.0.3', namespace: shop, name: %s, version: '%s', " \
       "metadata: {pawl: {defaults: standard}}}\n"
TASKS = 'do: [first: {call: a.first}, second: {call: a.second}]\n'
DATA = {'b': [1, {'y': 'é', 'x': None}], 'a': 2}
EVENT = {'type': 'ping', 'data': DATA}
# These change no stored data, or have a sequence number or a fence.
WITHOUT_KEY = {'logIn', 'logOut', 'pollSteps', 'reportSteps', 'leaveWorker', 'reportProgress',
               'saveCheckpoint', 'readTurns', 'readStepInput'}
WITHOUT_KEY |= {'sendCalls'}  # each call has its own; see test_calls.py
WITHOUT_KEY |= {'sendMcpMessage'}  # MCP has no keys; mcp/test_definitions.py repeats its starts
WITHOUT_KEY |= {'uploadFile', 'deleteFile'}  # a file is named by its content
WITHOUT_KEY |= {'createFollowToken'}  # nothing stores a token
IN_A_CLUSTER = {'drainNode', 'transferLeadership'}  # need several nodes


def respelled(value):
    if isinstance(value, dict):
        return {name: respelled(value[name]) for name in reversed(value)}
    return [respelled(item) for item in value] if isinstance(value, list) else value


def stored(response):
    """Returns the body without lint's findings, whose positions are those of the latest text."""
    return response.body.partition(b',"findings":')[0]


class Retrier:
    def __init__(self, test):
        self.api, self.repeated = Api(open_shop(test)), set()

    def send(self, operation, key, text, **options):
        headers = {'Idempotency-Key': key, 'Content-Type': 'application/json'}
        return self.api.request(operation, body=text.encode(), headers=headers, **options)

    def __call__(self, operation, body=None, undo=lambda: None, observe=lambda: None, then=None,
                 **options):
        """Sends four spellings. No repetition may change what `observe` returns after `undo`."""
        key = str(uuid.uuid4())
        texts = [json.dumps(body), json.dumps(respelled(body), indent=1, ensure_ascii=False)]
        texts = ['', '{}'] if body is None else texts
        keys = [key, f'"{key}"'][::1 if len(self.repeated) % 2 else -1]
        first = self.send(operation, keys[0], texts[0], **options)
        assert first.status < 300, first
        undo()
        before = observe(), self.api.listAuditRecords(limit=1000)
        for spelling in ((key, text) for text in reversed(texts) for key in reversed(keys)):
            again = self.send(operation, *spelling, **options)
            assert again.status == first.status, (spelling, again)
            assert again.json == then if then else stored(again) == stored(first), (spelling, again)
        assert (observe(), self.api.listAuditRecords(limit=1000)) == before, operation
        self.repeated.add(operation)
        return first.json if first.body else None


def block(api, run):
    """Fails the steps of a run of `stuck` until it has an incident."""
    worker, sequence = {'workerId': str(uuid.uuid4())}, 0
    while api.getRun(run=run)['status'] != 'paused':
        sequence += 1
        poll = {'sequence': sequence, 'types': ['bank.charge'], 'slots': 9, 'waitMs': 100}
        reports = [{'outcome': 'failed', **{key: step[key] for key in ('fence', 'run', 'step')}}
                   for step in api.pollSteps(poll, **worker)['steps']]
        api.reportSteps({'reports': reports}, **worker)
    api.leaveWorker({'sequence': sequence + 1, 'started': []}, **worker)


def repeat_on_workflows(repeat, api, by):
    def on_new(operation, body=None, prepare=lambda run: None, definition='two'):
        name = f'{operation} {by}'
        run = api.start(definition, name, version='1.0.0')
        prepare(run)
        where = {'workflowId': name} if by == 'Workflow' else {'run': run}
        undo = {'pause_': api.resumeRun, 'resume_': api.pauseRun}.get(operation, dict)
        repeat(operation.replace('_', by), body, lambda: undo(run=run), lambda: (
            api.request('getRunHistory', run=run).json.get('events'),
            api.countWorkflows()['count']), **where)

    said = {'reason': 'é', 'actor': 'ada'}
    for operation in ('cancel_', 'terminate_', 'pause_'):
        on_new(operation, said)
    on_new('resume_', said, lambda run: api.pauseRun(run=run))
    for operation in ('retry_', 'giveUp_'):
        on_new(operation, said, lambda run: block(api, run), 'stuck')
    on_new('skip_Task', {'output': DATA})
    on_new('set_Data', {'variables': DATA})
    on_new('move_', {'task': 'second', 'input': DATA})
    on_new('migrate_', {'version': '2.0.0', **said})
    on_new('fork_', {'task': 'first', 'workflowId': f'fork {by}'})
    on_new('signal_', EVENT)
    on_new('delete_', prepare=lambda run: api.terminateRun(run=run))


def repeat_administration(repeat, api):
    node, worker = {'node': api.getCluster()['leader']}, str(uuid.uuid4())
    sequences = iter(range(1, 100))

    def worker_state():
        """A second after its last poll, a worker is shown as disconnected, drained or not."""
        for sequence in sequences:
            poll = {'sequence': sequence, 'types': ['no.such'], 'slots': 1, 'waitMs': 0}
            api.pollSteps(poll, workerId=worker)
            if (state := api.listWorkers(worker=worker)['workers'][0]['state']) != 'disconnected':
                return state
        raise AssertionError('the worker stays disconnected')

    assert worker_state() == 'serving'
    for kind, where, observe in (
            ('Node', node, lambda: api.getNode(**node)['drained']),
            ('Worker', {'worker': worker}, worker_state)):
        for one, other in (('drain', 'resume'), ('resume', 'drain')):
            if (one, kind) != ('drain', 'Node'):  # the only voter remains the leader
                repeat(one + kind, None, lambda name=other + kind, w=where: api.request(name, **w),
                       observe, **where)
    api.resumeNode(**node)
    repeat('defragmentNode', **node)
    repeat('unblockCluster')
    repeat('resumeCluster')
    repeat('changeMembers', {'voters': 1})


def repeat_signal_with_start(repeat, api):
    api.deploy(HEAD % ('desk', '1.0.0')
               + 'do: [a: {call: a.desk}, b: {listen: {to: {one: {with: {type: ping}, '
                 'correlate: {}}}}}]')
    repeat('signalWithStart', {'definition': 'desk', 'event': EVENT}, workflowId='desk',
           observe=lambda: api.getWorkflowHistory(workflowId='desk')['events'])


def repeat_on_detached_steps(repeat, api):
    repeat('completeStep', {'key': detach_new(api, 'clean'), 'output': DATA})
    repeat('failStep', {'key': detach_new(api, 'infected'), 'error': {'detail': 'é'}})
    for by in ('Workflow', 'Run'):
        key = detach_new(api, f'doubt {by}')
        run = api.failStep({'key': key, 'error': {'effect': 'unknown'}})['run']
        where = {'workflowId': f'doubt {by}'} if by == 'Workflow' else {'run': run}
        repeat(f'settle{by}Step', {'key': key, 'effect': 'none'}, **where)
    task = {'taskId': open_task(api, 'asked')}
    repeat('claimHumanTask', undo=lambda: api.releaseHumanTask(**task), **task)
    repeat('releaseHumanTask', undo=lambda: api.claimHumanTask(**task), **task)
    repeat('releaseOpenTask', {'reason': 'é'}, undo=lambda: api.claimHumanTask(**task), **task)
    repeat('reassignOpenTask', {'users': ['é'], 'groups': ['all']}, **task)
    offer_form(api)
    repeat('submitRequest', {'definition': 'wish', 'input': {'what': DATA}})
    repeat('completeHumanTask', {'data': DATA}, **task)


def repeat_on_versions(repeat, api):
    api.deploy(HEAD % ('unused', '1.0.0') + TASKS)
    api.deploy(HEAD % ('unused', '2.0.0') + TASKS)
    repeat('withdrawDefinitionVersion', name='unused', version='2.0.0')
    repeat('restoreDefinitionVersion', name='unused', version='2.0.0')
    repeat('deleteDefinitionVersion', name='unused', version='1.0.0')


def repeat_as_requester(repeat, api):
    api.deploy("""
document: {dsl: '1.0.3', namespace: shop, name: plea, version: '1.0.0',
           metadata: {pawl: {request: {decisions: true, withdraw: true}}}}
do: [{fix: {call: pawl.human, with: {title: Fix, users: ['${ $workflow.startedBy }']}, then: fix}}]
""")
    own = {'id': api.submitRequest({'definition': 'plea'})['id']}
    [task] = api.getRequest(**own)['tasks']
    repeat('completeRequestTask', {'data': DATA}, observe=lambda: api.getRequest(**own),
           taskId=task['id'])
    repeat('withdrawRequest', observe=lambda: api.getRequest(**own), **own)


def repeat_settings(repeat, api, limit):
    for kind, body, where, observe in (
            ('Limit', {'running': 1, 'rate': '9/s'}, limit,
             lambda: api.getLimit(**limit).get('settings')),
            ('Schedule', {'cron': '0 6 1 1 *', 'overlap': 'skip'}, {'name': 'yearly:a'},
             lambda: api.request('getSchedule', name='yearly:a').status),
            ('Quota', {'maxOpen': 99, 'maxStarts': 99}, {}, lambda: api.request('getQuota').status),
            ('Retention', {'keepMs': 86400000}, {}, lambda: api.getRetention()['rules'])):
        put, delete = getattr(api, f'set{kind}'), getattr(api, f'delete{kind}')
        repeat(f'set{kind}', body, lambda d=delete, w=where: d(**w), observe, **where)
        put(body, **where)
        repeat(f'delete{kind}', None, lambda p=put, b=body, w=where: p(b, **w), observe, **where)

    def is_suspended():  # `applied` changes in the background
        return api.getRetention().get('suspended')

    repeat('suspendRetention', None, api.resumeRetention, is_suspended)
    api.suspendRetention()
    repeat('resumeRetention', None, api.suspendRetention, is_suspended)
    api.resumeRetention()


def test_every_change_is_applied_once(test):
    repeat = Retrier(test)
    api = repeat.api
    for version in ('1.0.0', '2.0.0'):
        api.deploy(HEAD % ('two', version) + TASKS)
    api.deploy(HEAD % ('yearly', '1.0.0') + "schedule: {cron: '0 6 1 1 *'}\n" + TASKS)
    document = {'dsl': '1.0.3', 'namespace': 'shop', 'name': 'stuck', 'version': '1.0.0',
                'metadata': {'pawl': {'defaults': 'standard'}}}
    retry = {'retry': {'limit': {'attempt': {'count': 2}}}}
    repeat('deployDefinition', {'document': document, 'do': [{'pay': {
        'try': [{'charge': {'call': 'bank.charge'}}], 'catch': retry,
        'metadata': {'pawl': {'onFault': 'pause'}}}}]})
    repeat('startWorkflow', {'definition': 'two', 'input': DATA})
    repeat_on_detached_steps(repeat, api)
    repeat_signal_with_start(repeat, api)
    repeat('publishEvent', EVENT, observe=lambda: api.getEventUsage()['count'])
    for by in ('Workflow', 'Run'):
        repeat_on_workflows(repeat, api, by)
    stuck = api.start('stuck', 'stuck')
    block(api, stuck)
    [cause] = api.listIncidentCauses()['causes']
    # Its response counts the open incidents, and the repetition finds only newer ones.
    repeat('resolveIncidents', {'resolution': 'retry', 'reason': 'r'}, lambda: block(api, stuck),
           lambda: api.getRunHistory(run=stuck)['events'], cause=cause['cause'],
           then={'resolved': 0, 'leftOpen': cause['count'], 'rejections': [], 'next': None})

    batch = {'batchId': repeat('startBatch', {'operation': 'signal', 'query': 'definition = two',
                                              'event': EVENT, 'rate': '1/h'})['batchId']}
    schedule, limit = {'name': 'yearly'}, {'type': 'a.first'}
    for kind, where, observe in (('Batch', batch, lambda: api.getBatch(**batch)['state']),
                                 ('Schedule', schedule, api.listSchedules),
                                 ('Limit', limit, lambda: [each['paused'] for each in
                                                           api.listLimits()['limits']])):
        for one, other in (('pause', 'resume'), ('resume', 'pause')):
            opposite = getattr(api, other + kind)
            if one == 'resume':
                opposite(**where)
            repeat(one + kind, None, lambda o=opposite, w=where: o(**w), observe, **where)
    repeat('stopBatch', **batch)
    repeat('triggerSchedule', **schedule)
    repeat('backfillSchedule', {'from': '2020-02-01T00:00:00Z', 'until': '2020-02-02T00:00:00Z'},
           **schedule)
    repeat('stopBackfill', **schedule)
    repeat_settings(repeat, api, limit)

    for body in ({'permissions': ['read'], 'kind': 'user'}, {'permissions': ['read'], 'name': 'a'}):
        created = repeat('createCredential', body)
        assert api.whoami(token=created['token'])['name'] == created['name']
    repeat('revokeCredential', name=created['name'])
    api.createCredential({'permissions': ['issue:sso:*']})
    api.revokeCredential(name='sso:ada')
    repeat('unblockCredential', name='sso:ada')
    created = repeat('createJoinToken', {'nodes': ['n9'], 'ttlMs': 3600000})
    repeat('revokeJoinToken', name=created['name'])

    repeat_as_requester(repeat, api)
    repeat_on_versions(repeat, api)
    repeat_administration(repeat, api)

    changes = {each.id for each in api.document.operations.values()
               if each.method != 'GET' and each.spec['tags'] != ['authoring']
               and each.id != 'evaluateBatch'}  # it changes nothing
    assert changes - WITHOUT_KEY - IN_A_CLUSTER == repeat.repeated


def test_retries_of_cluster_operations_on_another_gateway(test):
    cluster = test.cluster(3).form()
    api, other = (Api(Gateway(test).start()) for _ in range(2))

    def keyed(key):
        return {'headers': {'Idempotency-Key': key}}

    def leadership():
        status = api.getNode(node=api.getCluster()['leader'])
        return status['name'], status['term']

    def interrupt(operation, body, key):
        """Kills the gateway after the operation has taken effect, before it has a receipt."""
        cluster.wait_level()  # only a node that has caught up can take over
        test.failpoints.exit_at('before-receipt')
        with pytest.raises(ConnectionError):
            other.request(operation, body, **keyed(key))
        other.gateway.wait()
        other.gateway.start()

    first = api.transferLeadership({}, **keyed('a'))
    interrupt('transferLeadership', {}, 'b')
    moved = leadership()
    assert moved[0] != first['leader']
    assert api.transferLeadership({}, **keyed('"b"'))['leader'] == moved[0]
    assert other.transferLeadership({}, **keyed('a')) == first
    assert leadership() == moved
    control = token_of(test, 'operator', 'control')
    assert 'admin' in api.transferLeadership({}, **keyed('a'), token=control, status=403)['detail']

    leader = next(node for node in cluster.nodes if node.name == moved[0])
    follower, third = (node for node in cluster.nodes if node is not leader)
    drained = api.drainNode(node=follower.name, **keyed('a'))
    api.resumeNode(node=follower.name)
    assert other.drainNode(node=follower.name, **keyed('a')) == drained
    assert not follower.status()['drained']

    for node in (leader, third):
        node.kill()
    wait_until('the loss of the leader', lambda: api.request('getCluster').json.get('leader', 1)
               is None)
    unstored = api.request('drainNode', node=follower.name, **keyed('without a leader'))
    assert unstored.json['drained'] and unstored.headers['Pawl-Replayable'] == 'false'
    api.resumeNode(node=follower.name)  # now, so that the next leader never sees it drained
    for node in (leader, third):
        node.start()
    wait_until('a healthy cluster', lambda: api.getCluster()['failureTolerance'] == 1)

    # The leader is among the removed nodes, so it first transfers the leadership.
    removal = {'remove': [leader.name, third.name], 'voters': 1}
    interrupt('changeMembers', removal, 'c')
    members = api.changeMembers(respelled(removal), **keyed('"c"'))
    assert [member['name'] for member in members['members']] == [follower.name]
    api.changeMembers({'voters': 1})
    assert other.changeMembers(removal, **keyed('c')) == members
    api.changeMembers(removal, **keyed('d'), status=404)


def test_a_response_that_is_not_stored_says_so(test):
    test.cluster(1, worker_lease='10m').form()
    api = Api(Gateway(test).start())
    types = [f'a.{i:060}' for i in range(60)]

    def add_workers(count):
        for _ in range(count):
            api.pollSteps({'sequence': 1, 'types': types, 'slots': 1, 'waitMs': 0,
                           'host': 'h'}, workerId=str(uuid.uuid4()))

    def is_stored(key, **options):
        response = api.request('drainWorker', worker='h', headers={'Idempotency-Key': key},
                               **options)
        assert response.status == 200, response
        assert 'serving' not in {each['state'] for each in response.json['workers']}
        return response.headers.get('Pawl-Replayable') != 'false'

    add_workers(60)  # their description is just under 256 KiB
    tenant = token_of(test, 'tenant', 'control', 'shop')
    stored_count = next(i for i in range(50) if not is_stored(f'k{i}', token=tenant))
    assert 32 <= stored_count <= 38
    assert is_stored('k0', token=tenant) and is_stored('reserve')
    assert api.request('drainWorker', worker='h').headers.get('Pawl-Replayable') is None
    add_workers(15)
    assert not is_stored('large')
    wait_until('a warning for each response that was not stored',
               lambda: api.gateway.log().count('level=warn msg="drainWorker succeeded, but') == 2)


def test_a_retry_is_not_applied_if_its_key_cannot_be_looked_up(test):
    [node] = test.cluster(1, worker_lease='10m').form().nodes
    api, hasty = Api(Gateway(test).start()), Api(Gateway(test, '--timeout', '1s').start())
    worker, key = str(uuid.uuid4()), {'Idempotency-Key': 'k'}
    api.pollSteps({'sequence': 1, 'types': ['a.b'], 'slots': 1, 'waitMs': 0}, workerId=worker)
    api.drainWorker(worker=worker, headers=key)
    api.resumeWorker(worker=worker)
    audited = api.listAuditRecords()
    wait_until('a connection', lambda: hasty.request('listAuditRecords').status == 200)
    node.pause()
    assert hasty.request('drainWorker', worker=worker, headers=key).status in (503, 504)
    node.resume()
    wait_until('a later write through the same gateway',
               lambda: hasty.request('publishEvent', EVENT).status == 200)
    assert api.listAuditRecords() == audited


def test_a_failure_between_an_operation_and_storing_its_response(test):
    [node] = test.cluster(1, worker_lease='10m').form().nodes
    gateway = Gateway(test, '--timeout', '10m').start()
    api, worker, key = Api(gateway), str(uuid.uuid4()), {'Idempotency-Key': 'k'}
    api.pollSteps({'sequence': 1, 'types': ['a.b'], 'slots': 1, 'waitMs': 0}, workerId=worker)
    test.failpoints.exit_at('before-receipt')
    with pytest.raises(ConnectionError):
        api.drainWorker(worker=worker, headers=key)
    gateway.wait()
    gateway.start()
    api.resumeWorker(worker=worker)

    test.failpoints.pause_at('before-receipt')
    retry = gateway.send('POST', f'{SHOP}/workers/{worker}/drain', headers=key)
    wait_until('the retry to take effect', lambda: test.failpoints.is_reached('before-receipt'))
    node.pause()
    test.failpoints.resume('before-receipt')
    response = retry.response()
    node.resume()
    assert (response.status, response.headers['Pawl-Replayable']) == (200, 'false')
    audited = [record['operation'] for record in api.listAuditRecords()['records']]
    assert [name for name in audited if name.startswith('worker')] == [
        'worker-drained', 'worker-resumed', 'worker-drained']


def test_other_content_under_a_known_key(test):
    repeat = Retrier(test)
    api, send = repeat.api, repeat.send
    start = '{"definition": "await", "input": %s}'
    first = send('startWorkflow', 'a"b', start % '[1, 2]').json
    assert send('startWorkflow', r'"a\"b"', start % '[1.0, 2e0]').json == first
    for key in ('a"b', r'"a\"b"'):
        conflict = send('startWorkflow', key, start % '[2, 1]')
        assert (conflict.status, conflict.json['run']) == (409, first['run'])
        assert conflict.json['workflowId'] == first['workflowId']
        assert conflict.json['detail'].endswith(f'the run {first["run"]}; nothing was changed')
    same = json.loads(start % '[1, 2]')
    for member in ({'definition': 'echo'}, {'version': '1.0.0'}, {'workflowId': 'w'}):
        conflict = send('startWorkflow', 'a"b', json.dumps(same | member))
        assert (conflict.status, conflict.json['run']) == (409, first['run']), member
    ignored = {'attributes': {'n': 1}, 'priority': 1, 'onConflict': 'terminate',
               'onReuse': 'reject'}
    assert send('startWorkflow', 'a"b', json.dumps(same | ignored)).json == first
    assert api.countWorkflows(q='n = 1')['count'] == 0
    assert send('startWorkflow', '"a"b"', start % '[1, 2]').json['run'] != first['run']
    timed = 'pawl.timed.019b76daa800-a'
    assert len({send('startWorkflow', key, start % 1, timedKey=flag).json['run'] for key, flag in (
        (timed, True), (f'"{timed}"', True), (f'"{timed}"', False))}) == 1
    sent = send('publishEvent', 'k', '{"type": "a"}').json
    assert sent['id'] in send('publishEvent', 'k', '{"type": "b"}').json['detail']

    # The key is new in another namespace, and for another operation.
    for operation, where in (('publishEvent', {'namespace': 'bank'}),
                             ('signalRun', {'run': first['run']}),
                             ('signalWorkflow', {'workflowId': first['workflowId']})):
        assert send(operation, 'k', '{"type": "go.on"}', **where).status == 200, operation

    # Any other change with other content, or for another target, is new.
    other = api.start('await', 'other')
    for run, value in ((first['run'], 1), (other, 1), (other, 2)):
        send('setRunData', 'k', f'{{"variables": {{"a": {value}}}}}', run=run)
        assert api.getRun(run=run)['variables'] == {'a': value}
    send('terminateRun', 'k', '{}', run=other)
    cursor = api.getRunHistory(run=other)['next']
    deleted = send('deleteRun', 'k', '', run=other)
    assert deleted.status == 200
    assert send('deleteRun', 'k', '', run=other, dryRun=False).json == deleted.json  # a default
    assert send('deleteRun', 'k', '', run=other, unchangedSince=cursor).status == 404
    assert len({send('createCredential', key, f'{{"permissions": ["{verb}"]}}').json['token']
                for key, verb in (('k', 'read'), ('k', 'start'), ('k' * 999, 'read'),
                                  ('', 'read'), ('', 'read'))}) == 5


def test_a_retry_after_the_run_was_deleted(test):
    gateway = open_shop(test)
    first = start(gateway, 'echo', 'gone', key='k', wait=60).response().json
    test.pawl_ok('wf', 'delete', 'gone', namespace='shop')
    again = check_problem(start(gateway, 'echo', 'gone', key='k', wait=60).response(), 404,
                          'NOT_FOUND', 'deleted')
    assert (again['outcome'], again['run']) == ('accepted', first['run'])
    assert start(gateway, 'echo', 'gone', key='k').response().json['run'] == first['run']
    assert gateway.get(f'{SHOP}/workflows').json['workflows'] == []


def test_a_conflict_discloses_nothing_of_another_namespace(test):
    open_shop(test)
    test.pawl_ok('def', 'deploy', '-',
                 stdin=(HEAD % ('two', '1.0.0')).replace('shop', 'bank') + TASKS)
    for namespace in ('shop', 'bank'):
        test.pawl_ok('auth', 'create', namespace, '--can', 'start,signal', '--out',
                     test.path(namespace), namespace=namespace)

    def conflict(namespace, *words):
        """Returns the error of the namespace's own credential."""
        rejected = test.pawl(*words, '--connection', test.path(namespace), namespace=namespace)
        assert 'was used for a different request' in rejected.err, rejected
        return rejected.err

    request = ('--request', uuid.uuid4())
    run = test.pawl_ok('-o', 'json', 'wf', 'start', 'echo', '--id', 'private', *request,
                       namespace='shop').json['run']
    assert run in conflict('shop', 'wf', 'start', 'await', *request)
    hidden = conflict('bank', 'wf', 'start', 'two', *request)
    assert run not in hidden and 'private' not in hidden
    test.pawl_ok('wf', 'delete', 'private', namespace='shop')
    assert run not in conflict('bank', 'wf', 'start', 'two', *request)
    assert run in test.pawl('wf', 'start', 'await', *request, namespace='shop').err
    # The namespace of an event is unknown, so only a credential for all of them learns its ID.
    request = ('--request', uuid.uuid4())
    test.pawl_ok('event', 'publish', '-', *request, stdin='{"type": "a", "id": "private"}',
                 namespace='shop')
    assert 'private' not in conflict('bank', 'event', 'publish', 'b', *request)
    assert 'private' in test.pawl('event', 'publish', 'b', *request, namespace='shop').err


def test_a_request_of_release_0_2_0_is_replayed(test):
    """Its gateway sent the request ID below, and no alias."""
    repeat = Retrier(test)
    api = repeat.api

    def released_id(*parts):
        text = ''.join(f'{part}\0' for part in ('pawl request id', 'shop', *parts))
        secret = base64.urlsafe_b64decode(api.gateway.token + '=')
        return str(uuid.UUID(bytes=hashlib.blake2b(text.encode(), key=secret,
                                                   digest_size=16).digest()))

    for key in ('k', '"q"'):
        run = test.pawl_ok('-o', 'json', 'wf', 'start', 'await', '--request',
                           released_id('startWorkflow', '', key), namespace='shop').json['run']
        assert repeat.send('startWorkflow', key, '{"definition": "await"}').json['run'] == run
        body = '{"reason":  "r"}'
        request = released_id('pauseRun', '', key, f'{SHOP}/runs/{run}/pause', '', body)
        test.pawl_ok('wf', 'pause', run, '--request', request, namespace='shop')
        api.resumeRun(run=run)
        for text in (body, '{"reason":"r"}'):
            assert repeat.send('pauseRun', key, text, run=run).json['status'] == 'paused'
            assert api.getRun(run=run)['status'] == 'waiting'
