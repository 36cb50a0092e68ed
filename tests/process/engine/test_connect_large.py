"""Responses and OpenAPI documents that are larger than an expression can read."""
import json
import threading

import pytest

from cluster import wait_until
from connector import Shop, echo, http, only


@pytest.mark.shared
def case_a_response_of_8_mib_is_reduced_by_output_as(test):
    records = [{'id': i, 'state': 'open' if i % 4 else 'paid'} for i in range(240_000)]
    text = json.dumps(records).ljust(8 << 20)
    shop = Shop(test, {
        '/large': lambda asked: (200, {'Content-Type': 'application/json'}, text),
        '/small': lambda asked: (200, {}, records[:2])})

    def call(path, output):
        return only({**http('get', shop.stub.at(path)), 'output': {'as': output}})

    assert shop.result(call('/large', 'map(select(.state == "paid")) | length')) == 60_000
    template = {'first': '${ first(.[].id) # a comment\n}', 'none': '${ empty }',
                'fixed': {'a': -1}, 'list': [1, '${ .[1].state }'],
                'a "text"': '${ .[0] } ${ .[0].state }\\(${ null }'}
    assert shop.result(call('/large', template)) == shop.result(call('/small', template))
    assert shop.error(call('/large', '.id'))['type'].endswith('expression')
    assert shop.result(call('/large', '[$input, length]')) == [{}, len(records)]
    assert shop.result(call('/large', '{ all: . }')) == {'all': records}


@pytest.mark.shared
def case_a_reduced_response_is_not_taken_for_the_response(test):
    is_migrated = threading.Event()
    test.defer(is_migrated.set)
    shop = Shop(test, {'/large': lambda asked: is_migrated.wait() and (200, {}, 'x' * (7 << 20))})
    task = http('get', shop.stub.at('/large'))
    name = shop.deploy(only({**task, 'output': {'as': 'length'}}))
    test.pawl_ok('wf', 'start', name, '--id', 'one')
    wait_until('the request', lambda: shop.stub.asked)
    head = {'dsl': '1.0.3', 'namespace': test.namespace, 'name': name, 'version': '2.0.0',
            'metadata': {'pawl': {'defaults': 'standard'}}}
    unfiltered = json.dumps({'document': head, 'do': only(task)})
    test.pawl_ok('def', 'deploy', test.write('unfiltered.json', unfiltered))
    test.pawl_ok('wf', 'migrate', 'one', '--to', '2.0.0')
    is_migrated.set()
    assert "earlier 'output.as'" in test.pawl('-o', 'json', 'wf', 'result', 'one').json['detail']


@pytest.mark.parametrize('start', ['', '# YAML\n'], ids=['json', 'yaml'])
@pytest.mark.shared
def case_an_openapi_document_may_have_8_mib(test, start):
    paths = {f'/p{i}': {'get': {'operationId': f'o{i}', 'tags': list('abcdefgh')}}
             for i in range(86_000)}
    text = (start + json.dumps({'openapi': '3.0.3', 'paths': paths})).ljust(8 << 20)
    shop = Shop(test, {'/api': lambda asked: (200, {}, text), '/p85999': echo}, types=('openapi',))
    name = shop.deploy(only({'call': 'openapi', 'with': {
        'document': {'endpoint': shop.stub.at('/api')}, 'operationId': 'o85999'}}), None)
    # With sanitizers, reading the document takes seconds of a processor that many cases share.
    assert test.pawl_ok('-o', 'json', 'wf', 'start', name, '-i', '{}', '--wait',
                        deadline_s=300).json
