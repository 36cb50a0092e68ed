"""`call: model.NAME` against a scripted provider."""
import json
import threading
import time
import urllib.request
from pathlib import Path

import pytest

from cluster import Test, wait_until
from connector import Shop, echo, http, only
from model_provider import ModelProvider, completion, failure, text, tool_calls
from tunnel_proxy import TunnelProxy

KEY = 'sk-first/key'
ASKED = [{'role': 'user', 'content': 'Wo ist "meine" Rechnung?\n🎉'}]
QUEUE = {'type': 'object', 'required': ['queue'],
         'properties': {'queue': {'enum': ['billing', 'other']}}}
ORDER = {'name': 'order_get', 'description': 'Look up an order', 'parameters': {
    '$schema': 'http://json-schema.org/draft-07/schema#', 'type': 'object', 'required': ['id'],
    'properties': {'id': {'type': 'integer'}}}}


def ask(name='small', **more):
    return {'call': f'model.{name}', 'with': {'messages': ASKED, **more}}


def retried(task):
    return only({'try': only(task), 'catch': {'retry': {'limit': {'attempt': {'count': 1}}}}})


def kind(error):
    return error['type'].rpartition('/')[2]


def start(test, *options, types=(), sections=None):
    provider = ModelProvider()
    test.defer(provider.stub.close)
    test.write('key', KEY + '\n')
    models = {'small': {'url': provider.url + '/', 'model': 'tiny', 'key': {'file': 'key'}},
              'tuned': {'url': provider.url, 'model': 'big',
                        'options': {'temperature': 0, 'seed': 1, 'max_completion_tokens': 9}},
              'azure': {'url': provider.url, 'model': 'o', 'query': {'api-version': 'v', 'a': '&'},
                        'headers': {'X-Proxy-Key': {'file': test.write('proxy-key', 'of-a-proxy')},
                                    'api-key': {'file': 'key'}, 'X-Team': 'shop'}},
              'down': {'url': f'http://{test.unused_address()}/v1', 'model': 'none'}}
    path = test.write('r.yaml', json.dumps({'model': models, **(sections or {})}))
    return Shop(test, {}, '--resources', path, *options, types=types), provider


def stop(shop):
    shop.connector.terminate()
    assert shop.connector.wait() == 0
    assert KEY not in shop.connector.log()


def tokens(address):
    with urllib.request.urlopen(f'http://{address}/metrics') as response:
        samples = dict(line.rsplit(' ', 1) for line in response.read().decode().splitlines())
    return [int(samples[f'pawl_connect_model_tokens_total{{type="model.small",direction="{way}"}}'])
            for way in ('input', 'output')]


@pytest.mark.shared
def case_answers_values_and_usage(test):
    address = test.unused_address()
    shop, provider = start(test, '--listen', address)
    wait_until('the connector', lambda: 'serving' in shop.connector.log())
    assert tokens(address) == [0, 0] and not provider.requests

    message = {'role': 'assistant', 'content': '${ .x } Grüße', 'extra_content': {'sign': [1]}}
    provider.script(completion(message))
    assert shop.result(only(ask(tools=[], schema=None))) == {
        'message': message, 'text': message['content'], 'toolCalls': [], 'finishReason': 'stop',
        'usage': {'inputTokens': 10, 'outputTokens': 3, 'totalTokens': 13}}
    assert provider.requests == [{'model': 'tiny', 'messages': ASKED, 'max_tokens': 4096}]
    assert provider.stub.asked[0].headers['authorization'] == f'Bearer {KEY}'

    provider.script(text([{'type': 'thinking', 'text': 'Hm'}, {'type': 'text', 'text': 'a'},
                          {'type': 'text', 'text': 'b'}], None, usage=None))
    result = shop.result(only(ask('tuned', options={'temperature': 0.5, 'seed': None})))
    assert (result['text'], set(result['usage'].values())) == ('ab', {0})
    assert provider.requests[-1] == {'model': 'big', 'messages': ASKED, 'temperature': 0.5,
                                     'max_completion_tokens': 9}
    assert 'authorization' not in provider.stub.asked[-1].headers

    test.write('key', 'second')
    provider.script(text('{"queue": "sales"}'), text('{"queue": "billing"}'))
    result = shop.result(only(ask(schema=QUEUE)))
    assert (result['value'], result['usage']['totalTokens']) == ({'queue': 'billing'}, 26)
    first, second = provider.requests[-2:]
    assert first['response_format'] == {'type': 'json_schema',
                                        'json_schema': {'name': 'value', 'schema': QUEUE}}
    *earlier, correction = second['messages']
    assert earlier == [*ASKED, {'role': 'assistant', 'content': '{"queue": "sales"}'}]
    assert correction['role'] == 'user' and 'invalid: /queue' in correction['content']
    assert provider.stub.asked[-1].headers['authorization'] == 'Bearer second'

    for answer, why in (('Billing, I think.', 'not JSON'), ('{}', 'queue'),
                        ('[' * 99 + ']' * 99, 'not JSON')):
        provider.script(text(answer), text(answer))
        error = shop.error(only(ask(schema=QUEUE)))
        assert kind(error) == 'validation' and why in error['detail'], error
        assert answer in error['detail'] and not provider.replies
    assert tokens(address) == [90, 27]
    stop(shop)


