"""An error records only harmless response headers, and those that the definition reads."""
import json
import pathlib
import re
import subprocess

import pytest
from cluster import ROOT, wait_until
from connector import Shop, http, only
from gateway import Gateway
from named_services import call, connect, history, serve

pytestmark = pytest.mark.shared

TOKEN = 'renewed-7f3a9c'
HEADERS = {'Authorization': f'Bearer {TOKEN}', 'X-Next': TOKEN, 'X-Why': 'quota',
           'Retry-After': '0'}
WHOLE = '$error + { data: $error.data }'
GET = call('crm', 'get', '/a')


def set_up(test, headers=HEADERS):
    stub = serve(test, {'*': lambda _: (404, headers, {})})
    return stub, connect(test, {'crm': {'url': stub.at('')}})


def caught(*tasks, body=GET, **clause):
    return [{'guard': {'try': body, 'catch': {'do': list(tasks), **clause}}}]


def setting(**members):
    return {'-'.join(members): {'set': {key: f'${{ {text} }}' for key, text in members.items()}}}


def case_a_token_is_masked_whatever_passes_the_error_on(test):
    stub = serve(test, {'*': lambda _: (404, HEADERS, {})})
    document = {'openapi': '3.0.0', 'servers': [{'url': stub.at('')}],
                'paths': {'/a': {'get': {'operationId': 'get'}}}}
    described = serve(test, {'*': lambda _: (200, {}, document)})
    resources = test.write('resources.yaml', json.dumps({
        'api': {'crm': {'url': stub.at('')}},
        'model': {'chat': {'url': stub.at(''), 'model': 'm'}}}))
    shop = Shop(test, {}, '--resources', resources, '--allow', 'private',
                types=('http', 'openapi', 'mcp', 'api.crm', 'model.chat'))
    calls = (GET, only(http('get', stub.at('/a'))),
             only({'call': 'model.chat',
                   'with': {'messages': [{'role': 'user', 'content': 'Hi'}]}}),
             only({'call': 'openapi', 'with': {'document': {'endpoint': described.at('/api')},
                                               'operationId': 'get'}}))
    transport = {'http': {'endpoint': stub.at('/a')}}
    shop.error(only({'call': 'mcp', 'with': {'method': 'tools/list', 'transport': transport}}))
    assert TOKEN not in history(shop)

    for tasks in calls:
        seen = shop.error(tasks)['data']['headers']
        assert (seen['Authorization'], seen['X-Why'], seen['Retry-After']) == ('***', '***', '0')
        assert TOKEN not in history(shop)

    for text in (WHOLE, '$error.data.headers', '$error.data.headers | tojson',
                 '$error.data.headers // {} | keys, has("X-Next")',
                 '$error | del(.data.headers.Authorization)',
                 '$error | .data.headers.Authorization = null',
                 '{ Authorization: .headers.Authorization, all: (.data.headers // {} | map(.)) }, '
                 '$error.status'):
        shop.result(caught(setting(seen=f'[{text}][0]')), {})
        assert TOKEN not in history(shop), text


def case_a_header_that_is_read_keeps_its_value(test):
    _, shop = set_up(test)
    why = setting(why='"quota"')
    programs = [caught(setting(why=text)) for text in (
        '$error.data.headers["X-Why"]', '$error.data.headers."x-why"',
        '$error["data"] | .headers? // {} | .["X-WHY"]', '$error.data.headers | {"x-why"} | .[]',
        '$error as {data: {headers: {"X-Why": $why}}} | $why',
        '$error | getpath(["data", "headers", "x-why"])',
        '$error | pick(.data.headers["X-Why"]) | .data.headers["X-Why"]',
        'def of(f): .data.headers | f; $error | of(.["X-Why"])',
        '[$error] | map(select(.status > 0) | .data.headers["X-Why"])[0]',
        '{} | .kept = $error.data | .kept.headers["X-Why"]')]
    programs += [
        caught(setting(why='$e.data.headers["x-why"]'), **{'as': 'e'}),
        caught(why, when='.data.headers["x-why"] == "quota"'),
        caught(why, exceptWhen='$error.data.headers["x-why"] != "quota"'),
        caught(setting(kept='$error.data.headers')) + [setting(why='.kept["x-why"]')],
        caught({'keep': {'set': {'a': 1}, 'export': {'as': WHOLE}}})
        + [setting(why='$context.data.headers["x-why"]')],
        [{'each': {'for': {'in': '[1]'}, 'do': GET,
                   'metadata': {'pawl': {'tolerate': 1, 'collect': f'{{ error: ({WHOLE}) }}'}}}},
         setting(why='.[0].error.data.headers["x-why"]')]]

    for tasks in programs:
        assert shop.result(tasks, {}) == {'why': 'quota'}, tasks
        assert TOKEN not in history(shop), tasks


