"""call: api.NAME: its address, its secrets, its repetition and its responses."""
import json

import pytest
from cluster import wait_until
from connector import echo, http, only
from machines import Site
from named_services import SECRET, call, connect, history, serve
from stub import basic

JSON = {'Content-Type': 'application/json'}
RETRY = {'retry': {'delay': 'PT0.01S', 'limit': {'attempt': {'count': 2}}}}
ENV = {'env': 'SECRET'}


def hang_up(_):
    raise ConnectionError


def redirect(location):
    return lambda _: (302, {'Location': location}, '')


@pytest.mark.shared
def case_the_resource_holds_the_address_and_the_secrets(test):
    stub = serve(test, {'/v2/orders': echo,
                        '/v2/denied': lambda asked: (403, {'Set-Cookie': 'a=b'}, asked.headers),
                        '/v2/cookie': lambda _: (200, {'Set-Cookie': 'session=fresh'}, {})})
    url = stub.at('/v2/')
    shop = connect(test, {
        'key': {'url': url, 'key': ENV, 'headers': {'Accept': 'text/x', 'X-Version': '7'}},
        'header': {'url': url, 'headers': {'X-Token': ENV}, 'idempotency': 'PayPal-Request-Id'},
        'query': {'url': url, 'query': {'key': ENV}},
        'basic': {'url': url, 'user': 'shop', 'password': ENV}})

    sent = {}
    for name in ('key', 'header', 'query', 'basic'):
        result = shop.result(call(name, 'post', '/orders', query={'a': 'b c'}, body={'id': 1},
                                  headers={'Accept': 'text/y'}, output='response'))
        sent[name] = stub.asked[-1]
        assert result['content']['body'] == '{"id":1}'
        assert '***' in json.dumps(result['content'])
        recorded = history(shop)
        assert shop.error(call(name, 'get', '/denied'))['status'] == 403
        for secret in (SECRET, basic('shop', SECRET)[6:-2]):
            assert secret not in recorded + history(shop) + shop.connector.log()

    assert sent['key'].whole == '/v2/orders?a=b%20c'
    assert sent['key'].headers['authorization'] == f'Bearer {SECRET}'
    assert (sent['key'].headers['accept'], sent['key'].headers['x-version']) == ('text/y', '7')
    assert sent['header'].headers['x-token'] == SECRET
    assert sent['header'].headers['paypal-request-id']
    assert not any('idempotency-key' in asked.headers for asked in sent.values())
    assert sent['query'].query == {'a': 'b c', 'key': SECRET}
    assert sent['basic'].headers['authorization'] == basic('shop', SECRET)
    assert 'fresh' not in json.dumps(shop.result(call('key', 'get', '/cookie', output='response')))


@pytest.mark.shared
def case_a_step_cannot_leave_the_service(test):
    other = serve(test, {'/file': echo}, '127.0.0.2')
    closed = serve(test, {'/file': echo}, '127.0.0.3')
    elsewhere = other.at('/file', '127.0.0.2')
    stub = serve(test, {'/v2/orders': echo, '/v2/here': redirect('/v2/orders'),
                        '/v2/away': redirect(elsewhere),
                        '/v2/leak': redirect(f'{elsewhere}?key={SECRET}'),
                        '/v2/closed': redirect(closed.at('/file', '127.0.0.3'))})
    shop = connect(test, {'crm': {'url': stub.at('/v2'), 'key': ENV, 'headers': {'X-Token': ENV}}},
                   '--allow', '127.0.0.2')

    paths = [f'//127.0.0.2:{other.port}/file', f'@127.0.0.2:{other.port}/file', elsewhere, 'orders',
             stub.at('/v2x'), '/../admin', '/a/%2e%2E/b', '/..\\admin', '/orders#7', '', None]
    for tasks in [*(call('crm', 'get', path) for path in paths),
                  *(call('crm', 'get', '/orders', headers={name: 'a'})
                    for name in ('host', 'Authorization', 'x-token')),
                  call('crm', 'get', '/orders', endpoint=elsewhere)]:
        assert shop.error(tasks)['type'].endswith('configuration'), tasks
    assert 'with a secret of api.crm' in shop.error(call('crm', 'get', '/leak'))['detail']
    assert shop.error(call('crm', 'get', '/closed'))['type'].endswith('authorization')
    assert (len(stub.asked), other.asked, closed.asked) == (2, [], [])

    assert shop.result(call('crm', 'get', stub.at('/v2/orders?page=2')))['target'].endswith('=2')
    assert shop.result(call('crm', 'get', '/here'))['headers']['authorization'] == 'Bearer ***'
    shop.result(call('crm', 'get', '/away'))
    assert SECRET not in json.dumps(other.asked[0].headers)


