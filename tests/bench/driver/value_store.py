"""The part `store` of `scripts/bench values`: three nodes that hold gigabytes of random chunks.

The disk never holds more than three copies. The new node replaces a follower, the backup takes
that node's space, and the restore follows the end of the cluster."""

import concurrent.futures
import contextlib
import json
import os
import shutil
import tempfile
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from calm_disk import await_calm_disk
from figures import Figures, progress, table
from gateway_load import process_cpu_seconds
from harness import (
    CLUSTER_SCRIPT,
    DEFINITIONS,
    PAWL,
    PROGRAMS,
    BenchError,
    Cluster,
    cluster,
    free_ports,
    run,
    server,
    status_number,
)
from large_store import longest_pause_ms, wait_for

DEFAULT_GB = 20
VALUE_BYTES = 50_000_000
COPIES = 3.2  # with the overhead of their pages
SPARE_GB = 4  # for the logs, and the space that a node keeps free
REPLACEMENT_SECONDS = 31  # of silence, after which a new node can take a lost one's name
SAMPLE_SECONDS = 0.1
PHASES = {'fill': 'Fill', 'catch_up': 'A new node catches up', 'backup': 'Backup',
          'restore': 'Restore, until it answers', 'read': 'Read every value'}


def choose_gigabytes(wanted: int | None) -> int:
    directory = tempfile.gettempdir()
    free_gb = shutil.disk_usage(directory).free / 1e9
    fitting = int((free_gb - SPARE_GB) / COPIES)
    chosen = wanted or max(1, min(DEFAULT_GB, fitting))
    if chosen > fitting:
        raise BenchError(
            f'{chosen} GB of chunks need {chosen * COPIES + SPARE_GB:.0f} GB, but {directory} has '
            f'{free_gb:.0f} GB free; set TMPDIR, or lower --gigabytes'
        )
    return chosen


def occupied_gb(directory: Path) -> float:
    blocks = 0
    for folder, _, names in directory.walk():
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                blocks += (folder / name).stat().st_blocks
    return blocks * 512 / 1e9


def node_status(data: Path) -> Any:
    """Is empty while the node does not answer."""
    try:
        return json.loads(run(PAWL, '--connection', data / 'pawl.sock', '-o', 'json', 'node',
                              'status'))
    except BenchError:
        return {}


@dataclass
class Meter:
    """Measures the phases. `pids` has the running nodes, by their data directories."""

    nodes: Cluster
    pids: dict[Path, int]

    def cpu_seconds(self) -> float:
        """Of the nodes, and of the commands that have exited."""
        times = os.times()
        nodes = sum(map(process_cpu_seconds, self.pids.values()))
        return nodes + times.children_user + times.children_system

    def term(self) -> int:
        return max(int(node_status(data).get('term', 0)) for data in self.pids)

    def measure(self, action: Callable[[], object]) -> Figures:
        memory_kb, disk_gb = 0, 0.0
        begin, cpu_before = time.monotonic(), self.cpu_seconds()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            work = pool.submit(action)
            while True:
                sizes = (status_number(pid, 'RssAnon') for pid in [*self.pids.values()])
                memory_kb = max([memory_kb, *sizes])
                disk_gb = max(disk_gb, occupied_gb(self.nodes.directory))
                if concurrent.futures.wait([work], SAMPLE_SECONDS).done:
                    break
        work.result()
        return {'seconds': time.monotonic() - begin, 'cpu_seconds': self.cpu_seconds() - cpu_before,
                'memory_mb': memory_kb * 1024 / 1e6, 'disk_gb': disk_gb}

    def measure_beside_small_runs(self, action: Callable[[], object]) -> Figures:
        figures: Figures = {}
        term = self.term()
        pause_ms = longest_pause_ms(self.nodes, lambda: figures.update(self.measure(action)))
        return figures | {'pause_ms': pause_ms, 'elections': self.term() - term}

    def script(self, command: str, *words: object) -> str:
        return run(CLUSTER_SCRIPT, command, self.nodes.directory, *words,
                   environment={**os.environ, 'PAWL_BUILD': str(PAWL.parents[1])})

    def leader(self) -> Path:
        return self.nodes.directory / f'n{self.script("leader").strip()}'

    def discard(self, data: Path) -> None:
        """Kills a node, and frees its space."""
        freed_gb = occupied_gb(data)
        del self.pids[data]
        self.script('kill', data.name.removeprefix('n'))
        shutil.rmtree(data)
        await_calm_disk(self.nodes.directory, freed_gb)

    def await_stored(self) -> None:
        """Waits until every node votes, and its store has what is committed now."""
        committed = int(node_status(self.leader())['commitIndex'])

        def has_stored(data: Path) -> bool:
            status = node_status(data)
            if int(status.get('flushedIndex', 0)) >= committed and not status['recovering']:
                return bool(status['formed'])
            time.sleep(0.5)  # each question starts a process
            return False

        for data in self.pids:
            wait_for(f'{data.name} to catch up', partial(has_stored, data))

    def join(self, data: Path) -> None:
        self.script('start', data.name.removeprefix('n'))
        self.pids[data] = int(data.with_suffix('.pid').read_text())
        wait_for('the new node', partial(node_status, data))

        token = self.nodes.run(PAWL, 'cluster', 'token', 'create').strip()
        run(PAWL, '--connection', data / 'pawl.sock', 'cluster', 'join', token)
        self.await_stored()

    @contextlib.contextmanager
    def restored(self, backup: Path) -> Iterator[Path]:
        """Yields the socket of a node that is restored from the backup."""
        data = self.nodes.directory / 'restored'
        peer, client = (f'127.0.0.1:{port}' for port in free_ports(2))
        words = ('--data', data, '--peer', peer, '--client', client)
        run(PAWL, 'backup', 'restore', '--resume', backup, *words)

        with server([PAWL.with_name('pawld'), *words], data.with_suffix('.log')) as pid:
            self.pids[data] = pid
            wait_for('the restored node', lambda: node_status(data).get('active'))
            yield data / 'pawl.sock'


