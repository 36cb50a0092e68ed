import json
import os

import pytest

from drivers import LANGUAGES, Sdk
from gateway import Gateway
from ingress import ROUTES, behind
from sharing import SharedServers


@pytest.fixture(scope='session')
def shared_servers():
    servers = SharedServers()
    yield servers
    servers.stop()


@pytest.fixture(params=ROUTES)
def route(request):
    return request.param


@pytest.fixture(params=LANGUAGES)
def sdk(request, test, route):
    """One SDK. It has a node and a gateway of its own unless the case has the marker `shared`."""
    if test.is_shared:
        return Sdk(test, request.param, *(test.environment[f'PAWL_{name}']
                                          for name in ('URL', 'TOKEN', 'NAMESPACE')))
    test.cluster(1, worker_lease='5s').form()
    os.mkdir(store := test.path('files'))
    files = json.dumps({'directory': store, 'maxFileBytes': 2 << 20})
    gateway = Gateway(test, environment={'PAWL_FILES': files}).start()
    return Sdk(test, request.param, behind(test, route, gateway.url), gateway.token)
