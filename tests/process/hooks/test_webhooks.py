"""pawl hooks: signatures, redeliveries, backpressure and bounds."""
import base64
import contextlib
import gzip
import hmac
import json
import os
import re
import select
import shutil
import signal
import ssl
import subprocess
import time
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

import pytest
from cluster import ROOT, STALL_S, listens, wait_until
from hooks import Hooks, Signer

ECHO = '''document: { dsl: '1.0.3', namespace: default, name: echo, version: '1.0.0',
            metadata: { pawl: { defaults: standard } } }
do: [ { same: { set: '${ . }' } } ]
'''
LISTEN = '''document: { dsl: '1.0.3', namespace: default, name: listen, version: '1.0.0' }
do: [ { hear: { listen: { to: { all: [ { with: { type: paid }, correlate: {} },
                                        { with: { type: pay, source: /hooks/pay },
                                            correlate: {} } ] } } } } ]
'''
STUCK = '''document: { dsl: '1.0.3', namespace: default, name: stuck, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do: [ { stop: { set: '${ error("private") }' } } ]
'''
SECRET, OTHER = (f'whsec_{base64.b64encode(key).decode()}' for key in (b'k' * 32, b'o' * 24))
ENVIRONMENT = {'SECRET': SECRET}
TOKEN = {'Authorization': f'Bearer {SECRET}'}
SIGNED = ('standard', 'github', 'stripe')
MIB = 1 << 20
PATIENT = ('--read-timeout', '5m', '--timeout', '5m')


def rule(path, scheme='token', secret=None, **rest):
    verify = {'scheme': scheme, 'secret': secret or {'env': 'SECRET'}, **rest.pop('verify', {})}
    rest = rest or {'start': {'definition': 'echo'}}
    for action in rest.keys() & {'start', 'signal', 'event'} if scheme == 'token' else ():
        rest[action] = {'requestId': '${ $delivery.id }', **rest[action]}
    if 'workflowId' in rest.get('start', ()):
        rest['start'] = {'onReuse': 'allow', **rest['start']}
    return {'path': path, 'verify': verify, **rest}


def serve(test, rules, *options, **named):
    path = test.write('hooks.yaml', json.dumps({'in': rules}))
    return Hooks(test, path, *options, environment=ENVIRONMENT, **named)


def cluster(test):
    test.use_node()
    test.pawl_ok('def', 'deploy', test.write('echo.yaml', test.localized(ECHO)),
                 test.write('listen.yaml', test.localized(LISTEN)))


def started(test):
    listed = test.pawl_ok('wf', 'ls', '--definition', 'echo', '-o', 'json').json['workflows']
    return sorted(workflow['workflowId'] for workflow in listed)


def result(test, workflow):
    return test.pawl_ok('wf', 'result', workflow, '-o', 'json').json


def is_closed(connection):
    if not select.select([connection], [], [], 0)[0]:
        return False
    with contextlib.suppress(ConnectionError):
        return connection.recv(1) == b''
    return True


