"""The measurements of `scripts/bench production` on three `pawl serve`."""

import argparse
import contextlib
import json
import statistics
import time
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

from bench_sizes import used_bytes
from figures import Figures, progress
from harness import CURRENT, PAWL, BenchError, Version, status_number
from production_job import ATTRIBUTES, HERE, STEPS, Job
from served import ServedCluster, served_cluster

QUIET_RUNS = 20
REQUEST_REPEATS = 21
RETENTION_SECONDS = 10  # the shortest
WAIT_SECONDS_MAX = 1800
IDLE_WORKERS = 35
IDLE_SECONDS = 5
TASKS_PER_VERSION = 40
VERSION_COUNTS = (20, 800)  # in all namespaces together

DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))
TASKS: list[dict[str, Any]] = [{name: {'call': name}} for name in STEPS]

# What the console's pages ask about one namespace.
REQUESTS: dict[str, tuple[str, dict[str, object]]] = {
    'newest workflows': ('workflows', {'limit': 50, 'details': 'true'}),
    'running workflows': ('workflows', {'limit': 50, 'q': 'status = running'}),
    'search by attribute': ('workflows', {'limit': 50, 'q': 'channel = web'}),
    'search by range': ('workflows', {'limit': 50, 'q': 'total > 1000 and total < 1000.1'}),
    'count': ('workflow-count', {}),
    'failed today': ('workflow-count', {'q': 'status = faulted and @startedAt > 1d ago'}),
    'long steps': ('workflow-count', {'q': '@assignedAt < 1h ago'}),
    'diagram': (
        'workflow-count',
        {'q': 'definition = order and version = "1.0.0"', 'details': 'true'},
    ),
    'incidents': ('incidents', {}),
    'queues': ('queues', {}),
    'definitions': ('definitions', {}),
    'statistics': ('statistics/order', {'attribute': 'country'}),
}


def wait_until(what: str, is_done: Callable[[], bool]) -> float:
    """Returns the seconds that it took."""
    begin = time.monotonic()
    while not is_done():
        if time.monotonic() - begin > WAIT_SECONDS_MAX:
            raise BenchError(f'waited {WAIT_SECONDS_MAX} s for {what}')
        time.sleep(0.02)
    return time.monotonic() - begin


@dataclass(frozen=True)
class Site:
    cluster: ServedCluster
    job: Job

    def call(self, path: str, body: object = None, method: str = '', machine: int = 0) -> Any:
        """`path` starts with a namespace. Returns None for status 404."""
        request = urllib.request.Request(
            f'{self.cluster.urls[machine]}/v1/namespaces/{path}',
            None if body is None else json.dumps(body).encode(),
            {
                'Authorization': f'Bearer {self.cluster.environment["PAWL_TOKEN"]}',
                'Content-Type': 'application/json',
            },
            method=method or None,
        )
        try:
            with DIRECT.open(request) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            if error.code == 404 and body is None:
                return None
            raise BenchError(f'{path}: status {error.code}: {error.read().decode()}') from None

    def deploy(self, namespace: str, name: str, tasks: list[Any], version: int = 0) -> None:
        attributes = {each: f'${{ .{each} }}' for each in ATTRIBUTES}
        document = {
            'dsl': '1.0.3',
            'namespace': namespace,
            'name': name,
            'version': f'1.{version}.0',
            'metadata': {'pawl': {'defaults': 'safe', 'attributes': attributes}},
        }
        self.call(f'{namespace}/definitions', {'document': document, 'do': tasks})

    def wait_counted(self, workflows: int) -> float:
        """Waits until the statistics of every machine have exactly that many completed runs."""

        def counted(machine: int) -> int:
            names = self.job.namespaces
            reports = (self.call(f'{name}/statistics', machine=machine) for name in names)
            return sum(report['runs']['completed'] for report in reports)

        return wait_until(
            f'the statistics to show {workflows} runs',
            lambda: all(counted(machine) == workflows for machine in range(len(self.cluster.urls))),
        )


@contextlib.contextmanager
def opened(
    options: argparse.Namespace, version: Version = CURRENT, has_statistics: bool = True
) -> Iterator[Site]:
    """Starts new machines, on which each namespace has the definition `order`."""
    with served_cluster(has_statistics=has_statistics, programs=version.programs) as cluster:
        settings = {'urls': cluster.urls, 'definition': 'order'}
        variables = {'PAWL_TOKEN': cluster.environment['PAWL_TOKEN'], **version.sdk_variables}
        job = Job(HERE / 'pawl.mjs', cluster.directory, options, settings, variables)
        site = Site(cluster, job)
        for namespace in job.namespaces:
            site.deploy(namespace, 'order', TASKS)
        yield site


