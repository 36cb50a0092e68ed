"""Programs that die during the transfer of a file, and runs that change during a sweep."""
import http.client
import json
import os
import random
import signal
import time
from pathlib import Path
from typing import Any

import pytest

import connector
from cluster import wait_until
from gateway import Gateway
from hooks import Hooks
from mail_server import MailServer
from stub import Stub, raw

CONTENT = random.Random(1).randbytes(3 << 20)
FILES = '/v1/namespaces/default/files'
WRITING, READING = 'file-partly-written', 'file-half-read'
LISTED, PASSED = 'sweep-runs-listed', 'sweep-pass-finished'
REQUESTED, BATCH_RUNS = 'sweep-batch-requested', 20
DAY_S = 86400


class Store:
    """One node, and a store that every program of the case uses."""

    def __init__(self, test: Any) -> None:
        self.test, self.root = test, Path(test.path('store'))
        self.root.mkdir()
        self.note = self.root / 'default/.sweep'
        [self.node] = test.cluster(1).form().nodes
        test.environment['PAWL_FILES'] = json.dumps({'directory': str(self.root)})

    def put(self, content: bytes) -> Any:
        source = Path(self.test.path('source'))
        source.write_bytes(content)
        return self.test.pawl_ok('file', 'put', source).json

    def files(self) -> list[Path]:
        """Omits drafts and notes."""
        return list(self.root.glob('default/[!.]*'))

    def holds(self, reference: Any, content: bytes = CONTENT) -> bool:
        path = self.root / reference['$file']
        return bool(path.exists() and path.read_bytes() == content)


def deploy(test: Any, name: str, namespace: str = 'default', **tasks: Any) -> None:
    document = {'dsl': '1.0.3', 'namespace': namespace, 'name': name, 'version': '1.0.0',
                'metadata': {'pawl': {'defaults': 'standard'}}}
    text = json.dumps({'document': document, 'do': [{key: task} for key, task in tasks.items()]})
    test.pawl_ok('def', 'deploy', test.write(f'{name}.json', text))


def test_a_killed_gateway_neither_stores_nor_returns_half_a_file(test: Any) -> None:
    store = Store(test)
    gateway = Gateway(test).start()

    def die_during(failpoint: str, method: str, path: str, body: bytes | None = None) -> None:
        test.failpoints.exit_at(failpoint)
        with pytest.raises((OSError, http.client.IncompleteRead)):
            gateway.request(method, path, body=body)
        assert gateway.wait() == -signal.SIGKILL
        gateway.start()

    die_during(WRITING, 'POST', FILES, CONTENT)
    assert store.files() == []
    assert store.holds(json.loads(gateway.post(FILES, body=CONTENT).body))

    [stored] = store.files()
    die_during(READING, 'GET', f'{FILES}/{stored.name}')
    assert gateway.get(f'{FILES}/{stored.name}').body == CONTENT


def test_a_delivery_to_a_killed_listener_starts_one_run_with_its_file(test: Any) -> None:
    store = Store(test)
    deploy(test, 'keep', keep={'set': '${ . }'})
    token = 't' * 24
    rule = {'path': '/in', 'verify': {'scheme': 'token', 'secret': {'env': 'TOKEN'}},
            'body': 'file', 'maxBodySize': '4MiB',
            'start': {'definition': 'keep', 'requestId': '${ $delivery.id }'}}
    hooks = Hooks(test, test.write('hooks.yaml', json.dumps({'in': [rule]})),
                  environment={'TOKEN': token}).start()
    delivery = ('/in', CONTENT, {'Authorization': f'Bearer {token}'})

    def runs() -> Any:
        return test.pawl_ok('-o', 'json', 'wf', 'ls').json['workflows']

    for failpoint, count in ((WRITING, 0), ('hooks-answered', 1)):
        test.failpoints.exit_at(failpoint)
        with pytest.raises(ConnectionError):
            hooks.post(*delivery)
        assert hooks.wait() == -signal.SIGKILL
        assert (len(store.files()), len(runs())) == (count, count)
        hooks.start()

    assert hooks.post(*delivery) == 200
    [run] = runs()
    assert store.holds(test.pawl_ok('-o', 'json', 'wf', 'result', run['run']).json)


