"""The effects that connectors report in the situations that test_effect_ledger.py lacks."""
import itertools
import json
import socket

import pytest
from cluster import wait_until
from connector import Shop, http, only

JSON = {'Content-Type': 'application/json'}
ONCE = {'metadata': {'pawl': {'atMostOnce': True}}}


def report(shop, task, use=None):
    """Returns the effect of the task's failure, whether it is retryable, and its detail."""
    error = shop.error(only(task), use=use)
    history = shop.test.pawl_ok('-o', 'json', 'wf', 'history', f'd{shop.count}').json
    [event] = [event for event in history['events'] if 'effect' in event]
    effect = 'inferred' if event.get('inferred') else event['effect']
    return effect, event.get('retryable', False), error['detail']


def in_turn(*answers):
    """None closes the connection."""
    remaining = itertools.cycle(answers)

    def answer(_):
        if (next_answer := next(remaining)) is None:
            raise ConnectionError
        return next_answer
    return answer


@pytest.mark.shared
def case_an_accepted_write_shows_its_answer_without_secrets(test):
    shop = Shop(test, {
        '/garbled': lambda asked: (201, JSON, f'order 17 for {asked.headers["x-key"]}'),
        '/large': in_turn((200, JSON, 'order 18' + ' ' * (64 << 20)))},
        environment={'PAWL_SECRET_KEY': 'swordfish'})

    for path, answer in (('/garbled', '201, and answered: order 17 for ***'),
                         ('/large', '200, and answered: order 18')):
        task = http('put', shop.stub.at(path), headers={'X-Key': '${ $secrets.key }'})
        effect, is_retryable, detail = report(shop, task, {'secrets': ['key']})
        assert (effect, is_retryable) == ('done', False)
        assert f'the service accepted the call with status {answer}' in detail
        assert 'swordfish' not in detail


@pytest.mark.shared
def case_reads_and_unsent_writes_have_no_effect(test):
    shop = Shop(test, {'/garbled': in_turn((200, JSON, '{')), '/busy': in_turn((503, {}, '')),
                       '/conflict': in_turn((409, {}, 'the name exists'))})
    closed = socket.socket()
    closed.bind(('127.0.0.1', 0))
    test.defer(closed.close)
    refused = f'http://127.0.0.1:{closed.getsockname()[1]}/'
    tool = {'method': 'tools/call', 'parameters': {'name': 'charge'},
            'transport': {'http': {'endpoint': shop.stub.at('/busy')}}}
    test.spawn('mcp', test.words('connect', 'mcp', '--allow', '127.0.0.1'))
    read = http('get', shop.stub.at('/busy'))

    for task, expected in (
            (read, ('none', True)),
            (http('get', shop.stub.at('/garbled')), ('none', True)),
            ({**http('post', refused), **ONCE}, ('none', True)),
            (http('post', shop.stub.at('/conflict')), ('none', False)),
            ({'call': 'mcp', 'with': tool}, ('none', True)),
            ({**read, **ONCE}, ('unknown', False)),
            ({**read, 'metadata': {'pawl': {'compensate': {'call': 'undo'}}}}, ('unknown', True))):
        assert report(shop, task)[:2] == expected, task


@pytest.mark.shared
def case_the_effect_covers_every_request_of_an_attempt(test):
    challenge = (401, {'WWW-Authenticate': 'Digest realm="r", nonce="n", qop="auth"'}, '')
    shop = Shop(test, {
        '/oauth2/token': in_turn((200, {}, {'access_token': 'abcdef', 'token_type': 'bearer'})),
        '/declined': in_turn((402, {}, '')), '/resent': in_turn(None, (402, {}, '')),
        '/see': in_turn((303, {'Location': '/private'}, '')), '/private': in_turn((401, {}, '')),
        '/found': in_turn((302, {'Location': '/declined'}, '')),
        '/digest': in_turn(challenge, (402, {}, ''))})
    oauth = {'oauth2': {'authority': shop.stub.at(''), 'grant': 'client_credentials',
                        'client': {'id': 'shop', 'secret': 'swordfish'}}}

    def patch(path, authentication=oauth, **more):
        """Returns the effect, and the paths that got the write."""
        shop.stub.asked.clear()
        endpoint = {'uri': shop.stub.at(path), 'authentication': authentication}
        effect = report(shop, {**http('patch', endpoint, body={}), **more})[0]
        return effect, [asked.path for asked in shop.stub.asked if asked.method == 'PATCH']

    assert patch('/declined') == ('none', ['/declined']), 'a token is no effect'
    assert patch('/resent') == ('unknown', ['/resent'] * 2), 'libcurl reuses the connection'
    assert patch('/see') == ('unknown', ['/see']), 'a new token must not repeat the write'
    assert patch('/found') == ('unknown', ['/found', '/declined'])
    assert patch('/found', **ONCE) == ('unknown', ['/found'])
    digest = {'digest': {'username': 'shop', 'password': 'swordfish'}}
    assert patch('/digest', digest, **ONCE) == ('none', ['/digest'] * 2)


