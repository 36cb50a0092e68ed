"""A resource file has the same effect as in every release. test_sql_tables.py covers `sql`."""

import ssl
from pathlib import Path

import pytest
from answers import fields
from cluster import Test
from mail_server import MailServer, make_certificate
from model_provider import ModelProvider, text
from name_server import NameServer
from releases import LAST, Programs, Release
from scenario import ask
from stub import Stub, basic
from tunnel_proxy import TunnelProxy

EVERY_KEY = '''
http:
  nameserver: %(names)s
  hosts:
    stock.test: { srv: _http._tcp.stock.test }
    127.0.0.1: { certificate: tls.pem, key: tls.key }
  proxy: { url: '%(proxy)s', user: shop, password: { env: PASSWORD }, except: [ '*.test' ] }
mail:
  office: { url: '%(mail)s', from: shop@example.com, user: shop, password: { file: password } }
model:
  small: { url: '%(model)s', model: tiny, key: { env: PASSWORD }, options: { temperature: 0 } }
'''
CALLS = '''
document: { dsl: '1.0.3', namespace: shop, name: calls, version: '1.0.0' }
do:
  - all:
      fork:
        branches:
          - stock: { call: http, with: { method: get, endpoint: 'http://stock.test/' } }
          - bank: { call: http, with: { method: get, endpoint: 'https://127.0.0.1:%d/' } }
          - mail: { call: mail.office, with: { to: [ ada@example.com ], subject: Hi, text: Hi } }
          - model: { call: model.small, with: { messages: [ { role: user, content: Hi } ] } }
'''


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_every_setting_keeps_its_effect(test: Test, today: Programs, release: Release) -> None:
    certificate = Path(test.path('tls.pem'))
    tls = make_certificate(certificate)
    pair = test.write('pair.pem', certificate.read_text() + Path(test.path('tls.key')).read_text())
    stock = Stub({'/': lambda _: (200, {}, ['stock'])})
    bank = Stub({'/': lambda _: (200, {}, ['bank'])}, pair)
    bank.server.socket.context.verify_mode = ssl.CERT_REQUIRED
    bank.server.socket.context.load_verify_locations(certificate)
    mail, model, names = MailServer(), ModelProvider(), NameServer(test)
    for server in (stock, bank, mail, model.stub):
        test.defer(server.close)
    names.services['_http._tcp.stock.test'] = [(0, 1, stock.port, 'one.test')]
    names.addresses['one.test'] = '127.0.0.1'
    mail.password = 'hunter2'
    proxy = TunnelProxy(test, basic('shop', mail.password))
    proxy.routes = {f'127.0.0.1:{it.port}': ('127.0.0.1', it.port) for it in (bank, model.stub)}
    test.write('password', mail.password)
    test.environment.update(PASSWORD=mail.password, SSL_CERT_FILE=str(certificate))
    path = test.write('resources.yaml', EVERY_KEY % {
        'names': names.address, 'proxy': proxy.url, 'mail': mail.listen('smtp', tls),
        'model': model.url})
    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', test.write('calls.yaml', CALLS % bank.port))

    def call_with(programs: Programs) -> set[str]:
        programs.use(test)
        model.script(text('Hello'))
        proxy.requested.clear()
        connector = test.spawn('connector', test.words(
            'connect', 'http', '--resources', path, '--allow', '127.0.0.1', namespace='shop'))
        results = ask(test, 'wf start calls --wait')
        connector.terminate()
        assert connector.wait() == 0
        assert results[:2] == [['stock'], ['bank']]
        assert set(proxy.requested) == set(proxy.routes)
        assert [envelope.mail_from for envelope, _ in mail.take()] == ['shop@example.com']
        assert {'model': 'tiny', 'temperature': 0}.items() <= model.requests[-1].items()
        assert model.stub.asked.pop().headers['authorization'] == f'Bearer {mail.password}'
        return fields(results)

    assert call_with(release.programs()) - call_with(today) == set()
