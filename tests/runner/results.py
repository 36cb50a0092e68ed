"""Reads the cases, their times and their failures from the output of a job."""
import collections
import dataclasses
import re
from collections.abc import Mapping, Sequence

from jobs import Outcome

# Each match is one case, or as many as its group says. Skipped cases count.
CASES = (
    r'^\[gw\d+\] .* (?:PASSED|SKIPPED) |^\S+::.* (?:PASSED|SKIPPED) .*%\]$',  # pytest
    r'\[       OK \]|^test_\w+: skipped: ',  # cmocka
    r'^runs +(\d+)',  # the simulator
    r'^mutant \S+: killed by seed',
    r'a step is within its budget.* (\d+) \S+$',
    r'^--- PASS',  # Go
    r'Tests run: (\d+), .* -- in ',  # Maven
    r'^ +(?:Tests +)?(\d+) passed \(',  # Vitest and Playwright
    r': 0 against the style$|files, clean$',
)
SKIPPED = r'^\[gw\d+\] .* SKIPPED |^\S+::.* SKIPPED .*%\]$|^\d+: test_\w+: skipped: '
SKIP_REASONS = r'^(?:\d+: )?(SKIPPED .*|test_\w+: skipped: .*)'
CTEST = r'^ *\d+/\d+ Test +#(\d+): (\S+) \.*\W*(.*?) +([\d.]+) sec$'
PYTEST_COST = r'^cost: ([\d.]+) s, ([\d.]+) s CPU, (.*)'
PYTEST_FAILED = r'^(?:FAILED|ERROR) \S+\.py'
PLAYWRIGHT = r'^ +✓ +\d+ \[tests\] › (.*) \(([\d.]+)([sm])\)$'


@dataclasses.dataclass(frozen=True, order=True)
class Cost:
    seconds: float
    name: str
    cpu_seconds: float | None = dataclasses.field(default=None, compare=False)

    def __str__(self) -> str:
        cpu = '' if self.cpu_seconds is None else f'{self.cpu_seconds:.1f} s CPU'
        return f'{self.seconds:7.1f} s {cpu:>12}  {self.name}'


@dataclasses.dataclass
class Result:
    outcome: Outcome
    cases: int = 0
    skipped: int = 0
    failed: int = 0
    notes: list[str] = dataclasses.field(default_factory=list)
    costs: list[Cost] = dataclasses.field(default_factory=list)

    def __str__(self) -> str:
        outcome = self.outcome
        verdict = 'NOT RUN' if outcome.status is None else 'FAILED' if self.failed else 'passed'
        cases = f'{self.cases:6} cases' if self.cases else ''
        return (f'{outcome.job.name:20}{verdict:8}{outcome.seconds:5.0f} s'
                f'{outcome.cpu_seconds:6.0f} s CPU{cases}')


def _count(text: str) -> int:
    return sum(int(found[1]) if found.lastindex else 1
               for pattern in CASES for found in re.finditer(pattern, text, re.M))


def _read_ctest(result: Result, text: str) -> None:
    lines = collections.defaultdict(list)
    for number, line in re.findall(r'^(\d+): (.*)', text, re.M):
        lines[number].append(line)
    for number, name, verdict, seconds in re.findall(CTEST, text, re.M):
        result.costs.append(Cost(float(seconds), name))
        if verdict == 'Passed':
            result.cases += _count('\n'.join(lines[number])) or 1
        else:
            result.failed += 1
            problems = [line for line in lines[number][:-60] if re.search('FAILED|ERROR', line)]
            result.notes += [f'{name}: {verdict}', *problems[:30], *lines[number][-60:]]


def _read_others(result: Result, text: str) -> None:
    result.cases = _count(text)
    result.costs += [Cost(float(seconds), name, float(cpu))
                     for seconds, cpu, name in re.findall(PYTEST_COST, text, re.M)]
    result.costs += [Cost(float(time) * (60 if unit == 'm' else 1), name)
                     for name, time, unit in re.findall(PLAYWRIGHT, text, re.M)]
    failures = re.search(r'^=+ (ERRORS|FAILURES) =.*|^FAILED: .*', text, re.M | re.S)
    if failures and result.outcome.status != 0:
        result.failed = len(re.findall(PYTEST_FAILED, text, re.M)) or 1
        result.notes += [line for line in failures[0].splitlines() if not line.startswith('cost: ')]


def read(outcome: Outcome, minimum: Mapping[str, int]) -> Result:
    """A job fails by its exit status, or because it ran fewer cases than `minimum` lists."""
    text, job = outcome.output, outcome.job
    result = Result(outcome, skipped=len(re.findall(SKIPPED, text, re.M)),
                    notes=re.findall(SKIP_REASONS, text, re.M))
    (_read_ctest if text.startswith('Internal ctest') else _read_others)(result, text)
    if outcome.status != 0 and not result.failed:
        result.failed = 1
        result.notes += text.splitlines()[-100:]
    expected = minimum.get(job.name, result.cases)
    if not result.failed and not job.is_partial and result.cases != expected:
        result.failed = int(result.cases < expected)
        result.notes.append(f'tests/minimum lists {expected} cases; '
                            + ('some are missing' if result.failed else 'raise it'))
    return result


def slowest(results: Sequence[Result]) -> list[str]:
    costs = [(cost, result.outcome.job.name) for result in results for cost in result.costs]
    return [f'{cost} ({job})' for cost, job in sorted(costs, reverse=True)]


def totals(results: Sequence[Result]) -> str:
    skipped = sum(result.skipped for result in results)
    return (f'{sum(result.cases for result in results) - skipped} passed, '
            f'{sum(result.failed for result in results)} failed, {skipped} skipped')
