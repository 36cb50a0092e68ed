"""The connector: what `call: http` does, against a web server that answers well and badly.

The scenarios of the specification's conformance kit that need a network are here, played with this
server.
"""
import json
import os
import pathlib
import subprocess
import threading
import time

import pytest

from cluster import wait_until
from connector import Shop
from stub import Stub, basic, is_digest

PETS = {1: {'id': 1, 'name': 'Rex', 'status': 'available'}, 2: {'id': 2, 'name': 'Tom',
                                                               'status': 'sold'}}


def _pet(number):
    return lambda asked: (200, {}, PETS[number])


def _find(asked):
    return 200, {}, [pet for pet in PETS.values() if pet['status'] == asked.query['status']]


PET_SHOP = {'/v2/pet/1': _pet(1), '/v2/pet/2': _pet(2), '/v2/pet/findByStatus': _find}


def _get(endpoint, **more):
    return {'call': 'http', 'with': {'method': 'get', 'endpoint': endpoint, **more}}


@pytest.mark.shared
def case_conformance(test):
    shop = Shop(test, {**PET_SHOP, '/basic-auth/ada/secret': lambda asked: (
        (200, {}, {'authenticated': True})
        if asked.headers.get('authorization') == basic('ada', 'secret') else (401, {}, 'who?'))})
    at = shop.stub.at

    found = shop.result([{'find': {**_get(at('/v2/pet/findByStatus?status={status}')),
                                   'output': {'as': '.[0]'}}}], {'status': 'available'})
    test.check('content is what the answer says', found == PETS[1], found)

    whole = shop.result([{'get': _get(at('/v2/pet/{petId}'), output='response')}], {'petId': 1})
    test.check('a response has its request, headers, status and content',
               whole['request']['method'] == 'GET' and whole['request']['uri'] == at('/v2/pet/1')
               and whole['headers']['Content-Type'] == 'application/json'
               and whole['statusCode'] == 200 and whole['content'] == PETS[1], whole)

    endpoint = {'uri': at('/basic-auth/${ .username }/${ .password }'),
                'authentication': {'basic': {'username': '${ .username }',
                                             'password': '${ .password }'}}}
    shop.result([{'get': _get(endpoint)}], {'username': 'ada', 'password': 'secret'})

    only = shop.result([{'get': {**_get(at('/v2/pet/{id}')), 'output': {'as': '.id'}}}], {'id': 1})
    test.check('an output may be a number', only == 1, only)
    both = shop.result([
        {'one': {**_get(at('/v2/pet/1')), 'output': {'as': '.id'}}},
        {'two': {**_get(at('/v2/pet/2')), 'output': {'as': '{ ids: [ $input, .id ] }'}}}])
    test.check('and the next task goes on with it', both == {'ids': [1, 2]}, both)

    missing = _get(at('/v2/pet/getPetByName/{petName}'))
    kind = 'https://serverlessworkflow.io/dsl/errors/types/communication'

    def guarded(status):
        return [{'tryGetPet': {
            'try': [{'getPet': missing}],
            'catch': {'errors': {'with': {'type': kind, 'status': status}}, 'as': 'err',
                      'do': [{'setError': {'set': {'error': '${ $err }'}}}]}}}]
    caught = shop.result(guarded(404), {'petName': 'Milou'})['error']
    test.check('an error is caught by its status', caught['status'] == 404 and caught['title']
               and caught['instance'] == '/do/0/tryGetPet/try/0/getPet', caught)
    missed = shop.error(guarded(503), {'petName': 'Milou'})
    test.check('and goes on when it has another one', missed['status'] == 404, missed)


