"""A bucket that fails, and programs that die while they use one."""
import http.server
import json
import threading
import time
import urllib.parse
from pathlib import Path
from typing import Any

import connector
from aws import authorization
from cluster import wait_until
from machines import Site

CONTENT = bytes(range(256)) * (3 << 12)
DAY_S = 86400
NOTE = 'default/.sweep'


class Bucket(http.server.ThreadingHTTPServer):
    """As much of S3 as the store uses. Every object is years old."""

    request_queue_size = 128

    def __init__(self, test: Any, **limits: int) -> None:
        super().__init__(('127.0.0.1', 0), Handler)
        self.objects: dict[str, bytes] = {}
        self.failing: set[str] = set()  # the methods that get 503
        self.hiccups: dict[str, list[int]] = {}  # the next statuses, by method; 0 hangs up
        self.listings = 0
        self.cuts_downloads = False
        self.is_hung = False
        self.unanswered: list[str] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()
        test.defer(self.shutdown)

        self.drafts = Path(test.path('drafts'))
        self.drafts.mkdir()
        test.environment['PAWL_FILES'] = json.dumps({'directory': str(self.drafts), 's3': {
            'url': f'http://127.0.0.1:{self.server_port}', 'region': 'local',
            'accessKeyId': 'writer', 'secretAccessKey': 'secret'}, **limits})

    def files(self) -> list[str]:
        return [key for key in list(self.objects) if '.' not in key]

    def listing(self, prefix: str) -> bytes:
        entries = ''.join(
            f'<Contents><Key>{key}</Key><Size>{len(content)}</Size>'
            '<LastModified>2020-01-01T00:00:00Z</LastModified></Contents>'
            for key, content in sorted(self.objects.items()) if key.startswith(prefix))
        return f'<ListBucketResult><Name>b</Name>{entries}</ListBucketResult>'.encode()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    server: Bucket

    def perform(self, body: bytes) -> tuple[int, bytes]:
        bucket = self.server
        key, _, query = self.path[1:].partition('?')
        headers = {name.lower(): value for name, value in self.headers.items()}
        request = [self.command, f'/{key}', '&'.join(sorted(query.split('&')))]
        if headers['authorization'] != authorization(request, headers, body, 'local/s3',
                                                     ('writer', 'secret')):
            return 403, b'<Error><Code>SignatureDoesNotMatch</Code></Error>'
        if self.command in bucket.failing:
            return 503, b'<Error><Code>SlowDown</Code></Error>'
        if bucket.hiccups.get(self.command):
            return bucket.hiccups[self.command].pop(0), b''
        if not key:
            bucket.listings += 1
            return 200, bucket.listing(dict(urllib.parse.parse_qsl(query)).get('prefix', ''))

        if self.command == 'PUT':
            bucket.objects[key] = body
            return 200, b''
        if self.command == 'DELETE':
            del bucket.objects[key]
            return 200, b''

        # The store's first range covers any object of these cases.
        return (200, bucket.objects[key]) if key in bucket.objects else (404, b'')

    def answer(self) -> None:
        if self.server.is_hung:
            self.server.unanswered.append(self.path)
            self.rfile.read()  # until the client gives up
            return

        status, body = self.perform(self.rfile.read(int(self.headers.get('Content-Length', 0))))
        if status == 0:
            self.close_connection = True
            return

        self.send_response(status)
        self.send_header('Content-Length', str(len(body)))
        self.send_header('Last-Modified', 'Wed, 01 Jan 2020 00:00:00 GMT')
        self.send_header('Connection', 'close')
        self.end_headers()

        is_cut = self.server.cuts_downloads and body == CONTENT
        if self.command != 'HEAD':
            self.wfile.write(body[:1000] if is_cut else body)

    do_GET = do_HEAD = do_PUT = do_DELETE = answer  # noqa: N815

    def log_message(self, *_: Any) -> None:
        pass


def test_an_interrupted_transfer_leaves_nothing(test: Any) -> None:
    test.cluster(1).form()
    bucket = Bucket(test)
    source, copy = Path(test.path('source')), Path(test.path('copy'))
    source.write_bytes(CONTENT)

    test.pawl_killed_at('file-partly-written', 'file', 'put', source)
    bucket.failing = {'PUT'}
    assert 'SlowDown' in test.pawl('file', 'put', source).err
    assert (bucket.files(), list(bucket.drafts.iterdir())) == ([], [])

    bucket.failing = set()
    key = test.pawl_ok('file', 'put', source).json['$file']
    bucket.cuts_downloads = True
    assert test.pawl('file', 'get', key, copy).code == 5
    assert not copy.exists()

    bucket.cuts_downloads = False
    test.pawl_ok('file', 'get', key, copy)
    assert copy.read_bytes() == CONTENT


def test_only_a_temporary_failure_is_retried(test: Any) -> None:
    bucket = Bucket(test)
    test.pawl_ok('file', 'put', test.write('first', 'creates the notes'))

    bucket.hiccups = {'PUT': [503, 0, 429, 500]}
    key = test.pawl_ok('file', 'put', test.write('scan', 'a scan')).json['$file']
    bucket.hiccups = {'HEAD': [503], 'GET': [0], 'DELETE': [503]}
    assert test.pawl_ok('file', 'get', key, '-').out == 'a scan'
    test.pawl_ok('file', 'rm', '--force', key)
    assert key not in bucket.objects and not any(bucket.hiccups.values())

    bucket.hiccups = {'PUT': [403]}
    assert 'with 403' in test.pawl('file', 'put', test.path('scan')).err


