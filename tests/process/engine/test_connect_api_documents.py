"""Named services with what the OpenAPI documents of Stripe, GitHub, PayPal and Slack contain."""
import json
import re

import pytest
from connector import only
from named_services import connect, serve

FILE = {'name': 'a.txt', 'text': 'hello'}
DEEP = {'style': 'deepObject', 'explode': True}


def post(name, media_type, required=False, **media):
    return {'post': {'operationId': name,
                     'requestBody': {'required': required, 'content': {media_type: media}}}}


@pytest.mark.shared
def case_bodies_are_sent_as_the_vendors_expect_them(test):
    paths = {
        '/files': post('files', 'multipart/form-data', True,
                       encoding={'link': DEEP, 'expand': DEEP}),
        '/customer': post('customer', 'application/x-www-form-urlencoded', encoding={'tags': DEEP}),
        '/asset': post('asset', 'application/octet-stream', True),
        '/capture': post('capture', 'application/json', schema={'$ref': '#/components/schemas/a'}),
        '/refund': post('refund', 'application/json', schema={'type': 'object', 'required': ['a']})}
    test.write('new.json', json.dumps({'openapi': '3.0.0', 'paths': paths,
                                       'components': {'schemas': {'a': {'type': 'object'}}}}))
    test.write('old.json', json.dumps({'swagger': '2.0', 'paths': {'/photo': {'post': {
        'operationId': 'photo', 'parameters': [
            {'name': name, 'in': 'formData', 'type': 'string', 'required': True}
            for name in ('token', 'crop', 'image')]}}}}))
    stub = serve(test, dict.fromkeys([*paths, '/photo'], lambda _: (200, {}, {})))
    shop = connect(test, {name: {'url': stub.at(''), 'openapi': f'{name}.json'}
                          for name in ('new', 'old')})

    def sent(operation, service='new', **more):
        shop.result(only({'call': f'api.{service}', 'with': {'operation': operation, **more}}))
        return stub.asked[-1].headers.get('content-type'), stub.asked[-1].body

    def fields(*operation, **more):
        return re.findall(r' name="(.*?)".*?\r\n\r\n(.*?)\r\n', sent(*operation, **more)[1], re.S)

    assert fields('files', files={'file': FILE}) == [('file', 'hello')]
    assert fields('files', files={'file': FILE},
                  body={'link': {'create': True, 'note': 'a=&b'}, 'expand': ['links']}) == [
        ('link[create]', 'true'), ('link[note]', 'a=&b'), ('expand[0]', 'links'), ('file', 'hello')]
    assert sent('customer', body={'tags': []})[1] == 'tags='
    assert sent('asset', file={**FILE, 'type': 'a/b'}) == ('a/b', 'hello')
    assert sent('capture') == ('application/json', '{}')
    assert sent('capture', parameters={'a': 1}) == ('application/json', '{"a":1}')
    assert sent('refund') == (None, '')
    assert fields('photo', 'old', body={'crop': '1'}, files={'image': FILE}) == [
        ('crop', '1'), ('image', 'hello')]
