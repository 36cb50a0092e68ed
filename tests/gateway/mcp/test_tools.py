"""Operations and the manual as MCP tools."""
import pathlib

import pytest
from cluster import ROOT, Test, wait_until
from gateway import segment, token_of
from mcp_client import Mcp, definition
from serving import SHOP, check_problem, open_shop, start

pytestmark = pytest.mark.first

SOURCE = definition('draft', tool=False)
ANYONE = {'read_reference': {}, 'read_cookbook': {}, 'lint_definition': {'source': SOURCE},
          'test_definition': {'source': SOURCE}, 'diff_definitions': {'from': SOURCE, 'to': SOURCE}}
TARGET = {'workflowId': 'w'}
DRY = {**TARGET, 'dryRun': True}
NEEDING = {
    'read': {'search_workflows': {}, 'show_workflow': TARGET, 'explain_workflow': TARGET,
             'get_workflow_history': TARGET, 'list_incidents': {}, 'list_definitions': {},
             'get_definition': {'name': 'echo'},
             'get_definition_version': {'name': 'echo', 'version': '1.0.0'}},
    'signal': {'signal_workflow': {**TARGET, 'type': 'other'}},
    'control': {'retry_workflow': TARGET, 'cancel_workflow': DRY, 'skip_workflow_task': DRY,
                'set_workflow_data': {**DRY, 'input': 1}, 'move_workflow': {**DRY, 'task': 'b'},
                'migrate_workflow': {**DRY, 'version': '1.0.0'}},
    'deploy': {'deploy_definition': {'source': SOURCE}},
    'start,read': {'quick': {}},
}


def test_tools_answer_as_their_operations(test):
    gateway = open_shop(test)
    mcp, odd = Mcp(gateway), '../a b&c=%41?é'
    for name, workflow_id in (('await', odd), ('await', '..'), ('fail', 'failed')):
        start(gateway, name, workflow_id).response()
    path = f'{SHOP}/workflows/{segment(odd)}'
    for tool, arguments, url in (
            ('show_workflow', {'workflowId': odd}, path),
            ('show_workflow', {'workflowId': '..'}, f'{SHOP}/workflows/;..'),
            ('explain_workflow', {'workflowId': odd}, f'{path}/why'),
            ('get_workflow_history', {'workflowId': odd, 'before': None}, f'{path}/history'),
            ('search_workflows', {'limit': 1, 'definition': 'await'},
             f'{SHOP}/workflows?limit=1&definition=await'),
            ('list_incidents', {}, f'{SHOP}/incidents'),
            ('list_definitions', {'name': 'echo'}, f'{SHOP}/definitions?name=echo'),
            ('get_definition', {'name': 'echo'}, f'{SHOP}/definitions/echo')):
        assert mcp.call(tool, **arguments) == gateway.get(url).json, tool
    assert mcp.problem('show_workflow', 'NOT_FOUND', **TARGET) == \
        gateway.get(f'{SHOP}/workflows/w').json
    [found] = mcp.call('search_workflows', q=f'@workflowId = "{odd}"')['workflows']
    assert found['workflowId'] == odd

    # The headers of the HTTP request are not those of the operation.
    event = {'workflowId': odd, 'type': 'go', 'id': 'e1'}
    assert not mcp.result('signal_workflow', event, {'ce-type': 'other'})['isError']
    assert mcp.call('show_workflow', workflowId=odd)['output'] == {'done': True}
    mcp.call('cancel_workflow', workflowId='..', reason='no longer "needed"', visit=None)
    assert 'no longer \\"needed\\"' in gateway.get(f'{SHOP}/workflows/;../history').text
    mcp.deploy('late', '[a: {call: a.step, timeout: {after: PT0.01S}}]')
    late = mcp.problem('late', 'WORKFLOW_FAILED')['workflowId']
    mcp.call('retry_workflow', workflowId=late, reason='once more')
    assert 'once more' in gateway.get(f'{SHOP}/workflows/{late}/history').text
    later = SOURCE.replace('[a:', '[b: {wait: PT1S}, a:')
    assert {'change': 'added', 'task': '/do/0/b'} in \
        mcp.call('diff_definitions', **{'from': SOURCE, 'to': later})['changes']

    wait_until('the log line', lambda: any(
        'shop/mcp status=404 code=NOT_FOUND operation=getWorkflow ' in line
        for line in gateway.log().splitlines()))
    assert gateway.metric('requests_total{operation="cancelWorkflow"') == 1


@pytest.mark.shared
def test_an_assistant_finishes_a_repair(test: Test) -> None:
    mcp = Mcp(open_shop(test))
    tasks = '[add: {set: {n: "${ .n + 1 }"}}, book: {call: book}, last: {set: "${ . }"}]'
    mcp.deploy('sum', tasks)
    repairs = {'set_workflow_data': {'input': {'n': 4}}, 'migrate_workflow': {'version': '1.1.0'},
               'move_workflow': {'task': 'book', 'input': {'n': 5}}}
    for tool in repairs:
        mcp.problem('sum', 'WORKFLOW_FAILED', workflowId=tool, input={'n': '4'})
    mcp.deploy('sum', tasks.replace('.n', '(.n | tonumber)'), version='1.1.0')
    assert tasks in mcp.call('get_definition_version', name='sum', version='1.0.0')['source']
    for tool, arguments in repairs.items():
        mcp.call(tool, workflowId=tool, **arguments)
        if tool != 'move_workflow':
            mcp.call('retry_workflow', workflowId=tool)
        assert mcp.call('show_workflow', workflowId=tool)['steps'][0]['input'] == {'n': 5}
        visit = mcp.call('explain_workflow', workflowId=tool)['visit']
        mcp.call('skip_workflow_task', workflowId=tool, visit=visit, output={'booked': 5})
        assert mcp.call('show_workflow', workflowId=tool)['output'] == {'booked': 5}