@pytest.mark.quick
@pytest.mark.shared
def case_requests(test):
    shop = Shop(test, {
        '/echo': lambda asked: (200, {}, {'method': asked.method, 'query': asked.query,
                                          'headers': asked.headers, 'body': asked.body}),
        '/text': lambda asked: (200, {'Content-Type': 'text/plain'}, 'grüß dich'),
        '/none': lambda asked: (204, {}, '')})
    at = shop.stub.at
    got = shop.result([{'send': {'call': 'http', 'with': {
        'method': 'post', 'endpoint': at('/echo?a=1'), 'query': {'b': '${ .text }'},
        'headers': {'X-Text': '${ .text }'}, 'body': {'text': '${ .text }'}}}}], {'text': 'x & y'})
    test.check('query, headers and body arrive', got['method'] == 'POST'
               and got['query'] == {'a': '1', 'b': 'x & y'} and got['headers']['x-text'] == 'x & y'
               and json.loads(got['body']) == {'text': 'x & y'}
               and got['headers']['content-type'] == 'application/json', got)
    test.check('with what names the step', '/do/0/send/' in got['headers']['idempotency-key']
               and got['headers']['traceparent'].startswith('00-'), got['headers'])
    form = shop.result([{'send': {'call': 'http', 'with': {
        'method': 'put', 'endpoint': at('/echo'), 'body': {'a': 'b c', 'n': 1},
        'headers': {'Content-Type': 'application/x-www-form-urlencoded'}}}}])
    test.check('a form is one', form['body'] == 'a=b%20c&n=1', form)
    text = shop.result([{'get': _get(at('/text'))}])
    test.check('a text is a text', text == 'grüß dich', text)
    raw = shop.result([{'get': _get(at('/text'), output='raw')}])
    test.check('and raw it is base64', raw == 'Z3LDvMOfIGRpY2g=', raw)
    test.check('nothing is null', shop.result([{'get': _get(at('/none'))}]) is None)
    wrong = shop.error([{'get': _get(at('/text'), headers='${ .headers }')}],
                       {'headers': {'X-A': 'a\r\nX-B: b'}})
    test.check('a header is one line', wrong['type'].endswith('configuration'), wrong)


def case_secrets(test):
    """All of them end with a word that no port, id or time holds by chance."""
    def guarded(asked):
        if asked.headers.get('x-key') != 'key-zulu' or asked.query.get('also') != 'other-zulu':
            return 403, {}, f'no way, {asked.headers.get("x-key")}'
        return 200, {}, 'welcome'
    os.mkdir(test.path('secrets'))
    test.write('secrets/stock-key', 'key-zulu\n')
    test.write('secrets/account', json.dumps({'username': 'ada', 'password': 'pass-zulu'}))
    shop = Shop(test, {
        '/key': guarded, '/refused': lambda asked: (500, {}, f'{asked.headers} are wrong'),
        '/basic': lambda asked: (
            200 if asked.headers.get('authorization') == basic('ada', 'pass-zulu') else 401, {}, '')
    }, '--allow', '127.0.0.1', '--secrets', test.path('secrets'),
                environment={'PAWL_SECRET_OTHER_KEY': 'other-zulu'})
    at = shop.stub.at
    use = {'secrets': ['stock-key', 'other-key', 'account', 'nowhere'],
           'authentications': {'mine': {'basic': {'use': 'account'}}}}
    task = _get(at('/key?also=${ $secrets.other-key }'),
                headers={'X-Key': '${ $secrets.stock-key }'})
    test.check('files and the environment have secrets', shop.result([{'ask': task}], use=use) ==
               'welcome')
    shop.result([{'ask': _get({'uri': at('/basic'), 'authentication': {'use': 'mine'}})}], use=use)
    error = shop.error([{'ask': _get(at('/refused'),
                                     headers={'X-Key': 'a ${ $secrets.stock-key }'})}], use=use)
    test.check('no error shows one', '***' in error['detail'] and 'zulu' not in error['detail'],
               error)
    smuggled = shop.run([{'ask': _get(at('/key'), headers='${ .headers }')}],
                        {'headers': {'X-Key': [{'secret': ['stock-key']}]}, 'secrets':
                         [['headers', 'X-Key']]}, use)
    test.check('data cannot name one', smuggled.code == 7
               and all('zulu' not in str(asked.headers) for asked in shop.stub.of('/key')[1:]),
               smuggled)
    gone = shop.error([{'ask': _get(at('/key?also=${ $secrets.nowhere }'))}], use=use)
    test.check('one that is not there is an error of its own',
               gone['type'].endswith('authorization') and gone['status'] == 403, gone)
    shop.cluster.nodes[0].stop()
    files = [path for path in pathlib.Path(shop.cluster.nodes[0].data).rglob('*') if path.is_file()]
    test.check('no node has a secret', files and not any(b'zulu' in path.read_bytes()
                                                         for path in files))


