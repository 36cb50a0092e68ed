"""Released and current SDKs, gateways and programs work together. The programs are the conformance
drivers."""

import re
import shutil
import subprocess
import sys
from pathlib import Path

import drivers
import pytest
from cluster import Failed
from gateway import Gateway
from releases import GO_DRIVER, JAVA_DRIVER, JVM_QUICK_START, LANGUAGES, LAST, ROOT, SDKS
from scenario import hold_version
from tenants import PROGRAMS, Tenants

DECLINED = {'type': 'https://example.com/declined', 'status': 402, 'title': 'No', 'detail': '0 €'}
CONTINUING_FUNCTION = '''
import pawl, time

@pawl.function('flow', '1.0.0')
async def flow(ctx, rounds: int):
    if rounds:
        ctx.continue_with(rounds - 1)
    await ctx.sleep(3600)

with pawl.Client() as client, pawl.Worker(workflows=[flow]):
    run = client.start(flow, 1)
    while run.show()['run'] == run.run:
        time.sleep(0.05)
    assert run.terminate()['run'] != run.run
'''


def _released_sdk(test, monkeypatch, tree, language):
    commands = {
        'python': [sys.executable, f'{tree}/tests/sdk/drivers/python/driver.py'],
        'typescript': ['node', f'{tree}/tests/sdk/drivers/typescript/driver.mjs'],
        'go': [f'{tree}/{GO_DRIVER}'],
        'java': ['java', *JVM_QUICK_START, '-cp', f'{tree}/jars/*:{tree}/{JAVA_DRIVER}',
                 'driver.Driver'],
    }
    monkeypatch.setitem(drivers.COMMANDS, language, commands[language])
    test.cluster(1).form()
    gateway = Gateway(test).start()
    sdk = drivers.Sdk(test, language, gateway.url, gateway.token)
    sdk.environment['PYTHONPATH'] = f'{tree}/sdk/python/src'
    return sdk


def _use_client(client):
    name, large = 'a/b c?d%2F+é', 2**63 - 1
    start = {'definition': 'listen', 'workflowId': name, 'idempotencyKey': 'once'}
    started = client.call('start', **start)
    assert client.call('start', **start) == started
    assert client.call('show', workflowId=name)['run'] == started['run']
    assert client.call('why', workflowId=name)['waits'][0]['reason'] == 'event'
    client.call('pause', workflowId=name)
    assert client.call('show', workflowId=name)['status'] == 'paused'
    client.call('resume', workflowId=name)
    client.call('signal', workflowId=name, type='signalled', dataJson=str(large))
    client.call('publish', type='published', dataJson='"text"')
    assert client.result(name) == {'signal': large, 'event': 'text'}
    history = [row['event'] for row in client.call('history', workflowId=name)]
    assert (history[0], history[-1]) == ('workflow-started', 'workflow-completed')
    (event,) = client.call('events', types=['workflow-completed'], count=1)['events']
    assert event['workflowId'] == name

    for op, status in (('cancel', 'cancelled'), ('terminate', 'terminated')):
        client.start('listen', op)
        assert client.error('start', definition='listen', workflowId=op).code == 'EXISTS'
        client.call(op, workflowId=op)
        assert client.error('result', workflowId=op).code == 'WORKFLOW_FAILED'
        assert client.call('show', workflowId=op)['status'] == status
    found = client.call('search', query='definition = listen', pageSize=2)
    assert found == ['terminate', 'cancel', name]
    for error, code in (
        (client.error('show', workflowId='missing'), 'NOT_FOUND'),
        (client.error('deploy', source='do: 3'), 'INVALID'),
    ):
        assert (error.code, error.outcome) == (code, 'none')


