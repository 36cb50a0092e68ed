"""Judges a job by its exit status and by the JUnit files that it wrote."""
import dataclasses
import enum
import re
from collections.abc import Sequence
from xml.etree import ElementTree

from jobs import Outcome

# cmocka (under CTest) and Go report a skipped case only in their output.
SKIP_LINE = re.compile(r'^(?:\d+: \[  SKIPPED \]| *--- SKIP:) ([A-Za-z_]\S*)(?: \([\d.]+s\))?$',
                       re.M)
TAIL_LINES = 100


class Verdict(enum.Enum):
    PASSED = 'passed'
    FAILED = 'failed'
    SKIPPED = 'skipped'


@dataclasses.dataclass(frozen=True)
class Case:
    name: str
    verdict: Verdict
    detail: str = ''  # the failure, or the reason to skip
    seconds: float = 0
    cpu_seconds: float | None = None


@dataclasses.dataclass(frozen=True)
class Result:
    outcome: Outcome
    cases: Sequence[Case]

    def having(self, verdict: Verdict) -> list[Case]:
        return [case for case in self.cases if case.verdict is verdict]

    @property
    def has_failed(self) -> bool:
        return bool(self.having(Verdict.FAILED))

    @property
    def notes(self) -> list[str]:
        return [f'{case.verdict.name} {case.name}: {case.detail}'.removesuffix(': ')
                for case in self.cases if case.verdict is not Verdict.PASSED]

    def __str__(self) -> str:
        outcome = self.outcome
        verdict = 'NOT RUN' if outcome.status is None else 'FAILED' if self.has_failed else 'passed'
        cases = f'{len(self.cases):6} cases' if outcome.reports else ''
        return (f'{outcome.job.name:20}{verdict:8}{outcome.seconds:5.0f} s'
                f'{outcome.cpu_seconds:6.0f} s CPU{cases}')


def _tail(text: str) -> str:
    return ''.join(f'\n{line}' for line in text.splitlines()[-TAIL_LINES:])


def _case(element: ElementTree.Element) -> Case:
    group, name = element.get('classname', ''), element.get('name', '')
    failures = [*element.iter('failure'), *element.iter('error')]
    skip = element.find('skipped')
    cpu = element.find('properties/property[@name="cpu_seconds"]')

    verdict, detail = Verdict.PASSED, ''
    if failures:
        verdict = Verdict.FAILED
        detail = ''.join(f'\n{each.text or each.get("message", "")}' for each in failures)
        detail += _tail(element.findtext('system-out', ''))
    elif skip is not None:
        verdict, detail = Verdict.SKIPPED, skip.get('message', '')

    return Case(name if group in ('', name) else f'{group}::{name}', verdict, detail,
                float(element.get('time', 0)), None if cpu is None else float(cpu.attrib['value']))


def _cases(report: bytes) -> list[Case]:
    try:
        return [_case(element) for element in ElementTree.fromstring(report).iter('testcase')]
    except ElementTree.ParseError as error:
        return [Case('JUnit file', Verdict.FAILED, str(error))]


def read(outcome: Outcome, may_skip: bool) -> Result:
    """Unless `may_skip`, a case fails that is skipped for a reason that its job does not expect."""
    job = outcome.job
    cases = [case for report in outcome.reports for case in _cases(report)]
    skipped = set(SKIP_LINE.findall(outcome.output))  # cmocka repeats them in its summary
    cases += [Case(name, Verdict.SKIPPED) for name in sorted(skipped)]

    if outcome.status != 0 and not Result(outcome, cases).has_failed:
        cases.append(Case(job.name, Verdict.FAILED, _tail(outcome.output)))
    elif job.suite is not None and not cases:
        cases.append(Case(job.name, Verdict.FAILED, 'no case ran'))

    for index, case in enumerate(cases):
        if case.verdict is Verdict.SKIPPED and not may_skip and case.detail != job.expected_skip:
            cases[index] = Case(case.name, Verdict.FAILED, f'unexpected skip: {case.detail}')
    return Result(outcome, cases)


def slowest(results: Sequence[Result]) -> list[str]:
    cases = [(case, result.outcome.job.name) for result in results for case in result.cases]
    lines = []
    for case, job in sorted(cases, key=lambda pair: -pair[0].seconds):
        cpu = '' if case.cpu_seconds is None else f'{case.cpu_seconds:.1f} s CPU'
        lines.append(f'{case.seconds:7.1f} s {cpu:>12}  {case.name} ({job})')
    return lines


def totals(results: Sequence[Result]) -> str:
    return ', '.join(f'{sum(len(result.having(verdict)) for result in results)} {verdict.value}'
                     for verdict in Verdict)
