"""Deleting definition versions and workflows with children, and what stays on disk."""
import pathlib
import shlex
import uuid

from cluster import wait_until
from gateway import Gateway, token_of

DONE = 'do: [done: {set: {text: %s}}]'
IDLE = 'do: [idle: {wait: P1D}]'


def deploy(test, name, body, version='1.0.0', namespace='default', pawl='{}'):
    head = (f"{{dsl: '1.0.3', namespace: {namespace}, name: {name}, version: '{version}', "
            f'metadata: {{pawl: {pawl}}}}}')
    test.pawl_ok('def', 'deploy', test.write('definition.yaml', f'document: {head}\n{body}\n'))


def child(name, version='1.0.0', namespace='default', wait='true'):
    return (f'{name}: {{run: {{await: {wait}, workflow: '
            f"{{namespace: {namespace}, name: {name}, version: '{version}'}}}}}}")


def finish(test, definition, workflow, *options):
    return test.pawl_ok('wf', 'start', definition, '--id', workflow, '--wait', *options).out


def assert_kept(test, version, reason):
    outcome = test.pawl('def', 'delete', version)
    assert 'PAWL_CONFLICT' in outcome.err and reason in outcome.err, outcome
    test.pawl_ok('def', 'show', version)


def audit(test, operation):
    return [record for record in test.pawl_ok('-o', 'json', 'audit').json['records']
            if record['operation'] == operation]


def case_only_unused_versions_are_deleted(test):
    test.cluster(1).form()
    for version in ('1.0.0', '1.1.0', '1.10.0', '2.0.0-rc.1'):
        deploy(test, 'job', IDLE, version)
    assert test.pawl('def', 'delete', 'job').code == 2
    assert test.pawl('def', 'delete', 'job@9.0.0').code == 3
    test.pawl_ok('wf', 'start', 'job', '--version', '1.0.0', '--id', 'one')
    test.pawl_ok('wf', 'migrate', 'one', '--to', '1.1.0')
    test.pawl_ok('wf', 'terminate', 'one')
    assert_kept(test, 'job@1.0.0', 'has used it')
    assert_kept(test, 'job@1.1.0', 'has used it')
    test.pawl_ok('wf', 'delete', 'one')

    request = ('--request', str(uuid.uuid4()))
    for _ in range(2):
        assert test.pawl_ok('def', 'delete', 'job@1.10.0', *request).out == (
            'deleted default/job@1.10.0\nthe latest version is 1.1.0\n')
    assert 'another version' in test.pawl('def', 'delete', 'job@1.1.0', *request).err
    assert [record['detail'] for record in audit(test, 'definition-deleted')] == [
        'default/job 1.10.0']

    deploy(test, 'fixed', f'do: [{child("job")}]')
    deploy(test, 'loose', f'do: [{child("job", "latest")}]')
    deploy(test, 'foreign', f'do: [{child("job")}]', namespace='other')  # without consent
    assert_kept(test, 'job@1.0.0', "version 1.0.0 of 'fixed' runs it")
    assert 'no other version' in test.pawl_ok('def', 'delete', 'fixed@1.0.0').out
    test.pawl_ok('def', 'delete', 'job@1.1.0')
    assert_kept(test, 'job@1.0.0', "of 'loose' runs it")
    test.pawl_ok('def', 'delete', 'loose@1.0.0')
    assert 'is 2.0.0-rc.1' in test.pawl_ok('def', 'delete', 'job@1.0.0').out
    assert 'has no release yet' in test.pawl('wf', 'start', 'job').err
    deploy(test, 'job', f'do: [{child("job")}]', pawl='{runBy: [other]}')
    assert_kept(test, 'job@1.0.0', "namespace 'other' runs it")
    test.pawl_ok('def', 'delete', 'foreign@1.0.0', namespace='other')
    test.pawl_ok('def', 'delete', 'job@1.0.0')  # although it runs itself

    def limit():
        return test.pawl_ok('-o', 'json', 'limit', 'ls').out

    work = 'do: [work: {call: a.work}]'
    deploy(test, 'timed', f'schedule: {{every: P1D}}\n{work}',
           pawl='{limits: {a.work: {running: 17}}}')
    assert_kept(test, 'timed@1.0.0', 'its schedule uses it')
    deploy(test, 'timed', work, '2.0.0', pawl='{limits: {a.work: {running: 23}}}')
    assert 'its schedule applies' in test.pawl_ok('def', 'delete', 'timed@2.0.0').out
    assert 'timed' in test.pawl_ok('schedule', 'ls').out and '"running":17' in limit()
    deploy(test, 'timed', work, '2.0.0', pawl='{limits: {a.work: {running: 23}}}')
    test.pawl_ok('def', 'delete', 'timed@1.0.0')
    test.pawl_ok('def', 'delete', 'timed@2.0.0')
    assert 'a.work' not in limit()

    for version in ('1.0.0', '2.0.0'):
        deploy(test, 'timed', f'schedule: {{every: P1D}}\n{work}', version)
    test.pawl_ok('schedule', 'pause', 'timed')
    test.pawl_ok('def', 'delete', 'timed@2.0.0')
    assert 'timed' in test.pawl_ok('schedule', 'ls').out
    test.pawl_ok('def', 'delete', 'timed@1.0.0')  # so the schedule was still paused
    assert 'timed' not in test.pawl_ok('schedule', 'ls').out


