"""The response that the error of a failed call carries."""

import json
import pathlib
import re
from typing import Any

import pytest
import yaml
from cluster import Test, wait_until
from connector import http, only
from named_services import SECRET, call, connect, history, serve
from stored_files import StoredFiles
from stub import raw

pytestmark = pytest.mark.shared

GUIDE = pathlib.Path(__file__).parents[3] / 'docs/guides/connectors.md'
LOOPS = GUIDE.parents[1] / 'reference/language/batch-loops.md'
PAGE = '<html><body>Request blocked<hr></body></html>'
EACH_ITEM = '.body[] | if .success then null else { effect: "none" } end'


def batch(count: int) -> list[dict[str, Any]]:
    items = [{'id': f'record-{at:011}', 'success': True, 'errors': []} for at in range(count)]
    items[-2] = {'success': False, 'errors': ['DUPLICATE']}
    return items


def without_headers(error: dict[str, Any]) -> dict[str, Any]:
    return {key: value for key, value in error['data'].items() if key != 'headers'}


def case_the_guide_catches_one_decline_code(test: Test) -> None:
    bodies = iter(({'error': {'code': 'card_declined'}}, {'error': {'code': 'other'}}, PAGE))
    stub = serve(test, {'*': lambda _: (402, {}, next(bodies))})
    shop = connect(test, {'billing': {'url': stub.at('')}})
    [block] = re.findall('# Rejected calls\n.*?```yaml\n(.*?)```', GUIDE.read_text(), re.DOTALL)
    tasks, order = yaml.safe_load(block), {'amount': 5}

    assert shop.result(tasks, order) == {'paid': False}
    error = shop.error(tasks, order)
    assert without_headers(error) == {'status': 402, 'body': {'error': {'code': 'other'}}}
    assert 'answers 402: {' in error['detail']
    assert without_headers(shop.error(tasks, order)) == {'status': 402, 'body': PAGE}


def case_a_page_of_html_does_not_stop_the_manuals_batch(test: Test) -> None:
    answers = {'/ok': (200, {}, {}), '/twin': (422, {}, {'code': 'TWIN'}), '/x': (403, {}, PAGE)}
    stub = serve(test, {'*': lambda asked: answers[asked.path]})
    shop = connect(test, {'crm': {'url': stub.at('')}})
    [taught] = re.findall(r'`([^`]*\$error\.data\.body[^`]*)`', LOOPS.read_text())

    def loop(expression: str) -> list[Any]:
        each = {'for': {'in': '["/ok", "/x", "/twin"]'}, 'do': call('crm', 'get', '${ $item }')}
        return [{'each': each | {'metadata': {'pawl': {'tolerate': 9, 'collect': expression}}}}]

    def is_warned() -> bool:
        return 'unguarded-body' in test.pawl_ok(
            '-o', 'json', 'def', 'lint', test.path(f'd{shop.count}.json')).out

    assert shop.result(loop(taught)) == [None, None, 'TWIN']
    assert not is_warned()
    for unguarded in ('$error.data.body.code', '$error.data.body.code // "none"'):
        assert 'Cannot index string' in shop.error(loop(unguarded))['detail']
        assert is_warned()


def case_an_error_has_the_headers_that_fit(test: Test) -> None:
    headers = {'x-request-id': 'r-7', 'X-Echo': f'Bearer {SECRET}', 'Set-Cookie': 'session=1'}
    stub = serve(test, {'/a': lambda _: (404, headers, {}),
                        '/b': lambda _: (404, {'X-Long': 'h' * 3000}, 'b' * 15_000)})
    shop = connect(test, {'crm': {'url': stub.at(''), 'key': {'env': 'SECRET'}}})

    seen = shop.error(call('crm', 'get', '/a'))['data']['headers']
    assert seen['X-Request-Id'] == 'r-7'
    assert (seen['X-Echo'], seen['Set-Cookie']) == ('***', '***')
    read = {'echo': '${ $error.data.headers | [.["X-Echo"], .["Set-Cookie"]] }'}
    guard = {'try': call('crm', 'get', '/a'), 'catch': {'do': only({'set': read})}}
    assert shop.result(only(guard)) == {'echo': ['Bearer ***', '***']}
    assert SECRET not in history(shop)
    assert shop.error(call('crm', 'get', '/b'))['data'] == {'status': 404, 'body': 'b' * 15_000}


