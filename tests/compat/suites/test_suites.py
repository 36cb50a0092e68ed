"""The last release's own tests have the same results with today's SDKs and engine."""

import functools
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from releases import LAST, Programs, Release
from stored.sample import Kind, Sample
from suites.changes import CHANGES
from suites.hooks.public_cases import private_names
from suites.results import Change, Results, compare, file_pattern
from suites.runners import RUNNERS, Workspace

SUITES = {f'{runner.__name__}-{share}': functools.partial(runner, is_quick=share == 'quick')
          for runner in RUNNERS for share in ('quick', 'rest')}


def _record(suite: Callable[[Workspace], None], test: Any, release: Release) -> Results:
    space = Workspace(test, release, release.programs())
    suite(space)

    found = space.results()
    assert {result.partition(',')[0] for result in found.values()} == {'passed'}, space.output
    return found


SAMPLES = {name: Sample(Kind(f'suite-{name}', (LAST,), functools.partial(_record, suite), ()), LAST)
           for name, suite in SUITES.items()}
KINDS = [sample.kind for sample in SAMPLES.values()]


@pytest.mark.parametrize('name', [
    name if name.endswith('quick') else pytest.param(name, marks=pytest.mark.slow)
    for name in SUITES])
def test_only_accepted_results_have_changed(test: Any, today: Programs, name: str) -> None:
    space = Workspace(test, LAST, today)
    SUITES[name](space)

    if problems := compare(SAMPLES[name].unpack(test), space.results(), CHANGES):
        ending = space.output.read_text(errors='replace')[-6000:]
        pytest.fail('\n'.join([ending, 'see tests/compat/suites/README.md', *problems]), False)


def test_each_change_names_a_wrong_result_and_its_own_cases(test: Any) -> None:
    released = [case for sample in SAMPLES.values() for case in sample.unpack(test)]
    released += sorted({file_pattern(case) for case in released})
    named = [case for change in CHANGES for case in change.results]

    assert all(change.wrong_result and change.results for change in CHANGES)
    assert [case for case in named if (released.count(case), named.count(case)) != (1, 1)] == []


@pytest.mark.parametrize(('found', 'accepted', 'is_problem'), [
    ('passed', None, False),
    ('failed', None, True),
    (None, None, True),
    ('passed, 1 unsettled', None, True),
    ('failed', 'failed', False),
    ('failed, 1 unsettled', 'failed', True),
    ('passed', 'failed', True),
    ('passed', 'passed', True),
])
def test_check_detects_unlisted_and_outdated_changes(
        found: str | None, accepted: str | None, is_problem: bool) -> None:
    changes = [Change('It was wrong.', {'case': accepted})] if accepted else []
    problems = compare({'case': 'passed'}, {'case': found} if found else {}, changes)
    assert bool(problems) == is_problem


def test_a_change_of_a_file_covers_only_that_file_and_result() -> None:
    old = {'gone::a': 'passed', 'gone::b': 'passed', 'kept::c': 'passed'}
    changes = [Change('It was wrong.', {'gone::*': 'not run'})]
    assert compare(old, {'kept::c': 'passed'}, changes) == []
    assert len(compare(old, {'gone::b': 'failed'}, changes)) == 2


def test_check_detects_indirect_uses_of_private_names(tmp_path: Path) -> None:
    (tmp_path / 'cases.py').write_text('\n'.join([
        'from pawl._held import Job', 'def by_fixture(job): pass', 'def job(): return Job()',
        'def by_text(): patch("pawl._held.LIMIT")', 'def by_attribute(): client._open()',
        'def public(): client.start()']))
    assert private_names(tmp_path / 'cases.py') == {
        'Job', 'job', 'by_fixture', 'by_text', 'by_attribute'}
