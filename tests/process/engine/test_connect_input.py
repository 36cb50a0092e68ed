"""The connector with input as users supply it: saved secrets, base URLs and downloaded files."""
import base64
import email
import json
import pathlib

import pytest
from connector import Shop, echo, http, only
from named_services import call, connect, serve

PDF = b'%PDF-1.7\n' + bytes(range(256)) * 8


def download(asked, handler):
    handler.send_response(200)
    handler.send_header('Content-Type', 'application/pdf')
    handler.send_header('Content-Length', str(len(PDF)))
    handler.end_headers()
    handler.wfile.write(PDF)


@pytest.mark.shared
def case_secrets_and_base_urls(test):
    secrets = pathlib.Path(test.path('secrets'))
    secrets.mkdir()
    shop = Shop(test, {'/items/a%20b': echo,
                       '/oauth2/token': lambda asked: (
                           200, {}, {'access_token': 'granted', 'token_type': 'bearer'})},
                '--allow', '127.0.0.1', '--secrets', str(secrets))
    base = shop.stub.at('')
    files = {'url': f'\ufeff{base}\r\n', 'key': '\ufeffk-42\r\n', 'empty': '', 'lines': 'k-43\n\n'}
    for name, text in files.items():
        (secrets / name).write_bytes(text.encode())
    use, given = {'secrets': list(files)}, {'url': base, 'id': 'a b', 'up': '..'}

    def get(endpoint, key='key'):
        return only(http('get', endpoint, headers={'X-Key': f'${{ $secrets.{key} }}'}))

    sent = shop.result(get('${ $secrets.url }/items/{id}'), given, use)
    assert (sent['target'], sent['headers']['x-key']) == ('/items/a%20b', 'k-42')
    oauth2 = {'authority': '${ $secrets.url }', 'grant': 'client_credentials',
              'client': {'id': 'shop', 'secret': 's'}}
    sent = shop.result(get({'uri': '${ .url }/items/${ .id | @uri }',
                            'authentication': {'oauth2': oauth2}}), given, use)
    assert sent['headers']['authorization'] == 'Bearer granted'

    count = len(shop.stub.asked)
    for tasks, detail in ((get(base, 'empty'), "the secret 'empty' is empty; check its file"),
                          (get(base, 'lines'), "the secret 'lines' has a line break"),
                          (get('${ .missing? // "" }/items'), 'must begin with https://')):
        error = shop.error(tasks, given, use)
        assert error['type'].endswith('configuration')
        assert detail in error['detail']
        assert 'k-43' not in json.dumps(error)
    assert 'a segment of dots' in shop.doubt(get('${ .url }/items/${ .up }/x'), given, use)
    assert len(shop.stub.asked) == count


@pytest.mark.shared
def case_a_download_is_uploaded_as_the_same_bytes(test):
    shop = Shop(test, {'/invoice': download, '/archive': lambda asked: (200, {}, '')})

    def copy(body, **headers):
        return [{'get': http('get', shop.stub.at('/invoice'))},
                {'put': http('put', shop.stub.at('/archive'), body=body,
                             headers={name.replace('_', '-'): headers[name] for name in headers})}]

    def upload(body, **headers):
        shop.result(copy(body, **headers))
        return shop.stub.of('/archive')[-1]

    assert upload('${ . }', content_type='application/pdf').raw == PDF
    sent = upload({'$base64': '${ . }'})
    assert (sent.raw, sent.headers['content-type']) == (PDF, 'application/octet-stream')
    sent = upload('${ . }', content_type='application/pdf', content_transfer_encoding='base64')
    assert sent.raw == base64.b64encode(PDF)

    named = {'$base64': '${ . }', 'filename': 'invoice.pdf', 'contentType': 'application/pdf'}
    sent = upload({'note': 'YWJj', 'file': [named, {'$base64': '${ . }'}]},
                  content_type='multipart/form-data')
    message = email.message_from_bytes(
        f'Content-Type: {sent.headers["content-type"]}\n\n'.encode() + sent.raw)
    assert [(part.get_filename(), part.get_content_type()) for part in message.get_payload()] == [
        (None, 'text/plain'), ('invoice.pdf', 'application/pdf'),
        ('file', 'application/octet-stream')]
    assert sent.raw.count(b'\r\n\r\n' + PDF + b'\r\n--') == 2
    assert b'\r\n\r\nYWJj\r\n--' in sent.raw

    count = len(shop.stub.of('/archive'))
    error = shop.error(copy({'file': '${ @base64d }'}, content_type='multipart/form-data'))
    assert error['type'].endswith('configuration')
    assert '$base64' in error['detail']
    assert len(shop.stub.of('/archive')) == count


@pytest.mark.shared
def case_a_resources_secret_ends_before_its_blank_lines(test):
    stub, path = serve(test, {'*': lambda _: (200, {}, {})}), pathlib.Path(test.write('key', 'k'))
    shop = connect(test, {'crm': {'url': stub.at(''), 'query': {'key': {'file': 'key'}}},
                          'shop': {'url': stub.at(''), 'key': {'file': 'key'}}})

    for text, key in ((b'k-42\n  \n', 'k-42'), (b'k-42\r\n\t\r\n ', 'k-42'), (b'k 42 \n', 'k 42 ')):
        path.write_bytes(text)
        shop.result(call('crm', 'get', '/a'))
        assert stub.asked[-1].query == {'key': key}

    path.write_text('k-42\n# expires in May\n')
    detail = shop.error(call('shop', 'get', '/a'))['detail']
    assert f"the secret '{path}' has a line break" in detail and 'k-42' not in detail
