"""`call: mail.NAME` against an SMTP server, and the resource file."""
import json
import re
import urllib.parse
from pathlib import Path

import pytest

from cluster import wait_until
from connector import Shop, Stub, http, only
from mail_server import MailServer, make_certificate

RETRY = {'retry': {'limit': {'attempt': {'count': 1}}}}
ONCE = {'metadata': {'pawl': {'atMostOnce': True}}}


def mail(to, name='office', **more):
    return {'call': f'mail.{name}', 'with': {'to': to, 'subject': 'Hi', 'text': 'Hello', **more}}


def retried(task):
    return only({'try': [{'send': task}], 'catch': RETRY})


def start(test):
    server = MailServer()
    test.defer(server.close)
    server.password = 'first-password'
    test.write('password', 'first-password\r\n')
    trusted = make_certificate(Path(test.path('trusted.pem')))
    office = {'url': server.listen('smtp', trusted), 'from': 'Café Shop <shop@example.com>',
              'user': 'shop', 'password': {'file': 'password'}}
    resources = {
        'office': office,
        'implicit': {**office, 'url': server.listen('smtps', trusted), 'user': {'env': 'LOGIN'},
                     'password': {'env': 'PASSWORD'}},
        'clear': {**office, 'url': server.listen('smtp', None)},
        'untrusted': {**office, 'url': server.listen(
            'smtp', make_certificate(Path(test.path('other.pem'))))},
        'relay': {'url': server.listen('smtp', None), 'from': 'a@example.com', 'tls': False},
        'banned': {'url': office['url'], 'from': 'banned@example.com'}}
    environment = {'SSL_CERT_FILE': test.path('trusted.pem'), 'LOGIN': 'shop',
                   'PASSWORD': server.password,
                   'PAWL_CONNECT_RESOURCES': test.write('r.yaml', json.dumps({'mail': resources}))}
    return Shop(test, {}, '--concurrency', '2', environment=environment, types=()), server


def stop(shop):
    shop.connector.terminate()
    assert shop.connector.wait() == 0
    assert 'password' not in shop.connector.log()


def kind(error):
    return error['type'].rpartition('/')[2]


@pytest.mark.shared
def case_a_table_keeps_text_as_text(test):
    shop, server = start(test)
    columns = [{'field': 'item', 'title': 'A <b>'}, {'field': 'price', 'currency': 'EUR'}]
    rows = [{'item': '<script>&', 'price': 12505.5}, {'price': 3}, {'item': True, 'price': 0.125}]
    shop.result(only(mail('a@example.com', text='<i>Hi', table={'columns': columns, 'rows': rows})))
    text, html = (part.get_content() for part in server.take()[0][1].iter_parts())
    assert text.splitlines() == ['<i>Hi', '', '- A <b>: <script>&; price: 12505.50 EUR',
                                 '- A <b>: ; price: 3.00 EUR', '- A <b>: Yes; price: 0.125 EUR']
    assert set(re.findall(r'<(\w+)', html)) == {'p', 'table', 'tr', 'th', 'td'}
    assert re.findall(r'>([^<]*)</t[dh]>', html) == [
        'A &lt;b&gt;', 'price', '&lt;script&gt;&amp;', '12505.50 EUR', '', '3.00 EUR', 'Yes',
        '0.125 EUR']

    error = shop.error(only(mail('a@example.com', sensitive=True)))
    assert "unknown argument 'sensitive'" in error['detail']

    for empty in ([], [{'item': None, 'price': None}], [{'item': 'gift'}]):
        shop.result(only(mail('a@example.com', table={'columns': columns, 'rows': empty})))
        assert len(server.take()) == 1
    wait_until('the warning', lambda: "the field 'price'" in shop.connector.log())

    for wrong, why in (({'html': 'x'}, 'both'), ({'table': {'columns': columns}}, "'rows'"),
                       ({'table': {'columns': [{'feld': 'a'}], 'rows': []}}, "'feld'"),
                       ({'table': {'columns': [{'field': 'cost'}], 'rows': rows}}, "'cost'"),
                       ({'table': {'columns': columns, 'rows': [{}, 1]}}, 'an object')):
        arguments = {'table': {'columns': columns, 'rows': []}, **wrong}
        assert why in shop.error(only(mail('a@example.com', **arguments)))['detail']
    assert not server.take()
    stop(shop)


