"""How a connector judges a path and a response, and where its warnings go."""
import base64
import json
import pathlib
import re

import pytest
import yaml
from cluster import wait_until
from connector import echo, http, only
from named_services import SECRET, call, connect, history, serve
from stored_files import StoredFiles
from stub import raw

GUIDE = pathlib.Path(__file__).parents[3] / 'docs/reference/resources.md'
RETRY = {'retry': {'delay': 'PT0.01S', 'limit': {'attempt': {'count': 2}}}}
SUCCESS = 'success'
THROTTLED, REJECTED, DOUBTED = ('none', True), ('none', False), ('unknown', False)


def events_of(shop):
    return json.loads(history(shop))['events']


def warnings_of(shop):
    return [event['warning'] for event in events_of(shop) if 'warning' in event]


def doubts_of(shop, tasks, given=None, use=None):
    """Accepts each doubt of a run, which must then complete, and returns them."""
    name, test, doubts = shop.deploy(tasks, use), shop.test, []
    test.pawl_ok('wf', 'start', name, '--id', name, '-i', json.dumps(given or {}))

    def has_completed():
        why = test.pawl_ok('-o', 'json', 'wf', 'why', name).json
        assert why['status'] != 'faulted', why
        for wait in (each for each in why['waits'] if 'doubt' in each):
            doubts.append(wait['doubt'])
            test.pawl_ok('wf', 'retry', name, '--accept', '--incident', str(wait['incident']))
        return why['status'] == 'completed'

    wait_until('the run completes', has_completed)
    return doubts


def replying(test, services):
    """Each service answers with the status, headers and body that the request lists."""
    stub = serve(test, {'/reply': lambda asked: json.loads(asked.body)})
    return connect(test, {name: {**more, 'url': stub.at('')} for name, more in services.items()})


def connect_operations(test):
    stub = serve(test, {'/users': echo})
    parameters = [{'name': 'If-Match', 'in': 'header'}]
    test.write('crm.json', json.dumps({'openapi': '3.0.0', 'paths': {'/users': {
        method: {'operationId': method, 'parameters': parameters} for method in ('get', 'put')}}}))
    return connect(test, {'crm': {'url': stub.at(''), 'openapi': 'crm.json'}})


def operation(name, tag):
    return {'call': 'api.crm', 'with': {'operation': name, 'parameters': {'If-Match': tag}}}


def assert_verdicts(shop, service, *rows, **more):
    """A row is a status, a body, optionally headers, and the effect with its retry."""
    branches = [{f'row{at}': {'catch': {}, 'try': call(
        service, 'post', '/reply', body=[status, dict(*headers), body], repeatable=True, **more)}}
        for at, (status, body, *headers, _) in enumerate(rows)]
    shop.result([{'rows': {'fork': {'branches': branches}}}])
    reports = sorted((event for event in events_of(shop)
                      if event['event'] in ('step-completed', 'step-failed')),
                     key=lambda event: event['step'])
    assert [(event['effect'], event['retryable']) if 'effect' in event else SUCCESS
            for event in reports] == [row[-1] for row in rows]