def test_a_failing_bucket_neither_sends_nor_repeats_a_post(test: Any) -> None:
    bucket = Bucket(test)
    shop = connector.Shop(test, {'/render': lambda _: (200, {}, 'an invoice')},
                          '--allow', '127.0.0.1')
    test.defer(shop.stub.close)
    file = test.pawl_ok('file', 'put', test.write('order', 'an order')).json

    def post(**arguments: Any) -> None:
        retry = {'delay': 'PT0.01S', 'limit': {'attempt': {'count': 2}}}
        task = connector.http('post', shop.stub.at('/render'), **arguments)
        retried = {'try': [{'render': task}], 'catch': {'retry': retry}}
        error = shop.error(connector.only(retried), file)
        assert '503' in error['detail']

    bucket.failing = {'GET', 'HEAD', 'PUT'}
    post(file='${ . }')
    post(output='file')
    assert shop.stub.asked == []

    bucket.failing = {'PUT'}
    post(output='file')
    assert len(shop.stub.asked) == 1


def test_a_hung_bucket_gets_one_request_at_a_time(test: Any) -> None:
    bucket = Bucket(test)
    shop = connector.Shop(test, {'/': lambda _: (200, {}, {})}, '--allow', '127.0.0.1')
    test.defer(shop.stub.close)
    file = test.pawl_ok('file', 'put', test.write('order', 'an order')).json
    send = connector.only(connector.http('post', shop.stub.at('/'), file='${ . }'))
    caught = {'try': send, 'catch': {'do': [{'note': {'set': {'sent': False}}}]}}
    burst = connector.only({'fork': {'branches': [{f'b{at}': caught} for at in range(70)]}})

    bucket.is_hung = True
    assert 'file store' in shop.error(send, file)['detail']
    shop.result(burst, file)
    assert set(bucket.unanswered[1:]) == {'/.probe'} and shop.stub.asked == []
    assert len(bucket.unanswered) < 70

    bucket.is_hung = False
    shop.result(send, file)
    shop.result(burst, file)
    assert len(shop.stub.asked) == 71


def test_only_a_full_or_unknown_namespace_is_listed_for_an_upload(test: Any) -> None:
    bucket = Bucket(test, maxNamespaceBytes=2003 * 4096)
    bucket.objects |= {f'default/{number:064x}': b'old' for number in range(2000)}

    def put(text: str) -> tuple[int, int]:
        bucket.listings = 0
        return test.pawl('file', 'put', test.write('upload', text)).code, bucket.listings
    assert [put(text) for text in 'abcd'] == [(0, 1), (0, 0), (0, 0), (9, 1)]

    test.pawl_ok('file', 'rm', '--force', bucket.files()[0])
    assert put('d') == (0, 1)

    for note in (b'', b'0 1\n', b'0', b'0' * 1000):  # damaged or outdated
        bucket.objects['default/.usage'] = note
        assert put('e') == (9, 1)


def test_a_sweep_deletes_nothing_whose_age_it_cannot_confirm(test: Any) -> None:
    test.cluster(1).form()
    bucket = Bucket(test)
    key = test.pawl_ok('file', 'put', test.write('unused', 'unused')).json['$file']

    def start_keeper() -> Any:
        words = [f'{test.pawl_path}-connect', 'keep-files', '--listen', test.unused_address()]
        return test.spawn(f'keeper-{len(test.programs)}', words)

    keeper = start_keeper()
    cluster, _, _, suspect = wait_until('the first sweep', lambda: bucket.objects.get(NOTE)).split()
    keeper.kill()
    earlier = int(time.time()) - 9 * DAY_S
    bucket.objects[NOTE] = b'%b %d %d\n%b\n' % (cluster, earlier, earlier, suspect)

    test.failpoints.pause_at('sweep-runs-listed')
    keeper = start_keeper()
    wait_until('the list of runs', lambda: test.failpoints.is_reached('sweep-runs-listed'))
    bucket.failing = {'HEAD'}
    test.failpoints.resume('sweep-runs-listed')
    wait_until('the failure', lambda: 'has failed' in keeper.log())
    keeper.kill()
    assert bucket.files() == [key]

    bucket.failing = set()
    start_keeper()
    wait_until('the deletion', lambda: not bucket.files())


def test_a_staging_copy_cannot_change_the_bucket_of_its_original(test: Any) -> None:
    bucket, backup = Bucket(test), test.path('monday.pawl')
    s3 = {**json.loads(test.environment.pop('PAWL_FILES'))['s3'],
          'accessKeyId': {'file': test.write('s3.id', 'writer')},
          'secretAccessKey': {'file': test.write('s3.key', 'secret')}}
    site = Site(test, files={'s3': s3})
    [machine] = site.start()
    invoice = machine.pawl('file', 'put', test.write('upload', 'invoice'))['$file']
    machine.pawl('backup', 'create', backup)
    machine.stop()
    before = dict(bucket.objects)

    machine.data = Path(test.path('staging'))
    test.pawl_ok('backup', 'restore', backup, '--copy', '--data', machine.data,
                 '--config', site.file)
    machine.start()
    wait_until('the rejection',
               lambda: 'is not the file store' in str(machine.parts().get('files')))
    for words in (('rm', invoice), ('put', test.write('upload', 'test'))):
        outcome = test.pawl('--connection', machine.data / 'pawl.sock', 'file', *words)
        assert 'is not the file store' in outcome.err
    machine.stop()
    assert bucket.objects == before

    s3['prefix'] = 'staging'
    site.write()
    own = machine.start().wait_ready().pawl('file', 'put', test.write('upload', 'test'))['$file']
    assert bucket.objects[f'staging/{own}'] == b'test'