@pytest.mark.shared
def case_a_reasoning_model_on_azure(test: Test) -> None:
    shop, provider = start(test)
    rejection = failure(400, "Unsupported parameter: 'max_tokens' is not supported with this "
                             "model. Use 'max_completion_tokens' instead.")

    def limits() -> list[dict[str, int]]:
        requests = provider.requests
        provider.stub.asked.clear()
        return [{key: body[key] for key in body if key.startswith('max_')} for body in requests]

    provider.script(failure(400, f"'max_tokens' or 'max_completion_tokens' is too large: {KEY}"))
    assert 'too large: ***' in shop.error(only(ask('azure')))['detail']
    [asked] = provider.stub.asked
    assert asked.query == {'api-version': 'v', 'a': '&'} and 'authorization' not in asked.headers
    assert (asked.headers['api-key'], asked.headers['x-team']) == (KEY, 'shop')
    assert limits() == [{'max_tokens': 4096}]
    provider.script(rejection, rejection)
    assert shop.error(only(ask('azure')))['status'] == 400 and len(limits()) == 2

    fenced = '<think>Hm</think>```json\n{"queue": "billing"}\n```'
    provider.script(rejection, text(fenced.replace('billing', 'sales')), text(fenced))
    result = shop.result(only({**ask('azure', schema=QUEUE),
                               'metadata': {'pawl': {'atMostOnce': True}}}))
    assert (result['value'], result['text']) == ({'queue': 'billing'}, fenced)
    assert limits() == [{'max_tokens': 4096}, *2 * [{'max_completion_tokens': 16384}]]
    for name, limit in (('azure', 7), ('azure', None), ('small', 7)):
        provider.script(text('Hi'))
        shop.result(only(ask(name, options={'max_tokens': limit})))
    assert limits() == [{'max_completion_tokens': 7}, {}, {'max_tokens': 7}]
    stop(shop)


@pytest.mark.shared
def case_a_provider_that_rejects_the_schema_gets_it_in_a_message(test):
    shop, provider = start(test)
    billing, stated = text('{"queue": "billing"}'), json.dumps(QUEUE, separators=(',', ':'))

    def rejection(parameter, status=400):
        return status, {}, {'error': {'message': 'Nein.', 'param': parameter}}

    def sent(*replies):
        requests = provider.requests
        provider.stub.asked.clear()
        provider.replies[:] = replies
        return requests

    for rejected in (rejection(None), rejection('response_format.json_schema', 422)):
        sent(rejected, text('Billing.'), billing)
        task = {**ask(schema=QUEUE), 'metadata': {'pawl': {'atMostOnce': True}}}
        assert shop.result(only(task))['value'] == {'queue': 'billing'}
        first, second, correction = sent()
        assert first['messages'] == ASKED and 'response_format' in first
        assert 'response_format' not in second and 'response_format' not in correction
        [message] = second['messages']
        assert message['content'].startswith(ASKED[0]['content'])
        assert message['content'].endswith(stated)

    own = {'response_format': {'type': 'json_schema', 'json_schema': {'strict': True}}}
    for arguments, rejected, count in (({'schema': QUEUE}, rejection(None), 2),
                                       ({'schema': QUEUE}, rejection('messages'), 1),
                                       ({'schema': QUEUE}, rejection(None, 403), 1),
                                       ({'schema': QUEUE, 'options': own}, rejection(None), 1),
                                       ({}, rejection(None), 1)):
        sent(*[rejected] * 3)
        assert 'Nein.' in shop.error(only(ask(**arguments)))['detail']
        assert len(sent()) == count

    system = {'role': 'system', 'content': 'Choose.'}
    parts = {'role': 'user', 'content': [{'type': 'text', 'text': 'Hi'}]}
    for messages, chosen in (([system], None), ([system, parts], {'type': 'json_object'})):
        sent(billing)
        options = {'response_format': chosen, 'reasoning_effort': 'none'}
        shop.result(only(ask(messages=messages, schema=QUEUE, options=options)))
        [request] = sent()
        assert (request.get('response_format'), request['reasoning_effort']) == (chosen, 'none')
        unchanged, user = request['messages']
        assert (unchanged, user['role']) == (system, 'user')
        assert (user['content'][1]['text'] if chosen else user['content']).endswith(stated)
    stop(shop)