@pytest.mark.shared
def case_a_response_keeps_its_text_or_fails_the_step(test):
    rows = [{'place': 'shop'}, {'place': 'main warehouse'}, {'place': 'van'}]
    stub = serve(test, {'/rows': lambda _: (200, {}, rows),
                        '/link': lambda _: (200, {'Link': '</warehouse>'}, rows[0])})
    test.write('password', 'warehouse')
    shop = connect(test, {'crm': {'url': stub.at(''), 'user': 'a',
                                  'password': {'file': 'password'}}})

    for path, output, part in (('/rows', 'content', 'body'), ('/rows', 'raw', 'body'),
                               ('/link', 'response', 'headers')):
        error = shop.error(call('crm', 'post', path, output=output, redact=None))
        assert f'a secret of api.crm in its {part}' in error['detail']
        assert error['effect'] == 'done'
        assert 'warehouse' not in history(shop)

    assert shop.result(call('crm', 'get', '/link', redact=None)) == rows[0]
    assert shop.result(call('crm', 'get', '/rows', redact=True)) == [
        rows[0], {'place': 'main ***'}, rows[2]]


@pytest.mark.shared
def case_an_error_with_status_200_fails_the_step(test):
    failure, data = {'ok': False, 'error': 'channel_not_found'}, {'ok': True, 'errors': [None, 7]}
    stub = serve(test, {'/failure': lambda _: (200, {}, failure),
                        '/data': lambda _: (200, {}, data)})
    test.write('slack.json', json.dumps({'swagger': '2.0', 'host': 'slack.com', 'paths': {}}))
    services = {'chat': {'errorIf': '.ok == false'}, 'batch': {'errorIf': '.errors[]'},
                'slack': {'openapi': 'slack.json'}, 'checks': {'errorIf': False}, 'plain': {}}
    shop = connect(test, {name: {'url': stub.at(''), **more} for name, more in services.items()})

    for method, effect in (('get', 'none'), ('post', 'unknown')):
        error = shop.error(call('chat', method, '/failure'))
        assert 'channel_not_found' in error['detail']
        assert error['type'].endswith('/communication')
        events = json.loads(history(shop))['events']
        assert [event['effect'] for event in events if 'effect' in event] == [effect]

    whole = shop.error(call('chat', 'post', '/failure', output='response'))
    assert whole['data']['body'] == failure
    assert shop.result(call('chat', 'post', '/data')) == data
    assert shop.error(call('batch', 'get', '/data'))['type'].endswith('/communication')
    assert shop.error(call('batch', 'get', '/failure'))['type'].endswith('/configuration')
    assert 'channel_not_found' in shop.error(call('slack', 'get', '/failure'))['detail']

    for name in ('checks', 'plain'):
        assert shop.result(call(name, 'get', '/failure')) == failure
    wait_until('the warning', lambda: 'api.plain answered' in shop.connector.log())
    assert 'api.checks answered' not in shop.connector.log()


def case_a_bot_hides_the_token_in_its_path_and_sends_a_typed_file(test):
    path = f'/bot17:{SECRET}'
    stub = serve(test, {f'{path}/photo': lambda asked: (404, {}, f'Cannot POST {asked.path}'),
                        f'{path}/me': lambda asked: (200, {}, {'self': asked.path})})
    shop = connect(test, {'bot': {'url': {'file': test.write('url', stub.at(path))}}})

    error = shop.error(call('bot', 'post', '/photo', file={'name': 'a.png', '$base64': 'YWJj'}))
    assert 'Cannot POST ***/photo' in error['detail']
    assert SECRET not in history(shop)

    assert 'redact: true' in shop.error(call('bot', 'get', '/me', redact=None))['detail']
    assert shop.result(call('bot', 'get', '/me', redact=True)) == {'self': '***/me'}
    assert SECRET not in history(shop)
    assert stub.asked[0].headers['content-type'] == 'image/png'


