"""The options that benchmarks share."""

import argparse

HELP = {
    'concurrency': 'open workflows, or requests in flight',
    'nodes': 'nodes of the cluster',
    'payload': 'bytes of each step, record or value',
    'runs': 'runs, each on new servers; figures are their medians',
    'seconds': 'length of each measurement',
    'workers': 'workers, each on its own connection',
}


def count(text: str) -> int:
    """Parses a whole number that may be zero."""
    if not (text.isascii() and text.isdigit()):
        raise argparse.ArgumentTypeError(f"'{text}' is not a whole number")
    return int(text)


def positive(text: str) -> int:
    if count(text) == 0:
        raise argparse.ArgumentTypeError('must be at least 1')
    return int(text)


def add_number(
    parser: argparse.ArgumentParser, name: str, default: int | None, text: str, zero: bool = False
) -> None:
    """Adds --NAME. Without a default, the measuring program chooses one."""
    text += '' if default is None else f' (default: {default})'
    kind = count if zero else positive
    parser.add_argument(f'--{name}', type=kind, default=default, metavar='N', help=text)


def add_shared(parser: argparse.ArgumentParser, **defaults: int | None) -> None:
    """Adds the options in HELP that are named."""
    for name, default in defaults.items():
        add_number(parser, name, default, HELP[name], zero=name == 'payload')


def add_json(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('--json', action='store_true', help='print the figures as JSON')


def add_release(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        '--release', action='store_true', help='also measure the servers of the last release'
    )


def given(options: argparse.Namespace, *names: str) -> list[object]:
    """Returns the named options as arguments of a measuring program."""
    words: list[object] = []
    for name in names:
        value = getattr(options, name)
        if value is True:
            words.append(f'--{name}')
        elif value is not None and value is not False:
            words += [f'--{name}', value]
    return words