@pytest.mark.shared
def case_steps_wait_after_a_rejected_key(test: Test) -> None:
    address = test.unused_address()
    shop, provider = start(test, '--listen', address)

    def is_ready() -> bool:
        with urllib.request.urlopen(f'http://{address}/metrics') as response:
            return b'\npawl_connect_ready 1' in response.read()

    provider.stub.answers['/v1/chat/completions'] = lambda asked: (
        failure(401, 'bad key') if 'renewed' not in str(asked.headers)
        else text('Hi') if 'messages' in asked.body else failure(400, 'no messages'))
    for name in ('small', 'azure'):
        assert 'status 401: bad key' in shop.error(only(ask(name)))['detail']
        assert not is_ready() and f'model.{name} takes no steps' in shop.connector.log()
        test.pawl_ok('wf', 'start', shop.deploy(only(ask(name))), '--id', name)
    Path(test.write('next', 'also wrong')).replace(test.path('key'))
    wait_until('a check', lambda: {'model': 'tiny'} in provider.requests)
    assert not is_ready()
    Path(test.write('next', 'renewed')).replace(test.path('key'))
    for name in ('small', 'azure'):
        assert test.pawl_ok('-o', 'json', 'wf', 'result', name).json['text'] == 'Hi'
    wait_until('readiness', is_ready)
    for secret in ('key', 'proxy-key'):
        moved = Path(test.path(secret)).replace(test.path('moved'))
        assert 'has no key' in shop.error(only(ask('azure')))['detail'] and not is_ready()
        moved.replace(test.path(secret))
        wait_until('readiness', is_ready)
    stop(shop)


@pytest.mark.shared
def case_tool_calls_are_checked(test):
    shop, provider = start(test)
    reply = tool_calls(('order_get', {'id': 3}), ('now', ''), ('order_get', '{"id": '),
                       ('order_get', {'id': 'three'}), ('now', [1]), ('order_delete', {'id': 3}))
    message = reply[2]['choices'][0]['message']
    message['tool_calls'].append({'id': '', 'function': {'name': 'now', 'arguments': {'a': 1}}})
    provider.script(reply)
    wrapped = {'type': 'function', 'function': {'name': 'now'}}
    result = shop.result(only(ask(tools=[ORDER, wrapped], schema=QUEUE)))
    assert provider.requests[0]['tools'] == [{'type': 'function', 'function': ORDER}, wrapped]
    assert result['message'] == message and 'value' not in result
    calls = result['toolCalls']
    assert [(one['id'], one['name']) for one in calls] == [
        (one['id'], one['function']['name']) for one in message['tool_calls']]
    assert [one.get('arguments') for one in calls] == [{'id': 3}, {}, *[None] * 4, {'a': 1}]
    for one, why in zip(calls[2:6], ('not JSON', '/id', 'not a JSON object', 'no tool'),
                        strict=True):
        assert why in one['error'], one

    openapi = {'properties': {'id': {'type': 'integer', 'nullable': True, 'x-unit': 'a'}}}
    standard = {'properties': {'id': {'type': ['integer', 'null'], 'x-unit': 'a'}}}
    provider.script(tool_calls(('order_get', {'id': None})))
    result = shop.result(only(ask(tools=[ORDER | {'parameters': openapi}], schema=openapi)))
    assert result['toolCalls'][0]['arguments'] == {'id': None}
    assert provider.requests[-1]['tools'][0]['function']['parameters'] == standard
    assert provider.requests[-1]['response_format']['json_schema']['schema'] == standard
    stop(shop)


