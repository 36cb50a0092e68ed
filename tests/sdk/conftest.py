import json
import os

import pytest

from drivers import LANGUAGES, Sdk
from gateway import Gateway, use_gateway
from ingress import ROUTES, behind


@pytest.fixture(params=ROUTES)
def route(request):
    return request.param


@pytest.fixture(params=LANGUAGES)
def sdk(request, test, route):
    """One SDK. It has a node and a gateway of its own unless the case has the marker `shared`."""
    test.use_node(worker_lease='5s')
    if test.shared_node:
        gateway = use_gateway(test)
        return Sdk(test, request.param, gateway.url, gateway.token, test.namespace)

    os.mkdir(store := test.path('files'))
    files = json.dumps({'directory': store, 'maxFileBytes': 2 << 20})
    gateway = Gateway(test, environment={'PAWL_FILES': files}).start()
    return Sdk(test, request.param, behind(test, route, gateway.url), gateway.token)
