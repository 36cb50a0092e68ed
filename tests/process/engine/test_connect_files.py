"""Files in the steps of a connector: HTTP, mail, models, programs and pawl.file.*."""
import base64
import email
import email.policy
import gzip
import hashlib
import json
import random
from pathlib import Path

import model_provider
from cluster import wait_until
from connector import Shop, http, only
from machines import Site
from mail_server import MailServer
from named_services import SECRET, serve
from stub import raw

TYPES = ('http', 'shell', 'script', 'pawl.file.rows', 'pawl.file.read', 'pawl.file.write')
BYTES = random.Random(1).randbytes(300_000)
RETRY = {'retry': {'delay': 'PT0.01S', 'limit': {'attempt': {'count': 2}}}}


class Store:
    def __init__(self, test):
        self.folder = Path(test.path('files'))
        self.folder.mkdir()
        self.variable = {'PAWL_FILES': json.dumps({'directory': str(self.folder),
                                                   'maxFileBytes': 400_000})}

    def plant(self, content, name='a.bin', kind='application/octet-stream', space='default'):
        digest = hashlib.sha256(content).hexdigest()
        (self.folder / space).mkdir(exist_ok=True)
        (self.folder / space / digest).write_bytes(content)
        return {'$file': f'{space}/{digest}', 'name': name, 'type': kind, 'size': len(content),
                'sha256': digest}

    def corrupt(self):
        file = self.plant(BYTES + b'!')
        (self.folder / file['$file']).write_bytes(BYTES + b'?')
        return file

    def read(self, file):
        content = (self.folder / file['$file']).read_bytes()
        assert (file['size'], file['sha256']) == (len(content), hashlib.sha256(content).hexdigest())
        return content

    def listing(self):
        return sorted(path for path in self.folder.rglob('*')
                      if path.is_file() and path.stat().st_size > 1000)


def start(test, resources=None):
    store = Store(test)
    path = test.write('resources.yaml', json.dumps(resources or {'http': {}}))
    return Shop(test, {}, '--allow', 'private', '--resources', path, types=TYPES,
                environment={**store.variable, 'SECRET': SECRET}), store


def call(kind, **arguments):
    return only({'call': kind, 'with': arguments})


def retried(task):
    task = {'metadata': {'pawl': {'atMostOnce': False}}, **task}
    return only({'try': [{'send': task}], 'catch': RETRY})


def kind_of(error):
    return error['type'].rpartition('/')[2]


def effect_of(shop):
    """Returns that of the latest run's failed attempt."""
    history = shop.test.pawl_ok('-o', 'json', 'wf', 'history', f'd{shop.count}').json
    [event] = [event for event in history['events'] if 'effect' in event]
    return event['effect']


def parts_of(asked):
    head = f'Content-Type: {asked.headers["content-type"]}\r\n\r\n'.encode()
    return [(part.get_param('name', header='content-disposition'), part.get_filename(),
             part.get_payload(decode=True))
            for part in email.message_from_bytes(head + asked.raw,
                                                 policy=email.policy.default).iter_parts()]