@pytest.mark.quick
@pytest.mark.shared
def test_each_scheme_accepts_only_its_sender(test):
    cluster(test)
    start = {'definition': 'echo', 'workflowId': '${ .id }',
             'input': {'body': '${ . }', 'headers': '${ $delivery.headers }'}}
    hooks = serve(test, [*(rule(f'/{name}', name, start=start) for name in (*SIGNED, 'token')),
                         rule('/gitlab', verify={'header': 'X-Gitlab-Token'}, start=start)]).start()
    sign = Signer(test)
    for scheme in SIGNED:
        path, body = f'/{scheme}', f'{{ "id":\t"{scheme}",\r\n "name": "Zoë \\u00e9" }}\n'
        headers = sign(scheme, SECRET, body)
        assert hooks.count(path, 'unverified') == 0
        assert hooks.post(path, body) == 401
        assert hooks.post(path, body, sign(scheme, OTHER, body)) == 401
        assert hooks.post(path, body.strip(), headers) == 401
        assert hooks.post(path, body, {name: text[:-1] for name, text in headers.items()}) == 401
        assert hooks.post(path, '{not JSON', headers) == 401
        assert hooks.post(path, '{not JSON', sign(scheme, SECRET, '{not JSON')) == 400
        assert hooks.count(path, 'unverified') == 5 and hooks.count(path, 'rejected') == 1
        for age_s in (3600, -3600) if scheme != 'github' else ():
            late = hooks.send(path, body, sign(scheme, SECRET, body, age_s=age_s)).response()
            assert late.status == 401 and 'timestamp' in late.text
        assert scheme not in started(test)
        assert hooks.post(path + '?from=test', body, {**headers, 'X-Kind': 'push'}) == 200
        seen = result(test, scheme)
        assert seen['body'] == json.loads(body) and seen['headers']['x-kind'] == 'push'
        assert 'signature' not in json.dumps(seen)

    body = '{"id": "svix"}'
    headers = sign('standard', SECRET, body)
    assert hooks.post('/standard', body, {**headers, 'webhook-id': 'another'}) == 401
    svix = {name.replace('webhook', 'svix'): text for name, text in headers.items()}
    svix['svix-signature'] = f'v1a,AAAA v1,AAAA {svix["svix-signature"]}'
    assert hooks.post('/standard', body, svix) == 200
    form = urllib.parse.urlencode({'payload': '{"id": "form", "text": "a+b & c"}'})
    assert hooks.post('/github', form, sign('github', SECRET, form)) == 200
    assert result(test, 'form')['body']['text'] == 'a+b & c'

    for path, name, prefix in (('/token', 'Authorization', 'Bearer '),
                               ('/gitlab', 'X-Gitlab-Token', ''),
                               ('/gitlab', 'x-gitlab-TOKEN', '')):
        body = json.dumps({'id': name})
        for wrong in ('', SECRET[:-1], SECRET + 'x'):
            assert hooks.post(path, body, {name: prefix + wrong}) == 401
        assert hooks.post(path, body, {name: prefix + SECRET}) == 200
        assert SECRET not in json.dumps(result(test, name))
    assert [hooks.post(path) for path in ('/', '/metrics', '/readyz', '/token/')] == [404] * 4
    hooks.process.send_signal(signal.SIGHUP)
    for method in ('GET', 'PUT', 'post'):
        wrong = hooks.send('/token', '', TOKEN, method).response()
        assert (wrong.status, wrong.headers['Allow']) == (405, 'POST')
    assert [hooks.count('/token', outcome) for outcome in ('accepted', 'unverified')] == [1, 6]
    test.environment['PAWL_HOOKS_MONITOR'] = hooks.monitor
    test.pawl_ok('health', 'hooks')
    assert hooks.stop() == 0 and SECRET not in hooks.log()


def test_a_redelivery_does_nothing_twice(test):
    cluster(test)
    rules = [rule(f'/{name}', name) for name in (*SIGNED, 'token')]
    first, second = serve(test, rules).start(), serve(test, rules).start()
    sign = Signer(test)

    def deliver(hooks, number, attempt):
        """Stripe's body, GitHub's unsigned ID and all timestamps differ between attempts."""
        body = json.dumps({'id': f'evt_{number}'})
        stripe = json.dumps({'id': f'evt_{number}', 'pending_webhooks': attempt})
        return [hooks.send('/standard', '{}', sign('standard', SECRET, '{}', body, attempt)),
                hooks.send('/github', body, sign('github', SECRET, body)),
                hooks.send('/stripe', stripe, sign('stripe', SECRET, stripe, age_s=attempt)),
                hooks.send('/token', body, TOKEN)]

    def statuses(pending):
        return {request.response().status for request in pending}

    assert statuses(deliver(first, 1, 1) + deliver(second, 1, 2)) == {200}
    assert len(started(test)) == 4
    test.failpoints.exit_at('hooks-answered')
    with pytest.raises(ConnectionError):
        first.post('/token', '{"id": "evt_2"}', TOKEN)
    first.wait()
    assert len(started(test)) == 5
    first.start()
    assert statuses(deliver(first, 1, 3) + deliver(first, 2, 1) + deliver(second, 2, 2)) == {200}
    assert len(started(test)) == 8

    # Another cluster knows no request ID, like this one after a day, but has the workflows.
    workflows = started(test)
    cluster(test)
    for workflow in workflows:
        test.pawl_ok('wf', 'start', 'echo', '--id', workflow, '--wait')
    assert statuses(deliver(serve(test, rules).start(), 1, 4)) == {200}
    assert started(test) == workflows


@pytest.mark.shared
def test_unsigned_headers_link_a_trace_but_repeat_nothing(test):
    cluster(test)
    start = {'definition': 'echo', 'workflowId': '${ $delivery.headers["x-name"] }'}
    hooks = serve(test, [rule('/in', start=start)]).start()
    traceparent = f'00-{"ab" * 16}-{"cd" * 8}-01'
    for body, name, trace in (('1', 'linked', traceparent), ('1', 'repeated', traceparent),
                              ('2', 'unlinked', 'malformed' * 50)):
        assert hooks.post('/in', body, {**TOKEN, 'X-Name': name, 'Traceparent': trace}) == 200
    lines = test.pawl_ok('-o', 'json', 'events', '--type', 'workflow-started').out.splitlines()
    assert {event['workflowId']: event.get('traceparent') for event in map(json.loads, lines)
            if 'event' in event} == {'linked': traceparent, 'unlinked': None}


