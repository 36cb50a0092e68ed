"""Uploads and downloads, their limits, and who reaches which file."""
import hashlib
import json
import os
from pathlib import Path

from cluster import wait_until
from contract import Api
from gateway import Gateway, token_of

MIB = 1 << 20
FILES = '/v1/namespaces/shop/files'
CLAIM = '''document:
  { dsl: '1.0.3', namespace: shop, name: claim, version: '1.0.0',
    metadata: { pawl: { request: { outcome: [ receipts, note ] } } } }
input: { schema: { document: { properties: { receipts: {}, note: {}, hidden: {} } } } }
do:
  - check:
      if: .note == "check"
      call: pawl.human
      with: { title: Check, users: [ eve ], show: { receipts: '${ .receipts }' } }
'''
PARSE = '''document: { dsl: '1.0.3', namespace: shop, name: parse, version: '1.0.0' }
do: [ { parse: { set: '${ fromjson }' } } ]
'''


def start(test, *options, **settings):
    store = Path(test.path('store'))
    store.mkdir()
    test.cluster(1).form()
    variable = json.dumps({'directory': str(store), **settings})
    return Api(Gateway(test, *options, environment={'PAWL_FILES': variable}).start()), store


def id_of(reference):
    return reference['$file'].partition('/')[2]


def entries(store):
    notes = {'.key', '.usage', '.records-erasures'}
    return sorted({path.name for path in store.glob('shop/*')} - notes)


def begin_upload(gateway, length, data=b''):
    connection = gateway.socket()
    connection.sendall(f'POST {FILES} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {length}\r\n'
                       f'Authorization: Bearer {gateway.token}\r\n\r\n'.encode() + data)
    return connection


def test_a_file_returns_unchanged_and_only_as_an_attachment(test):
    api, store = start(test)
    for content in (b'', b'<script>alert(1)</script>', os.urandom(9 * MIB + 1)):
        sent = {'name': '../März "1".html', 'headers': {'Content-Type': 'text/html'}}
        reference = api.uploadFile(body=content, **sent, status=201)
        assert reference == {'$file': reference['$file'], 'name': 'März "1".html',
                             'type': 'text/html', 'size': len(content),
                             'sha256': hashlib.sha256(content).hexdigest()}
        assert api.uploadFile(body=iter([content[:7], content[7:]]), **sent) == reference
        got = api.request('downloadFile', fileId=id_of(reference), name=reference['name'])
        assert (got.status, got.body == content) == (200, True)
        assert got.headers['Content-Type'] == 'application/octet-stream'
        assert got.headers['Content-Disposition'] == (
            'attachment; filename="M__rz _1_.html"; filename*=UTF-8\'\'M%C3%A4rz%20%221%22.html')
    assert len(entries(store)) == 3

    head = api.gateway.request('HEAD', f'{FILES}/{id_of(reference)}')
    assert (head.headers['Content-Length'], head.body) == (str(len(content)), b'')
    api.downloadFile(fileId=id_of(reference), namespace='other', status=404)
    api.deleteFile(fileId=id_of(reference), status=204)
    api.downloadFile(fileId=id_of(reference), status=404)
    api.deleteFile(fileId=id_of(reference), status=404)
    for headers in ({'Content-Type': 'multipart/form-data; boundary=x'},
                    {'Content-Encoding': 'gzip'}):
        api.uploadFile(body=b'x', headers=headers, status=415)

    # Neither other bytes nor a link that a script has left pass for the file.
    small, large = (store / api.uploadFile(body=data)['$file'] for data in (b'abc', content))
    small.write_bytes(b'abd')
    assert api.downloadFile(fileId=small.name, status=500)['code'] == 'CORRUPT'
    small.unlink()
    small.symlink_to(test.write('secret', 'abc'))
    api.downloadFile(fileId=small.name, status=404)
    large.write_bytes(bytes([content[0] ^ 1]) + content[1:])
    connection = api.gateway.socket()
    connection.sendall(f'GET {FILES}/{large.name} HTTP/1.0\r\n'
                       f'Authorization: Bearer {api.gateway.token}\r\n\r\n'.encode())
    received = connection.makefile('rb').read().partition(b'\r\n\r\n')[2]
    assert MIB < len(received) < len(content)
    assert api.gateway.stop() == 0