def case_a_request_sends_files_only_where_the_definition_says(test):
    shop, store = start(test)
    stub, file = shop.stub, store.plant(BYTES, 'ä.pdf', 'application/pdf')
    url = stub.at('/in')
    stub.answers.update({'/in': lambda _: (200, {}, {}),
                         '/moved': lambda _: (307, {'Location': '/in'}, '')})

    shop.result(only(http('put', stub.at('/moved'), file='${ . }')), file)
    assert [(one.raw, one.headers['content-type']) for one in stub.asked] == 2 * [
        (BYTES, 'application/pdf')]
    shop.result(only(http('post', stub.at('/moved'), body={'note': 'hi'}, files={
        'scan': ['${ . }', {'name': 'empty.txt', 'text': ''}], 'raw': {'$base64': 'AP8='}})), file)
    assert parts_of(stub.asked[-1]) == [('note', None, b'hi'), ('scan', 'ä.pdf', BYTES),
                                        ('scan', 'empty.txt', b''), ('raw', 'file', b'\0\xff')]
    shop.result(only(http('post', url, body={'invoice': '${ . }'})), file)
    assert json.loads(stub.asked[-1].body) == {'invoice': file}
    shop.result(only(http('post', url, body='${ . }',
                          headers={'Content-Type': 'application/json'})), file)
    assert json.loads(stub.asked[-1].body) == file
    shop.result(only(http('post', url, body='${ . }')), {'$file': 'notes.txt'})
    assert json.loads(stub.asked[-1].body) == {'$file': 'notes.txt'}

    stub.asked.clear()
    for arguments, given, kind, text in (
            ({'body': '${ . }'}, file, 'configuration', "pass it as 'file'"),
            ({'body': {'a': '${ . }'}, 'headers': {'Content-Type': 'multipart/form-data'}}, file,
             'configuration', "move it to 'files'"),
            ({'file': '${ .mistyped }'}, file, 'configuration', 'is null'),
            ({'file': '${ . }', 'body': 'a'}, file, 'configuration', 'whole body'),
            ({'file': '${ . }'}, store.plant(b'x', space='other'), 'validation', 'namespace'),
            ({'files': {'a': '${ [., . + {"$file": ("default/" + "0" * 64)}] }'}}, file,
             'validation', '')):
        error = shop.error(only(http('post', url, **arguments)), given)
        assert (kind_of(error), text in error['detail']) == (kind, True), error
    assert stub.asked == []

    error = shop.error(only(http('put', url, file='${ . }')), store.corrupt())
    assert kind_of(error) == 'runtime', error
    assert all(len(one.raw) <= len(BYTES) for one in stub.asked)


def case_a_response_becomes_a_file(test):
    escaped = ''.join(f'\\u{ord(letter):04x}' for letter in SECRET).encode()
    other = serve(test, {'/echo': lambda asked: (200, {}, asked.headers),
                         '/escaped': raw(BYTES + escaped, 'a/b')})
    shop, store = start(test, {'api': {'crm': {'url': other.at(''), 'key': {'env': 'SECRET'}}}})
    stub = shop.stub

    def broken(_, handler):
        handler.wfile.write(b'HTTP/1.1 200 OK\r\nContent-Length: 400000\r\n\r\n' + BYTES)

    def endless(_, handler):
        handler.wfile.write(b'HTTP/1.1 201 Created\r\n\r\n' + BYTES * 2)

    stub.answers.update({
        '/a%20b.pdf': raw(BYTES, 'application/pdf'), '/empty': lambda _: (204, {}, ''),
        '/moved': lambda _: (302, {'Location': '/named'}, 'see there'),
        '/named': raw(gzip.compress(b'a,b'), 'text/csv', {
            'Content-Encoding': 'gzip',
            'Content-Disposition': "attachment; filename=x; filename*=UTF-8''K%C3%B6ln.csv"}),
        '/large': raw(BYTES * 2, 'a/b'), '/broken': broken, '/endless': endless})

    for path, name, kind, content in (('/a%20b.pdf?key=1', 'a b.pdf', 'application/pdf', BYTES),
                                      ('/moved', 'Köln.csv', 'text/csv', b'a,b'),
                                      ('/empty', 'empty', 'application/octet-stream', b'')):
        file = shop.result(only(http('get', stub.at(path), output='file')))
        assert (file['name'], file['type'], store.read(file)) == (name, kind, content)

    before = store.listing()
    error = shop.error(call('api.crm', method='get', path='/escaped', output='file', redact=True))
    assert 'not stored' in error['detail'], error
    error = shop.error(only(http('get', stub.at('/no'), output='file')))
    assert 'nothing is here' in error['detail']
    error = shop.error(retried(http('get', stub.at('/large'), output='file')))
    assert kind_of(error) == 'validation'
    shop.error(retried(http('get', stub.at('/broken'), output='file')))
    error = shop.error(retried(http('post', stub.at('/endless'), output='file')))
    assert 'accepted the call with status 201' in error['detail']
    assert effect_of(shop) == 'done'
    assert [len(stub.of(path)) for path in ('/large', '/broken', '/endless')] == [1, 3, 1]
    assert 'contains a secret' in shop.error(call('api.crm', method='get', path='/echo',
                                                  output='file'))['detail']
    assert store.listing() == before

    stub.answers.update({'/pay': lambda _: (303, {'Location': '/start'}, ''),
                         '/start': raw(b'<input type="password">', 'text/html')})
    assert kind_of(shop.error(only(http('post', stub.at('/pay'), output='file')))) == (
        'outcome-unknown')


