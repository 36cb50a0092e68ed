import pytest

from drivers import LANGUAGES, NEW_RULES, Sdk
from gateway import Gateway
from ingress import ROUTES, behind


@pytest.fixture(params=ROUTES)
def route(request):
    return request.param


def _start(test, language, route):
    test.cluster(1, worker_lease='5s').form()
    gateway = Gateway(test).start()
    return Sdk(test, language, behind(test, route, gateway.url), gateway.token)


@pytest.fixture(params=LANGUAGES)
def sdk(request, test, route):
    """One SDK, with a node and a gateway of its own."""
    return _start(test, request.param, route)


@pytest.fixture(params=NEW_RULES)
def new_sdk(request, test, route):
    return _start(test, request.param, route)
