"""The authoring routes: their results, and the limits of the processes that compute them."""

import contextlib
import os
import pathlib
import resource
import select
import socket

from cluster import wait_until
from gateway import Gateway, token_of

EXAMPLES = pathlib.Path(__file__).parents[2] / 'examples'
ORDER_FILE = EXAMPLES / 'order/order.yaml'
ORDER = ORDER_FILE.read_text()
TRY = '/do/0/order/try'
ROUTES = {
    'lint': {'source': ORDER},
    'shapes': {'source': ORDER},
    'test': {'source': ORDER},
    'diff': {'from': ORDER, 'to': ORDER},
    'graph': {'source': ORDER},
    'expression': {'expression': '1'},
}


def definition(tasks, name='sample'):
    header = f"document: {{dsl: '1.0.3', namespace: shop, name: {name}, version: '1.0.0', " \
             "metadata: {pawl: {defaults: standard}}}"
    return f'{header}\ndo:\n{tasks}\n'


def start_gateway(test):
    test.cluster(1).form()
    return Gateway(test).start()


def ask(gateway, route, body, status=200):
    response = gateway.post(f'/v1/authoring/{route}', body)
    assert response.status == status, response.json
    return response.json


def check_partial_listens(gateway: Gateway) -> None:
    a, b = '{with: {type: a}}', '{with: {type: b}}'
    both = f'listen: {{to: {{all: [{a}, {b}]}}}}'
    until = f'listen: {{to: {{any: [{a}], until: {{one: {b}}}}}}}'
    each = both + ', foreach: {do: [rest: {wait: PT1M}]}'
    gather = (f'listen: {{to: {{any: [{a}]}}}}, '
              'metadata: {pawl: {gather: {count: 5, quiet: %s}}}')
    for listen, types, loser in [
            (both, 'a', 'hear'), (both, 'ab', 'limit'),
            (until, 'aa', 'hear'), (until, 'ab', 'limit'),
            (each, 'a', 'hear'), (each, 'ab', 'limit'),
            (gather % 'PT2H', 'a', 'hear'), (gather % 'PT1M', 'a', 'limit')]:
        branches = f'[hear: {{{listen}}}, limit: {{wait: PT1H}}]'
        [result] = ask(gateway, 'test', {
            'source': definition(f'- race: {{fork: {{compete: true, branches: {branches}}}}}'),
            'scenario': {'events': [{'after': 'PT1S', 'with': {'type': name}} for name in types]},
        })['results']
        assert [path.split('/')[-1] for path in result['unfinished']] == [loser], (listen, types)


def check_lint(gateway):
    assert ask(gateway, 'lint', {'source': ORDER}) == {'valid': True, 'findings': []}
    windows = '\ufeff' + ORDER.replace('\n', '\r\n')
    assert ask(gateway, 'lint', {'source': windows})['valid']
    result = ask(gateway, 'lint', {'source': definition('- é: {cal: x}\n- b: {wait: soon}')})
    assert not result['valid']
    positions = [(each['severity'], each['line'], each['column']) for each in result['findings']]
    assert positions == [('error', 3, 7), ('error', 4, 13)]
    assert 'call' in result['findings'][0]['message']
    result = ask(gateway, 'lint', {'source': definition('- a: {wait: PT1S, then: end}\n'
                                                        '- b: {call: x}')})
    assert (result['valid'], result['findings'][0]['severity']) == (True, 'warning')
    for source in ('', '{', '[' * 5000, '#' * 300_000):
        assert not ask(gateway, 'lint', {'source': source})['valid']


EXPENSE = definition("""
- lookup:
    call: http
    with: {method: get, endpoint: 'https://example.com/managers'}
    timeout: {after: PT1M}
- large: {if: .amount > 500, set: {lines: [{sku: a}]}}
- each: {for: {in: '[{sku: 1}]', each: line}, do: [inner: {wait: PT1S}]}
input:
  schema:
    document: {type: object, required: [amount], properties: {amount: {type: number, title: Sum}}}
""")


