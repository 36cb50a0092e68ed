"""scripts/test: runs a tier, or parts of the release tests."""
import argparse
import collections
import contextlib
import fcntl
import os
import re
import signal
import sys
import time
from collections.abc import Iterable, Iterator

import jobs
import results
from arguments import parse
from jobs import ROOT, Job, Lane
from record import FILE, Record, RecordError
from tiers import JOBS, PARTS, TIERS

LOGS = ROOT / 'build' / 'test-log'


def _choose(names: Iterable[str]) -> list[Job]:
    return jobs.with_needs((JOBS[job] for name in names for job in PARTS.get(name, (name,))), JOBS)


def _list(names: Iterable[str]) -> int:
    for job in _choose(names):
        print(f'{job.name}: {job.line}')
    return 0


@contextlib.contextmanager
def _locked() -> Iterator[None]:
    LOGS.mkdir(parents=True, exist_ok=True)
    with (LOGS / 'lock').open('w') as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit('scripts/test is already running in this checkout; wait until it finishes')
        yield


def _report(title: str, finished: list[results.Result], seconds: float) -> None:
    cpu_seconds = sum(result.outcome.cpu_seconds for result in finished)
    summary = [*map(str, finished), f'{"total":28}{seconds:5.0f} s{cpu_seconds:6.0f} s CPU']
    cases, file = results.slowest(finished), LOGS / f'times-{title}'
    file.write_text('\n'.join((*summary, '', *cases, '')))
    if cases:
        print(f'\n== slowest cases; all are in {file.relative_to(ROOT)}', *cases[:10], sep='\n')
    print('\n== jobs', *summary, results.totals(finished), sep='\n')


def _run(title: str, names: Iterable[str], may_skip: bool) -> list[results.Result]:
    """Installs the tools, runs the jobs, and prints their results."""
    tools = '--features' if title == 'features' else '--tests'
    install = Job('install', Lane.SERIAL, f'scripts/install {tools}', needs_terminal=True)

    finished, started = [], time.monotonic()
    for chosen in ([install], _choose(names)):
        for outcome in jobs.run(chosen, LOGS):
            finished.append(results.read(outcome, may_skip))
            print(finished[-1], *finished[-1].notes, sep='\n')
        if finished[0].has_failed:
            break

    print(*re.findall('^toolchains: .*', finished[0].outcome.output, re.M), sep='\n')
    _report(title, finished, time.monotonic() - started)
    return finished


def _summary(record: Record) -> str:
    states = collections.Counter(map(record.state, PARTS))
    return (f'parts of the release tests for {record.head[:8]}: ' +
            '; '.join(f'{count} {state}' for state, count in sorted(states.items())))


def _release(options: argparse.Namespace) -> int:
    with contextlib.nullcontext() if options.list else _locked():
        record, started = Record(ROOT, options.candidate), time.monotonic()
        parts = options.release or record.due(PARTS)
        if options.list:
            return _list(parts)
        record.require_unchanged()

        has_failed = False
        for part in parts:
            print(f'\n== part {part}')
            part_started = time.monotonic()
            finished = _run(part, [part], may_skip=False)
            record.add(part, finished, time.monotonic() - part_started)
            has_failed |= not record.entries[part].passed
            if options.minutes and time.monotonic() - started >= 60 * options.minutes:
                break

    print(f'\n{_summary(record)}')
    if parts:
        print(f'Commit {FILE} to keep these results.')
    return int(has_failed)


def main() -> int:
    options = parse()
    if options.parts:
        print(*PARTS, sep='\n')
        return 0
    if options.status:
        record = Record(ROOT, options.candidate)
        print(*map(record.describe, PARTS), record.describe_passes(PARTS), _summary(record),
              sep='\n')
        return int(bool(record.due(PARTS)))
    if options.release is not None:
        return _release(options)

    names = options.only or TIERS[options.tier]
    if options.list:
        return _list(names)
    if options.tier == 'gate':
        print(f'{_summary(Record(ROOT))} (see scripts/test --status)')
    with _locked():
        finished = _run(options.tier, names, may_skip=not os.environ.get('CI'))
    return int(any(result.has_failed for result in finished))


if __name__ == '__main__':
    for each in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(each, lambda number, _: sys.exit(128 + number))
    try:
        sys.exit(main())
    except RecordError as error:
        sys.exit(f'scripts/test: {error}')