def case_a_retry_reads_a_header(test):
    stub, shop = set_up(test)
    retry = {'when': '.data.headers["x-why"] == "quota"', 'limit': {'attempt': {'count': 1}}}
    shop.error([{'guard': {'try': GET, 'catch': {'retry': retry}}}])
    assert len(stub.asked) == 2
    assert TOKEN not in history(shop)


def case_the_retry_of_a_compensation_reads_a_header(test):
    stub, shop = set_up(test)
    retry = {'when': '.data.headers["x-why"] == "quota"', 'limit': {'attempt': {'count': 1}}}
    undo = {'call': 'api.crm', 'with': {'method': 'get', 'path': '/undo'}, 'retry': retry}
    stub.answers['/ok'] = lambda _: (200, {}, {})
    [done] = call('crm', 'get', '/ok')
    name = shop.deploy([{'done': done['only'] | {'metadata': {'pawl': {'compensate': undo}}}},
                        {'undo': {'call': 'pawl.compensate'}}])

    test.pawl_ok('wf', 'start', name, '--id', name)
    wait_until('the second attempt', lambda: [it.path for it in stub.asked].count('/undo') == 2)
    assert TOKEN not in history(shop)


def case_a_parent_reads_a_header_of_its_childs_error(test):
    _, shop = set_up(test)
    child = {'namespace': test.namespace, 'name': 'child', 'version': '1.0.0'}
    head = {'dsl': '1.0.3', **child, 'metadata': {'pawl': {'defaults': 'standard'}}}
    test.deploy(json.dumps({'document': head, 'do': GET}))

    tasks = caught(setting(why='$error.data.headers["x-why"]'),
                   body=only({'run': {'workflow': child}}))
    assert shop.result(tasks, {}) == {'why': 'quota'}
    assert TOKEN not in history(shop)


@pytest.mark.parametrize('tasks', [
    [setting(why='$error.data.headers[.name]')],
    [setting(why='$error.data.headers | to_entries')],
    [setting(why='[$error.data.headers[]]')],
    [setting(kept='$error.data.headers'), setting(why='.kept[$workflow.input.name]')]])
def case_a_read_of_any_header_is_rejected(test, tasks):
    test.use_node()
    document = {'dsl': '1.0.3', 'namespace': 'default', 'name': 'any', 'version': '1.0.0',
                'metadata': {'pawl': {'defaults': 'standard'}}}
    path = test.write('any.json', json.dumps({'document': document, 'do': caught(*tasks)}))
    assert 'unnamed-header' in test.pawl('-o', 'json', 'def', 'lint', path).out
    assert 'select each by a literal name' in test.pawl('def', 'deploy', path).err


def rejection(test, *tasks, **clause):
    """Returns what the linter prints about these tasks of a catch, if it rejects them."""
    document = {'dsl': '1.0.3', 'namespace': 'default', 'name': 'any', 'version': '1.0.0',
                'metadata': {'pawl': {'defaults': 'standard'}}}
    text = json.dumps({'document': document, 'do': caught(*tasks, **clause)})
    outcome = test.pawl('-o', 'json', 'def', 'lint', test.write('any.json', text))
    return outcome.out if outcome.code != 0 else ''


def case_a_decision_on_masked_values_is_rejected(test):
    test.use_node()
    programs = [[setting(why=f'$error.data.headers | {text}')] for text in (
        'tojson | test("quota")', 'tostring | contains("quota")', '@json | index("quota")',
        '@text | ascii_downcase | match("quota")', '"got \\(.)" | endswith("quota")',
        '@base64 "\\(.)" == $workflow.input.seen', '"got " + tojson | split("quota")',
        'tojson / "quota"', 'tojson | fromjson', '. == {"X-Why": "quota"}', '. != $context.old',
        'IN({"X-Why": "quota"})', 'contains($workflow.input)', 'inside({"X-Why": "quota"})',
        '{ all: . } | tojson | test("quota")', 'tojson as $all | "quota" | inside($all)')]
    programs += [[setting(why=text)] for text in (
        f'{WHOLE} | tostring | contains("quota")', '$error.data | tojson | test("quota")',
        '$error.data | any(.. | strings; test("quota"))', '$error.data == {headers: {a: "b"}}',
        '$error.data | any(..; . == "quota")', f'[{WHOLE}] | unique_by(.data)',
        f'{WHOLE} | del(.headers) | tojson | test("quota")')]
    search = setting(why='tojson | test("quota")')
    programs += [
        [setting(kept='$error.data | tojson'), setting(why='.kept | test("quota")')],
        [{'keep': {'set': {'kept': 'got ${ $error.data }'}}}, setting(why='.kept | test("quota")')],
        [{'keep': {'set': {'kept': {'error': '${ $error.data }'}}}},
         setting(why='.kept | tojson | test("quota")')],
        [setting(kept=WHOLE), search],
        [{'why': search['why'] | {'input': {'from': '$error.data'}}}]]
    programs += [[setting(why=f'{{ all: $error.data.headers }} | {text}')] for text in (
        '. == { all: {"X-Why": "quota"} }', '. != $workflow.input', 'IN($workflow.input[])',
        '{ outer: . } == { outer: { all: $workflow.input } }', 'contains($workflow.input)')]
    programs += [
        [setting(kept='$error.data.headers'), setting(why='. == { kept: {"X-Why": "quota"} }')],
        [setting(kept='{ error: $error.data }'), setting(why='.kept == $context.earlier')]]

    for tasks in programs:
        assert 'compares or searches' in rejection(test, *tasks), tasks
    assert 'compares or searches' in rejection(test, setting(a='1'), when='tojson | test("quota")')


