"""Measure three durable steps on one Restate server.

The handler is a process with Restate's JavaScript SDK."""

import argparse
import contextlib
import json
import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import peers
from figures import Figures, median, report, warm_until_steady
from harness import ROOT, BenchError, build, free_ports, server, work_directory
from options import add_json, add_number, add_shared, given

INSTALLED = ROOT / 'build' / 'restate'
MODULES = INSTALLED / 'node_modules'

REPORT = """\
c={concurrency}: {steps_per_s} steps/s, {workflows_per_s} workflows/s; \
workflow p50 {p50_ms} p99 {p99_ms} ms (medians of {runs} runs)
  CPU us/step: server {cpu_us_per_step[server]}, \
worker (its SDK, JavaScript) {cpu_us_per_step[worker]}, client {cpu_us_per_step[client]}"""


def is_installed() -> bool:
    return (MODULES / '.package-lock.json').exists()


@dataclass(frozen=True)
class Restate:
    pids: list[int]
    directory: Path
    ingress_ports: list[int]
    admin_port: int
    handler_port: int

    def register(self) -> None:
        """Waits until the server has accepted the handler that listens on `handler_port`."""

        def attempt() -> int | None:
            deployment = {'uri': f'http://127.0.0.1:{self.handler_port}'}
            answer = peers.fetch(self.admin_port, '/deployments', deployment)
            return None if answer is None else self.admin_port

        peers.wait_for_port('Restate', attempt, self.directory)

    def await_service(self, name: str) -> None:
        """Waits until the ingress of every node knows a registered service."""

        def attempt() -> int | None:
            answers = [peers.fetch(port, '/restate/health') or '' for port in self.ingress_ports]
            return self.admin_port if all(f'"{name}"' in each for each in answers) else None

        peers.wait_for_port('Restate', attempt, self.directory)


@contextlib.contextmanager
def started(partitions: int, node_count: int = 1, **settings: str) -> Iterator[Restate]:
    """Starts nodes with all roles. A majority of them syncs each record of the log."""
    handler, *ports = free_ports(1 + 3 * node_count)
    ingress, admin, fabric = ports[0::3], ports[1::3], ports[2::3]
    addresses = [f'http://127.0.0.1:{port}' for port in fabric]
    program = next(MODULES.glob('@restatedev/restate-server-linux-*/bin/restate-server'))

    with work_directory() as directory, contextlib.ExitStack() as stack:
        servers = (
            server(
                [program, '--base-dir', directory / 'data', '--node-name', f'n{k}'],
                directory / f'n{k}.log',
                RESTATE_INGRESS__BIND_ADDRESS=f'127.0.0.1:{ingress[k]}',
                RESTATE_ADMIN__BIND_ADDRESS=f'127.0.0.1:{admin[k]}',
                RESTATE_BIND_ADDRESS=f'127.0.0.1:{fabric[k]}',
                RESTATE_ADVERTISED_HOST='127.0.0.1',
                RESTATE_ADVERTISED_ADDRESS=addresses[k],
                RESTATE_METADATA_CLIENT__ADDRESSES=json.dumps(addresses),
                RESTATE_AUTO_PROVISION=json.dumps(k == 0),
                RESTATE_DEFAULT_REPLICATION=str(node_count // 2 + 1),
                RESTATE_DEFAULT_NUM_PARTITIONS=str(partitions),
                RESTATE_LISTEN_MODE='tcp',
                RESTATE_DISABLE_TELEMETRY='true',
                **settings,
            )
            for k in range(node_count)
        )
        pids = [stack.enter_context(each) for each in servers]
        yield Restate(pids, directory, ingress, admin[0], handler)


def measure(partitions: int, seconds: int, *words: object) -> Figures:
    # The handler must be next to the modules that it imports.
    script = shutil.copy(ROOT / 'tests' / 'bench' / 'rivals' / 'restate' / 'worker.mjs', INSTALLED)
    with started(partitions) as restate:
        handler: list[object] = ['node', script, restate.handler_port]
        with server(handler, restate.directory / 'worker.log', RESTATE_LOGGING='ERROR') as pid:
            restate.register()
            pids = [*restate.pids, pid]

            def load(length: int) -> Figures:
                return peers.load('restate_steps', restate.ingress_ports[0], pids, length, *words)

            warm_until_steady(load)
            return load(seconds)


def add_partitions(parser: argparse.ArgumentParser) -> None:
    """Restate's own default of 24 costs it much CPU time on a small machine."""
    add_number(parser, 'partitions', 1, 'partitions of Restate')


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, concurrency=64, seconds=4, payload=None, runs=5)
    add_partitions(parser)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    if not is_installed():
        raise BenchError('Restate is not installed; run scripts/install --restate')
    build('restate_steps')
    words = given(options, 'concurrency', 'payload')
    runs = [measure(options.partitions, options.seconds, *words) for _ in range(options.runs)]
    report(options, median(runs), REPORT)
