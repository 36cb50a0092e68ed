"""Building and running programs, and temporary clusters with or without a gateway."""

import contextlib
import functools
import json
import os
import random
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

ROOT = Path(__file__).resolve().parents[3]
BUILD = Path(os.environ.get('PAWL_BUILD') or ROOT / 'build' / 'release').resolve()
PAWL = BUILD / 'bin' / 'pawl'
PROGRAMS = BUILD / 'tests' / 'bench'
HTTP_LOAD = PROGRAMS / 'http_load'
CLUSTER_SCRIPT = ROOT / 'scripts' / 'cluster'
NAMESPACE = 'bench'
STEP_TYPES = ('bench.a', 'bench.b', 'bench.c')

# The tasks of each definition. `steps` is the workflow of tests/bench/load/load.c.
DEFINITIONS: dict[str, list[dict[str, Any]]] = {
    'steps': [{name[-1]: {'call': name, 'with': {'data': '${ .data }'}}} for name in STEP_TYPES],
    'empty': [{'a': {'set': {'done': True}}}],
    'blocked': [{'a': {'call': 'bench.unserved'}}],
}


class BenchError(Exception):
    """A measurement could not be made."""


def run(
    *words: object,
    environment: dict[str, str] | None = None,
    stdin: str = '',
    seconds_max: float | None = None,
    is_captured: bool = True,
) -> str:
    """Runs a program and returns its output. Raises BenchError with its last lines if it fails."""
    name = Path(str(words[0])).name
    try:
        result = subprocess.run(
            [str(word) for word in words],
            env=environment,
            input=stdin,
            capture_output=is_captured,
            text=True,
            timeout=seconds_max,
            check=False,
        )
    except subprocess.TimeoutExpired:
        raise BenchError(f'{name} did not finish within {seconds_max} s') from None
    except OSError as error:
        raise BenchError(f'cannot run {words[0]}: {error.strerror}') from None
    if result.returncode != 0:
        lines = f'{result.stdout or ""}\n{result.stderr or ""}'.strip().splitlines()[-30:]
        raise BenchError('\n'.join(lines) or f'{name} exited with status {result.returncode}')
    return result.stdout or ''


def require(program: str, remedy: str) -> None:
    if shutil.which(program) is None:
        raise BenchError(f'{program} is not installed; run {remedy}')


def build(*targets: str) -> None:
    if os.environ.get('PAWL_BUILD'):
        run('cmake', '--build', BUILD, '--target', *targets)
    else:
        run(ROOT / 'scripts' / 'build', 'release', *targets)


@dataclass(frozen=True)
class Version:
    """Optimised programs in `programs`/bin, and the source tree that has their own SDKs."""

    programs: Path
    source: Path

    @property
    def sdk_variables(self) -> dict[str, str]:
        """Makes the scripts of the benchmarks import these SDKs."""
        return {
            'BENCH_TYPESCRIPT_SDK': (self.source / 'sdk' / 'typescript' / 'dist').as_uri(),
            'PYTHONPATH': str(self.source / 'sdk' / 'python' / 'src'),
        }


CURRENT = Version(BUILD, ROOT)


@functools.cache
def last_release() -> Version:
    """Builds that release on its first use."""
    lines = run(sys.executable, ROOT / 'tests/compat/releases.py', '--baseline').splitlines()
    return Version(*map(Path, lines))


def documents(size: int) -> str:
    """Returns the payloads of tests/bench/load/documents.h, as a JSON array."""
    return run(PROGRAMS / 'documents', size)


def commas(values: Iterable[object]) -> str:
    return ','.join(map(str, values))


def free_ports(count: int) -> range:
    """Returns consecutive unused loopback ports, below those that the kernel assigns."""
    for _ in range(100):
        ports = range(first := random.randrange(10000, 30000), first + count)
        with contextlib.suppress(OSError):
            for port in ports:
                socket.create_server(('127.0.0.1', port)).close()
            return ports
    raise BenchError(f'found no {count} consecutive free ports')


@contextlib.contextmanager
def work_directory() -> Iterator[Path]:
    with tempfile.TemporaryDirectory(prefix='pawl-bench.') as name:
        yield Path(name)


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
def server(words: list[object], log: Path, **variables: str) -> Iterator[int]:
    """Runs a program, whose output goes to a file, until the block ends. Yields its pid."""
    with log.open('w') as file, subprocess.Popen(
        list(map(str, words)), env={**os.environ, **variables}, stdout=file, stderr=file
    ) as process:
        try:
            yield process.pid
        finally:
            process.kill()


