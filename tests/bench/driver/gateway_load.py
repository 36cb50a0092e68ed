"""Loads through a gateway, with each process's CPU time, and the rate to compare them with."""

import argparse
import json
import os
import subprocess
import tempfile
import time
from pathlib import Path

from figures import Figures
from harness import BenchError, Cluster, GatewayCluster, cluster, documents, last_release


def warm_up(nodes: Cluster, options: argparse.Namespace) -> None:
    """Runs workflows until the logs recycle their segments."""
    nodes.native_steps(options.concurrency, 2, 200)


def measure_native(options: argparse.Namespace) -> Figures:
    """Measures libpawl on warm nodes of the last release."""
    with cluster(programs=last_release().programs) as nodes:
        warm_up(nodes, options)
        figures = nodes.native_steps(options.concurrency, options.seconds, options.payload)
    cpu = figures['cpu_us_per_step']
    return {
        'steps_per_s': figures['steps_per_s'],
        'servers_cpu_us_per_step': cpu['servers'],
        'client_cpu_us_per_step': cpu['client'],
    }


def process_cpu_seconds(pid: int) -> float:
    """Includes finished threads, and works until the parent has waited for the process."""
    user, system = Path(f'/proc/{pid}/stat').read_text().rpartition(')')[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf('SC_CLK_TCK')


def measure_load(setup: GatewayCluster, words: list[object], payload: int, **pids: int) -> Figures:
    """Runs a client that prints an empty line after its warm-up, and then its figures.

    Adds the CPU time between the two lines, also for the processes that `pids` names."""
    command = list(map(str, words))
    with tempfile.TemporaryFile('w+') as stdin:
        stdin.write(documents(payload))
        stdin.seek(0)
        with subprocess.Popen(
            command, env=setup.environment, stdin=stdin, stdout=subprocess.PIPE
        ) as client:
            singles = {'gateway': setup.gateway_pid, **pids, 'client': client.pid}
            groups = {'servers': setup.node_pids} | {name: [pid] for name, pid in singles.items()}

            def cpu() -> dict[str, float]:
                return {name: sum(map(process_cpu_seconds, each)) for name, each in groups.items()}

            samples = [(line, time.monotonic(), cpu()) for line in client.stdout or ()]
    if client.returncode != 0:
        raise BenchError(f'{command[0]} exited with status {client.returncode}')
    (_, begin, before), (line, end, after) = samples[-2:]
    figures: Figures = json.loads(line)
    if not (steps := figures['steps_per_s'] * (end - begin)):
        raise BenchError('no workflow completed')
    return figures | {
        f'{name}_cpu_us_per_step': (after[name] - before[name]) * 1e6 / steps for name in groups
    }