def case_only_the_400_by_which_aws_throttles_is_retried_by_default(test):
    codes = iter(('ProvisionedThroughputExceededException', 'ValidationException'))
    stub = serve(test, {'/': lambda _: (400, {'Content-Type': 'application/x-amz-json-1.0'},
                                        {'__type': next(codes)})})
    connect(test, {'table': {'url': stub.at('')}})
    document = {'dsl': '1.0.3', 'namespace': 'default', 'name': 'put', 'version': '1.0.0',
                'metadata': {'pawl': {'defaults': 'safe'}}}
    definition = {'document': document, 'do': call('table', 'post', '/')}
    test.pawl_ok('def', 'deploy', test.write('put.json', json.dumps(definition)))

    test.pawl_ok('wf', 'start', 'put', '--id', 'put')
    wait_until('the incident', lambda: any(
        wait['reason'] == 'incident'
        for wait in test.pawl_ok('-o', 'json', 'wf', 'why', 'put').json['waits']))
    assert len(stub.asked) == 2


@pytest.mark.shared
def case_a_post_is_repeated_only_under_a_key(test):
    stub = serve(test, {'/lost': hang_up, '/down': lambda _: (503, {}, ''),
                        '/busy': lambda _: (429, {}, ''),
                        '/slow': lambda _asked, _handler: stub.ending.wait()})
    shop = connect(test, {'plain': {'url': stub.at('')},
                          'keyed': {'url': stub.at(''), 'idempotency': 'Idempotency-Key'}})

    def attempts(tasks):
        stub.asked.clear()
        error = shop.error(only({'try': tasks, 'catch': RETRY}))
        return error['type'].rpartition('/')[2], len(stub.asked)

    assert attempts(call('plain', 'post', '/busy')) == ('communication', 3)
    assert attempts(call('plain', 'post', '/lost')) == ('outcome-unknown', 1)
    assert attempts(call('plain', 'patch', '/down')) == ('outcome-unknown', 1)
    assert attempts(call('plain', 'put', '/down')) == ('communication', 3)
    assert attempts(call('plain', 'post', '/down', repeatable=True)) == ('communication', 3)
    assert attempts(call('keyed', 'post', '/down')) == ('communication', 3)
    assert len({asked.headers['idempotency-key'] for asked in stub.asked}) == 1
    own = call('keyed', 'post', '/down', headers={'Idempotency-Key': 'order-17'})
    assert attempts(own) == ('communication', 3)
    assert {asked.headers['idempotency-key'] for asked in stub.asked} == {'order-17'}

    [late] = call('plain', 'post', '/slow')
    late['only']['timeout'] = {'after': 'PT2S'}
    kind, count = attempts([late])
    assert kind == 'outcome-unknown'
    assert count <= 1


@pytest.mark.shared
def case_a_post_is_not_repeated_after_its_connector_is_lost(test):
    stub = serve(test, {'/slow': lambda _asked, _handler: stub.ending.wait()})
    shop = connect(test, {'plain': {'url': stub.at('')}}, '--grace', '1ms')
    name = shop.deploy(call('plain', 'post', '/slow'))

    for count, ending in enumerate(('terminate', 'kill'), 1):
        test.pawl_ok('wf', 'start', name, '--id', ending)
        wait_until('the request', lambda count=count: len(stub.asked) == count)
        getattr(shop.connector, ending)()
        shop.connector.wait()
        shop.connector = shop.connect()

        error = test.pawl('-o', 'json', 'wf', 'result', ending).json
        assert error['type'].endswith('outcome-unknown'), error
        assert len(stub.asked) == count

    # The new connector does not know where the killed one has sent the request.
    assert 'an earlier attempt may have arrived' in json.dumps(error)
    assert '/slow' not in json.dumps(error)


