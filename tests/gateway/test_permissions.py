"""Every operation of the document rejects a missing, revoked or insufficient credential."""
import pathlib
import uuid

import pytest

from cluster import SUPPORT, wait_until
from contract import Api
from gateway import Gateway
from http_worker import offer_form

pytestmark = pytest.mark.first

VERBS = ['start', 'signal', 'control', 'read', 'deploy', 'work', 'request', 'serve:*']


def example_request(api, operation, run):
    """Returns the arguments of a valid request for the existing workflow order-17."""
    known = {'namespace': 'shop', 'workflowId': 'order-17', 'run': run, 'name': 'order',
             'batchId': str(uuid.uuid4()), 'worker': 'till-3'}
    options = {parameter['name']: known.get(parameter['name']) or api.document.example(parameter)
               for parameter in operation.parameters if parameter.get('required')}
    content = operation.spec.get('requestBody', {}).get('content', {})
    return api.document.example(content.get('application/json', {})), options


def test_every_operation_checks_the_credential(test):
    test.cluster(1).form()
    api = Api(Gateway(test).start())
    api.deploy(pathlib.Path(SUPPORT, 'hold.yaml').read_text())
    run = api.start('hold', 'order-17')

    def token_with(name, namespace, permissions):
        return api.createCredential({'name': name, 'namespace': namespace,
                                     'permissions': permissions})['token']
    revoked = token_with('revoked', 'shop', ['admin'])
    api.whoami(token=revoked)
    api.revokeCredential(name='revoked')
    foreign = token_with('foreign', 'other', VERBS)
    without = {verb.partition(':')[0]: token_with(f'without-{i}', 'shop', [*{*VERBS} - {verb}])
               for i, verb in enumerate(VERBS)}
    without['admin'] = without['*/read'] = token_with('shop', 'shop', VERBS)
    # Other permissions also allow these.
    lacking = {'uploadFile': token_with('no-upload', 'shop', ['control', 'read', 'deploy']),
               'downloadFile': token_with('no-download', 'shop', [*{*VERBS} - {'read', 'serve:*'}])}
    before = api.listAuditRecords(), api.getWorkflowHistory(workflowId='order-17')

    wrong, public = [], set()
    for operation in api.document.operations.values():
        if operation.spec.get('security') == []:
            public.add(operation.path)
            continue
        body, options = example_request(api, operation, run)
        cases = [('no token', None, 401), ('revoked', revoked, 401)]
        permission = operation.spec.get('x-permission')
        # Each tool or call has its own permission; see mcp/test_tools.py and test_calls.py.
        assert (permission or '{namespace}' not in operation.path
                or operation.id in ('sendMcpMessage', 'sendCalls')), operation.id
        if permission:
            cases += [('foreign', foreign, 403),
                      (f'no {permission}', lacking.get(operation.id, without[permission]), 403)]
        for name, token, status in cases:
            response = api.request(operation.id, body, token=token, **options)
            if response.status != status:
                wrong.append((operation.id, name, response.status, response.body))
        if '{run}' in operation.path:
            # The path of a namespace that the caller may use does not reach another one's run.
            for namespace in ('other', '-') if operation.method == 'GET' else ('other',):
                response = api.request(operation.id, body, token=foreign,
                                       **{**options, 'namespace': namespace})
                if response.status not in (403, 404) or b'order-17' in response.body:
                    wrong.append((operation.id, namespace, response.status, response.body))
    assert not wrong, '\n'.join(map(str, wrong))
    assert public == {'/livez', '/readyz', '/metrics', '/v1/openapi.json', '/v1/login', '/v1/sso',
                      '/v1/sso/login', '/v1/sso/callback', '/v1/sso/logout'}
    assert (api.listAuditRecords(), api.getWorkflowHistory(workflowId='order-17')) == before


def test_the_stated_permission_is_enough(test):
    test.cluster(1).form()
    api = Api(Gateway(test).start())
    tokens = {permissions: api.createCredential({'namespace': 'shop',
                                                 'permissions': permissions.split(',')})['token']
              for permissions in (*VERBS, '*/read', 'control,read', 'signal,start',
                                  'control,start')}
    wrong = []
    for operation in api.document.operations.values():
        permission = operation.spec.get('x-permission', 'signal').replace('serve', 'serve:*')
        if permission == 'admin' or operation.spec.get('security') == []:
            continue
        body, options = example_request(api, operation, str(uuid.uuid4()))
        body = {**body, 'waitMs': 0} if operation.id == 'pollSteps' else body
        cases = [(permission, options, False)]
        if operation.id == 'resolveIncidents':
            cases = [('control', options, True), ('control,read', options, False)]
        if operation.id == 'deleteFile':
            cases = [('control', options, True), ('control,read', options, False),
                     ('control', {**options, 'force': True}, False)]
        if operation.id == 'setSchedule':
            cases = [('control', options, True), ('start', options, True),
                     ('control,start', options, False)]
        if operation.id == 'signalWithStart':
            cases = [('signal', options, True), ('start', options, True),
                     ('signal,start', options, False)]
        if any('*/read' in parameter.get('description', '') and parameter['name'] == 'namespace'
               for parameter in operation.parameters):
            everywhere = {**options, 'namespace': '-'}
            cases += [('*/read', everywhere, False)]
            cases += [] if '{run}' in operation.path else [('read', everywhere, True)]
        for held, arguments, is_forbidden in cases:
            response = api.request(operation.id, body, token=tokens[held], **arguments)
            if (response.status in (401, 403)) != is_forbidden:
                wrong.append((operation.id, held, response))
    assert not wrong, '\n'.join(map(str, wrong))


def test_a_requester_reaches_nothing_but_its_own_requests(test):
    test.cluster(1).form()
    api = Api(Gateway(test).start())
    offer_form(api)

    def requester(name):
        return api.createCredential({'name': name, 'permissions': ['*/request']})['token']
    ada, bob = requester('ada'), requester('bob')
    wish = {'definition': 'wish', 'input': {'what': 'pony', 'why': 'pony'}}
    run = api.submitRequest(wish, token=ada)['id']
    known = {'id': run, 'workflowId': api.getRun(run=run)['workflowId'], 'name': 'wish'}
    allowed = set()
    for operation in api.document.operations.values():
        body, options = example_request(api, operation, run)
        options = {name: known.get(name, value) for name, value in options.items()}
        for token in (ada, bob) if operation.spec.get('security') != [] else ():
            response = api.request(operation.id, body, token=token, **options)
            is_own = token == ada and operation.id in ('getRequest', 'listRequests')
            assert response.body.count(b'pony') == is_own, operation.id
            if (response.status != 403 and operation.spec.get('x-permission') != 'request'
                    and not operation.path.startswith('/v1/authoring/')):  # these read no data
                allowed.add(operation.id)
    assert allowed == {'whoami', 'checkPermission', 'sendCalls', 'sendMcpMessage', 'uploadFile'}

    api.revokeCredential(name='ada')
    api.getRequest(id=run, token=requester('ada'), status=404)
    run = api.submitRequest(wish, token=bob)['id']
    api.getRequest(id=run, token=bob)
    test.pawl_ok('retention', 'set', '10s', namespace='shop')
    wait_until('the request to expire', lambda: not api.listRequests(token=bob)['requests'])
