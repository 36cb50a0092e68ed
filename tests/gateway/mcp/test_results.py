"""Results are bounded, and an assistant can read everything that was omitted."""
import json
from typing import Any

import pytest
from cluster import Test
from mcp_client import RESULT_BYTES_MAX, Mcp, definition
from serving import open_shop, start

INPUTS = {
    'text': {'id': 2**63 + 1, 'a/b~': 'é"\n\1🎉' * 6000},
    'rows': [{'sku': i, 'price': i / 8} for i in range(2000)],
    'wide': {f'key-{i}': i for i in range(4000)},
    'key': {'k' * 40_000: 1},
    'pointer': {'k' * 3000: ['x' * 40_000]},
    'deep': json.loads('[' * 20 + json.dumps('x' * 40_000) + ']' * 20),
}


class Reader:
    """Follows the instructions of shortened results. The client checks the size of each one."""

    def __init__(self, mcp: Mcp, tool: str, **arguments: object) -> None:
        self.mcp, self.tool, self.arguments = mcp, tool, arguments

    def part(self, pointer: str, offset: int | None = 0) -> Any:
        pages = []
        while offset is not None:
            pages.append(self.mcp.call(self.tool, **self.arguments, part=pointer, offset=offset))
            offset = pages[-1]['nextOffset']
        if 'items' in pages[0]:
            return [self.filled(item) for page in pages for item in page['items']]
        if 'text' in pages[0]:
            return ''.join(page['text'] for page in pages)
        return json.loads(''.join(page['json'] for page in pages))

    def elements(self, item: Any) -> Any:
        if isinstance(item, dict) and {'$omitted', 'count'} <= item.keys():
            return self.part(item['$omitted'], item['offset'])[:item['count']]
        return [self.filled(item)]

    def filled(self, value: Any) -> Any:
        if isinstance(value, list):
            return [element for item in value for element in self.elements(item)]
        if not isinstance(value, dict):
            return value
        if '$omitted' in value:
            return self.part(value['$omitted'])
        return {key: self.filled(member) for key, member in value.items()}

    def read(self) -> Any:
        result = self.mcp.call(self.tool, **self.arguments)
        assert 'repeat the call with' in result.pop('$shortened')
        return self.filled(result)


@pytest.mark.shared
def test_the_pages_of_a_shortened_result_add_up_to_the_response(test: Test) -> None:
    gateway = open_shop(test)
    mcp = Mcp(gateway)
    for name, value in INPUTS.items():
        start(gateway, 'echo', name, input=value, wait=60).response()
        assert Reader(mcp, 'show_workflow', workflowId=name).read() == \
            gateway.get(f'{gateway.shop}/workflows/{name}').json, name
    shown = mcp.call('show_workflow', workflowId='text', part='', offset=0)
    assert (shown['status'], shown['input']['id']) == ('completed', 2**63 + 1)
    assert shown['input']['a/b~']['start'].startswith('é"\n')
    mcp.problem('set_workflow_data', 'INVALID', '$omitted', workflowId='text', input=shown['input'])

    source = definition('long', json.dumps(
        [{f'task{i}-{"x" * 40}': {'set': {'note': 'y' * 40}}} for i in range(400)]),
        namespace=test.shop)
    mcp.call('deploy_definition', source=source)
    assert Reader(mcp, 'get_definition', name='long').read()['source'] == source
    mcp.call('long', workflowId='long', input=INPUTS['rows'])
    history = gateway.get(f'{gateway.shop}/workflows/long/history').json
    assert Reader(mcp, 'get_workflow_history', workflowId='long').read() == history
    events = mcp.call('get_workflow_history', workflowId='long')['events']
    assert events[-1] == history['events'][-1] and len(events) < len(history['events'])

    for arguments, detail in (({'part': 'input'}, 'JSON Pointer'), ({'offset': 1}, "needs 'part'"),
                              ({'part': '/inputs'}, "this 'part'"),
                              ({'part': '/input/a~1b~0', 'offset': 1}, "this 'offset'"),
                              ({'part': '/status', 'offset': 99}, "this 'offset'")):
        mcp.problem('show_workflow', 'INVALID', detail, workflowId='text', **arguments)
    mcp.problem('show_workflow', 'NOT_FOUND', workflowId='none', part='/input')
    mcp.problem('cancel_workflow', 'INVALID', "no argument 'part'", workflowId='text', part='/run')

    large = 'x' * RESULT_BYTES_MAX
    mcp.deploy('same')
    result = mcp.call('same', workflowId='same', input=large)
    assert 'Do not repeat' in result['$shortened']
    assert Reader(mcp, 'show_workflow', workflowId='same').filled(result['output']) == {
        'echo': large}
    mcp.deploy('loud', '[a: {raise: {error: {type: "https://example.com/no", status: 402, '
                       'detail: "${ . }"}}}]')
    failure = json.loads(mcp.result('loud', {'input': '\1' * 8000})['content'][0]['text'])
    assert failure['code'] == 'WORKFLOW_FAILED' and '$shortened' in failure
