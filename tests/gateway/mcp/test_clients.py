"""The official MCP clients drive the gateway."""
import json
import pathlib
import re

import jsonschema
import pytest

from cluster import ROOT
from mcp_client import CLIENTS, Mcp, definition, drive
from serving import open_shop

VERSIONS = {'python': '2026-07-28', 'python-handshake': '2025-11-25', 'typescript': '2025-11-25'}
LISTEN = '[a: {listen: {to: {one: {with: {type: go}, correlate: {}}}}}]'
# It refers to its root, to a property and to a definition. The constant is not a reference.
SCHEMA = {'$id': 'https://example.com/part', 'type': 'object', 'required': ['n'],
          '$defs': {'count': {'type': 'integer'}},
          'properties': {'n': {'$ref': '#/$defs/count'}, 'm': {'$ref': '#/properties/n'},
                         'parts': {'items': {'$ref': '#'}}, 'link': {'const': {'$ref': '#'}}}}


@pytest.mark.parametrize('client', CLIENTS)
@pytest.mark.shared
def test_an_assistant_writes_runs_and_repairs(test, client):
    mcp = Mcp(open_shop(test))
    mcp.deploy('part', schema=SCHEMA)
    mcp.deploy('slow', LISTEN, schema=True)
    draft = definition('draft', namespace=test.shop)
    calls = {
        'cookbook': ('read_cookbook', {}),
        'lint': ('lint_definition', {'source': draft.replace('set:', 'sett:')}),
        'test': ('test_definition', {'source': draft, 'scenario': {'input': 'é'}}),
        'deploy': ('deploy_definition', {'source': draft}),
        'run': ('part', {'input': {'n': 2**53 - 1, 'parts': [{'n': 1}]}}),
        'mismatch': ('part', {'input': {'n': 'one'}}),
        'long': ('slow', {'workflowId': 'größe/1', 'waitSeconds': 1}),
        'why': ('explain_workflow', {'workflowId': 'größe/1'}),
        'missing': ('show_workflow', {'workflowId': 'none'}),
        'unknown': ('échoé', {}),
    }
    seen = drive(client, mcp.server, list(calls.values()))
    results = dict(zip(calls, seen['results'], strict=True))
    values = {name: result.get('structuredContent') for name, result in results.items()}

    assert seen['version'] == VERSIONS[client]
    assert {tool['name']: tool for tool in seen['tools']} == {
        name: tool for name, tool in mcp.tools().items() if name != 'draft'}
    for tool in seen['tools']:
        jsonschema.Draft202012Validator.check_schema(tool['inputSchema'])
    assert '## Polling' in results['cookbook']['content'][0]['text']
    assert values['lint']['valid'] is False and 'sett' in values['lint']['findings'][0]['message']
    assert values['test']['results'][0]['output'] == {'echo': 'é'}
    assert values['deploy']['existing'] is False
    assert values['run']['output'] == {'echo': calls['run'][1]['input']}
    assert (values['long']['workflowId'], values['long']['status']) == ('größe/1', 'waiting')
    assert values['why']['waits'][0]['reason'] == 'event'
    assert {name: json.loads(result['content'][0]['text'])['code']
            for name, result in results.items() if result.get('isError')} == {
        'mismatch': 'WORKFLOW_FAILED', 'missing': 'NOT_FOUND'}
    assert results['unknown'] == {'code': -32602}


@pytest.mark.shared
def test_references_in_an_input_schema_keep_their_meaning(test):
    mcp = Mcp(open_shop(test))
    mcp.deploy('part', schema=SCHEMA)
    validator = jsonschema.Draft202012Validator(mcp.tools()['part']['inputSchema'])
    for value, is_valid in (({'n': 1, 'm': 2, 'parts': [{'n': 3}]}, True), ({'n': ''}, False),
                            ({'n': 1, 'link': {'$ref': '#'}}, True), ({'n': 1, 'link': 1}, False),
                            ({'n': 1, 'm': ''}, False), ({'n': 1, 'parts': [{}]}, False)):
        assert validator.is_valid({'input': value}) == is_valid, value
        assert mcp.result('part', {'input': value})['isError'] != is_valid, value
    assert not validator.is_valid({})

    mcp.deploy('count', schema={'items': {'$ref': '#n', 'nullable': True}, '$defs': {
        'n': {'$anchor': 'n', 'type': 'integer', 'minimum': 0, 'exclusiveMinimum': True}}})
    validator = jsonschema.Draft202012Validator(mcp.tools()['count']['inputSchema'])
    for items, is_valid in (([1, None], True), ([0], False)):
        assert validator.is_valid({'input': items}) == is_valid, items
        assert mcp.result('count', {'input': items})['isError'] != is_valid, items


@pytest.mark.shared
def test_the_guide(test):
    mcp = Mcp(open_shop(test))
    text = pathlib.Path(ROOT, 'docs/reference/mcp.md').read_text()
    text = re.sub(r'(namespace"?: "?)default', rf'\1{test.shop}', text)
    listed = re.findall(r'^\| `(\w+_\w+)`.*\| (yes|no) \|$', text, re.M)
    assert listed == [(name, 'yes' if tool['annotations']['destructiveHint'] else 'no')
                      for name, tool in mcp.tools().items()]
    mcp.call('deploy_definition', source=re.search(r'```yaml\n(.*?)```', text, re.S)[1])
    arguments, shown = map(json.loads, re.findall(r'```json\n(.*?)```', text, re.S))
    assert {**mcp.call('refund', **arguments), 'run': shown['run']} == shown


@pytest.mark.integration
def test_the_longest_wait_ends_before_the_typescript_client_gives_up(test):
    mcp = Mcp(open_shop(test))
    mcp.deploy('slow', LISTEN)
    [result] = drive('typescript', mcp.server, [('slow', {})])['results']
    assert result['structuredContent']['status'] == 'waiting'
