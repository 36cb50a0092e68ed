"""Results and bodies that exceed a value. The manual supplies the longer definitions."""
import base64
import gzip
import json
import random
import re
import subprocess
import zlib
from pathlib import Path

import pytest
import yaml
from cluster import ROOT, wait_until
from connector import Shop, http, only
from named_services import history, serve
from stored_files import StoredFiles
from stub import raw

TYPES = ('http', 'openapi', 'shell', 'pawl.file.rows', 'pawl.file.read', 'pawl.file.write')


def start(test, answers):
    files, service = StoredFiles(test), serve(test, answers)
    resources = {'api': {'crm': {'url': service.at('')}}}
    path = test.write('resources.yaml', json.dumps(resources))
    return Shop(test, {}, '--allow', 'private', '--resources', path, types=TYPES), service, files


def guide_tasks(heading):
    page = (Path(ROOT) / 'docs/reference/file-formats.md').read_text()
    return yaml.safe_load(re.search(f'# {heading}\n.*?```yaml\n(.*?)```', page, re.DOTALL)[1])


def call(kind, **arguments):
    return {'call': kind, 'with': arguments}


def page_number(asked):
    return int(asked.whole.partition('?page=')[2] or 0)


def case_every_kind_of_step_reduces_a_large_result(test):
    text = 'x' * 1_100_000
    statuses = [503]
    shop, _, files = start(test, {'/': lambda _: (statuses.pop() if statuses else 200, {}, text)})
    file, count = files.put('large.txt', text.encode()), {'output': {'as': 'length'}}
    fetch, read = call('api.crm', method='get', path='/'), call('pawl.file.read', file=file)
    retry = {'retry': {'delay': 'PT0.01S', 'limit': {'attempt': {'count': 2}}}}

    assert shop.result(only({'try': only({**fetch, **count}), 'catch': retry})) == len(text)
    for task in (read, {'run': {'shell': {'command': f'yes | head -c {len(text)}'}}}):
        assert shop.result(only({**task, **count})) == len(text)

    assert shop.result(only(fetch)) == shop.result(only(read)) == text
    assert shop.result(only({**fetch, 'output': {'as': '[.]'}})) == [text]
    assert shop.error(only({**fetch, 'output': {'as': '.a'}}))['type'].endswith('expression')

    # A user's own worker can serve such a type, and gets only its arguments.
    test.spawn('worker', test.words('run', '--type', 'api.own', '--', 'cat'))
    assert shop.result(only({**call('api.own', a=1), 'output': {'as': 'keys'}})) == ['a']


@pytest.mark.parametrize('state', ['waiting', 'incident', 'failed'])
@pytest.mark.parametrize('kind', ['api.crm', 'http'])
def case_a_migration_gives_a_step_the_new_filter(test, kind, state):
    service = serve(test, {'/': lambda _: (200, {}, 'x' * 1_100_000)})
    resources = test.write('resources.yaml', json.dumps({'api': {'crm': {'url': service.at('')}}}))
    task = http('get', service.at('/')) if kind == 'http' else call(kind, method='get', path='/')
    test.cluster(1).form()
    connect = test.words('connect', kind, '--allow', '127.0.0.1', '--resources', resources)

    def deploy(version, output):
        head = {'dsl': '1.0.3', 'namespace': 'default', 'name': 'fetch', 'version': version,
                'metadata': {} if state == 'incident' else {'pawl': {'defaults': 'standard'}}}
        tasks = only({**task, 'output': {'as': output}})
        test.pawl_ok('def', 'deploy', test.write('fetch.json',
                                                 json.dumps({'document': head, 'do': tasks})))

    deploy('1.0.0', '.a')
    test.pawl_ok('wf', 'start', 'fetch', '--id', 'one')
    if state != 'waiting':
        test.spawn('connector', connect)
        wait_until('the failure', lambda: 'step-failed' in test.pawl_ok('wf', 'history', 'one').out)

    deploy('1.0.1', {'size': '${ length }'})
    test.pawl_ok('wf', 'migrate', 'one', '--to', '1.0.1')
    if state == 'waiting':
        test.spawn('connector', connect)
    else:
        test.pawl_ok('wf', 'retry', 'one')

    assert test.pawl_ok('-o', 'json', 'wf', 'result', 'one').json == {'size': 1_100_000}


def case_an_openapi_call_takes_and_gives_files(test):
    shop, service, files = start(test, {'/': raw(b'<p:a><b>1</b><b>2</b></p:a>', 'text/xml')})
    body = {'required': True, 'content': {'application/json': {'schema': {'type': 'object'}}}}
    service.answers['/api'] = lambda _: (200, {}, {
        'openapi': '3.0.0', 'paths': {'/': {'post': {'operationId': 'add', 'requestBody': body}}}})
    file = files.put('a.txt', b'bytes')

    def add(**more):
        return shop.result(only(call('openapi', document={'endpoint': service.at('/api')},
                                     operationId='add', **more)))

    result = add(file=file, output='xml', localNames=True, store='.a.b')
    assert (service.asked[-1].raw, files.read(result['a']['b'])) == (b'bytes', b'"1"\n"2"\n')
    add(parameters={'scan': {'$base64': file}}, embedFiles=True)
    assert json.loads(service.asked[-1].body) == {'scan': 'Ynl0ZXM='}
    add(parameters={'ticket': 17}, files={'scan': file})
    assert sorted(re.findall(rb'\r\n\r\n(\w+)', service.asked[-1].raw)) == [b'17', b'bytes']


