"""The programs as services: settings from the environment, mounted secrets, JSON logs, PID 1 and
health checks."""
import json
import os
import pathlib
import signal
import socket
import subprocess

import pytest

from cluster import STALLED, SUPPORT, wait_until
from confinement import Container, Secret, children
from gateway import Gateway

# What Kubernetes adds for the Services pawl, pawld, pawl-gateway and pawl-stats.
SERVICE_LINKS = {f'{service}_{name}': value
                 for service in ('PAWL', 'PAWLD', 'PAWLD_PEER', 'PAWL_GATEWAY', 'PAWL_STATS')
                 for name, value in {
                     'PORT': 'tcp://10.96.0.7:4780', 'SERVICE_HOST': '10.96.0.7',
                     'SERVICE_PORT': '4780', 'SERVICE_PORT_HTTP': '4780',
                     'PORT_4780_TCP': 'tcp://10.96.0.7:4780', 'PORT_4780_TCP_PORT': '4780'}.items()}
DEFINITION = """
document: {dsl: '1.0.3', namespace: shop, name: both, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
use: {secrets: [word]}
do:
  - work: {call: work}
  - reverse:
      run: {shell: {command: 'echo "$W" | rev', environment: {W: '${ $secrets.word }'}}}
"""
STEP = r"""sleep 600 >/dev/null 2>&1 & printf 'a "quoted" line\nno newline' >&2; echo 1"""


def records(container):
    parsed = [json.loads(line) for line in container.program.log().splitlines()]
    assert parsed and all(record.keys() >= {'time', 'level', 'msg'} for record in parsed)
    assert not [record for record in parsed if 'not a setting' in record['msg']]
    return parsed


def credential(test, name, permissions):
    test.pawl_ok('auth', 'create', name, '--can', permissions, '--out', test.path(name))
    return pathlib.Path(test.path(name)).read_text()


def start_node(test):
    node = test.cluster(1).nodes[0]
    container = Container(test, 'node')
    node.data = container.volume
    container.start('pawld', **SERVICE_LINKS, PAWL_LOG_FORMAT='json', PAWLD_DATA=container.volume,
                    PAWLD_NAME='a" b=c', PAWLD_PEER=node.peer, PAWLD_CLIENT=node.client,
                    PAWLD_HTTP=test.unused_address().replace('127.0.0.1', '0.0.0.0'))
    container.wait_healthy('node', '--live')

    def probe():
        probed = container.execute('pawl', 'health', 'node')
        return not STALLED.search(probed.stderr) and probed
    waiting = wait_until('an answer from the event loop', probe)
    assert waiting.returncode == 1 and 'no cluster yet' in waiting.stderr, waiting
    test.pawl_ok('cluster', 'init', '--voters', 1, at=node)
    test.environment['PAWL_CONNECTION'] = node.socket
    test.environment['PAWL_CONNECTION'] = credential(test, 'operator', 'admin').strip()
    container.wait_healthy('node')
    return container


def check_rotated_keys(test, secret, gateway):
    client = Gateway(test)
    client.address = gateway.environment['PAWL_GATEWAY_LISTEN']
    statistics = '/v1/namespaces/shop/statistics'
    login = client.post('/v1/login', {'token': client.token})
    cookie = {'Cookie': login.headers['Set-Cookie'].split(';')[0]}
    assert client.get(statistics, token=None, headers=cookie).status == 200
    secret.update({'cookie.key': 'd' * 40, 'stats.key': 't' * 40})
    wait_until('the new cookie key',
               lambda: client.get('/v1/whoami', token=None, headers=cookie).status == 401)
    assert client.get(statistics).status == 503, 'the reader still has the old key'
    return lambda: client.get(statistics).status


