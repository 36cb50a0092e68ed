"""The statistics reader behind a gateway: exact sums, permissions, gaps, restores, a full disk."""
import datetime
import os
import pathlib
import shutil
import signal
import socket

import pytest

from cluster import DEADLINE_S, wait_until
from contract import Api
from gateway import Gateway, token_of
from small_disk import fill, mount
from stats import Stats, current
from traces import get

ORDER = '''document:
  dsl: '1.0.3'
  namespace: shop
  name: order
  version: '1.0.0'
  metadata: { pawl: { defaults: standard, attributes: { country: '${ .country }',
            total: '${ .total }' } } }
do:
  - charge:
      call: payment.charge
      with: { total: '${ .total }' }
      metadata: { pawl: { compensate: { call: payment.refund } } }
  - size:
      switch:
        - large: { when: .total >= 90, then: reject }
        - usual: { then: done }
  - reject:
      if: $context.approved != true
      raise: { error: { type: 'https://example.com/too-large', status: 400 } }
  - done: { set: { ok: true } }
'''
PARENT = '''document: { dsl: '1.0.3', namespace: shop, name: parent, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - child:
      run:
        workflow:
          { namespace: shop, name: order, version: '1.0.0', input: { country: IE, total: 1 } }
  - hold: { listen: { to: { one: { with: { type: never }, correlate: {} } } } }
'''
QUICK = '''document: { dsl: '1.0.3', namespace: shop, name: quick, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do: [done: { set: { ok: true } }]
'''
LOOP = '''document: { dsl: '1.0.3', namespace: shop, name: loop, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do: [loop: { for: { in: '${ [range(12000)] }' }, do: [done: { set: { ok: true } }] }]
'''
STATUSES = {'completed': 'completed', 'faulted': 'faulted', 'cancelled': 'cancelled',
            'terminated': 'terminated', 'open': 'running, waiting, paused'}


def open_shop(test, data=None):
    cluster = test.cluster(1).form()
    reader = Stats(test, data)
    api = Api(Gateway(test, *reader.gateway_options).start())
    for text in (ORDER, PARENT, QUICK):
        api.deploy(text)
    return cluster, reader, api


def count(api, query):
    return api.countWorkflows(q=query)['count']


def settle(api):
    wait_until('all orders to close',
               lambda: count(api, f"definition = order and status in ({STATUSES['open']})") == 0)


def assert_searches_agree(api, report, runs, condition):
    query = (f"definition = order and @startedAt >= {report['from']}"
             f" and @startedAt < {report['until']}"
             f' and {condition}')
    assert {name: runs[name] for name in STATUSES} == {
        name: count(api, f'{query} and status in ({words})') for name, words in STATUSES.items()}


@pytest.mark.first
def test_sums_are_exact_across_kills_and_repairs(test):
    _, reader, api = open_shop(test)
    test.spawn('worker', test.words('run', '--type', 'payment.charge,payment.refund',
                                    '--concurrency', 4, '--', 'cat', namespace='shop'))
    reader.start()
    for batch in range(4):
        # While the reader is paused, events accumulate for the transactions that are killed.
        reader.failpoints.pause_at('stats-after-commit')
        wait_until('a pause', lambda: reader.failpoints.is_reached('stats-after-commit'))
        for total in range(batch * 25, batch * 25 + 25, 5):
            api.start('order', f'o{total}', {'country': 'CH' if total % 10 else 'DE',
                                             'total': total})
        reader.kill()
        for failpoint in ('stats-before-commit', 'stats-after-commit'):
            reader.failpoints.exit_at(failpoint)
            assert reader.start().wait() == -signal.SIGKILL
            assert reader.failpoints.is_reached(failpoint)
        reader.start()
    settle(api)

    report = current(api, 'order', attribute='country')
    assert (report['runs']['started'], report['runs']['faulted']) == (20, 2)
    assert report['runs']['duration']['count'] == 18
    assert sum(each['count'] for each in report['durationHistogram']) == 18
    assert sum(each['runs']['completed'] for each in report['series']) == 18
    assert {group['value']: group['sums'] for group in report['groups']} == {
        'CH': [{'attribute': 'total', 'started': 500, 'completed': 405}],
        'DE': [{'attribute': 'total', 'started': 450, 'completed': 360}]}
    tasks = {task['task'].rpartition('/')[2]: task for task in report['tasks']}
    charge = tasks['charge']
    assert charge['count'] == charge['queueTime']['count'] == charge['workTime']['count'] == 20
    assert tasks['size']['branches'] == [{'name': 'large', 'count': 2},
                                         {'name': 'usual', 'count': 18}]
    assert (tasks['reject']['failures'], tasks['done']['count']) == (2, 18)
    assert tasks['reject']['count'] == 0
    assert report['freshness']['incompleteBefore'] is report['freshness']['problem'] is None

    api.deploy(ORDER.replace('1.0.0', '2.0.0'))
    api.moveWorkflow({'task': 'charge'}, workflowId='o90')  # fails a second time
    settle(api)
    api.migrateWorkflow({'version': '2.0.0'}, workflowId='o90')
    api.setWorkflowData({'variables': {'approved': True}}, workflowId='o95')
    api.retryWorkflow({}, workflowId='o95')
    api.forkWorkflow({'task': 'charge', 'workflowId': 'copy'}, workflowId='o5')
    api.start('parent', 'parent')
    wait_until('the child', lambda: count(api, 'country = IE and status = completed') == 1)
    api.cancelWorkflow({}, workflowId='parent')
    wait_until('its compensation', lambda: count(api, 'country = IE and status = cancelled') == 1)
    settle(api)

    report = current(api, 'order', attribute='country')
    assert report['runs']['started'] == 22 and report['runs']['faulted'] == 1
    assert [each['version'] for each in report['versions']] == ['1.0.0', '2.0.0']
    for each in report['versions']:
        assert_searches_agree(api, report, each['runs'], f"version = \"{each['version']}\"")
    for group in report['groups']:
        assert_searches_agree(api, report, group, f"country = {group['value']}")
    assert api.getDefinitionStatistics(name='order', version='2.0.0')['runs']['started'] == 1
    assert [(each['definition'], each['runs']['started'])
            for each in api.getNamespaceStatistics()['definitions']] == [('order', 22),
                                                                         ('parent', 1)]
    assert 'unknown field' not in api.gateway.log()