@pytest.mark.shared
def case_a_failure_is_never_data(test):
    shop, provider = start(test)
    for reply, expected, why, attempts in (
            (text('{"queue": "billing"}', 'length'), 'runtime', 'truncated', 1),
            (tool_calls(('order_get', {'id': 1}), finish_reason='length'), 'runtime', 'trunc', 1),
            (text('So', 'content_filter'), 'runtime', 'content filter', 1),
            (completion({'content': None, 'refusal': 'No.'}), 'runtime', 'answer: No.', 1),
            (text('\n '), 'runtime', 'empty', 2),
            (text(''), 'runtime', 'empty', 2), (text('So', 'abort'), 'communication', 'abort', 2),
            (failure(403, f'bad key {KEY}'), 403, 'status 403: bad key ***', 1),
            ((400, {}, [{'error': {'message': 'too long'}}]), 400, 'status 400: too long', 2),
            ((404, {}, {'error': 'no such model'}), 404, '404: no such model', 1),
            (failure(429, 'slow down'), 429, 'slow down', 2),
            ((429, {}, {'error': {'message': 'pay', 'code': 'insufficient_quota'}}), 429, 'pay', 1),
            ((502, {}, f'<h1>Bad Gateway</h1>{KEY}'), 502, 'Bad Gateway</h1>***', 2),
            ((307, {'Location': provider.stub.at('/other')}, ''), 307, '307', 1),
            (failure(200, 'overloaded'), 'communication', 'overloaded', 2),
            ((200, {}, '<html>'), 'communication', 'not JSON', 2),
            ((200, {}, {'choices': []}), 'communication', 'not a chat completion', 2),
            (completion({'tool_calls': [{}]}), 'communication', 'not a chat completion', 2)):
        provider.stub.asked.clear()
        provider.replies[:] = [reply, reply]
        error = shop.error(retried(ask(schema=QUEUE, tools=[ORDER])))
        assert expected == kind(error) or (kind(error), error['status']) == (
            'communication', expected), error
        assert why in error['detail'] and len(provider.requests) == attempts, error
        if why == 'pay':
            assert (error['data']['status'], error['data']['body']) == (429, reply[2])
    assert kind(shop.error(only(ask('down')))) == 'communication'

    provider.stub.asked.clear()
    for arguments, why in (
            ({'messages': []}, "'messages' must be"), ({'messages': 'Hi'}, "'messages' must be"),
            ({'messages': [{'role': 'user', 'content': '${ .typo }'}]}, 'missing or null'),
            ({'messages': ['Hi']}, 'messages[0]'), ({'secrets': []}, "argument 'secrets'"),
            ({'schema': {'type': 'text'}}, 'JSON Schema'), ({'tools': {}}, 'must be a list'),
            ({'tools': [{}]}, 'tools[0]'), ({'tools': [ORDER, ORDER]}, 'two tools'),
            ({'tools': [{'name': 'a', 'inputSchema': {}}]}, "'inputSchema'"),
            ({'tools': [{'name': 'a', 'parameters': 1}]}, "the tool 'a'"),
            ({'options': 1}, 'must be a map'), ({'options': {'model': 'big'}}, "set 'model'")):
        error = shop.error(retried(ask(**arguments)))
        assert kind(error) == 'configuration' and why in error['detail'], error
    Path(test.path('key')).unlink()
    assert 'model.small has no key' in shop.error(only(ask()))['detail']
    assert not provider.requests
    stop(shop)


@pytest.mark.shared
def case_at_most_once_is_not_retried_after_an_accepted_request(test):
    shop, provider = start(test)
    once = {**ask(schema=QUEUE), 'metadata': {'pawl': {'atMostOnce': True}}}
    for replies, expected in (
            ([(200, {}, '<html>')], 'communication'),
            ([(200, {}, {'choices': []})], 'communication'),
            ([failure(200, 'overloaded')], 'communication'),
            ([text('So', 'abort')], 'communication'), ([text('')], 'runtime'),
            ([text('{}'), text('{}')], 'validation'),
            ([text('{}'), failure(503, 'busy')], 'communication'),
            ([failure(504, 'late')], 'outcome-unknown'),
            ([failure(503, 'busy'), text('')], 'runtime')):
        provider.stub.asked.clear()
        provider.replies[:] = [*replies, text('{"queue": "billing"}')]
        error = shop.error(retried(once))
        assert (kind(error), len(provider.requests)) == (expected, len(replies)), error
    stop(shop)