def case_a_decision_on_recorded_values_works(test):
    _, shop = set_up(test)
    for text in ('$error.data.headers | has("X-Why") and (has("X-Other") | not)',
                 '"X-Next" | in($error.data.headers)',
                 '$error.data.headers | contains({"x-why": "quota"})',
                 '$error.data | contains({status: 404, headers: {"X-Why": "quo"}})',
                 '$error.data.headers | . != null and . != {}',
                 f'{WHOLE} | del(.data.headers) | tojson | test("404")',
                 '$error.data | . != {code: 1} and (try (test("a"), contains("a")) catch true)',
                 '$error.data.body | tojson | test("{}")',
                 '$error | tojson | test("404") and (test("Retry-After") | not)',
                 f'{WHOLE} | now > .status',
                 '"failed: \\($error.data)" | . != "ok" and startswith("failed") and length > 9'):
        assert shop.result(caught(setting(holds=text)), {}) == {'holds': True}, text
        assert TOKEN not in history(shop), text


def case_the_data_beside_stored_headers_can_be_compared(test):
    test.use_node()
    for text in ('. == $workflow.input', 'map(select(. > $workflow.input.least))', '. != {}',
                 '. == { other: { a: "b" } }', '. == { kept: null }', '.count == $context.count',
                 '{ old: . } == $workflow.input'):
        assert not rejection(test, setting(kept='$error.data.headers'), setting(why=text)), text


def case_only_an_error_that_can_have_masked_headers_is_checked(test):
    test.use_node()
    search, work = 'tojson | test("x")', only({'call': 'work'})
    searching = setting(why=f'$error.data | {search}')

    def is_rejected(tasks, **more):
        head = {'dsl': '1.0.3', 'namespace': 'default', 'name': 'any', 'version': '1.0.0',
                'metadata': {'pawl': {'defaults': 'standard'}}}
        path = test.write('any.json', json.dumps({'document': head, 'do': tasks, **more}))
        outcome = test.pawl('-o', 'json', 'def', 'lint', path)
        assert (outcome.code != 0) == ('unnamed-header' in outcome.out), outcome
        return outcome.code != 0

    def compensated(body):
        retry = {'when': search, 'limit': {'attempt': {'count': 1}}}
        undo = body[0]['only'] | {'retry': retry}
        return only({'call': 'work', 'metadata': {'pawl': {'compensate': undo}}})

    def collected(body):
        options = {'tolerate': 1, 'collect': f'$error.data | {search}'}
        return only({'for': {'in': '[1]'}, 'do': body, 'metadata': {'pawl': options}})

    def raising(**data):
        error = {'type': 'https://example.com/no', 'status': 400, **data}
        return caught(searching, body=only({'raise': {'error': error}}))

    first = [{'first': GET[0]['only']}]
    for body in (work, GET):
        inner = caught(setting(why=f'$outer.data | {search}'), body=work if body is GET else GET)
        for tasks in (caught(searching, *GET, body=body), caught(body=body, when=search),
                      caught(setting(why='$error.data.headers | to_entries'), body=body),
                      caught(*inner, body=body, **{'as': 'outer'}),
                      caught(searching, body=only({'do': body})),
                      compensated(body), collected(body)):
            assert is_rejected(first + tasks) == (body is GET), tasks
        functions = {'guarded': caught(searching, body=body)[0]['guard']}
        assert is_rejected(only({'call': 'guarded'}), use={'functions': functions}) == (body is GET)

    child = {'namespace': 'default', 'name': 'child', 'version': '1.0.0'}
    assert is_rejected(caught(searching, body=only({'run': {'workflow': child}})))
    assert is_rejected(first + raising(data='${ .kept }'))
    assert not is_rejected(first + raising())
    assert not is_rejected(raising(data='${ .kept }'))


