"""Each situation of a day on call takes at most four commands, judged by the bank's own books."""
import re
import shlex

import pytest
from cluster import wait_until
from contract import Api
from gateway import Gateway
from http_worker import Worker

ORDERS = {f'o{n}': n * 10 for n in range(1, 7)}
SOME = ('o2', 'o5')
ALL = "--query 'definition = order'"
NOW = '--yes --wait'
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
        test.cluster(1, worker_lease='10m').form()
        self.test, self.api = test, Api(Gateway(test).start())
        self.worker = Worker(self.api, 'charge', 'refund')
        self.balances, self.keys, self.command_count = {}, {}, 0

    def open(self, source):
        self.api.deploy(source.replace('VERSION', '1.1.0'))
        for order, total in ORDERS.items():
            self.api.start('order', order, {'n': total // 10})

    def book(self, step):
        """The bank ignores idempotency keys, so that a repeated step shows in its balances."""
        if 'amount' not in step['input']:
            return failure(400, 'amount is required')
        amount, order = step['input']['amount'], step['workflowId']
        change = amount if step['type'] == 'charge' else -amount
        self.balances[order] = self.balances.get(order, 0) + change
        return {'output': {'paid': amount}}

    def lose_answer(self, step):
        if step['workflowId'] in SOME:
            self.book(step)
        return failure(504, 'no answer', 'unknown')

    def serve(self, handler, orders=ORDERS):
        for _ in orders:
            step = self.worker.take()
            self.keys[step['workflowId']] = step['idempotencyKey']
            self.worker.report(step, **handler(step))

    def run(self, line, code=0):
        outcome = self.test.pawl(*shlex.split(line), namespace='shop')
        assert outcome.code == code, outcome
        return outcome.out + (outcome.err if code else '')

    def operator(self, line):
        self.command_count += 1
        assert self.command_count <= 4
        return self.run(line)

    def correct(self, source):
        path = self.test.write('order.yaml', source.replace('VERSION', '1.1.1'))
        self.operator(f'def deploy {path}')

    def found(self, query):
        return {each['workflowId'] for each in self.api.listWorkflows(q=query)['workflows']}

    def statement(self):
        return self.test.write('charged.txt', '\n'.join(self.keys[order] for order in SOME))


@pytest.fixture
def shop(test):
    return Shop(test)


def test_an_outage_hides_some_declined_cards(shop):
    shop.open(ORDER)
    shop.serve(lambda step: failure(402, 'declined') if step['workflowId'] in SOME
               else failure(503, 'down'))

    listed = shop.operator('incident ls')
    cause, down, declined = re.findall(r'\b[0-9a-f]{16}\b', listed)
    assert re.search(f'{cause} +6 .*several.*\n.*{down} +4 .*down\n.*{declined} +2 ', listed)
    assert len(shop.api.listIncidents(cause=cause)['incidents']) == len(ORDERS)
    shop.operator(f'incident resolve {down} retry')
    shop.operator(f"batch cancel --query '@cause = {declined}' {NOW}")

    payable = {order: total for order, total in ORDERS.items() if order not in SOME}
    shop.serve(shop.book, payable)
    assert (shop.balances, shop.found('status = cancelled')) == (payable, set(SOME))


@pytest.mark.parametrize('ending', ['cancel', 'terminate'])
def test_only_the_bank_knows_which_charges_happened(shop, ending):
    shop.open(SAGA.replace('$output.paid', '.total'))
    shop.serve(shop.lose_answer)
    shop.run(f'batch {ending} {ALL} {NOW}')
    assert shop.found('incident = true') == (set(ORDERS) if ending == 'cancel' else set())

    assert set(shop.operator("wf keys 'definition = order'").split()) == set(shop.keys.values())
    shop.operator(f'batch settle --keys {shop.statement()} --effect done {NOW}')
    rest = shop.operator(f"batch settle --query '@unknownOutcomes = true' --effect none {NOW}")
    assert 'applied 4,' in rest

    if ending == 'cancel':
        shop.serve(shop.book, SOME)
        assert shop.balances == dict.fromkeys(SOME, 0)
        assert shop.found('status = cancelled') == set(ORDERS)
    assert shop.run('wf keys') == ''


def test_a_bad_expression(shop):
    shop.open(ORDER.replace('.n * 10', '.n | ascii_downcase'))
    shop.correct(ORDER)
    shop.operator(f'batch migrate {ALL} --to 1.1.1 {NOW}')
    shop.operator(f'batch retry {ALL} {NOW}')
    shop.serve(shop.book)
    assert shop.balances == ORDERS


def test_a_bad_argument(shop):
    shop.api.deploy(ORDER.replace('VERSION', '1.0.0'))
    shop.open(ORDER.replace('amount', 'amuont'))
    shop.serve(shop.book)

    shop.operator('def withdraw order@1.1.0')
    assert re.search('applied +6 ', shop.operator(f'batch migrate {ALL} --to 1.0.0 --evaluate'))
    shop.operator(f'batch migrate {ALL} --to 1.0.0 {NOW}')
    shop.operator(f'batch retry {ALL} {NOW}')
    shop.serve(shop.book)
    assert shop.balances == ORDERS


def test_bad_compensation_arguments(shop):
    shop.open(SAGA.replace("amount: '${ $output", "amuont: '${ $output"))
    shop.serve(shop.book)
    shop.run(f'batch cancel {ALL} {NOW}')
    shop.serve(shop.book)
    assert shop.balances == ORDERS

    shop.correct(SAGA)
    assert 'keep their old arguments' in shop.operator(f'batch migrate {ALL} --to 1.1.1 --evaluate')
    shop.operator(f'batch migrate {ALL} --to 1.1.1 --renew-compensations {NOW}')
    shop.operator(f'batch retry {ALL} {NOW}')
    shop.serve(shop.book)
    assert shop.balances == dict.fromkeys(ORDERS, 0)


def test_an_evaluation_covers_all_pages_and_changes_nothing(shop):
    shop.open(ORDER)
    shop.serve(lambda _: failure(503, 'down'))
    inputs = shop.test.write('inputs', ''.join(f'{{"n": "{n}"}}\n' for n in range(205)))
    shop.api.deploy(ORDER.replace('VERSION', '2.0.0').replace('call: charge', 'call: unserved'))
    shop.run(f'wf start order --from {inputs}')
    cursor = shop.api.listEvents(after='now')['next']

    typos = shop.test.write('ids', '\n'.join([*(f'typo{n}' for n in range(205)), *ORDERS]))
    for selection in (ALL, f'--ids {typos}'):
        results = shop.run(f'batch retry {selection} --evaluate --yes')
        assert re.search('rejected +205 .*\napplied +6 +o. +running afterwards\n', results)
    assert shop.api.listEvents(after=cursor)['events'] == []
    assert shop.api.listBatches()['batches'] == shop.worker.poll() == []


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