@pytest.mark.shared
def test_slack_shopify_and_challenges(test):
    cluster(test)
    start = {'definition': 'echo', 'input': '${ $delivery.headers }'}
    hooks = serve(test, [rule('/slack', 'slack'), rule('/shopify', 'shopify', start=start),
                         rule('/other', challenge='hub.challenge', reply='${ .echo }')],
                  *PATIENT).start()

    def answer(*arguments, **named):
        response = hooks.send(*arguments, **named).response()
        return response.status, response.text

    def slack(body, secret=SECRET):
        now = int(time.time())
        digest = hmac.digest(secret.encode(), f'v0:{now}:{body}'.encode(), 'sha256')
        return answer('/slack', body, {
            'X-Slack-Signature': f'v0={digest.hex()}', 'X-Slack-Request-Timestamp': now,
            'Content-Type': 'application/x-www-form-urlencoded'})

    challenge = '{"type": "url_verification", "challenge": "abc"}'
    assert slack(challenge) == (200, 'abc') and slack(challenge, OTHER)[0] == 401
    assert answer('/other', '{"echo": "abc"}', TOKEN) == (200, 'abc')
    assert answer('/other', '{"echo": {"a": 1}}', TOKEN) == (200, '{"a":1}')
    assert [hooks.post('/other', body, TOKEN) for body in ('{}', '{"echo": null}')] == [503, 422]
    for method in ('GET', 'POST'):
        assert answer('/other?a=1&hub.challenge=a+b%3A', method=method) == (200, 'a b:')
    assert hooks.post('/other?hub.challenge=a', '{"echo": 1}') == 401
    assert hooks.post('/slack?hub.challenge=a', method='GET') == 405
    assert not started(test)

    for body in ('command=%2Fship', 'payload=%7B%22a%22:1%7D', '{"event_id": "1"}',
                 '{"event_id": "1", "again": true}'):
        assert slack(body) == (200, '')
    earlier = started(test)
    assert sorted((result(test, name) for name in earlier), key=str) == [
        {'a': 1}, {'command': '/ship'}, {'event_id': '1'}]
    signature = base64.b64encode(hmac.digest(SECRET.encode(), b'{}', 'sha256')).decode()
    for delivery in 'aba':
        assert hooks.post('/shopify', '{}', {'X-Shopify-Hmac-Sha256': signature,
                                             'X-Shopify-Webhook-Id': delivery}) == 200
    seen = [result(test, name) for name in started(test) if name not in earlier]
    assert len(seen) == 2 and signature not in str(seen)
    assert hooks.stop() == 0


@pytest.mark.shared
def test_a_rule_acknowledges_only_the_states_that_it_lists(test):
    cluster(test)
    target = {'workflowId': '${ .id }'}
    hooks = serve(test, [
        rule('/missing', signal=target, acknowledge='missing'),
        rule('/finished', signal=target, acknowledge=['finished']),
        rule('/existing', start={'definition': 'listen', **target}, acknowledge='existing')],
        *PATIENT).start()
    test.deploy(ECHO.replace('echo', 'fail').replace('${ . }', '${ error("no") }'))
    test.pawl('wf', 'start', 'fail', '--id', 'failed', '--wait')
    test.pawl_ok('wf', 'start', 'echo', '--id', 'done', '--wait')
    test.pawl_ok('wf', 'start', 'listen', '--id', 'open')
    for path, statuses in (('/missing', {'none': 200, 'done': 409, None: 503}),
                           ('/finished', {'none': 503, 'done': 200, 'failed': 409, 'open': 200}),
                           ('/existing', {'open': 200, 'new': 200})):
        assert {name: hooks.post(path, json.dumps({'id': name}), TOKEN)
                for name in statuses} == statuses
        assert hooks.count(path, 'skipped') == 1
        wait_until('the log line', lambda path=path: f'without effect at {path}' in hooks.log())


@pytest.mark.shared
def test_an_interrupted_batch_is_completed_by_its_redelivery(test):
    cluster(test)
    hooks = serve(test, [rule('/batch', split='${ .events }', start={'definition': 'echo'})],
                  *PATIENT).start()
    body = '{"events": [1, 2, 2]}'
    test.failpoints.exit_at('hooks-answered')
    with pytest.raises(ConnectionError):
        hooks.post('/batch', body, TOKEN)
    hooks.wait()
    assert len(started(test)) == 1
    hooks.start()
    assert [hooks.post('/batch', body, TOKEN) for _ in range(2)] == [200, 200]
    assert sorted(result(test, name) for name in started(test)) == [1, 2, 2]


