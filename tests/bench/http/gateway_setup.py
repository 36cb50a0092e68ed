"""A temporary cluster with a gateway, for benchmarks that go through HTTP."""

import contextlib
import json
import os
import subprocess
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

ROOT = Path(__file__).resolve().parents[3]
BUILD = Path(os.environ.get('PAWL_BUILD', ROOT / 'build' / 'release')).resolve()
PAWL = BUILD / 'client' / 'cli' / 'pawl'
HTTP_LOAD = BUILD / 'tests' / 'bench' / 'http_load'
NAMESPACE = 'bench'
STEP_TYPES = ('bench.a', 'bench.b', 'bench.c')

# The tasks of each definition. `steps` is the workflow of tests/bench/load/load.c.
DEFINITIONS: dict[str, list[dict[str, Any]]] = {
    'steps': [{name[-1]: {'call': name, 'with': {'data': '${ .data }'}}} for name in STEP_TYPES],
    'empty': [{'a': {'set': {'done': True}}}],
    'blocked': [{'a': {'call': 'bench.unserved'}}],
}


@dataclass(frozen=True)
class Cluster:
    """Running nodes. `environment` has PAWL_CONNECTION."""

    environment: dict[str, str]
    node_pids: list[int]

    def run(self, *words: object, stdin: str = '') -> str:
        """Runs a program against the cluster and returns its output."""
        return subprocess.run(
            [str(word) for word in words],
            env=self.environment,
            input=stdin,
            stdout=subprocess.PIPE,
            text=True,
            check=True,
        ).stdout

    def run_json(self, *words: object) -> Any:
        return json.loads(self.run(*words))

    def native_steps(self, concurrency: int, seconds: int, payload_bytes: int) -> Any:
        """Runs the benchmark `steps`, which deploys its own definition, and returns its figures."""
        return self.run_json(
            BUILD / 'tests' / 'bench' / 'steps',
            *('--pids', ','.join(map(str, self.node_pids))),
            *('--concurrency', concurrency, '--seconds', seconds, '--payload', payload_bytes),
        )


@dataclass(frozen=True)
class GatewayCluster(Cluster):
    """Nodes and a gateway. `environment` also has PAWL_URL and PAWL_TOKEN."""

    gateway_pid: int


@contextlib.contextmanager
def background(
    words: list[object], environment: dict[str, str], log: IO[str] | None = None
) -> Iterator[subprocess.Popen[str]]:
    """Runs a program, whose output is a pipe, until the block ends."""
    with subprocess.Popen(
        list(map(str, words)), env=environment, stdout=subprocess.PIPE, stderr=log, text=True
    ) as process:
        try:
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def cluster(node_count: int = 3) -> Iterator[Cluster]:
    """Starts new nodes with the default settings."""
    script = ROOT / 'scripts' / 'cluster'
    with tempfile.TemporaryDirectory(prefix='pawl-bench.') as name:
        directory = Path(name)
        environment = {**os.environ, 'PAWL_CONNECTION': str(directory / 'connection')}
        try:
            words = [str(script), 'up', name, '--nodes', str(node_count)]
            started = subprocess.run(words, capture_output=True, text=True, check=False)
            if started.returncode != 0:
                raise RuntimeError(f'the cluster did not start: {started.stderr}')
            pids = [int(path.read_text()) for path in sorted(directory.glob('n*.pid'))]
            yield Cluster(environment, pids)
        finally:
            subprocess.run([script, 'down', directory], check=False)


@contextlib.contextmanager
def gateway_cluster(node_count: int = 3) -> Iterator[GatewayCluster]:
    """Starts new nodes and a gateway, and deploys DEFINITIONS."""
    with cluster(node_count) as nodes, tempfile.TemporaryFile('w+') as log:
        for name, tasks in DEFINITIONS.items():
            document = {'dsl': '1.0.3', 'namespace': NAMESPACE, 'name': name, 'version': '1.0.0'}
            nodes.run(
                PAWL, 'def', 'deploy', '-', stdin=json.dumps({'document': document, 'do': tasks})
            )
        token = nodes.run(PAWL, 'auth', 'token').strip()
        words: list[object] = [PAWL, 'gateway', '--listen', '127.0.0.1:0', '-o', 'json']
        with background(words, nodes.environment, log) as gateway:
            if gateway.stdout is None or not (line := gateway.stdout.readline()):
                log.seek(0)
                raise RuntimeError(f'the gateway did not start: {log.read()}')
            url = json.loads(line)['url']
            environment = {**nodes.environment, 'PAWL_URL': url, 'PAWL_TOKEN': token}
            yield GatewayCluster(environment, nodes.node_pids, gateway.pid)


def cpu_seconds(pid: int) -> float:
    """Returns the CPU time that the running threads of a process have used."""
    tasks = Path(f'/proc/{pid}/task').iterdir()
    return sum(int((task / 'schedstat').read_text().split()[0]) for task in tasks) / 1e9


def status_number(pid: int, name: str) -> int:
    """Returns a field of /proc/PID/status, such as Threads or VmRSS (in kB)."""
    lines = Path(f'/proc/{pid}/status').read_text().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith(f'{name}:'))