def case_pages_of_whole_posts_are_reduced_and_each_post_is_updated(test):
    posts = [{'id': k, 'content': {'rendered': 'word ' * 3000}} for k in range(110)]

    def page(asked):
        number = page_number(asked)
        link = {'Link': f'<{service.at("/posts?page=1")}>; rel="next"'} if number == 0 else {}
        return 200, link, posts[100 * number:][:100]

    shop, service, _ = start(test, {'/posts': page, '/tag': lambda _: (200, {}, {})})
    shop.result(yaml.safe_load("""
        - page:
            call: api.crm
            with: { method: get, path: '${ $context.next // "/posts" }', output: response }
            output:
              as:
                ids: ${ .content | map(.id) }
                next: ${ .headers.Link // "" | capture("<(?<url>.*)>").url }
            export: { as: '{ next }' }
        - each:
            for: { in: .ids }
            do: [ tag: { call: api.crm, with: { method: put, path: /tag, body: '${ $item }' } } ]
        - more: { switch: [ another: { when: $context.next != null, then: page } ] }"""))

    assert [int(asked.body) for asked in service.of('/tag')] == list(range(110))


@pytest.mark.parametrize('count', [0, 8000, pytest.param(100_000, marks=pytest.mark.slow)])
def case_pages_become_one_file_outside_the_history(test, count):
    accounts = [{'Id': str(k), 'Name': f'Müller, "{k}"' + 'x' * 120, 'Phone': f'+44 20 {k}'}
                for k in range(count)]

    def page(asked):
        number = page_number(asked)
        records = [{'attributes': {}, **one} for one in accounts[2000 * number:][:2000]]
        link = f'/accounts?page={number + 1}' if 2000 * (number + 1) < count else None
        return 200, {}, {'records': records, 'nextRecordsUrl': link}

    shop, _, files = start(test, {'/accounts': page})
    file = shop.result(guide_tasks('Pages of a service'), deadline_s=300)

    assert files.read(file).startswith(b'Id,Name,Phone\r\n')
    assert files.rows(file) == accounts
    assert 'nextRecordsUrl' in history(shop) and '+44 20' not in history(shop)


@pytest.mark.parametrize('count', [0, 1, 2000, pytest.param(20_000, marks=pytest.mark.slow)])
def case_a_bank_statement_is_imported(test, count):
    details = ''.join(f'<c:Field{k}>value {k}</c:Field{k}>' for k in range(60))
    entries = ''.join(f'<c:Ntry><c:NtryRef>{k}</c:NtryRef><c:Amt Ccy="EUR">8.85</c:Amt>{details}'
                      '</c:Ntry>' for k in range(count))
    shop, service, files = start(test, {'/entries': lambda _: (200, {}, {})})
    file = files.put('camt.xml', f'<c:Document xmlns:c="urn:camt"><c:BkToCstmrStmt><c:Stmt>'
                                 f'<c:Id>1</c:Id>{entries}</c:Stmt></c:BkToCstmrStmt>'
                                 '</c:Document>'.encode())

    name = shop.deploy(guide_tasks('A large document'))
    test.pawl_ok('wf', 'start', name, '--wait', '-i', json.dumps(file), deadline_s=300)

    assert [entry for asked in service.asked for entry in json.loads(asked.body)] == [
        {'id': str(k), 'amount': '8.85'} for k in range(count)]


def case_store_replaces_each_list_at_its_path(test):
    document = b'<!DOCTYPE a SYSTEM "a.dtd"><p:a><b><c>1</c><c>2</c></b><b><c>3</c></b></p:a>'
    shop, service, files = start(test, {'/': raw(document, 'text/xml')})

    def post(store):
        return only(http('post', service.at('/'), output='xml', localNames=True, store=store))

    for store in ('a', '.a[', '${ .a }'):
        assert shop.error(post(store))['type'].endswith('configuration')
    assert service.asked == []

    result = shop.result(post('.a.b[].c'))
    assert [files.read(one['c']) for one in result['a']['b']] == [b'"1"\n"2"\n', b'"3"\n']
    assert shop.result(post('.mistyped')) == {'a': {'b': [{'c': ['1', '2']}, {'c': '3'}]}}
    assert 'nothing at .mistyped' in shop.connector.log()