@pytest.mark.shared
def case_a_cancel_does_not_repeat_a_refund_that_may_have_arrived(test):
    stub = serve(test, {'/charge': echo, '/refund/a': echo, '/refund/b': hang_up,
                        '/refund/c': echo})
    shop = connect(test, {'plain': {'url': stub.at('')}})

    def charge(item):
        [task] = call('plain', 'post', '/charge')
        [refund] = call('plain', 'post', f'/refund/{item}')
        return {item: {**task['only'], 'metadata': {'pawl': {'compensate': refund['only']}}}}

    def refunds():
        return [asked.whole[-1] for asked in stub.asked if asked.whole != '/charge']

    def question():
        waits = test.pawl_ok('-o', 'json', 'wf', 'why', 'hire').json['waits']
        return next((wait for wait in waits if wait.get('repairs')), None)

    name = shop.deploy([*map(charge, 'abc'), {'undo': {'call': 'pawl.compensate'}}])
    test.pawl_ok('wf', 'start', name, '--id', 'hire')
    wait_until('the first question', question)
    test.pawl_ok('wf', 'cancel', 'hire')

    wait = wait_until('the second question', question)
    assert {repair['operation'] for repair in wait['repairs']} == {'settle'}
    assert refunds() == ['c', 'b']

    test.pawl_ok('wf', 'settle', 'hire', '--key', *wait['keys'], '--effect', 'done')
    test.pawl('wf', 'result', 'hire')
    assert refunds() == ['c', 'b', 'a']


@pytest.mark.shared
def case_a_response_keeps_its_digits_and_its_text(test):
    def latin(_asked, handler):
        handler.wfile.write(b'HTTP/1.1 200 OK\r\nContent-Type: text/csv\r\n\r\nK\xf6ln')

    aws = {'Content-Type': 'application/x-amz-json-1.1'}
    numbers = '[123456789012345.123456, 1.5, 18446744073709551616]'
    stub = serve(test, {'/numbers': lambda _: (200, JSON, numbers), '/latin': latin,
                        '/lines': lambda _: (200, {'Content-Type': 'application/x-ndjson'}, '1\n'),
                        '/aws': lambda _: (200, aws, {})})
    shop = connect(test, {'bank': {'url': stub.at('')}}, '--allow', '127.0.0.1', types=('http',))

    for get in (lambda path: call('bank', 'get', path),
                lambda path: only(http('get', stub.at(path), exact=True))):
        assert shop.result(get('/numbers')) == ['123456789012345.123456', 1.5, str(2**64)]
        assert shop.result(get('/lines')) == '1\n'
        assert shop.result(get('/aws')) == {}
        assert 'not UTF-8' in shop.error(get('/latin'))['detail']

    def plain(path, **more):
        return http('get', stub.at(path), **more)

    assert "is rounded: '.[0]'; set 'exact'" in shop.doubt(only(plain('/numbers')))
    test.pawl_ok('wf', 'retry', f'd{shop.count}', '--accept')
    accepted = test.pawl_ok('-o', 'json', 'wf', 'result', f'd{shop.count}').json
    assert accepted[0] == 123456789012345.12
    assert shop.result(only(plain('/numbers', exact=False))) == accepted
    assert shop.result(only({**plain('/numbers'), 'output': {'as': '.[1]'}})) == 1.5
    assert 'is rounded' in shop.doubt(only({**plain('/numbers'), 'output': {'as': '.[2]'}}))
    for path in ('/latin', '/lines'):
        assert 'passed on in base64' in shop.doubt(only(plain(path)))
    assert shop.result(only(plain('/latin', output='raw'))) == 'S/Zsbg=='


@pytest.mark.shared
def case_an_operation_uses_the_address_and_the_login_of_the_resource(test):
    form = {'encoding': {'items': {'style': 'deepObject', 'explode': True}}}
    number = {'name': 'number', 'in': 'path'}
    test.write('new.json', json.dumps({
        'openapi': '3.0.0', 'servers': [{'url': 'https://{region}.invalid'}], 'paths': {
            '/issues/{number}': {'post': {'operationId': 'comment', 'parameters': [number],
                                          'requestBody': {'content': {'application/json': {}}}}},
            '/checkout': {'post': {'operationId': 'checkout', 'requestBody': {
                'content': {'application/x-www-form-urlencoded': form}}}}}}))
    test.write('old.json', json.dumps({'swagger': '2.0', 'host': 'a.invalid', 'paths': {
        '/chat': {'post': {'operationId': 'chat', 'parameters': [
            {'name': 'token', 'in': 'header', 'required': True},
            {'name': 'blocks', 'in': 'formData', 'type': 'string'}]}}}}))
    stub = serve(test, dict.fromkeys(('/v1/issues/7', '/v1/checkout', '/v1/chat'), echo))
    shop = connect(test, {name: {'url': stub.at('/v1'), 'key': ENV, 'openapi': f'{name}.json'}
                          for name in ('new', 'old')})

    def operation(service, name, **more):
        return only({'call': f'api.{service}',
                     'with': {'operation': name, 'redact': True, **more}})

    for arguments in ({'parameters': {'number': 7, 'body': 'Hi'}},
                      {'parameters': {'number': 7}, 'body': {'body': 'Hi'}}):
        assert shop.result(operation('new', 'comment', **arguments))['body'] == '{"body":"Hi"}'
    assert stub.asked[-1].headers['authorization'] == f'Bearer {SECRET}'
    checkout = operation('new', 'checkout', body={'items': [{'price': 'p'}]})
    assert shop.result(checkout)['body'] == 'items%5B0%5D%5Bprice%5D=p'
    chat = operation('old', 'chat', parameters={'blocks': [1, 2]})
    assert shop.result(chat)['body'] == 'blocks=%5B1%2C2%5D'

    stub.asked.clear()
    for tasks, cause in ((operation('new', 'coment'), "'comment'"),
                         (operation('new', 'comment', parameters={'number': '..'}), "'..'"),
                         (operation('old', 'chat', body='a'), 'has no body')):
        assert cause in shop.error(tasks)['detail']
    assert not stub.asked


