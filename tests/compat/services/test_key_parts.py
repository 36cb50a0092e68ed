"""Open runs whose idempotency key has an optional part finish, at the cost of one answer."""

import pytest
from cluster import Test, wait_until
from releases import LAST, Programs, Release
from scenario import ask, upgrade
from stub import Stub

PAY = '''
document:
  { dsl: '1.0.3', namespace: shop, name: pay, version: '1.0.0',
    metadata: { pawl: { defaults: safe } } }
do:
  - approval: { listen: { to: { one: { with: { type: approved }, correlate: {} } } } }
  - transfer:
      call: api.bank
      with:
        method: post
        path: /transfer
        body: { order: '${ $workflow.input.order }' }
        headers: { Idempotency-Key: '${ $workflow.input.order }-${ $workflow.input.instalment }' }
  - look: { switch: [ done: { when: '.state == "done"', then: book } ] }
  - nap: { wait: PT0.01S, then: transfer }
  - book:
      call: api.bank
      with: { method: post, path: /book, body: { order: '${ $workflow.input.order }' } }
'''
RESOURCES = 'api: { bank: { url: "%s", idempotency: Idempotency-Key } }'


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_one_answer_releases_all_runs(test: Test, today: Programs, release: Release) -> None:
    def requests() -> list[tuple[str, str, str]]:
        return [(each.path, each.body, each.headers['idempotency-key']) for each in bank.asked]

    def transfer(asked):
        """Answers the first request of a key with `pending`."""
        is_known = requests().count((asked.path, asked.body, asked.headers['idempotency-key'])) > 1
        return 200, {}, {'state': 'done' if is_known else 'pending'}

    def books(order: str) -> list[str]:
        return sorted(path for path, body, _ in set(requests()) if f'"{order}"' in body)

    def wait_for(status: str, *orders: str) -> None:
        wait_until(f'{orders} to be {status}', lambda: all(
            ask(test, f'wf show {order}')['status'] == status for order in orders))

    bank = Stub({'/transfer': transfer, '/book': lambda _: (200, {}, {})})
    test.defer(bank.close)
    release.programs().use(test)
    (node,) = test.cluster(1).form().nodes
    test.pawl_ok('def', 'deploy', test.write('pay.yaml', PAY))
    ask(test, '''wf start pay --id whole -i '{"order": "whole", "instalment": 2}' ''')
    for order in ('a', 'b', 'c', 'later'):
        ask(test, f'''wf start pay --id {order} -i '{{"order": "{order}"}}' ''')

    upgrade(test, node, today)
    wait_until('the new cluster version', lambda: (
        ask(test, 'cluster status')['clusterVersion'] > release.programs().cluster_version))
    resources = test.write('resources.yaml', RESOURCES % bank.at(''))
    test.spawn('connector', test.words('connect', 'http', '--resources', resources,
                                       '--allow', '127.0.0.1', namespace='shop'))
    for order in ('whole', 'a', 'b', 'c'):
        ask(test, f'wf signal {order} approved')
    wait_for('completed', 'whole')
    wait_for('paused', 'a', 'b', 'c')
    assert ask(test, 'wf why a')['waits'][0]['doubt']['check'] == 'missing-key-part'
    assert [books(order) for order in 'abc'] == [[], [], []]

    ask(test, 'wf retry a --accept --always')
    ask(test, 'wf signal later approved')
    orders = ('whole', 'a', 'b', 'c', 'later')
    wait_for('completed', *orders)
    assert {order: books(order) for order in orders} == dict.fromkeys(
        orders, ['/book', '/transfer'])
    assert len({key for _, _, key in requests()}) == 2 * len(orders)
    assert ask(test, 'wf show later')['incidents'] == []