def check_data_flow(gateway):
    result = ask(gateway, 'lint', {'source': EXPENSE})
    [finding] = result['findings']
    assert result['valid']
    assert finding['severity'] == 'warning'
    assert (finding['code'], finding['line']) == ('replaced-data', 8)

    shapes = ask(gateway, 'shapes', {'source': EXPENSE})

    def shape(reference, *fields):
        schema = shapes['$defs'][reference['$ref'].removeprefix('#/$defs/')]
        return shape(schema['properties'][fields[0]], *fields[1:]) if fields else schema

    tasks = {task['task']: task for task in shapes['tasks']}
    assert list(tasks) == ['/do/0/lookup', '/do/1/large', '/do/2/each', '/do/2/each/do/0/inner']
    amount = {'type': 'number', 'title': 'Sum', 'x-origin': ''}
    assert shape(shapes['workflowInput'], 'amount') == amount
    large = tasks['/do/1/large']
    assert shape(large['before']['.']) == {'x-origin': '/do/0/lookup'}
    assert shape(large['before']['$workflow.input'], 'amount') == amount
    assert shape(large['export']['$output'], 'lines')['type'] == 'array'
    assert shape(tasks['/do/2/each/do/0/inner']['body']['$line'], 'sku')['type'] == 'number'
    for source in ('', '{', definition('- a: {cal: x}')):
        invalid = ask(gateway, 'shapes', {'source': source})
        assert invalid == {'valid': False, 'tasks': [], '$defs': {}}


def check_shapes_affect_no_run(test):
    """The definition deploys despite its warning, and runs as it is written."""
    path = pathlib.Path(test.path('typo.yaml'))
    path.write_text(definition("- a: {set: {total: 1}}\n- b: {set: {read: '${ .totl }'}}"))
    assert test.pawl('def', 'lint', '--strict', str(path)).code == 1
    test.pawl_ok('def', 'deploy', str(path))
    assert test.pawl_ok('wf', 'start', 'sample', '--wait', namespace='shop').json == {'read': None}


def check_scenario(gateway):
    scenario = {
        'input': {'orderId': 'o-1', 'total': 40, 'card': 2**63 - 1, 'items': []},
        'steps': {'shipping.book': {'error': 'validation'}},
    }
    report = ask(gateway, 'test', {'source': ORDER, 'scenario': scenario, 'echoUnmocked': True})
    (result,) = report['results']
    assert report['passed']
    assert (result['status'], result['output']['status']) == ('completed', 'compensated')
    assert result['path'][:2] == [f'{TRY}/0/reserve', f'{TRY}/1/pay/try/0/charge']
    assert result['compensations'] == ['payment.refund', 'inventory.release']
    assert result['durationMs'] == 200
    assert result['steps'][1]['input'] == {'orderId': 'o-1', 'card': 2**63 - 1, 'amount': 40}
    assert result['steps'][-1]['task'] == f'{TRY}/0/reserve'
    assert result['steps'][-1]['compensation']

    (result,) = ask(gateway, 'test', {'source': ORDER, 'scenario': scenario})['results']
    assert (result['status'], result['task']) == ('unanswered', f'{TRY}/0/reserve')
    assert not result['passed']
    assert 'line' not in result['failures'][0]

    source = definition(
        '- tell: {emit: {event: {with: {type: order.paid}}}}\n'
        '- pack: {run: {workflow: {namespace: shop, name: pack, version: latest}}}'
    )
    child = definition('- no: {raise: {error: {type: validation, status: 400}}}', 'pack')
    (result,) = ask(gateway, 'test', {'source': source, 'children': [child]})['results']
    assert (result['status'], result['error']['status']) == ('failed', 400)
    assert result['emitted'] == ['order.paid']

    source = definition('- hear: {listen: {to: {one: {with: {type: never}, correlate: {}}}}}')
    (result,) = ask(gateway, 'test', {'source': source})['results']
    assert result['status'] == 'blocked'
    assert 'never' in result['message']