@pytest.mark.shared
def case_a_message_arrives_as_it_was_written(test):
    shop, server = start(test)
    text = f'.\n..dot \n--=_alternative\n{"ü" * 3000}\n{"x" * 3000}\n.\na=3D\0 end '
    for name, subject in (('office', 'Grüße 🎉 ' * 30), ('implicit', '=?utf-8?q?a?='),
                          ('office', 'y' * 2000), ('office', 'Plain: "text"')):
        result = shop.result(only(mail(
            ['Zoë <zoe@example.com>', r'"Doe, \"J\"" <j+x@example.com>'], name, subject=subject,
            cc='zoe@example.com', text='${ .text }', html='<p>é</p>')), {'text': text})
        (envelope, message), = server.take()
        assert envelope.mail_from == 'shop@example.com'
        assert envelope.rcpt_tos == ['zoe@example.com', 'j+x@example.com']
        assert result == {'messageId': message['Message-ID'], 'accepted': envelope.rcpt_tos,
                          'rejected': []}
        assert envelope.content.isascii() and max(map(len, envelope.content.splitlines())) <= 78
        assert message['Subject'] == subject and message['Date'].datetime.year >= 2025
        assert [one.display_name for header in ('From', 'To', 'Cc')
                for one in message[header].addresses] == ['Café Shop', 'Zoë', 'Doe, "J"', '']
        assert [(part.get_content_type(), part.get_content().replace('\r\n', '\n'))
                for part in message.iter_parts()] == [('text/plain', text),
                                                      ('text/html', '<p>é</p>')]
    for body in ('', 'Hello'):
        shop.result(only(mail('a@example.com', text=body, cc=None)))
        assert server.take()[0][1].get_content() == body
    shop.result(only(mail('a@example.com', 'relay', cc='', bcc=['Hidden <hidden@example.com>', ''],
                          replyTo='Zoë <help@example.com>', subject='Hi\n')))
    shop.result(only({'call': 'mail.relay',
                      'with': {'bcc': 'hidden@example.com', 'subject': '', 'text': ''}}))
    (envelope, message), (blind, _) = server.take()
    assert envelope.rcpt_tos == ['a@example.com', 'hidden@example.com']
    assert [message[name] for name in ('Reply-To', 'Cc', 'Subject')] == [
        'Zoë <help@example.com>', None, 'Hi']
    assert blind.rcpt_tos == ['hidden@example.com']
    assert b'idden' not in envelope.content + blind.content

    server.senders.clear()
    for arguments, why in (
            ({'subject': 'Hi\r\nBcc: b@example.com'}, 'line break'),
            ({'to': 'a@example.com>\r\nRCPT TO:<b@example.com'}, 'line break'),
            ({'cc': ['A\nBcc: b <a@example.com>']}, 'line break'),
            ({'replyTo': 'a@example.com\nBcc: b@example.com'}, 'line break'),
            ({'to': None, 'bcc': 'b@example.com'}, 'needs an address'),
            ({'to': 'a@example.com, B <b@example.com>'}, 'not one address'),
            ({'to': 'a@example.com> NOTIFY=NEVER'}, 'not one address'),
            ({'to': 'a@bücher.example'}, 'not ASCII'), ({'to': []}, 'needs an address'),
            ({'to': ['a@example.com', 'b@example.com, c@example.com']}, 'not one address'),
            ({'to': ['a@bücher.example'], 'cc': 'b@example.com'}, 'not ASCII'),
            ({'replyTo': ['a@example.com', 'a@bücher.example']}, 'not ASCII'),
            ({'to': [None]}, 'must be an address'), ({'text': None}, "needs 'text'"),
            ({'to': [f'a{i}@example.com' for i in range(1001)]}, 'at most 1000'),
            ({'subject': 'y' * 2001}, 'at most 2000'), ({'subject': 7}, 'must be a string'),
            ({'secrets': [['text']]}, "unknown argument 'secrets'")):
        error = shop.error(only(mail(**{'to': 'a@example.com', **arguments})))
        assert kind(error) == 'configuration' and why in error['detail'], error
    assert not server.senders
    stop(shop)


@pytest.mark.shared
def case_a_group_gets_its_mail_whatever_its_addresses(test):
    shop, server = start(test)
    unusable = ['eva@müller.example', 'eva@example.com.', 'a(b)@example.com']
    group = test.namespace
    for number, address in enumerate(['ann@example.com', *unusable]):
        test.pawl_ok('auth', 'create', f'{group}-{number}', '--can', f'{test.namespace}/work',
                     '--groups', group, '--email', address, '--out', test.path(f'{number}.pawl'))

    find = {'find': {'call': 'pawl.people', 'with': {'groups': [group]}}}
    for to in ('${ map(.email) }', '${ map("Someone <" + .email + ">") }'):
        result = shop.result([find, *only(mail(to, 'relay'))])
        (envelope, message), = server.take()
        assert envelope.rcpt_tos == result['accepted'] == ['ann@example.com']
        assert len(message['To'].addresses) == 1
        assert [(one['address'], one['status']) for one in result['rejected']] == [
            (address, 553) for address in unusable]
    history = test.pawl_ok('-o', 'json', 'wf', 'history', f'd{shop.count}').json
    [warning] = [event['warning'] for event in history['events'] if 'warning' in event]
    assert all(f'"{address}" in \'to\' got no mail' in warning for address in unusable)

    everyone = [f'a{number}@example.com' for number in range(1000)]
    assert shop.result(only(mail(everyone, 'relay')))['accepted'] == everyone
    assert server.take()[0][0].rcpt_tos == everyone
    stop(shop)