@pytest.mark.shared
def case_the_examples_of_the_guide_classify_their_services(test):
    shop = replying(test, {
        name: settings for block in re.findall(r'```yaml\n(.*?)```', GUIDE.read_text(), re.DOTALL)
        if 'classify:' in block for name, settings in yaml.safe_load(block)['api'].items()})
    good, bad = {'success': True}, {'success': False}
    slow = {'errors': [{'extensions': {'code': 'THROTTLED'}}]}

    assert_verdicts(shop, 'salesforce', (200, [good, good], SUCCESS), (200, [], SUCCESS),
                    (200, [bad, bad], REJECTED), (200, [good, bad], DOUBTED),
                    (200, [bad, good, bad], DOUBTED), (200, {'records': []}, SUCCESS),
                    (200, [{'Id': 1}, None], SUCCESS), (400, [{'errorCode': 'X'}], REJECTED))
    assert_verdicts(shop, 'tracker', (200, {'data': {}}, SUCCESS), (200, slow, THROTTLED),
                    (200, {**slow, 'data': {'a': 1}}, DOUBTED), (200, {'errors': [{}]}, DOUBTED),
                    (200, {'errors': []}, SUCCESS), (502, '<html>', ('unknown', True)),
                    output='response')
    assert_verdicts(shop, 'drive', (200, 'text', SUCCESS), (403, 'Forbidden', REJECTED), *(
        (403, {'error': {'errors': [{'reason': reason}]}}, verdict) for reason, verdict in (
            ('userRateLimitExceeded', THROTTLED), ('insufficientFilePermissions', REJECTED))))
    assert not warnings_of(shop)


@pytest.mark.shared
def case_an_expression_cannot_deny_work_or_hide_its_mistake(test):
    shop = replying(test, {'told': {'classify': '.body.verdict'}, 'all': {'classify': (
        '{ success: ([.method, .path, .headers["X-A"], .body.a, .text] == '
        '["POST", "/reply", "1", "b", "<a>b</a>"]) }')}})
    none = {'verdict': {'effect': 'none'}}

    assert_verdicts(shop, 'all', (500, '<a>b</a>', {'x-a': '1'}, SUCCESS), (200, '', DOUBTED))
    assert_verdicts(shop, 'told', (200, none, REJECTED), (503, none, THROTTLED),
                    (202, none, DOUBTED), (207, none, DOUBTED),
                    (409, {**none, 'error': 'in progress'}, ('unknown', True)),
                    (429, {'verdict': {'retryable': False}}, REJECTED),
                    (400, {'verdict': {'effect': 'done'}}, ('done', False)),
                    (404, {'verdict': {'success': True}}, SUCCESS),
                    *((200, {'verdict': wrong}, DOUBTED)
                      for wrong in (True, {'succes': True}, {'effect': 'no'}, {'success': None})),
                    (429, [], THROTTLED))
    [warning] = warnings_of(shop)
    assert "'classify' of api.told fails on a response with status 429" in warning


@pytest.mark.shared
def case_an_expression_clears_no_earlier_doubt(test):
    statuses = iter((504, 200))
    stub = serve(test, {'/pay': lambda _: (next(statuses), {}, {}), '/result': echo,
                        '/see': lambda _: (303, {'Location': '/result'}, '')})
    shop = connect(test, {'bank': {'url': stub.at(''), 'idempotency': 'Key',
                                   'classify': 'select(.status == 200) | { effect: "none" }'}})

    for path in ('/pay', '/see'):
        shop.error(only({'try': call('bank', 'post', path), 'catch': RETRY}))
        assert any(event.get('detail') == 'unknown outcomes' for event in events_of(shop))
    assert len(stub.of('/pay')) == 2


@pytest.mark.shared
def case_slack_and_aws_have_built_in_expressions(test):
    test.write('slack.json', json.dumps({'swagger': '2.0', 'host': 'slack.com', 'paths': {}}))
    shop = replying(test, {'slack': {'openapi': 'slack.json'}, 'aws': {}})
    error = '<Error><Code>Throttling</Code></Error>'

    assert_verdicts(shop, 'slack', (200, {'ok': True}, SUCCESS), *(
        (200, {'ok': False, 'error': code}, verdict) for code, verdict in (
            ('already_in_channel', REJECTED), ('ratelimited', THROTTLED),
            ('internal_error', DOUBTED), (None, DOUBTED))))
    assert_verdicts(shop, 'slack', (200, {'ok': False}, DOUBTED), output='response')
    assert_verdicts(
        shop, 'aws', (400, {'__type': 'com.amazon#TooManyRequestsException'}, THROTTLED),
        (400, '', {'x-amzn-ErrorType': 'ThrottlingException:http://a.test/'}, THROTTLED),
        (400, f'<ErrorResponse xmlns="urn:a">{error}</ErrorResponse>', THROTTLED),
        (403, f'<Response><Errors>{error}</Errors></Response>', THROTTLED), (400, error, THROTTLED),
        (400, {'__type': 'TransactionInProgressException'}, ('unknown', True)),
        (400, {'__type': 'ItemCollectionSizeLimitExceededException'}, REJECTED),
        (400, {'__type': 'ValidationException', 'message': 'ThrottlingException'}, REJECTED))