def case_no_request_is_sent_without_a_store(test):
    shop, store = start(test)
    store.folder.rmdir()
    marker = Path(test.path('ran'))
    tasks = (http('post', shop.stub.at('/in'), output='file'),
             {'run': {'shell': {'command': f'touch {marker}'}, 'outputs': ['a']}})

    for task in tasks:
        error = shop.error(only(task))
        assert (kind_of(error), effect_of(shop)) == ('communication', 'none'), error
    assert shop.stub.asked == [] and not marker.exists()


def case_mail_and_models_take_files(test):
    server, model = MailServer(), model_provider.ModelProvider()
    test.defer(server.close)
    test.defer(model.stub.close)
    shop, store = start(test, {
        'mail': {'out': {'url': server.listen('smtp', None), 'from': 'a@example.com',
                         'tls': False}},
        'model': {'small': {'url': model.url, 'model': 'scripted'}}})
    mail = {'to': 'b@example.com', 'subject': 'Hi', 'text': 'Hello', 'html': '<p>Hello'}
    sizes = (0, 1, 56, 57, 58, 57 * 512, 57 * 512 + 1)
    files = [store.plant(BYTES[:size], f'"{size}" é.bin') for size in sizes]

    shop.result(call('mail.out', **mail, attachments='${ .files }'), {'files': [
        *files, {'name': 'a.txt', 'text': '.\né'}, {'rows': [[1, None]], 'delimiter': ';'}]})
    [(_, message)] = server.take()
    assert message.get_body(['plain']).get_content().strip() == 'Hello'
    assert message.get_body(['html']).get_content().strip() == '<p>Hello'
    assert [(part.get_filename(), part.get_payload(decode=True))
            for part in message.iter_attachments()] == [
        *((file['name'], store.read(file)) for file in files), ('a.txt', '.\né'.encode()),
        ('rows.csv', '\ufeff1;\r\n'.encode())]

    for given, text in ((store.corrupt(), 'do not match'), (None, 'is null'),
                        ([store.plant(BYTES)] * 70, 'can carry 20 MiB')):
        error = shop.error(call('mail.out', **mail, attachments='${ .files }'), {'files': given})
        assert (text in error['detail'], effect_of(shop)) == (True, 'none'), error
    assert server.take() == []

    model.script(model_provider.text('no JSON'), model_provider.text('1'))
    shop.result(call('model.small', schema={'type': 'integer'}, files='${ .files }', messages=[
        {'role': 'user', 'content': 'First'}, {'role': 'user', 'content': 'Count'}]), {'files': [
            store.plant(BYTES, 'a.png', 'image/png'), {'name': 'b.txt', 'text': '"b"'},
            store.plant(b'%PDF', 'c.pdf', 'application/pdf')]})
    assert [request['messages'][:2] for request in model.requests] == 2 * [[
        {'role': 'user', 'content': 'First'}, {'role': 'user', 'content': [
            {'type': 'text', 'text': 'Count'},
            {'type': 'image_url',
             'image_url': {'url': f'data:image/png;base64,{base64.b64encode(BYTES).decode()}'}},
            {'type': 'text', 'text': 'b.txt:\n"b"'},
            {'type': 'file',
             'file': {'filename': 'c.pdf', 'file_data': 'data:application/pdf;base64,JVBERg=='}}]}]]