@pytest.mark.shared
def test_only_a_token_makes_the_query_part_of_a_delivery(test):
    cluster(test)
    start = {'definition': 'echo', 'input': '${ $delivery.path + $delivery.query.order }'}
    hooks = serve(test, [rule('/token', query=['order'], start=start), rule('/ignored'),
                         rule('/signed', 'github', query=['order'], start=start)], *PATIENT).start()
    signed = {'X-Hub-Signature-256': 'sha256=' + hmac.digest(SECRET.encode(), b'0', 'sha256').hex()}
    for query in ('order=1', 'order=a%26b', 'attempt=2&order=1'):
        for path, headers in (('/token', TOKEN), ('/ignored', TOKEN), ('/signed', signed)):
            assert hooks.post(f'{path}?{query}', '0', headers) == 200
    assert sorted(str(result(test, name)) for name in started(test)) == [
        '/signed1', '/token1', '/tokena&b', '0']


@pytest.mark.shared
def test_a_rule_without_an_identity_defers_only_what_may_be_a_duplicate(test):
    cluster(test)
    test.pawl_ok('wf', 'start', 'listen', '--id', 'open')
    verify = rule('/a')['verify']

    def rules(**identity):
        return [{'path': '/start', 'verify': verify, 'start': {'definition': 'echo', **identity}},
                {'path': '/batch', 'verify': verify, 'split': '${ [.] }',
                 'start': {'definition': 'echo', **identity}},
                {'path': '/signal', 'verify': verify, 'signal': {'workflowId': 'open', **identity}},
                {'path': '/event', 'verify': verify, 'event': identity}]

    paths = [each['path'] for each in rules()]
    hooks = serve(test, rules(), *PATIENT).start()
    assert hooks.log().count("needs a 'requestId'") == len(paths)
    for path in paths:
        assert [hooks.post(path, body, TOKEN) for body in '112'] == [200, 503, 200], path
        assert hooks.count(path, 'doubtful') == 1
    assert "the rule has no 'requestId'" in hooks.log() and len(started(test)) == 4

    hooks = serve(test, rules(requestId='${ $delivery.id }'), *PATIENT).start()
    assert [hooks.post(path, '1', TOKEN) for path in paths] == [200] * len(paths)
    assert len(started(test)) == 4


@pytest.mark.shared
def test_equal_bodies_with_different_keys_are_different_deliveries(test):
    cluster(test)
    key = {'requestId': '${ $delivery.headers["idempotency-key"] }'}
    test.deploy(LISTEN.replace('listen, version', 'two, version').partition('do:')[0] + """
do: [ { hear: { listen: { to: { any: [ { with: { type: pay }, correlate: {} } ],
                                until: 'length == 3' } } } } ]""")
    test.pawl_ok('wf', 'start', 'two', '--id', 'two')
    hooks = serve(test, [rule('/order', start={'definition': 'echo', **key}),
                         rule('/pay', signal={'workflowId': 'two', **key})], *PATIENT).start()

    for path in ('/order', '/pay'):
        for name, body in ('a1', 'a1', 'b1', 'c2'):
            assert hooks.post(path, body, {**TOKEN, 'Idempotency-Key': name}) == 200
    assert len(started(test)) == 3 and result(test, 'two') == [1, 1, 2]


@pytest.mark.shared
def test_a_finished_id_without_a_policy_is_deferred(test):
    cluster(test)
    named = rule('/a', start={'definition': 'echo', 'workflowId': '${ .id }'})
    del named['start']['onReuse']
    hooks = serve(test, [named], *PATIENT).start()

    first, again = (json.dumps({'id': 'a', 'attempt': number}) for number in (1, 2))
    assert hooks.post('/a', first, TOKEN) == 200 and result(test, 'a')
    assert [hooks.post('/a', body, TOKEN) for body in (first, again)] == [200, 503]
    assert hooks.count('/a', 'doubtful') == 1 and started(test) == ['a']
    wait_until('the advice', lambda: "the rule has no 'onReuse'" in hooks.log())


@pytest.mark.shared
def test_a_compressed_body_is_named(test):
    cluster(test)
    hooks = serve(test, [rule('/a')], *PATIENT).start()

    for body, coding in ((gzip.compress(b'{}'), {}), (b'\x0b\x80', {'Content-Encoding': 'br'})):
        response = hooks.send('/a', body, {**TOKEN, **coding}).response()
        assert response.status == 415 and 'the body is compressed' in response.text
    assert hooks.post('/a', '{}', {**TOKEN, 'Content-Encoding': 'gzip'}) == 200