@pytest.mark.shared
def case_a_conflict_has_no_effect_only_if_the_key_cannot_be_in_use(test):
    ordinary = {'/bare': (409, {}, ''), '/exists': (409, {}, {'error': {'code': 'exists'}}),
                '/prose': (409, {}, 'a shipped order cannot be changed')}
    stated = {'/later': (409, {'Retry-After': '1'}, ''), '/busy': (409, {}, 'still processing'),
              '/stripe': (409, {}, {'error': {'code': 'idempotency_key_in_use'}}),
              '/draft': (409, {}, {'title': 'A request is outstanding for this Idempotency-Key'})}
    shop = Shop(test, {'/warm': in_turn((200, {}, {})),
                       **{path: in_turn(answer) for path, answer in (ordinary | stated).items()},
                       **{f'/second{path}': in_turn(None, ordinary[path]) for path in ordinary}})

    for path in ordinary | stated:
        assert report(shop, http('post', shop.stub.at(path)))[:2] == (
            ('unknown', True) if path in stated else ('none', False)), path

    for path in ordinary:  # libcurl sends a request again if it has reused the connection
        tasks = [{'warm': http('get', shop.stub.at('/warm'))}]
        task = {'do': [*tasks, {'pay': http('post', shop.stub.at(f'/second{path}'))}]}
        assert report(shop, task)[:2] == ('unknown', True)
        assert len(shop.stub.of(f'/second{path}')) == 2

    shared = http('post', shop.stub.at('/exists'), headers={'Idempotency-Key': 'order-17'})
    assert report(shop, shared)[:2] == ('unknown', True)


@pytest.mark.shared
def case_a_redirected_write_is_done_unless_it_ends_at_a_login(test):
    pages = {'missing': (404, {}, ''), 'down': (503, {}, ''), 'garbled': (200, JSON, '{'),
             'login': (200, {'Content-Type': 'text/html'}, 'Welcome')}
    shop = Shop(test, {
        **{f'/{page}': in_turn(answer) for page, answer in pages.items()},
        **{f'/pay/{page}': in_turn((303, {'Location': f'/{page}?signature=private'}, ''))
           for page in pages}})
    policy = {'delay': 'PT0.01S', 'limit': {'attempt': {'count': 2}}}

    for page in pages:
        task = {'try': only(http('post', shop.stub.at(f'/pay/{page}'))), 'catch': {'retry': policy}}
        effect, is_retryable, detail = report(shop, task)
        assert (effect, is_retryable) == ('unknown' if page == 'login' else 'done', False)
        assert ('request to /login' if page == 'login' else '303 and the location') in detail
        assert 'private' not in detail
        assert len(shop.stub.of(f'/pay/{page}')) == 1


@pytest.mark.shared
def case_libcurl_does_not_send_a_compensation_again(test):
    shop = Shop(test, {'/charge': in_turn((200, {}, {})),  # leaves an idle connection
                       '/refund': in_turn(None, (409, {}, 'already refunded'), (200, {}, {}))})
    refund = http('post', shop.stub.at('/refund'))
    charge = {**http('post', shop.stub.at('/charge')), 'metadata': {'pawl': {'compensate': refund}}}

    shop.result([{'charge': charge}, {'undo': {'call': 'pawl.compensate'}}])

    history = test.pawl_ok('-o', 'json', 'wf', 'history', f'd{shop.count}').json
    attempts = max(event.get('attempt', 0) for event in history['events'])
    assert attempts == len(shop.stub.of('/refund')) == 3, 'each request is an attempt'