def test_a_reference_inside_a_large_value_keeps_its_file(test):
    api, _ = start(test)
    listed, unlisted = (api.uploadFile(body=content) for content in (b'listed', b'unlisted'))
    api.deploy(CLAIM)
    api.start('claim', 'large', {'receipts': ['x' * MIB, listed, 'y' * MIB]})
    api.deleteFile(fileId=id_of(listed), status=409)
    api.deleteFile(fileId=id_of(unlisted), status=204)
    api.getWorkflowResult(workflowId='large', headers={'Prefer': 'wait=60'})
    assert api.deleteWorkflow(workflowId='large', dryRun=True)['files'] == [listed['$file']]


def test_a_search_for_references_downloads_a_shared_large_value_once(test):
    store, cluster = Path(test.path('store')), test.cluster(1)
    store.mkdir()
    [node] = cluster.nodes
    node.more += ['--log-reads', '--log-format=json']
    cluster.form()
    environment = {'PAWL_FILES': json.dumps({'directory': str(store)})}
    api = Api(Gateway(test, environment=environment).start())
    listed, unlisted = (api.uploadFile(body=content) for content in (b'listed', b'unlisted'))
    value = {'receipts': ['x' * MIB, listed]}
    api.deploy(CLAIM)
    for name in 'abc':
        run = api.start('claim', name, value)
    sweeper = token_of(test, 'sweeper', 'admin')
    token_of(test, 'eraser', 'admin')

    api.deleteFile(fileId=id_of(unlisted), status=204, token=sweeper)
    preview = test.pawl_ok('batch', 'delete', '--query', 'definition = claim', '--dry-run', '-n',
                           'shop', '--connection', test.path('eraser.pawl'))
    assert listed['$file'] in preview.out

    # The newest run is read first. It only looks as if it had the value, and must not hide it.
    summarised = api.getRun(run=run)['input']
    api.deploy(PARSE)
    assert api.getRun(run=api.start('parse', 'd', json.dumps(summarised)))['output'] == summarised
    api.deleteFile(fileId=id_of(listed), status=409)

    node.stop()
    reads = [json.loads(line) for line in node.log().splitlines() if '"payloads read"' in line]
    for name in ('sweeper', 'eraser'):
        assert len({at['run'] for at in reads
                    if (at['credential'], at['operation']) == (name, 'value')}) == 1


def test_a_rejected_or_abandoned_upload_leaves_nothing(test):
    api, store = start(test, '--read-timeout', '3s', maxFileBytes=2 * MIB,
                       maxNamespaceBytes=3 * MIB)
    answer = begin_upload(api.gateway, 1 << 40).makefile('rb').read()
    assert answer.startswith(b'HTTP/1.1 413') and b'larger than 2 MiB' in answer
    api.uploadFile(body=iter([bytes(2 * MIB), b'x']), status=413)
    assert entries(store) == []

    for end in (lambda connection: connection.close(), lambda connection: None):
        connection = begin_upload(api.gateway, 2 * MIB, bytes(MIB))
        wait_until('the draft', lambda: entries(store))
        end(connection)
        wait_until('the draft to go', lambda: not entries(store))

    kept = api.uploadFile(body=bytes(2 * MIB))
    for body in (b'x' * (MIB + 1), iter([b'x' * (MIB + 1)])):
        assert 'retention' in api.uploadFile(body=body, status=429)['detail']
    assert entries(store) == [id_of(kept)]
    api.uploadFile(body=bytes(2 * MIB), namespace='other')
    api.deleteFile(fileId=id_of(kept))
    wait_until('room', lambda: api.request('uploadFile', body=b'x' * (MIB + 1)).status == 201)

    store.rename(test.path('unmounted'))
    api.uploadFile(body=b'x', status=503)
    api.downloadFile(fileId=id_of(kept), status=503)
    assert not store.exists()


