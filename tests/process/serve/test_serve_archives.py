"""Under pawl serve, every finished run is in the cluster or in the archive."""
import json
import os
import signal
import subprocess
import threading
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest

from cluster import wait_until
from hung_mount import cover, hang, own_mounts
from machines import Machine, Site


class Shop:
    def __init__(self, test: Any, count: int = 1, **settings: Any) -> None:
        self.test, self.folder = test, Path(test.path('archive'))
        self.folder.mkdir()
        self.rules = {'archiveAfter': '1s', 'retention': '10s', 'connect': False}
        self.site = Site(test, count, archive={'to': str(self.folder), 'every': '1s'},
                         namespaces={'shop': self.rules}, **settings)
        self.machine = self.site.machines[0]

    def open(self) -> Shop:
        self.site.start()
        self.machine.deploy('shop', 'order', {'set': {'done': True}})
        return self

    def pawl(self, *words: Any) -> Any:
        return self.machine.pawl('-n', 'shop', *words)

    def finish(self, name: str, value: Any = None) -> None:
        self.pawl('wf', 'start', 'order', '--id', name, '-i', json.dumps(value), '--wait')

    def put(self, text: str, namespace: str = 'shop') -> Any:
        return self.machine.pawl('-n', namespace, 'file', 'put', self.test.write('upload', text))

    def stored(self, *query: str) -> set[str]:
        page = self.pawl('wf', 'ls', *query, '--limit', 1000)
        return {run['workflowId'] for run in page['workflows']}

    def archived(self) -> set[str]:
        lines = [json.loads(line) for path in self.folder.glob('shop/2*.zst')
                 for line in subprocess.check_output(['zstdcat', path]).splitlines()]
        return {line['workflow']['workflowId'] for line in lines if line['isWhole']}

    def wait_stored(self, *names: str) -> None:
        wait_until(f'only {names} to stay', lambda: self.stored() == set(names))

    def wait_alert(self) -> None:
        wait_until('the input of the alert', lambda: any(
            'pawl_part_ready{part="archive/shop"} 0' in machine.request('monitor', '/metrics')[1]
            for machine in self.site.machines))


def test_runs_are_archived_with_their_files_and_the_audit_log(test: Any) -> None:
    shop = Shop(test).open()
    shop.finish('foreign', {'$file': 'shop/' + '0' * 64})
    shop.wait_stored()
    shop.machine.wait_log('is archived without the file')

    invoice, label, scan = shop.put('invoice'), shop.put('label', 'post'), shop.put('scan')
    [original] = shop.machine.data.rglob(scan['$file'])
    original.chmod(0o600)
    original.write_text('scam')
    shop.finish('corrupt', scan)
    shop.finish('intact', [invoice, {'label': label}])
    shop.wait_stored('corrupt')
    shop.wait_alert()
    shop.machine.wait_log('do not match its reference')
    original.write_text('scan')
    shop.wait_stored()
    shop.machine.wait_ready()

    wait_until('the audit log', lambda: sum(
        json.loads(line).get('count', 0) for day in shop.folder.glob('_audit/*.jsonl')
        for line in day.read_text().splitlines() if 'workflows-archived' in line) == 3)
    assert shop.pawl('retention', 'ls')['suspended'] == ['shop']
    shop.machine.pawl('-n', 'post', 'retention', 'suspend')
    del shop.rules['archiveAfter']
    shop.site.write()
    shop.machine.reload()
    shop.machine.wait_log('shop is no longer archived, and its retention stays suspended')
    assert shop.machine.pawl('retention', 'ls')['suspended'] == ['post', 'shop']
    del shop.rules['retention']
    shop.site.write()
    shop.machine.reload()
    shop.machine.wait_log('shop is no longer archived, so its finished workflows stay')
    assert shop.machine.pawl('retention', 'ls')['rules'] == []
    assert shop.machine.pawl('retention', 'ls')['suspended'] == ['post']

    shop.machine.stop()
    shown = test.pawl_ok('wf', 'show', 'corrupt', '-n', 'shop', '--archive', shop.folder,
                         '-o', 'json')
    assert shown.json['input'] == scan
    assert [(shop.folder / 'shop/files' / file['$file']).read_text()
            for file in (invoice, label, scan)] == ['invoice', 'label', 'scan']


