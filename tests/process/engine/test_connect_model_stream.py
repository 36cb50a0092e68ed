"""A model step with `stream: true`, against the forms in which providers stream."""
import json
import threading

import pytest

from cluster import wait_until
from connector import Shop, only
from model_provider import (
    USAGE,
    ModelProvider,
    completion,
    delta,
    ending,
    failure,
    stream,
    text,
)

ASKED = [{'role': 'user', 'content': 'Hello'}]
TOOLS = [{'name': 'order_get'}, {'name': 'stock'}]
QUEUE = {'type': 'object', 'required': ['queue']}


def function_call(id, name, arguments, **more):
    return {'id': id, 'type': 'function', 'function': {'name': name, 'arguments': arguments},
            **more}


def pieces(*calls):
    return [delta(tool_calls=[call]) for call in calls]


def arguments(text, **more):
    return {'function': {'arguments': text}, **more}


CALLS = {'content': None, 'tool_calls': [function_call('a', 'order_get', '{"id": 7}'),
                                         function_call('b', 'stock', '{}')]}
SIGNED = {'extra_content': {'google': {'thought_signature': 'c2ln'}}}
THOUGHT = {'type': 'reasoning.text', 'format': 'unknown', 'index': 0}
ENCRYPTED = {'type': 'reasoning.encrypted', 'data': 'AAAA', 'index': 0}
WIRE = f': busy\r\n\r\ndata:{json.dumps(delta(content="Grüße 🎉"), ensure_ascii=False)}\r\n\r\n'
# The message without streaming, its finish reason, and the events of the same answer.
FORMS = {
    'text': ({'content': 'Hello there', 'refusal': None}, 'stop', [
        {'choices': [], 'prompt_filter_results': []},
        delta(role='assistant', content='', refusal=None), delta(content='Hello'),
        delta(role='assistant', content=' there'), *ending()]),
    'single bytes': ({'content': 'Grüße 🎉'}, 'stop', [
        *(bytes([byte]) for byte in WIRE.encode()), *ending()]),
    'no last event': ({'content': 'a'}, 'stop', [{**delta('stop', content='a'), 'usage': USAGE}]),
    'interleaved calls': (CALLS, 'tool_calls', [
        delta(content=''),
        *pieces(function_call('a', 'order_get', '', index=0),
                function_call('b', 'stock', '{', index=1), arguments('{"id"', index=0),
                arguments('}', index=1, id=''), arguments(': 7}', index=0, id=None)),
        *ending('tool_calls')]),
    'calls with one index': (CALLS, 'tool_calls', [
        *pieces(*({**call, 'index': 0} for call in CALLS['tool_calls'])), *ending('tool_calls')]),
    'a call that is sent twice': (CALLS, 'tool_calls', [
        *pieces(function_call('a', 'order_get', '{"id": 7}', index=0),
                function_call('a', 'order_get', '{"id"', index=1), arguments(': 7}', index=1),
                function_call('b', 'stock', '', index=2),
                function_call('b', 'stock', '{}', index=3)),
        *ending('tool_calls')]),
    'tools with one ID': (
        {**CALLS, 'tool_calls': [{**call, 'id': 'a'} for call in CALLS['tool_calls']]},
        'tool_calls', [
            *pieces(*({**call, 'id': 'a', 'index': at}
                     for at, call in enumerate(CALLS['tool_calls']))),
            *ending('tool_calls')]),
    'calls without an index': (
        {**CALLS, 'tool_calls': [{**CALLS['tool_calls'][0], **SIGNED}, CALLS['tool_calls'][1]]},
        'tool_calls', [
            *pieces(function_call('a', 'order_get', '{"id"', **SIGNED), arguments(': 7}'),
                    function_call('b', 'stock', '{'), function_call('b', 'stock', '}')),
            *ending('tool_calls')]),
    'reasoning': (
        {'content': 'Yes', 'reasoning': 'Hm, so',
         'reasoning_details': [{**THOUGHT, 'text': 'Hm, so', 'signature': 's'}, ENCRYPTED]},
        'stop', [
            delta(content='', reasoning='Hm,', reasoning_details=[{**THOUGHT, 'text': 'Hm,'}]),
            delta(reasoning=' so', reasoning_details=[{**THOUGHT, 'text': ' so'}]),
            delta(reasoning=None, reasoning_details=[{**THOUGHT, 'signature': 's'}, ENCRYPTED]),
            delta(content='Yes', reasoning_details=[]), *ending()]),
    'parts': (
        {'content': [{'type': 'thinking', 'thinking': [{'type': 'text', 'text': 'ab'}]},
                     {'type': 'text', 'text': 'Yes!'}]},
        'stop', [
            *(delta(content=[{'type': 'thinking', 'thinking': [{'type': 'text', 'text': part}]}])
              for part in 'ab'), delta(content='Yes'), delta(content='!'), *ending()]),
    'more events than a body holds': ({'content': 'x' * 120}, 'stop', [
        *[{**delta(content='x'), 'obfuscation': 'y' * 100_000}] * 120, *ending()]),
}


def ask(**more):
    return {'call': 'model.small', 'with': {'messages': ASKED, **more}}


def start(test):
    provider = ModelProvider()
    test.defer(provider.stub.close)
    resources = provider.resources(test.path('r.yaml'))
    return Shop(test, {}, '--resources', resources, types=()), provider


def hang_up():
    raise ConnectionAbortedError


