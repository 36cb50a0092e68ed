"""Each situation of a day on call takes at most four commands, judged by the bank's own books."""
import functools
import json
import re
import shlex
import subprocess
from pathlib import Path

import pytest
from cluster import ROOT, wait_until
from contract import Api
from gateway import use_gateway
from http_worker import Worker

SIZES = pytest.mark.parametrize('size', [6, pytest.param(5000, marks=pytest.mark.integration)])
ALL = "--query 'definition = order'"
NOW = '--yes --wait --rate 10000/s'
ORDER = """
document: {dsl: 1.0.3, namespace: shop, name: order, version: VERSION,
           metadata: {pawl: {defaults: safe}}}
do:
- price: {set: {total: '${ .n * 10 }'}}
- charge: {call: charge, with: {amount: '${ .total }'}}
- ship: {wait: P1D}
"""
SAGA = ORDER.replace("}'}}\n- ship", """}'},
    metadata: {pawl: {compensate: {call: refund, with: {amount: '${ $output.paid }'}}}}}
- ship""")


def failure(status, title, effect='none'):
    return {'error': {'type': 'communication', 'status': status, 'title': title, 'effect': effect,
                      'retryable': False}}


class Shop:
    def __init__(self, test):
        test.use_node(worker_lease='10m')
        self.test, self.api = test, Api(use_gateway(test))
        self.worker = Worker(self.api, 'charge', 'refund')
        self.balances, self.keys, self.command_count = {}, {}, 0
        self.orders, self.some = {}, set()

    def open(self, source, size=6):
        """Every third order is among `some`: o2, o5 and so on."""
        self.orders = {f'o{n}': n * 10 for n in range(1, size + 1)}
        self.some = {f'o{n}' for n in range(2, size + 1, 3)}
        self.api.deploy(source.replace('VERSION', '1.1.0'))
        for order, total in self.orders.items():
            start = {'definition': 'order', 'workflowId': order, 'input': {'n': total // 10}}
            assert self.api.gateway.post(f'{self.api.gateway.shop}/workflows', start).status == 201

    def book(self, step):
        """The bank ignores idempotency keys, so that a repeated step shows in its balances."""
        if 'amount' not in step['input']:
            return failure(400, 'amount is required')
        amount, order = step['input']['amount'], step['workflowId']
        change = amount if step['type'] == 'charge' else -amount
        self.balances[order] = self.balances.get(order, 0) + change
        return {'output': {'paid': amount}}

    def lose_answer(self, step):
        if step['workflowId'] in self.some:
            self.book(step)
        return failure(504, 'no answer', 'unknown')

    def serve(self, handler, orders=None):
        """Serves one step for each order."""
        remaining = len(orders or self.orders)
        while remaining > 0:
            steps = wait_until('steps', functools.partial(self.worker.poll, min(remaining, 100)))
            self.keys.update((step['workflowId'], step['idempotencyKey']) for step in steps)
            self.worker.report_all((step, handler(step)) for step in steps)
            remaining -= len(steps)

    def run(self, line, code=0):
        outcome = self.test.pawl(*shlex.split(line), namespace=self.test.shop, deadline_s=300)
        assert outcome.code == code, outcome
        return outcome.out + (outcome.err if code else '')

    def operator(self, line):
        self.command_count += 1
        assert self.command_count <= 4
        return self.run(line)

    def correct(self, source):
        source = self.test.localized(source).replace('VERSION', '1.1.1')
        path = self.test.write('order.yaml', source)
        self.operator(f'def deploy {path}')

    def found(self, query):
        found, page = set(), {'next': ''}
        while page['next'] is not None:
            after = {'after': page['next']} if page['next'] else {}
            page = self.api.listWorkflows(q=query, limit=500, **after)
            found.update(each['workflowId'] for each in page['workflows'])
        return found

    def statement(self):
        return self.test.write('charged.txt', '\n'.join(self.keys[order] for order in self.some))


@pytest.fixture
def shop(test):
    return Shop(test)


@SIZES
@pytest.mark.shared
def test_an_outage_hides_some_declined_cards(shop, size):
    shop.open(ORDER, size)
    shop.serve(lambda step: failure(402, 'declined') if step['workflowId'] in shop.some
               else failure(503, 'down'))

    listed = shop.operator('incident ls')
    cause, down, declined = re.findall(r'\b[0-9a-f]{16}\b', listed)
    assert re.search(f'{cause} +{size} .*several.*\n.*{down} +{size - len(shop.some)} .*down\n'
                     f'.*{declined} +{len(shop.some)} ', listed)
    assert len(shop.api.listIncidents(cause=cause, limit=50)['incidents']) == min(size, 50)
    shop.operator(f'incident resolve {down} retry')
    shop.operator(f"batch cancel --query '@cause = {declined}' {NOW}")

    payable = {order: total for order, total in shop.orders.items() if order not in shop.some}
    shop.serve(shop.book, payable)
    assert (shop.balances, shop.found('status = cancelled')) == (payable, shop.some)


@pytest.mark.parametrize('ending', ['cancel', 'terminate'])
@SIZES
@pytest.mark.shared
def test_only_the_bank_knows_which_charges_happened(shop, ending, size):
    shop.open(SAGA.replace('$output.paid', '.total'), size)
    shop.serve(shop.lose_answer)
    shop.run(f'batch {ending} {ALL} {NOW}')
    assert shop.found('incident = true') == (set(shop.orders) if ending == 'cancel' else set())

    assert set(shop.operator("wf keys 'definition = order'").split()) == set(shop.keys.values())
    shop.operator(f'batch settle --keys {shop.statement()} --effect done {NOW}')
    rest = shop.operator(f"batch settle --query '@unknownOutcomes = true' --effect none {NOW}")
    assert f'applied {size - len(shop.some)},' in rest

    if ending == 'cancel':
        shop.serve(shop.book, shop.some)
        assert shop.balances == dict.fromkeys(shop.some, 0)
        assert shop.found('status = cancelled') == set(shop.orders)
    assert shop.run('wf keys') == ''


def test_the_recipe_of_the_guide_charges_once_despite_a_mistyped_key(shop):
    guide = Path(ROOT, 'docs/reference/repairs.md').read_text()
    ask, repair = re.search(r'^\$ (pawl wf keys .*?)^\$ (.*?)```', guide, re.M | re.S).groups()
    pawl = f'pawl() {{ "$0" -n {shop.test.shop} "$@"; }}\n'

    def succeeds(commands, *keys):
        shop.test.write('charged.txt', ''.join(f'{key} {{}}\r\n' for key in keys))
        return subprocess.call(['bash', '-c', pawl + commands, shop.test.pawl_path],
                               cwd=shop.test.directory, env=shop.test.environment) == 0

    shop.open(ORDER)
    shop.serve(shop.lose_answer)
    assert succeeds(ask)
    assert not succeeds(repair, shop.keys['o2'], shop.keys['o5'] + '7')
    assert succeeds(repair, shop.keys['o5'])

    shop.serve(shop.book, set(shop.orders) - shop.some)
    assert shop.balances == shop.orders and shop.run('wf keys') == ''


PARENT = """
document: {dsl: 1.0.3, namespace: shop, name: order, version: VERSION,
  metadata: {pawl: {defaults: standard}}}
do:
- pay: {run: {workflow: {namespace: shop, name: payment, version: 1.0.0, input: {n: '${ .n }'}}}}
"""


@SIZES
@pytest.mark.shared
def test_only_the_bank_knows_which_refunds_happened(shop, size):
    shop.open(SAGA, size)
    shop.serve(shop.book)
    shop.run(f'batch cancel {ALL} {NOW}')
    shop.serve(shop.lose_answer)

    keys = set(shop.operator("wf keys 'definition = order'").split())
    assert keys == set(shop.keys.values())
    rest = shop.test.write('rest.txt', '\n'.join(keys - {shop.keys[each] for each in shop.some}))
    shop.operator(f'batch settle --keys {shop.statement()} --effect done {NOW}')
    shop.operator(f'batch settle --keys {rest} --effect none {NOW}')
    assert shop.run('wf keys') == ''
    shop.operator(f'batch retry --keys {rest} {NOW}')

    shop.serve(shop.book, set(shop.orders) - shop.some)
    assert shop.balances == dict.fromkeys(shop.orders, 0)
    assert shop.found('status = cancelled') == set(shop.orders)


@pytest.mark.shared
def test_the_keys_of_a_parent_settle_its_children(shop):
    child = ORDER.replace('name: order', 'name: payment').replace('- ship: {wait: P1D}', '')
    shop.api.deploy(child.replace('VERSION', '1.0.0'))
    shop.open(PARENT)
    charged = []

    def lose_answer(step):
        if step['input']['amount'] % 20 == 0:
            shop.book(step)
            charged.append(step['idempotencyKey'])
        return failure(504, 'no answer', 'unknown')

    shop.serve(lose_answer)
    wait_until('the parents', lambda: shop.found('@unknownOutcomes = true') >= set(shop.orders))
    unknown = shop.operator("wf keys 'definition = order'").split()
    assert sorted(unknown) == sorted(shop.keys.values()) == shop.run('wf keys').split()

    done = shop.test.write('charged.txt', '\n'.join(charged))
    rest = shop.test.write('uncharged.txt', '\n'.join(set(unknown) - set(charged)))
    shop.operator(f'batch settle --keys {done} --effect done --result {{}} {NOW}')
    shop.operator(f'batch settle --keys {rest} --effect none {NOW}')
    shop.operator(f'batch retry --keys {rest} {NOW}')
    shop.serve(shop.book, range(3))
    assert sorted(shop.balances.values()) == sorted(shop.orders.values())
    wait_until('all runs', lambda: len(shop.found('status = completed')) == 12)


@pytest.mark.shared
def test_the_commands_that_why_prints_repair_a_try_and_a_refund(shop):
    def follow(start):
        [line] = [each for each in shop.run('wf why o1').splitlines() if start in each]
        line = line.replace('KEY', shop.keys['o1'])
        shop.run(line.split('pawl ', 1)[1].replace('JSON', '{}'))

    shop.open("""
document: {dsl: 1.0.3, namespace: shop, name: order, version: VERSION,
  metadata: {pawl: {defaults: standard}}}
do:
- pay:
    try:
    - first: {call: charge, metadata: {pawl: {compensate: {call: refund}}}}
    - second: {call: charge}
    catch: {retry: {limit: {attempt: {count: 0}}}}
    metadata: {pawl: {onFault: pause}}
- other:
    try: [third: {call: charge}]
    catch: {retry: {limit: {attempt: {count: 0}}}}
    metadata: {pawl: {onFault: pause}}
- back: {call: pawl.compensate}
""", 1)
    shop.serve(lambda _: failure(500, 'unreadable', 'done'))
    follow('pawl wf move')
    shop.serve(lambda _: {'output': {}})
    shop.serve(lambda _: failure(500, 'unreadable', 'done'))
    follow('pawl wf skip')
    shop.serve(lambda _: failure(504, 'no answer', 'unknown'))
    follow('if it happened')
    assert (shop.found('status = completed'), shop.worker.poll()) == ({'o1'}, [])


@pytest.mark.shared
def test_mistakes_in_a_command_are_reported_as_json(shop):
    missing = shop.test.path('missing.txt')
    for line, code in ((f'batch retry --keys {missing} -o json', 1),
                       ('batch retry --typo -o json', 2),
                       ('wf ls --limit many --output=json', 2)):
        problem = json.loads(shop.run(line, code))
        assert (problem['status'], problem['outcome']) == (400, 'none'), line


@SIZES
@pytest.mark.shared
def test_a_bad_expression(shop, size):
    shop.open(ORDER.replace('.n * 10', '.n | ascii_downcase'), size)
    shop.correct(ORDER)
    shop.operator(f'batch migrate {ALL} --to 1.1.1 {NOW}')
    shop.operator(f'batch retry {ALL} {NOW}')
    shop.serve(shop.book)
    assert shop.balances == shop.orders


@SIZES
@pytest.mark.shared
def test_a_bad_argument(shop, size):
    shop.api.deploy(ORDER.replace('VERSION', '1.0.0'))
    shop.open(ORDER.replace('amount', 'amuont'), size)
    shop.serve(shop.book)

    shop.operator('def withdraw order@1.1.0')
    assert re.search(f'applied +{size} ',
                     shop.operator(f'batch migrate {ALL} --to 1.0.0 --evaluate'))
    shop.operator(f'batch migrate {ALL} --to 1.0.0 {NOW}')
    shop.operator(f'batch retry {ALL} {NOW}')
    shop.serve(shop.book)
    assert shop.balances == shop.orders


@SIZES
@pytest.mark.shared
def test_bad_compensation_arguments(shop, size):
    shop.open(SAGA.replace("amount: '${ $output", "amuont: '${ $output"), size)
    shop.serve(shop.book)
    shop.run(f'batch cancel {ALL} {NOW}')
    shop.serve(shop.book)
    assert shop.balances == shop.orders

    shop.correct(SAGA)
    assert 'keep their old arguments' in shop.operator(f'batch migrate {ALL} --to 1.1.1 --evaluate')
    shop.operator(f'batch migrate {ALL} --to 1.1.1 --renew-compensations {NOW}')
    shop.operator(f'batch retry {ALL} {NOW}')
    shop.serve(shop.book)
    assert shop.balances == dict.fromkeys(shop.orders, 0)


@pytest.mark.shared
def test_an_evaluation_covers_all_pages_and_changes_nothing(shop):
    shop.open(ORDER)
    shop.serve(lambda _: failure(503, 'down'))
    inputs = shop.test.write('inputs', ''.join(f'{{"n": "{n}"}}\n' for n in range(205)))
    shop.api.deploy(ORDER.replace('VERSION', '2.0.0').replace('call: charge', 'call: unserved'))
    shop.run(f'wf start order --from {inputs}')
    cursor = shop.api.listEvents(after='now')['next']

    typos = shop.test.write('ids', '\n'.join([*(f'typo{n}' for n in range(205)), *shop.orders]))
    for selection in (ALL, f'--ids {typos}'):
        results = shop.run(f'batch retry {selection} --evaluate --yes')
        assert re.search('rejected +205 .*\napplied +6 +o. +running afterwards\n', results)
    assert shop.api.listEvents(after=cursor)['events'] == []
    assert shop.api.listBatches()['batches'] == shop.worker.poll() == []


@pytest.mark.shared
def test_a_list_reaches_only_what_it_names(shop):
    shop.open(ORDER)
    shop.serve(shop.lose_answer)
    write = shop.test.write
    assert 'is empty' in shop.run(f'batch cancel {ALL} --ids {write("ids", " ")} {NOW}', 1)

    run = shop.api.getWorkflow(workflowId='o3')['run']
    ids = write('ids', f'o1\r\n\r\n o1 \r\ntypo\r\n{run}')
    assert 'nothing was changed' in shop.run(f'batch skip --ids {ids}', 2)
    skipped = shop.run(f'batch skip --ids {ids} {NOW}', 4)
    assert re.search('(?s)applied 2, rejected 1.*typo', skipped)
    assert 'applied 0, rejected 3' in shop.run(f'batch skip --ids {ids} {NOW}', 4)
    keys = write('keys', f'{shop.keys["o4"]}\n{shop.keys["o6"]}9')
    assert 'applied 1, rejected 1' in shop.run(f'batch skip --keys {keys} {NOW}', 4)
    assert shop.found('@task = ship') == {'o1', 'o3', 'o4'}

    request = {'operation': 'terminate', 'query': '', 'ids': [run]}
    assert shop.api.evaluateBatch(request, namespace='other')['results'][0]['outcome'] == 'rejected'
    narrowed = shop.api.evaluateBatch({**request, 'query': 'incident = true'})
    assert narrowed['results'][0]['outcome'] == 'skipped'

    shop.run(f'batch settle --keys {shop.statement()} --effect done --rate 1/h --yes')
    wait_until('the first key', lambda: shop.api.listBatches()['batches'][0]['applied'] == 1)
    assert 'opposite effect' in shop.run(f'batch settle {ALL} --effect none {NOW}', 4)
    problem = shop.api.startBatch({**request, 'operation': 'settle', 'effect': 'none'}, status=409)
    other = {'batch': shop.api.listBatches()['batches'][0]['batchId'], 'effect': 'done'}
    assert (problem['reason'], problem['values']) == ('batch-settling', other)


@pytest.mark.shared
def test_rejections_have_stable_reasons(shop):
    shop.open(ORDER)
    assert json.loads(shop.run('-o json wf fork o1 --from ship', 4))['reason'] == 'step-not-reached'

    for send in (shop.api.startBatch, shop.api.evaluateBatch):
        problem = send({'operation': 'retry', 'query': 'n = 1', 'rate': '999999/s'}, status=400)
        assert (problem['reason'], problem['values']['option']) == ('batch-option-invalid', 'rate')

    [result] = json.loads(shop.run(f'-o json batch skip {ALL} --evaluate'))['results']
    assert (result['count'], result['reason'], result['values']) == (
        6, 'run-not-stopped', {'isKey': False})

    problem = shop.api.withdrawDefinitionVersion(name='order', version='1.1.0', status=409)
    assert (problem['reason'], problem['values']) == (
        'last-release', {'definition': 'order', 'version': '1.1.0'})


@SIZES
@pytest.mark.shared
@pytest.mark.parametrize('is_cancelled', [True, False])
def test_the_refund_reads_the_result_of_its_charge(shop, size, is_cancelled):
    shop.open(SAGA, size)
    shop.serve(shop.lose_answer)
    if is_cancelled:
        shop.run(f'batch cancel {ALL} {NOW}')

    unknown = set(shop.operator("wf keys 'definition = order'").split())
    charged = {shop.keys[order]: json.dumps({'paid': shop.orders[order]}) for order in shop.some}
    done = shop.test.write('done.txt', '\n'.join(map('\t'.join, charged.items())))
    rest = shop.test.write('rest.txt', '\n'.join(unknown - set(charged)))
    shop.operator(f'batch settle --keys {done} --effect done {NOW}')
    shop.operator(f'batch settle --keys {rest} --effect none {NOW}')
    if not is_cancelled:
        shop.operator(f'batch cancel {ALL} {NOW}')

    shop.serve(shop.book, shop.some)
    assert shop.balances == dict.fromkeys(shop.some, 0)
    assert shop.found('status = cancelled and @unsettled = false') == set(shop.orders)


@SIZES
@pytest.mark.shared
@pytest.mark.parametrize('by_key', [False, True])
def test_the_bank_remembers_the_arguments_of_each_key(shop, size, by_key):
    seen = {}

    def book(step):
        if seen.setdefault(step['idempotencyKey'], step['input']) != step['input']:
            return failure(422, 'this key had other arguments')
        return shop.book(step)

    shop.open(ORDER.replace('amount', 'amuont'), size)
    shop.serve(book)
    selection = '--keys ' + shop.test.write('keys.txt', '\n'.join(seen)) if by_key else ALL
    shop.correct(ORDER)
    shop.operator(f'batch migrate {ALL} --to 1.1.1 {NOW}')
    shop.operator(f'batch retry {selection} --new-key {NOW}')
    shop.serve(book)
    assert shop.balances == shop.orders


@pytest.mark.shared
def test_a_batch_renews_the_keys_of_all_items_or_none(shop):
    shop.open(ORDER.partition('do:')[0] + """do:
- each:
    for: {in: '[1, 2]'}
    metadata: {pawl: {concurrency: 2}}
    do: [charge: {call: charge, with: {amount: '${ $item }'}}]
- ship: {wait: P1D}
""", 2)
    keys = set()

    def fail(step):
        keys.add(step['idempotencyKey'])
        is_lost = (step['workflowId'], step['input']['amount']) == ('o2', 2)
        return failure(400, 'no', 'unknown' if is_lost else 'none')

    shop.serve(fail, range(4))
    assert 'may have taken effect' in shop.run(f'batch retry {ALL} --new-key {NOW}', 4)
    shop.serve(fail, range(2))
    assert (len(keys), shop.worker.poll()) == (6, [])


@pytest.mark.shared
def test_a_mistake_in_the_results_starts_no_batch(shop):
    shop.open(SAGA, 2)
    shop.serve(shop.lose_answer)
    key = shop.keys['o2']
    for command, text, part in (
            ('settle --effect done', f'{key}\t{{paid: 20}}', 'as JSON'),
            ('settle --effect done', f'{key}\t1\n{key}\t2', 'two different results'),
            ('settle --effect none', f'{key}\t1', 'has no result'),
            ('retry', f'{key} {{}}', 'applies only to skip and settle')):
        path = shop.test.write('keys.txt', text)
        assert part in shop.run(f'batch {command} --keys {path} {NOW}', 1)

    body = {'operation': 'settle', 'effect': 'done', 'query': '', 'keys': [key]}
    typo = shop.api.gateway.post(f'{shop.api.gateway.shop}/batches', body | {'outputs': {'x': 1}})
    assert (typo.status, typo.json['values']) == (400, {'option': 'outputs'})
    assert shop.api.listBatches()['batches'] == []

    path = shop.test.write('keys.txt', f'{key}  {{"paid": 20}} \r\n' * 2 + shop.keys['o1'])
    shop.run(f"""batch settle --effect done --keys {path} --result '{{"paid": 1}}' {NOW}""")
    shop.run(f'batch cancel {ALL} {NOW}')
    shop.serve(shop.book)
    assert shop.balances == {'o1': -1, 'o2': 0}


@pytest.mark.shared
def test_an_incident_has_one_line_for_each_fact_and_repair(shop):
    shop.open(SAGA, 1)
    shop.serve(lambda _: failure(504, 'no answer\r\n\tat Bank.send\x1b[2J\n', 'unknown'))
    key = shop.keys['o1']
    text = shop.run('wf why o1').replace(key, 'KEY')
    assert text.replace(f'{key[:36]} -n {shop.test.shop}', 'RUN') == """\
/do/1/charge: an operator must resolve incident 1: 'charge' failed: no answer
  |     at Bank.send?[2J
  effect: unknown, so ask the service whether it happened
  key: KEY
  if it happened:                pawl wf settle RUN --effect done --incident 1 --result JSON
  if it did not:                 pawl wf settle RUN --effect none --incident 1
  to compensate and end the run: pawl wf cancel RUN
"""
    _, row = shop.run('incident ls').splitlines()
    assert row.endswith('no answer')
    for output in (shop.run(f'incident show {row.split()[1]}'), shop.run('wf result o1', 8)):
        assert 'no answer\n  |     at Bank.send' in output


@pytest.mark.shared
def test_late_reports_settle_their_steps(shop):
    shop.open(SAGA.replace('{compensate', '{atMostOnce: true, compensate'), 4)
    taken = wait_until('all steps', lambda: len(found := shop.worker.poll(4)) == 4 and found)
    steps = {step['workflowId']: step for step in taken}
    leave = {'sequence': shop.worker.sequence + 1,
             'started': [step['fence'] for step in steps.values()]}
    shop.api.leaveWorker(leave, workerId=shop.worker.id)
    wait_until('the incidents', lambda: shop.found('incident = true') == set(shop.orders))
    for order in shop.orders:  # or the reports would answer the incidents by themselves
        shop.api.setWorkflowData({'variables': {'seen': True}}, workflowId=order)
    reports = [(steps[order], shop.book(steps[order])) for order in ('o1', 'o2', 'o3')]
    reports[2][1]['output']['receipt'] = 'x' * 100_000  # too large to be shown
    shop.worker.report_all(reports)

    lines = shop.run('wf why o1').splitlines()
    assert lines[3].endswith('effect done, result {"paid":10}'), lines
    shop.operator(lines[4].split('pawl ', 1)[1])
    rest = shop.run(f"batch settle --query 'incident = true' --effect done --late-report {NOW}", 4)
    assert 'applied 2, rejected 1' in rest
    assert shop.found('incident = true') == {'o4'}

    shop.worker = Worker(shop.api, 'refund')
    shop.run(f'batch cancel {ALL} {NOW}')
    shop.serve(shop.book, range(3))
    assert shop.balances == {'o1': 0, 'o2': 0, 'o3': 0}