@pytest.mark.quick
def test_access_and_configuration(test):
    _, reader, api = open_shop(test)
    api.start('quick', 'one')
    assert 'start the reader' in api.getNamespaceStatistics(status=503)['detail']
    assert 'stats-key' in Api(Gateway(test).start()).getNamespaceStatistics(status=422)['detail']
    reader.start()
    assert current(api, 'quick')['runs']['completed'] == 1
    api.getDefinitionStatistics(name='quik', status=404)
    for wrong in ({'from': 'yesterday'}, {'from': '2999-01-01T00:00:00Z'}, {'interval': 'year'}):
        api.getNamespaceStatistics(status=400, **wrong)

    other = token_of(test, 'other', 'read', 'other')
    analyst = token_of(test, 'analyst', 'read', 'shop')
    assert api.getDefinitionStatistics(name='quick', token=analyst)['runs']['started'] == 1
    assert api.getNamespaceStatistics(token=analyst)['runs']['started'] == 1
    writer = token_of(test, 'writer', 'start,signal', 'shop')
    test.pawl_ok('auth', 'delete', 'analyst')
    for token, status in ((other, 403), (writer, 403), (None, 401), (analyst, 401)):
        api.getNamespaceStatistics(token=token, status=status)
        for name in ('quick', 'quik'):
            api.getDefinitionStatistics(name=name, token=token, status=status)
    assert api.getNamespaceStatistics(namespace='other', token=other)['definitions'] == []

    wrong_key = test.write('wrong.key', 'w' * 43)
    stranger = Api(Gateway(test, '--stats', reader.address, '--stats-key', wrong_key).start())
    assert 'same key' in stranger.getNamespaceStatistics(status=503)['detail']
    host, port = reader.address.split(':')
    with socket.create_connection((host, int(port)), DEADLINE_S) as plain:
        plain.sendall(b'GET /v1/namespaces/shop/statistics HTTP/1.1'.ljust(44))
        assert plain.recv(1) == b''
    assert get(reader.address, '/v1/namespaces/shop/statistics')[0] == 404
    assert get(reader.address, '/livez') == get(reader.address, '/readyz') == (200, 'ok\n')
    assert os.stat(reader.data).st_mode & 0o077 == 0

    def refusal(*options):
        outcome = test.pawl('stats', '--listen', '127.0.0.1:0', '--key', reader.key, '--data',
                            test.path('second'), *options)
        assert outcome.code != 0, outcome
        return outcome.err
    assert 'another pawl stats is running' in refusal('--data', reader.data)
    assert 'shorter than 32 bytes' in refusal('--key', test.write('short.key', 'k' * 31))
    assert 'at least a day' in refusal('--retention', '23h')
    assert 'HOST:PORT' in refusal('--listen', '4781')
    assert 'read' in refusal('--connection', test.path('other.pawl'))

    reader.terminate()
    assert reader.wait() == 0
    test.cluster(1).form()
    stored = pathlib.Path(reader.data, 'data.mdb').read_bytes()
    assert 'statistics of another cluster' in refusal('--data', reader.data)
    assert pathlib.Path(reader.data, 'data.mdb').read_bytes() == stored
    reader.start()
    foreign = Api(Gateway(test, *reader.gateway_options).start())
    assert 'another cluster' in foreign.getNamespaceStatistics(status=503)['detail']
    reader.kill()
    pathlib.Path(reader.data, 'data.mdb').write_bytes(b'not a store' * 1000)
    assert 'corrupt; delete the directory' in refusal('--data', reader.data)


