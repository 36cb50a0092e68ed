"""Fills a node with rows of every kind, and checks that they have survived."""

import copy
import subprocess

from answers import lost_values
from cluster import Node, wait_until
from scenario import ask, hold_version, serve, wait_for_event, write_definitions

LISTS = (
    'def ls', 'def show parent', 'wf ls', "wf ls 'customer = acme'", 'incident ls', 'schedule ls',
    'limit ls', 'quota ls', 'retention ls', 'batch ls', 'auth ls', 'auth whoami -c guest',
)  # fmt: skip


def populate(test, held=None):
    """Returns a node that has rows of every kind, and nothing in progress."""
    cluster = test.cluster(1)
    if held:
        hold_version(cluster.nodes[0], held)
    cluster.form()
    test.pawl_ok('def', 'deploy', *write_definitions(test, 'shop.yaml'))
    worker = serve(test, 'echo', 'cat')
    ask(test, 'quota set open=1000')
    ask(test, 'limit set later running=5')
    ask(test, 'retention set 36500d')
    ask(test, 'wf start quick --id quick -i [1] --attributes \'{"customer":"acme"}\' --wait')
    for name, event in {
        'hold': 'compensation-captured',
        'bad': 'workflow-faulted',
        'sleep': 'wait-started',
        'hear': 'listen-started',
        'ask': 'incident-raised',
    }.items():
        ask(test, f'wf start {name} --id {name}')
        wait_for_event(test, name, event)
    ask(test, 'wf start parent --id parent -i {}')
    ask(test, "batch pause --query 'definition = sleep' --yes")
    ask(test, f'auth create guest --can read --out {test.path("guest")}')
    test.pawl_ok('context', 'add', 'guest', test.path('guest'))
    wait_until('three waiting steps', lambda: ask(test, 'limit ls')['limits'][0]['waiting'] == 3)
    wait_until('the batch', lambda: ask(test, 'batch ls')['batches'][0]['finishedAt'])
    wait_until('the quota to count', lambda: ask(test, 'quota ls')['quotas'][0]['usageComplete'])
    wait_until('the retention rule', lambda: ask(test, 'retention ls')['applied'])
    worker.kill()
    return cluster.nodes[0]


def read_everything(test):
    answers = {line: ask(test, line) for line in LISTS}
    for row in answers['wf ls']['workflows']:
        for line in (f'wf show {row["run"]}', f'wf history {row["run"]}'):
            answers[line] = ask(test, line)
    for answer in answers.values():
        answer.pop('index', None)  # of the log, at the time of the read
    return answers


def assert_whole(test, before):
    # Errors are grouped under new IDs, but a stored batch may select by an earlier one.
    before = copy.deepcopy(before)
    for cause in before['incident ls']['causes']:
        for error in cause.get('errors', ()):
            found = ask(test, f"wf ls '@cause = \"{error.pop('cause')}\"'")['workflows']
            assert [each['workflowId'] for each in found] == ['ask']

    lost = lost_values(before, read_everything(test))
    assert lost == [], lost
    serve(test, 'echo', 'cat')
    serve(test, 'later', 'cat')
    assert ask(test, 'wf result parent') == [{'amount': 1}, {}]
    assert ask(test, 'wf result hold') == {'amount': 1}
    ask(test, 'wf signal hear approved --data 7')
    assert ask(test, 'wf result hear') == [7]
    for line in ('wf resume sleep', 'wf skip sleep', 'wf result sleep', 'wf cancel ask'):
        ask(test, line)
    assert ask(test, 'incident ls')['causes'] == []


def restore(test, backup, old, options='--resume'):
    """Returns a node with the addresses of `old`, which is not started yet."""
    test.pawl_ok('backup', 'verify', backup)
    ports = (int(address.split(':')[1]) for address in (old.peer, old.client))
    node = Node(test, 'restored', test.path('restored'), *ports)
    addresses = f'--name {node.name} --peer {node.peer} --client {node.client}'
    ask(test, f'backup restore {options} {backup} --data {node.data} {addresses}')
    return node


def archive(test, folder, name):
    """Archives one new workflow, and returns the content of each file."""
    ask(test, f'wf start report --id {name} --wait')

    def is_archived():
        test.pawl_ok('archive', folder, '--older-than', '1s', namespace='shop')
        return ask(test, 'wf ls')['workflows'] == []

    wait_until('the workflow to be old enough', is_archived, every_s=0.2)
    return {path: subprocess.check_output(['zstdcat', path]) for path in folder.iterdir()}
