"""Each row of docs/reference/limits.md, and limits of other pages, at the stated number and just
beyond it."""
import json
import re
import resource
import select
import socket
import time
import uuid
from pathlib import Path
from urllib.parse import quote

import pytest
from cluster import ROOT, STALL_S, wait_until
from hooks import Hooks
from mail_server import MailServer
from mcp_client import Mcp
from model_provider import ModelProvider
from model_provider import text as model_text
from serving import open_shop
from stored_files import StoredFiles
from stub import Stub, raw

UNITS = {'': 1, 'bytes': 1, 'KiB': 1 << 10, 'MiB': 1 << 20, 'GiB': 1 << 30, 'hours': 3600_000}
PAGE = Path(ROOT, 'docs/reference/limits.md').read_text()
STATED = {subject: int(number) * UNITS[unit] for subject, number, unit in re.findall(
    r'^\| (.*) \| (\d+) ?(\w*) \|$', PAGE, re.MULTILINE)}

# Limits that take too long to reach through the API, with the C test that reaches each one. The
# page is generated from the constants that those tests use.
REACHED_ELSEWHERE = {
    'Pending compensations of a run':
        ('workflow/limits/undo_pages_test.c', 'the_cost_grows_with_the_compensations'),
    'Unconsumed signals of a run':
        ('workflow/limits/backlog_test.c', 'the_cost_grows_with_the_signals'),
    'Unknown outcomes that a run stores; it counts the rest':
        ('workflow/recovery/unknown_list_test.c', 'test_a_child_beyond_a_full_list_is_counted'),
    'Kept events in a namespace, unless its quota sets `events`':
        ('workflow/run/event_limits_test.c', 'test_the_event_budget_is_used_to_its_last_byte'),
    'Active filters of a run':
        ('workflow/run/event_limits_test.c', 'test_run_listens_with_no_more_filters_than_it_may'),
    'Queued runs of a workflow ID':
        ('workflow/run/id_queue_test.c', 'test_full_queue_rejects_until_a_run_leaves'),
    'Time for which a request ID is remembered':
        ('workflow/run/forget_test.c', 'test_request_of_a_deleted_run_starts_no_other'),
    'Step types of all connected workers':
        ('workflow/run/dispatch_test.c',
         'test_session_whose_types_are_too_many_for_all_is_refused'),
    'HTTP workers of one [credential](shares.md)':
        ('node/replica/remote_test.c', 'test_the_number_of_workers_is_limited'),
    'Lost workers before a step fails': ('transcripts/workflow/leases.txt', 'were lost 11 times'),
    'Unanswered requests on one connection':
        ('node/replica/replica_test.c',
         'test_a_connection_has_a_limited_number_of_unanswered_requests'),
    'In addition, requests that wait for a result or for events':
        ('node/replica/replica_test.c', 'test_abandoned_results_do_not_block_their_connection'),
    'Nodes in a cluster':
        ('node/replica/configuration_test.c', 'test_configuration_has_room_for_nine'),
    '[Issued credentials](sso.md#issued-credentials), in addition':
        ('node/replica/issued_test.c', 'test_issued_credentials_have_their_own_limit'),
    'Audit records that are kept':
        ('workflow/run/credential_test.c', 'test_the_audit_trail_keeps_the_newest_acts'),
    'Compiled definitions':
        ('workflow/run/cache_test.c', 'test_the_least_recently_used_definitions_make_room'),
    'Compiled event filters and keys of limits':
        ('workflow/run/text_cache_test.c', 'test_full_cache_keeps_its_entries_until_it_is_trimmed'),
    'Large values that runs read repeatedly':
        ('workflow/values/value_cache_test.c', 'test_a_full_cache_evicts_the_least_recently_used'),
}
CONNECTIONS = 'Client connections to a node'
HELLO_S = 5  # after which a node closes any silent connection
SLOW = (pytest.mark.shared, pytest.mark.slow)
PROBES, PAGE_PROBES = [], []
SET = {'set': {'a': 1}}
REST = {'wait': 'PT1H'}