@pytest.mark.shared
def case_each_reply_has_its_result(test):
    shop, server = start(test)
    for name, why in (('clear', 'STARTTLS'), ('untrusted', 'certificate')):
        error = shop.error(only(mail('a@example.com', name)))
        assert kind(error) == 'communication' and why in error['detail'], error
    assert not server.senders

    for task, status, attempts in (
            (mail(['gone@example.com', 'gone2@example.com']), 550, 1),
            (mail('gone@example.com', bcc='a@example.com'), 550, 1),
            (mail(['gone@example.com', 'gone2@example.com'], cc='a@example.com'), 550, 1),
            (mail('a@example.com', 'banned'), 553, 1), (mail('spam@example.com'), 554, 1),
            ({**mail('full@example.com'), **ONCE}, 452, 2)):
        server.senders.clear()
        error = shop.error(retried(task))
        assert (kind(error), error['status'], len(server.senders)) == (
            'communication', status, attempts), error
    assert not server.take()

    result = shop.result(retried(mail(['a@example.com', 'gone@example.com', 'grey@example.com'])))
    (envelope, _), = server.take()
    assert envelope.rcpt_tos == result['accepted'] == ['a@example.com', 'grey@example.com']
    assert result['rejected'] == [{'address': 'gone@example.com', 'status': 550,
                                   'reply': '550-No such 550 user'}]

    again = shop.result(retried(mail('lost@example.com')))['messageId']
    assert [message['Message-ID'] for _, message in server.take()] == [again, again]
    assert again != result['messageId']
    assert kind(shop.error(retried({**mail('lost2@example.com'), **ONCE}))) == 'outcome-unknown'
    assert len(server.take()) == 1

    test.write('password', 'deferred')
    assert shop.error(only(mail('a@example.com')))['status'] == 454
    test.write('password', server.password)
    shop.result(only(mail('a@example.com')))

    for address, count in (('slow@example.com', 1), ('silent@example.com', 2)):
        name = shop.deploy(only(mail(address)))
        test.pawl_ok('wf', 'start', name, '--id', name)
        wait_until('the server to stall', lambda: server.stalled)
        test.pawl_ok('wf', 'cancel', name)
        wait_until('the connection to close', lambda: not server.stalled)
        assert len(server.envelopes) == count
    stop(shop)


def serve_one(test, server, **login):
    """Returns a shop that serves mail.office and http, and a function that checks its health."""
    test.defer(server.close)
    office = {'url': server.listen('smtp', make_certificate(Path(test.path('trusted.pem')))),
              'from': 'shop@example.com', **login}
    address = test.unused_address()
    kerberos = '[libdefaults]\ndns_lookup_kdc = false\ndns_canonicalize_hostname = false\n'
    shop = Shop(test, {'/': lambda _: (200, {}, [1])}, '--allow', 'private', '--listen', address,
                '--resources', test.write('r.yaml', json.dumps({'mail': {'office': office}})),
                environment={'SSL_CERT_FILE': test.path('trusted.pem'),
                             'KRB5_CONFIG': test.write('krb5.conf', kerberos)})
    return shop, lambda: test.pawl('health', f'http://{address}')


def replace_secret(test, text):
    Path(test.write('next', text)).replace(test.path('secret'))