@pytest.mark.shared
def case_the_result_is_that_without_streaming(test):
    shop, provider = start(test)
    both = [{'both': {'fork': {'branches': [{'plain': ask(tools=TOOLS)},
                                            {'streamed': ask(tools=TOOLS, stream=True)}]}}}]
    for name, (message, reason, events) in FORMS.items():
        provider.respond = lambda body, answer=(message, reason), events=events: (
            stream(*events) if body.get('stream') else completion(*answer))
        plain, streamed = shop.result(both)
        assert streamed == plain, name

    asked = next(body for body in provider.requests if 'stream' in body)
    assert asked['stream_options'] == {'include_usage': True}

    provider.respond = lambda _: completion(
        {**CALLS, 'tool_calls': CALLS['tool_calls'] * 2}, 'tool_calls')
    assert [call['id'] for call in shop.result(only(ask(tools=TOOLS)))['toolCalls']] == ['a', 'b']


@pytest.mark.shared
def case_a_follower_gets_the_text_of_the_first_answer(test):
    shop, provider = start(test)
    has_seen = threading.Event()
    provider.script(
        stream(delta(content='{"que'), has_seen.wait, delta(content='ry": 1}'), *ending()),
        stream(delta(content='{"queue": 1}'), *ending()))
    name = shop.deploy(only(ask(schema=QUEUE, stream=True, options={'stream_options': None})))
    test.pawl_ok('wf', 'start', name, '--id', name)
    follower = test.spawn('follower', test.words('wf', 'follow', name, '-o', 'json'))
    wait_until('the first token', lambda: '"chunk"' in follower.log())
    has_seen.set()

    assert follower.wait() == 0
    events = [json.loads(line) for line in follower.log().splitlines()]
    assert [event['data'] for event in events if event['event'] == 'chunk'] == ['{"que', 'ry": 1}']
    output = events[-1]['output']
    assert (output['value'], output['usage']['totalTokens']) == ({'queue': 1}, 26)
    assert all('stream_options' not in body for body in provider.requests)

    provider.script(text('A server that cannot stream'))
    assert shop.result(only(ask(stream=True)))['text'] == 'A server that cannot stream'


@pytest.mark.shared
def case_a_stream_that_fails_half_way(test):
    shop, provider = start(test)
    half = delta(content='Half')
    cases = [  # the reply, a part of the error, and whether the step is retried
        (stream(half, hang_up), 'POST', True),
        (stream(half), 'ended before its answer', True),
        (stream(half, b'data: [DONE]\n\n'), 'without a finish reason', True),
        (stream(half, b'error: {"code": 500, "message": "no memory"}\n\n', *ending()), 'no memory',
         True),
        (stream(half, b'event: error\ndata: {"message": "busy"}\n\n', *ending()), 'busy', True),
        (stream(half, {'object': 'error', 'message': 'dead'}, *ending()), 'dead', True),
        (stream(half, delta('length'), *ending()), 'token limit', False),
        (stream(half, delta('stop'), *ending('content_filter')), 'content filter', False),
        (stream(half, b'data: <html>\n\n'), 'not a JSON object: <html>', True),
        (stream(half, {'error': {'message': 'sorry', 'type': 'server_error'}}), 'sorry', True),
        (stream(half, {**delta('error'), 'error': {'code': 502, 'message': 'gone'}}), 'gone', True),
        (stream(half, {'choices': [{'error': {'code': 429, 'message': 'slow'}}]}), 'slow', True),
        (stream({'error': {'code': 400, 'message': 'too long'}}, *ending()), 'too long', False),
        (stream(half, {'error': {'type': 'invalid_request_error', 'message': 'invalid tool'}}),
         'invalid tool', False),
        (stream(half, {'error': {'code': 'insufficient_quota', 'message': 'pay'}}), 'pay', False),
        (stream(half, *ending('length')), 'token limit', False),
        (stream(half, *ending('content_filter')), 'content filter', False),
        (failure(400, 'no such model'), 'no such model', False),
    ]
    retried = only({'try': only(ask(stream=True)), 'catch': {'retry': {
        'limit': {'attempt': {'count': 1}}}}})

    for reply, part, is_retried in cases:
        provider.replies[:] = [reply, stream(delta(content='Whole'), *ending())]
        outcome = shop.run(retried)
        assert (outcome.code == 0) == is_retried, (part, outcome)
        if is_retried:
            assert outcome.json['text'] == 'Whole'
        assert part in test.pawl_ok('wf', 'history', f'd{shop.count}', '-o', 'json').out


@pytest.mark.shared
def case_a_sensitive_step_cannot_stream(test):
    shop, provider = start(test)
    reduced = {'output': {'as': '.text'}}
    definition = {'document': {'dsl': '1.0.3', 'namespace': test.namespace, 'name': 'secret',
                               'version': '1.0.0'},
                  'do': only(ask(stream=True, sensitive=True) | reduced)}
    rejected = test.pawl('def', 'deploy', test.write('secret.json', json.dumps(definition)))
    assert rejected.code != 0 and "a 'sensitive' step cannot 'stream'" in str(rejected)

    computed = shop.error(only(ask(stream='${ true }', sensitive=True) | reduced))
    assert "a 'sensitive' step cannot 'stream'" in computed['detail']
    assert 'true or false' in shop.error(only(ask(stream='${ "yes" }')))['detail']
    assert not provider.requests
