"""Each SDK's worker charges at a bank that misbehaves and keeps its own books."""
import pytest

from drivers import LANGUAGES, Sdk
from effects import faults
from effects.scenario import Scenario
from gateway import use_gateway


@pytest.mark.parametrize('language', LANGUAGES)
@pytest.mark.shared
def test_the_books_balance(test, language):
    test.use_node(worker_lease='1m')
    gateway = use_gateway(test)
    test.spawn('connector', test.words('connect', 'http', '--allow', '127.0.0.1'))
    Sdk(test, language, gateway.url, gateway.token, test.namespace).worker()

    scenario = Scenario(test, gateway)
    scenario.audit({'call': 'ledger.post', 'with': {'url': scenario.url('charge')}}, faults.HANDLER)
