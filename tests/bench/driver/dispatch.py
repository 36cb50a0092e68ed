"""Measure pawl in a temporary directory, on free loopback ports.

The programs are built first, in the release preset or in the build directory PAWL_BUILD.
`scripts/bench BENCHMARK --help` lists the options of a benchmark."""

import argparse
import importlib
import resource
import signal
import sys
from pathlib import Path

from harness import BenchError


def make_parser() -> argparse.ArgumentParser:
    """Makes a command of each module bench_NAME, which has `add_options` and `main`."""
    layout = argparse.RawDescriptionHelpFormatter
    parser = argparse.ArgumentParser('scripts/bench', description=__doc__, formatter_class=layout)
    commands = parser.add_subparsers(metavar='BENCHMARK', required=True)
    for path in sorted(Path(__file__).parent.glob('bench_*.py')):
        module = importlib.import_module(path.stem)
        description = module.__doc__ or ''
        command = commands.add_parser(
            path.stem.removeprefix('bench_'),
            help=description.splitlines()[0].replace('%', '%%'),  # argparse formats it
            description=description,
            formatter_class=layout,
            allow_abbrev=False,
        )
        module.add_options(command)
        command.set_defaults(main=module.main)
    return parser


def main() -> None:
    options = make_parser().parse_args()
    # Unwind, so that the servers stop and their directories are removed.
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: sys.exit(130))
    _, descriptors_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (descriptors_max, descriptors_max))
    try:
        options.main(options)
    except BenchError as error:
        sys.exit(f'scripts/bench: {error}')


if __name__ == '__main__':
    main()
