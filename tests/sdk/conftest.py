import pytest

from drivers import LANGUAGES, Sdk
from gateway import Gateway


@pytest.fixture(params=LANGUAGES)
def sdk(request, test):
    """One SDK, with a node and a gateway of its own."""
    test.cluster(1, worker_lease='5s').form()
    gateway = Gateway(test).start()
    return Sdk(test, request.param, gateway.url, gateway.token)