def measure_store(gigabytes: int) -> Figures:
    count = gigabytes * 10**9 // VALUE_BYTES
    figures: Figures = {'gigabytes': gigabytes}
    hashes: dict[str, list[str]] = {}

    def transfer(mode: str, connection: object) -> None:
        environment = {**os.environ, 'PAWL_CONNECTION': str(connection)}
        hashes[mode] = run(PROGRAMS / 'large_values', mode, 'keep', count, VALUE_BYTES,
                           environment=environment).split()

    def record(phase: str, measured: Figures) -> None:
        figures[phase] = measured
        progress('{}: {seconds:.0f} s, {cpu_seconds:.0f} CPU s'.format(PHASES[phase], **measured))

    with cluster() as nodes, contextlib.ExitStack() as stack:
        nodes.deploy('empty', DEFINITIONS['empty'])
        nodes.deploy('keep', [{'keep': {'set': '${ . }'}}])
        meter = Meter(nodes, {nodes.directory / f'n{k}': pid
                              for k, pid in enumerate(nodes.node_pids, 1)})

        def fill() -> None:
            transfer('store', nodes.environment['PAWL_CONNECTION'])
            meter.await_stored()

        record('fill', meter.measure_beside_small_runs(fill))
        leader = meter.leader()
        figures['store_gb'] = node_status(leader)['storeBytes'] / 1e9

        follower = next(data for data in meter.pids if data != leader)
        meter.discard(follower)
        time.sleep(REPLACEMENT_SECONDS)
        record('catch_up', meter.measure_beside_small_runs(partial(meter.join, follower)))

        meter.discard(follower)
        backup = nodes.directory / 'backup.pawl'
        create = partial(nodes.run, PAWL, 'backup', 'create', backup)
        record('backup', meter.measure_beside_small_runs(create))
        figures['backup_gb'] = backup.stat().st_size / 1e9

        for data in [*meter.pids]:
            meter.discard(data)
        sockets: list[Path] = []
        record('restore', meter.measure(
            lambda: sockets.append(stack.enter_context(meter.restored(backup)))))
        record('read', meter.measure(partial(transfer, 'read', *sockets)))

    if len(set(hashes['store'])) != count or hashes['read'] != hashes['store']:
        raise BenchError('the restored values differ from those that were stored')
    return figures


def describe_store(figures: Figures) -> str:
    columns = {'seconds': 's', 'cpu_seconds': 'CPU s', 'memory_mb': "A node's MB",
               'disk_gb': 'All GB', 'pause_ms': 'Longest pause, ms', 'elections': 'Elections'}
    rows = [[f'{figures["gigabytes"]} GB of chunks', *columns.values()]]
    for phase, label in PHASES.items():
        values = map(figures[phase].get, columns)
        rows.append([label, *('' if value is None else f'{value:,.0f}' for value in values)])
    return (f'{table(rows)}\nA store has {figures["store_gb"]:.2f} GB, and the backup '
            f'{figures["backup_gb"]:.2f} GB. Every restored value has its hash.')