def measure_load(options: argparse.Namespace, version: Version, has_statistics: bool) -> Figures:
    with opened(options, version, has_statistics) as site, site.job.worker() as worker:
        empty_bytes = used_bytes(site.cluster)
        if options.age:
            site.job.fill(options.age)
        if options.age and has_statistics:
            site.wait_counted(options.age)

        figures = site.job.measure(site.cluster.part_pids | {'worker': [worker]})
        workflows = options.age + figures['workflows']
        memory_mb = site.cluster.node_memory_mb()
        return figures | {
            # Statistics that fall behind during the load would hide a part of their cost.
            'statistics_catch_up_s': site.wait_counted(workflows) if has_statistics else 0,
            'store_bytes_per_run': (used_bytes(site.cluster) - empty_bytes) / workflows,
            'node_memory_mb': memory_mb,
        }


def measure_idle_mb(options: argparse.Namespace, version: Version) -> float:
    """Returns the resident size of a process whose workers have nothing to do."""
    names = [f'idle{number}' for number in range(IDLE_WORKERS)]
    with opened(options, version) as site, site.job.worker(namespaces=names) as worker:
        wait_until(
            'the workers to poll',
            lambda: site.cluster.run(PAWL, 'worker', 'ls').count('pawl.mjs') == len(names),
        )
        time.sleep(IDLE_SECONDS)
        return status_number(worker, 'VmRSS') * 1024 / 1e6


def request_ms(site: Site, namespace: str, path: str, query: dict[str, object]) -> float:
    """Returns the median time to get the whole answer, which can take several pages."""

    def once() -> float:
        begin = time.monotonic()
        more: dict[str, object] = {}
        while True:
            page = site.call(f'{namespace}/{path}?{urllib.parse.urlencode(query | more)}')
            if not page.get('next'):
                return (time.monotonic() - begin) * 1000
            more = {'after': page['next']}

    return statistics.median(once() for _ in range(REQUEST_REPEATS))


def retention_ms(site: Site, namespace: str) -> float:
    """Returns the time in which a new rule deletes the namespace's runs, which have all expired."""
    left = [row['workflowId'] for row in site.call(f'{namespace}/workflows')['workflows']]
    if len(left) != QUIET_RUNS:
        raise BenchError(f'{namespace} lists {len(left)} of its {QUIET_RUNS} runs')

    def are_deleted() -> bool:
        while left and site.call(f'{namespace}/workflows/{left[-1]}') is None:
            left.pop()
        return not left

    time.sleep(RETENTION_SECONDS)
    site.call(f'{namespace}/retention', {'keepMs': RETENTION_SECONDS * 1000}, 'PUT')
    seconds = wait_until('the retention rule', are_deleted)
    site.call(f'{namespace}/retention', method='DELETE')
    return seconds * 1000


def measure_growth(options: argparse.Namespace) -> Figures:
    """Returns each cost of a quiet namespace among the unrelated runs, and among ten times more."""
    stages = {'before': options.unrelated, 'after': 9 * options.unrelated}
    figures: Figures = {name: {} for name in (*REQUESTS, 'retention rule')}
    with opened(options) as site:
        for stage in stages:
            site.deploy(f'quiet-{stage}', 'order', TASKS)

        served = [*site.job.namespaces, *(f'quiet-{stage}' for stage in stages)]
        with site.job.worker(namespaces=served):
            total = 0
            for stage, added in stages.items():
                quiet, total = f'quiet-{stage}', total + added
                progress(f'filling the store to {total} unrelated runs')
                site.job.fill(added)
                site.job.fill(QUIET_RUNS, namespaces=[quiet])
                site.wait_counted(total)
                for name, (path, query) in REQUESTS.items():
                    figures[name][stage] = request_ms(site, quiet, path, query)
                figures['retention rule'][stage] = retention_ms(site, quiet)
    return figures


def long_tasks(version: int, count: int = TASKS_PER_VERSION) -> list[Any]:
    """Returns the three steps, and then a branch that no order takes."""
    choice = [{'refund': {'when': '.refund == true', 'then': 'extra0'}}, {'usual': {'then': 'end'}}]
    extra = [
        {
            f'extra{number}': {
                'if': f'${{ .total > {version + number} and .country != "DE" }}',
                'call': f'service{number}',
                'with': {'sum': '${ [.lines[] | .unitPrice * .quantity] | add }'},
            }
        }
        for number in range(count - len(TASKS) - 1)
    ]
    return [*TASKS, {'choose': {'switch': choice}}, *extra]


def measure_versions(options: argparse.Namespace) -> Figures:
    """Returns the nodes' CPU time per step with few and with many versions in use."""
    few, many = (max(count // options.namespaces, 1) for count in VERSION_COUNTS)
    with opened(options) as site, site.job.worker() as worker:
        progress(f'deploying {VERSION_COUNTS[1]} versions')
        for version in range(many):
            for namespace in site.job.namespaces:
                site.deploy(namespace, 'long', long_tasks(version), version)

        def node_us(versions: int) -> float:
            groups = {'node': site.cluster.node_pids, 'worker': [worker]}
            figures = site.job.measure(groups, definition='long', versions=versions)
            return float(figures['cpu_us_per_step']['node'])

        return {'before': node_us(few), 'after': node_us(many)}