def case_a_rejected_login_pauses_only_its_resource(test):
    server = MailServer()
    server.password, server.mechanisms = 'first-password', 'GSSAPI NTLM LOGIN'
    replace_secret(test, 'wrong-password')
    shop, health = serve_one(test, server, user='shop@corp.example', password={'file': 'secret'})
    wait_until('the rejection', lambda: '535 not *** or ***' in health().err)
    replace_secret(test, 'deferred')
    wait_until('the deferral', lambda: '454 Try later' in shop.connector.log())
    assert '454 Try later' in health().err
    Path(test.path('secret')).unlink()
    wait_until('the missing secret', lambda: 'cannot read' in health().err)
    replace_secret(test, server.password)
    shop.result(only(mail('a@example.com')))
    wait_until('readiness', lambda: health().code == 0)

    server.password, server.failed_logins = 'second-password', 0
    name = shop.deploy(only({'fork': {'branches': [
        {f'b{i}': {**mail('a@example.com'), **ONCE}} for i in range(12)]}}))
    test.pawl_ok('wf', 'start', name, '--id', name)
    wait_until('the rejection', lambda: 'mail.office takes no steps' in health().err)
    wait_until('the pause', lambda: [
        worker['types'] for worker in test.pawl_ok('worker', 'ls', '-o', 'json').json['workers']
    ] == [['http']])
    assert shop.result(only(http('get', shop.stub.at('/')))) == [1]
    server.mechanisms = 'GSSAPI CRAM-MD5'
    replace_secret(test, server.password)
    test.pawl_ok('wf', 'result', name)
    assert len(server.take()) == 13
    assert server.failed_logins <= 5  # three concurrent ones, and two retries on a slow machine
    stop(shop)


@pytest.mark.shared
def case_oauth_logs_in_with_a_cached_token(test):
    def issue(asked):
        if dict(urllib.parse.parse_qsl(asked.body)) != {
                'grant_type': 'client_credentials', 'client_id': 'app', 'scope': 'mail/.default',
                'client_secret': 'right-password'}:
            return 401, {}, {'error': 'invalid_client', 'echo': asked.body}
        server.token += 'token'
        return 200, {}, {'access_token': server.token, 'expires_in': 3599}

    server, authority = MailServer(), Stub({'/token': issue})
    server.mechanisms = 'LOGIN XOAUTH2'
    replace_secret(test, 'wrong-password')
    shop, health = serve_one(test, server, user='shop', oauth={
        'tokenUrl': authority.at('/token'), 'clientId': 'app', 'scope': 'mail/.default',
        'clientSecret': {'file': 'secret'}})
    wait_until('the rejection', lambda: 'invalid_client' in health().err)
    replace_secret(test, 'right-password')
    shop.result(only(mail('a@example.com')))
    assert server.token == 'token' and len(server.take()) == 1
    stop(shop)


@pytest.mark.shared
def case_other_mail_types_belong_to_workers(test):
    shop, server = start(test)
    test.spawn('worker', test.words('run', '--type', 'mail.send', '--', 'cat'))
    assert shop.result(only({'call': 'mail.send', 'with': {'any': 1}})) == {'any': 1}
    assert not server.senders
    selective = test.spawn('selective', test.words('connect', 'http', 'mail.clear'),
                           shop.environment)
    wait_until('its types', lambda: 'serving http, mail.clear in' in selective.log())


VALID = 'url: "smtps://127.0.0.1", from: a@example.com'


@pytest.mark.quick
def case_an_invalid_resource_file_is_rejected_with_its_position(test):
    for text, why in (
            ('', 'must be a map'), ('{}', 'nothing to serve'), ('mail: []', 'r.yaml:1:7: '),
            ('mial: {}', "did you mean 'mail'"), ('mail: { a.b: {} }', 'invalid resource name'),
            ('mail: { a: { url: "smtp://127.0.0.1" } }', "mail.a needs 'from'"),
            ('mail: { a: { url: "https://127.0.0.1", from: a@b } }', 'must be smtp://'),
            ('mail: { a: { url: "smtp://u:hidden@127.0.0.1", from: a@b } }', 'cannot have a login'),
            ('mail: { a: { url: "smtp://127.0.0.1", from: shop } }', 'not one address'),
            (f'mail: {{ a: {{ {VALID}, tls: false }} }}', 'with smtp://'),
            ('mail: { a: { url: "smtp://127.0.0.1", from: a@b, tls: false, user: u } }', 'expose'),
            (f'mail: {{ a: {{ {VALID}, user: u, oauth: {{}} }} }}', "needs 'tokenUrl'"),
            (f'mail: {{ a: {{ {VALID}, user: u }} }}', "needs 'password'"),
            (f'mail: {{ a: {{ {VALID}, user: u, password: hidden }} }}', '{ env: NAME }'),
            (f'mail: {{ a: {{ {VALID}, user: u, password: {{ env: NONE }} }} }}', 'is not set'),
            (f'mail: {{ a: {{ {VALID}, user: u, password: {{ file: no }} }} }}', 'cannot read')):
        outcome = test.pawl('connect', '--resources', test.write('r.yaml', text))
        assert outcome.code == 2 and why in outcome.err and 'hidden' not in outcome.err, outcome
    outcome = test.pawl('connect', 'mail.b', '--resources',
                        test.write('r.yaml', f'mail: {{ a: {{ {VALID} }} }}'))
    assert outcome.code == 2 and "no connector for 'mail.b'" in outcome.err, outcome