def _use_worker(test, sdk, client):
    worker, value = sdk.worker(), {'text': 'é "\\ \0', 'list': [None, True, 0.5, -(2**63)]}
    for name in ('echo', 'throw', 'hold'):
        client.deploy_task(name)
    client.start('echo', 'echo', value)
    assert client.result('echo') == value

    client.start('caught', 'declined', {**DECLINED, 'retryable': True})
    assert DECLINED.items() <= client.result('declined').items()
    assert [line['attempt'] for line in sdk.begins('declined')] == [1, 2, 3]
    client.start('throw', 'thrown', {'message': 'no luck'})
    assert 'no luck' in client.error('result', workflowId='thrown').problem['detail']
    client.call('retry', workflowId='thrown')
    sdk.wait_begin('thrown', 2)

    for name in ('revoked', 'drained'):
        client.start('hold', name, {'until': test.path('go')})
    revoked, drained = sdk.wait_begin('revoked'), sdk.wait_begin('drained')
    client.call('terminate', workflowId='revoked')
    sdk.wait_cancelled(revoked['fence'])
    worker.terminate()
    test.write('go', '')
    assert worker.wait() == 0
    assert client.result('drained') == {'fence': drained['fence']}


def _with_todays_sdks(test, released, language):
    """Returns a tree that has the release's drivers, unchanged, and today's SDKs."""
    tree = Path(test.path('tree'))
    shutil.copytree(released / 'tests/sdk/drivers', tree / 'tests/sdk/drivers')
    (tree / 'sdk').symlink_to(ROOT / 'sdk')
    if language == 'go':  # The first command is the changelog's step.
        subprocess.run(['go', 'mod', 'edit', '-go=1.27'], cwd=tree / 'tests/sdk/drivers/go',
                       check=True)
        subprocess.run(['go', 'build', '-buildvcs=false', '-o', tree / GO_DRIVER],
                       cwd=tree / 'tests/sdk/drivers/go', check=True)
    if language == 'java':  # the driver is not compiled again
        (jar,) = (tree / JAVA_DRIVER).parent.glob('dependency/pawl-*.jar')
        jar.unlink()
        (tree / 'jars').symlink_to((ROOT / JAVA_DRIVER).with_name('dependency'))
    return tree


def _standard_definition(tree, name):
    """Applies the step of CHANGELOG.md to a definition of the release."""
    source = (tree / f'tests/sdk/definitions/{name}.yaml').read_text()
    return source.replace('document: {', 'document: { metadata: { pawl: { defaults: standard } },')


@pytest.mark.parametrize('sdk_of', ['release', 'today'])
@pytest.mark.parametrize(('release', 'language'), SDKS, ids=str)
def test_released_program_works_with_todays_gateway(test, monkeypatch, release, sdk_of, language):
    tree = release.build()
    programs = tree if sdk_of == 'release' else _with_todays_sdks(test, tree, language)
    sdk = _released_sdk(test, monkeypatch, programs, language)
    client = sdk.client()
    for name in ('listen', 'caught'):
        client.call('deploy', source=_standard_definition(tree, name))
    _use_client(client)
    _use_worker(test, sdk, client)
    assert sdk.client(PAWL_TOKEN='wrong').error('show', workflowId='any').code == 'UNAUTHENTICATED'


@pytest.mark.parametrize(('language', 'folder'), [('python', 'src'), ('typescript', 'dist')])
@pytest.mark.parametrize('release', [LAST], ids=str)
def test_check_detects_a_removed_route(test, monkeypatch, language, folder, release):
    """The released SDK is changed to call a route that the gateway does not have."""
    released, tree = release.build(), Path(test.path('tree'))
    for path in ('tests/sdk/drivers', f'sdk/{language}'):
        shutil.copytree(released / path, tree / path,
                        ignore=shutil.ignore_patterns('node_modules', '__pycache__'))
    for path in (tree / 'sdk' / language / folder).rglob('*.*'):
        path.write_text(path.read_text().replace('}/why', '}/removed'))
    client = _released_sdk(test, monkeypatch, tree, language).client()
    client.call('deploy', source=_standard_definition(released, 'listen'))
    with pytest.raises(Failed, match=r'^why .*NOT_FOUND'):
        _use_client(client)


@pytest.mark.parametrize('release', [LAST], ids=str)
@pytest.mark.parametrize('program', PROGRAMS)
def test_several_namespaces_in_one_process_work_with_a_released_gateway(test, program, release):
    release.programs().use(test)
    test.cluster(1).form()
    gateway = Gateway(test).start()
    tenants = Tenants(test, program, gateway.url, gateway.token)
    tenants.wait_progress()
    tenants.stop_and_check()