def case_files_of_rows_are_joined(test):
    shop, _, files = start(test, {})
    parts = [files.put('a.csv', b'a;b\n1;=2\n'), files.put('b.jsonl', b'{"c":[3],"a":4}\n')]

    def join(name, **more):
        return only(call('pawl.file.write', name=name, **{'from': parts, **more}))

    assert files.read(shop.result(join('all.csv'))).decode() == (
        "\ufeffa,b,c\r\n1,'=2,\r\n4,,[3]\r\n")
    assert files.read(shop.result(join('all.jsonl'))) == b'{"a":"1","b":"=2"}\n{"c":[3],"a":4}\n'
    assert "no row has the column 'd'" in shop.error(join('all.csv', columns=['d']))['detail']
    assert 'is null' in shop.error(join('all.csv', **{'from': [*parts, None]}))['detail']

    short = files.put('bank.csv', b'Bank;Main\n\na;b;c;d\n1;2;3;4\n5;6;7;8\nBalance;9\n')
    page = shop.result(only(call('pawl.file.rows', file=short, shortRows=True, header='a')))
    assert page['rows'][2] == {'a': 'Balance', 'b': '9', 'c': None, 'd': None}
    assert 'skipped line 1' in shop.doubt(only(call('pawl.file.rows', file=short, shortRows=True)))


def case_a_single_column_with_nulls_is_read_again(test):
    shop, _, files = start(test, {})
    rows = [{'name': name} for name in (None, 'Ann', '', 'Bob')]

    file = shop.result(only(call('pawl.file.write', name='a.csv', rows=rows)))
    assert [row['name'] for row in files.rows(file)] == ['', 'Ann', '', 'Bob']
    assert shop.result(only(call('pawl.file.rows', file=file)))['rows'] == rows[1::2]

    titled = files.put('b.csv', b'Customers\n\nname\nAnn\n')
    assert 'may be the header' in shop.doubt(only(call('pawl.file.rows', file=titled)))


@pytest.mark.slow
def case_millions_of_siblings_are_stored(test):
    shop, _, files = start(test, {})
    file = files.put('a.xml', b'<a>' + b'<b>1</b>' * 3_900_000 + b'</a>')

    result = shop.result(only(call('pawl.file.read', file=file, format='xml', store='.a.b')),
                         deadline_s=300)
    assert files.read(result['a']['b']).count(b'"1"\n') == 3_900_000


def case_a_file_is_sent_inside_json(test):
    content = random.Random(1).randbytes(2_000_000)
    shop, service, files = start(test, {'/sendMail': lambda _: (202, {}, '')})
    file = files.put('scan.pdf', content)

    def post(body, **more):
        return only(http('post', service.at('/sendMail'), body=body, **more))

    assert 'embedFiles' in shop.error(post({'a': [{'$base64': file}]}))['detail']
    assert 'is null' in shop.error(post({'a': {'$base64': None}}, embedFiles=True))['detail']
    assert service.asked == []

    shop.result(guide_tasks('Files inside JSON'), file)
    assert json.loads(service.asked[-1].body) == {'attachments': [
        {'name': 'scan.pdf', 'contentBytes': base64.b64encode(content).decode()}]}
    shop.result(post([{'$base64': {'text': 'a'}}, {'$base64': 'AP8='}, {}, file], embedFiles=True))
    assert json.loads(service.asked[-1].body) == ['YQ==', 'AP8=', {}, file]
    shop.result(post({'a': '${ . | @base64 }'}), file)
    assert 'and not its bytes' in shop.connector.log()

    small = {'name': 'b.bin', '$base64': files.put('a.bin', b'\0\xff')}
    assert shop.result(only(call('pawl.file.read', file=small, format='base64'))) == 'AP8='


def case_a_response_is_decoded_whatever_its_content_encoding(test):
    text = random.Random(1).randbytes(50_000).hex().encode()
    zstd = subprocess.run(['zstd', '-c'], input=text, capture_output=True, check=True).stdout
    # One uncompressed meta-block of RFC 7932, and an empty last one.
    brotli = (1 << 24 | len(text) - 1 << 4 | 1 << 2).to_bytes(4, 'little') + text + b'\3'
    shop, service, files = start(test, {})
    post = only(http('post', service.at('/')))

    for coding, body in (('UTF-8', text), ('zstd', zstd), ('br', brotli),
                         ('GZIP,aws-chunked', gzip.compress(text[:9]) + gzip.compress(text[9:])),
                         ('deflate', zlib.compress(text)[2:-4]),
                         ('deflate, gzip', gzip.compress(zlib.compress(text)))):
        service.answers['/'] = raw(body, 'text/plain', {'Content-Encoding': coding})
        assert shop.result(post) == text.decode(), coding

    for coding, body, cause in (('compress', text, 'Content-Encoding'),
                                ('zstd', text, 'Content-Encoding'),
                                ('gzip', gzip.compress(bytes(65 << 20)), '64 MiB')):
        service.answers['/'] = raw(body, 'text/plain', {'Content-Encoding': coding})
        assert cause in shop.error(post)['detail']

    for content, label in ((text, ('a.csv', 'text/csv')),
                           (gzip.compress(text), ('a.csv.gz', 'application/gzip'))):
        service.answers['/a.csv.gz'] = raw(gzip.compress(content), 'application/gzip',
                                           {'Content-Encoding': 'gzip'})
        file = shop.result(only(http('get', service.at('/a.csv.gz'), output='file')))
        assert (file['name'], file['type'], files.read(file)) == (*label, content)