@pytest.mark.shared
def test_bad_arguments_are_errors_of_the_tool(test):
    mcp = Mcp(open_shop(test))
    start(mcp.gateway, 'await', 'w').response()
    for tool, arguments, detail in (
            ('show_workflow', {}, "'workflowId' is required"),
            ('show_workflow', {'workflowID': 'w'}, "did you mean 'workflowId'"),
            ('show_workflow', {'workflowId': ['w']}, 'must not be an object or an array'),
            ('show_workflow', {'workflowId': 'w\0x'}, 'NUL'),
            ('show_workflow', {**TARGET, 'namespace': 'other'}, "no argument 'namespace'"),
            ('search_workflows', {'limit': 1001}, 'at most 1000'),
            ('search_workflows', {'q': 'x' * 100_000}, 'too long'),
            ('cancel_workflow', {**TARGET, 'dryrun': True}, "did you mean 'dryRun'"),
            ('cancel_workflow', {**TARGET, 'dryRun': 'yes'}, 'must be a boolean'),
            ('cancel_workflow', {**TARGET, 'actor': 'the boss'}, "no argument 'actor'"),
            ('signal_workflow', {**TARGET, 'type': 'go', 'date': 1}, "did you mean 'data'"),
            ('deploy_definition', {'source': {}}, 'must be a string'),
            ('deploy_definition', {'source': ''}, 'needs a body'),
            ('deploy_definition', {'source': SOURCE.replace('shop', 'other')}, 'nothing was'),
            ('read_reference', {'page': '../tasks'}, 'one of batch-loops, calls'),
            ('read_cookbook', {'page': 'tasks'}, "no argument 'page'")):
        mcp.problem(tool, 'INVALID', detail, **arguments)
    assert mcp.problem('deploy_definition', 'INVALID', source='do: 1\n')['findings']
    assert mcp.call('show_workflow', **TARGET)['status'] == 'waiting'


def test_a_credential_sees_what_it_may_call(test):
    gateway = open_shop(test)
    Mcp(gateway).deploy('quick')
    start(gateway, 'await', 'w').response()
    calls = {**ANYONE, **{name: value for each in NEEDING.values() for name, value in each.items()}}
    assert Mcp(gateway).tools().keys() == calls.keys()
    cases = [(can, 'shop', {*NEEDING[can], *(NEEDING['read'] if 'read' in can else [])})
             for can in NEEDING]
    cases += [('start', 'shop', set()), ('read,start,signal,control,deploy', 'other', set())]
    for i, (can, namespace, expected) in enumerate(cases):
        mcp = Mcp(gateway, token_of(test, f'c{i}', can, namespace))
        permitted = {name for name, arguments in calls.items() if '"code":"FORBIDDEN"' not in
                     mcp.result(name, arguments)['content'][0]['text']}
        assert set(mcp.tools()) == permitted == {*expected, *ANYONE}, can
        if can == 'read':
            assert all(tool['annotations'] == {'readOnlyHint': True, 'destructiveHint': False}
                       for tool in mcp.tools().values())
    assert {name for name, tool in Mcp(gateway).tools().items()
            if tool['annotations']['destructiveHint']} == calls.keys() - {*ANYONE, *NEEDING['read']}


def test_a_revoked_credential_gets_401(test):
    gateway = open_shop(test)
    for i, (method, params) in enumerate((
            ('server/discover', {}), ('tools/list', {}), ('tools/call', {'name': 'read_cookbook'}),
            ('tools/call', {'name': 'list_incidents'}), ('tools/call', {'name': 'echo'}))):
        mcp = Mcp(gateway, token_of(test, f'c{i}', 'read', 'shop'))
        mcp.request(method, params)
        test.pawl_ok('auth', 'delete', f'c{i}')
        check_problem(mcp.send(method, params).response(), 401, 'UNAUTHENTICATED')


def test_the_rate_limit_counts_a_call_once(test):
    mcp = Mcp(open_shop(test, '--rate', '3/h'))
    for _ in range(3):
        mcp.call('list_incidents')
    check_problem(mcp.send('tools/call', {'name': 'list_incidents'}).response(), 429, 'BUSY')


@pytest.mark.shared
def test_the_manual_is_current(test):
    mcp = Mcp(open_shop(test))
    docs = pathlib.Path(ROOT, 'docs')
    guides = [docs / 'guides' / f'{name}.md' for name in ('human-tasks', 'models', 'repairing')]
    guides += [docs / 'reference' / f'{name}.md' for name in
               ('authoring', 'connector-steps', 'repairs', 'requests', 'searching', 'sql-steps')]
    pages = {path.stem: path for path in (*docs.glob('reference/language/*.md'), *guides)}
    schema = mcp.tools()['read_reference']['inputSchema']['properties']['page']
    assert set(schema['enum']) == pages.keys()
    for tool, arguments, path in (*(('read_reference', {'page': name}, path)
                                    for name, path in pages.items()),
                                  ('read_reference', {}, pages['tasks']),
                                  ('read_cookbook', {}, docs / '../examples/patterns/README.md')):
        assert mcp.result(tool, arguments)['content'][0]['text'] == path.read_text(), path
