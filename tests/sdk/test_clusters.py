"""Every SDK with two clusters behind nginx, configured by the text of capacity.md."""
import json
import pathlib
import re

import pytest

from cluster import ROOT
from drivers import LANGUAGES, Sdk
from gateway import Gateway, token_of
from ingress import start_proxy
from tenants import PROGRAMS, Tenants

# nginx decodes and normalises this ID into a path of the other cluster's namespace.
WORKFLOW = '../../shop/workflows/é 1'


def router(test, gateways, routed='billing'):
    """Starts nginx with the page's addresses replaced, and without TLS. Returns its URL."""
    page = pathlib.Path(ROOT, 'docs/reference/capacity.md').read_text()
    [text] = re.findall(r'```nginx\n(.*?)```', page, re.DOTALL)
    address = test.unused_address()
    text = re.sub(r'\b([ab])\d\.example:4780', lambda found: gateways[found[1]].address, text)
    text = re.sub(r' *ssl_.*\n', '', text).replace('443 ssl', address)
    text = text.replace('/billing/', f'/{routed}/')
    assert '.example' not in text
    assert f'listen {address};' in text
    return start_proxy(test, 'nginx', address, text)


@pytest.mark.parametrize('program', PROGRAMS)
def test_shared_requests_that_reach_another_cluster_are_sent_again_by_namespace(test, program):
    gateways = {}
    for name in 'ab':
        test.cluster(1).form()
        gateways[name] = Gateway(test, '--proxies', '1').start()
    tenants = Tenants(test, program, router(test, gateways, '(a|b|c|d|idle)'), gateways['b'].token)
    tenants.wait_progress()
    tenants.stop_and_check()
    assert gateways['a'].metric('requests_total{operation="sendCalls",status="401"') > 0


@pytest.mark.parametrize('language', LANGUAGES)
def test_namespaces_are_routed_to_their_clusters(test, language):
    gateways, tokens = {}, {}
    for name, namespaces in (('a', ('shop', 'billing-eu')), ('b', ('billing',))):
        test.cluster(1).form()
        gateways[name] = Gateway(test, '--proxies', '1').start()
        for namespace in namespaces:
            tokens[namespace] = token_of(test, namespace, 'deploy,start,signal,read,serve:*',
                                         namespace)
    url = router(test, gateways)
    sdks = {name: Sdk(test, language, url, token, name) for name, token in tokens.items()}
    clients = {name: sdk.client() for name, sdk in sdks.items()}
    shop, billing = clients['shop'], clients['billing']
    for name, client in clients.items():
        client.deploy_task('echo')
        client.start('echo', WORKFLOW, [name])
    for name in ('shop', 'billing'):
        sdks[name].worker()
        assert clients[name].result(WORKFLOW) == [name]
    assert {(name, namespace) for name, gateway in gateways.items() for namespace in tokens
            if gateway.get(f'/v1/namespaces/{namespace}/workflows').json['workflows']} == {
                ('a', 'shop'), ('a', 'billing-eu'), ('b', 'billing')}

    # Neither credentials nor child workflows cross clusters.
    foreign = sdks['billing'].client(PAWL_TOKEN=gateways['a'].token)
    assert foreign.error('result', workflowId=WORKFLOW).code == 'UNAUTHENTICATED'
    child = {'namespace': 'billing', 'name': 'child', 'version': '1.0.0'}
    billing.call('deploy', source=json.dumps({
        'document': {'dsl': '1.0.3', **child, 'metadata': {'pawl': {'runBy': ['shop']}}},
        'do': [{'only': {'call': 'echo'}}]}))
    shop.deploy_task('parent', run={'workflow': child})
    shop.start('parent', 'parent')
    assert "there is no workflow 'billing/child'" in shop.problem('parent')['detail']

    # An outage of one cluster delays only its own namespaces.
    gateways['b'].kill()
    test.nodes[1].kill()
    delayed = billing.send('start', definition='echo', workflowId='delayed', inputJson='[2]')
    shop.start('echo', 'meanwhile', [1])
    assert shop.result('meanwhile') == [1]
    test.nodes[1].start()
    gateways['b'].start()
    delayed.value()
    assert billing.result('delayed') == [2]
