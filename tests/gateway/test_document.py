"""The OpenAPI document is complete and consistent, and its generated pages are current.

scripts/generate rewrites docs/reference/openapi.json and docs/reference/http-api.md.
"""
import json
import os
import pathlib
import re
import subprocess
import textwrap

import pytest

from contract import DOCUMENT_PATH, Document

pytestmark = pytest.mark.first

LOCAL = 'uses only local files or processes'
# Each command's operations, or the reason why it has none.
COMMANDS = {
    'def stats': ['getDefinitionStatistics'],
    'def deploy': ['deployDefinition'], 'def ls': ['listDefinitions'],
    'def delete': ['deleteDefinitionVersion'],
    'def withdraw': ['withdrawDefinitionVersion'],
    'def restore': ['restoreDefinitionVersion'],
    'def show': ['getDefinition', 'getDefinitionVersion'], 'def lint': ['lintDefinition'],
    'def test': ['testDefinition'], 'def graph': ['graphDefinition'],
    'def types': LOCAL,
    'def diff': ['diffDefinitions'], 'def schema': ['getDefinitionSchema'],
    'expr': ['evaluateExpression'], 'wf start': ['startWorkflow'], 'wf show': ['getWorkflow'],
    'wf follow': ['followWorkflow'],
    'wf why': ['explainWorkflow'], 'wf result': ['getWorkflowResult'], 'wf ls': ['listWorkflows'],
    'wf count': ['countWorkflows'], 'wf history': ['getWorkflowHistory'],
    'wf keys': ['listWorkflows', 'getRun'],
    'wf skip': ['skipWorkflowTask'], 'wf set': ['setWorkflowData'],
    'wf settle': ['settleWorkflowStep'],
    **{f'wf {verb}': [f'{verb}Workflow'] for verb in (
        'cancel', 'terminate', 'pause', 'resume', 'retry', 'signal', 'move', 'migrate', 'fork',
        'delete')},
    **{f'batch {verb}': ['startBatch', 'evaluateBatch'] for verb in (
        'skip', 'settle', 'cancel', 'terminate', 'retry', 'migrate', 'signal', 'delete')},
    'batch pause': ['startBatch', 'pauseBatch'], 'batch resume': ['startBatch', 'resumeBatch'],
    'batch ls': ['listBatches'], 'batch show': ['getBatch'], 'batch stop': ['stopBatch'],
    'incident ls': ['listIncidentCauses'], 'incident show': ['listIncidents'],
    'incident resolve': ['resolveIncidents', 'giveUpWorkflow'],
    'schedule ls': ['listSchedules', 'getSchedule'],
    **{f'schedule {verb}': [f'{verb}Schedule']
       for verb in ('pause', 'resume', 'trigger', 'backfill', 'set')},
    'schedule rm': ['deleteSchedule'],
    'schedule stop-backfill': ['stopBackfill'],
    'event publish': ['publishEvent'], 'event usage': ['getEventUsage'], 'events': ['listEvents'],
    'step complete': ['completeStep'], 'step fail': ['failStep'],
    'task ls': ['listHumanTasks', 'listOpenTasks'], 'task show': ['getHumanTask'],
    'task claim': ['claimHumanTask', 'releaseHumanTask'], 'task complete': ['completeHumanTask'],
    'task release': ['releaseOpenTask'], 'task reassign': ['reassignOpenTask'],
    'request forms': ['listRequestForms', 'getRequestForm'], 'request submit': ['submitRequest'],
    'request ls': ['listRequests'], 'request show': ['getRequest'],
    'request complete': ['completeRequestTask'], 'request withdraw': ['withdrawRequest'],
    'retention set': ['setRetention'], 'retention unset': ['deleteRetention'],
    'retention ls': ['getRetention'],
    'retention suspend': ['suspendRetention'], 'retention resume': ['resumeRetention'],
    'archive': ['listWorkflows', 'getRunHistory', 'getRun', 'deleteRun'],
    'run': ['pollSteps', 'reportSteps', 'leaveWorker'], 'worker ls': ['listWorkers', 'listQueues'],
    'worker show': ['listWorkers'], 'worker drain': ['drainWorker'],
    'worker resume': ['resumeWorker'], 'node defragment': ['defragmentNode'],
    'limit set': ['setLimit'], 'limit ls': ['listLimits'], 'limit show': ['getLimit'],
    'limit pause': ['pauseLimit'], 'limit resume': ['resumeLimit'], 'limit rm': ['deleteLimit'],
    'quota set': ['setQuota'], 'quota ls': ['listQuotas'], 'quota show': ['getQuota'],
    'quota rm': ['deleteQuota'], 'cluster status': ['getCluster'],
    'cluster remove': ['changeMembers'], 'cluster voters': ['changeMembers'],
    'cluster standby': ['changeMembers'], 'cluster resume': ['resumeCluster'],
    'cluster transfer': ['transferLeadership'], 'cluster unblock': ['unblockCluster'],
    'cluster token': ['createJoinToken', 'listJoinTokens', 'revokeJoinToken'],
    'node drain': ['drainNode'], 'node resume': ['resumeNode'],
    'node status': ['getNode'], 'top': ['getCluster', 'listWorkers', 'listQueues', 'listLimits'],
    'backup create': ['getBackup'], 'auth create': ['createCredential'],
    'auth ls': ['listCredentials'], 'auth delete': ['revokeCredential'], 'auth whoami': ['whoami'],
    'auth issued': ['listIssuedCredentials'], 'auth unblock': ['unblockCredential'],
    'auth can-i': ['checkPermission'], 'audit': ['listAuditRecords'],
    'node maintain': 'takes a gateway out of service, so it must not depend on one',
    'cluster init': "needs the node's local socket, before any credential exists",
    'cluster join': "needs the new node's local socket",
    'stats': ['getNamespaceStatistics', 'getDefinitionStatistics'],
    'file put': ['uploadFile'], 'file get': ['downloadFile'], 'file rm': ['deleteFile'],
    'wf value': ['getLargeValue'], 'def simulate': LOCAL,
    'sql serve': 'is a worker program', 'sql schema': LOCAL,
    'sso': ['listSsoProviders', 'startSsoLogin', 'finishSsoLogin', 'startSsoLogout'],
    'traces': 'is a reader of the event feed',
    'health': 'is a client of /readyz and /livez',
    'kafka': 'is a client program', 'hooks': 'is a client program',
    'connect': 'is a worker program', 'gateway': 'is the HTTP server itself',
    **dict.fromkeys((
        'dev', 'version', 'auth token', 'context add', 'context use', 'context ls', 'context show',
        'context rm', 'backup inspect', 'backup verify', 'backup restore', 'offline check',
        'backup ls', 'chaos wait',
        'offline recover', 'offline import', 'cluster prepare', 'init', 'serve', 'secret create',
        'secret rotate'), LOCAL),
}
# Words of the cluster's released answers that have a standard name in the HTTP API.
INTERNAL_WORD = re.compile(
    r'\b(says|because|are|is|whole|undo|undone|places?|handed out|asked|begun|acts?|can|person|'
    r'refus\w+|nobody|taken|instances?|wanted|ended|cut)\b')