@pytest.mark.shared
def case_error_if_covers_every_form_of_response(test):
    StoredFiles(test)
    shop = replying(test, {'crm': {'errorIf': '.errors[]? # a comment'}, 'off': {'errorIf': False},
                           'soap': {'errorIf': '.Envelope.Fault'}})
    good, bad = {'errors': []}, {'errors': [None, 7]}

    for output in ('content', 'response', 'raw', 'file'):
        assert_verdicts(shop, 'crm', (200, bad, DOUBTED), (200, good, SUCCESS),
                        (200, json.dumps(bad), {'Content-Type': 'text/plain'}, DOUBTED),
                        (200, [good, bad], DOUBTED), (200, [good, 7, None], SUCCESS),
                        (200, [], SUCCESS), (200, 'errors', SUCCESS), (429, bad, THROTTLED),
                        output=output)
        assert not warnings_of(shop)
    assert_verdicts(shop, 'crm', (200, [good] * 10_000, SUCCESS))
    assert_verdicts(shop, 'off', (200, bad, SUCCESS), (200, [{'ok': False}], SUCCESS))

    envelope = '<s:Envelope xmlns:s="urn:a">%s</s:Envelope>'
    assert_verdicts(shop, 'soap', (200, envelope % '<s:Fault>no</s:Fault>', DOUBTED),
                    (200, envelope % '<s:Body/>', SUCCESS), output='xml', localNames=True)


@pytest.mark.shared
def case_no_result_repeats_a_secret(test):
    StoredFiles(test)
    user = 'ann@example.com'
    test.environment.update(PAWL_SECRET_KEY=SECRET, PAWL_SECRET_PIN='12345678', PAWL_SECRET_LOGIN=(
        json.dumps({'username': user, 'password': SECRET})))
    stub = serve(test, {'/echo': echo, '/pin': lambda _: (200, {}, {'pin': 12345678, 'by': user})})
    shop = connect(test, {}, '--allow', '127.0.0.1', types=('http', 'shell'))
    use = {'secrets': ['key', 'pin', 'login']}

    def put(path='/echo', authentication=None, **more):
        login = {'authentication': authentication} if authentication else {}
        return only(http('put', {'uri': stub.at(path), **login}, **more))

    keyed = {'body': 'key=${ $secrets.key }'}
    assert shop.result(put(**keyed), use=use)['body'] == 'key=***'
    assert 'repeats a secret' in warnings_of(shop)[0]
    assert b'key=***' in base64.b64decode(shop.result(put(output='raw', **keyed), use=use))
    assert 'not stored as a file' in shop.error(put(output='file', **keyed), use=use)['detail']
    assert stub.asked[0].body == f'key={SECRET}'

    basic = {'basic': {'use': 'login'}}
    assert shop.result(put(authentication=basic), use=use)['headers']['authorization'].startswith(
        'Basic ***')
    assert shop.result(put('/pin', basic, body='${ $secrets.pin }'), use=use) == {
        'pin': '***', 'by': user}
    assert shop.result(only({'run': {'shell': {'command': 'printf "a $KEY"', 'environment': {
        'KEY': '${ $secrets.key }'}}}}), use=use) == 'a ***'

    # A session's token is data, which the next step needs.
    session = shop.result(put(authentication={'bearer': {'token': '${ .token }'}}),
                          {'token': 'session-0123456789'})
    assert session['headers']['authorization'] == 'Bearer session-0123456789'


