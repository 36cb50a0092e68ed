"""A temporary cluster of three `pawl serve`, each on its own loopback address."""

import contextlib
import json
import os
import time
import urllib.request
from collections.abc import Iterator

from harness import (
    DEFINITIONS,
    PAWL,
    BenchError,
    GatewayCluster,
    background,
    free_ports,
    run,
    work_directory,
)

HOSTS = {f'n{k}': f'127.0.0.{k}' for k in (1, 2, 3)}
PORTS = ('client', 'peer', 'monitor', 'http', 'webhooks')
START_SECONDS = 60


def ready_pids(address: str) -> dict[str, int]:
    """Waits until all parts of a machine are ready, and returns their process IDs."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    deadline = time.monotonic() + START_SECONDS
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            opener.open(f'http://{address}/readyz').close()
            with opener.open(f'http://{address}/parts') as response:
                return {part['name']: part['pid'] for part in json.load(response)}
        time.sleep(0.2)
    raise BenchError(f'pawl serve at {address} was not ready within {START_SECONDS} s')


@contextlib.contextmanager
def served_cluster(*, has_statistics: bool) -> Iterator[GatewayCluster]:
    """Deploys DEFINITIONS. The load goes to the first machine's gateway."""
    ports = dict(zip(PORTS, free_ports(len(PORTS)), strict=True))
    nodes = [{'name': name, 'host': host} for name, host in HOSTS.items()]
    settings = {'nodes': nodes, 'ports': ports, 'stats': {} if has_statistics else False}
    with work_directory() as directory, contextlib.ExitStack() as stack:
        file, connection = directory / 'pawl.yaml', directory / 'connection'
        file.write_text(json.dumps(settings))
        run(PAWL, 'secret', 'create', file)
        for name in HOSTS:
            log = stack.enter_context((directory / f'{name}.log').open('w'))
            words: list[object] = [PAWL, 'serve', file, '--name', name, '--data', directory / name]
            supervisor = stack.enter_context(background(words, dict(os.environ), log))
            stack.callback(supervisor.wait)
            stack.callback(supervisor.terminate)
        pids = [ready_pids(f'{host}:{ports["monitor"]}') for host in HOSTS.values()]
        local = (PAWL, '--connection', directory / 'n1' / 'pawl.sock')
        run(*local, 'auth', 'create', 'bench', '--can', 'admin', '--out', connection)
        environment = {
            **os.environ,
            'PAWL_CONNECTION': str(connection),
            'PAWL_URL': f'http://{HOSTS["n1"]}:{ports["http"]}',
            'PAWL_TOKEN': run(PAWL, '--connection', connection, 'auth', 'token').strip(),
        }
        node_pids = [parts['node'] for parts in pids]
        setup = GatewayCluster(environment, node_pids, directory, pids[0]['gateway'])
        for name, tasks in DEFINITIONS.items():
            setup.deploy(name, tasks)
        yield setup