def test_a_user_reaches_only_shown_files_and_submits_only_their_own(test):
    api, _ = start(test)
    api.deploy(CLAIM)
    ada, bob, eve, worker = (token_of(test, name, can, 'shop') for name, can in (
        ('ada', 'request'), ('bob', 'request'), ('eve', 'work'), ('scanner', 'serve:scan')))
    shown, hidden = (api.uploadFile(body=text, token=ada) for text in (b'shown', b'hidden'))
    own, made = api.uploadFile(body=b'own', token=bob), api.uploadFile(body=b'made', token=worker)
    assert api.downloadFile(fileId=id_of(shown), token=worker) == b'shown'
    for token in (ada, eve):
        api.downloadFile(fileId=id_of(shown), token=token, status=403)

    def submit(token, status=200, **fields):
        return api.submitRequest({'definition': 'claim', 'input': fields}, token=token,
                                 status=status)
    request = submit(ada, receipts=[shown], hidden=hidden)['id']
    assert api.downloadRequestFile(id=request, fileId=id_of(shown), token=ada) == b'shown'
    api.downloadRequestFile(id=request, fileId=id_of(hidden), token=ada, status=404)
    api.downloadRequestFile(id=request, fileId=id_of(shown), token=bob, status=404)

    for receipts in ([shown, own, own], [own, {'deep': [made]}, own], [own, own, shown]):
        assert 'was not uploaded by "bob"' in submit(bob, 400, receipts=receipts)['detail']
    submit(bob, 413, receipts=[own] * 101)
    spelled = submit(bob, receipts=[own], note=shown['$file'])['id']
    api.downloadRequestFile(id=spelled, fileId=id_of(shown), token=bob, status=404)
    submit(api.gateway.token, receipts=[shown])  # it may read the file anyway

    submit(ada, receipts=[shown], hidden=hidden, note='check')
    task = {'taskId': api.listHumanTasks(token=eve)['tasks'][0]['id'], 'token': eve}
    assert api.downloadTaskFile(fileId=id_of(shown), **task) == b'shown'
    api.downloadTaskFile(fileId=id_of(hidden), **task, status=404)
    api.downloadTaskFile(fileId=id_of(shown), taskId=task['taskId'],
                         token=token_of(test, 'rex', 'work', 'shop'), status=404)
    api.completeHumanTask({'data': {'receipts': [hidden]}}, **task, status=400)
    signed = api.uploadFile(body=b'signed', token=eve)
    api.completeHumanTask({'data': {'receipts': [shown, signed]}}, **task)
    api.downloadTaskFile(fileId=id_of(shown), **task, status=404)


def test_the_command_uses_a_gateway_away_from_the_store(test):
    api, _ = start(test, maxFileBytes=2 * MIB)
    source, copy = Path(test.path('März.csv')), Path(test.path('copy'))
    source.write_bytes(os.urandom(2 * MIB))
    assert 'set PAWL_URL' in test.pawl('file', 'put', source).err

    test.environment.update(PAWL_URL=api.gateway.url, PAWL_TOKEN=api.gateway.token)
    text = test.pawl_ok('file', 'put', source, namespace='shop').out
    assert (json.loads(text)['name'], json.loads(text)['type']) == ('März.csv', 'text/csv')
    test.pawl_ok('file', 'get', '-', copy, stdin=text)
    assert copy.read_bytes() == source.read_bytes()
    piped = test.pawl_ok('file', 'put', '-', stdin='piped').json['$file']
    assert test.pawl_ok('file', 'get', piped, '-').out == 'piped'

    test.pawl_ok('file', 'rm', text)
    assert test.pawl('file', 'get', text, copy).code == 3
    assert copy.read_bytes() == source.read_bytes()
    source.write_bytes(bytes(20 * MIB))
    assert 'larger than 2 MiB' in test.pawl('file', 'put', source).err
