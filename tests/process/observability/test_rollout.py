"""What services share: the shutdown delay, the drain, and the metrics of the process."""
import os
import subprocess
from pathlib import Path

from alerts import PROMTOOL, hooks_start, scrape
from cluster import Program, Test, listens, wait_until
from gateway import Gateway
from sso import Provider, Sso
from stats import Stats
from traces import get


def shutdown_begin(program: Program, monitor: str) -> None:
    wait_until('readiness', lambda: get(monitor, '/readyz')[0] == 200)
    program.terminate()
    wait_until('/readyz to fail', lambda: get(monitor, '/readyz') == (503, 'shutting down\n'))
    assert get(monitor, '/livez')[0] == 200
    metrics = scrape(monitor)
    assert 1 << 20 < metrics['process_resident_memory_bytes'] < 1 << 31
    assert any(name.startswith('pawl_service_info{version="') for name in metrics)
    subprocess.run([PROMTOOL, 'check', 'metrics'], input=get(monitor, '/metrics')[1], text=True,
                   check=True)


def case_a_rollout_loses_no_webhook(test: Test) -> None:
    test.cluster(1).form()
    hooks = hooks_start(test, '--shutdown-delay', '1h')
    body = b'{"type": "paid"}'
    shutdown_begin(hooks, hooks.monitor)
    assert hooks.post('/paid', body, {'Authorization': 'Bearer right'}) == 200
    assert hooks.metric('pawl_hooks_ready') == 0

    hooks.socket()  # an idle connection does not delay the exit
    slow = hooks.socket()
    slow.sendall(b'POST /paid HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer right\r\n'
                 b'Expect: 100-continue\r\nContent-Length: %d\r\n\r\n' % len(body))
    with slow.makefile('rb') as response:
        assert b' 100 ' in response.readline()
        hooks.terminate()
        wait_until('the port to close', lambda: not listens(hooks.address))
        slow.sendall(body)
        assert b'HTTP/1.1 200 ' in response.read()
    assert hooks.wait() == 0


def case_sign_on_works_during_the_shutdown_delay(test: Test) -> None:
    test.cluster(1).form()
    test.environment |= {f'PAWL_{name}_SHUTDOWN_DELAY': '1h'
                         for name in ('SSO', 'STATS', 'GATEWAY')}
    test.environment['PAWL_SSO_TIMEOUT'] = '5m'
    provider, stats, monitor = Provider(test).start(), Stats(test).start(), test.unused_address()
    sso = Sso(test, [{'url': provider.url, 'audience': 'pawl', 'name': 'sso:${ .sub }',
                      'rules': [{'can': ['shop/read']}]}]).start()
    gateway = Gateway(test, *sso.gateway_options, '--monitor', monitor).start()
    for program, address in ((sso, sso.address), (stats, stats.address), (gateway, monitor)):
        shutdown_begin(program, address)
    assert gateway.get('/v1/whoami', token=provider.token('ann')).status == 200
    for program in (gateway, sso, stats):
        program.terminate()
        assert program.wait() == 0


def case_the_gateway_keeps_its_metrics_private(test: Test) -> None:
    [node] = test.cluster(1).form().nodes
    monitor = test.unused_address()
    gateway = Gateway(test, '--monitor', monitor).start()
    assert gateway.get('/metrics').status == get(monitor, '/v1/whoami')[0] == 404
    assert scrape(monitor)['pawl_gateway_requests_total{operation="getMetrics",status="404"}'] == 1
    taken = test.pawl('gateway', '--listen', test.unused_address(), '--monitor', monitor)
    assert taken.code != 0 and monitor in taken.err
    wait_until('readiness', lambda: get(monitor, '/readyz')[0] == 200)
    node.kill()
    wait_until('the outage', lambda: get(monitor, '/readyz')[0] == 503)
    assert gateway.stop() == 0


def case_the_gateway_repeats_its_probe_on_one_connection(test: Test) -> None:
    [node] = test.watched(1).form().nodes
    monitor = test.unused_address()
    gateway = Gateway(test, '--monitor', monitor).start()

    def sockets_after(probes: int) -> set[str]:
        counted = f'pawl_requests_refused_total{{error="UNAUTHENTICATED"}} {probes}\n'
        wait_until(f'probe {probes}', lambda: counted in node.metrics())
        links = (os.readlink(path) for path in Path(f'/proc/{gateway.pid}/fd').iterdir())
        return {link for link in links if link.startswith('socket:')}

    sockets = sockets_after(1)
    assert len(sockets) == 3, 'two listeners and the connection to the node'
    assert sockets_after(2) == sockets

    node.pause()
    wait_until('the outage', lambda: get(monitor, '/readyz')[0] == 503)
    node.resume()
    wait_until('readiness', lambda: get(monitor, '/readyz')[0] == 200)