@pytest.mark.shared
def test_a_sender_gets_the_result_of_its_own_run(test):
    cluster(test)
    test.deploy(ECHO.replace('echo', 'fail').replace('${ . }', '${ error("private") }'))
    test.deploy(STUCK)
    named = {'definition': 'listen', 'workflowId': '${ . }'}
    hooks = serve(test, [
        rule('/echo', start={'definition': 'echo'}, body='xml', **{'await': '1m'}),
        rule('/header', start={'definition': 'echo', 'input': '${ $delivery.headers.x }',
                               'workflowId': '${ $delivery.headers.x }'}, **{'await': '1m'}),
        rule('/fail', start={'definition': 'fail'}, **{'await': '1m'}),
        rule('/stuck', start={'definition': 'stuck', 'workflowId': 'stuck'}, **{'await': '1m'}),
        rule('/brief', start=named, **{'await': '1ms'}),
        rule('/slow', start=named, **{'await': '1m'}),
        rule('/pay', signal={'workflowId': '${ .[0] }', 'type': '${ .[1] }'}, split='${ . }')],
        '--max-connections', '4', *PATIENT).start()

    def answer(path, body, **headers):
        """A sender cannot wait while the listener still counts the previous one."""
        wait_until('no connection', lambda: hooks.metric('pawl_hooks_connections') == 0)
        response = hooks.send(path, body, {**TOKEN, **headers}).response()
        return response.status, response.text

    assert [answer('/echo', '<a>1</a>') for _ in range(2)] == [(200, '{"a":"1"}')] * 2
    assert len(started(test)) == 1
    assert answer('/header', '1', x='mine') == (200, 'mine')
    assert answer('/header', '2', x='theirs') == (200, 'theirs')
    assert answer('/header', '1', x='theirs') == (200, 'mine')
    assert answer('/fail', '{}') == (500, 'the workflow failed\n')
    assert answer('/brief', '"brief"')[0] == 202

    assert [answer('/stuck', '{}')[0] for _ in range(2)] == [202, 202]
    test.pawl_ok('wf', 'skip', 'stuck', '--result', '"repaired"')
    assert answer('/stuck', '{}') == (200, 'repaired')
    test.pawl_ok('wf', 'delete', 'stuck')
    assert answer('/stuck', '{}') == (410, 'the result is no longer kept\n')
    assert test.pawl('wf', 'show', 'stuck').code != 0

    wait_until('no connection', lambda: hooks.metric('pawl_hooks_connections') == 0)
    waiting = hooks.send('/slow', '"first"', TOKEN)
    wait_until('the start', lambda: test.pawl('wf', 'show', 'first').code == 0)
    assert hooks.post('/slow', '"second"', TOKEN) == 202  # only one of four connections may wait
    events = [[name, kind] for name in ('brief', 'first') for kind in ('paid', 'pay')]
    wait_until('a connection', lambda: hooks.post('/pay', json.dumps(events), TOKEN) == 200)
    response = waiting.response()
    assert (response.status, json.loads(response.text)) == (200, result(test, 'first'))
    output = result(test, 'brief')
    status, text = answer('/brief', '"brief"')
    assert (status, json.loads(text)) == (200, output)
    assert hooks.stop() == 0


@pytest.mark.shared
def test_a_raised_limit_admits_the_largest_push(test):
    cluster(test)
    start = {'definition': 'echo', 'workflowId': '${ .after }',
             'input': '${ [.ref, .repository.name, (.commits | length), .head_commit.id] }'}
    hooks = serve(test, [rule('/push', start=start, maxBodySize='25MiB', **{'if': '.ref'}),
                         rule('/small'),
                         rule('/whole', start={'definition': 'echo', 'workflowId': 'whole'},
                              maxBodySize='25MiB')], *PATIENT).start()
    body = json.dumps({'ref': 'main', 'commits': [{'added': ['f' * 46] * 500}] * 1000, 'after': 'a',
                       'repository': {'name': 'r'}, 'head_commit': {'id': 'h'}}).ljust(25 * MIB)
    assert hooks.post('/push', body, TOKEN) == 200, hooks.log()
    assert result(test, 'a') == ['main', 'r', 1000, 'h']
    assert hooks.post('/whole', body, TOKEN) == 200, hooks.log()
    assert result(test, 'whole') == json.loads(body)
    assert hooks.post('/push', body + ' ', TOKEN) == hooks.post('/small', body, TOKEN) == 413
    with ThreadPoolExecutor(8) as senders:  # more than the memory admits
        statuses = list(senders.map(hooks.post, ['/push'] * 8, [body.encode()] * 8))
    assert statuses.count(401) >= 3 and set(statuses) <= {401, 503}


