"""pawl dev --chaos catches mistakes that the same test passes without it."""
import pathlib

import pytest

from cluster import ROOT

MISTAKES = ('ignored-key', 'key-from-clock', 'key-from-attempt', 'repeated-refund', 'global')
SHOP = [f'{ROOT}/build/tools/venv/bin/python', pathlib.Path(__file__).with_name('shop.py')]


@pytest.fixture(autouse=True)
def environment(test):
    test.environment.update(PYTHONPATH=f'{ROOT}/sdk/python/src', TMPDIR=test.directory)


def check_verdict(test, mistake, *options):
    outcome = test.pawl('-o', 'json', 'dev', '--chaos', *options, '--', *SHOP, mistake,
                        deadline_s=400)
    expected = {'none': (0, []), 'global': (1, ['stuck'])}.get(mistake, (3, ['command']))
    assert (outcome.code, outcome.json['failures']) == expected, outcome


@pytest.mark.parametrize(('mistake', 'faults'), [
    ('none', 'default'), ('global', 'replay'), ('key-from-clock', 'repeat')])
def test_a_function(test, mistake, faults):
    check_verdict(test, mistake, '--faults', faults, '--seed', test.seed)


@pytest.mark.slow
@pytest.mark.parametrize('mistake', MISTAKES)
def test_it_passes_without_chaos(test, mistake):
    outcome = test.pawl_ok('dev', '--', 'sh', '-c', '"$@" && pawl wf count status = completed',
                           'sh', *SHOP, mistake)
    assert outcome.out == '2\n'


@pytest.mark.slow
@pytest.mark.parametrize('mistake', MISTAKES)
@pytest.mark.parametrize('seed', range(1, 21))
def test_it_is_caught(test, mistake, seed):
    check_verdict(test, mistake, '--seed', seed)