def probe(subject, slack=0, marks=pytest.mark.shared):
    """Registers a function that returns whether pawl takes a size. `slack` is what pawl adds to the
    payload, and counts too."""
    def register(function):
        PROBES.append(pytest.param(subject, function, slack, id=function.__name__, marks=marks))
        return function
    return register


def stated(page, words, number, slack=0, marks=pytest.mark.shared):
    """Like probe, for a limit that another page of the reference states in these words."""
    def register(function):
        PAGE_PROBES.append(pytest.param(page, words, number, function, slack, id=function.__name__,
                                        marks=marks))
        return function
    return register


class Shop:
    def __init__(self, test):
        self.test, self.gateway, self.files = test, open_shop(test), None

    def post(self, path, body, **named):
        return self.gateway.post(f'{self.gateway.shop}/{path}', body, **named)

    def get(self, path):
        return self.gateway.get(f'{self.gateway.shop}/{path}')

    def source(self, tasks, name):
        head = {'dsl': '1.0.3', 'namespace': self.test.shop, 'name': name, 'version': '1.0.0',
                'metadata': {'pawl': {'defaults': 'standard'}}}
        return json.dumps({'document': head, 'do': tasks}, separators=(',', ':'))

    def deploy_text(self, text):
        outcome = self.test.pawl('def', 'deploy', '-', stdin=text)
        assert outcome.code == 0 or re.search('LIMIT|INVALID', outcome.err), outcome
        print(outcome.err[:300])
        return outcome.code == 0

    def deploy(self, *tasks, name=None):
        """Returns the definition's name, or False."""
        name = name or f'd{uuid.uuid4().hex}'
        return self.deploy_text(self.source(named(*tasks), name)) and name

    def start(self, definition='await', **members):
        return self.post('workflows', {'definition': definition, **members})

    def started(self, definition='await', **members):
        response = self.start(definition, **members)
        assert response.status == 201, response
        return f'runs/{response.json["run"]}'

    def completes(self, definition, **members):
        assert definition
        response = self.post('workflows', {'definition': definition, **members},
                             headers={'Prefer': 'wait=60'})
        assert response.status in (200, 424) or response.json['status'] == 'paused', response
        print(response.text[:300])
        return response.status == 200

    def poll(self, worker=None, **members):
        return self.post(f'workers/{worker or uuid.uuid4()}/poll',
                         {'sequence': 1, 'types': ['job'], 'slots': 1, 'waitMs': 0, **members})

    def take_step(self):
        """Returns a worker, its step, and the run of that."""
        worker, kind = uuid.uuid4(), f'job{uuid.uuid4().hex}'
        run = self.started(self.deploy({'call': kind}))
        [step] = self.poll(worker, types=[kind], waitMs=30_000).json['steps']
        return worker, step, run

    def connect(self, *words):
        """Starts a connector, once, and returns its file store."""
        if self.files is None:
            self.files = StoredFiles(self.test)
            self.test.spawn('connector', self.test.words('connect', *words, '--allow', 'private'))
        return self.files

    def serve(self, answers):
        stub = Stub(answers)
        self.test.defer(stub.close)
        return stub

    def mails(self, **arguments):
        self.connect_mail()
        return self.completes(self.deploy({'call': 'mail.office', 'with': {
            'to': 'a@example.com', 'subject': 'Hi', 'text': 'Hello', **arguments}}))

    def connect_mail(self):
        if self.files is not None:
            return self.files
        server = MailServer()
        self.test.defer(server.close)
        office = {'url': server.listen('smtp', None), 'from': 'a@example.com', 'tls': False}
        return self.connect('--resources',
                            self.test.write('mail.yaml', json.dumps({'mail': {'office': office}})))

    def prompts(self, suffix, size):
        """Gives a model two files that have this size together."""
        if self.files is None:
            provider = ModelProvider()
            self.test.defer(provider.stub.close)
            provider.respond = lambda _: model_text('Read.')
            self.connect('--resources', provider.resources(self.test.path('model.yaml')))
        files = [self.files.put(f'a.{suffix}', b'x' * part) for part in (1, size - 1)]
        return self.completes(self.deploy({'call': 'model.small', 'with': {
            'messages': [{'role': 'user', 'content': 'Read'}], 'files': files}}))

    def delivers(self, body):
        """Posts to a webhook whose rule has the largest `maxBodySize`, and selects all."""
        rule = {'path': '/a', 'verify': {'scheme': 'token', 'secret': {'env': 'SECRET'}},
                'maxBodySize': '32MiB',
                'start': {'definition': 'await', 'requestId': '${ $delivery.id }'}}
        rules = json.dumps({'namespace': self.test.shop, 'in': [rule]})
        hooks = Hooks(self.test, self.test.write('hooks.yaml', rules),
                      environment={'SECRET': 's'}).start()
        status = hooks.post('/a', body, {'Authorization': 'Bearer s'})
        assert status in (200, 413), hooks.log()
        return status == 200

    def reads(self, kind, name, content, **arguments):
        file = self.connect(kind).put(name, content)
        return self.completes(self.deploy({'call': kind, 'with': {'file': file, **arguments},
                                           'output': {'as': 'length'}}))

    def failure(self, **error):
        """Fails a step with the error, and returns what its run has recorded of that."""
        worker, step, run = self.take_step()
        report = {'outcome': 'failed', 'error': {'retryable': False, **error},
                  **{key: step[key] for key in ('fence', 'run', 'step')}}
        response = self.post(f'workers/{worker}/reports', {'reports': [report]})
        assert response.json['results'][0]['code'] == 'OK', response
        return self.get(run).json['error']