@pytest.mark.shared
def case_authentication(test):
    tokens = []

    def token(asked):
        tokens.append(asked.body)
        return 200, {}, {'access_token': f'token-{len(tokens)}', 'expires_in': 3600}

    def open_to(*wanted):
        return lambda asked: (200 if asked.headers.get('authorization') in wanted else 401, {}, '')

    def digest(asked):
        if is_digest(asked, 'ada', 'secret', 'here', 'n1'):
            return 200, {}, ''
        return 401, {'WWW-Authenticate': 'Digest realm="here", nonce="n1", qop="auth"'}, ''
    shop = Shop(test, {'/bearer': open_to('Bearer abc'), '/digest': digest, '/oauth2/token': token,
                       '/first': open_to('Bearer token-1'), '/later': open_to('Bearer token-2'),
                       '/id': open_to('Bearer token-3')})
    at = shop.stub.at
    shop.stub.answers['/.well-known/openid-configuration'] = lambda asked: (
        200, {}, {'token_endpoint': at('/oauth2/token')})

    def ask(path, policy):
        shop.result([{'ask': _get({'uri': at(path), 'authentication': policy})}])
    ask('/bearer', {'bearer': {'token': 'abc'}})
    ask('/digest', {'digest': {'username': 'ada', 'password': 'secret'}})
    policy = {'authority': at(''), 'grant': 'client_credentials', 'scopes': ['a', 'b'],
              'client': {'id': 'me', 'secret': 'mine'}}
    ask('/first', {'oauth2': policy})
    ask('/first', {'oauth2': policy})
    test.check('a token is used again', tokens == [
        'grant_type=client_credentials&scope=a%20b&client_id=me&client_secret=mine'], tokens)
    ask('/later', {'oauth2': policy})
    test.check('until a service refuses it', len(tokens) == 2, tokens)
    ask('/id', {'oidc': {**policy, 'grant': 'password', 'username': 'ada', 'password': 'secret'}})
    test.check('an authority says where it gives them', 'username=ada' in tokens[2], tokens)


@pytest.mark.shared
def case_certificates(test):
    """Of an authority of one's own."""
    both = test.path('certificate')
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt',
                    'ec_paramgen_curve:prime256v1', '-nodes', '-subj', '/CN=localhost', '-addext',
                    'subjectAltName=DNS:localhost', '-days', '2', '-keyout', both, '-out',
                    test.path('authority')], check=True, capture_output=True)
    pathlib.Path(both).write_text(pathlib.Path(both).read_text() +
                                  pathlib.Path(test.path('authority')).read_text())
    safe = Stub({'/': lambda asked: (200, {}, 'safe')}, both)

    def ask(host):
        return [{'get': _get(safe.at('/', host).replace('http:', 'https:'))}]
    shop = Shop(test, {}, environment={'SSL_CERT_FILE': test.path('authority')})
    test.check('who is trusted is asked', shop.result(ask('localhost')) == 'safe')
    other = shop.error(ask('127.0.0.1'))
    test.check('but not under another name', other['type'].endswith('communication'), other)
    shop.connector.terminate()
    shop.connector.wait()
    shop.environment.pop('SSL_CERT_FILE')
    shop.connect()
    stranger = shop.error(ask('localhost'))
    test.check('nor is a stranger', 'certificate' in stranger['detail'] and len(safe.asked) == 1,
               stranger)