def case_a_wrong_setting_is_named_with_its_line(test):
    test.environment['SECRET'] = SECRET
    test.write('empty.json', '{}')
    login = {'post': '/login', 'body': {}}

    for settings, message in (
            ({'url': 'https://shop:hidden@a.test'}, 'cannot have a login'),
            ({'url': 'a.test'}, 'must be like'),
            ({'idempotence': 'Key'}, 'idempotency'),
            ({'idempotency': 'a key'}, 'must be a name'),
            ({'errorIf': '${ .error }'}, 'must be a condition'),
            ({'classify': '${ .body }'}, 'must be a jq expression'),
            ({'classify': 'null', 'errorIf': False}, "either 'classify' or 'errorIf'"),
            ({'key': {**ENV, 'public': True}}, 'cannot be public'),
            ({'url': {**ENV, 'public': 'no'}}, 'must be true or false'),
            ({'key': 'hidden'}, "'key' must be { file"),
            ({'key': {'env': 'MISSING'}}, 'MISSING is not set'),
            ({'key': ENV, 'aws': {}}, "either 'key' or 'aws'"),
            ({'user': 'shop'}, "needs 'password'"),
            ({'headers': {'Authorization': 'hidden'}}, 'must be { file'),
            ({'login': login}, "either 'token' or 'cookie'"),
            ({'login': {**login, 'token': 'token'}}, 'such as .data.token'),
            ({'serviceAccount': ENV, 'scopes': ['a']}, 'not the JSON key'),
            ({'openapi': 'empty.json'}, 'not an OpenAPI document')):
        resources = {'api': {'crm': {'url': 'https://a.test', **settings}}}
        outcome = test.pawl('connect', '--resources', test.write('r.yaml', json.dumps(resources)))
        assert outcome.code == 2, outcome
        assert message in outcome.err, outcome
        assert 'r.yaml:1:' in outcome.err, outcome
        assert 'hidden' not in outcome.err
        assert SECRET not in outcome.err


def case_pawl_serve_runs_a_service_and_leaves_other_names_to_workers(test):
    stub = serve(test, {'/orders': echo})
    test.write('crm.key', SECRET)
    test.write('crm.yaml', 'openapi: 3.0.0\npaths: { /orders: { get: { operationId: list } } }')
    crm = {'url': stub.at(''), 'key': {'file': 'crm.key'}, 'openapi': 'crm.yaml'}
    [machine] = Site(test, namespaces={'shop': {'resources': {'api': {'crm': crm}}}}).start()

    machine.deploy('shop', 'own', {'call': 'api.own'})
    machine.deploy('shop', 'list',
                   {'call': 'api.crm', 'with': {'operation': 'list', 'redact': True}})
    for name in ('own', 'list'):
        machine.pawl('-n', 'shop', 'wf', 'start', name, '--id', name)

    assert machine.result('shop', 'list')['headers']['authorization'] == 'Bearer ***'
    assert stub.asked[0].headers['authorization'] == f'Bearer {SECRET}'
    assert 'api.own' in json.dumps(machine.pawl('-n', 'shop', 'wf', 'why', 'own')['waits'])
