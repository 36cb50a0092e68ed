"""Data directories, backups, archives and credentials of every release open whole."""

import json
import subprocess
from pathlib import Path

import pytest
from answers import fields, lost_values
from cluster import Node, wait_until
from releases import RELEASES, WITH_ROLLBACK
from scenario import ask, hold_version, serve, wait_for_event, write_definitions

each_release = pytest.mark.parametrize('release', RELEASES, ids=str)

LISTS = (
    'def ls', 'def show parent', 'wf ls', "wf ls 'customer = acme'", 'incident ls', 'schedule ls',
    'limit ls', 'quota ls', 'retention ls', 'batch ls', 'auth ls', 'auth whoami -c guest',
)  # fmt: skip
BACKOFF = """
document: { dsl: '1.0.3', namespace: shop, name: backoff, version: '1.0.0' }
do:
  - pay:
      try: [stop: { raise: { error: { type: 'https://example.com/errors/bad', status: 503 } } }]
      catch: { retry: { delay: PT1H } }
"""


def _populate(test, programs, held=None):
    """Returns a node of that build that has rows of every kind, and nothing in progress."""
    programs.use(test)
    cluster = test.cluster(1)
    if held:
        hold_version(cluster.nodes[0], held)
    cluster.form()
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


@each_release
def test_directory_opens_after_kill(test, today, release):
    node = _populate(test, release.programs())
    before = _read_everything(test)
    node.kill()
    today.use(test)
    test.pawl_ok('offline', 'check', '--data', node.data)
    node.pawld, node.environment = today.pawld, None
    node.start()
    _assert_whole(test, before)

    ask(test, 'wf delete quick')
    assert lost_values(before, _read_everything(test)), 'the comparison must be able to fail'


def _restore(test, backup, old):
    """Returns a node with the addresses of `old`, which is not started yet."""
    test.pawl_ok('backup', 'verify', backup)
    ports = (int(address.split(':')[1]) for address in (old.peer, old.client))
    node = Node(test, 'restored', test.path('restored'), *ports)
    addresses = f'--name {node.name} --peer {node.peer} --client {node.client}'
    ask(test, f'backup restore {backup} --data {node.data} {addresses}')
    return node


@each_release
def test_backup_is_restored(test, today, release):
    old, backup = _populate(test, release.programs()), test.path('backup')
    before = _read_everything(test)
    test.pawl_ok('backup', 'create', backup)
    old.kill()
    today.use(test)
    _restore(test, backup, old).start()
    _assert_whole(test, before)


@pytest.mark.parametrize('release', WITH_ROLLBACK, ids=str)
def test_held_directory_and_backup_open_in_the_release(test, today, release):
    held = release.programs().cluster_version
    node, backup = _populate(test, today, held), test.path('backup')
    test.pawl_ok('def', 'deploy', test.write('backoff.yaml', BACKOFF))
    ask(test, 'wf start backoff --id backoff')
    retry = 'wf retry backoff --request 0b8f6f0e-6f0b-4c57-9d53-1d7d6c1f0a11'
    ask(test, f'{retry} --repeat')
    before = _read_everything(test)
    test.pawl_ok('backup', 'create', backup)
    assert ask(test, f'backup inspect {backup}')['clusterVersion'] == held
    node.kill()
    release.programs().use(test)
    test.pawl_ok('offline', 'check', '--data', node.data)
    node.pawld = test.pawld
    for each in (node, _restore(test, backup, node)):
        each.start()
        after = _read_everything(test)
        assert after.keys() == before.keys()
        assert lost_values(after, before) == []  # today's answers have further fields
        # The release must recognise the request. 0.3.0 skips `repeat`, and has no such flag.
        ask(test, retry if held == 11 else f'{retry} --repeat')
        if each is node:
            node.kill()
    _assert_whole(test, after)


@each_release
def test_releases_reject_a_newer_backup(test, release):
    (node,), backup = test.cluster(1).form().nodes, test.path('backup')
    ask(test, 'retention set 1d --failed 9d')
    test.pawl_ok('backup', 'create', backup)
    node.kill()
    restored = _restore(test, backup, node)
    release.programs().use(test)
    outcome = test.pawl('backup', 'restore', backup, '--data', test.path(str(release)))
    assert outcome.code != 0
    assert 'use the release that wrote it' in outcome.err
    restored.pawld = test.pawld
    assert restored.start(wait=False).wait() != 0
    assert 'newer release' in restored.said()


def _archive(test, folder, name):
    """Archives one new workflow, and returns the content of each file."""
    ask(test, f'wf start report --id {name} --wait')

    def is_archived():
        test.pawl_ok('archive', folder, '--older-than', '1s', namespace='shop')
        return ask(test, 'wf ls')['instances'] == []

    wait_until('the workflow to be old enough', is_archived, every_s=0.2)
    return {path: subprocess.check_output(['zstdcat', path]) for path in folder.iterdir()}


@each_release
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
