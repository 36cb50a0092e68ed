"""Today's `pawl serve` continues from a release's pawl.yaml, secret file and data directories."""

import json

import pytest
from cluster import wait_until
from interfaces.schemas import Comparison
from machines import Site, check_manual_examples, webhook
from releases import LAST, ROOT
from stub import Stub

pytestmark = pytest.mark.parametrize('release', [LAST], ids=str)

SCHEMA = 'packaging/pawl.schema.json'
TOKEN = 'shop-0123456789abcdef'
ORDERS = ('first', 'second', 'third')


def _breaks(old, new):
    comparison = Comparison(old, new)
    # A definition is compared where the schema refers to it.
    roots = ({key: value for key, value in each.items() if key != '$defs'} for each in (old, new))
    comparison.add('pawl.yaml', *roots, is_input=True)
    return sorted(comparison.breaks)


def test_no_setting_is_removed_or_stricter(release):
    old, new = (json.loads((tree / SCHEMA).read_text()) for tree in (release.build(), ROOT))
    assert _breaks(old, new) == []

    del new['properties']['node']['properties']['workerLease']
    assert _breaks(old, new) == ['pawl.yaml.node: member workerLease is removed']


def test_the_files_in_the_released_manual_are_valid(test, release):
    named = "workflowId: 'order-${ .id }'"
    check_manual_examples(test, release.build(),
                          lambda text: text.replace(named, f'{named}, onReuse: allow'))


def _start_orders(test, machine):
    """Starts runs that wait for a callback, and returns the service that has their URLs."""
    service = Stub({'/': lambda _: (202, {}, {})})
    test.defer(service.close)
    machine.deploy_plain('shop', 'order', {
        'call': 'http', 'metadata': {'pawl': {'callback': {'secret': 'done'}, 'atMostOnce': False}},
        'with': {'method': 'post', 'endpoint': service.at('/'),
                 'body': {'id': '${ .id }', 'to': '${ $secrets.done }'}},
    }, use={'secrets': ['done']})

    for order in ORDERS:
        machine.expect(200, 'webhooks', '/order', {'id': order}, TOKEN)
        wait_until(f'{order} to wait for its callback', lambda order=order: 'step-detached' in [
            row['event'] for row in machine.pawl('-n', 'shop', 'wf', 'history', order)['events']])
    return service


@pytest.mark.parametrize('count', [1, pytest.param(3, marks=pytest.mark.slow)])
def test_machines_go_forward_back_and_forward(test, today, release, count):
    """Follows upgrading.md. Callback URLs are signed with a key that comes from the secret."""
    old = release.programs()
    old.use(test)
    test.write('token', TOKEN)
    site = Site(test, count, stats=True, webhooks={'url': 'https://hooks.example'}, namespaces={
        'shop': {'connect': {'allow': ['127.0.0.1']}, 'retention': '30d', 'webhooks': {
            'callbacks': True, 'in': [webhook('/order', 'order', {'file': 'token'})]}}})
    first, *_ = machines = site.start()
    cluster = first.pawl('node', 'status')['clusterId']
    service = _start_orders(test, first)

    test.pawl_ok('--connection', first.data / 'pawl.sock', 'auth', 'create', 'analyst', '--can',
                 'shop/read', '--out', test.path('analyst.pawl'))
    token = test.pawl_ok('auth', 'token', '--connection', test.path('analyst.pawl')).out.strip()

    def counted(machine):
        report = machine.expect(200, 'http', '/v1/namespaces/shop/statistics', token=token)
        runs = json.loads(report)['runs']
        return runs['started'], runs['completed']

    held = {**site.settings['node'], 'maxClusterVersion': old.cluster_version}
    stages = ((today, held, old), (old, held, old), (today, site.settings['node'], today))
    for request, (programs, node, version_of) in zip(service.of('/'), stages, strict=True):
        site.settings['node'] = held
        site.write()
        programs.use(test)
        for machine in machines:
            machine.stop()
            machine.start().wait_ready()

        if node != held:
            site.settings['node'] = node
            site.write()
            for machine in machines:
                machine.reload()
            for machine in machines:
                machine.wait_ready()
        wait_until('the cluster version', lambda expected=version_of.cluster_version:
                   first.pawl('node', 'status')['clusterVersion'] == expected)

        call = json.loads(request.body)
        path = call['to'].removeprefix('https://hooks.example')
        machines[-1].expect(200, 'webhooks', path, {'paid': call['id']})
        assert first.result('shop', call['id']) == {'paid': call['id']}
        wait_until('the statistics of every machine', lambda call=call: {
            counted(machine) for machine in machines} == {(3, ORDERS.index(call['id']) + 1)})

    assert {machine.pawl('node', 'status')['clusterId'] for machine in machines} == {cluster}
    assert len(service.of('/')) == len(ORDERS)