def test_the_step_of_a_killed_connector_transfers_its_file_again(test: Any) -> None:
    store, relay = Store(test), MailServer()
    stub = Stub({'/out': raw(CONTENT, 'application/pdf'), '/in': lambda _: (200, {}, {})})
    test.defer(relay.close)
    test.defer(stub.close)
    resources = test.write('resources.yaml', json.dumps({'mail': {'out': {
        'url': relay.listen('smtp', None), 'from': 'a@example.com', 'tls': False}}}))
    words = test.words('connect', 'http', 'shell', '--allow', '127.0.0.1', '--resources', resources)
    test.environment['TMPDIR'] = test.directory
    connectors = [test.spawn('connector', words)]

    def interrupted(name: str, failpoint: str, task: Any, given: Any = None) -> Any:
        """Returns the result of a task whose first connector dies."""
        before = set(store.files())
        deploy(test, name, only=task)
        test.failpoints.exit_at(failpoint)
        test.pawl_ok('wf', 'start', name, '--id', name, '-i', json.dumps(given))
        assert connectors[-1].wait() == -signal.SIGKILL
        assert set(store.files()) == before

        connectors.append(test.spawn(f'connector-{name}', words))
        return test.pawl_ok('-o', 'json', 'wf', 'result', name).json

    file = interrupted('fetch', WRITING, connector.http('get', stub.at('/out'), output='file'))
    assert store.holds(file)

    # The declared length shows the service that the first request is incomplete.
    interrupted('send', READING, connector.http('put', stub.at('/in'), file='${ . }'), file)
    assert {asked.headers['content-length'] for asked in stub.of('/in')} == {str(len(CONTENT))}
    assert sum(asked.raw == CONTENT for asked in stub.of('/in')) == 1

    small = CONTENT[:300_000]
    mail = {'to': 'b@example.com', 'subject': 'Scan', 'text': 'Hello', 'attachments': ['${ . }']}
    interrupted('mail', READING, {'call': 'mail.out', 'with': mail,
                                  'metadata': {'pawl': {'atMostOnce': False}}}, store.put(small))
    [(_, message)] = relay.take()
    assert [part.get_payload(decode=True) for part in message.iter_attachments()] == [small]

    script = {'run': {'shell': {'command': 'cat a >> b'}, 'inputs': {'a': '${ . }'},
                      'outputs': ['b']},
              'metadata': {'pawl': {'atMostOnce': False}}}
    for name, failpoint in (('input', READING), ('output', WRITING)):
        assert store.holds(interrupted(name, failpoint, script, file)['files']['b'])


def test_a_killed_command_can_be_repeated(test: Any) -> None:
    store = Store(test)
    local = Path(test.path('local'))
    local.write_bytes(CONTENT)
    test.pawl_killed_at(WRITING, 'file', 'put', local)
    assert store.files() == []

    key = store.put(CONTENT)['$file']
    local.write_bytes(b'earlier')
    test.pawl_killed_at(READING, 'file', 'get', key, local)
    assert local.read_bytes() == b'earlier'
    assert list(local.parent.glob('.pawl-part-*')) == []

    backup = Path(test.path('backup'))
    test.pawl_killed_at('backup-file-drafted', 'backup', 'create', backup)
    assert not backup.exists()
    test.pawl_ok('backup', 'create', backup)

    data = Path(test.path('restored'))
    del test.environment['PAWL_FILES']  # whose store already has the file
    restore = ('backup', 'restore', backup, '--data', data, '--once')
    test.pawl_killed_at('backup-file-drafted', *restore)
    test.pawl_ok(*restore)
    assert (data / 'files' / key).read_bytes() == CONTENT


def start_sweep(store: Store) -> tuple[Any, str]:
    """Starts a keeper a day after the last sweep, and returns it with the note that it finds."""
    test, now, earlier = store.test, int(time.time()), ''
    if store.note.exists() and store.note.read_text():
        head, _, suspects = store.note.read_text().partition('\n')
        earlier = f'{head.split()[0]} {now - 30 * DAY_S} {now - DAY_S - 1}\n{suspects}'
    store.note.write_text(earlier)
    for path in store.files():
        os.utime(path, (now - 9 * DAY_S,) * 2)

    words = [f'{test.pawl_path}-connect', 'keep-files', '--listen', test.unused_address()]
    return test.spawn(f'keeper-{len(test.programs)}', words), earlier


