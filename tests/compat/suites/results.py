"""Reads the result of each case of a suite, and compares it with the release's own.

A passed case is not enough, because most do not check what their runs leave to an operator. Every
runner therefore writes one log in the format of `go test -v`, to which hooks/pawl adds the journal
of each sandbox. The engine is deterministic, so a replay of that journal ends with the same runs,
which can then be read.
"""

import collections
import json
import re
import subprocess
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Results = dict[str, str]  # by case, such as 'passed' or 'passed, 2 unsettled'

LINE = re.compile(r'^ *(?:===|---) (RUN|JOURNAL|PASS|FAIL):? +(.*?)(?: \([\d.]+s\))?$', re.M)
FINISHED = {'completed', 'faulted', 'cancelled', 'terminated'}


@dataclass(frozen=True)
class Change:
    wrong_result: str  # of the release, which the change corrects
    results: Results  # the new ones; 'FILE::*' stands for every case of a file


def _finished_runs(pawl: Path, journal: Path) -> Iterator[Any]:
    """Yields the last run of each workflow that the sandbox has named. It includes the steps that
    its descendants list."""
    requests = [line for line in journal.read_bytes().split(b'\n')[:-1] if line]
    workflows = sorted(set(re.findall(rb'"workflowId": ?("(?:[^"\\]|\\.)*")', b''.join(requests))))
    reads = [b'{"request": "show", "workflowId": %s}' % workflow for workflow in workflows]

    responses = subprocess.check_output(
        [pawl, 'def', 'simulate'], input=b'\n'.join([*requests, *reads, b''])).splitlines()
    assert len(responses) == len(requests) + len(reads), journal
    for response in responses[len(requests):]:
        run = json.loads(response).get('answer')
        if run and run['status'] in FINISHED:
            yield run


def _left_behind(run: Any) -> collections.Counter[str]:
    owed = run.get('compensations', ()) if run['status'] == 'faulted' else ()
    listed, noted = run.get('unknownOutcomes', 0), run.get('noteCount', 0)
    return collections.Counter(unsettled=listed - noted, noted=noted, uncompensated=len(owed))


def read(log: Path, pawl: Path) -> Results:
    verdicts: Results = {}
    counts = collections.defaultdict(collections.Counter)
    repetitions: collections.Counter[str] = collections.Counter()
    cases, current = {}, None

    for event, text in LINE.findall(log.read_text(errors='replace')):
        if event == 'RUN':  # The rows of a table can share one name.
            repetitions[text] += 1
            cases[text] = current = f'{text} #{repetitions[text]}' if text in cases else text
            verdicts[current] = 'unfinished'
        elif event == 'JOURNAL':
            for run in _finished_runs(pawl, Path(text)):
                counts[current] += _left_behind(run)
        else:
            verdicts[cases[text]] = 'passed' if event == 'PASS' else 'failed'

    return {case: verdict + ''.join(f', {n} {kind}' for kind, n in sorted(counts[case].items()))
            for case, verdict in verdicts.items()}


def file_pattern(case: str) -> str:
    return f'{case.partition("::")[0]}::*'


def compare(old: Results, new: Results, changes: Iterable[Change]) -> list[str]:
    """Returns a line for each case of `old` whose result is not the accepted one."""
    accepted = {case: result for change in changes for case, result in change.results.items()}
    problems = []
    for case, released in old.items():
        key = case if case in accepted else file_pattern(case)
        found, expected = new.get(case, 'not run'), accepted.get(key, released)
        if found != expected:
            problems.append(f'{case!r}: {found!r},  # expected {expected!r}')
        elif accepted.get(key) == released:
            problems.append(f'{case!r} has the result of the release; delete its change')
    return problems
