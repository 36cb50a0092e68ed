"""`call: model.NAME` against llama.cpp with a small model. It checks form, not wording."""
import json
import os
import urllib.request
from pathlib import Path

import pytest

from cluster import wait_until
from connector import Shop, only

PREFIX = Path(os.environ.get('XDG_CACHE_HOME') or Path.home() / '.cache') / 'pawl' / 'llama'
KEY = 'llama-key'
QUEUE = {'type': 'object', 'required': ['queue'], 'additionalProperties': False,
         'properties': {'queue': {'enum': ['billing', 'other']}}}
PARCEL = {'name': 'parcel_find', 'description': 'Find a parcel', 'parameters': {
    'type': 'object', 'required': ['number'], 'properties': {'number': {'type': 'integer'}}}}


def user(content):
    return {'role': 'user', 'content': content}


def example(number):
    """A model of this size calls a tool only after it has seen examples."""
    call = {'id': f'c{number}', 'type': 'function',
            'function': {'name': 'parcel_find', 'arguments': json.dumps({'number': number})}}
    return [user(f'Find parcel {number}'),
            {'role': 'assistant', 'content': None, 'tool_calls': [call]},
            {'role': 'tool', 'tool_call_id': call['id'], 'content': '{"place": "depot"}'},
            {'role': 'assistant', 'content': 'At the depot.'}]


def ask(messages, name='small', **more):
    return only({'call': f'model.{name}', 'with': {'messages': messages, **more}})


def is_loaded(address):
    try:
        with urllib.request.urlopen(f'http://{address}/health'):
            return True
    except OSError:
        return False


@pytest.mark.integration
def case_structured_output_and_a_tool_call(test):
    address = test.unused_address()
    host, port = address.split(':')
    test.spawn('llama', ['llama-server', '--model', str(PREFIX / 'model.gguf'), '--offline',
                         '--host', host, '--port', port, '--api-key', KEY, '--threads', '1',
                         '--ctx-size', '2048', '--parallel', '1', '--jinja', '--chat-template-file',
                         str(Path(__file__).with_name('chat.jinja'))],
               {**os.environ, 'PATH': f'{PREFIX}/bin:{os.environ["PATH"]}'})
    anonymous = {'url': f'http://{address}/v1', 'model': 'smollm2',
                 'options': {'temperature': 0, 'max_tokens': 60}}
    models = {'small': {**anonymous, 'key': {'env': 'KEY'}}, 'anonymous': anonymous}
    shop = Shop(test, {}, '--resources', test.write('r.yaml', json.dumps({'model': models})),
                types=(), environment={'KEY': KEY})
    wait_until('the model', lambda: is_loaded(address))

    result = shop.result(ask([user('Which queue is for a wrong invoice?')], schema=QUEUE))
    assert result['value']['queue'] in ('billing', 'other') and min(result['usage'].values()) > 0

    messages = [*example(4), *example(9), *example(12), user('Find parcel 25')]
    result = shop.result(ask(messages, tools=[PARCEL]))
    call = result['toolCalls'][0]
    assert call['name'] == 'parcel_find' and isinstance(call['arguments']['number'], int), result
    messages += [result['message'], *({'role': 'tool', 'tool_call_id': one['id'],
                                       'content': '{"place": "depot"}'}
                                      for one in result['toolCalls'])]
    after = shop.result(ask(messages, tools=[PARCEL]))
    assert after['usage']['inputTokens'] > result['usage']['inputTokens']

    error = shop.error(ask([user('Which queue?')], schema=QUEUE, options={'max_tokens': 2}))
    assert error['type'].endswith('/runtime') and 'truncated' in error['detail'], error
    assert shop.error(ask([user('word ' * 3000)]))['status'] == 400
    assert shop.error(ask([user('Hi')], 'anonymous'))['status'] == 401
