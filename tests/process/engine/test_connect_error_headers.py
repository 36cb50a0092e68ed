"""An error records only harmless response headers, and those that the definition reads."""
import json
import pathlib
import re

import pytest
from cluster import ROOT, wait_until
from connector import Shop, http, only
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
    test.deploy(json.dumps({'document': {'dsl': '1.0.3', **child}, 'do': GET}))

    tasks = caught(setting(why='$error.data.headers["x-why"]'),
                   body=only({'run': {'workflow': child}}))
    assert shop.result(tasks, {}) == {'why': 'quota'}
    assert TOKEN not in history(shop)


@pytest.mark.parametrize('tasks', [
    [setting(why='$error.data.headers[.name]')],
    [setting(why='$error.data.headers | to_entries')],
    [setting(why='[$error.data.headers[]]')],
    [setting(kept='$error.data.headers'), setting(why='.kept[$workflow.input.name]')],
    [{'keep': {'set': '${ $error.data.headers }'}}]])
def case_a_read_of_any_header_is_rejected(test, tasks):
    test.use_node()
    document = {'dsl': '1.0.3', 'namespace': 'default', 'name': 'any', 'version': '1.0.0'}
    path = test.write('any.json', json.dumps({'document': document, 'do': caught(*tasks)}))
    assert 'unnamed-header' in test.pawl('-o', 'json', 'def', 'lint', path).out
    assert 'select each by a literal name' in test.pawl('def', 'deploy', path).err


def case_the_manual_lists_the_harmless_headers(test):
    page = pathlib.Path(ROOT, 'docs/reference/connector-steps.md').read_text()
    listed = re.findall('`(.*?)`', re.search(r'harmless\sones\sare(.*?)\.\n', page, re.DOTALL)[1])
    source = pathlib.Path(ROOT, 'workflow/run/attempts/error_headers.c').read_text()
    table = re.search(r'harmless\[\] = (.*?);', source, re.DOTALL)[1]
    assert listed == re.findall('"(.*?)"', table)

    sent = [name for name in listed if not name.startswith('Content-')]
    _, shop = set_up(test, dict.fromkeys(sent, '1'))
    seen = {name.lower(): value for name, value in shop.error(GET)['data']['headers'].items()}
    assert all(seen[name.lower()].endswith('1') for name in sent), seen