def case_new_starts_pass_over_withdrawn_versions(test):
    test.cluster(1).form()
    deploy(test, 'job', 'schedule: {every: P1D}\n' + DONE % 'first')
    deploy(test, 'job', DONE % 'second', '1.9.0')
    deploy(test, 'job', DONE % 'third', '1.10.0')
    assert 'third' in finish(test, 'job', 'a')

    request = ('--request', str(uuid.uuid4()))
    assert test.pawl_ok('def', 'withdraw', 'job@1.10.0', *request).out == (
        'withdrew default/job@1.10.0\nthe latest version is 1.9.0\n')
    assert 'PAWL_CONFLICT' in test.pawl('def', 'restore', 'job@1.10.0', *request).err
    deploy(test, 'job', DONE % 'third', '1.10.0')
    assert 'second' in finish(test, 'job', 'b')
    assert 'third' in finish(test, 'job', 'c', '--version', '1.10.0')

    assert '1.0.0, and its schedule applies' in test.pawl_ok('def', 'withdraw', 'job@1.9.0').out
    assert 'no other release' in test.pawl('def', 'withdraw', 'job@1.0.0').err
    assert test.pawl('def', 'withdraw', 'job@9.0.0').code == 3

    deploy(test, 'job', DONE % 'fourth', '1.1.0')
    test.pawl_ok('def', 'delete', 'job@1.0.0')
    assert_kept(test, 'job@1.1.0', 'replaces a withdrawn version')
    for version in ('1.10.0', '1.9.0'):
        assert 'is 1.10.0' in test.pawl_ok('def', 'restore', f'job@{version}').out
    assert 'third' in finish(test, 'job', 'd')
    assert len(audit(test, 'definition-withdrawn')) == len(audit(test, 'definition-restored')) == 2


def case_a_withdrawn_caller_keeps_no_version(test):
    test.cluster(1).form()
    for version in ('1.0.0', '1.1.0'):
        deploy(test, 'job', DONE % version, version, pawl='{runBy: [other]}')
        deploy(test, 'foreign', f'do: [{child("job", version)}]', version, namespace='other')
    assert_kept(test, 'job@1.0.0', "namespace 'other' runs it")
    deploy(test, 'job', DONE % 'private', '2.0.0')
    test.pawl_ok('def', 'delete', 'job@1.0.0')

    start = ('wf', 'start', 'foreign', '--wait')
    assert 'runBy' in test.pawl(*start, namespace='other').err
    test.pawl_ok('def', 'delete', 'job@2.0.0')  # the permission of 1.1.0 applies again
    assert '1.1.0' in test.pawl_ok(*start, namespace='other').out


def case_every_node_runs_the_text_that_was_deployed_last(test):
    cluster = test.cluster(3).form()
    for text in ('old', 'new'):
        deploy(test, 'job', DONE % text)
        for node in cluster.nodes:
            test.pawl_ok('cluster', 'transfer', node.name)
            assert text in finish(test, 'job', 'one')
            test.pawl_ok('wf', 'delete', 'one')
        test.pawl_ok('def', 'delete', 'job@1.0.0')


