"""The measurements of `scripts/bench large` on one cluster."""

import contextlib
import json
import os
import re
import shutil
import subprocess
import time
import urllib.request
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from calm_disk import await_calm_disk
from figures import Figures
from harness import NAMESPACE, PAWL, PROGRAMS, BenchError, Cluster, free_ports
from memory_cap import MemoryGroup, memory_group
from served import LOOPBACK, Machine, Placement, ServedCluster, served_cluster

WAIT_SECONDS_MAX = 1800
STALL_WARNING = 'its disk is stalled'

# One run in eight waits for a timer, and another for a signal.
IMPORTED: list[dict[str, Any]] = [
    {
        'choose': {
            'switch': [
                {'timer': {'when': '${ .order % 8 == 0 }', 'then': 'sleep'}},
                {'signal': {'when': '${ .order % 8 == 1 }', 'then': 'confirm'}},
            ]
        }
    },
    {'ship': {'set': {'state': 'shipped'}, 'then': 'end'}},
    {'sleep': {'wait': 'P30D', 'then': 'end'}},
    {
        'confirm': {
            'listen': {'to': {'one': {'with': {'type': 'confirmed'}}}},
            'metadata': {'pawl': {'signalsOnly': True}},
        }
    },
]


def fetch(url: str, headers: dict[str, str] | None = None) -> str:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(urllib.request.Request(url, headers=headers or {}), timeout=60) as response:
        return str(response.read().decode())


def wait_for(what: str, attempt: Callable[[], Any]) -> Any:
    """Returns the first true result. A server that does not answer yet is asked again."""
    deadline = time.monotonic() + WAIT_SECONDS_MAX
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            if result := attempt():
                return result
        time.sleep(0.1)
    raise BenchError(f'waited {WAIT_SECONDS_MAX} s for {what}')


def timed(action: Callable[[], object]) -> float:
    begin = time.monotonic()
    action()
    return time.monotonic() - begin


def evict_from_cache(directory: Path) -> None:
    for path in filter(Path.is_file, directory.rglob('*')):
        with path.open('rb') as file:
            os.fdatasync(file.fileno())
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def longest_pause_ms(cluster: Cluster, action: Callable[[], object]) -> float:
    """Returns the longest wait of a client during the action."""
    with subprocess.Popen(
        [PROGRAMS / 'pauses', 'empty'],
        env=cluster.environment,
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    ) as client:
        try:
            if client.stdout is not None and client.stdout.readline():
                action()
            output, _ = client.communicate()
        finally:
            client.kill()
    if client.returncode != 0:
        raise BenchError("a client's start failed")
    return float(output)


