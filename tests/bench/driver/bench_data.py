"""Measure small, large and growing data, in alternation with the nodes of the last release.

The first use builds that release from the git history."""

import argparse
import contextlib
import json
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

from figures import Figures, median, median_ratios, progress, table
from gateway_load import warm_up
from harness import (
    BUILD,
    NAMESPACE,
    PAWL,
    PROGRAMS,
    BenchError,
    Cluster,
    background,
    build,
    bytes_written,
    cluster,
    cpu_seconds,
    last_release,
)
from options import add_json, add_number, add_shared

FLUSH_SECONDS = 1.5  # longer than the nodes' flush interval
IDLE_SECONDS = 3  # until the nodes have released the memory of an earlier load
TURNS = 100
FIVE_KB = '${ [range(500) | (. + 200) * ($item + 100) * 7919 | tostring] | join(" ") }'
DONE = {'type': 'done', 'data': '${ {id: $item, ok: true, parent: $workflow.id} }'}
OWN = {'parent': {'from': '.data.parent', 'expect': '${ $workflow.id }'}}
ALL_DONE = {
    'any': [{'with': {'type': 'done'}, 'correlate': OWN}],
    'until': 'length == $workflow.input.count',
}


def repeated(task: dict[str, Any]) -> dict[str, Any]:
    return {'each': {'for': {'in': '[range(.count)]'}, 'do': [{'one': task}]}}


def bytes_submitted(nodes: Cluster) -> int:
    """Returns the bytes in the write calls of all log and store threads, which are whole blocks."""
    return sum(
        int((task / 'io').read_text().partition('wchar:')[2].split()[0])
        for pid in nodes.node_pids
        for task in Path(f'/proc/{pid}/task').iterdir()
        if (task / 'comm').read_text().strip() in ('log', 'store')
    )


def run_counting(nodes: Cluster, name: str, count: int) -> tuple[float, int]:
    """Runs a workflow that returns `count`. Returns the nodes' CPU seconds and written bytes."""
    time.sleep(FLUSH_SECONDS)
    pids = nodes.node_pids
    cpu, written = sum(map(cpu_seconds, pids)), sum(map(bytes_written, pids))
    words = ('wf', 'start', name, '-n', NAMESPACE, '-i', json.dumps({'count': count}), '--wait')
    if nodes.run_json(PAWL, *words) != count:
        raise BenchError(f"the workflow '{name}' returned a wrong result")
    time.sleep(FLUSH_SECONDS)
    return sum(map(cpu_seconds, pids)) - cpu, sum(map(bytes_written, pids)) - written


def totals(nodes: Cluster) -> tuple[int, int, int]:
    """Returns the workflows, the bytes that all nodes have written, and the size of one store."""
    time.sleep(FLUSH_SECONDS)
    count = nodes.run_json(PAWL, 'wf', 'count', '-n', NAMESPACE, '-o', 'json')['count']
    size = next((nodes.directory / 'n1').rglob('data.mdb')).stat().st_size
    return count, sum(map(bytes_written, nodes.node_pids)), size


def steps(payload: int, workers: int, nodes: Cluster, options: argparse.Namespace) -> Figures:
    before = totals(nodes)
    figures = nodes.native_steps(options.concurrency, options.seconds, payload, workers)
    count, written, size = (end - begin for begin, end in zip(before, totals(nodes), strict=True))
    return {
        'steps_per_s': figures['steps_per_s'],
        'server_us_per_step': figures['cpu_us_per_step']['servers'],
        'bytes_written_per_step': round(written / (3 * count)),
        'bytes_stored_per_workflow': round(size / count),
    }


def context(name: str, appended: str, nodes: Cluster, _: argparse.Namespace) -> Figures:
    export = {'as': f'{{turns: ($context.turns + [{appended}])}}'}
    turn = {'call': 'bench.item', 'with': {'text': FIVE_KB}, 'export': export}
    nodes.deploy(name, [repeated(turn), {'count': {'set': '${ $context.turns | length }'}}])
    with background([PROGRAMS / 'serve'], nodes.environment):
        time.sleep(FLUSH_SECONDS)
        before = bytes_submitted(nodes)
        written = run_counting(nodes, name, TURNS)[1]
        sizes = {'written': written, 'submitted': bytes_submitted(nodes) - before}
    count = len(nodes.node_pids)
    return {f'mb_{kind}_per_node': round(size / count / 1e6, 1) for kind, size in sizes.items()}


def gather(nodes: Cluster, options: argparse.Namespace) -> Figures:
    listen = {'listen': {'to': ALL_DONE}, 'output': {'as': 'map(.id) | unique | length'}}
    nodes.deploy('gather', [repeated({'emit': {'event': {'with': DONE}}}), {'all': listen}])
    time.sleep(IDLE_SECONDS)
    tenth = run_counting(nodes, 'gather', max(1, options.events // 10))[0]
    cpu, written = run_counting(nodes, 'gather', options.events)
    return {
        'cpu_s': round(cpu, 2),
        'cpu_ratio_to_tenth': round(cpu / tenth, 1),
        'mb_written_per_node': round(written / len(nodes.node_pids) / 1e6, 1),
    }


CASES: dict[str, Callable[[Cluster, argparse.Namespace], Figures]] = {
    'small': partial(steps, 200, 1),
    'workers': partial(steps, 200, 16),
    'least': partial(steps, 1, 1),
    'context': partial(context, 'context', '.'),
    'results': partial(context, 'results', '0'),
    'gather': gather,
    'large': partial(steps, 10_000, 1),  # last, because the logs replace their spares after it
}


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('--only', choices=CASES, action='append', help='may be repeated')
    add_shared(parser, concurrency=256, seconds=3, runs=3)
    add_number(parser, 'events', 10_000, 'events that one listen task gathers')
    add_json(parser)


def measure_pair(builds: list[tuple[str, Path]], options: argparse.Namespace) -> Figures:
    """Measures each case on both builds before the next, because the machine's speed drifts."""
    with contextlib.ExitStack() as stack:
        clusters = {label: stack.enter_context(cluster(programs=path)) for label, path in builds}
        for nodes in clusters.values():
            warm_up(nodes, options)
        pair: Figures = {label: {} for label in clusters}
        for name in (name for name in CASES if name in (options.only or CASES)):
            for label, nodes in clusters.items():
                pair[label][name] = CASES[name](nodes, options)
    return pair


def main(options: argparse.Namespace) -> None:
    build('programs', 'steps', 'serve')
    builds = [('baseline', last_release().programs), ('current', BUILD)]
    pairs = []
    for number in range(1, options.runs + 1):
        pairs.append(measure_pair(builds, options))
        progress(f'run {number} of {options.runs}: {pairs[-1]}')
        builds.reverse()
    old, new = (median([pair[label] for pair in pairs]) for label in ('baseline', 'current'))
    ratios = {
        name: median_ratios([(pair['current'][name], pair['baseline'][name]) for pair in pairs])
        for name in pairs[0]['current']
    }
    rows = [
        [name, key, value, new[name][key], ratios[name].get(key, '-')]
        for name in ratios
        for key, value in old[name].items()
    ]
    text = table([['case', 'figure', 'last release', 'this build', 'median ratio'], *rows])
    print(json.dumps({'baseline': old, 'current': new, 'ratios': ratios}) if options.json else text)