def check_readiness_names_the_missing_permission(test):
    """The credential `hooks` can start and signal in `default`, and `weak` can only start there."""
    test.pawl_ok('auth', 'create', 'signaller', '--can', 'signal',
                 '--out', test.path('signaller.pawl'))
    with_start = {'workflowId': 'w', 'start': {'definition': 'echo'}}
    for name, file, missing, *options in (
            ('weak', {'in': [rule('/a', event={})]}, 'signal'),
            ('signaller', {'in': [rule('/a', signal=with_start)]}, 'start'),
            ('hooks', {'in': [rule('/a')], 'callbacks': True}, 'callback'),
            ('hooks', {'in': [rule('/a')], 'namespace': 'default'}, 'other', '-n', 'other')):
        hooks = Hooks(test, test.write('unready.yaml', json.dumps(file)), '--connection',
                      test.path(f'{name}.pawl'), *options, environment=ENVIRONMENT)
        hooks.start(is_ready=False)
        wait_until(missing, lambda h=hooks, word=missing: word in h.get('/readyz').text)


def test_only_an_acknowledged_delivery_gets_200(test):
    cluster(test)
    [node] = test.nodes
    connection = test.path('hooks.pawl')
    test.pawl_ok('auth', 'create', 'hooks', '--can', 'start,signal', '--out', connection)
    rules = [rule('/pay', signal={'workflowId': 'order-${ .order }', 'type': 'paid'},
                  **{'if': '${ .kind == "paid" }'}),
             {'path': '/pay', 'if': '${ .kind == "end" }',
              'event': {'requestId': '${ $delivery.id }'}},
             rule('/later', start={'definition': 'later'}),
             rule('/named', start={'definition': 'listen', 'workflowId': '${ .id }'})]
    hooks = serve(test, rules, '--connection', connection).start()
    paid = json.dumps({'kind': 'paid', 'order': 1})
    early = hooks.send('/pay', paid, TOKEN).response()
    assert early.status == 503 and early.headers['Retry-After']
    assert early.headers['Connection'] == 'close' and hooks.count('/pay', 'deferred') == 1
    assert hooks.post('/named', '{"id": "order-1"}', TOKEN) == 200
    assert hooks.post('/named', '{"id": "order-1", "other": 1}', TOKEN) == 409
    for _ in range(3):
        doubtful = hooks.send('/pay', '{"kind": "paid"}', TOKEN).response()
        assert (doubtful.status, doubtful.text) == (503, 'retry later\n')
        assert doubtful.headers['Retry-After']
        unusable = hooks.send('/pay', '[]', TOKEN).response()
        assert unusable.status == 422 and 'Retry-After' not in unusable.headers
    assert hooks.log().count('answered 422 at /pay') == hooks.count('/pay', 'doubtful') == 3
    assert len(re.findall(r"'\.order', for 'workflowId'.*exist are 'kind'", hooks.log())) == 3
    assert hooks.post('/pay', '{"kind": "other"}', TOKEN) == 200
    assert hooks.count('/pay', 'skipped') == 1
    assert [hooks.post('/pay', body, TOKEN) for body in (paid, '{"kind": "end"}')] == [200, 200]
    assert result(test, 'order-1') == [json.loads(paid), {'kind': 'end'}]
    assert hooks.post('/pay', paid, TOKEN) == 200
    assert hooks.post('/pay', '{"kind": "paid", "order": 1, "again": 1}', TOKEN) == 409
    assert hooks.post('/later', '', TOKEN) == 503

    assert hooks.post('/named', '{"id": "open"}', TOKEN) == 200
    test.pawl_ok('quota', 'set', 'open=1', '-n', 'default')
    assert hooks.post('/named', '{"id": "beyond"}', TOKEN) == 429

    test.failpoints.pause_at('hooks-answered')
    pending = hooks.send('/pay', paid, TOKEN)
    wait_until('the request', lambda: test.failpoints.is_reached('hooks-answered'))
    hooks.terminate()
    wait_until('the port to close', lambda: not listens(hooks.address))
    test.failpoints.resume('hooks-answered')
    assert pending.response().status == 200 and hooks.wait() == 0

    test.pawl_ok('auth', 'create', 'weak', '--can', 'start', '--out', test.path('weak.pawl'))
    weak = serve(test, rules, '--connection', test.path('weak.pawl'), '--timeout', '2s')
    weak.start(is_ready=False)
    wait_until('the missing permission', lambda: 'signal' in weak.get('/readyz').text)
    assert weak.post('/pay', paid, TOKEN) == 503
    check_readiness_names_the_missing_permission(test)
    node.kill()
    assert weak.post('/named', '{"id": "lost"}', TOKEN) == 503
    wait_until('the outage', lambda: 'cannot use the cluster' in weak.get('/readyz').text)
    assert weak.metric('pawl_hooks_ready') == 0 and weak.get('/livez').status == 200