def test_every_command_has_an_operation(test):
    assert set(test.commands()) - {'help'} == set(COMMANDS)
    named = {name for names in COMMANDS.values() if isinstance(names, list) for name in names}
    assert named - Document().operations.keys() == set()


def test_every_nullable_schema_has_a_type():
    """OpenAPI 3.0.3 ignores `nullable` otherwise."""
    def check(schema):
        assert 'type' in schema or 'nullable' not in schema, schema
        return schema

    json.loads(pathlib.Path(DOCUMENT_PATH).read_text(), object_hook=check)


def test_names_are_standard():
    document = Document()
    names = {parameter['name'] for operation in document.operations.values()
             for parameter in operation.parameters}
    for schema in document.schemas.values():
        fields = schema.get('properties', {})
        names.update(fields, *(each.get('enum', []) for each in [schema, *fields.values()]))
    names.remove('instance')  # a member of RFC 9457
    assert [name for name in names if INTERNAL_WORD.search(
        re.sub(r'-|(?=[A-Z])', ' ', str(name)).lower())] == []


def test_every_json_body_has_a_valid_example():
    document = Document()
    missing = set()
    for operation in document.operations.values():
        for body in [operation.spec.get('requestBody', {}), *operation.spec['responses'].values()]:
            for media_type, media in document.resolve(body).get('content', {}).items():
                example = document.example(media)
                if example is not None:
                    document.validate(example, media['schema'])
                elif media_type.endswith('json') and '$ref' in media['schema']:
                    missing.add(operation.id)
    assert missing == set()


def paragraph(text):
    return textwrap.fill(text, 100, break_long_words=False, break_on_hyphens=False) + '\n'


def table(heading, rows):
    cells = [[' '.join(cell.split()).replace('|', r'\|') for cell in row] for row in rows]
    return ''.join(f"| {' | '.join(row)} |\n" for row in [heading, ['---'] * len(heading), *cells])