@pytest.mark.shared
def case_a_run_announces_that_it_omits_further_warnings(test):
    shop = connect_operations(test)

    for count, notices in ((128, 0), (131, 1)):
        shop.result([{f't{at}': operation('put', '${ $workflow.input.tag }')}
                     for at in range(count)], {'tag': None})
        assert sum('If-Match' in text for text in warnings_of(shop)) == 128
        assert history(shop).count('omits all further ones') == notices


@pytest.mark.shared
def case_one_answer_releases_the_other_runs_of_a_version(test):
    stub = serve(test, {'/pay': echo})
    shop = connect(test, {'bank': {'url': stub.at('')}})
    name = shop.deploy(call('bank', 'post', '/pay', query={'note': '${ .note }'},
                            headers={'Idempotency-Key': '${ .order }${ .line // "" }'}))

    def start(order, **more):
        test.pawl_ok('wf', 'start', name, '--id', order, '-i', json.dumps({'order': order, **more}))

    for at in range(5):
        start(f'o{at}', note='a')
    start('other', line='1', notes='a')
    why = test.pawl_ok('wf', 'why', 'o0').out
    assert '.line? // ""' in why and '--accept --always' in why and not stub.asked

    assert 'the batch ' in test.pawl_ok('wf', 'retry', 'o0', '--accept', '--always').out
    start('later', note='a')
    wait_until('the payments', lambda: len(stub.asked) == 6)

    [wait] = test.pawl_ok('-o', 'json', 'wf', 'why', 'other').json['waits']
    assert wait['doubt']['members'] == ['order', 'line', 'notes']
    assert wait['doubt']['fix'] == '.notes'
    test.pawl_ok('batch', 'retry', '--query', f'definition = {name} and incident = true',
                 '--accept', '--yes', '--wait')
    wait_until('the last payment', lambda: len(stub.asked) == 7)


@pytest.mark.shared
def case_set_gives_a_stopped_compensation_its_arguments(test):
    stub = serve(test, {'/pay': echo, '/refund': echo})
    shop = connect(test, {'bank': {'url': stub.at(''), 'idempotency': 'Idempotency-Key'}})
    refund = call('bank', 'post', '/refund', query={'id': '${ $output.chargeId }'})[0]['only']
    pay = {**call('bank', 'post', '/pay')[0]['only'], 'metadata': {'pawl': {'compensate': refund}}}
    name = shop.deploy([{'pay': pay}, {'undo': {'call': 'pawl.compensate'}}])

    test.pawl_ok('wf', 'start', name, '--id', name)
    wait_until('the advice', lambda: "whole 'with' as the input" in ' '.join(
        test.pawl_ok('wf', 'why', name).out.split()))
    test.pawl_ok('wf', 'set', name, '--input', json.dumps({**refund['with'], 'query': {'id': 7}}))
    test.pawl_ok('wf', 'retry', name)
    wait_until('the refund', lambda: len(stub.asked) == 2)
    assert stub.asked[1].whole == '/refund?id=7'


@pytest.mark.shared
def case_an_input_with_too_many_digits_is_rejected(test):
    name = replying(test, {'crm': {}}).deploy(only({'set': '${ . }'}))

    for number in ('0.123456789012345678', '123456789012345678901234'):
        assert 'as a string' in test.pawl('wf', 'start', name, '-i', f'[{number}]').err
    for number in ('19.989999999999998', '18446744073709551615', '0.50000000000000000000', '1e30'):
        test.pawl_ok('wf', 'start', name, '-i', f'[{number}]')


