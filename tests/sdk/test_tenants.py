"""The clients and workers of a process share requests, and stay independent."""
import json

import pytest

from cluster import DEADLINE_S, SHIPPED, wait_until
from gateway import Gateway, token_of
from ingress import behind
from proxy import Canned, Deck, Proxy
from tenants import PROGRAMS, Tenants

pytestmark = pytest.mark.parametrize('program', PROGRAMS)

# After one slow response, as while its runtime starts, an SDK sends single requests for a minute.
SHARING_DEADLINE_S = 60 + DEADLINE_S


def shared_routes(request):
    """Return the routes of its calls, if the request is for all namespaces."""
    calls = json.loads(request.body)['calls'] if request.path == '/v1/namespaces/-/calls' else []
    return {call['path'].partition('?')[0].rpartition('/')[2] for call in calls}


@pytest.mark.parametrize('fault', ['pass', 'delay-response', Canned(403, 'unknown path')],
                         ids=['streaming', 'buffering', 'rejecting'])
def test_an_idle_namespace_holds_up_no_other(test, program, route, fault):
    test.cluster(1, worker_lease='10m').form()  # An idle poll then waits for two minutes.
    gateway = Gateway(test).start()
    wanted = {'workflows', 'poll'} if program == 'typescript' else {'workflows'}
    seen = set()

    def plan(request):
        """An early fault in another group could end combining before starts or polls have met."""
        routes = shared_routes(request) & wanted
        seen.update(routes)
        return fault if request.route == 'calls' and (routes or seen == wanted) else 'pass'

    proxy = Proxy(test, [gateway.url], plan)
    tenants = Tenants(test, program, behind(test, route, proxy.url), gateway.token)

    wait_until('shared requests', lambda: seen == wanted, SHARING_DEADLINE_S)
    tenants.wait_progress()
    tenants.stop_and_check()
    assert {line['attempt'] for line in tenants.lines('begin')} == {1}
    assert tenants.warnings() == []


def test_a_missing_permission_and_a_revocation_stop_only_their_own_tenant(test, program):
    test.cluster(1, worker_lease='5s').form()
    gateway = Gateway(test).start()
    only_c = {'token': token_of(test, 'only-c', 'start,read,serve:*', 'c')}
    tenants = Tenants(test, program, gateway.url, gateway.token, c=only_c, d=only_c)

    failures = {('d', role, 'FORBIDDEN') for role in ('worker', 'client')}
    wait_until('d to be rejected', lambda: tenants.failures() == failures)
    tenants.wait_progress('abc')

    test.pawl_ok('auth', 'delete', 'only-c')
    failures |= {('c', role, 'UNAUTHENTICATED') for role in ('worker', 'client')}
    wait_until('c to be rejected', lambda: tenants.failures() == failures)
    tenants.wait_progress('ab')
    tenants.stop()


@pytest.mark.slow
@pytest.mark.random
@pytest.mark.parametrize('victim', ['gateway', 'leader', 'requests'])
def test_the_promises_hold_under_faults(test, program, victim):
    """Each fault gets a new process, because one that has met a fault may stop combining."""
    cluster = test.cluster(3, worker_lease='5s', **SHIPPED).form()
    gateways = [Gateway(test).start() for _ in range(2)]
    urls = [gateway.url for gateway in gateways]
    proxy = Proxy(test, urls)
    url = proxy.url if victim == 'requests' else urls
    tenants = Tenants(test, program, url, gateways[0].token)
    tenants.wait_progress()
    assert sum(each.metric('requests_total{operation="sendCalls"') for each in gateways) > 0

    for gateway in gateways:
        if victim == 'requests':
            proxy.plan = Deck(test.random.random())
            tenants.wait_progress()
        else:
            program = gateway if victim == 'gateway' else cluster.leader()
            program.kill()
            tenants.wait_progress()
            program.start()
    tenants.stop_and_check()
