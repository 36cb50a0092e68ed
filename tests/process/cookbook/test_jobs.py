"""Thirteen common integration jobs on one `pawl serve`, with no code outside their definitions and
no setting for files. The books of the services decide. Five are those of examples/integration."""
import base64
import csv
import email
import email.policy
import hashlib
import hmac
import io
import json
import random
import urllib.parse
import urllib.request
from pathlib import Path

import yaml
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding

import model_provider
from cluster import DEADLINE_S, ROOT, wait_until
from databases import PostgreSQL
from machines import Site
from mail_server import MailServer
from named_services import SECRET, serve, service_account
from stub import raw

EXAMPLE = Path(ROOT, 'examples/integration/site')
JOBS = Path(__file__).with_name('jobs')
PDF = b'%PDF-1.7\n' + random.Random(1).randbytes(5 << 20)
TABLES = '''create table tickets (id text primary key, team text);
create table orders (id integer primary key, total numeric);
create table articles (text text primary key, embedding real[]);
create table news (link text primary key, title text);
'''


class Office:
    def __init__(self, test):
        self.test, self.stub = test, serve(test, {})
        self.mail, self.database = MailServer(), PostgreSQL(test)
        test.defer(self.mail.close)
        self.model = model_provider.ModelProvider()
        test.defer(self.model.stub.close)
        self.database.create_schema()
        self.database.script((EXAMPLE / 'schema.sql').read_text() + TABLES)
        account, self.public_key = service_account(self.stub.at('/google/token'))
        test.write('google.json', json.dumps(account))
        test.environment.update(
            CRM_KEY=SECRET, UPLOAD_TOKEN=SECRET, AWS_ACCESS_KEY_ID='AKIDEXAMPLE',
            AWS_SECRET_ACCESS_KEY=SECRET, BOOKS_URL=self.database.url(),
            CRM_URL=self.stub.at('/crm'), CHAT_URL=self.stub.at('/chat/T0/B0/unguessable'))
        [self.machine] = Site(test, defaults='safe', namespaces={'office': self.settings()}).start()
        test.pawl_ok('--connection', self.machine.data / 'pawl.sock', 'def', 'deploy',
                     *EXAMPLE.glob('workflows/*.yaml'), *JOBS.glob('*.yaml'))

    def settings(self):
        at, secret = self.stub.at, {'env': 'CRM_KEY'}
        office = yaml.safe_load((EXAMPLE / 'pawl.yaml').read_text())['namespaces']['office']
        del office['definitions']
        resources = office['resources']
        for name in ('renderer', 'archive'):
            resources['api'][name]['url'] = at(f'/{name}')
        resources['mail']['office'].update(url=self.mail.listen('smtp', None), tls=False)
        resources['model']['vision']['url'] = self.model.url
        resources['api'].update(
            chat={'url': {'env': 'CHAT_URL'}}, embeddings={'url': at('/models'), 'key': secret},
            erp={'url': at('/erp'),
                 'login': {'post': '/login', 'body': {'password': secret}, 'token': '.token'}},
            sheets={'url': at('/google'), 'serviceAccount': {'file': 'google.json'},
                    'scopes': ['spreadsheets']})
        verify = {'scheme': 'token', 'secret': secret}
        office['webhooks']['in'] += [
            {'path': '/tickets', 'verify': verify,
             'start': {'definition': 'classify-ticket', 'requestId': '${ .id }'}},
            {'path': '/quote', 'verify': verify, 'await': '30s',
             'start': {'definition': 'quote', 'requestId': '${ $delivery.id }'}}]
        return office

    def pawl(self, *words):
        return self.machine.pawl('-n', 'office', *words)

    def run(self, name, /, **data):
        return self.pawl('wf', 'start', name, '--id', name, '--on-reuse', 'allow', '--wait',
                         '-i', json.dumps(data))

    def history(self, name):
        return json.dumps(self.pawl('wf', 'history', name))

    def post(self, path, body, headers):
        url = f'http://{self.machine.host}:{self.machine.site.ports["webhooks"]}{path}'
        headers = {'Authorization': f'Bearer {SECRET}', **headers}
        request = urllib.request.Request(url, body, headers)
        with urllib.request.urlopen(request, timeout=DEADLINE_S) as response:
            assert response.status == 200
            return response.read()

    def attachment(self):
        [(_, message)] = self.mail.take()
        [part] = message.iter_attachments()
        return part.get_filename(), part.get_payload(decode=True)


