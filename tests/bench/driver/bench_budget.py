"""Count the instructions, allocations, bytes and calls of a step, without a clock.

Three nodes and a client run in one process under callgrind."""

import argparse
import difflib
import os
import re
from pathlib import Path

from harness import PROGRAMS, ROOT, BenchError, build, require, run, work_directory
from options import add_number, add_shared, given

LIMITS = ROOT / 'tests' / 'bench' / 'budget' / 'budget_limits.txt'
LIMITS_HEADER = """\
# What a step may cost: name, limit per step. Measured by
# scripts/bench budget --write-limits, which adds some slack:
# 8 percent and 100 to instructions (compilers, processors), 3 percent and 0.02
# to what is counted.
"""
# The C library's plainest routines, so that counts agree between processors. Valgrind counts each
# byte of `rep movsb` as an instruction.
TUNABLES = 'glibc.cpu.hwcaps=-AVX2,-AVX_Fast_Unaligned_Load,-ERMS,-SSSE3,-SSE4_1,-SSE4_2'
LENGTH_OF_RUN = re.compile(r'^(steps|workflows|rounds)$|\.calls$|\.flushes$')
ACTOR_LINE = re.compile(r'^ *([\d,]+) (?!.*=>).*actor\.c:budget_(\w+)', re.MULTILINE)

# The second load that has limits, and those of its figures that depend on the payload.
DOCUMENT_LOAD: list[object] = ['--document', '--payload', 10_000, '--workflows', 200]
DOCUMENT_FIGURES = (
    'rows',
    'entry_bytes',
    'leader.log_bytes',
    'leader.peer_bytes',
    'leader.turn.instructions',
    'leader.store.instructions',
    'client.instructions',
)

NODES = ('leader', 'follower1', 'follower2')
DETAILS = {
    'turn': '{peer_bytes:.0f} bytes in {peer_frames:.3f} frames to peers, '
    '{client_bytes:.0f} in {client_frames:.3f} to the client',
    'log': '{log_bytes:.0f} bytes, {disk_writes:.3f} writes, {disk_syncs:.3f} syncs',
    'spare': '',
    'store': '{flushed_rows:.2f} rows, {store_lmdb_puts:.2f} LMDB puts, '
    '{store_lmdb_deletes:.2f} deletes, {store_lmdb_gets:.2f} gets',
    'read': '',
}
CLIENT_DETAIL = '{client_bytes:.0f} bytes in {client_frames:.3f} frames'

Counts = dict[str, str]  # numbers as they were printed


def parse(text: str) -> Counts:
    pairs = (line.split() for line in text.splitlines() if line and not line.startswith('#'))
    return {name: value for name, value in pairs}


def instructions(counts: Counts, annotated: str) -> Counts:
    """Returns each actor's instructions per step, from the output of callgrind_annotate."""
    totals = {name.removesuffix('.calls'): 0 for name in counts if name.endswith('.calls')}
    for number, function in ACTOR_LINE.findall(annotated):
        actor = re.sub('^follower_', 'follower', function).removesuffix('_step')
        totals[actor.replace('_', '.', 1)] = int(number.replace(',', ''))
    steps = float(counts['steps'])
    return {f'{actor}.instructions': f'{totals[actor] / steps:.1f}' for actor in sorted(totals)}


def describe(counts: Counts) -> str:
    value = {name: float(text) for name, text in counts.items()}

    def row(title: str, actors: list[str], detail: str = '') -> str:
        prefix = actors[0].partition('.')[0] + '.'
        own = {n.removeprefix(prefix).replace('.', '_'): value[n] for n in value}
        executed = sum(value[f'{actor}.instructions'] for actor in actors)
        allocated = sum(value[f'{actor}.allocations'] for actor in actors)
        return f'{title:<18} {executed:12.0f} {allocated:12.2f}   {detail.format(**own)}'.rstrip()

    summary = '{steps:.0f} steps: {entries:.2f} entries, {rows:.2f} rows, {entry_bytes:.0f} bytes'
    lines = [summary.format(**value) + ' of entries a step', '']
    lines.append(f'{"":<18} {"instructions":>12} {"allocations":>12}   (per step)')
    for node in NODES:
        lines += [row(f'{node} {work}', [f'{node}.{work}'], DETAILS[work]) for work in DETAILS]
        lines += [row(node, [f'{node}.{work}' for work in DETAILS]), '']
    lines.append(row('all servers', [f'{node}.{work}' for node in NODES for work in DETAILS]))
    lines.append(row('client', ['client'], CLIENT_DETAIL))
    return '\n'.join(lines)