def case_a_program_gets_a_folder_of_its_own(test):
    shop, store = start(test)

    def shell(command, **more):
        return {'run': {'shell': {'command': command}, **more}}

    result = shop.result([
        {'join': shell('cat a b > c.pdf; pwd; ls; echo $PAWL_FILES', outputs=['c.pdf'],
                       inputs={'a': '${ . }', 'b': {'text': 'end'}})},
        {'copy': {'run': {'script': {'language': 'python',
                                     'code': 'import os; os.rename("x", "y")'},
                          'inputs': {'x': '${ .files["c.pdf"] }'}, 'outputs': ['y'],
                          'return': 'code'},
                  'output': {'as': '{ first: $input, second: . }'}}}], store.plant(BYTES))
    folder, *names = result['first']['stdout'].split()
    assert names == ['a', 'b', 'c.pdf'] and not Path(folder).exists()
    assert result['first']['files']['c.pdf']['type'] == 'application/pdf'
    assert (result['second']['code'], store.read(result['second']['files']['y'])) == (
        0, BYTES + b'end')
    image = shop.result(only(shell('touch a.webp', outputs=['a.webp'])))['files']['a.webp']
    assert image['type'] == 'image/webp'
    assert shop.result(only(shell('touch a; exit 3', outputs=['a'], **{'return': 'all'}))) == {
        'code': 3, 'stdout': '', 'stderr': '', 'files': {}}

    count = Path(test.path('count'))
    for command in ('true', f'ln -s {count} a', 'mkfifo a'):
        error = shop.error(retried(shell(f'echo >> {count}; {command}', outputs=['a'])))
        assert "has not written its output 'a'" in error['detail']
    for more in ({'outputs': ['../a']}, {'outputs': ['a', 'a']}, {'inputs': {'b/a': {'text': ''}}}):
        assert kind_of(shop.error(only(shell(f'echo >> {count}', **more)))) == 'configuration'
    assert count.read_text() == '\n' * 3


def case_files_and_connectors_follow_the_namespace_variable(test):
    test.cluster(1).form()
    test.environment.update(Store(test).variable, PAWL_NAMESPACE='shop')
    put = test.pawl_ok('file', 'put', test.write('a.txt', 'text'))
    assert json.loads(put.out)['$file'].startswith('shop/')

    connector = test.spawn('connector', test.words('connect', 'pawl.file.read'))
    wait_until('the connector to serve', lambda: ' in namespace ' in connector.log())
    assert ' in namespace shop' in connector.log()


def case_confined_scripts_pass_on_20_mb(test):
    test.environment['PATH'] = '/usr/bin:/bin'
    [machine] = Site(test, namespaces={'shop': {'scripts': True, 'connect': False}}).start()
    machine.deploy('shop', 'pass', {'do': [
        {'make': {'run': {'shell': {'command': 'head -c 20000000 /dev/zero > a'},
                          'outputs': ['a']}}},
        {'count': {'run': {'shell': {'command': 'ls; wc -c < b'},
                           'inputs': {'b': '${ .files.a }'}}}}]})

    assert machine.pawl('-n', 'shop', 'wf', 'start', 'pass', '--wait') == 'b\n20000000\n'
    assert not list(machine.data.glob('parts/*/.pawl-attempts/*'))


def case_files_are_read_and_written(test):
    shop, store = start(test)
    rows = [{'name': 'Müller, "A"', 'total': '-1.50'}, {'name': ' b\nc', 'total': ''}]

    written = shop.result(call('pawl.file.write', name='a.csv', rows=rows, delimiter=';'))
    first = shop.result(call('pawl.file.rows', file='${ . }', limit=1), written)
    second = shop.result(call('pawl.file.rows', file='${ .file }', after='${ .after }'),
                         {'file': written, 'after': first['after']})
    assert (first['rows'] + second['rows'], second['after']) == (rows, None)

    for file, arguments, value in (
            (store.plant('a,b\nЯ,Ю'.encode('cp1251'), kind='text/csv; charset=windows-1251'), {},
             [{'a': 'Я', 'b': 'Ю'}]),
            (store.plant(b'a\n\xb3'), {'encoding': 'windows-1250'}, [{'a': 'ł'}]),
            (store.plant(b'Report;Staff\na;b\nc;d'), {'header': 'a'}, [{'a': 'c', 'b': 'd'}]),
            (store.plant(b'1;2'), {'header': False}, [{'A': '1', 'B': '2'}]),
            (store.plant(b'{"a":1}\n', 'a.jsonl'), {}, [{'a': 1}])):
        page = shop.result(call('pawl.file.rows', file='${ . }', **arguments), file)
        assert page['rows'] == value
    for content, form, value in ((b'\xef\xbb\xbfa', 'text', 'a'), (b'[1]', 'json', [1]),
                                 (b'\n<?xml version="1.0"?><a b="c"/>', 'xml', {'a': {'@b': 'c'}})):
        assert shop.result(call('pawl.file.read', file='${ . }', format=form),
                           store.plant(content)) == value

    titled = store.plant(b'Report;Staff\nname;city\nAnn;Rome')
    assert 'line 2 was read as a row, but may be the header instead of line 1' in shop.doubt(
        call('pawl.file.rows', file='${ . }'), titled)

    damaged = store.plant(b'a,b\n' + b'1,2\n' * 50_000)
    (store.folder / damaged['$file']).write_bytes(b'a,b\n' + b'1,2\n' * 49_999 + b'1,3\n')
    wide = b'\xef\xbb\xbfa,b\n' + (b'1,' + b'x' * 900 + b'\n') * 300
    damaged_wide = store.plant(wide)
    (store.folder / damaged_wide['$file']).write_bytes(wide.replace(b'1', b'9', 1))
    for step, file, arguments, kind, text in (
            ('rows', store.plant(b'a,b\n1,2\n3'), {'limit': 1}, 'validation', 'a.bin: line 3'),
            ('rows', store.plant(b'a\nS\xeak'), {}, 'validation', 'line 2 is not UTF-8'),
            ('rows', damaged, {}, 'runtime', ''),
            ('rows', damaged_wide, {}, 'runtime', ''),
            ('rows', written, {'encoding': 'ansi'}, 'configuration', "unknown encoding 'ansi'"),
            ('read', store.plant(b'a\n\xe4'), {}, 'validation', 'line 2 is not UTF-8'),
            ('read', store.plant(b'<a>'), {'format': 'xml'}, 'validation', 'incomplete')):
        error = shop.error(call(f'pawl.file.{step}', file='${ . }', **arguments), file)
        assert (kind_of(error), text in error['detail']) == (kind, True), error