@pytest.mark.shared
def case_a_file_is_no_login_page(test):
    html, form = 'text/html', b'<input type="password">'
    files = {'/Signing-bonus.pdf': raw(b'%PDF', 'application/pdf'), '/signing/7': raw(b'a', html),
             '/login.csv': raw(form, 'text/csv'), '/sso/login.txt': raw(form, 'text/plain'),
             '/login.html': raw(form, html, {'Content-Disposition': 'attachment'})}
    pages = {'/wp-login.php': raw(b'a', html), '/LoginView': raw(b'a', html), '/a': raw(form, html)}
    stub = serve(test, {**files, **pages, '/to': lambda asked: (303, asked.query, '')})
    shop = connect(test, {'drive': {'url': stub.at('')}})

    for path in (*files, *pages):
        outcome = shop.run(call('drive', 'post', '/to', query={'Location': path}))
        assert (outcome.code == 0) == (path in files), path
    assert "set 'redirect: true'" in history(shop)
    shop.result(call('drive', 'post', '/to', query={'Location': '/LoginView'}, redirect=True))


@pytest.mark.shared
def case_only_a_declared_setting_is_public(test):
    stub = serve(test, {'/v1': echo, '/v1/': echo, '/v1/orders': lambda asked: (
        200, {'Link': stub.at('/v1/orders?page=2')}, [asked.headers.get('account'), asked.query])})
    url = {'file': test.write('url', stub.at('/v1/'))}
    account = {'file': test.write('account', 'acct_12345678'), 'public': True}
    shop = connect(test, {'hidden': {'url': url}, 'open': {
        'url': {**url, 'public': True}, 'headers': {'Account': account}, 'key': {'env': 'SECRET'}}})

    def pages(name, redact):
        return [{'first': {'do': call(name, 'get', '/orders', output='response', redact=redact)}},
                *call(name, 'get', '${ .headers.Link }', redact=redact)]

    assert shop.result(pages('open', None)) == ['acct_12345678', {'page': '2'}]
    for redact in (None, True):
        assert 'public: true' in shop.error(pages('hidden', redact))['detail']
        assert stub.at('/v1') not in history(shop)

    root = only({'call': 'api.open', 'with': {'method': 'post', 'redact': True}})
    assert shop.result(root)['target'] == '/v1'
    assert SECRET not in history(shop) and "set 'path: /'" in warnings_of(shop)[0]
    assert shop.result(call('open', 'post', '/'))['target'] == '/v1/' and not warnings_of(shop)


@pytest.mark.shared
def case_an_empty_id_deletes_nothing(test):
    stub = serve(test, dict.fromkeys(('/users/', '/users/7/', '/users//tags'), echo))
    test.environment['PAWL_SECRET_BASE'] = stub.at('')
    shop = connect(test, {'crm': {'url': stub.at('')}}, '--allow', '127.0.0.1', types=('http',))
    data = {'id': '', 'rest': '7/', 'link': 'users/7/', 'path': '/users/', 'base': stub.at('')}

    for tasks in (*(call('crm', 'delete', path) for path in (
                      '/users/${ .id | @uri }', '/users/${ .id }/?a=/b', '/${ .id }',
                      '/api/${ "users" | . }/${ .id }', '/users/7/tags/${ .id }', '/2/${ .id }',
                      '/users/${ .id }${ if .force then "?force=1" else "" end }',
                      '/users/${ if .force then "?force=1" else .id end }',
                      '${ "/users/" + .missing }', r'${ @uri "/users/\(.id)" }')),
                  *(only(http('delete', endpoint)) for endpoint in (
                      stub.at('/users/{id}'), {'uri': '${ .base }/users/${ .id }'},
                      '${ $secrets.base }/users/${ .id }'))):
        assert 'whole collection' in shop.error(tasks, data, {'secrets': ['base']})['detail'], tasks
    assert not stub.asked

    for method, path, count in (
            ('delete', '/users/', 0), ('delete', '/users/${ .rest }', 2),
            ('delete', '${ .base }/${ .link }', 2), ('delete', '/users/${ .id }/tags', 1),
            ('delete', '${ .path }', 1), ('get', '${ .path }', 0), ('delete', '/users/${ 7 }/', 0),
            ('get', '/users/${ .id }', 1), ('delete', '/users/${ 7 }/${ .id }', 1),
            ('delete', '/users/${ 7 }/${ if .force then "?force=1" else "" end }', 0),
            ('delete', r'${ "/users/7/" + (if .rest then "?n=\(1)" else null end) }', 0)):
        assert len(doubts_of(shop, call('crm', method, path), data)) == count, path

    for task, count in (({'call': 'api.crm'}, 1), (http('delete', stub.at('/users/')), 0),
                        (http('delete', {'uri': stub.at('/users/')}), 0),
                        (http('delete', '${ $secrets.base }/users/'), 0)):
        given = {'method': 'delete', 'path': '/users/'}
        assert len(doubts_of(shop, only(task), given, {'secrets': ['base']})) == count, task

    for value in (None, '', [], 'YQ=='):
        tasks = call('crm', 'delete', '/users/', query={'id': '${ .id }'})
        assert len(doubts_of(shop, tasks, {'id': value})) == (0 if value else 1), value