@pytest.mark.shared
def case_a_lost_or_late_response(test):
    shop, provider = start(test)
    for header, delay_s in (({'Retry-After': '1'}, 1), ({'Retry-After': '0.6'}, 0.6),
                            ({'retry-after-ms': '600'}, 0.6)):
        provider.script(failure(429, 'later', header), text('Hi'))
        began = time.monotonic()
        assert shop.result(retried(ask()))['text'] == 'Hi' and time.monotonic() - began >= delay_s
    provider.stub.asked.clear()

    answers, path, closed = provider.stub.answers, '/v1/chat/completions', threading.Event()
    answers[path] = lambda asked, handler: None
    once = {**ask(), 'metadata': {'pawl': {'atMostOnce': True}}}
    assert kind(shop.error(retried(once))) == 'outcome-unknown' and len(provider.requests) == 1

    answers[path] = lambda asked, handler: (handler.rfile.read(), closed.set())
    test.pawl_ok('wf', 'start', shop.deploy(only(ask())), '--id', 'slow')
    wait_until('the request', lambda: len(provider.requests) == 2)
    test.pawl_ok('wf', 'cancel', 'slow')
    wait_until('the connection to close', closed.is_set)
    stop(shop)


@pytest.mark.shared
def case_a_resource_opens_its_address_to_no_other_step(test):
    shop, provider = start(test, types=('http',))
    provider.stub.answers['/admin'] = echo
    provider.script(text('Hi'))
    error = shop.error([{'first': ask()}, {'second': http('get', provider.stub.at('/admin'))}])
    assert kind(error) == 'authorization' and error['instance'].endswith('second'), error
    assert not provider.stub.of('/admin')

    test.spawn('worker', test.words('run', '--type', 'model.train', '--', 'cat'))
    assert shop.result(only({'call': 'model.train', 'with': {'any': 1}})) == {'any': 1}
    selective = test.spawn('selective', test.words('connect', 'model.tuned', *shop.options))
    wait_until('its types', lambda: 'serving model.tuned in' in selective.log())
    stop(shop)


@pytest.mark.shared
def case_the_proxy_applies(test):
    proxy = TunnelProxy(test)
    shop, provider = start(test, sections={'http': {'proxy': {'url': proxy.url}}})
    proxy.routes[f'127.0.0.1:{provider.stub.port}'] = ('127.0.0.1', provider.stub.port)
    provider.script(text('Hi'))
    assert shop.result(only(ask()))['text'] == 'Hi' and proxy.requested == list(proxy.routes)
    stop(shop)


VALID = 'url: "http://127.0.0.1/v1", model: m'


@pytest.mark.quick
def case_an_invalid_model_resource_is_rejected_with_its_position(test):
    for settings, why in (
            ('', "needs 'url'"), ('url: "http://127.0.0.1"', "needs 'model'"),
            ('url: "127.0.0.1/v1", model: m', 'must be like'),
            ('url: "http://", model: m', 'must be like'),
            ('url: "http://127.0.0.1/v1?key=hidden", model: m', 'cannot have a login'),
            ('url: "http://127.0.0.1/v1/chat/completions", model: m', 'base URL'),
            (f'{VALID}, key: hidden', '{ env: NAME }'), (f'{VALID}, key: {{ env: NO }}', 'not set'),
            (f'{VALID}, option: {{}}', "did you mean 'options'"), (f'{VALID}, options: 1', 'a map'),
            (f'{VALID}, headers: {{ Api-Key: hidden }}', '{ env: NAME }'),
            (f'{VALID}, headers: {{ "a b": c }}', 'name of this header'),
            (f'{VALID}, key: {{ env: PATH }}, headers: {{ Authorization: a }}', 'remove one'),
            (f'{VALID}, headers: [a]', 'a map'), (f'{VALID}, query: a=b', 'a map'),
            (f'{VALID}, options: {{ stream: true }}', "cannot set 'stream'")):
        outcome = test.pawl('connect', '--resources',
                            test.write('r.yaml', f'model: {{ a: {{ {settings} }} }}'))
        assert outcome.code == 2 and why in outcome.err and 'r.yaml:1:' in outcome.err, outcome
        assert 'hidden' not in outcome.err
    outcome = test.pawl('connect', 'model.b')
    assert outcome.code == 2 and 'each model.NAME in the file' in outcome.err, outcome
