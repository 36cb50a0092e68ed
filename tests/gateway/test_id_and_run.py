"""A request that names a workflow ID and a run never reaches the run of another ID."""
import json
import re
from pathlib import Path

from cluster import ROOT
from gateway import Gateway

SHOP = '/v1/namespaces/shop'
DOCUMENT = json.loads(Path(ROOT, 'docs/reference/openapi.json').read_text())
NAMES_A_RUN = re.compile(r'(?!dryRun$)(run|.*Run)(Id|-Id)?')
HOLD = """document: { dsl: '1.0.3', namespace: shop, name: hold, version: '1.0.0' }
do: [ { rest: { wait: PT1H } } ]
"""


def resolve(node):
    while '$ref' in node:
        path, node = node['$ref'].split('/')[1:], DOCUMENT
        for key in path:
            node = node[key]
    return node


def requests_with(workflow_id, run):
    """Yields a request for each way in which an operation on a workflow ID can name a run."""
    for path, methods in DOCUMENT['paths'].items():
        for method, operation in methods.items():
            if method == 'parameters':
                continue
            parameters = [resolve(it) for it in (*methods.get('parameters', []),
                                                 *operation.get('parameters', []))]
            if 'workflowId' not in [it['name'] for it in parameters]:
                continue
            content = resolve(operation.get('requestBody', {})).get('content', {})
            schema = resolve(content.get('application/json', {}).get('schema', {}))
            places = [(it['in'], it['name']) for it in parameters]
            places += [('body', name) for name in schema.get('properties', {})]

            for place, name in places:
                if not NAMES_A_RUN.fullmatch(name):
                    continue
                given = {'path': {'namespace': 'shop'}, 'query': {}, 'header': {},
                         'body': dict(schema.get('example', {}))}
                for it in parameters:
                    if it['name'] == 'workflowId':
                        given[it['in']]['workflowId'] = workflow_id
                given[place][name] = run
                query = '&'.join(f'{key}={value}' for key, value in given['query'].items())
                target = path.format(**given['path']) + (f'?{query}' if query else '')
                yield (operation['operationId'], method.upper(), target,
                       given['body'] if content else None, given['header'])


def start(gateway, definition, name):
    body = {'definition': definition, 'workflowId': name}
    return gateway.post(f'{SHOP}/workflows', body).json['run']


def set_up(test):
    test.use_node()
    test.pawl_ok('def', 'deploy', test.write('hold.yaml', HOLD))
    return Gateway(test).start()


def test_no_operation_reaches_the_run_of_another_id(test):
    gateway = set_up(test)
    runs = {name: start(gateway, 'hold', name) for name in ('alice', 'bob', 'carol')}
    assert gateway.post(f'{SHOP}/workflows/carol/terminate', {}).status == 200
    before = gateway.get(f'{SHOP}/workflows/bob/history').json

    tried = set()
    for other in ('bob', 'carol'):  # an open run, and a finished one
        for name, method, target, body, headers in requests_with('alice', runs[other]):
            response = gateway.request(method, target, body, headers=headers)
            assert (response.status, response.json.get('reason')) == (404, 'run-not-found'), name
            tried.add(name)

    assert {'createFollowToken', 'getWorkflow', 'cancelWorkflow', 'signalWorkflow',
            'getWorkflowState'} <= tried
    assert gateway.get(f'{SHOP}/workflows/bob/history').json['events'] == before['events']
    own = gateway.get(f'{SHOP}/workflows/bob', headers={'Pawl-Started-Run': runs['bob']})
    assert own.json['run'] == runs['bob']


def test_a_combined_signal_names_its_own_run(test):
    gateway = set_up(test)
    runs = {name: start(gateway, 'hold', name) for name in ('alice', 'bob')}
    calls = [{'method': 'POST', 'path': 'workflows/alice/signals', 'startedRun': runs[name],
              'body': {'type': 'note'}} for name in runs]

    lines = gateway.post(f'{SHOP}/calls', {'calls': calls}).body.split(b'\n')
    answers = [json.loads(line) for line in lines if line]
    assert {it['index']: it['status'] for it in answers} == {0: 200, 1: 404}