@pytest.mark.shared
def case_a_write_stops_at_a_missing_value(test):
    stub = serve(test, dict.fromkeys(
        ('/users', '/users/', '/users/null', '/users/u-null.json', '/users/a-null-b'), echo))
    test.write('crm.json', json.dumps({'openapi': '3.0.0', 'paths': {'/users': {'patch': {
        'operationId': 'block', 'parameters': [{'name': 'id', 'in': 'query'}]}}}}))
    shop = connect(test, {'crm': {'url': stub.at(''), 'openapi': 'crm.json'}},
                   '--allow', '127.0.0.1', types=('http',))
    data = {'blank': '', 'slug': 'a-null-b', 'joined': '/users/null'}
    accepted = {'metadata': {'lint': {'accept': {'missing-value': 'The ID is optional.'}}}}

    def patch(path, method='patch', **query):
        return call('crm', method, path, query=query)[0]['only']

    def block(**parameters):
        return {'call': 'api.crm', 'with': {'operation': 'block', 'parameters': parameters}}

    def arguments(tasks, **more):
        return [doubt['argument'] for doubt in doubts_of(shop, [
            {f't{at}': {**task, **more, 'input': {'from': '$workflow.input'}}}
            for at, task in enumerate(tasks)], data)]

    in_path = [patch('/users/${ .id | @uri }'), patch('/users/u-${ .id }.json', 'post'),
               patch('${ .joined }', 'delete'), patch('/users/${ .blank }'),
               http('put', stub.at('/users/${ .id }?a=1'))]
    in_query = [*(patch('/users', a='1', id=value) for value in (
                    '${ .id }', '${ .blank }', '${ [] }', 'eq.${ .id }', '${ "eq." + .id }')),
                patch('/users?id=${ .id | @uri }&a=1'),
                patch('/users?a=1&id=${ .blank | @uri }', 'delete'),
                http('put', stub.at('/users?id={id}')), block(id='${ .id }')]
    meant = [patch('/users/${ .id? }', 'get', id='${ .id? }'), patch('/users/${ .slug }'),
             patch('/users/null?a=${ 1 }'), patch('/users?gone=is.null&uploads=&a=${ 1 }'),
             patch('/users', uploads='', a='${ 0 }', b='${ false }'), block(),
             patch('/users?a=1${ .blank | @uri }')]

    assert arguments(in_path) == ['path'] * 4 + ['endpoint']
    assert arguments(in_query) == ['id'] * 5 + ['path'] * 2 + ['endpoint', 'id']
    assert not arguments(meant)
    assert not arguments(in_path + in_query, **accepted)

    deletion = only({**patch('/users/${ .blank }', 'delete'), **accepted})
    assert 'whole collection' in shop.error(deletion, data)['detail']

    for more, count in (({}, 1), (accepted['metadata'], 0)):
        undone = {**patch('/users'), 'metadata': {'pawl': {'compensate': in_path[0]}, **more}}
        assert len(arguments([undone, {'call': 'pawl.compensate'}])) == count