def sweep(store: Store) -> None:
    keeper, earlier = start_sweep(store)
    wait_until('the sweep', lambda: store.note.read_text() != earlier)
    keeper.kill()


def pause_wait(test: Any, failpoint: str) -> None:
    wait_until(failpoint, lambda: test.failpoints.is_reached(failpoint))


def test_a_definition_keeps_its_file(test: Any) -> None:
    store = Store(test)
    terms = store.put(b'terms')
    store.put(b'unused')

    # The definition is on the second page of the list.
    for number in range(50):
        deploy(test, f'other-{number}', only={'wait': 'PT1S'})
    deploy(test, 'welcome', only={'set': {'attachment': terms}})

    sweep(store)
    sweep(store)
    assert store.files() == [store.root / terms['$file']]


def test_a_mention_in_another_namespace_keeps_a_file(test: Any) -> None:
    store = Store(test)
    contents = (b'input', b'constant', b'late', b'unused')
    given, constant, late, _ = files = [store.put(content) for content in contents]
    test.pawl_ok('-n', 'sales', 'file', 'put', test.write('own', 'swept at the same time'))
    deploy(test, 'hold', 'sales', only={'wait': 'P1D'})
    deploy(test, 'welcome', 'legal', only={'set': {'attachment': constant}})
    test.pawl_ok('-n', 'sales', 'wf', 'start', 'hold', '-i', json.dumps(given))
    sweep(store)

    test.failpoints.pause_at(LISTED)
    _, earlier = start_sweep(store)
    pause_wait(test, LISTED)
    test.pawl_ok('-n', 'sales', 'wf', 'start', 'hold', '-i', json.dumps(late))
    test.failpoints.resume(LISTED)

    wait_until('the sweep', lambda: store.note.read_text() != earlier)
    assert list(map(store.holds, files, contents, strict=True)) == [True, True, True, False]


def test_an_event_that_is_published_during_the_last_sweep_keeps_its_file(test: Any) -> None:
    store = Store(test)
    scan = store.put(b'scan')
    sweep(store)

    test.failpoints.pause_at(LISTED)
    _, earlier = start_sweep(store)
    pause_wait(test, LISTED)
    test.pawl_ok('event', 'publish', 'scanned', '--data', json.dumps(scan))
    test.failpoints.resume(LISTED)

    wait_until('the sweep', lambda: store.note.read_text() != earlier)
    assert store.holds(scan, b'scan')


def test_kept_events_keep_only_the_files_that_they_mention(test: Any) -> None:
    store = Store(test)
    scans = [store.put(b'scan %d' % number) for number in range(11)]
    store.put(b'unused')

    # The padding spreads the events over three pages, which end within namespaces.
    for number, scan in enumerate(scans):
        data = {'link': f'https://pawl.example/{scan["$file"]}', 'padding': 'x' * 60_000}
        namespace = ('default', 'a-1', 'other')[number % 3]
        test.pawl_ok('-n', namespace, 'event', 'publish', 'scanned', '--data', json.dumps(data))

    sweep(store)
    sweep(store)
    assert set(store.files()) == {store.root / scan['$file'] for scan in scans}