@pytest.mark.parametrize('mode', [0o440, 0o644], ids=oct)
def test_every_program_in_a_container(test, mode):
    node = start_node(test)
    test.pawl_ok('def', 'deploy', test.write('both.yaml', DEFINITION))
    worker = credential(test, 'worker', 'shop/serve:*')
    secret = Secret(test, 'secret', mode).update({
        'worker.pawl': worker, 'gateway.pawl': worker.split('&secret=')[0], 'word': 'first',
        'cookie.key': 'c' * 40, 'stats.key': 's' * 40})
    reader = Secret(test, 'reader', mode).update({
        'stats.pawl': credential(test, 'reading', '*/read'), 'stats.key': 's' * 40})
    common = {**SERVICE_LINKS, 'PAWL_LOG_FORMAT': 'json',
              'PAWL_CONNECTION': secret.path('worker.pawl')}
    stats_address = test.unused_address()
    stats = Container(test, 'stats')
    stats.start('pawl', 'stats', **common | {'PAWL_CONNECTION': reader.path('stats.pawl')},
                PAWL_STATS_DATA=stats.volume, PAWL_STATS_KEY=reader.path('stats.key'),
                PAWL_STATS_LISTEN=stats_address)
    gateway = Container(test, 'gateway').start(
        'pawl', 'gateway', **common | {'PAWL_CONNECTION': secret.path('gateway.pawl')},
        PAWL_GATEWAY_LISTEN=test.unused_address(), PAWL_GATEWAY_STATS=stats_address,
        PAWL_GATEWAY_STATS_KEY=secret.path('stats.key'),
        PAWL_GATEWAY_COOKIE_KEY=secret.path('cookie.key'))
    connector = Container(test, 'connector').start(
        'pawl', 'connect', **common, PAWL_CONNECT_TYPES='http, shell',
        PAWL_CONNECT_NAMESPACE='shop', PAWL_CONNECT_SECRETS=secret.directory)
    runner = Container(test, 'runner').start('pawl', 'run', '--', 'sh', '-c', STEP, **common,
                                             PAWL_RUN_TYPE='work', PAWL_RUN_NAMESPACE='shop')
    gateway.wait_healthy('gateway')
    stats.wait_healthy('stats')

    def result():
        return test.pawl_ok('wf', 'start', 'both', '--wait', namespace='shop').out
    assert 'tsrif' in result()
    assert len(children(runner.first_pid)) == 2, 'the worker and an orphan'
    orphan = children(runner.first_pid)[1]
    os.kill(orphan, signal.SIGKILL)
    wait_until('the orphan to be reaped', lambda: orphan not in children(runner.first_pid))

    secret.update({'word': 'second'})
    assert 'dnoces' in result()
    statistics_status = check_rotated_keys(test, secret, gateway)
    reader.update({'stats.key': 't' * 40})
    assert statistics_status() == 200

    # A rotated credential takes effect at the restart that follows the revocation of the old one.
    secret.update({'worker.pawl': credential(test, 'worker-2', 'shop/serve:*')})
    test.pawl_ok('auth', 'delete', 'worker')
    for container, words in ((runner, ['run', '--', 'sh', '-c', STEP]), (connector, ['connect'])):
        assert container.program.wait() == 6
        assert records(container)[-1]['code'] == 'PAWL_UNAUTHENTICATED'
        container.start('pawl', *words)
    assert 'dnoces' in result()

    for container in (runner, connector, gateway, stats, node):
        assert container.stop() == 0, container.program.log()
        records(container)
    assert [record['msg'] for record in records(runner) if record.get('source') == 'step'][:2] == [
        'a "quoted" line', 'no newline']
    assert any(record.get('name') == 'a" b=c' and record.get('clients_max', 0) > 0
               for record in records(node))


def test_the_exporters_in_a_container(test):
    test.cluster(1).form()
    mapping = {'name': 'orders', 'kafka': {'bootstrap.servers': test.unused_address()},
               'in': [{'topic': 'orders', 'start': {'definition': 'order'}}]}
    secret = Secret(test, 'secret', 0o644).update({
        'admin.pawl': credential(test, 'exporter', 'admin'), 'kafka.yaml': json.dumps(mapping)})
    for name in ('traces', 'kafka'):
        container = Container(test, name)
        own = ({'PAWL_KAFKA_MAPPING': secret.path('kafka.yaml')} if name == 'kafka' else
               {'PAWL_TRACES_DATA': container.volume,
                'OTEL_EXPORTER_OTLP_ENDPOINT': f'http://{test.unused_address()}'})
        own[f'PAWL_{name.upper()}_LISTEN'] = test.unused_address()
        container.start('pawl', name, **own, PAWL_LOG_FORMAT='json',
                        PAWL_CONNECTION=secret.path('admin.pawl'))
        container.wait_healthy(name, '--live')
        assert container.stop() == 0, container.program.log()
        records(container)


def test_a_waiting_command_as_process_1_stops_on_a_signal(test):
    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
    container = Container(test, 'client').start(
        'pawl', 'wf', 'start', 'hold', '-n', 'shop', '--id', 'one', '--wait',
        PAWL_CONNECTION=credential(test, 'client', 'admin').strip())
    wait_until('the start', lambda: test.pawl('wf', 'show', 'one', namespace='shop').code == 0)
    assert container.stop() == 128 + signal.SIGTERM