@pytest.mark.shared
def case_redirects(test):
    def to(place, status=302):
        return lambda asked: (status, {'Location': place}, '')
    other = Stub({'/end': lambda asked: (200, {}, asked.headers)})
    shop = Shop(test, {'/end': lambda asked: (200, {}, asked.headers), '/near': to('/end'),
                       '/loop': to('/loop'), '/post': to('/end', 303),
                       '/far': to(other.at('/end', 'localhost')),
                       '/far-post': to(other.at('/end', 'localhost'), 307)},
                '--allow', 'localhost')
    at = shop.stub.at
    shop.stub.answers['/inside'] = to(at('/end'))
    mine = {'X-Key': 'mine', 'Accept': 'text/a'}

    def ask(path, **more):
        return _get(at(path, 'localhost'), headers=mine, **more)
    near = shop.result([{'get': ask('/near')}])
    test.check('a redirect is followed', near['x-key'] == 'mine', near)
    far = shop.result([{'get': ask('/far')}])
    test.check('to another host without what says who asks', far['accept'] == 'text/a'
               and not {'x-key', 'idempotency-key', 'traceparent'} & set(far), far)
    kept = shop.result([{'get': ask('/near', redirect=True, output='response')}])
    test.check('or is the answer', kept['statusCode'] == 302
               and kept['headers']['Location'] == '/end', kept)
    inside = shop.error([{'get': ask('/inside')}])
    test.check('but not to where nobody may reach', inside['type'].endswith('authorization')
               and '127.0.0.1' in inside['detail'], inside)
    loop = shop.error([{'get': ask('/loop')}])
    test.check('nor for ever', 'more than 10 times' in loop['detail'], loop)

    def post(path):
        return {'call': 'http', 'with': {'method': 'post', 'endpoint': at(path, 'localhost'),
                                         'body': {'a': 1}}}
    shop.result([{'post': post('/post')}])
    test.check('what was sent becomes a question', shop.stub.of('/end')[-1].method == 'GET')
    refused = shop.error([{'post': post('/far-post')}])
    test.check('and no other host gets it', 'not given its body' in refused['detail']
               and [asked.method for asked in other.asked] == ['GET'], refused)


@pytest.mark.shared
def case_hostile(test):
    def huge(asked, handler):
        handler.send_response(200)
        handler.end_headers()
        for _ in range(1 << 11):
            handler.wfile.write(b'x' * (1 << 16))

    left = threading.Event()

    def endless(asked, handler):
        handler.send_response(200)
        handler.end_headers()
        try:
            while not shop.stub.ending.wait(0.05):
                handler.wfile.write(b' ')
        except OSError:
            left.set()

    def dropped(asked, handler):
        handler.send_response(200)
        handler.send_header('Content-Length', '1000')
        handler.end_headers()
        handler.wfile.write(b'half')
    times = []

    def busy(asked):
        times.append(time.monotonic())
        return (429, {'Retry-After': '2'}, '') if len(times) == 1 else (200, {}, 'now')
    shop = Shop(test, {'/huge': huge, '/endless': endless, '/dropped': dropped, '/busy': busy,
                       '/json': lambda asked: (
                           200, {'Content-Type': 'application/json'}, '{"a": ')})
    at = shop.stub.at
    large = shop.error([{'get': _get(at('/huge'))}])
    test.check('an answer has an end', '64 MiB of content' in large['detail'], large)
    late = shop.error_in_the_middle(_get(at('/endless')), lambda: shop.stub.of('/endless'))
    test.check('and a time', late['type'].endswith('timeout'), late)
    wait_until('its request to end with the step', left.is_set)
    half = shop.error([{'get': _get(at('/dropped'))}])
    test.check('half an answer is none', half['type'].endswith('communication'), half)
    wrong = shop.error([{'get': _get(at('/json'))}])
    test.check('nor is half of JSON', 'no JSON' in wrong['detail'], wrong)
    test.check('only a successful response counts as an effect',
               [error['title'] == 'Undeliverable result' for error in (large, wrong, half)]
               == [True, True, False], (large, wrong, half))
    nobody = shop.error([{'get': _get(f'http://{test.unused_address()}/')}])
    test.check('nobody is there', nobody['type'].endswith('communication'), nobody)
    patient = {'retry': {'delay': 'PT0.01S', 'limit': {'attempt': {'count': 3}}}}
    shop.result([{'wait': {'try': [{'get': _get(at('/busy'))}], 'catch': patient}}])
    test.check('who is asked to wait does', times[1] - times[0] >= 2, times)
    test.check('the connector has not ended', shop.connector.is_running())


@pytest.mark.shared
def case_inside_is_closed(test):
    shop = Shop(test, {'/': lambda asked: (200, {}, '')}, '--concurrency', 2)
    for host in ('127.0.0.1', 'localhost', '[::ffff:127.0.0.1]', '2130706433', '0.0.0.0'):
        error = shop.error([{'get': _get(shop.stub.at('/', host))}])
        test.check(f'{host} is not reached', error['type'].endswith('authorization'), error)
    test.check('nothing came', shop.stub.asked == [], shop.stub.asked)