def costs(counts: Counts) -> dict[str, float]:
    return {name: float(text) for name, text in counts.items() if not LENGTH_OF_RUN.search(name)}


def violations(measured: dict[str, float], limits: Counts) -> list[str]:
    found = [f'{name} has a limit and is not measured' for name in limits if name not in measured]
    for name, cost in measured.items():
        if name not in limits:
            found.append(f'{name} has no limit (measured: {cost})')
        elif cost > float(limits[name]):
            found.append(f'{name} is {cost} a step; its limit is {limits[name]}')
    return found


def measure(words: list[object], profile: Path | None, twice: bool) -> Counts:
    with work_directory() as directory:
        profile = profile or directory / 'profile'
        output = run(
            *('valgrind', '--tool=callgrind', '--toggle-collect=budget_measured*'),
            *(f'--callgrind-out-file={profile}', PROGRAMS / 'budget', *words),
            environment={**os.environ, 'GLIBC_TUNABLES': TUNABLES},
        )
        annotated = run('callgrind_annotate', '--inclusive=yes', '--threshold=100', profile)
    # Without callgrind the program is thirty times faster, so equal counts do not depend on time.
    again = run(PROGRAMS / 'budget', *words) if twice else output
    if difference := list(difflib.unified_diff(output.splitlines(), again.splitlines(), n=0)):
        raise BenchError('\n'.join(['two runs counted differently', *difference]))
    counts = parse(output)
    return counts | instructions(counts, annotated)


def check(counts: Counts) -> None:
    if found := violations(costs(counts), parse(LIMITS.read_text())):
        remedy = 'If that is intended, run scripts/bench budget --write-limits and commit the file'
        raise BenchError('\n'.join([f'a step costs more than {LIMITS} allows', *found, remedy]))
    print(f'a step is within its budget: {len(costs(counts))} figures')


def write_limits(counts: Counts) -> None:
    lines = [
        f'{name} {cost * 1.08 + 100:.0f}\n'
        if name.endswith('instructions')
        else f'{name} {cost * 1.03 + 0.02:.4f}\n'
        for name, cost in costs(counts).items()
    ]
    LIMITS.write_text(LIMITS_HEADER + ''.join(lines))


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, concurrency=None, payload=None)
    add_number(parser, 'workflows', None, 'workflows to count')
    add_number(parser, 'running', None, 'concurrency limit on each step type (default: none)')
    parser.add_argument('--document', action='store_true', help='send an order, not one string')
    parser.add_argument('--profile', type=Path, metavar='FILE', help="keep callgrind's output")
    form = parser.add_mutually_exclusive_group()
    form.add_argument('--json', action='store_true', help='print the figures as JSON')
    form.add_argument('--plain', action='store_true', help='print a name and a value per line')
    form.add_argument('--check', action='store_true', help=f'compare with {LIMITS.name}')
    form.add_argument('--write-limits', action='store_true', help=f'rewrite {LIMITS.name}')


def main(options: argparse.Namespace) -> None:
    if options.document and (options.check or options.write_limits):
        raise BenchError('--check and --write-limits include a document; omit --document')
    require('valgrind', 'scripts/install --tests')
    build('budget')
    words = given(options, 'concurrency', 'payload', 'workflows', 'running', 'document')
    counts = measure(words, options.profile, twice=options.check)
    if options.check or options.write_limits:
        document = measure(DOCUMENT_LOAD, None, twice=options.check)
        counts |= {f'document.{name}': document[name] for name in DOCUMENT_FIGURES}
    if options.check:
        check(counts)
    elif options.write_limits:
        write_limits(counts)
    elif options.json:
        print('{\n' + ',\n'.join(f'  "{name}": {text}' for name, text in counts.items()) + '\n}')
    elif options.plain:
        print('\n'.join(f'{name} {text}' for name, text in counts.items()))
    else:
        print(describe(counts))