@dataclass(frozen=True)
class Store:
    cluster: ServedCluster
    groups: list[MemoryGroup]  # one for each machine, or none

    def metric(self, name: str) -> float:
        """Returns the largest value among the nodes."""
        urls = [f'http://{machine.monitor}/metrics' for machine in self.cluster.machines]
        pages = ''.join(wait_for(url, partial(fetch, url)) for url in urls)
        return max(map(float, re.findall(rf'^{name}(?:{{.*}})? (\S+)$', pages, re.MULTILINE)))

    def used_mb(self) -> float:
        return self.metric('pawl_store_used_bytes') / 1e6

    def status(self) -> Any:
        """Ignores the exit status, which reports the problems of a cluster that is recovering."""
        words = [str(PAWL), 'cluster', 'status', '-o', 'json']
        result = subprocess.run(
            words, env=self.cluster.environment, capture_output=True, text=True, check=False
        )
        return json.loads(result.stdout or '{}')

    def statistics(self) -> Any:
        url = f'{self.cluster.urls[0]}/v1/namespaces/{NAMESPACE}/statistics'
        token = self.cluster.environment['PAWL_TOKEN']
        return json.loads(fetch(url, {'Authorization': f'Bearer {token}'}))

    def await_statistics(self) -> None:
        """Waits until everything before this call is counted, which would disturb the next turn."""
        begin = time.monotonic()

        def is_current() -> bool:
            waited_ms = (time.monotonic() - begin) * 1000
            lag_ms = self.statistics()['freshness']['lagMs']
            return lag_ms is not None and lag_ms < waited_ms

        wait_for('the statistics', is_current)

    def await_tolerance(self) -> None:
        """Waits for the signs after which the manual allows the next restart."""

        def may_restart() -> bool:
            for machine in self.cluster.machines:
                if machine.supervisor.poll() is not None:
                    raise BenchError(f'pawl serve has exited: {machine.log.read_text()[-2000:]}')
                fetch(f'http://{machine.monitor}/readyz?include=caught_up')
            status = self.status()
            return status.get('failureTolerance') == 1 and bool(status.get('restartNext'))

        wait_for('a failure tolerance of 1', may_restart)

    def measure_import(self, count: int) -> Figures:
        self.cluster.deploy('imported', IMPORTED)
        self.await_tolerance()
        changes_before = self.metric('pawl_raft_leader_changes_total')

        words = (PROGRAMS / 'starts', 'imported', count, '--indexed')
        seconds = timed(partial(self.cluster.run, *words))
        counted = wait_for('the statistics', self.statistics)['runs']['completed']
        changes = self.metric('pawl_raft_leader_changes_total') - changes_before
        stalls = sum(each.log.read_text().count(STALL_WARNING) for each in self.cluster.machines)

        catch_up_s = timed(self.await_statistics)
        completed = wait_for('the statistics', self.statistics)['runs']['completed']
        return {
            'starts_per_s': count / seconds,
            'open_runs': count - completed,
            'store_mb': self.used_mb(),
            'leader_changes': changes,
            'stalls': stalls,
            'counted_percent': 100 * counted / completed,
            'catch_up_s': catch_up_s,
        }

    def measure_steps(self, concurrency: int, seconds: int) -> Figures:
        words = ('--concurrency', concurrency, '--seconds', seconds, '--indexed')
        figures = self.cluster.run_json(PROGRAMS / 'steps', *words)
        self.await_statistics()
        return {'steps_per_s': figures['steps_per_s']}

    def measure_capped(self, concurrency: int, seconds: int, memory_mb: int) -> Figures:
        """Leaves the cap in force."""
        for group in self.groups:
            group.cap(memory_mb)
        self.await_tolerance()
        figures = self.measure_steps(concurrency, seconds)

        if any(group.has_killed() for group in self.groups):
            raise BenchError(f'a process was killed, because {memory_mb} MB are too little')
        return figures | {'memory_mb': max(group.used_mb() for group in self.groups)}

    def measure_backup(self) -> Figures:
        """Takes a backup, and restores it to a directory from which no node is started."""
        store_gb = self.used_mb() / 1000
        directory = self.cluster.directory / 'backup'
        file = directory / 'file'
        peer, client = (f'127.0.0.1:{port}' for port in free_ports(2))
        create = partial(self.cluster.run, PAWL, 'backup', 'create', file)
        restore = partial(self.cluster.run, PAWL, 'backup', 'restore', '--resume', file)
        seconds: list[float] = []

        directory.mkdir()
        try:
            pause_ms = longest_pause_ms(self.cluster, lambda: seconds.append(timed(create)))
            words = ('--data', directory / 'node', '--peer', peer, '--client', client)
            restore_s = timed(partial(restore, *words))
        finally:
            shutil.rmtree(directory)
        await_calm_disk(self.cluster.directory, store_gb)

        return {
            'pause_ms': pause_ms,
            'seconds': seconds[0],
            'seconds_per_gb': seconds[0] / store_gb,
            'restore_s': restore_s,
        }

    def transfer(self) -> None:
        self.cluster.run(PAWL, 'cluster', 'transfer')
        self.await_tolerance()

    def rejoin(self, machine: Machine) -> None:
        machine.start()
        self.await_tolerance()

    def reboot_pause_ms(self, machine: Machine) -> float:
        """Leaves out the eviction, which on a real cluster would not touch the other machines."""
        store_gb = self.used_mb() / 1000
        stop_ms = longest_pause_ms(self.cluster, machine.stop)

        evict_from_cache(machine.data)
        await_calm_disk(self.cluster.directory, store_gb)
        return max(stop_ms, longest_pause_ms(self.cluster, partial(self.rejoin, machine)))

    def measure_restart(self) -> Figures:
        self.await_tolerance()
        transfer_ms = longest_pause_ms(self.cluster, self.transfer)

        leader = self.status().get('leader')
        machines = sorted(self.cluster.machines, key=lambda each: each.data.name == leader)
        pause_ms = max(map(self.reboot_pause_ms, machines))
        self.await_statistics()
        return {'pause_ms': pause_ms, 'transfer_pause_ms': transfer_ms}


@contextlib.contextmanager
def empty_store(parent_group: Path | None) -> Iterator[Store]:
    """Starts three machines, each in its own cgroup below `parent_group` if that is given."""
    with contextlib.ExitStack() as stack:
        groups, placement = [], LOOPBACK
        if parent_group is not None:
            groups = [stack.enter_context(memory_group(parent_group)) for _ in range(3)]
            placement = Placement(LOOPBACK.host, lambda k, words: groups[k - 1].command(words))
        cluster = stack.enter_context(served_cluster(has_statistics=True, placement=placement))
        yield Store(cluster, groups)