def test_truncated_statistics_are_kept_and_rebuilt(test):
    _, reader, api = open_shop(test)
    api.start('quick', 'counted')
    reader.start()
    assert current(api, 'quick')['runs']['completed'] == 1
    reader.kill()

    path = pathlib.Path(reader.data, 'data.mdb')
    os.truncate(path, 8192)
    damaged = path.read_bytes()
    reader.start()
    assert current(api, 'quick')['runs']['completed'] == 1
    [kept] = path.parent.glob('truncated-*.mdb')
    assert kept.read_bytes() == damaged and kept.name in reader.log()


def test_a_backlog_the_retention_an_outage_and_a_lost_directory(test):
    cluster, reader, api = open_shop(test)
    api.deploy(LOOP)
    test.pawl_ok('wf', 'start', 'loop', '--wait', namespace='shop')
    api.start('quick', 'last')
    reader.start('--timeout', '1s')
    report = current(api, 'quick')  # its run follows several pages of the feed
    assert report['runs']['completed'] == 1 and report['freshness']['rebuiltAt'] is None
    for _ in range(40):  # more than the gateway runs at a time
        api.getNamespaceStatistics()
    for _ in range(70):  # the same for the reader
        assert get(reader.address, '/livez')[0] == 200
    started = datetime.datetime.fromisoformat(
        test.pawl_ok('-o', 'json', 'wf', 'show', 'last', namespace='shop').json['startedAt'])

    def assert_kept_from(kept):
        report = api.getNamespaceStatistics(**{'from': '2001-01-01T00:00:00Z', 'interval': 'day'})
        assert report['from'] == f'{(started - kept).date()}T00:00:00.000Z'
        assert report['intervalMs'] == 86_400_000 and report['runs']['completed'] == 2
    assert_kept_from(datetime.timedelta(days=90))
    earlier = (started - datetime.timedelta(hours=2)).isoformat()
    assert api.getNamespaceStatistics(until=earlier)['runs']['started'] == 0

    # The gateway needs the cluster too, so the reader is held until the cluster is back.
    node = cluster.nodes[0]
    node.kill()
    wait_until('a problem', lambda: get(reader.address, '/readyz')[0] == 503)
    reader.failpoints.pause_at('stats-before-commit')
    wait_until('a pause', lambda: reader.failpoints.is_reached('stats-before-commit'))
    node.start()
    api.start('quick', 'after')
    report = api.getDefinitionStatistics(name='quick')
    assert report['runs']['started'] == 1 and report['freshness']['problem']
    reader.failpoints.resume('stats-before-commit')
    report = current(api, 'quick')
    assert report['runs']['started'] == 2 and report['freshness']['problem'] is None

    api.deleteWorkflow(workflowId='after')
    assert current(api, 'quick')['runs']['started'] == 2
    reader.kill()
    api.getNamespaceStatistics(status=503)
    shutil.rmtree(reader.data)
    reader.start('--retention', '1d')
    assert current(api, 'quick')['runs']['started'] == 1
    assert_kept_from(datetime.timedelta(days=1))
    test.pawl_ok('auth', 'delete', 'stats')
    assert reader.wait() == 6


def test_a_gap_is_shown_and_a_restore_rebuilds(test):
    cluster, reader, api = open_shop(test)
    api.start('quick', 'kept')
    test.pawl_ok('backup', 'create', test.path('backup'))
    reader.start()
    assert current(api, 'quick')['freshness']['incompleteBefore'] is None
    reader.kill()
    api.start('quick', 'lost')
    api.start('quick', 'deleted')
    api.deleteWorkflow(workflowId='deleted')
    reader.start()
    report = current(api, 'quick')
    assert report['runs']['started'] == 2 and report['freshness']['incompleteBefore']

    node = cluster.nodes[0]
    node.kill()
    node.data += '-restored'
    test.pawl_ok('backup', 'restore', '--resume', test.path('backup'), *node.words()[1:])
    node.start()
    report = current(api, 'quick')
    assert report['runs']['started'] == 1 and report['freshness']['rebuiltAt']
    assert report['freshness']['incompleteBefore'] is None


def test_a_full_disk_is_reported_and_loses_nothing(test):
    disk = pathlib.Path(test.path('disk'))
    disk.mkdir()
    try:
        test.defer(mount(str(disk), 1 << 20))
    except OSError as error:
        pytest.skip(f'cannot mount a small file system: {error}')
    _, reader, api = open_shop(test, str(disk / 'stats'))
    reader.start()
    current(api, 'quick')
    fill(disk)
    refused = test.pawl('stats', '--key', reader.key, '--data', disk / 'second')
    assert 'is full' in refused.err, refused
    for number in range(8):
        api.start('quick', f'q{number}', attributes={f'a{i}': 'x' * 200 for i in range(16)})
    wait_until('the problem', lambda: 'is full' in (
        api.getNamespaceStatistics()['freshness']['problem'] or ''))
    (disk / 'ballast').unlink()
    report = current(api, 'quick')
    assert (report['runs']['completed'], report['freshness']['problem']) == (8, None)