def type_of(schema):
    if '$ref' in schema:
        name = schema['$ref'].rpartition('/')[2]
        return f'[{name}](#{name.lower()})'
    if 'allOf' in schema:
        text = type_of(schema['allOf'][0])
    elif 'enum' in schema:
        text = ', '.join(f'`{value}`' for value in schema['enum'])
    elif schema.get('type') == 'array':
        text = f"array of {type_of(schema['items'])}"
    else:
        text = 'timestamp' if schema.get('format') == 'date-time' else schema.get('type', 'any')
    return text + (' or null' if schema.get('nullable') else '')


def name_of(name, is_required):
    return f'`{name}`' + (' *' if is_required else '')


def content_of(body):
    return ', '.join(type_of(media.get('schema', {})) +
                     ('' if media_type.endswith(('/json', 'problem+json')) else
                      f' as `{media_type}`')
                     for media_type, media in body.get('content', {}).items())


def render_operation(document, operation, twin):
    spec = operation.spec
    yield f'### {operation.id}\n'
    yield '```\n' + ''.join(f'{each.method} {each.path}\n' for each in (operation, twin) if each) \
        + '```\n'
    access = 'Needs no token.' if spec.get('security') == [] else \
        f"Permission: `{spec['x-permission']}`." if 'x-permission' in spec else ''
    yield paragraph(' '.join(filter(None, [spec['summary'] + '.', spec.get('description'), access,
                                           twin and f'By run ID, it is `{twin.id}`.'])))
    rows = [[name_of(each['name'], each.get('required')), each['in'], type_of(each['schema']),
             each.get('description', '')] for each in operation.parameters
            if each['name'] != 'workflowId' and (each['name'] != 'namespace' or
                                                 each['description'] != 'The namespace.')]
    if 'requestBody' in spec:
        body = spec['requestBody']
        rows.append([name_of('body', body.get('required')), 'request', content_of(body), ''])
    for status, response in spec['responses'].items():
        if status != 'default':
            response = document.resolve(response)
            rows.append([status, 'response', content_of(response), response['description']])
    yield table(['Name', 'In', 'Type', 'Description'], rows)


def render_schema(name, schema):
    yield f'### {name}\n'
    if 'description' in schema:
        yield paragraph(schema['description'])
    if 'properties' not in schema:
        yield paragraph(f'Type: {type_of(schema)}.')
        return
    yield table(['Field', 'Type', 'Description'],
                [[name_of(field, field in schema.get('required', [])), type_of(each),
                  each.get('description', '')] for field, each in schema['properties'].items()])


def render(document):
    yield '# HTTP API\n'
    yield paragraph('The [HTTP guide](clients.md) has examples. This page and '
                    '[openapi.json](openapi.json) are generated from `programs/gateway/api/` by '
                    '`scripts/generate`. Every operation can fail with a [Problem](#problem). '
                    'Required items are marked *.')
    yield document.root['info']['description'].partition('\n\n')[2]
    by_route = {(each.method, each.path): each for each in document.operations.values()}
    tags = document.root['tags']
    assert {each.spec['tags'][0] for each in by_route.values()} == {tag['name'] for tag in tags}
    names = [tag['name'] for tag in tags] + ['schemas']
    yield paragraph(f"Sections: {', '.join(f'[{name}](#{name})' for name in names)}.")
    for tag in tags:
        yield f"## {tag['name'].capitalize()}\n"
        yield paragraph(tag['description'])
        for (method, path), operation in by_route.items():
            by_id = by_route.get((method, path.replace('runs/{run}', 'workflows/{workflowId}')))
            is_twin = by_id is not None and by_id is not operation
            if operation.spec['tags'][0] == tag['name'] and not is_twin:
                twin = by_route.get((method, path.replace('workflows/{workflowId}', 'runs/{run}')))
                yield from render_operation(document, operation, twin is not operation and twin)
    yield '## Schemas\n'
    for name, schema in sorted(document.schemas.items()):
        yield from render_schema(name, schema)


def test_the_reference_names_every_operation():
    page = '\n'.join(render(Document()))
    assert [each.id for each in Document().operations.values()
            if f'\n{each.method} {each.path}\n' not in page] == []


def test_the_generated_pages_are_current(test):
    program = pathlib.Path(test.pawl_path).with_name('pawl-gateway')
    published = subprocess.run([program, '--openapi'], check=True, capture_output=True,
                               text=True).stdout
    assert set(re.findall(r'"(x-[\w-]+)":', published)) == {'x-permission'}
    pages = {DOCUMENT_PATH: published,
             DOCUMENT_PATH.with_name('http-api.md'): '\n'.join(render(Document(published)))}
    for path, text in pages.items():
        if os.environ.get('PAWL_REWRITE'):
            path.write_text(text)
        is_current = path.read_text() == text
        assert is_current, f'{path} is outdated; run scripts/generate'
