"""The same definitions, rules and failures have the same results in two releases."""

import pytest
from behaviour import changes
from behaviour.comparison import Change, compare
from behaviour.observe import observe
from databases import MariaDB
from releases import WITH_SERVE


def _observe_both(test, *builds):
    database = MariaDB(test)
    return [observe(test, programs, database) for programs in builds]


def _assert_none(problems):
    lines = [f'{scenario}, {aspect}: {text}' for (scenario, aspect), text in problems.items()]
    assert not lines, '\n'.join(['see tests/compat/behaviour/README.md', *lines])


@pytest.mark.parametrize('release', WITH_SERVE, ids=str)
def test_only_accepted_results_have_changed(test, today, release):
    old, new = _observe_both(test, release.programs(), today)
    _assert_none(compare(old, new, changes.since(release)))


@pytest.mark.parametrize(('release', 'successor'), [WITH_SERVE[:2]], ids=str)
def test_check_detects_the_eight_breaks_of_0_5(test, release, successor):
    old, new = _observe_both(test, release.programs(), successor.programs())
    _assert_none(compare(old, new, changes.IN_0_5))

    corrections = [change for change in changes.IN_0_5 if not change.breaks]
    assert compare(old, new, corrections).keys() >= {
        ('burst.plain.60', 'begun'),
        ('script.catch.3', 'retention'),
        ('hook.id-of-lines.equal', 'ending'),
        ('post.once-select.503', 'ending'),
        ('put.once.301', 'ending'),
        ('post.retry.garbled', 'ending'),
        ('script.safe-once-saga.3', 'ending'),
        ('sql-mixed.plain.ok', 'ending'),
    }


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
