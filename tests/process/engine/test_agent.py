"""The template examples/patterns/agent.yaml and its guide, against a scripted provider."""
import json
import re
from pathlib import Path

import yaml

from cluster import ROOT, listens, wait_until
from model_provider import ModelProvider, failure, text, tool_calls

TEMPLATE = Path(ROOT, 'examples/patterns/agent.yaml')
ORDER = {'order': 17}
VOUCHER = {'order': 17, 'amount': 5}
# Logs its arguments to the file $0, waits while $0.hold exists, and returns the arguments.
WORKER = 'tee -a "$0"; echo >>"$0"; while [ -e "$0.hold" ]; do sleep 0.1; done'


class Agent:
    def __init__(self, test, nodes=1, definition=TEMPLATE):
        self.test, self.provider = test, ModelProvider()
        test.defer(self.provider.stub.close)
        self.cluster = test.cluster(nodes).form()
        self.spawn('connect', 'mcp', '--allow', 'private', '--resources',
                   self.provider.resources(test.path('resources.yaml')))
        for step in ('orders.get', 'vouchers.issue', 'vouchers.void'):
            self.spawn('run', f'--type={step}', '--', 'sh', '-c', WORKER, test.write(step, ''))
        self.pawl('def', 'deploy', str(definition))

    def spawn(self, *words):
        name = words[1].removeprefix('--type=')
        self.test.spawn(name, self.test.words(*words, namespace='patterns'))

    def pawl(self, *words):
        return self.test.pawl_ok(*words, '-o', 'json', namespace='patterns').json

    def start(self, *replies):
        self.provider.script(*replies)
        self.pawl('wf', 'start', 'agent', '--id', 'w', '-i', '{"question": "${ 1 } is late"}')

    def approval(self):
        [task] = wait_until('an approval', lambda: self.pawl('task', 'ls')['tasks'])
        return task

    def decide(self, approved):
        self.pawl('task', 'complete', self.approval()['id'], '--data',
                  json.dumps({'approved': approved}))

    def wait(self, status):
        wait_until(status, lambda: self.pawl('wf', 'show', 'w')['status'] == status)
        return self.pawl('wf', 'show', 'w')

    def calls(self, step):
        return [json.loads(line) for line in Path(self.test.path(step)).read_text().split()]

    def results(self):
        """Returns what the model last saw of its calls, each of which must have one reply."""
        messages = self.provider.requests[-1]['messages']
        replies = [message for message in messages if message['role'] == 'tool']
        assert [reply['tool_call_id'] for reply in replies] == [
            call['id'] for message in messages for call in message.get('tool_calls', [])]
        return [reply['content'] for reply in replies]

    def replace_leader(self):
        self.cluster.wait_level()
        leader = self.cluster.leader()
        leader.kill()
        self.cluster.leader()
        leader.start()


def case_killing_the_leader_repeats_no_completed_call(test):
    agent = Agent(test, nodes=3)
    agent.start(tool_calls(('order_get', ORDER), ('voucher_issue', VOUCHER)),
                tool_calls(('order_get', {'order': 18})), text('Sorry.'))
    approval = agent.approval()
    assert approval['title'] == 'Voucher of 5 for order 17'
    agent.replace_leader()
    assert agent.approval()['id'] == approval['id'] and agent.calls('vouchers.issue') == []

    hold = Path(test.write('orders.get.hold', ''))
    agent.decide(True)
    wait_until('the third tool', lambda: {'order': 18} in agent.calls('orders.get'))
    agent.replace_leader()
    hold.unlink()

    output = agent.wait('completed')['output']
    assert (output['answer'], output['used']) == ('Sorry.', {'turns': 3, 'calls': 3, 'tokens': 39})
    assert agent.calls('orders.get').count(ORDER) == 1
    assert agent.calls('vouchers.issue') == [VOUCHER] and len(agent.provider.requests) == 3
    assert list(map(json.loads, agent.results())) == [ORDER, VOUCHER, {'order': 18}]
    assert output['messages'][:-1] == agent.provider.requests[-1]['messages']
    assert output['messages'][1] == {'role': 'user', 'content': '${ 1 } is late'}


def case_each_voucher_needs_its_approval_and_is_compensated(test):
    agent = Agent(test)
    large = ('voucher_issue', {**VOUCHER, 'amount': 900})
    agent.start(tool_calls(('vouchers.issue', VOUCHER), ('voucher_issue', '{"order": '),
                           ('voucher_issue', {**VOUCHER, 'approved': True}),
                           ('voucher_issue', VOUCHER), large),
                failure(402, 'no credit'), tool_calls(large))
    agent.decide(True)
    agent.decide(False)
    wait_until('an incident', lambda: 'no credit' in str(agent.pawl('incident', 'ls')))
    agent.pawl('wf', 'retry', 'w')
    agent.approval()
    expected = ('no tool', 'not JSON', 'invalid arguments', '"amount":5', 'declined')
    for part, result in zip(expected, agent.results(), strict=True):
        assert part in result
    agent.pawl('wf', 'cancel', 'w')
    agent.wait('cancelled')
    assert agent.calls('vouchers.issue') == [VOUCHER]
    assert agent.calls('vouchers.void') == [{'voucher': VOUCHER}]


def case_the_guide_adds_a_child_and_an_mcp_tool(test):
    address = test.unused_address()
    test.spawn('server', [f'{ROOT}/build/tools/mcp/bin/python',
                          f'{ROOT}/tests/process/support/mcp_server.py', address])
    guide = Path(ROOT, 'docs/guides/models.md').read_text().split('\n## Agents\n')[1]
    guide = guide.replace('https://tools.example.com', f'http://{address}')
    guide = guide.replace('namespace: default', 'namespace: patterns')
    functions, tasks = map(yaml.safe_load, re.findall(r'^```yaml\n(.*?)^```', guide, re.M | re.S))
    definition = yaml.safe_load(TEMPLATE.read_text())
    definition['use']['functions'] |= functions
    definition['do'][-1]['tools']['do'][0]['tool']['try'][-1:-1] = tasks
    agent = Agent(test, definition=test.write('agent.json', json.dumps(definition)))
    child = {'document': {**definition['document'], 'name': 'trace'},
             'do': [{'long': {'set': '${ "é" * .order }'}}]}
    agent.pawl('def', 'deploy', test.write('trace.json', json.dumps(child)))
    wait_until('the MCP server', lambda: listens(address))

    agent.start(tool_calls(('parcel_trace', {'order': 9000}), ('stock_check', {'region': 'north'}),
                           ('stock_check', {})), text('Soon.'))
    agent.wait('completed')
    traced, stock, failed = agent.results()
    assert traced == '"' + 'é' * 7999 + ' (truncated)'
    assert '1 in north' in stock and "the tool 'stock' failed" in failed
    assert [tool['function'] for tool in agent.provider.requests[0]['tools']] == [
        {'name': name, 'description': function['metadata']['tool'],
         'parameters': function['input']['schema']['document']}
        for name, function in definition['use']['functions'].items()]