@pytest.mark.shared
def case_a_redirected_compensation_needs_a_confirmation(test):
    html = {'Content-Type': 'text/html'}
    confirming = {'receipt': (200, html, 'Refunded'), 'garbled': (200, JSON, '{'),
                  'logins': (200, JSON, '[]')}
    doubtful = {'missing': (404, {}, ''), 'down': (503, {}, ''), 'private': (401, {}, ''),
                'lost': None, 'login': (200, html, 'Welcome'),
                'door': (200, html, '<input TYPE="password">')}
    pages = {**confirming, **doubtful}
    cases = [*(('post', 303, page) for page in pages), ('get', 302, 'login')]
    shop = Shop(test, {
        **{f'/{page}': in_turn(answer) for page, answer in pages.items()},
        **{f'/refund/{number}': in_turn((status, {'Location': f'/{page}'}, ''))
           for number, (_, status, page) in enumerate(cases)}})

    for number, (method, _, page) in enumerate(cases):
        refund = http(method, shop.stub.at(f'/refund/{number}'))
        charge = {**http('post', shop.stub.at('/receipt')),
                  'metadata': {'pawl': {'compensate': refund}}}
        name = shop.deploy([{'charge': charge}, {'undo': {'call': 'pawl.compensate'}}])
        test.pawl_ok('wf', 'start', name, '--id', name)

        outcome = test.pawl('wf', 'result', name)
        assert (outcome.code == 0) == (page in confirming), (page, outcome)
        if page in doubtful:
            why = test.pawl_ok('wf', 'why', name).out
            assert 'has not confirmed it' in why, page
            assert '--effect done' in why and '--effect none' in why, page
        assert len(shop.stub.of(f'/refund/{number}')) == 1


@pytest.mark.shared
def case_a_stopping_connector_does_not_hand_over_an_accepted_write(test):
    shop = Shop(test, {'/pay': in_turn((303, {'Location': '/slow'}, '')),
                       '/slow': lambda _asked, _handler: shop.stub.ending.wait()},
                '--allow', '127.0.0.1', '--grace', '1ms')
    test.defer(shop.stub.close)
    name = shop.deploy(only(http('post', shop.stub.at('/pay'))))
    test.pawl_ok('wf', 'start', name, '--id', name)
    wait_until('the redirect', lambda: shop.stub.of('/slow'))

    shop.connector.terminate()
    assert shop.connector.wait() == 0
    wait_until('the failure', lambda: 'accepted the call' in test.pawl('wf', 'show', name).out)


@pytest.mark.shared
def case_a_program_can_state_its_effect(test):
    shop = Shop(test, {}, types=('shell',))

    for output, ending, expected in (
            (None, 'exit 127', ('unknown', True)),
            (None, 'exit 75', ('unknown', True)),
            (None, 'exit 65', ('none', False)),
            ({'effect': 'done', 'retryable': True}, 'exit 65', ('done', False)),
            ({'effect': 'none', 'retryable': False}, 'exit 1', ('none', False)),
            ({'effect': 'none'}, 'kill -KILL $$', ('unknown', True)),
            ({'effect': 'Done', 'status': 402}, 'exit 65', ('unknown', False)),
            ({'type': 'charge', 'status': 'paid'}, 'exit 1', ('unknown', True)),
            ({'type': 'urn:bank:declined', 'status': 402}, 'exit 1', ('inferred', False))):
        task = {'run': {'shell': {'command': f"echo '{json.dumps(output)}'; {ending}"}}}
        assert report(shop, task)[:2] == expected, task


@pytest.mark.shared
def case_a_tool_whose_result_the_server_rejects_is_not_called_again(test):
    text = 'Output validation error: id is missing'
    replies = {'/error': {'error': {'code': -32602, 'message': text}},
               '/result': {'result': {'isError': True, 'content': [{'text': text}]}}}
    shop = Shop(test, {path: in_turn((200, {}, {'jsonrpc': '2.0', 'id': 1, **reply}))
                       for path, reply in replies.items()}, types=('mcp',))

    for path in replies:
        arguments = {'method': 'tools/call', 'parameters': {'name': 'charge'},
                     'protocolVersion': '2026-07-28',
                     'transport': {'http': {'endpoint': shop.stub.at(path)}}}
        assert report(shop, {'call': 'mcp', 'with': arguments})[:2] == ('unknown', False)


@pytest.mark.shared
def case_an_mcp_program_has_an_effect_only_after_the_handshake(test):
    shop = Shop(test, {}, '--mcp-stdio', types=('mcp',))
    greeting = json.dumps({'jsonrpc': '2.0', 'id': 1, 'result': {'protocolVersion': '2025-06-18'}})
    handshake = f"read line; echo '{greeting}'; read line; read line"

    for method, script, expected in (('tools/call', 'exit 1', 'none'),
                                     ('tools/call', handshake, 'unknown'),
                                     ('prompts/get', handshake, 'none')):
        arguments = {'method': method, 'parameters': {'name': 'charge'},
                     'transport': {'stdio': {'command': 'sh', 'arguments': ['-c', script]}}}
        assert report(shop, {'call': 'mcp', 'with': arguments})[:2] == (expected, True)