def named(*tasks):
    return [{f't{at}': task} for at, task in enumerate(tasks)]


def is_taken(response):
    assert response.status < 300 or response.json['code'] in ('LIMIT', 'INVALID', 'QUOTA'), response
    print(response.text[:300])
    return response.status < 300


def nested(depth, inner, wrap):
    for _ in range(depth):
        inner = wrap(inner)
    return inner


@probe('An input or an output, as MessagePack')
def input_bytes(shop, size):
    return is_taken(shop.start(input='x' * (size - 5)))


@probe('A value that an expression can read in full, or compute')
def context_bytes(shop, size):
    return shop.completes(shop.deploy(SET | {'export': {'as': f'"x" * {size - 5}'}}))


@probe('Nesting depth of a value')
def value_depth(shop, depth):
    return is_taken(shop.start(input=nested(depth, 0, lambda inner: [inner])))


@probe('One JSON or YAML document, other than an input or an output')
def document_bytes(shop, size):
    return shop.test.pawl('expr', '.', stdin='{}'.ljust(size)).code == 0


@probe('YAML anchors in one document')
def anchors(shop, count):
    values = ', '.join(f'&a{at} 1' for at in range(count))
    return shop.deploy_text(shop.source(named({'set': {'a': 'LIST'}}), f'anchors{count}')
                            .replace('"LIST"', f' [{values}]'))


@probe('The current data of one run', slack=4096)
def run_bytes(shop, size):
    def keeping(inner):  # a `try` keeps its input
        return {'do': named({'set': f'${{ "{uuid.uuid4().hex[:4]}" * {size // 40} }}'},
                            {'try': named(inner), 'catch': {}})}
    return shop.completes(shop.deploy(nested(10, SET, keeping)))


