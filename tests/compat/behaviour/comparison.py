"""Compares what two releases did, given the changes that are accepted between them."""

import itertools
from dataclasses import dataclass


@dataclass(frozen=True)
class Change:
    """`results` maps a pattern such as 'put,delete.once.301,302' to the new value of each aspect
    that differs. In a value, METHOD and FAULT stand for those of the scenario."""

    wrong_result: str  # of the release before, which the change corrects
    results: dict[str, dict[str, str | None]]
    breaks: str = ''  # the correct programs that it affects too

    def expand(self):
        for pattern, aspects in self.results.items():
            for parts in itertools.product(*(part.split(',') for part in pattern.split('.'))):
                step, _, fault = parts
                for aspect, value in aspects.items():
                    yield ('.'.join(parts), aspect), (
                        value and value.replace('METHOD', step.upper()).replace('FAULT', fault))


def compare(old, new, changes):
    """Returns a problem for each (scenario, aspect) that is not as `changes`, oldest first, say.
    An aspect that only the new release has is an added field, which breaks nothing."""
    expected = {(scenario, aspect): value for scenario, seen in old.items()
                for aspect, value in seen.items()}
    problems = {}

    for change in changes:
        for (scenario, aspect), value in change.expand():
            place = scenario, aspect
            if scenario not in old:
                problems[place] = 'a change names this scenario, which does not exist'
            elif place in expected and expected[place] == value:
                problems[place] = f'a change gives it {value!r}, which it had before'
            expected[place] = value

    for (scenario, aspect), value in expected.items():
        found = new.get(scenario, {}).get(aspect)
        if found != value:
            problems.setdefault((scenario, aspect), f'expected {value!r}, but found {found!r}')
    return problems