def check_scenario_files(gateway):
    # The route takes one definition, so it cannot run the children that `runs` names.
    files = [file for file in sorted(EXAMPLES.glob('*/*.test.yaml'))
             if '\nruns:' not in file.read_text()]
    assert files
    for file in files:
        source = file.with_name(file.name.replace('.test', '')).read_text()
        assert ask(gateway, 'test', {'source': source, 'scenarios': file.read_text()})['passed']
    wrong = (EXAMPLES / 'order/order.test.yaml').read_text().replace('took: PT0.2S', 'took: PT1S')
    report = ask(gateway, 'test', {'source': ORDER, 'scenarios': wrong})
    assert [result['passed'] for result in report['results'][:2]] == [False, True]
    assert not report['passed']
    assert 'took: PT1S' in wrong.splitlines()[report['results'][0]['failures'][0]['line'] - 1]
    for body, detail in (
        ({'scenarios': ORDER}, 'is a definition'),
        ({'scenarios': 'scenarios:\n  a: {steps: {shipp: {}}}'}, 'scenarios:2:15: '),
        ({'scenario': {'inptu': 1}}, 'input'),
        ({'scenario': {}, 'scenarios': ''}, 'only one'),
        ({'source': definition('- a: {cal: x}')}, 'source:3:7: '),
    ):
        assert detail in ask(gateway, 'test', {'source': ORDER, **body}, 400)['detail']


def check_analysis(test, gateway):
    later = ORDER.replace('P7D', 'P8D').replace('- done:', '- finish:')
    diff = ask(gateway, 'diff', {'from': ORDER, 'to': later})
    assert {'change': 'changed', 'task': f'{TRY}/3/review', 'parts': ['timeout']} in diff['changes']
    assert {'change': 'added', 'task': f'{TRY}/6/finish'} in diff['changes']
    (blocker,) = diff['migrationBlockers']
    assert (blocker['task'], 'missing' in blocker['reason']) == (f'{TRY}/6/done', True)
    assert ask(gateway, 'diff', {'from': ORDER, 'to': '['}, 400)['detail'].startswith('to:')

    group = 'group' * 12
    path = f'/do/0/{group}1/do/0/{group}2'

    def blockers(new: str) -> list[dict]:
        old, new = (definition(f'- {group}1: {{do: [{group}2: {{do: [{tasks}]}}]}}')
                    for tasks in ('a: {call: x}, b: {call: y}', new))
        return ask(gateway, 'diff', {'from': old, 'to': new})['migrationBlockers']

    moved = blockers('b: {call: y}, a: {call: x}')[0]
    assert moved['otherTask'] == moved['reason'].split()[0] == f'{path}/do/1/b'
    lacking = blockers('a: {call: x, export: {as: {n: 1}}}, '
                       'b: {call: y, with: {n: "${ $context.n }"}}')[0]
    assert '/do/0/.../b reads $context.n' in lacking['reason']

    graph = ask(gateway, 'graph', {'source': ORDER})['mermaid']
    assert graph == test.pawl_ok('def', 'graph', str(ORDER_FILE), '-o', 'json').json
    assert gateway.get('/v1/authoring/schema').json == test.pawl_ok('def', 'schema').json


def check_expressions(gateway):
    def evaluate(expression, **members):
        return ask(gateway, 'expression', {'expression': expression, **members})

    assert evaluate('.[] + $context.n', input=[1, 2**62], variables={'context': {'n': 1}}) == {
        'outputs': [2, 2**62 + 1],
        'hasMore': False,
    }
    assert evaluate('0 | strftime("%R"; "Asia/Tokyo")')['outputs'] == ['09:00']
    assert evaluate('1 +\n $nope')['error']['line'] == 2
    result = evaluate('1, error("stop")')
    assert (result['outputs'], 'stop' in result['error']['message']) == ([1], True)
    result = evaluate('range(5000)')
    assert (len(result['outputs']), result['hasMore']) == (1000, True)
    assert 'error' in evaluate('[range(1e9)]')
    large = {'expression': '("x" * 500000) as $text | range(20) | $text'}
    assert 'larger than 8 MiB' in ask(gateway, 'expression', large, 413)['detail']