def test_a_fork_during_a_sweep_keeps_the_files_that_it_inherits(test: Any) -> None:
    store = Store(test)
    contents = (b'input', b'small', b'large', b'unused')
    given, small, large, _ = files = [store.put(content) for content in contents]

    # A large result is stored apart from its history event.
    stub = Stub({'/small': lambda _: (200, {}, small),
                 '/large': lambda _: (200, {}, ['x' * 100_000, large])})
    test.defer(stub.close)
    worker = test.spawn('connector', test.words('connect', 'http', '--allow', '127.0.0.1'))
    deploy(test, 'hold', small=connector.http('get', stub.at('/small')),
           large=connector.http('get', stub.at('/large')), hold={'wait': 'P1D'})
    test.pawl_ok('wf', 'start', 'hold', '--id', 'one', '-i', json.dumps(given))
    wait_until('the wait', lambda: test.pawl_ok('-o', 'json', 'wf', 'show', 'one').json['dueAt'])
    worker.kill()

    def replace_listed_run() -> None:
        pause_wait(test, LISTED)
        source = test.pawl_ok('-o', 'json', 'wf', 'terminate', 'one').json['run']
        test.pawl_ok('wf', 'fork', 'one', '--from', 'hold')
        test.pawl_ok('wf', 'delete', source)

    # Two passes of two sweeps in a row list a run that is gone when they read it.
    for is_first in (True, False):
        test.failpoints.pause_at(LISTED)
        test.failpoints.pause_at(PASSED)
        keeper, earlier = start_sweep(store)
        replace_listed_run()
        test.failpoints.resume(LISTED)

        pause_wait(test, PASSED)
        test.failpoints.pause_at(LISTED)
        test.failpoints.resume(PASSED)
        replace_listed_run()
        test.failpoints.resume(LISTED)
        wait_until('the sweep', lambda earlier=earlier: store.note.read_text() != earlier)
        keeper.kill()

        assert list(map(store.holds, files, contents, strict=True)) == [True, True, True, is_first]


def test_a_search_for_mentions_reads_runs_in_batches(test: Any) -> None:
    store = Store(test)
    store.node.stop()
    store.node.more += ['--log-reads', '--log-format=json']
    store.node.start()
    files = [store.put(b'%d' % number) for number in range(2)]
    deploy(test, 'hold', hold={'wait': 'P1D'})
    inputs = [files[0], *range(2 * BATCH_RUNS)]  # the oldest run is in the last batch
    for given in inputs:
        test.pawl_ok('wf', 'start', 'hold', '-i', json.dumps(given))

    def histories_read() -> int:
        lines = [line for line in store.node.log().splitlines() if '"payloads read"' in line]
        return [json.loads(line)['operation'] for line in lines].count('history')

    test.failpoints.pause_at(REQUESTED)
    deletion = test.spawn('deletion', test.words('file', 'rm', files[1]['$file']))
    wait_until('a whole batch before its first answer', lambda: histories_read() == BATCH_RUNS)
    wait_until('the pause', lambda: test.failpoints.is_reached(REQUESTED))
    test.failpoints.resume(REQUESTED)
    assert deletion.wait() == 0
    wait_until('one read of each run', lambda: histories_read() == len(inputs))

    assert test.pawl('file', 'rm', files[0]['$file']).code != 0
    assert [store.holds(file, b'%d' % at) for at, file in enumerate(files)] == [True, False]


def test_a_killed_sweep_does_not_count(test: Any) -> None:
    store = Store(test)
    store.put(b'unused')

    for left_count in (1, 0):
        test.failpoints.exit_at(LISTED)
        keeper, earlier = start_sweep(store)
        assert keeper.wait() == -signal.SIGKILL
        assert (store.note.read_text(), len(store.files())) == (earlier, 1)

        sweep(store)
        assert len(store.files()) == left_count


def test_a_sweep_and_a_download_outlast_a_killed_node(test: Any) -> None:
    store = Store(test)
    held = store.put(b'held')
    store.put(b'unused')
    sweep(store)

    stub = Stub({'/out': raw(CONTENT, 'application/pdf')})
    test.defer(stub.close)
    test.failpoints.pause_at(WRITING)
    test.spawn('connector', test.words('connect', 'http', '--allow', '127.0.0.1'))
    deploy(test, 'fetch', only=connector.http('get', stub.at('/out'), output='file'))
    test.pawl_ok('wf', 'start', 'fetch', '--id', 'one', '-i', json.dumps(held))
    pause_wait(test, WRITING)

    test.failpoints.pause_at(LISTED)
    keeper, earlier = start_sweep(store)
    pause_wait(test, LISTED)
    store.node.kill()
    test.failpoints.resume(LISTED)
    test.failpoints.resume(WRITING)
    store.node.start()

    assert store.holds(test.pawl_ok('-o', 'json', 'wf', 'result', 'one').json)
    wait_until('the sweep',
               lambda: store.note.read_text() != earlier or 'has failed' in keeper.log())
    assert store.holds(held, b'held')