@dataclass(frozen=True)
class Cluster:
    """Running nodes. `environment` has PAWL_CONNECTION; node K has its data in `directory`/nK."""

    environment: dict[str, str]
    node_pids: list[int]
    directory: Path

    def run(self, *words: object, stdin: str = '') -> str:
        """Runs a program against the cluster and returns its output."""
        return run(*words, environment=self.environment, stdin=stdin)

    def run_json(self, *words: object) -> Any:
        return json.loads(self.run(*words))

    def deploy(self, name: str, tasks: list[dict[str, Any]], **more: object) -> None:
        document = dict(more, dsl='1.0.3', namespace=NAMESPACE, name=name, version='1.0.0')
        self.run(PAWL, 'def', 'deploy', '-', stdin=json.dumps({'document': document, 'do': tasks}))

    def node_memory_mb(self) -> float:
        """Returns the largest anonymous resident size of a node."""
        return max(status_number(pid, 'RssAnon') for pid in self.node_pids) * 1024 / 1e6

    def run_printing(self, program: str, *words: object) -> None:
        """Runs a measuring program that inspects the nodes and prints its own report."""
        data = commas(self.directory / f'n{k + 1}' for k in range(len(self.node_pids)))
        inspected = ('--pids', commas(self.node_pids), '--data', data)
        run(PROGRAMS / program, *inspected, *words, environment=self.environment, is_captured=False)

    def native_steps(
        self, concurrency: int, seconds: int, payload: int, workers: int = 1, loop: bool = False
    ) -> Any:
        """Runs the benchmark `steps`, which deploys its own definition, and returns its figures."""
        return self.run_json(
            *(PROGRAMS / 'steps', '--pids', commas(self.node_pids), '--workers', workers),
            *('--concurrency', concurrency, '--seconds', seconds, '--payload', payload),
            *(['--loop'] if loop else []),
        )


@dataclass(frozen=True)
class GatewayCluster(Cluster):
    """Nodes and a gateway. `environment` also has PAWL_URL and PAWL_TOKEN."""

    gateway_pid: int


@contextlib.contextmanager
def cluster(node_count: int = 3, programs: Path = BUILD) -> Iterator[Cluster]:
    """Starts new nodes with the default settings."""
    with work_directory() as directory:
        environment = {**os.environ, 'PAWL_CONNECTION': str(directory / 'connection')}
        chosen = {**os.environ, 'PAWL_BUILD': str(programs)}
        try:
            run(CLUSTER_SCRIPT, 'up', directory, '--nodes', node_count, environment=chosen)
            pids = [int(path.read_text()) for path in sorted(directory.glob('n*.pid'))]
            yield Cluster(environment, pids, directory)
        finally:
            subprocess.run(
                [CLUSTER_SCRIPT, 'down', directory], env=chosen, capture_output=True, check=False
            )


@contextlib.contextmanager
def gateway_cluster(node_count: int = 3, programs: Path = BUILD) -> Iterator[GatewayCluster]:
    """Starts new nodes and a gateway, and deploys DEFINITIONS."""
    with cluster(node_count, programs) as nodes, tempfile.TemporaryFile('w+') as log:
        for name, tasks in DEFINITIONS.items():
            nodes.deploy(name, tasks)
        token = nodes.run(PAWL, 'auth', 'token').strip()
        pawl = programs / 'bin' / 'pawl'
        words: list[object] = [pawl, 'gateway', '--listen', '127.0.0.1:0', '-o', 'json']
        with background(words, nodes.environment, log) as gateway:
            if gateway.stdout is None or not (line := gateway.stdout.readline()):
                log.seek(0)
                raise BenchError(f'the gateway did not start: {log.read()}')
            url = json.loads(line)['url']
            environment = {**nodes.environment, 'PAWL_URL': url, 'PAWL_TOKEN': token}
            yield GatewayCluster(environment, nodes.node_pids, nodes.directory, gateway.pid)


def cpu_seconds(pid: int) -> float:
    """Returns the CPU time that the running threads of a process have used."""
    tasks = Path(f'/proc/{pid}/task').iterdir()
    return sum(int((task / 'schedstat').read_text().split()[0]) for task in tasks) / 1e9


def precise_cpu_seconds(pid: int) -> float:
    """Like cpu_seconds, but includes the threads that have exited."""
    return time.clock_gettime(~pid << 3 | 2)  # the clock that clock_getcpuclockid(3) returns


def bytes_written(pid: int) -> int:
    """Returns the bytes that a process has caused to be written to storage."""
    lines = Path(f'/proc/{pid}/io').read_text().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith('write_bytes:'))


def status_number(pid: int, name: str) -> int:
    """Returns a field of /proc/PID/status, such as Threads or VmRSS (in kB)."""
    lines = Path(f'/proc/{pid}/status').read_text().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith(f'{name}:'))