def case_a_name_that_contradicts_the_content_is_rejected(test):
    shop, store = start(test)
    rows, source = {'rows': [{'a': 1, 'b': 2}]}, {'from': store.plant(b'a,b\n1,2\n', 'a.csv')}

    for name, content, expected in (
            ('Report.XLSX', rows, '*.xlsx would be CSV'),
            ('report.json', source, '*.json would be CSV'),
            ('report.tsv', rows, '*.tsv would have no tabs'),
            ('report.xlsx', {'text': 'a,b'}, '*.xlsx would be plain text'),
            ('report.pdf', {'text': 'JVBERi0='}, '*.pdf would be plain text'),
            ('report.tsv', {**rows, 'delimiter': '\t'}, ''), ('report.xlsx.csv', source, ''),
            ('report.jsonl', rows, ''), ('report.txt', rows, ''), ('report', rows, ''),
            ('report.json', {'text': '{}'}, ''), ('report.pdf', {'text': '%PDF-1.4'}, ''),
            ('report.xlsx', {'$base64': 'UEsDBA=='}, '')):
        task = call('pawl.file.write', name=name, **content)
        assert expected in shop.error(task)['detail'] if expected else shop.result(task), name

    for content in (rows, source, {'text': 'a'}, {'text': '${ . }'}):
        file = shop.result(call('pawl.file.write', name='Invoice 2026/17.csv', **content),
                           source['from'])
        assert file['name'] == 'Invoice 2026_17.csv'


def case_rows_reach_a_service_unchanged_or_as_stated(test):
    shop, _ = start(test)
    bodies = []
    shop.stub.answers['/in'] = lambda asked: (bodies.append(asked.body), (200, {}, {}))[1]
    rows = {'rows': [{'phone': '+49 30 1234'}]}

    def put(**arguments):
        return only(http('put', shop.stub.at('/in'), **arguments))

    head = {'dsl': '1.0.3', 'namespace': 'default', 'name': 'unstated', 'version': '1.0.0'}
    for arguments in ({'file': rows}, {'files': {'a': [{'text': 'a'}, rows]}}):
        text = json.dumps({'document': head, 'do': put(**arguments)})
        outcome = test.pawl('-o', 'json', 'def', 'deploy', test.write('unstated.json', text))
        assert outcome.code != 0 and 'spreadsheet-upload' in str(outcome)
    assert 'no request was sent' in shop.error(put(file='${ . }'), rows)['detail']

    for more in ({'exact': True}, {'exact': False}, {'name': 'a.jsonl'}):
        shop.result(put(file=rows | more))
    assert bodies == ['phone\r\n+49 30 1234\r\n', "\ufeffphone\r\n'+49 30 1234\r\n",
                      '{"phone":"+49 30 1234"}\n']