def _omit_standard(monkeypatch, client):
    """The last release rejects that value, and gives its rules to a definition without the key."""
    member = re.compile(r',\s*"?metadata"?: [{" ]+pawl"?: [{" ]+defaults"?: "?standard"? ?} ?}')
    call = client.call

    def call_without(op, **members):
        if op == 'deploy':
            members['source'] = member.sub('', members['source'])
        return call(op, **members)

    monkeypatch.setattr(client, 'call', call_without)


@pytest.mark.parametrize('language', LANGUAGES)
@pytest.mark.parametrize('release', [LAST], ids=str)
def test_todays_sdk_works_with_a_released_gateway(test, monkeypatch, release, language):
    release.programs().use(test)
    test.cluster(1).form()
    gateway = Gateway(test).start()
    sdk = drivers.Sdk(test, language, gateway.url, gateway.token)
    client = sdk.client()
    _omit_standard(monkeypatch, client)
    for name in ('listen', 'caught'):
        client.deploy(name)
    _use_client(client)
    _use_worker(test, sdk, client)
    assert any(str(release) in word for word in gateway.process.args)
    # Any other route is recognised by its headers alone.
    assert len(client.call('request', method='GET', path='definitions')['definitions']) == 5

    for effect in ('done', 'none'):
        error = {**DECLINED, 'retryable': True, 'effect': effect, 'data': 'AAAA'}
        client.start('caught', effect, error)
    sdk.worker()
    for workflow, attempts in (('done', 1), ('none', 3)):
        assert DECLINED.items() <= client.result(workflow).items()
        assert len(sdk.begins(workflow)) == attempts
        events = client.call('history', workflowId=workflow)
        failure = next(each for each in events if each['event'] == 'step-failed')
        assert failure['effect'] == workflow
        assert not failure.get('inferred')

    client.start('hold', 'by-key', {'until': test.path('never')})
    key = sdk.wait_begin('by-key')['idempotencyKey']
    client.call('failStep', key=key, type=DECLINED['type'], detail='late')
    assert client.problem('by-key')['detail'] == 'late'


@pytest.mark.parametrize('gateway_of', ['release', 'today'])
@pytest.mark.parametrize('release', [LAST], ids=str)
def test_a_handle_follows_its_continuation_on_a_released_cluster(test, release, gateway_of):
    todays_command = test.pawl_path
    release.programs().use(test)
    test.cluster(1).form()
    if gateway_of == 'today':
        test.pawl_path = todays_command
    gateway = Gateway(test).start()
    assert any(str(release) in word for word in gateway.process.args) == (gateway_of == 'release')

    sdk = drivers.Sdk(test, 'python', gateway.url, gateway.token)
    words = [sys.executable, test.write('flow.py', CONTINUING_FUNCTION)]
    program = test.spawn('function', words, sdk.environment)
    assert program.wait() == 0, program.log()


@pytest.mark.parametrize('older', ['gateway', 'node', 'cluster version'])
def test_a_delayed_start_is_rejected_during_an_upgrade(test, today, older):
    (LAST.programs() if older == 'node' else today).use(test)
    cluster = test.cluster(1)
    if older == 'cluster version':
        hold_version(cluster.nodes[0], LAST.programs().cluster_version)
    cluster.form()
    test.deploy("document: { dsl: '1.0.3', namespace: default, name: post, version: '1.0.0' }\n"
                'do: [ send: { set: { sent: true } } ]')
    (LAST.programs() if older == 'gateway' else today).use(test)
    gateway = Gateway(test).start()

    body = {'definition': 'post', 'startAt': '2100-01-01T00:00:00Z'}
    problem = gateway.request('POST', '/v1/namespaces/default/workflows', json=body).json
    codes = {'gateway': 'INVALID', 'node': 'UNSUPPORTED', 'cluster version': 'VERSION'}
    assert problem['code'] == codes[older], problem
    assert test.pawl_ok('wf', 'count').out.strip() == '0'
