"""The command line of scripts/test."""
import argparse
import subprocess
import sys
import textwrap

from jobs import ROOT
from record import FILE
from tiers import JOBS, PARTS, TIERS

DESCRIPTION = """\
Install what is missing, build, and run the tests. The verdict depends on the source alone.

Without an option, run the unit tests and the simulator, and test every program, every SDK and the
console with real processes, all on one C build.
"""
EPILOG = """
A job that fails stops only the jobs that need it. A case that cannot run here is reported as
skipped; with --release, or if the variable CI is set, it fails instead. build/test-log has the
output of each job, and the time of each job and case. scripts/hunt uses fresh seeds.
"""
TIER_HELP = {
    'gate': 'run what every change must pass after the default: linters, type checkers, the other '
            'cases that are not slow, compatibility, and quick tests with sanitizers',
    'quick': 'run the linters, the unit tests, some seeds and a few process cases',
    'thorough': 'run --gate, and the release tests that need no large downloads',
    'integration': 'run the release tests that need root, large downloads or minutes of set-up',
}


def _table(title: str, groups: dict[str, tuple[str, ...]]) -> str:
    rows = (textwrap.fill(f'  {name:13}{" ".join(names)}', 100, subsequent_indent=15 * ' ',
                          break_on_hyphens=False) for name, names in groups.items())
    return '\n'.join((title, *rows, ''))


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        'scripts/test', description=DESCRIPTION, allow_abbrev=False,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog=_table('jobs of each tier:', TIERS) + EPILOG)

    choice = parser.add_mutually_exclusive_group()
    for tier, text in TIER_HELP.items():
        choice.add_argument(f'--{tier}', dest='tier', action='store_const', const=tier, help=text)
    choice.add_argument('--only', nargs='+', metavar='NAME',
                        help='run these jobs or parts, and record nothing')
    choice.add_argument('--release', nargs='*', metavar='PART',
                        help='run these parts of the release tests (default: those that have '
                             f'failed or are outdated), and record each result in {FILE}')
    choice.add_argument('--status', action='store_true',
                        help='print the result of each part, and fail unless all have passed')
    choice.add_argument('--parts', action='store_true', help='print the names of the parts')

    parser.add_argument('--minutes', type=float, metavar='M',
                        help='with --release, start no further part after M minutes')
    parser.add_argument('--candidate', metavar='COMMIT',
                        help='with --release or --status, accept the results of COMMIT and of '
                             'later commits, whatever has changed since')
    parser.add_argument('--list', action='store_true', help='print the commands, and run none')
    return parser


def _is_commit(name: str) -> bool:
    return subprocess.run(['git', 'cat-file', '-e', f'{name}^{{commit}}'], cwd=ROOT,
                          capture_output=True, check=False).returncode == 0


def parse() -> argparse.Namespace:
    parser = _parser()
    for option in {'--seeds', '--fuzz-seconds', '--mutant-seeds'}.intersection(sys.argv):
        parser.error(f'{option}: longer searches belong to scripts/hunt')
    options = parser.parse_args()

    for name in options.only or ():
        if name not in (*PARTS, *JOBS):
            parser.error(f"unknown job '{name}'; --help lists the jobs")
    for name in options.release or ():
        if name not in PARTS:
            parser.error(f"unknown part '{name}'; --parts lists them")
    if options.candidate and not _is_commit(options.candidate):
        parser.error(f"'{options.candidate}' is not a commit of this checkout")
    if options.minutes is not None and (options.release is None or not options.minutes > 0):
        parser.error('--minutes needs --release and a positive number')
    if options.candidate and options.release is None and not options.status:
        parser.error('--candidate needs --release or --status')

    options.tier = options.tier or ('only' if options.only else 'features')
    return options