def case_children_are_listed_or_deleted(test):
    test.cluster(1).form()
    deploy(test, 'leaf', DONE % 'leaf')
    deploy(test, 'kid', f'do: [{child("leaf")}]')
    deploy(test, 'open', IDLE)
    deploy(test, 'far', DONE % 'far', namespace='other', pawl='{runBy: [default]}')
    tasks = [child('open', wait='false'), child('kid'), child('far', namespace='other')]
    deploy(test, 'top', f'do: [{", ".join(tasks)}]')
    for workflow in 'abcde':
        finish(test, 'top', workflow)

    def count(definition):
        return int(test.pawl_ok('wf', 'count', f'definition = {definition}').out)

    def statuses(answer):
        return sorted((each['namespace'], each.get('status', ''))
                      for each in answer['remainingChildren'])

    left = [('default', 'waiting'), ('other', '')]
    preview = test.pawl_ok('wf', 'delete', 'a', '--children', '--dry-run').out
    assert '2 child workflows are deleted as well\n2 child workflows remain' in preview
    for options, cause in (((), '3 child workflow(s)'), (('--children',), 'open or in another')):
        kept = test.pawl('wf', 'delete', 'a', *options)
        assert kept.code == 4 and cause in kept.err and count('top') == 5
    listed = test.pawl_ok('-o', 'json', 'wf', 'delete', 'a', '--reason', 'asked for',
                          '--only-these').json
    assert statuses(listed) == [('default', 'completed'), *left] and count('leaf') == 5
    assert audit(test, 'workflow-deleted')[0]['reason'] == 'asked for'
    assert 'asked for' in test.pawl_ok('audit').out
    kid = next(each for each in listed['remainingChildren'] if each.get('status') == 'completed')
    test.pawl_ok('wf', 'delete', kid['run'], '--children')
    assert (count('kid'), count('leaf')) == (4, 4)

    gateway = Gateway(test).start()
    path = '/v1/namespaces/default/workflows/b?children=true&reason=again'
    assert gateway.delete(path).json['reason'] == 'children-remain'
    path += '&onlyThese=true'
    assert gateway.delete(path, token=token_of(test, 'reader', 'read')).status == 403
    first, second = (gateway.delete(path, headers={'Idempotency-Key': 'k'}).json for _ in range(2))
    assert first == second and first['deletedChildCount'] == 2 and statuses(first) == left
    assert gateway.get('/v1/audit').json['records'][1]['reason'] == 'again'
    assert (count('kid'), count('leaf'), count('open')) == (3, 3, 5)
    batches = '/v1/namespaces/default/batches'
    assert gateway.post(batches, {'operation': 'pause', 'query': '@workflowId = c',
                                  'children': True}).status == 400

    def run_batch(workflow, **more):
        batch = gateway.post(batches, {'operation': 'delete',
                                       'query': f'@workflowId = {workflow}', **more})
        path = f'{batches}/{batch.json["batchId"]}'
        wait_until('the batch', lambda: gateway.get(path).json['state'] == 'completed')
        return gateway.get(path).json

    [rejection] = run_batch('c', children=True)['rejections']
    assert 'children-remain' in rejection.values() and count('kid') == 3

    plain = run_batch('c', reason='old', onlyThese=True)
    assert (plain['deletedChildCount'], plain['remainingChildCount']) == (0, 3)
    assert '3 child workflows remain' in test.pawl_ok('batch', 'show', plain['batchId']).out
    assert audit(test, 'batch-started')[0]['reason'] == 'old'
    whole = run_batch('d', children=True, onlyThese=True)
    assert whole['deletedChildCount'] == 2 and statuses(whole) == left
    assert (count('kid'), count('leaf')) == (2, 2)

    test.pawl_ok('retention', 'set', '10s', '--definition', 'top')
    wait_until('the retention', lambda: count('top') == 0)
    assert (count('kid'), count('leaf')) == (2, 2)


def test_a_run_stays_if_a_child_may_be_archived(test):
    test.cluster(1).form()
    test.spawn('work', test.words('run', '--type', 'work:1.0.0', '--', 'echo', '{}'))
    deploy(test, 'leaf', DONE % 'leaf')
    deploy(test, 'far', DONE % 'far', namespace='other', pawl='{runBy: [default]}')
    tasks = {'awaits': child('leaf'), 'detaches': child('leaf', wait='false'),
             'top': child('awaits'), 'crosses': child('far', namespace='other'),
             'works': "work: {call: 'work:1.0.0'}"}  # which is also how a history names a child
    for name, task in tasks.items():
        deploy(test, name, f'do: [{task}]')
        finish(test, name, name)
    gateway = Gateway(test).start()

    def delete(workflow, options=''):
        path = f'/v1/namespaces/default/workflows/{workflow}'
        answer = gateway.delete(f'{path}?children=true{options}')
        return answer.status, answer.json.get('values', {}).get('archiveNotSearched', False)

    def delete_after_its_child(workflow):
        finish(test, 'awaits', workflow)
        [leaf] = test.pawl_ok('-o', 'json', 'wf', 'ls', f'@parent = {workflow}').json['workflows']
        assert delete(leaf['workflowId']) == (200, False)
        return delete(workflow)

    def archive(definition, namespace):
        def is_archived():
            test.pawl_ok('archive', test.path(namespace), '--older-than=0s', '--definition',
                         definition, namespace=namespace)
            return test.pawl_ok('wf', 'count', f'definition = {definition}',
                                namespace=namespace).out.strip() == '0'

        wait_until('the archiving', is_archived)

    archive('far', 'other')
    assert delete('crosses') == (409, True)
    assert delete_after_its_child('never-archived') == (200, False)
    assert delete('unknown') == (404, False)

    archive('leaf', 'default')
    for workflow in 'awaits', 'detaches', 'top':
        assert delete(workflow) == (409, True), workflow
        assert delete(workflow, '&onlyThese=true') == (200, False)
    assert delete('unknown') == (404, True)
    assert delete_after_its_child('after-the-archiving') == (200, False)

    # Older releases have recorded nothing but the suspension.
    test.pawl_ok('retention', 'suspend', '-n', 'default')
    assert delete_after_its_child('suspended') == (409, True)
    finish(test, 'top', 'whole')
    assert delete('whole') == delete('works') == (200, False)