def post_a_digest_on_a_schedule(office):
    office.stub.answers.update({
        '/crm/deals': lambda _: (200, {}, [{'name': 'Lamps'}, {'name': 'Desks'}]),
        '/chat/T0/B0/unguessable': lambda _: (200, {}, 'ok')})
    started = office.pawl('schedule', 'trigger', 'post-digest')
    office.machine.result('office', started['workflowId'])

    [posted] = office.stub.of('/chat/T0/B0/unguessable')
    assert json.loads(posted.body) == {'text': '2 open deals: Lamps, Desks'}
    assert 'unguessable' not in office.history(started['workflowId'])


def classify_a_webhook(office):
    office.model.script(model_provider.text('{"team": "billing"}'))
    for _ in range(2):
        office.post('/tickets', b'{"id": "t1", "text": "Charged twice"}', {})

    assert wait_until('the row', lambda: office.database.query('table tickets')) == [
        ('t1', 'billing')]
    assert [one['messages'][0]['content'] for one in office.model.requests] == [
        'Classify: Charged twice']


def store_a_paged_list(office):
    def page(asked):
        first = int(asked.query.get('from', 0))
        link = f'<{office.stub.at("/crm/orders")}?from={first + 100}>; rel="next"'
        return 200, {'Link': link} if first < 400 else {}, [
            {'id': number, 'total': 2.5} for number in range(first, first + 100)]
    office.stub.answers['/crm/orders'] = page
    office.run('sync-orders')

    assert office.database.query('select count(*), sum(total) from orders') == [(500, 1250)]


def store_embeddings(office):
    office.stub.answers['/models/embeddings'] = lambda asked: (200, {}, {'data': [
        {'index': index, 'embedding': [int(text)] + [0.25] * 1535}
        for index, text in enumerate(json.loads(asked.body)['input'])]})
    office.run('embed-articles', texts=[str(number) for number in range(100)])

    assert office.database.query('select count(*) from articles where embedding[1] = text::real '
                                 'and cardinality(embedding) = 1536') == [(100,)]


def import_a_csv_file(office):
    rows = [(number, f'Müller; Söhne "{number}"\n{"x" * 200}', ('Köln', '=Zürich')[number % 2])
            for number in range(6000)]
    text = io.StringIO()
    csv.writer(text, delimiter=';').writerows(
        [('Customers', '', ''), ('', '', ''), ('id', 'name', 'city'), *rows, ('', '', '')])
    office.stub.answers['/crm/exports/customers.csv'] = raw(text.getvalue().encode('cp1252'),
                                                            'text/csv; charset=windows-1252')

    assert office.run('import-customers') == {'imported': len(rows)}
    assert office.database.query('select * from customers order by id') == rows


def mail_a_report(office):
    office.run('mail-report')

    name, content = office.attachment()
    assert (name, content.decode()) == (
        'cities.csv', "\ufeffcity,customers\r\n'=Zürich,3000\r\nKöln,3000\r\n")


def mail_a_rendered_invoice(office):
    office.stub.answers['/renderer/forms/chromium/convert/html'] = raw(PDF, 'application/pdf')
    office.run('mail-invoice', number='Nº 7', total='<99>', to='ap@example.com')

    [asked] = office.stub.of('/renderer/forms/chromium/convert/html')
    form = email.message_from_bytes(
        f'Content-Type: {asked.headers["content-type"]}\r\n\r\n'.encode() + asked.raw,
        policy=email.policy.default)
    assert [(part.get_filename(), part.get_payload(decode=True).decode())
            for part in form.iter_parts()] == [
        ('index.html', '<h1>Invoice Nº 7</h1><p>Total &lt;99&gt;</p>')]
    assert office.attachment() == ('Invoice Nº 7.pdf', PDF)
    assert len(office.history('mail-invoice')) < 20000


def extract_fields_from_a_pdf(office):
    office.model.script(model_provider.text('{"vendor": "Lamps Ltd", "total": 12.5}'))
    head = (b'--b\r\nContent-Disposition: form-data; name="receipt"; filename="r.pdf"\r\n'
            b'Content-Type: application/pdf\r\n\r\n')
    office.post('/receipts', head + PDF + b'\r\n--b--\r\n',
                {'Content-Type': 'multipart/form-data; boundary=b'})

    assert wait_until('the row', lambda: office.database.query('table receipts')) == [
        (hashlib.sha256(PDF).hexdigest(), 'Lamps Ltd', 12.5)]
    assert office.model.requests[-1]['messages'][0]['content'][1] == {'type': 'file', 'file': {
        'filename': 'r.pdf',
        'file_data': f'data:application/pdf;base64,{base64.b64encode(PDF).decode()}'}}


