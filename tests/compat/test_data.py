"""Data directories, backups, archives and credentials of every release open whole."""

import json
import subprocess
from pathlib import Path

import pytest
from answers import fields, lost_values
from cluster import Node, wait_until
from releases import RELEASES
from scenario import ask, serve, wait_for_event, write_definitions

pytestmark = pytest.mark.parametrize('release', RELEASES, ids=str)

LISTS = (
    'def ls', 'def show parent', 'wf ls', "wf ls 'customer = acme'", 'incident ls', 'schedule ls',
    'limit ls', 'quota ls', 'retention ls', 'batch ls', 'auth ls', 'auth whoami -c guest',
)  # fmt: skip


def _populate(test, release):
    """Returns a node of the release that has rows of every kind, and nothing in progress."""
    release.programs().use(test)
    cluster = test.cluster(1).form()
    test.pawl_ok('def', 'deploy', *write_definitions(test, 'shop.yaml'))
    worker = serve(test, 'echo', 'cat')
    ask(test, 'quota set open=1000')
    ask(test, 'limit set later running=5')
    ask(test, 'retention set 30d')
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
    wait_until('the batch', lambda: ask(test, 'batch ls')['batches'][0]['endedAt'])
    wait_until('the quota to count', lambda: ask(test, 'quota ls')['quotas'][0]['isCounted'])
    wait_until('the retention rule', lambda: ask(test, 'retention ls')['inForce'])
    worker.kill()
    return cluster.nodes[0]


def _read_everything(test):
    answers = {line: ask(test, line) for line in LISTS}
    for row in answers['wf ls']['instances']:
        for line in (f'wf show {row["run"]}', f'wf history {row["run"]}'):
            answers[line] = ask(test, line)
    for answer in answers.values():
        answer.pop('index', None)  # of the log, at the time of the read
    return answers


def _assert_whole(test, before):
    assert lost_values(before, _read_everything(test)) == []
    serve(test, 'echo', 'cat')
    serve(test, 'later', 'cat')
    assert ask(test, 'wf result parent') == [{'amount': 1}, {}]
    assert ask(test, 'wf result hold') == {'amount': 1}
    ask(test, 'wf signal hear approved --data 7')
    assert ask(test, 'wf result hear') == [7]
    for line in ('wf resume sleep', 'wf skip sleep', 'wf result sleep', 'wf cancel ask'):
        ask(test, line)
    assert ask(test, 'incident ls')['incidents'] == []


def test_directory_opens_after_kill(test, today, release):
    node = _populate(test, release)
    before = _read_everything(test)
    node.kill()
    today.use(test)
    test.pawl_ok('offline', 'check', '--data', node.data)
    node.pawld = today.pawld
    node.start()
    _assert_whole(test, before)

    ask(test, 'wf delete quick')
    assert lost_values(before, _read_everything(test)), 'the comparison must be able to fail'


def test_backup_is_restored(test, today, release):
    old, backup = _populate(test, release), test.path('backup')
    before = _read_everything(test)
    test.pawl_ok('backup', 'create', backup)
    old.kill()
    today.use(test)
    test.pawl_ok('backup', 'verify', backup)
    ports = (int(address.split(':')[1]) for address in (old.peer, old.client))
    node = Node(test, 'restored', test.path('restored'), *ports)
    addresses = f'--name {node.name} --peer {node.peer} --client {node.client}'
    ask(test, f'backup restore {backup} --data {node.data} {addresses}')
    node.start()
    _assert_whole(test, before)


def _archive(test, folder, name):
    """Archives one new workflow, and returns the content of each file."""
    ask(test, f'wf start report --id {name} --wait')

    def is_archived():
        test.pawl_ok('archive', folder, '--older-than', '1s', namespace='shop')
        return ask(test, 'wf ls')['instances'] == []

    wait_until('the workflow to be old enough', is_archived, every_s=0.2)
    return {path: subprocess.check_output(['zstdcat', path]) for path in folder.iterdir()}


def test_archive_is_continued(test, today, release):
    release.programs().use(test)
    node, folder = test.cluster(1).form().nodes[0], Path(test.path('archive'))
    test.pawl_ok('def', 'deploy', *write_definitions(test, 'shop.yaml'))
    before = _archive(test, folder, 'old')
    node.stop()
    today.use(test)
    node.pawld = today.pawld
    node.start()
    after = _archive(test, folder, 'new')
    assert before.items() < after.items()
    (old,), (new,) = before.values(), (after[path] for path in after.keys() - before.keys())
    assert json.loads(new)['workflow']['workflowId'] == 'new'
    assert fields(json.loads(old)) - fields(json.loads(new)) == set()