def bucket_start(test: Any) -> str:
    """Serves small objects as S3 does, but lists none."""
    objects: dict[str, bytes] = {}

    def answer(request: BaseHTTPRequestHandler) -> None:
        if request.command == 'PUT':
            objects[request.path] = request.rfile.read(int(request.headers['Content-Length']))
        body = b'<ListBucketResult/>' if '?' in request.path else objects.get(request.path)
        request.send_response(404 if body is None else 206 if 'Range' in request.headers else 200)
        request.send_header('Content-Length', str(len(body or b'')))
        request.end_headers()
        if body and request.command != 'HEAD':
            request.wfile.write(body)

    methods = {f'do_{method}': answer for method in ('GET', 'HEAD', 'PUT', 'DELETE')}
    server = ThreadingHTTPServer(('127.0.0.1', 0), type('S3', (BaseHTTPRequestHandler,), methods))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    test.defer(server.server_close)
    test.defer(server.shutdown)
    return f'http://127.0.0.1:{server.server_port}/bucket'


def test_the_files_of_a_bucket_are_archived(test: Any) -> None:
    test.environment['S3_ID'] = 'writer'
    shop = Shop(test, files={'s3': {
        'url': bucket_start(test), 'region': 'eu-west-1', 'accessKeyId': {'env': 'S3_ID'},
        'secretAccessKey': {'file': test.write('s3.key', 'secret')}}}).open()

    file = shop.put('invoice')
    shop.finish('paid', file)
    shop.wait_stored()
    assert (shop.folder / 'shop/files' / file['$file']).read_text() == 'invoice'


def test_runs_stay_while_the_storage_hangs_or_is_unmounted(test: Any) -> None:
    own_mounts()
    shop = Shop(test)
    unmount = cover(test, shop.folder, 'tmpfs')
    shop.open().finish('first')
    shop.wait_stored()

    release = hang(test, shop.folder)
    shop.wait_alert()
    shop.finish('second')
    assert shop.stored() == {'second'}
    release()
    shop.wait_stored()
    assert shop.archived() == {'first', 'second'}

    unmount()
    shop.machine.wait_log('no longer mounted')
    shop.wait_alert()
    shop.finish('third')
    wait_until('it to be overdue', lambda: shop.stored('@finishedAt < 3s ago') == {'third'})


def test_a_run_stays_while_its_file_store_is_missing(test: Any) -> None:
    """An empty mount point must not look like a store that has lost the file."""
    store, away = Path(test.path('store')), Path(test.path('away'))
    store.mkdir()
    away.mkdir()
    shop = Shop(test, files={'directory': str(store)}).open()
    file = shop.put('invoice')
    for entry in list(store.iterdir()):
        entry.rename(away / entry.name)

    shop.finish('paid', file)
    shop.machine.wait_log('1 run(s) stay in the cluster')
    assert shop.stored() == {'paid'}

    for entry in list(away.iterdir()):
        entry.rename(store / entry.name)
    shop.wait_stored()
    assert (shop.folder / 'shop/files' / file['$file']).read_text() == 'invoice'


def archiver_kill(shop: Shop) -> Machine:
    """Kills the machine that archives, as soon as it has started a file."""
    def find() -> Machine | None:
        return next((machine for machine in shop.site.machines
                     if machine.pawl('node', 'status')['role'] == 'leader'), None)

    leader: Machine = wait_until('a leader', find)
    before = set(shop.folder.glob('shop/*.*'))
    wait_until('a new file',
               lambda: set(shop.folder.glob('shop/*.*')) - before or not shop.stored())
    for pid in filter(None, [leader.program.pid, *leader.pids().values()]):
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    leader.program.wait()
    return leader


@pytest.mark.slow
def test_no_run_is_lost_to_a_full_disk_or_killed_machines(test: Any) -> None:
    own_mounts()
    store = Path(test.path('store'))
    store.mkdir()
    shop = Shop(test, 3, files={'directory': str(store)})
    cover(test, shop.folder, 'tmpfs', 'size=2m')
    shop.open()
    files: dict[str, Any] = {}

    for turn in range(2):
        ballast = shop.folder / 'ballast'
        with pytest.raises(OSError, match='No space'):
            ballast.write_bytes(bytes(4 << 20))
        names = [f'{turn}-{number}' for number in range(20)]
        for number, name in enumerate(names):
            files[name] = shop.put(name) if number % 2 else None
            shop.finish(name, files[name])
        shop.wait_alert()
        if turn == 0:
            wait_until('the retention period', lambda: shop.stored('@finishedAt < 12s ago'))
        assert shop.stored() | shop.archived() == set(files)

        ballast.unlink()
        killed = archiver_kill(shop)
        shop.machine = next(other for other in shop.site.machines if other is not killed)
        files[f'late-{turn}'] = None
        shop.finish(f'late-{turn}')
        shop.wait_stored()
        assert shop.archived() == set(files)
        killed.start().wait_ready()

    for name, file in files.items():
        assert not file or (shop.folder / 'shop/files' / file['$file']).read_text() == name
