"""Install what is missing, build, and run the tests. The verdict depends on the source alone.

Without an option, run the unit tests and the simulator, and test every program, every SDK and the
console with real processes, all on one C build.
"""
import argparse
import fcntl
import signal
import sys
import textwrap
import time
from collections.abc import Iterable

import changes
import jobs
import results
from jobs import ROOT, Job, Lane
from tiers import JOBS, STAGES, TIERS

LOGS = ROOT / 'build' / 'test-log'
EPILOG = """
A job that fails stops only the jobs that need it. A job also fails if it has fewer cases than
tests/minimum lists; a case that cannot run here is reported as skipped, and counts. build/test-log
has the output of each job, and the time of each job and case. scripts/hunt uses fresh seeds.
"""


def _table(title: str, groups: dict[str, tuple[str, ...]]) -> str:
    rows = (textwrap.fill(f'  {name:13}{" ".join(names)}', 100, subsequent_indent=15 * ' ',
                          break_on_hyphens=False) for name, names in groups.items())
    return '\n'.join((title, *rows, ''))


def _parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        'scripts/test', description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog=_table('jobs of each tier:', TIERS) + _table('\njobs of each stage:', STAGES) +
        EPILOG, allow_abbrev=False)
    choice = parser.add_mutually_exclusive_group()
    for tier, text in (
            ('thorough', 'run what the default leaves out: the other cases, linters, sanitizers, '
                         'mutants, more seeds, old releases, the release build and its budget'),
            ('quick', 'run the linters, the unit tests, some seeds and a few process cases'),
            ('integration', 'run the cases that need root, large downloads or minutes of set-up')):
        choice.add_argument(f'--{tier}', dest='tier', action='store_const', const=tier, help=text)
    choice.add_argument('--changed', nargs='?', const='', metavar='COMMIT',
                        help='run the tests that the change since COMMIT can affect, and its '
                             'linters (default: where this branch left the main branch)')
    choice.add_argument('--only', nargs='+', metavar='NAME', help='run these stages or jobs')
    parser.add_argument('--list', action='store_true', help='print the commands, and run none')
    for option in {'--seeds', '--fuzz-seconds', '--mutant-seeds'}.intersection(sys.argv):
        parser.error(f'{option}: longer searches belong to scripts/hunt')
    options = parser.parse_args()
    for name in options.only or ():
        if name not in STAGES | JOBS:
            parser.error(f"unknown stage '{name}'; --help lists the stages and jobs")
    if options.changed is not None:
        try:
            options.base, options.paths = changes.since(options.changed)
        except ValueError as error:
            parser.error(str(error))
    options.tier = options.tier or ('only' if options.only else
                                    'features' if options.changed is None else 'changed')
    return options


def _choose(options: argparse.Namespace) -> list[Job]:
    if options.tier == 'changed':
        changes.configure()
        return jobs.with_needs(changes.select(options.paths, changes.read_users()), JOBS)
    names = TIERS.get(options.tier) or [name for stage in options.only
                                        for name in STAGES.get(stage, (stage,))]
    return jobs.with_needs((JOBS[name] for name in names), JOBS)


def _install(tier: str) -> Job:
    option = '--features' if tier == 'features' else '--tests'
    return Job('install', Lane.SERIAL, f'scripts/install {option}', needs_terminal=True)


def read_minimum() -> dict[str, int]:
    lines = (ROOT / 'tests' / 'minimum').read_text().splitlines()
    rows = (line.split() for line in lines if line and not line.startswith('#'))
    return {name: int(count) for name, count in rows}


def _run(chosen: Iterable[Job]) -> list[results.Result]:
    finished, minimum = [], read_minimum()
    for outcome in jobs.run(chosen, LOGS):
        finished.append(results.read(outcome, minimum))
        print(finished[-1], *finished[-1].notes, sep='\n')
    return finished


def _report(tier: str, finished: list[results.Result], seconds: float) -> None:
    cpu_seconds = sum(result.outcome.cpu_seconds for result in finished)
    summary = [*map(str, finished), f'{"total":28}{seconds:5.0f} s{cpu_seconds:6.0f} s CPU']
    cases, record = results.slowest(finished), LOGS / f'times-{tier}'
    record.write_text('\n'.join((*summary, '', *cases, '')))
    if cases:
        print(f'\n== slowest cases; all are in {record.relative_to(ROOT)}', *cases[:10], sep='\n')
    print('\n== jobs', *summary, results.totals(finished), sep='\n')


def main() -> int:
    options, started = _parse(), time.monotonic()
    if options.tier == 'changed':
        print(f'files changed since {options.base}: {len(options.paths)}')
        if not options.paths:
            print('no test ran; to test committed work, name the commit before it')
            return 0
    if options.list:
        print(*(f'{job.name}: {job.line}' for job in _choose(options)), sep='\n')
        return 0
    LOGS.mkdir(parents=True, exist_ok=True)
    with (LOGS / 'lock').open('w') as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit('scripts/test is already running in this checkout; wait until it finishes')
        finished = _run([_install(options.tier)])
        if not finished[0].failed:
            finished += _run(_choose(options))
        _report(options.tier, finished, time.monotonic() - started)
    return int(any(result.failed for result in finished))


if __name__ == '__main__':
    for each in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(each, lambda number, _: sys.exit(128 + number))
    sys.exit(main())