def renew_a_login_after_a_wait(office):
    valid, reservations = [], []

    def login(_):
        valid.append(f'session-token-{len(office.stub.of("/erp/login"))}')
        return 200, {}, {'token': valid[-1]}

    def work(asked):
        if asked.headers['authorization'].removeprefix('Bearer ') not in valid:
            return 401, {}, {}
        reservations.extend([asked.body] if asked.method == 'POST' else [])
        return 200, {}, {}

    office.stub.answers.update({'/erp/login': login, '/erp/stock': work, '/erp/reservations': work})
    office.pawl('wf', 'start', 'reserve-stock', '--id', 'reserve')
    wait_until('the first step', lambda: 'step-completed' in office.history('reserve'))
    valid.clear()
    office.pawl('wf', 'signal', 'reserve', 'approved')
    office.machine.result('office', 'reserve')

    assert (reservations, valid) == (['{"sku":"lamp"}'], ['session-token-2'])
    assert 'session-token' not in office.history('reserve')


def append_to_a_sheet(office):
    def token(asked):
        assertion = dict(urllib.parse.parse_qsl(asked.body))['assertion']
        content, _, signature = assertion.rpartition('.')
        office.public_key.verify(base64.urlsafe_b64decode(signature + '=='), content.encode(),
                                 padding.PKCS1v15(), hashes.SHA256())
        return 200, {}, {'access_token': 'google-token-1', 'expires_in': 3600}

    path = '/google/spreadsheets/s1/values/A1:append'
    office.stub.answers.update({'/google/token': token, path: lambda _: (200, {}, {})})
    office.run('append-to-sheet', sheet='s1', name='Lamps', total=12.5)

    assert [(asked.headers['authorization'], json.loads(asked.body))
            for asked in office.stub.of(path)] == [
        ('Bearer google-token-1', {'values': [['Lamps', 12.5]]})]
    assert 'google-token' not in office.history('append-to-sheet')


def put_a_file_into_s3(office):
    digest = hashlib.sha256(PDF).hexdigest()
    path = f'/archive/{digest}/a%20b.pdf'
    office.stub.answers[path] = lambda _: (200, {}, '')
    answer = office.post('/archive', PDF, {'Content-Type': 'application/pdf',
                                           'Content-Disposition': 'attachment; filename="a b.pdf"'})

    [asked] = office.stub.of(path)
    names = 'content-type;host;x-amz-content-sha256;x-amz-date'
    canonical = '\n'.join(['PUT', path, '', *(f'{name}:{asked.headers[name]}'
                                              for name in names.split(';')), '', names, digest])
    date = asked.headers['x-amz-date']
    scope, key = f'{date[:8]}/eu-west-1/s3/aws4_request', f'AWS4{SECRET}'.encode()
    for part in (*scope.split('/'), '\n'.join(['AWS4-HMAC-SHA256', date, scope,
                                               hashlib.sha256(canonical.encode()).hexdigest()])):
        key = hmac.digest(key, part.encode(), 'sha256')
    assert asked.headers['authorization'].endswith(key.hex())
    assert (asked.raw, asked.headers['content-type']) == (PDF, 'application/pdf')
    assert json.loads(answer) == {'key': f'{digest}/a b.pdf'}


def read_a_feed(office):
    items = ['<item><title><![CDATA[<Łódź>]]> &amp; more</title><link>a?b&amp;c</link></item>',
             '<item><title>Second</title><link>d</link></item>']
    for count in (1, 2):
        office.stub.answers['/crm/feed'] = raw(
            ('<?xml version="1.0" encoding="ISO-8859-2"?><rss version="2.0"><channel>'
             f'{"".join(items[:count])}</channel></rss>').encode('iso-8859-2'),
            'application/rss+xml')
        office.run('read-feed')

        assert office.database.query('table news order by link') == [
            ('a?b&c', '<Łódź> & more'), ('d', 'Second')][:count]


def answer_a_webhook(office):
    office.stub.answers['/crm/prices'] = lambda asked: (200, {}, {'price': len(asked.query['sku'])})

    assert json.loads(office.post('/quote', b'{"sku": "lamp", "count": 3}', {})) == {'total': 12}


def case_thirteen_jobs_need_no_code(test):
    office = Office(test)
    for job in (post_a_digest_on_a_schedule, classify_a_webhook, store_a_paged_list,
                store_embeddings, import_a_csv_file, mail_a_report, mail_a_rendered_invoice,
                extract_fields_from_a_pdf, renew_a_login_after_a_wait, append_to_a_sheet,
                put_a_file_into_s3, read_a_feed, answer_a_webhook):
        job(office)