def case_an_error_has_local_names_beside_the_prefixed_ones(test: Test) -> None:
    fault = '<s:Envelope xmlns:s="urn:soap"><s:Fault><code>E7</code></s:Fault></s:Envelope>'
    bodies = {'/fault': fault, '/plain': '<code>E7</code>', '/json': {'s:a': 1}, '/page': PAGE}
    stub = serve(test, {'*': lambda asked: (400, {}, bodies[asked.path])})
    shop = connect(test, {'crm': {'url': stub.at('')}})

    def body(path: str, **more: Any) -> Any:
        return shop.error(call('crm', 'get', path, output='xml', **more))['data']['body']

    assert list(body('/fault')) == ['s:Envelope']
    assert body('/fault', localNames=True) == body('/fault') | {
        'Envelope': {'Fault': {'code': 'E7'}}}
    for path in ('/plain', '/json', '/page'):
        assert body(path, localNames=True) == body(path)


def case_a_loop_collects_responses_only_on_request(test: Test) -> None:
    stub = serve(test, {'*': lambda _: (404, {}, 'x' * 15_000)})
    shop = connect(test, {'crm': {'url': stub.at('')}})

    def collected(count: int, expression: str) -> Any:
        options = {'pawl': {'concurrency': 8, 'tolerate': count, 'collect': expression}}
        loop = {'for': {'in': f'[range({count})]'}, 'do': call('crm', 'get', '/a')}
        return shop.result([{'each': loop | {'metadata': options}}], {})

    assert [error['status'] for error in collected(80, '$error')] == [404] * 80
    assert collected(1, '$error.data.status') == collected(1, '$error | .data.status') == [404]


def case_a_catch_keeps_responses_only_on_request(test: Test) -> None:
    stub = serve(test, {'*': lambda _: (404, {}, 'x' * 15_000)})
    shop = connect(test, {'crm': {'url': stub.at('')}})

    def kept(count: int, expression: str) -> Any:
        export = {'as': f'{{all: [$context.all[]?, {expression}]}}'}
        note = {'set': {'failed': True}, 'export': export}
        attempt = {'try': call('crm', 'get', '/a'), 'catch': {'do': [{'note': note}]}}
        loop = {'for': {'in': f'[range({count})]'}, 'do': [{'attempt': attempt}]}
        return shop.result([{'each': loop}, {'report': {'set': '${ $context.all }'}}], {})

    assert [error['status'] for error in kept(80, '$error')] == [404] * 80
    [whole] = kept(1, '$error + {data: $error.data}')
    assert whole['status'] == 404 and whole['data']['body'] == 'x' * 15_000


def case_a_response_is_parsed_and_masked(test: Test) -> None:
    bodies = [
        ({SECRET: [f'Bearer {SECRET}', 7]}, {'***': ['Bearer ***', 7]}),
        (f'<key>&#{ord(SECRET[0])};{SECRET[1:]}</key>', {'key': '***'}),
        ('{"id": 0.12345678901234567890123}', {'id': '0.12345678901234567890123'}),
        (f'Bad {SECRET}', 'Bad ***'),
        ('', None),
    ]
    answers = {
        '*': lambda asked: (400, {}, bodies[int(asked.path[1:])][0]),
        '/broken': raw(b'{"id": 7', 'application/json'),
        '/oauth2/token': lambda _: (400, {}, {'error': 'invalid_client'}),
    }
    stub = serve(test, answers)
    resource = {'url': stub.at(''), 'key': {'env': 'SECRET'}}
    shop = connect(test, {'crm': resource}, '--allow', '127.0.0.1', types=('http',))

    for at, (_, parsed) in enumerate(bodies):
        error = shop.error(call('crm', 'get', f'/{at}'))
        assert without_headers(error) == {'status': 400, 'body': parsed}

    accepted = shop.error(only(http('post', stub.at('/broken'))))
    assert without_headers(accepted) == {'status': 200, 'body': '{"id": 7'}

    login = {'uri': stub.at('/0'), 'authentication': {'oauth2': {'authority': stub.at('')}}}
    assert 'data' not in shop.error(only(http('get', login)))


def case_a_large_response_keeps_its_codes(test: Test) -> None:
    deep = json.loads('[' * 50 + ']' * 50)
    fillers = ['é' * 50_000, list(range(50_000)), deep, {str(n): n for n in range(9000)}]
    stub = serve(
        test, {'*': lambda asked: (422, {}, {'a': fillers[int(asked.path[1:])], 'code': 'E7'})}
    )
    StoredFiles(test)
    shop = connect(test, {'crm': {'url': stub.at('')}})

    for at in range(len(fillers)):
        data = shop.error(call('crm', 'post', f'/{at}'))['data']
        assert (data['truncated'], data['body']['code'], 'file' in data) == (True, 'E7', False)
        assert data['body']['a']


