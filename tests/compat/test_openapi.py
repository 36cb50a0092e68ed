"""Today's OpenAPI document has everything that the document of a release has."""

import json

import pytest
from interfaces import openapi
from releases import ROOT, WITH_GATEWAY

DOCUMENT = 'docs/reference/openapi.json'
WORKFLOWS = '/v1/namespaces/{namespace}/workflows'
# The changelog has the upgrade step of each.
INTENDED_BREAKS = ['AssignedStep: member input may now be absent',
                   *(f'{operation} status in query: value failed is removed'
                     for operation in ('countWorkflows', 'listWorkflows'))]


def _read(tree):
    return json.loads((tree / DOCUMENT).read_text())


@pytest.mark.parametrize('release', WITH_GATEWAY, ids=str)
def test_document_is_compatible(release, tmp_path):
    release.extract(tmp_path / 'release', DOCUMENT)
    assert openapi.breaks(_read(tmp_path / 'release'), _read(ROOT)) == INTENDED_BREAKS


def _parts(root):
    start, search = (root['paths'][WORKFLOWS][method] for method in ('post', 'get'))
    return {
        **root['components']['schemas'],
        'workflows': root['paths'][WORKFLOWS],
        'start': start,
        'search': search,
        'q': search['parameters'][1],
        'namespace': root['components']['parameters']['Namespace']['schema'],
        'failure': root['components']['responses']['Problem'],
    }


ADDED = {'name': 'added', 'in': 'query', 'schema': {'type': 'string'}}
# A part of the document, a change to it, and the end of each break that must be reported.
CHANGES = [
    ('workflows', lambda it: it.pop('get'), f'operation GET {WORKFLOWS} is removed'),
    ('start', lambda it: it.update(operationId='run'), 'startWorkflow: operationId is changed'),
    ('start', lambda it: it.update({'x-permission': 'admin'}), 'x-permission is changed'),
    ('start', lambda it: it.update(security=[{'other': []}]), 'security is stricter'),
    ('start', lambda it: it['responses'].pop('202'), 'status 202 is removed'),
    ('start', lambda it: it['requestBody']['content'].clear(), 'application/json is removed'),
    ('search', lambda it: it.update(requestBody={'required': True}), 'the body is now required'),
    ('search', lambda it: it['parameters'].pop(1), 'parameter q in query is removed'),
    ('search', lambda it: it['parameters'].insert(1, ADDED), 'reordered; append a new one'),
    ('search', lambda it: it['parameters'].reverse(), 'reordered; append a new one'),
    ('search', lambda it: it['parameters'].append(ADDED), None),
    ('q', lambda it: it.update(required=True), 'parameter q in query is now required'),
    ('q', lambda it: it['schema'].update(maxLength=4095), 'q in query: maxLength is stricter'),
    ('q', lambda it: it['schema'].update(maxLength=4097), None),
    ('q', lambda it: it['schema'].update(minLength=1), 'minLength is stricter'),
    ('q', lambda it: it['schema'].update(pattern='a'), 'pattern is changed'),
    ('namespace', lambda it: it.update(pattern=f'^(-|{it["pattern"][1:-1]})$'), None),
    ('namespace', lambda it: it.update(pattern='^(-|[a-z]+)$'), 'pattern is changed'),
    ('q', lambda it: it['schema'].update(enum=['a']), 'enum is stricter'),
    ('q', lambda it: it['schema'].update(type='integer'), 'type is no longer string'),
    ('failure', lambda it: it.pop('headers'), 'header Retry-After is removed'),
    ('StartRequest', lambda it: it['properties'].pop('input'), 'member input is removed'),
    ('StartRequest', lambda it: it['required'].append('input'), 'member input is now required'),
    ('StartRequest', lambda it: it['properties'].update(added={}), None),
    ('ChildWorkflow', lambda it: it['properties'].pop('namespace'), 'member namespace is removed'),
    ('ChildWorkflow', lambda it: it['required'].remove('namespace'), 'may now be absent'),
    ('ChildWorkflow', lambda it: it['properties']['namespace'].update(nullable=True), 'be null'),
    ('WorkflowStatus', lambda it: it['enum'].remove('paused'), 'value paused is removed'),
    ('WorkflowStatus', lambda it: it['enum'].append('added'), None),
]


def test_check_detects_a_changed_document(tmp_path):
    tree = tmp_path / 'release'
    WITH_GATEWAY[0].extract(tree, DOCUMENT)
    old = _read(tree)
    for part, change, expected in CHANGES:
        new = _read(tree)
        change(_parts(new)[part])
        found = openapi.breaks(old, new)
        assert bool(found) == bool(expected), (part, expected, found)
        assert all(text.endswith(expected) for text in found), (part, expected, found)

    renamed = json.loads(json.dumps(old).replace('ChildWorkflow"', 'Child"'))
    assert 'components: schema ChildWorkflow is removed' in openapi.breaks(old, renamed)
