"""scripts/bench stats --attributes: what three readers pay for a run's attributes."""

import json
import random
import time
import urllib.request
import uuid
from pathlib import Path
from typing import Any

from figures import Figures
from harness import BenchError, precise_cpu_seconds
from production_job import ATTRIBUTES
from served import ServedCluster, served_cluster

NAMESPACES = [f'team{number:02}' for number in range(20)]
RUNS_PER_REQUEST, ROUNDS_PER_SECOND = 25, 2  # 1,000 runs a second in all
WARM_UP_ROUNDS = 20  # after which an attribute has more values than rows
DEADLINE_SECONDS = 60
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def _call(cluster: ServedCluster, path: str, body: object = None) -> Any:
    headers = {'Authorization': f'Bearer {cluster.environment["PAWL_TOKEN"]}',
               'Content-Type': 'application/json'}
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(f'{cluster.urls[0]}/v1/namespaces/{path}', data, headers)
    with DIRECT.open(request) as response:
        return response.read()


def _order() -> Figures:
    """Has the attributes of tests/bench/production/job.mjs."""
    return {
        'orderId': str(uuid.uuid4()),
        'customer': f'c-{int(200_000 * random.random() ** 2)}',
        'country': random.choice(('DE', 'US', 'FR', 'GB', 'CH', 'AT', 'NL', 'IT', 'ES', 'PL')),
        'channel': random.choice(('web', 'app', 'store')),
        'total': random.randrange(200_000) / 100,
    }


def _completed(cluster: ServedCluster, definition: str) -> int:
    reports = (json.loads(_call(cluster, f'{each}/statistics/{definition}')) for each in NAMESPACES)
    return sum(report['runs']['completed'] for report in reports)


def _load(cluster: ServedCluster, definition: str, rounds: int, round_seconds: float) -> int:
    """Starts runs at a fixed rate, and returns their number once the statistics have them."""
    runs = rounds * len(NAMESPACES) * RUNS_PER_REQUEST
    expected, begin = _completed(cluster, definition) + runs, time.monotonic()
    for number in range(rounds):
        for namespace in NAMESPACES:
            calls = [{'method': 'POST', 'path': 'workflows',
                      'body': {'definition': definition, 'input': _order()}}
                     for _ in range(RUNS_PER_REQUEST)]
            _call(cluster, f'{namespace}/calls', {'calls': calls})
        time.sleep(max(0, begin + (number + 1) * round_seconds - time.monotonic()))

    for _ in range(DEADLINE_SECONDS):
        time.sleep(1)
        if _completed(cluster, definition) == expected:
            return runs
    raise BenchError(f'the statistics do not show {expected} runs of {definition}')


def measure(programs: Path, seconds: int) -> Figures:
    """Returns the CPU time of all readers for a run, with and without attributes."""
    definitions = {'plain': {}, 'indexed': {name: f'${{ .{name} }}' for name in ATTRIBUTES}}
    figures = {}
    with served_cluster(has_statistics=True, programs=programs) as cluster:
        for name, attributes in definitions.items():
            for namespace in NAMESPACES:
                document = {'dsl': '1.0.3', 'namespace': namespace, 'name': name,
                            'version': '1.0.0', 'metadata': {'pawl': {'attributes': attributes}}}
                definition = {'document': document, 'do': [{'a': {'set': {'done': True}}}]}
                _call(cluster, f'{namespace}/definitions', definition)
            _load(cluster, name, WARM_UP_ROUNDS if attributes else 1, 0)

            before = sum(map(precise_cpu_seconds, cluster.part_pids['stats']))
            runs = _load(cluster, name, seconds * ROUNDS_PER_SECOND, 1 / ROUNDS_PER_SECOND)
            spent = sum(map(precise_cpu_seconds, cluster.part_pids['stats'])) - before
            figures[f'{name}_cpu_us_per_run'] = spent * 1e6 / runs
    return figures