@pytest.mark.shared
def test_secrets_and_certificates_rotate(test):
    cluster(test)

    def certify(name):
        subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt',
                        'ec_paramgen_curve:P-256', '-nodes', '-subj', f'/CN={name}', '-out',
                        'tls.pem', '-keyout', 'tls.key', '-addext', 'subjectAltName=IP:127.0.0.1'],
                       cwd=test.directory, check=True, capture_output=True)
        return ssl.create_default_context(cafile=test.path('tls.pem'))

    def statuses():
        return [hooks.post('/a', '1', sign('standard', secret, '1')) for secret in (SECRET, OTHER)]

    def is_trusted():
        with contextlib.suppress(ssl.SSLError):
            return hooks.post('/') == 404

    sign = Signer(test)
    old, new = test.write('old', SECRET + '\n'), test.write('new', OTHER)
    hooks = serve(test, [rule('/a', 'standard', [{'file': 'old'}, {'file': 'new'}])],
                  '--tls-cert', test.path('tls.pem'), '--tls-key', test.path('tls.key'),
                  tls=certify('old')).start()
    hooks.socket()  # never starts its handshake
    assert statuses() == [200, 200]
    assert hooks.post('/a', b' ' * 4 * MIB) == 413
    shutil.copy(new, old)
    assert statuses() == [401, 200]
    os.remove(old)
    assert statuses() == [401, 200]
    os.remove(new)
    assert statuses() == [503, 503]
    wait_until('the missing secret', lambda: 'has no secret' in hooks.get('/readyz').text)
    test.write('tls.pem', 'malformed')
    wait_until('the reload to fail', lambda: 'previous certificate stays' in hooks.log())
    assert is_trusted()
    hooks.tls = certify('new')
    wait_until('the new certificate', is_trusted)
    assert hooks.stop() == 0


@pytest.mark.shared
def test_large_and_slow_senders_are_bounded(test):
    cluster(test)
    rules = [rule('/a', start={'definition': 'echo', 'input': None})]
    hooks = serve(test, rules, '--max-connections', '48', '--read-timeout', '1h').start()
    head = b'POST /a HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n'
    announced = hooks.socket()
    announced.sendall(head % (MIB + 1))
    assert announced.recv(100).startswith(b'HTTP/1.1 413')
    announced.close()
    assert hooks.post('/a', b' ' * 8 * MIB, TOKEN) == 413
    assert hooks.post('/a', iter([b' ' * MIB, b'1']), TOKEN) == 413
    assert hooks.post('/a', iter([b' ' * (MIB - 1), b'1']), TOKEN) == 200
    for count, status in ((100, 200), (101, 431)):  # the client adds three
        assert hooks.post('/a', '1', {f'X-{n}': 'x' for n in range(count - 4)} | TOKEN) == status
    assert (hooks.count('/a', 'oversized'), hooks.count('/a', 'unverified')) == (3, 1)
    assert "exceeds 1024 KiB; raise 'maxBodySize'" in hooks.log()

    large = []

    def is_budget_used():
        """Adds one more sender that stops before the end of its body."""
        large.append(hooks.socket())
        large[-1].sendall(head % MIB + b' ' * (MIB - 1))
        return len(large) > 32 and hooks.post('/a', b' ' * MIB) == 503

    wait_until('the budget to be used', is_budget_used, every_s=0.001)
    assert hooks.post('/a', '2', TOKEN) == 200

    idle = [hooks.socket() for _ in range(60)]
    wait_until('the oldest to be dropped', lambda: all(map(is_closed, large + idle[:12])))
    assert hooks.metric('pawl_hooks_connections') == 48 and not is_closed(idle[12])
    wait_until('the budget to return', lambda: hooks.post('/a', b' ' * MIB) == 401)
    assert hooks.stop() == 0

    def is_cut_off():
        with contextlib.suppress(ConnectionError):
            slow.sendall(b' ')
        return is_closed(slow)

    # Neither limit drops a request that waits for the cluster, which only one of two can do.
    hooks = serve(test, rules, '--read-timeout', f'{STALL_S}s', '--max-connections', '2').start()
    test.failpoints.pause_at('hooks-answered')
    pending = hooks.send('/a', '3', TOKEN)
    wait_until('the request', lambda: test.failpoints.is_reached('hooks-answered'))
    assert hooks.post('/a', '4', TOKEN) == 503
    hooks.socket()
    slow = hooks.socket()
    slow.sendall(head % MIB)
    wait_until('the slow sender to be dropped', is_cut_off)
    assert hooks.metric('pawl_hooks_connections') == 1
    test.failpoints.resume('hooks-answered')
    assert pending.response().status == 200


