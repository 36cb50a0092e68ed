"""A temporary cluster of three `pawl serve`, each on its own loopback address."""

import contextlib
import json
import os
import time
import urllib.request
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from harness import (
    BUILD,
    DEFINITIONS,
    BenchError,
    GatewayCluster,
    background,
    free_ports,
    run,
    work_directory,
)

HOSTS = {f'n{k}': f'127.0.0.{k}' for k in (1, 2, 3)}
PORTS = ('client', 'peer', 'monitor', 'http', 'webhooks', 'stats')
START_SECONDS = 60


@dataclass(frozen=True)
class ServedCluster(GatewayCluster):
    urls: list[str]  # of the gateways
    part_pids: dict[str, list[int]]  # of every process, by its part or as `supervisor`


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
def served_cluster(*, has_statistics: bool, programs: Path = BUILD) -> Iterator[ServedCluster]:
    """Deploys DEFINITIONS. The load goes to the first machine's gateway."""
    ports = dict(zip(PORTS, free_ports(len(PORTS)), strict=True))
    pawl, supervisors = programs / 'bin' / 'pawl', []
    nodes = [{'name': name, 'host': host} for name, host in HOSTS.items()]
    settings = {'nodes': nodes, 'ports': ports, 'stats': {} if has_statistics else False}
    with work_directory() as directory, contextlib.ExitStack() as stack:
        file, connection = directory / 'pawl.yaml', directory / 'connection'
        file.write_text(json.dumps(settings))
        run(pawl, 'secret', 'create', file)
        for name in HOSTS:
            log = stack.enter_context((directory / f'{name}.log').open('w'))
            words: list[object] = [pawl, 'serve', file, '--name', name, '--data', directory / name]
            supervisor = stack.enter_context(background(words, dict(os.environ), log))
            supervisors.append(supervisor.pid)
            stack.callback(supervisor.wait)
            stack.callback(supervisor.terminate)
        pids = [ready_pids(f'{host}:{ports["monitor"]}') for host in HOSTS.values()]
        local = (pawl, '--connection', directory / 'n1' / 'pawl.sock')
        run(*local, 'auth', 'create', 'bench', '--can', 'admin', '--out', connection)
        environment = {
            **os.environ,
            'PAWL_CONNECTION': str(connection),
            'PAWL_URL': f'http://{HOSTS["n1"]}:{ports["http"]}',
            'PAWL_TOKEN': run(pawl, '--connection', connection, 'auth', 'token').strip(),
        }
        by_part = {name: [parts[name] for parts in pids] for name in pids[0]}
        setup = ServedCluster(
            environment,
            by_part['node'],
            directory,
            pids[0]['gateway'],
            urls=[f'http://{host}:{ports["http"]}' for host in HOSTS.values()],
            part_pids=by_part | {'supervisor': supervisors},
        )
        for name, tasks in DEFINITIONS.items():
            setup.deploy(name, tasks)
        yield setup
