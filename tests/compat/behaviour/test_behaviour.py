"""The same definitions, rules and failures have the same results in two releases."""

import pytest
from behaviour import changes
from behaviour.comparison import Change, compare
from behaviour.observe import observe
from databases import MariaDB
from releases import LAST


def _observe_both(test, *builds):
    database = MariaDB(test)
    return [observe(test, programs, database) for programs in builds]


def _assert_none(problems):
    lines = [f'{scenario}, {aspect}: {text}' for (scenario, aspect), text in problems.items()]
    assert not lines, '\n'.join(['see tests/compat/behaviour/README.md', *lines])


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_only_accepted_results_have_changed(test, today, release):
    old, new = _observe_both(test, release.programs(), today)
    _assert_none(compare(old, new, changes.ACCEPTED))


@pytest.mark.parametrize(('found', 'accepted', 'is_problem'), [
    ('old', [], False),
    ('new', [], True),
    ('new', ['new'], False),
    ('other', ['new'], True),
    ('old', ['new'], True),
    ('old', ['old'], True),
    ('old', ['new', 'old'], False),
])
def test_check_detects_unlisted_and_outdated_changes(found, accepted, is_problem):
    listed = [Change('It was wrong.', {'a.b.c': {'ending': value}}) for value in accepted]
    problems = compare({'a.b.c': {'ending': 'old'}}, {'a.b.c': {'ending': found}}, listed)
    assert bool(problems) == is_problem