VERIFY = 'verify: { scheme: github, secret: { env: SECRET } }'
MISTAKES = [
    ('{}', "1:1: the file needs 'in' or 'callbacks: true'"),
    ('callbacks: yes please', "'callbacks' must be true or false"),
    ('in: { path: /a }', "'in' must be a list"),
    ('in: [ { path: /a, event: {} } ]', "needs 'verify'"),
    (f'in: [ {{ path: a, {VERIFY}, event: {{}} }} ]', '1:15: invalid path'),
    (f'in: [ {{ path: /v1/callbacks/a, {VERIFY}, event: {{}} }} ]', 'is reserved'),
    (f'in: [ {{ path: /a, {VERIFY}, signal: {{ workflowId: a, wait: 1s }} }} ]', "'wait'"),
    (f'in: [ {{ path: /a, {VERIFY}, event: {{}} }}, {{ path: /a, event: {{}} }} ]',
     'never applies'),
    (f'in: [ {{ path: /a, {VERIFY}, if: .a, event: {{}} }},'
     f' {{ path: /a, {VERIFY}, event: {{}} }} ]', "keep it only in the path's first rule"),
    (f'in: [ {{ path: /a, {VERIFY}, split: "${{ .a }}", event: {{}} }} ]', "needs a 'requestId'"),
    (f'in: [ {{ path: /a, {VERIFY}, start: {{ definition: a, workflowId: a }} }} ]', "'onReuse'"),
    *((f'in: [ {{ path: /a, verify: {{ {verify} }}, event: {{}} }} ]', message)
      for verify, message in (
          ('secret: { env: SECRET }', "needs 'scheme'"),
          ('scheme: strip, secret: { env: SECRET }', 'stripe'),
          ('scheme: token, secret: hunter2', 'so that its value stays out of this file'),
          ('scheme: token, secret: { env: SECRET }', "needs a 'requestId'"),
          ('scheme: hmac, header: X, secret: { env: SECRET }', "needs a 'requestId'"),
          ('scheme: token, secret: []', 'one or two secrets'),
          ('scheme: token, secret: { env: UNSET }', 'UNSET is not set'),
          ('scheme: standard, secret: { env: SECRET }', 'must be base64'),
          ('scheme: github, header: X, secret: { env: SECRET }', "only the scheme 'token'")))]


def test_mistakes_are_reported_with_their_position(test):
    test.environment['SECRET'] = 'hunter2!'
    for text, message in MISTAKES:
        outcome = test.pawl('hooks', test.write('hooks.yaml', text), '--check')
        assert outcome.code == 2 and message in outcome.err and 'hooks.yaml:1:' in outcome.err
        assert 'hunter2' not in outcome.err
    path = test.write('hooks.yaml', 'callbacks: true')
    valid = test.pawl_ok('hooks', path, '--check')
    assert 'is valid' in valid.out and valid.err == ''
    assert test.pawl_ok('hooks', path, '--check', '-o', 'json').json == {
        'paths': 0, 'callbacks': True}
    assert '--allow-plain-http' in test.pawl('hooks', path, '--listen', '0.0.0.0:0').err
    assert 'both' in test.pawl('hooks', path, '--tls-key', path).err


def test_the_payment_example(test):
    test.cluster(1).form()
    folder = os.path.join(ROOT, 'examples', 'payment')
    environment = {**test.environment, 'STRIPE_WEBHOOK_SECRET': SECRET}
    test.pawl_ok('def', 'deploy', f'{folder}/order.yaml')
    hooks = Hooks(test, f'{folder}/hooks.yaml', environment=environment).start()
    for order in ('1', '2'):
        test.pawl_ok('wf', 'start', 'order', '--id', f'order-{order}', '-i', '{"amount": 4200}',
                     namespace='payment')
    sent = subprocess.run([f'{folder}/pay', '1', '4200'], capture_output=True, text=True,
                          env={**environment, 'HOOKS_URL': f'http://{hooks.address}'}, check=True)
    assert sent.stdout == 'accepted\n'
    body = json.dumps({'id': 'evt_2', 'type': 'payment_intent.succeeded', 'data': {
        'object': {'id': 'pi_2', 'amount_received': 100, 'metadata': {'order': '2'}}}})
    assert hooks.post('/stripe', body, Signer(test)('stripe', SECRET, body)) == 200
    assert [test.pawl_ok('wf', 'result', f'order-{order}', '-o', 'json', namespace='payment').json
            for order in '12'] == [{'status': 'paid'}, {'status': 'underpaid'}]
    for other in (body.replace('evt_2', 'evt_3'), body.replace('"order"', '"foreign"')):
        assert hooks.post('/stripe', other, Signer(test)('stripe', SECRET, other)) == 200
    assert hooks.count('/stripe', 'skipped') == 2