@pytest.mark.parametrize('has_store', [False, True])
def case_an_operator_sees_each_item_of_a_batch(test: Test, has_store: bool) -> None:
    files = StoredFiles(test) if has_store else None
    stub = serve(test, {'*': lambda asked: (200, {}, batch(int(asked.path[1:])))})
    shop = connect(test, {'crm': {'url': stub.at(''), 'classify': EACH_ITEM}})

    data = without_headers(shop.error(call('crm', 'post', '/200')))
    assert data == {'status': 200, 'failedItems': [198], 'body': batch(200)}
    assert "the service's response" in test.pawl_ok('wf', 'why', f'd{shop.count}').out

    data = shop.error(call('crm', 'post', '/5000'))['data']
    assert (data['failedItems'], data['truncated'], 'file' in data) == ([4998], True, has_store)
    assert data['body'][:200] == batch(5000)[:200]
    assert files is None or json.loads(files.read(data['file'])) == batch(5000)

    name = 'sync'
    head = {'dsl': '1.0.3', 'namespace': test.namespace, 'name': name, 'version': '1.0.0'}
    safe = {'metadata': {'pawl': {'defaults': 'safe'}}}
    definition = {'document': head | safe, 'do': call('crm', 'post', '/200')}
    test.pawl_ok('def', 'deploy', test.write('sync.json', json.dumps(definition)))
    test.pawl_ok('wf', 'start', name, '--id', name)
    wait_until('the note', lambda: "the service's response" in test.pawl_ok('wf', 'why', name).out)
    assert 'DUPLICATE' in test.pawl_ok('wf', 'history', name, '--wide').out

    lists = [test.pawl_ok('-o', 'json', noun, 'ls').out for noun in ('wf', 'incident')]
    assert 'DUPLICATE' not in ''.join(lists) + shop.connector.log()


def case_a_failed_compensation_keeps_its_response(test: Test) -> None:
    stub = serve(test, {'/add': lambda _: (200, {}, []), '/undo': lambda _: (200, {}, batch(200))})
    shop = connect(test, {'crm': {'url': stub.at(''), 'classify': EACH_ITEM}})
    add, undo = (call('crm', 'post', path)[0]['only'] for path in ('/add', '/undo'))
    add['metadata'] = {'pawl': {'compensate': undo}}
    name = shop.deploy([{'add': add}, {'undo': {'call': 'pawl.compensate'}}])

    test.pawl_ok('wf', 'start', name, '--id', name)
    wait_until('the failure', lambda: 'with an error' in history(shop))
    assert 'DUPLICATE' in history(shop)


def case_a_sensitive_step_records_only_its_output(test: Test) -> None:
    customer = {'plan': 'gold', 'card': 'VISA-42'}
    answers = {
        '/found': lambda _: (200, {}, customer),
        '/declined': lambda _: (402, {}, customer),
        '/broken': raw(b'{"card": VISA-42', 'application/json'),
        '/moved': lambda _: (303, {'Location': '/VISA-42/login'}, ''),
    }
    stub = serve(test, answers)
    services = {
        'crm': {'url': stub.at('')},
        'faulty': {'url': stub.at(''), 'classify': 'error(.text)'},
    }
    shop = connect(test, services, '--allow', '127.0.0.1', types=('http',))

    def post(path: str, service: str = 'crm') -> Any:
        return call(service, 'post', path, sensitive=True)[0]['only']

    def outcome(task: dict[str, Any], program: str = '{ plan }', *later: Any) -> Any:
        answer = shop.run([*only({**task, 'output': {'as': program}}), *later]).json
        assert 'VISA' not in history(shop) + shop.connector.log()
        return answer

    assert 'no request was sent' in outcome(post('/found'), '$input')['detail']
    assert not stub.asked

    for task in (post('/found'), http('post', stub.at('/found'), sensitive=True)):
        assert outcome(task) == {'plan': 'gold'}
    assert outcome(post('/declined'))['status'] == 402
    assert outcome(post('/found'), 'error(.card)')['type'].endswith('expression')
    for place in (['/broken'], ['/moved'], ['/found', 'faulty'], ['/declined', 'faulty']):
        assert "is 'sensitive'" in outcome(post(*place))['detail']

    undo = post('/found')
    undo['with']['body'] = '${ $output }'
    undone = {**post('/found'), 'metadata': {'pawl': {'compensate': undo}}}
    outcome(undone, '{ plan }', {'undo': {'call': 'pawl.compensate'}})
    assert json.loads(stub.asked[-1].body) == {'plan': 'gold'}
