"""Measure workflow starts from a Kafka topic, next to the native step rate."""

import argparse
import contextlib
import json
import re
import runpy
import time
import urllib.request
from dataclasses import dataclass
from typing import Any

from figures import progress, table
from harness import (
    DEFINITIONS,
    NAMESPACE,
    PAWL,
    ROOT,
    BenchError,
    Cluster,
    build,
    cluster,
    cpu_seconds,
    documents,
    free_ports,
    require,
    server,
    status_number,
)
from options import add_json, add_number, add_shared

DEADLINE_SECONDS = 300


@dataclass(frozen=True)
class Layout:
    partition_count: int
    order: str
    share: float  # of --records


LAYOUTS = (Layout(32, 'partition', 1), Layout(1, 'key', 1), Layout(1, 'partition', 0.05))


def applied_count(address: str) -> int:
    with contextlib.suppress(OSError), urllib.request.urlopen(f'http://{address}/metrics') as page:
        found = re.search(r'^pawl_kafka_records_total\S* (\S+)$', page.read().decode(), re.M)
        return int(float(found[1])) if found else 0
    return 0


def wait_applied(address: str, count: int) -> int:
    deadline = time.monotonic() + DEADLINE_SECONDS
    while (applied := applied_count(address)) < count:
        if time.monotonic() > deadline:
            raise BenchError(f'the bridge applied only {applied} of {count} records')
        time.sleep(0.02)
    return applied


def topic_fill(kafka: Any, topic: str, layout: Layout, count: int, payload: int) -> None:
    kafka.create(topic, layout.partition_count)
    values = json.loads(documents(payload))
    records = ({'key': f'{topic}-{n}', 'value': values[n % len(values)]} for n in range(count))
    kafka.produce(
        topic,
        (record | {'partition': n % layout.partition_count} for n, record in enumerate(records)),
    )


def measure(nodes: Cluster, kafka: Any, layout: Layout, options: argparse.Namespace) -> Any:
    """Consumes a backlog. The time starts at the first acknowledgement, after the group forms."""
    topic = f'starts-{layout.partition_count}-{layout.order}'
    count = max(100, int(options.records * layout.share))
    topic_fill(kafka, topic, layout, count, options.payload)
    document = {'dsl': '1.0.3', 'namespace': NAMESPACE, 'name': topic, 'version': '1.0.0'}
    definition = {'document': document, 'do': DEFINITIONS['blocked']}
    nodes.run(PAWL, 'def', 'deploy', '-', stdin=json.dumps(definition))
    start = {'definition': topic, 'workflowId': '${ $record.key }', 'onReuse': 'allow'}
    rules = [{'topic': topic, 'order': layout.order, 'start': start}]
    mapping = nodes.directory / f'{topic}.json'
    mapping.write_text(
        json.dumps({'name': topic, 'kafka': {'bootstrap.servers': kafka.address}, 'in': rules})
    )
    address = f'127.0.0.1:{free_ports(1)[0]}'
    words: list[object] = [PAWL, 'kafka', mapping, '-n', NAMESPACE, '--listen', address]
    with server(words, mapping.with_suffix('.log'), **nodes.environment) as pid:
        measured = count - wait_applied(address, 1)
        begin, servers_before = time.monotonic(), sum(map(cpu_seconds, nodes.node_pids))
        wait_applied(address, count)
        figures = {
            'partitions': layout.partition_count,
            'order': layout.order,
            'starts_per_s': measured / (time.monotonic() - begin),
            'bridge_cpu_us_per_start': cpu_seconds(pid) * 1e6 / count,
            'servers_cpu_us_per_start': (sum(map(cpu_seconds, nodes.node_pids)) - servers_before)
            * 1e6
            / max(measured, 1),
            'bridge_mib': status_number(pid, 'VmHWM') / 1024,
        }
    words = [PAWL, '-n', NAMESPACE, '-o', 'json', 'wf', 'count', '--definition', topic]
    if (started := nodes.run_json(*words)['count']) != count:
        raise BenchError(f'{count} records started {started} workflows')
    progress(f'{topic}: {figures["starts_per_s"]:.0f} starts per s')
    return figures


def report(steps_per_s: float, results: list[Any]) -> str:
    head = ('partitions', 'order', 'starts/s', 'ratio', 'bridge us', 'servers us', 'bridge MiB')
    rows = [
        (
            row['partitions'],
            row['order'],
            f'{row["starts_per_s"]:.0f}',
            f'{row["starts_per_s"] / steps_per_s:.2f}',
            f'{row["bridge_cpu_us_per_start"]:.0f}',
            f'{row["servers_cpu_us_per_start"]:.0f}',
            f'{row["bridge_mib"]:.0f}',
        )
        for row in results
    ]
    return f'{table([head, *rows])}\nthe ratio is to {steps_per_s:.0f} native steps/s'


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, payload=200, seconds=2)
    add_number(parser, 'records', 50_000, 'records in the topic')
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    require('mvn', 'scripts/install --integration')
    build('programs', 'steps', 'documents')
    brokers = runpy.run_path(str(ROOT / 'tests' / 'process' / 'support' / 'brokers.py'))
    with cluster() as nodes:
        steps_per_s = nodes.native_steps(64, options.seconds, options.payload)['steps_per_s']
        broker = brokers['RealKafka'](nodes.directory / 'kafka', free_ports(2))
        with contextlib.closing(broker) as kafka:
            results = [measure(nodes, kafka, layout, options) for layout in LAYOUTS]
    figures = {'native_steps_per_s': steps_per_s, 'layouts': results}
    print(json.dumps(figures) if options.json else report(steps_per_s, results))