def check_nothing_is_fetched(test, gateway):
    with socket.create_server(('127.0.0.1', 0)) as server:
        url = f'http://127.0.0.1:{server.getsockname()[1]}/function.yaml'
        source = definition(f"- a: {{call: '{url}'}}")
        finding = ask(gateway, 'lint', {'source': source})['findings'][0]
        assert 'with the command line' in finding['message']
        assert ask(gateway, 'test', {'source': source}, 422)['code'] == 'UNSUPPORTED'
        assert select.select([server], [], [], 0)[0] == []
    scenarios = f'definition: {ORDER_FILE}\nruns: [missing.yaml]\nscenarios: {{only: {{}}}}'
    body = {'source': definition('- a: {set: {from: request}}'), 'scenarios': scenarios}
    assert ask(gateway, 'test', body)['results'][0]['output'] == {'from': 'request'}


def check_credentials(test, gateway):
    def statuses(token):
        posts = [
            gateway.request('POST', f'/v1/authoring/{route}', json=body, token=token)
            for route, body in ROUTES.items()
        ]
        schema = gateway.request('GET', '/v1/authoring/schema', token=token)
        return {response.status for response in [*posts, schema]}

    token = token_of(test, 'analyst', 'start', 'elsewhere')
    assert statuses(token) == {200}
    test.pawl_ok('auth', 'delete', 'analyst')
    assert statuses(token) == {401}
    assert statuses(None) == {401}


def case_authoring_routes(test):
    gateway = start_gateway(test)
    check_lint(gateway)
    check_partial_listens(gateway)
    check_data_flow(gateway)
    check_shapes_affect_no_run(test)
    check_scenario(gateway)
    check_scenario_files(gateway)
    check_analysis(test, gateway)
    check_expressions(gateway)
    check_nothing_is_fetched(test, gateway)
    check_credentials(test, gateway)


def children_of(pid):
    """Returns the /proc directories of a process's children that have set their limits."""
    children = []
    for directory in pathlib.Path('/proc').glob('[0-9]*'):
        try:
            parent = (directory / 'stat').read_text().rpartition(')')[2].split()[1]
            if parent == str(pid) and cpu_limit(directory) == '5':
                children.append(directory)
        except OSError:
            continue  # The process has exited.
    return children


def cpu_limit(directory):
    return (directory / 'limits').read_text().partition('Max cpu time')[2].split()[0]


def case_an_expensive_request_is_isolated_and_stopped(test):
    gateway = start_gateway(test)
    endless = definition("- a: {set: '${ [range(50000)] | length }', then: a}")
    requests = [gateway.send('POST', '/v1/authoring/test', {'source': endless}) for _ in range(6)]
    wait_until('four child processes', lambda: len(children_of(gateway.process.pid)) >= 4)
    assert gateway.get('/livez').status == 200
    children = children_of(gateway.process.pid)
    assert len(children) == 4
    for child in children:
        # A child that is still starting has the gateway's files open, or a shared library.
        wait_until('a child with only the standard descriptors',
                   lambda child=child: sorted(os.listdir(child / 'fd')) == ['0', '1', '2'])
        assert (child / 'environ').read_bytes() == b''
        wait_until('its limit on CPU time', lambda child=child:
                   resource.prlimit(int(child.name), resource.RLIMIT_CPU)[0] == 5)

    # A client that hangs up frees its process or its position in the queue.
    for request in requests[:-1]:
        request.hang_up()
    wait_until('one child process', lambda: len(children_of(gateway.process.pid)) == 1)
    assert ask(gateway, 'lint', {'source': ORDER})['valid']
    # On busy cores, five seconds of CPU time can take longer than the limit on the elapsed time.
    for child in children_of(gateway.process.pid):
        with contextlib.suppress(ProcessLookupError):
            resource.prlimit(int(child.name), resource.RLIMIT_CPU, (1, 5))
    response = requests[-1].response()
    assert response.status == 413
    assert '5 seconds of CPU time' in response.json['detail']
    assert children_of(gateway.process.pid) == []