def case_the_error_of_a_worker_reveals_no_header_of_another_step(test):
    _, shop = set_up(test)
    unreached = {'if': 'false', 'try': only({'call': 'work'}),
                 'catch': {'do': [setting(why='$error.data.headers | to_entries, .["X-Next"]')]}}
    shop.error([{'work': unreached}, *GET])
    assert TOKEN not in history(shop)


def case_masked_headers_can_be_sent_to_a_log(test):
    stub, shop = set_up(test)
    stub.answers['/log'] = lambda _: (200, {}, {'message': 'stored'})
    for body in ({'message': 'failed: ${ $error.data.headers }'},
                 '${ { message: ("failed: \\($error.data.headers)" '
                 '| gsub("\\\\s"; " ") | .[:900]) } }'):
        [log] = call('crm', 'post', '/log', body=body)
        assert shop.result(caught(log, setting(ok='.message | test("stored")'))) == {'ok': True}
        assert TOKEN not in history(shop)


def case_a_test_for_a_header_needs_the_recorded_spelling(test):
    test.use_node()
    for text in ('$error.data.headers | has("x-why")', '$error.data.headers | has("X-WHY")',
                 '$error.data.headers | has($workflow.input.name)',
                 '"x-why" | in($error.data.headers)'):
        assert 'depends on the case' in rejection(test, setting(why=text)), text


def case_headers_under_no_name_are_rejected_with_a_remedy(test):
    _, shop = set_up(test)
    remedy = '{ headers: $error.data.headers }'
    for task in ({'set': '${ $error.data.headers }'},
                 {'input': {'from': '${ $error.data.headers }'},
                  'set': {'why': '${ .["X-Why"] }'}}):
        assert f'write {remedy} here' in rejection(test, {'read': task})

    task = {'input': {'from': remedy}, 'set': {'why': '${ .headers["x-why"] }'}}
    assert shop.result(caught({'read': task})) == {'why': 'quota'}
    assert TOKEN not in history(shop)


FUNCTION = """
import pawl

@pawl.function('pay', '1.0.0')
async def pay(ctx: pawl.Context, _: None) -> object:
    return await pawl.child('charge')({'amount': 5})

with pawl.Worker(workflows=[pay]):
    print(pawl.Client().start(pay, None, id='pay').result()['declined'])
"""


def case_a_function_gets_a_header_from_the_child_in_the_manual(test):
    # With Retry-After, the child's safe defaults would retry the call.
    set_up(test, {'X-Next': TOKEN, 'X-Decline-Code': 'card-blocked'})
    page = pathlib.Path(ROOT, 'docs/reference/connector-steps.md').read_text()
    child = re.search(r'```yaml\n(document:.*?name: charge.*?)```', page, re.DOTALL)[1]
    test.deploy(child.replace('api.billing', 'api.crm')
                .replace('namespace: default', f'namespace: {test.namespace}'))

    gateway = Gateway(test).start()
    environment = dict(test.environment, PAWL_URL=gateway.url, PAWL_TOKEN=gateway.token,
                       PAWL_NAMESPACE=test.namespace, PYTHONPATH=f'{ROOT}/sdk/python/src')
    done = subprocess.run([f'{ROOT}/build/tools/venv/bin/python', test.write('pay.py', FUNCTION)],
                          env=environment, check=False, capture_output=True, text=True, timeout=60)
    assert done.stdout.strip() == 'card-blocked', done.stderr

    runs = test.pawl_ok('-o', 'json', 'wf', 'ls').json['workflows']
    assert len(runs) == 2
    for run in runs:
        assert TOKEN not in test.pawl_ok('-o', 'json', 'wf', 'history', run['run']).out


def case_the_manual_lists_the_harmless_headers(test):
    page = pathlib.Path(ROOT, 'docs/reference/connector-steps.md').read_text()
    sentence = re.search(r'harmless\sheaders\sare(.*?)\.\n', page, re.DOTALL)[1]
    listed = re.findall('`(.*?)`', sentence)
    source = pathlib.Path(ROOT, 'workflow/run/attempts/error_headers.c').read_text()
    table = re.search(r'harmless\[\] = (.*?);', source, re.DOTALL)[1]
    assert listed == re.findall('"(.*?)"', table)

    sent = [name for name in listed if not name.startswith('Content-')]
    _, shop = set_up(test, dict.fromkeys(sent, '1'))
    seen = {name.lower(): value for name, value in shop.error(GET)['data']['headers'].items()}
    assert all(seen[name.lower()].endswith('1') for name in sent), seen