@probe('A workflow ID')
def workflow_id(shop, size):
    return is_taken(shop.start(workflowId='é' * (size // 2) + 'x' * (size % 2)))


@probe('A step type or node name')
def step_type(shop, size):
    answers = {bool(shop.deploy({'call': 'x' * size})), is_taken(shop.poll(types=['x' * size]))}
    assert len(answers) == 1
    return answers.pop()


@probe('A step type or node name', marks=())
def node_name(shop, size):
    cluster = shop.test.cluster(3)
    for node, letter in zip(cluster.nodes, 'abc', strict=True):
        node.name = letter * size
        node.start(wait=False)
        wait_until('a verdict', lambda it=node: re.search('listening|at most 128 bytes', it.said()))
        if 'listening' not in node.said():
            assert node.wait() != 0
            return False

    assert cluster.init().code == 0
    report = shop.test.pawl_ok('-o', 'json', 'cluster', 'status').json
    return [node['name'] for node in report['nodes']] == [letter * size for letter in 'abc']


@probe('One string of an error')
def reported_string(shop, size):
    return len(shop.failure(detail='x' * size)['detail']) == size


@probe('One string of an error')
def raised_string(shop, size):
    error = {'type': 'https://example.com/no', 'status': 400, 'detail': f'${{ "x" * {size} }}'}
    run = shop.started(shop.deploy({'raise': {'error': error}}))
    return wait_until('the error', lambda: shop.get(run).json.get('error'))['detail'] == 'x' * size


@probe('The `data` of an error, as MessagePack; more is omitted')
def error_data(shop, size):
    error = shop.failure(data='x' * (size - 3))
    assert ('data' in error) != error.get('dataOmitted', False)
    return 'data' in error


@probe('The `message` of an error; more is cut')
def error_message(shop, size):
    return len(shop.failure(detail='trace', message='x' * size)['message']) == size


@probe('The baggage of a run')
def baggage(shop, size):
    return is_taken(shop.start(baggage='a='.ljust(size, 'x')))


@probe('Attributes of a run')
def attributes(shop, count):
    return is_taken(shop.start(attributes={f'a{at}': at for at in range(count)}))


@probe('The attributes of a run together, as MessagePack')
def attribute_bytes(shop, size):
    values = {f'a{at:02}': 'x' * 120 for at in range(31)}  # 126 bytes each, and 3 for the map
    return is_taken(shop.start(attributes=values | {'a31': 'x' * (size - 31 * 126 - 3 - 6)}))


@probe('A `--reason` or a task path')
def reason(shop, size):
    return is_taken(shop.post(f'{shop.started()}/pause', {'reason': 'x' * size}))


@probe('A search query')
def query(shop, size):
    text = 'definition ='.ljust(size - len('echo')) + 'echo'
    return is_taken(shop.get(f'workflows?q={quote(text, safe=" ").replace(" ", "+")}'))


@probe('A definition')
def definition_bytes(shop, size):
    text = shop.source(named({'set': {'a': 'FILL'}}), f'bytes{size}')
    return shop.deploy_text(text.replace('FILL', 'x' * (size - len(text) + len('FILL'))))


@probe('Tasks in a definition')
def tasks(shop, count):
    name = shop.deploy(*[SET] * count)
    return name and shop.completes(name)


@probe('Nesting depth of tasks')
def task_depth(shop, depth):
    name = shop.deploy(nested(depth - 1, SET, lambda inner: {'do': named(inner)}))
    return name and shop.completes(name)


@probe('Concurrent branches of a run')
def branches(shop, count):
    name = shop.deploy({'fork': {'branches': named(*[{'wait': 'PT0.1S'}] * count)}})
    return name and shop.completes(name)


@probe('Nesting depth of awaited child workflows')
def child_depth(shop, depth):
    child = {'namespace': shop.test.shop, 'name': 'deep', 'version': '1.0.0',
             'input': {'left': '${ .left - 1 }'}}
    name = shop.deploy({'if': '.left > 0', 'run': {'workflow': child}}, name='deep')
    return shop.completes(name, input={'left': depth})


@probe('The text of an expression')
def expression_bytes(shop, size):
    return shop.deploy(SET | {'if': '1 =='.ljust(size - 1) + '1'})


@probe('A regular expression')
def regex_bytes(shop, size):
    name = shop.deploy({'set': {'found': '${ . as $pattern | "b" | test($pattern) }'}})
    return shop.completes(name, input='a' * size)


@probe('An event, including its attributes', slack=256)
def event_bytes(shop, size):
    return is_taken(shop.post('events', {'type': 'large', 'data': 'x' * size}))


@probe('An event type')
def event_type(shop, size):
    return is_taken(shop.post('events', {'type': 'x' * size}))


@probe("An event's time to live")
def event_life(shop, ms):
    return is_taken(shop.post(f'events?ttlMs={ms}', {'type': 'lasting'}))


@probe('Filters in a `listen` task')
def filters(shop, count):
    return shop.deploy({'listen': {'to': {'any': [{'with': {'type': f'e{at}'}, 'correlate': {}}
                                                  for at in range(count)]}}})


@probe('The first 256 unconsumed signals with start, together', slack=8 * 256)
def starting_signals(shop, size):
    name = shop.deploy(REST, {'listen': {'to': {'one': {'with': {'type': 'go'}, 'correlate': {}}}}})
    body = {'definition': name, 'event': {'type': 'go', 'data': 'x' * (size // 8)}}
    return all(is_taken(shop.post(f'workflows/{name}/signal-with-start', body)) for _ in range(8))


@probe('A reply to a signal')
def reply_bytes(shop, size):
    run = shop.started(shop.deploy(
        {'listen': {'to': {'one': {'with': {'type': 'go'}, 'correlate': {}}}}},
        {'call': 'pawl.reply', 'with': {'a': f'${{ "x" * {size - 8} }}'}}))
    response = shop.post(f'{run}/signals?reply=true', {'type': 'go'}, headers={'Prefer': 'wait=60'})
    assert response.status in (200, 409, 424), response
    return response.status == 200


@probe('Step types of one libpawl worker')
def library_types(shop, count):
    types = [f'job{count}-{at}' for at in range(count)]
    worker = shop.test.spawn(f'worker{count}',
                             shop.test.words('run', '--type', ','.join(types), '--', 'cat'))
    run = shop.started(shop.deploy({'call': types[-1]}))
    wait_until('an outcome',
               lambda: not worker.is_running() or shop.get(run).json['status'] == 'completed')
    return worker.is_running()


@probe('Step types of one HTTP worker', marks=())
def http_types(shop, count):
    return is_taken(shop.poll(types=[f'job{at}' for at in range(count)]))


@probe('Concurrency of one worker')
def concurrency(shop, count):
    return is_taken(shop.poll(slots=count))


@probe('Reports in one request of an HTTP worker')
def reports(shop, count):
    report = {'outcome': 'completed', 'fence': '0-1-1-0', 'run': str(uuid.uuid4())}
    return is_taken(shop.post(f'workers/{uuid.uuid4()}/reports',
                              {'reports': [report | {'step': at + 1} for at in range(count)]}))


@probe('Credentials', marks=pytest.mark.slow)
def credentials(shop, count):
    def existing():
        page = shop.gateway.get('/v1/credentials?limit=1000').json
        rest = page.get('next') and shop.gateway.get(
            f'/v1/credentials?limit=1000&after={page["next"]}').json['credentials']
        return len(page['credentials']) + len(rest or [])

    return all(is_taken(shop.gateway.post('/v1/credentials', {
        'name': f'c{at}', 'kind': 'service', 'permissions': ['read']}))
        for at in range(existing(), count))


@stated('workers.md', '| `progress` | 1 KiB |', 1 << 10)
def progress_bytes(shop, size):
    worker, step, _ = shop.take_step()
    update = {'fence': step['fence'], 'progress': 'x' * (size - 2)}
    return is_taken(shop.post(f'workers/{worker}/progress', {'steps': [update]}))


@stated('http-workers.md', 'A chunk has at most 64 KiB', 64 << 10)
def chunk_bytes(shop, size):
    worker, step, _ = shop.take_step()
    update = {'fence': step['fence'], 'first': 0, 'chunks': ['x' * (size - 2)]}
    return is_taken(shop.post(f'workers/{worker}/progress', {'streams': [update]}))


@stated('workers.md', '| `save` | 16 KiB', 16 << 10)
def checkpoint_bytes(shop, size):
    worker, step, _ = shop.take_step()
    body = {key: step[key] for key in ('fence', 'run', 'step')}
    return is_taken(shop.post(f'workers/{worker}/checkpoint',
                              body | {'sequence': 1, 'value': 'x' * (size - 2)}))


def opens_a_task(shop, **arguments):
    computed = {key: f'${{ .{key} }}' for key in arguments}
    fixed = {'title': 'Go', 'groups': ['all']}
    name = shop.deploy({'call': 'pawl.human', 'with': fixed | computed})
    return shop.get(shop.started(name, input=arguments)).json['status'] != 'faulted'


@stated('requests.md', 'Required; shortened to 512 bytes', 512)
def task_title(shop, size):
    title = str(size).ljust(size, 'x')
    assert opens_a_task(shop, title=title)
    return title in [task['title'] for task in shop.get('open-tasks?limit=1000').json['tasks']]


@stated('requests.md', 'has at most 32 names', 32)
def task_groups(shop, count):
    return opens_a_task(shop, groups=[f'g{at}' for at in range(count)])


@stated('requests.md', 'Arguments and form data have at most 64 KiB', 64 << 10, slack=256)
def task_arguments(shop, size):
    return opens_a_task(shop, show='x' * size)


def schedules(shop, name, *options):
    return shop.test.pawl('schedule', 'set', name, '--every', 'P7D', *options).code == 0


@stated('language/schedules.md', '`DEFINITION:KEY` has at most 103 bytes', 103)
def schedule_name(shop, size):
    return schedules(shop, 'echo:'.ljust(size, 'x'))


@stated('language/schedules.md', 'the input and the timing up to 16 KiB', 16 << 10, slack=256)
def schedule_input(shop, size):
    return schedules(shop, 'echo:key', '--input', json.dumps('x' * (size - 3)))


@stated('cli.md', 'Maximum number of rows, up to 1000', 1000)
def list_rows(shop, count):
    return shop.test.pawl('wf', 'ls', '--limit', str(count)).code == 0


@stated('connector-steps.md', 'A row can have 512 KiB', 512 << 10, slack=64)
def row_bytes(shop, size):
    return shop.reads('pawl.file.rows', 'a.csv', b'name\n' + b'x' * size + b'\n', header=1)


@stated('connector-steps.md', 'and 2,000 columns', 2000)
def row_columns(shop, count):
    row = ','.join(f'c{at}' for at in range(count)).encode() + b'\n'
    return shop.reads('pawl.file.rows', 'a.csv', row * 2, header=1)


@stated('connector-steps.md', '`pawl.file.read` takes 60 MiB', 60 << 20, marks=SLOW)
def file_bytes(shop, size):
    return shop.reads('pawl.file.read', 'a.txt', b'x' * size, format='text')


@stated('connector-steps.md', '`pawl.file.read` takes 60 MiB', 60 << 20, marks=SLOW)
def json_file_bytes(shop, size):
    return shop.reads('pawl.file.read', 'a.json', b'["%b"]' % (b'x' * (size - 4)), format='json')


@stated('connector-steps.md', 'The most rows of a page, from 1 to 10,000', 10_000)
def page_rows(shop, count):
    return shop.reads('pawl.file.rows', 'a.csv', b'name\nx\n', header=1, limit=count)


@stated('connector-steps.md', 'exactly one of the first 100 rows', 100)
def header_row(shop, number):
    content = b'a,b\n' * (number - 1) + b'name,size\nx,1\n'
    return shop.reads('pawl.file.rows', 'a.csv', content, header='name')


@stated('connector-steps.md', 'Each of up to 100 values there', 100)
def stored_lists(shop, count):
    content = json.dumps([[1]] * count).encode()
    return shop.reads('pawl.file.read', 'a.json', content, format='json', store='.[]')


@stated('connector-steps.md', 'a result can have 64 MiB', 64 << 20, marks=SLOW)
def response_bytes(shop, size):
    stub = shop.serve({'*': lambda _: (200, {'Content-Type': 'text/plain'}, 'x' * size)})
    shop.connect('http')
    return shop.completes(shop.deploy({
        'call': 'http', 'with': {'method': 'get', 'endpoint': stub.at('/')},
        'output': {'as': 'length'}}))


@stated('connector-steps.md', 'Up to ten redirects are followed', 10)
def redirects(shop, count):
    def answer(asked):
        left = int(asked.path[1:])
        return (302, {'Location': f'/{left - 1}'}, '') if left > 0 else (200, {}, 'end')
    shop.connect('http')
    return shop.completes(shop.deploy({'call': 'http', 'with': {
        'method': 'get', 'endpoint': shop.serve({'*': answer}).at(f'/{count}')}}))


@stated('connector-steps.md', 'A document can have 10 MiB', 10 << 20)
def openapi_bytes(shop, size):
    stub = shop.serve({'/a': lambda _: (200, {}, {})})
    document = json.dumps({'openapi': '3.0.0', 'servers': [{'url': stub.at('')}],
                           'paths': {'/a': {'get': {'operationId': 'get'}}}})
    stub.answers['/api'] = raw(document.encode().ljust(size), 'application/json')
    shop.connect('openapi')
    return shop.completes(shop.deploy({'call': 'openapi', 'with': {
        'document': {'endpoint': stub.at('/api')}, 'operationId': 'get'}}))


@stated('connector-steps.md', 'A `source` may have 10 MiB', 10 << 20)
def script_bytes(shop, size):
    stub = shop.serve({'*': raw(b'print(1) #'.ljust(size), 'text/plain')})
    shop.connect('script')
    return shop.completes(shop.deploy({'run': {'script': {
        'language': 'python', 'source': {'endpoint': stub.at('/a.py')}}}}))


@stated('resources.md', 'at most 50 resources besides SQL', 50)
def resources(shop, count):
    stub = shop.serve({'*': lambda _: (200, {}, {})})
    services = {f's{count}-{at}': {'url': stub.at('')} for at in range(count)}
    path = shop.test.write(f'{count}.yaml', json.dumps({'api': services}))
    connector = shop.test.spawn(f'connector{count}',
                                shop.test.words('connect', '--resources', path))
    run = shop.started(shop.deploy({'call': f'api.s{count}-{count - 1}',
                                    'with': {'method': 'get', 'path': '/'}}))
    wait_until('an outcome',
               lambda: not connector.is_running() or shop.get(run).json['status'] == 'completed')
    return connector.is_running()


@stated('connector-steps.md', 'takes [files](#files) of up to 20 MiB together', 20 << 20,
        marks=SLOW)
def attachment_bytes(shop, size):
    files = [shop.connect_mail().put('a.bin', b'x' * part) for part in (1, size - 1)]
    return shop.mails(attachments=files)


@stated('connector-steps.md', 'a table of up to 1,000 objects', 1000)
def table_rows(shop, count):
    return shop.mails(table={'columns': [{'field': 'a'}], 'rows': [{'a': 1}] * count})


@stated('connector-steps.md', 'Each of up to 20 columns', 20)
def table_columns(shop, count):
    return shop.mails(table={'columns': [{'field': 'a'}] * count, 'rows': [{'a': 1}]})


@stated('../guides/files.md', 'such as PDF documents and images, up to 20 MiB', 20 << 20,
        marks=SLOW)
def model_file_bytes(shop, size):
    return shop.prompts('pdf', size)


@stated('connector-steps.md', 'Text, JSON and XML can have 2 MiB together', 2 << 20)
def model_text_bytes(shop, size):
    return shop.prompts('txt', size)


@stated('mappings.md', '`maxBodySize` beside `verify` allows up to 32 MiB', 32 << 20)
def webhook_bytes(shop, size):
    return shop.delivers(b'{}'.ljust(size))


@stated('mcp.md', 'A result has at most 32 KiB', 32 << 10, slack=512)
def tool_result_bytes(shop, size):
    mcp = Mcp(shop.gateway)
    mcp.deploy('same', '[a: {set: "${ . }"}]')
    return '$shortened' not in mcp.call('same', input='x' * size)


@stated('mcp.md', '`waitSeconds` (at most 45)', 45)
def tool_wait(shop, seconds):
    mcp = Mcp(shop.gateway)
    mcp.deploy('quick')
    return not mcp.result('quick', {'waitSeconds': seconds})['isError']


@stated('language/batch-loops.md', 'a literal from 1 to 256', 256)
def batch_concurrency(shop, count):
    name = shop.deploy({'for': {'in': f'[range({count})]'}, 'do': named({'wait': 'PT0.1S'}),
                        'metadata': {'pawl': {'concurrency': count}}})
    return name and shop.completes(name)


@stated('language/error-handling.md', 'up to 16 KiB and 32 levels', 32)
def error_depth(shop, depth):
    return 'data' in shop.failure(data=nested(depth, 0, lambda inner: [inner]))


@pytest.mark.parametrize(('page', 'words', 'number', 'takes', 'slack'), PAGE_PROBES)
def test_a_limit_of_another_page_holds_on_both_sides(test, page, words, number, takes, slack):
    assert words in ' '.join(Path(ROOT, 'docs/reference', page).read_text().split())
    shop = Shop(test)
    assert takes(shop, number - slack)
    assert not takes(shop, number + 1)


@pytest.mark.parametrize(('subject', 'takes', 'slack'), PROBES)
def test_a_limit_holds_on_both_sides(test, subject, takes, slack):
    shop = Shop(test)
    assert takes(shop, STATED[subject] - slack)
    assert not takes(shop, STATED[subject] + 1)


def test_a_node_drops_a_silent_connection_for_one_too_many(test):
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (limits[1], limits[1]))
    test.defer(lambda: resource.setrlimit(resource.RLIMIT_NOFILE, limits))
    [node] = test.cluster(1).form().nodes
    host, port = node.client.split(':')

    closed, opened = select.poll(), {}
    for _ in range(STATED[CONNECTIONS] + 1):
        now = time.monotonic()
        connection = socket.create_connection((host, int(port)))
        test.defer(connection.close)
        closed.register(connection, select.POLLRDHUP)
        opened[connection.fileno()] = now

    # A slow machine takes so long to connect that the oldest ones reach their own time limit.
    first, horizon = next(iter(opened)), time.monotonic() + STALL_S - HELLO_S
    expiring = {descriptor for descriptor, at in opened.items() if at < horizon}
    wait_until('the oldest connection to be dropped', lambda: first in dict(closed.poll(0)))
    assert dict(closed.poll(100)).keys() - expiring <= {first}


def test_every_stated_limit_has_a_test():
    assert len(STATED) == len(re.findall(r'^\| (?!Subject)', PAGE, re.MULTILINE))
    assert set(STATED) == {*REACHED_ELSEWHERE, CONNECTIONS, *(it.values[0] for it in PROBES)}
    for path, case in REACHED_ELSEWHERE.values():
        assert case in Path(ROOT, 'tests', path).read_text().rpartition('int main(')[2], case