def case_what_stays_after_an_erasure(test):
    """Follows docs/operating/personal-data.md."""
    node = test.cluster(1).form().nodes[0]
    secret = 'ada.lovelace@example.com'
    deploy(test, 'mail', DONE % "'${ .email }'")
    deploy(test, 'signup', f'do: [{child("mail")}]',
           pawl="{attributes: {customer: '${ .customer }'}}")
    finish(test, 'signup', 'one', '-i', f'{{"customer": 4711, "email": "{secret}"}}')
    backups = (test.path(f'{number}.pawl') for number in range(10000))

    def holds(path):
        path = pathlib.Path(path)
        return any(secret.encode() in file.read_bytes()
                   for file in [path, *path.rglob('*')] if file.is_file())

    def restored():
        node.flush()
        backup = next(backups)
        test.pawl_ok('backup', 'create', backup)
        test.pawl_ok('backup', 'restore', backup, '--data', f'{backup}.data')
        return f'{backup}.data'

    assert holds(restored())
    test.pawl_ok('batch', 'cancel', '--query',
                 'customer = 4711 and status in (running, waiting, paused)', '--yes')
    test.pawl_ok('batch', 'delete', '--query', 'customer = 4711', '--children', '--yes')
    wait_until('the deletion', lambda: test.pawl_ok('wf', 'count').out.strip() == '0')
    wait_until('a backup without the data', lambda: not holds(restored()), every_s=0.5)
    assert secret not in test.pawl_ok('-o', 'json', 'events').out
    assert 'customer = 4711' in test.pawl_ok('audit').out
    assert 'customer = 4711' in test.pawl_ok('batch', 'ls').out
    test.pawl_ok('node', 'defragment', node.name)
    wait_until('the defragmentation', lambda: 'defragmented' in node.said())
    assert not holds(node.path('store', 'data.mdb'))


def case_a_deletion_fails_at_a_mistaken_attribute_or_type(test):
    test.cluster(1).form()

    def findings(query, *options, code=0):
        outcome = test.pawl('batch', 'delete', '--query', query, *(options or ['--dry-run']))
        assert outcome.code == code, str(outcome)
        return [line for line in outcome.err.splitlines() if line.startswith(('warning', 'error'))]

    assert findings('customer = 1', '--yes') == []  # The namespace is empty.
    deploy(test, 'signup', DONE % 'hello',
           pawl="{attributes: {customer: '${ .id }', zip: '${ .zip }', vip: '${ true }'}}")
    finish(test, 'signup', 'one', '-i', '{"id": "1", "zip": 8001}')
    finish(test, 'signup', 'two', '-i', '{"id": "2", "zip": 8002}')

    for query, text in {'custmer = 1': "has the attribute 'custmer'",
                        'status = completed and custmer in (1, 2)': "has the attribute 'custmer'",
                        'customer in (1, 3)': """match 'customer in ("1", "3")'""",
                        'zip = "8001" and vip = true': "match 'zip = 8001 and vip = true'",
                        'vip = "true"': "match 'vip = true'"}.items():
        for options, code in ((['--dry-run'], 0), (['--yes'], 4), (['--dry-run', '-o', 'json'], 0)):
            assert [text in line for line in findings(query, *options, code=code)] == [True], query
        assert findings(query, '--yes', '--only-these') == []

    # Matches of the right type do not hide those of the other.
    finish(test, 'signup', 'three', '-i', '{"id": 1, "zip": 8003}')
    partial = test.pawl('batch', 'delete', '--query', 'customer = 1', '--yes')
    assert partial.code == 4 and test.pawl_ok('wf', 'count').out.strip() == '2'
    test.pawl_ok(*shlex.split(partial.err.partition('hint: pawl ')[2].splitlines()[0]))
    assert test.pawl_ok('wf', 'count').out.strip() == '1'

    for query in ('customer = "1"', 'customer = 1', 'zip = 8001', 'vip = false',
                  'customer = 2 and zip = 1',
                  'customer = "1" and hold != true and not held = true'):
        assert findings(query, '--yes') == [], query