def test_settings_from_the_environment(test):
    def run(*words, **environment):
        return subprocess.run(words, env={**test.environment, **environment}, text=True,
                              capture_output=True, check=False)
    file = test.write('pawld.yaml', 'data: /file\nname: file\npeer: file:1\ndebug: true\n')
    checked = run(test.pawld, '--check-config', '--name', 'option', **SERVICE_LINKS,
                  PAWLD_CONFIG=file, PAWLD_NAME='variable', PAWLD_PEER='variable:1',
                  PAWLD_DEBUG='false', PAWLD_DATA='', PAWLD_LISTEN_PER='0.0.0.0:1')
    assert set(checked.stdout.splitlines()) >= {
        'name: "option" # option', 'peer: "variable:1" # environment', 'data: "/file" # line 1',
        'debug: false # environment'}, checked
    [warning] = checked.stderr.splitlines()
    assert 'PAWLD_LISTEN_PER is not a setting' in warning and "'LISTEN_PEER'?" in warning

    pawl = test.pawl_path
    for words, name, value in (
            ([test.pawld], 'PAWLD_PEER', 'tcp'), ([test.pawld], 'PAWLD_DEBUG', 'yes'),
            ([test.pawld], 'PAWLD_WORKER_LEASE', '10'),
            ([pawl, 'run', '--', 'true'], 'PAWL_RUN_CONCURRENCY', 'many'),
            ([pawl, 'connect'], 'PAWL_CONNECT_TYPES', ' , '),
            ([pawl, 'gateway'], 'PAWL_GATEWAY_GRACE', 'soon'),
            ([pawl, 'stats'], 'PAWL_STATS_RETENTION', 'long')):
        failed = run(*words, PAWL_LOG_FORMAT='json', **{name: value})
        record = json.loads(failed.stderr)
        assert (failed.returncode, record['level']) == (2, 'error') and name in record['msg']
    for words in ([test.pawld], [pawl, 'gateway']):
        failed = run(*words, PAWL_LOG_FORMAT='xml')
        assert failed.returncode == 2 and 'PAWL_LOG_FORMAT' in failed.stderr


def status_of(node, path):
    try:
        return node.get(path)[0]
    except OSError:
        return None


def test_a_node_is_ready_once_it_has_caught_up(test):
    cluster = test.watched(4).start()
    first, second, third, spare = cluster.nodes

    def health(node):
        return test.pawl('health', f'http://{node.http}/readyz?include=caught_up')

    def join(node):
        test.pawl_ok('cluster', 'join', first.token(), at=node)

    def check_lags(node, reason):
        wait_until('/readyz', lambda: status_of(node, '/readyz') == 200)
        wait_until(reason, lambda: reason in health(node).err)
        assert health(node).code == 1 and status_of(node, '/readyz/caught_up') == 503

    test.pawl_ok('cluster', 'init', '--voters', 3, at=first)
    cluster.enter(first)
    check_lags(first, 'not all voters have joined')
    join(second)
    check_lags(second, 'not a voter yet')
    join(third)
    join(spare)
    wait_until('all to be ready', lambda: all(health(node).code == 0 for node in cluster.nodes))
    assert status_of(first, '/readyz?include=caught-up') == 404, 'a typo must not pass'

    spare.stop()
    lagging = cluster.followers()[0]
    lagging.stop()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
    cluster.compact_logs(lambda: test.pawl_ok('wf', 'start', 'hold', namespace='shop'))
    lagging.failpoints.pause_at('snapshot-written')
    lagging.start()
    wait_until('the snapshot', lambda: lagging.failpoints.is_reached('snapshot-written'))
    check_lags(lagging, 'does not have the entries')
    lagging.failpoints.resume('snapshot-written')
    wait_until('the node to catch up', lambda: health(lagging).code == 0)


def test_health_reports_what_is_wrong(test):
    address = test.unused_address()
    test.environment['PAWL_KAFKA_LISTEN'] = address
    refused = test.pawl('health', 'kafka')
    assert refused.code == 1 and f'cannot connect to {address}' in refused.err
    with socket.create_server(('127.0.0.1', int(address.split(':')[1]))):
        silent = test.pawl('health', f'http://{address}', '--timeout', '100ms')
    assert silent.code == 1 and 'no answer in time' in silent.err
    for word in ('pawld', address, 'http://', f'http://{address}/a b'):
        assert test.pawl('health', word).code == 2
