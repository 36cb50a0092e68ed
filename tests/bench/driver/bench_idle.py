"""Measure the CPU time and the wake-ups of three `pawl serve` that have nothing to do."""

import argparse
import contextlib
import json
import time
from collections import Counter
from pathlib import Path

from figures import table
from harness import CURRENT, NAMESPACE, build, last_release, precise_cpu_seconds, status_number
from options import add_json, add_release, add_shared
from served import served_cluster

SETTLING_SECONDS = 5
PERCENT_MAX = 2


def wake_ups(pid: int) -> Counter[str]:
    """Returns how often each thread of a process has waited, by its ID."""
    counts: Counter[str] = Counter()
    for task in Path(f'/proc/{pid}/task').iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # it has just exited
            counts[task.name] = status_number(int(task.name), 'voluntary_ctxt_switches')
    return counts


def measure(programs: Path, seconds: int) -> dict[str, dict[str, float]]:
    """Returns the figures of each part on all machines, and their sums as `all`."""
    more: dict[str, object] = {'namespaces': {NAMESPACE: {'connect': {}}}}
    with served_cluster(has_statistics=True, programs=programs, more=more) as cluster:
        pids = [pid for each in cluster.part_pids.values() for pid in each]
        time.sleep(SETTLING_SECONDS)
        before = {pid: (precise_cpu_seconds(pid), wake_ups(pid)) for pid in pids}
        time.sleep(seconds)
        cpu = {pid: precise_cpu_seconds(pid) - before[pid][0] for pid in pids}
        woken = {pid: (wake_ups(pid) - before[pid][1]).total() for pid in pids}
    return {
        part: {'percent_of_core': round(100 * sum(cpu[pid] for pid in each) / seconds, 2),
               'wake_ups_per_s': round(sum(woken[pid] for pid in each) / seconds)}
        for part, each in (cluster.part_pids | {'all': pids}).items()
    }


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, seconds=20)
    add_release(parser)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('programs')
    versions = {'current': CURRENT} | ({'released': last_release()} if options.release else {})
    figures = {name: measure(each.programs, options.seconds) for name, each in versions.items()}
    if options.json:
        print(json.dumps(figures))
        return

    print(table([(name, part, f'{each["percent_of_core"]:.2f} % of a core',
                  f'{each["wake_ups_per_s"]} wake-ups/s')
                 for name, parts in figures.items() for part, each in parts.items()]))
    is_met = figures['current']['all']['percent_of_core'] <= PERCENT_MAX
    print(f'goal: at most {PERCENT_MAX} % in all, {"met" if is_met else "MISSED"}')
