"""Every pair of features works in every SDK, by the books of the services."""
import itertools
import random

import pytest

from combinations import cases, report, sandboxes
from combinations.features import FEATURES
from conformance.peers import LANGUAGES

GATE_CASES = 140
PARTS = 8
RANDOM_CASES = 200


@pytest.fixture
def check(request, tmp_path):
    def check(chosen):
        played = {language: sandboxes.play(language, chosen, request.config.option.build, tmp_path)
                  for language in LANGUAGES}
        assert all(played.values())
        if findings := report.findings(played):
            pytest.fail('\n\n'.join([f'{len(findings)} of {len(chosen)} cases are wrong',
                                     *findings[:10]]), pytrace=False)
    return check


def test_a_share_of_the_pairs(request, check):
    """Takes the combinations in turn, so that each has a case."""
    generator = random.Random(request.config.option.seed)
    groups = {}
    for names in cases.PAIRS + cases.TRIPLES:
        groups.setdefault(tuple(sorted(names)), []).extend(cases.cases([names]))
    for group in groups.values():
        generator.shuffle(group)
    in_turn = itertools.chain.from_iterable(itertools.zip_longest(*groups.values()))
    check(list(dict.fromkeys(filter(None, in_turn)))[:GATE_CASES])


@pytest.mark.slow
@pytest.mark.parametrize('part', range(PARTS))
def test_all_pairs(check, part):
    check(cases.cases(cases.PAIRS + cases.TRIPLES)[part::PARTS])


@pytest.mark.slow
def test_random_triples(request, check):
    """`scripts/hunt combinations` runs this with other seeds."""
    generator = random.Random(request.config.option.seed)
    chosen = {}
    while len(chosen) < RANDOM_CASES:
        if found := cases.cases([tuple(generator.choices(list(FEATURES), k=3))]):
            chosen[generator.choice(found)] = None
    check(list(chosen))