@pytest.mark.parametrize('header', ['Idempotency-Key', 'PayPal-Request-Id'])
@pytest.mark.shared
def case_a_key_without_an_identity_sends_nothing(test, header):
    stub = serve(test, {'/pay': echo})
    shop = connect(test, {'bank': {'url': stub.at(''), 'idempotency': 'PayPal-Request-Id'}})

    def pay_all(key):
        return only({'for': {'in': '.'}, 'do': call('bank', 'post', '/pay', headers={header: key})})

    error = shop.error(pay_all('pay-${ $item.id? }'), [{}])
    assert "'$item.id?'" in error['detail'] and not stub.asked

    orders = [{'order': order} for order in range(3)]
    assert len(doubts_of(shop, pay_all('${ $item.order }-${ $item.line }'), orders)) == 3
    assert not doubts_of(shop, pay_all('${ $item.order }-${ $item.line? // "" }'), orders)
    assert [asked.headers[header.lower()] for asked in stub.asked[3:]] == ['0-', '1-', '2-']


@pytest.mark.shared
def case_a_null_key_is_replaced_by_that_of_the_step(test):
    stub = serve(test, {'/pay': echo})
    shop = connect(test, {'bank': {'url': stub.at(''), 'idempotency': 'Request-Id'}},
                   '--allow', '127.0.0.1', types=('http',))

    key = '${ $item.key? }'
    named = call('bank', 'post', '/pay', headers={'Request-Id': key})
    direct = only(http('post', stub.at('/pay'), headers={'Idempotency-Key': key}))

    for header, pay in (('request-id', named), ('idempotency-key', direct)):
        tasks = only({'for': {'in': '.'}, 'do': pay})
        shop.result(tasks, [{}, {}, {'key': 'own'}])
        first, second, third = (asked.headers[header] for asked in stub.asked[-3:])
        assert first != second and '/do/0/only' in first and third == 'own'

        assert 'nothing was sent' in shop.error(tasks, [{'key': ''}])['detail']
    assert len(stub.asked) == 6


@pytest.mark.shared
def case_an_operation_warns_once_of_an_omitted_header(test):
    shop = connect_operations(test)

    for method, count in (('put', 1), ('get', 0)):
        task = operation(method, '${ $item.tag }')
        shop.result(only({'for': {'in': '.'}, 'do': only(task)}), [{'tag': None}] * 3)
        assert ['If-Match' in text for text in warnings_of(shop)] == [True] * count


def case_a_scenario_shows_what_a_cluster_would(test):
    pay = call('bank', 'post', '/pay', headers={'Idempotency-Key': '${ .order }${ .line }'})
    header = {'dsl': '1.0.3', 'namespace': 'default', 'name': 'pay', 'version': '1.0.0',
              'metadata': {'pawl': {'defaults': 'standard'}}}
    test.write('pay.json', json.dumps({'document': header, 'do': pay}))
    scenarios = test.write('pay.test.json', json.dumps({
        'definition': 'pay.json', 'steps': {'api.bank': {'output': {}}}, 'scenarios': {
            'suffix': {'input': {'order': 7}},
            'lost': {'input': {}, 'expect': {'error': 'configuration'}}}}))

    shown = test.pawl('def', 'test', scenarios).out
    assert shown.splitlines()[-1] == '2 scenarios, 1 failed'
    assert 'a part of the idempotency key is missing' in shown and "as in '.line?'" in shown


