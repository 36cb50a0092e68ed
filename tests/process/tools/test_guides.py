"""A reader who saves the files of a guide and types its commands sees what the guide shows."""
import pytest

from cluster import Failed
from reader import Reader, read

GUIDES = ('definitions', 'workers', 'starting', 'signals', 'errors', 'schedules', 'testing')
TESTED_ELSEWHERE = {
    'definitions': ('Pass data to a later task',),  # tests/workflow/shape/examples_test.py
    'testing': ('Chaos tests', 'CI/CD'),  # test_starter_seeds.py and test_pipeline.py
}


@pytest.mark.parametrize('guide', GUIDES)
def test_the_guide_works(test, guide):
    Reader(test).follow(read(guide, without=TESTED_ELSEWHERE.get(guide, ())))


def test_the_guide_does_not_swallow_a_finished_id_without_the_reuse_policy(test):
    with pytest.raises(Failed, match='has already finished'):
        Reader(test).follow(read('starting').replace(', on_reuse="reject"', ''))
