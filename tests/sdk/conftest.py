import pytest

from drivers import LANGUAGES, Sdk
from gateway import Gateway
from ingress import ROUTES, behind


@pytest.fixture(params=ROUTES)
def route(request):
    return request.param


@pytest.fixture(params=LANGUAGES)
def sdk(request, test, route):
    """One SDK, with a node and a gateway of its own."""
    test.cluster(1, worker_lease='5s').form()
    gateway = Gateway(test).start()
    return Sdk(test, request.param, behind(test, route, gateway.url), gateway.token)