@pytest.mark.shared
def case_an_expression_finds_a_header_in_any_case(test):
    shop = replying(test, {'hub': {'classify': (
        '.headers | select([.["X-RateLimit-Left"], ."x-ratelimit-left", .["X-RateLimit-Left"], '
        '.["X-Ratelimit-Left"], .ETag] | unique == ["0"]) | { retryable: true }')}})

    assert_verdicts(shop, 'hub', (403, {}, {'X-RATELIMIT-LEFT': '0', 'etag': '0'}, THROTTLED),
                    (403, {}, REJECTED))


@pytest.mark.parametrize('is_compensation', [False, True])
@pytest.mark.shared
def case_an_operator_supplies_the_missing_id(test, is_compensation):
    stub = serve(test, {'/users/7/': echo, '/users': echo})
    shop = connect(test, {'crm': {'url': stub.at('')}})
    tasks = call('crm', 'delete', '/users/${ .id }/')
    if is_compensation:
        tasks = [{'add': {**call('crm', 'post', '/users')[0]['only'],
                          'metadata': {'pawl': {'compensate': tasks[0]['only']}}}},
                 {'undo': {'call': 'pawl.compensate'}}]
    name = shop.deploy(tasks)

    test.pawl_ok('wf', 'start', name, '--id', name, '-i', '{"id": ""}')
    wait_until('the failure', lambda: 'whole collection' in history(shop))
    test.pawl_ok('wf', 'set', name, '--input', '{"method": "delete", "path": "/users/7/"}')
    test.pawl_ok('wf', 'retry', name)
    test.pawl_ok('wf', 'result', name)
    assert [asked.path for asked in stub.asked if asked.method == 'DELETE'] == ['/users/7/']


@pytest.mark.shared
def case_a_retried_try_stops_before_it_repeats_a_post(test):
    stub = serve(test, {'/0': echo, '/2': echo,
                        '/1': lambda _: (429 if len(stub.of('/1')) % 2 else 200, {}, {})})
    shop = connect(test, {'bank': {'url': stub.at('')},
                          'keyed': {'url': stub.at(''), 'idempotency': 'Key'}})

    def tasks(name):  # lint would reject a literal POST
        loop = {'for': {'in': '${ [0, 1, 2] }'}, 'do': call(name, '${ "post" }', '/${ $item }')}
        return only({'try': only(loop), 'catch': RETRY})

    shop.result(tasks('keyed'))
    assert len(stub.of('/0')) == 2

    stopped = shop.run(tasks('bank'))
    assert 'a write that may have happened would be repeated' in stopped.out + stopped.err, stopped
    assert test.pawl('wf', 'retry', f'd{shop.count}').code != 0 and len(stub.of('/0')) == 3
    test.pawl_ok('wf', 'retry', f'd{shop.count}', '--repeat')
    test.pawl_ok('wf', 'result', f'd{shop.count}')
    assert len(stub.of('/0')) == 4


def case_pawl_dev_prints_a_warning(test):
    stub = serve(test, {'/post': lambda _: (200, {}, {'ok': False})})
    settings = {'resources': {'api': {'chat': {'url': stub.at('')}}}}
    dev = test.spawn('dev', [
        test.pawl_path, 'dev', '--listen', '127.0.0.1:0', '--data', test.path('d'),
        test.write('pawl.yaml', json.dumps({'namespaces': {'default': settings}}))])
    wait_until('the banner', lambda: 'Ctrl-C to stop' in dev.log())
    test.environment['PAWL_CONNECTION'] = test.path('d', 'connection')

    test.pawl_ok('def', 'deploy', test.write('a.json', json.dumps({
        'document': {'dsl': '1.0.3', 'namespace': 'default', 'name': 'a', 'version': '1.0.0',
                     'metadata': {'pawl': {'defaults': 'standard'}}},
        'do': call('chat', 'post', '/post')})))
    test.pawl_ok('wf', 'start', 'a', '--id', 'one', '--wait')
    wait_until('the warning', lambda: re.search(
        "warning: .* workflow one, api.chat answered with 'ok: false'", dev.log()))