@pytest.mark.shared
def case_killed_in_the_middle(test):
    shop = Shop(test, {})

    def slow(asked, handler):
        if len(shop.stub.of('/slow')) == 1:
            shop.stub.ending.wait()
            return
        handler.send_response(200)
        handler.end_headers()
        handler.wfile.write(b'done')
    shop.stub.answers['/slow'] = slow
    name = shop.deploy([{'get': _get(shop.stub.at('/slow'))}])
    test.pawl_ok('wf', 'start', name, '--id', 'one')
    wait_until('the request', lambda: shop.stub.of('/slow'))
    shop.connector.kill()
    shop.connect()
    result = test.pawl_ok('-o', 'json', 'wf', 'result', 'one').json
    keys = {asked.headers['idempotency-key'] for asked in shop.stub.of('/slow')}
    test.check('another one asks again, with the same key', result == 'done' and len(keys) == 1,
               (result, keys))


def case_under_faults(test):
    """Nodes and connectors die, and each workflow comes to the same end."""
    runs, rounds = 30, 10
    shop = Shop(test, {'/next': lambda asked: (200, {}, {'n': int(asked.query['n']) + 1})}, nodes=3)
    connectors = [shop.connector, shop.connect()]
    name = shop.deploy([{'count': {'for': {'in': f'[range({rounds})]'}, 'do': [
        {'one': {**_get(shop.stub.at('/next?n={n}')), 'timeout': {'after': 'PT5M'}}}]}}])
    for i in range(runs):
        test.pawl_ok('wf', 'start', name, '--id', f'run-{i}', '-i', '{"n":0}')
    for part in range(1, 7):
        wait_until('some more to be done', lambda: len(shop.stub.asked) >= part * runs * rounds / 8)
        if part % 2:
            connectors[part // 2 % 2].kill()
            connectors[part // 2 % 2] = shop.connect()
        else:
            node = shop.cluster.leader()
            node.kill()
            node.start(wait=False)
    results = [test.pawl_ok('-o', 'json', 'wf', 'result', f'run-{i}').json for i in range(runs)]
    keys = [asked.headers['idempotency-key'] for asked in shop.stub.asked]
    test.check('every workflow has counted to the end', results == [{'n': rounds}] * runs, results)
    test.check('every call had a key of its own', len(set(keys)) == runs * rounds, len(set(keys)))
    test.note(f'{len(keys) - len(set(keys))} calls were made again')


@pytest.mark.shared
def case_programs(test):
    shop = Shop(test, {'/script.py': lambda asked: (200, {'Content-Type': 'text/plain'},
                                                    'print("from afar")')},
                '--allow', 'private',
                types=('shell', 'script'), environment={'PAWL_SECRET_KEY': 'key-zulu'})

    def shell(command, **more):
        return {'command': command, **more}

    def run(program, given=None, use=None, kind='shell', **more):
        return shop.result([{'run': {'run': {kind: program, **more}}}], given, use)
    told = run(shell('input=$(cat); echo "$input $1 $2"', stdin='${ .text }',
                     arguments=['Foo', 'Bar baz']), {'text': 'hello'})
    test.check('a shell has input and arguments', told == 'hello Foo Bar baz\n', told)
    whole = run(shell('echo out; echo err >&2; exit 3'), **{'return': 'all'})
    test.check('all there is to tell', whole == {'code': 3, 'stdout': 'out\n', 'stderr': 'err\n'},
               whole)
    test.check('or the code alone', run(shell('exit 4'), **{'return': 'code'}) == 4)
    test.check('or nothing', run(shell('echo a'), **{'return': 'none'}) is None)
    use = {'secrets': ['key']}
    kept = run(shell('test "$KEY" = key-zulu && env | grep -c PAWL_SECRET', environment={
        'KEY': '${ $secrets.key }'}), use=use, **{'return': 'all'})
    test.check('it gets its secrets and no others', kept['stdout'] == '0\n', kept)
    error = shop.error([{'run': {'run': {'shell': shell(
        'echo "no $KEY" >&2; exit 69', environment={'KEY': '${ $secrets.key }'})}}}], use=use)
    test.check('a code is an error', error['type'].endswith('communication')
               and 'no ***' in error['detail'] and 'key-zulu' not in shop.connector.log(), error)
    begun = run(shell('cat >"$FILE"; while [ -e "$FILE" ]; do sleep 0.1; done', stdin='later',
                      environment={'FILE': test.path('begun')}), {'a': 1}, **{'await': False})
    test.check('one that is only begun gives the input', begun == {'a': 1}, begun)
    wait_until('and has begun', lambda: os.path.exists(test.path('begun'))
               and pathlib.Path(test.path('begun')).read_text() == 'later')
    os.remove(test.path('begun'))
    js = run({'language': 'js', 'arguments': ['a', '-b'], 'code':
              'const [_, __, one, two] = process.argv; console.log(one + two)'}, kind='script')
    test.check('a script in JavaScript', js == 'a-b\n', js)
    python = run({'language': 'python', 'stdin': '${ . }', 'code':
                  'import json, sys; print(json.load(sys.stdin)["n"] + 1)'}, {'n': 1},
                 kind='script')
    test.check('or in Python', python == '2\n', python)
    afar = run({'language': 'python', 'source': {'endpoint': shop.stub.at('/script.py')}},
               kind='script')
    test.check('or from elsewhere', afar == 'from afar\n', afar)


def _swagger(host):
    """The shop as OpenAPI 2.0 describes it."""
    def operation(name, *parameters):
        return {'operationId': name, 'parameters': list(parameters)}
    return {'swagger': '2.0', 'host': host, 'basePath': '/v2', 'schemes': ['http'], 'paths': {
        '/pet/findByStatus': {'get': operation('findPetsByStatus', {
            'name': 'status', 'in': 'query', 'required': True, 'type': 'array',
            'collectionFormat': 'multi'})},
        '/pet/{petId}': {'get': operation('getPetById', {'name': 'petId', 'in': 'path',
                                                         'required': True})}}}


NEW_SHOP = '''
openapi: 3.0.3
servers: [ { url: '/{version}/', variables: { version: { default: v3 } } } ]
paths:
  /pets/{id}:
    parameters: [ { $ref: '#/components/parameters/id' } ]
    put:
      operationId: putPet
      parameters:
        - { name: tags, in: query, schema: { type: array } }
        - { name: X-By, in: header }
      requestBody: { content: { application/xml: {}, application/json: {} } }
components: { parameters: { id: { name: id, in: path, required: true } } }
'''


@pytest.mark.shared
def case_openapi(test):
    shop = Shop(test, {**PET_SHOP, '/new.yaml': lambda asked: (200, {}, NEW_SHOP), '/v3/pets/a%2Fb':
                       lambda asked: (200, {}, {'method': asked.method, 'whole': asked.whole,
                                                'by': asked.headers['x-by'],
                                                'body': json.loads(asked.body)})},
                types=('openapi',))
    at = shop.stub.at
    shop.stub.answers['/v2/swagger.json'] = lambda asked: (
        200, {}, _swagger(f'127.0.0.1:{shop.stub.port}'))

    def call(operation, parameters, document='/v2/swagger.json', **more):
        return [{'ask': {'call': 'openapi', 'with': {
            'document': {'endpoint': at(document)}, 'operationId': operation,
            'parameters': parameters, **more}}}]
    found = shop.result(call('findPetsByStatus', {'status': '${ .status }'}), {'status': 'sold'})
    test.check('an operation is called by its id', found == [PETS[2]], found)
    whole = shop.result(call('getPetById', {'petId': 1}, output='response'))
    test.check('with all that is said of it', whole['content'] == PETS[1]
               and whole['request']['uri'] == at('/v2/pet/1'), whole)
    test.check('and described once', len(shop.stub.of('/v2/swagger.json')) == 2)  # once for each
    new = shop.result(call('putPet', {'id': 'a/b', 'tags': ['x', 'y'], 'X-By': 'me', 'name': 'Rex'},
                           '/new.yaml'))
    test.check('version 3 puts the rest into the body', new == {
        'method': 'PUT', 'whole': '/v3/pets/a%2Fb?tags=x&tags=y', 'by': 'me',
        'body': {'name': 'Rex'}}, new)
    for parameters, text in (({}, "needs the parameter 'petId'"),
                             ({'petId': 1, 'x': 1}, "no parameter 'x'")):
        wrong = shop.error(call('getPetById', parameters))
        test.check(text, text in wrong['detail'], wrong)
    lost = shop.error(call('getPetByld', {}))
    test.check('it is not there', "did you mean 'getPetById'" in lost['detail'], lost)


def case_nobody_connects(test):
    test.cluster(1).form()
    for kind, task in (('http', _get('https://shop.invalid')), ('shell', {'run': {'shell': {
            'command': 'ls'}}})):
        path = test.write(f'{kind}.json', json.dumps({
            'document': {'dsl': '1.0.3', 'namespace': 'default', 'name': kind, 'version': '1.0.0',
                         'metadata': {'pawl': {'defaults': 'standard'}}},
            'do': [{'one': task}, {'two': task}]}))
        deployed = test.pawl_ok('def', 'deploy', path)
        test.check('it is deployed, with a warning', deployed.err.count('no worker serves') == 1
                   and f"no worker serves '{kind}'" in deployed.err, deployed)
        test.pawl_ok('wf', 'start', kind, '--id', kind)
        test.check_soon('and says what it waits for', lambda: '; start a connector'
                        in test.pawl_ok('wf', 'why', kind).out)


@pytest.mark.shared
def case_containers(test):
    """With a program in the place of docker, which tells what it was asked for."""
    os.mkdir(test.path('bin'))
    test.write('bin/docker', f'''#!/bin/sh
echo "$@" >>{test.path("asked")}
[ "$1" = rm ] && exit
echo "A is $A"
case "$*" in *slow*) exec sleep 600 ;; esac
''')
    os.chmod(test.path('bin/docker'), 0o700)
    test.environment['PATH'] = test.path('bin') + os.pathsep + test.environment['PATH']
    shop = Shop(test, {}, '--concurrency', 2, types=('container',))

    def asked():
        with open(test.path('asked')) as file:
            return file.read().splitlines()
    told = shop.result([{'run': {'run': {'container': {
        'image': 'alpine', 'name': 'one', 'command': 'echo', 'arguments': ['x'], 'ports': {
            '8080': 80}, 'volumes': {'/a': '/b'}, 'environment': {'A': 'b'}, 'pullPolicy': 'never',
        'lifetime': {'cleanup': 'always'}}}}}])
    test.check('a container is run', told == 'A is b\n' and asked() == [
        'run -i --name one --pull=never --rm -e PAWL_TYPE -e PAWL_NAMESPACE -e PAWL_WORKFLOW_ID '
        '-e PAWL_RUN -e PAWL_ATTEMPT -e PAWL_FENCE -e PAWL_IDEMPOTENCY_KEY '
        '-e PAWL_TRACEPARENT -e TRACEPARENT -e A -p 8080:80 '
        '-v /a:/b --entrypoint sh alpine -c echo "$@" sh x'],
               asked())
    late = shop.error_in_the_middle({'run': {'container': {'image': 'slow'}}},
                                    lambda: any('slow' in line for line in asked()))
    test.check('its time is up', late['type'].endswith('timeout'), late)
    wait_until('it to be removed', lambda: asked()[-1].startswith('rm -f pawl-'))


@pytest.mark.shared
def case_functions_from_elsewhere(test):
    """What is deployed has them: nobody fetches them again."""
    shop = Shop(test, {'/pet.yaml': lambda asked: (200, {}, {'call': 'http', 'with': {
        'method': 'get', 'endpoint': shop.stub.at('/v2/pet/{id}')}}), **PET_SHOP})
    at = shop.stub.at
    path = test.write('far.json', json.dumps({
        'document': {'dsl': '1.0.3', 'namespace': test.namespace, 'name': 'far',
                     'version': '1.0.0'},
        'do': [{'pet': {'call': at('/pet.yaml'), 'with': {'id': 2}}}]}))
    refused = test.pawl('def', 'deploy', path)
    test.check('without TLS it is not fetched', refused.code == 1 and '--allow' in refused.err,
               refused)
    test.pawl_ok('def', 'deploy', path, '--allow', 'private')
    del shop.stub.answers['/pet.yaml']
    pet = test.pawl_ok('-o', 'json', 'wf', 'start', 'far', '--wait').json
    test.check('it runs', pet == PETS[2], pet)
    shown = test.pawl_ok('-o', 'json', 'def', 'show', 'far').out
    test.check('and is kept with where it came from',
               at('/pet.yaml') in shown and 'sha256' in shown, shown)
