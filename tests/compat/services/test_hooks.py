"""Hooks files, the IDs of deliveries and callback URLs of a release stay valid."""

import json

import pytest
from cluster import Test, wait_until
from hooks import Hooks, Signer
from releases import LAST, Programs, Release
from scenario import ask, metrics_at, upgrade, write_definitions
from stub import Stub

pytestmark = pytest.mark.parametrize('release', [LAST], ids=str)

SECRET = 'whsec_c2VjcmV0LXNlY3JldC1zZWNyZXQtc2VjcmV0'
SCHEMES = ('standard', 'stripe', 'github', 'token')
EVERY_KEY = '''
namespace: shop
callbacks: true
in:
  - path: /standard
    verify: { scheme: standard, secret: [ { file: secret }, { env: SECRET } ] }
    if: ${ $delivery.path == "/other" }
    event: { type: a, source: /b, id: c, subject: d, data: 1, ttl: 10m, requestId: '${ .id }' }
  - path: /standard
    start: { definition: report }
  - path: /stripe
    verify: { scheme: stripe, secret: { env: SECRET } }
    start:
      definition: report
      version: 1.0.0
      workflowId: stripe-${ .id }
      input: ${ .id }
      attributes: { sender: stripe }
      onConflict: terminate
      onReuse: allow
      requestId: ${ .id }
  - path: /github
    verify: { scheme: github, secret: { file: secret } }
    start: { definition: report }
  - path: /token
    verify: { scheme: token, secret: { env: SECRET }, header: X-Token }
    signal:
      workflowId: ${ $delivery.id }
      type: approved
      source: /b
      id: c
      subject: d
      data: 1
      start: { definition: hear, version: 1.0.0, input: 1 }
'''
SCAN = '''
document: { dsl: '1.0.3', namespace: shop, name: scan, version: '1.0.0' }
use: { secrets: [ done ] }
do:
  - scan:
      call: http
      with: { method: post, endpoint: '%s', body: { to: '${ $secrets.done }' } }
      metadata: { pawl: { callback: { secret: done }, atMostOnce: false } }
'''


def start_hooks(test: Test) -> Hooks:
    test.write('secret', SECRET)
    return Hooks(test, test.write('hooks.yaml', EVERY_KEY), environment={'SECRET': SECRET}).start()


def test_a_redelivery_is_recognised(test: Test, today: Programs, release: Release) -> None:
    release.programs().use(test)
    node, sign = test.cluster(1).form().nodes[0], Signer(test)
    test.pawl_ok('def', 'deploy', *write_definitions(test, 'shop.yaml'))
    hooks = start_hooks(test)

    def deliver(name: str) -> set[str]:
        """Sends one delivery of each scheme, and returns all runs."""
        body = json.dumps({'id': name})
        for scheme in SCHEMES:
            headers = {'X-Token': SECRET} if scheme == 'token' else sign(scheme, SECRET, body, name)
            assert hooks.post(f'/{scheme}', body, headers) == 200
            assert hooks.post(f'/{scheme}', body) == 401
        return {row['run'] for row in ask(test, 'wf ls')['workflows']}

    runs, metrics = deliver('old'), metrics_at(hooks.monitor)
    assert len(runs) == len(SCHEMES)
    hooks.kill()
    upgrade(test, node, today)
    test.write('hooks.yaml', EVERY_KEY + '      requestId: ${ $delivery.id }\n')  # the upgrade step
    hooks.start()
    assert deliver('old') == runs
    assert len(deliver('new') - runs) == len(SCHEMES)
    assert metrics - metrics_at(hooks.monitor) == set()


def test_callback_urls_stay_valid(test: Test, today: Programs, release: Release) -> None:
    release.programs().use(test)
    node, service = test.cluster(1).form().nodes[0], Stub({'/': lambda _: (202, {}, '')})
    test.defer(service.close)
    test.pawl_ok('def', 'deploy', test.write('scan.yaml', SCAN % service.at('/')))
    old = start_hooks(test)
    public = f'http://{old.address}'
    test.spawn('connector', test.words('connect', 'http', '--allow', '127.0.0.1', '--callback-url',
                                       public, namespace='shop'))

    def start(name: str) -> str:
        ask(test, f'wf start scan --id {name}')
        wait_until('the step to be detached', lambda: 'callback URL' in
                   test.pawl_ok('wf', 'why', name, namespace='shop').out)
        return json.loads(service.asked[-1].body)['to'].removeprefix(public)

    paths = {name: start(name) for name in ('repeated', 'mixed', 'completed', 'failed')}
    assert old.post(paths['repeated'], '"repeated"') == 200
    upgrade(test, node, today)
    new = start_hooks(test)
    wait_until('the released listener to reconnect', lambda: old.get('/readyz').status == 200)
    path = paths['completed']
    assert new.post(path[:-1] + ('1' if path.endswith('0') else '0')) == 404
    for hooks, name in ((new, 'repeated'), (old, 'mixed'), (new, 'completed')):
        assert hooks.post(paths[name], json.dumps(name)) == 200
        assert ask(test, f'wf result {name}') == name
    assert new.post(f'{paths["failed"]}/fail', '{"title": "Infected"}') == 200
    failed = test.pawl('-o', 'json', 'wf', 'result', 'failed', namespace='shop')
    assert (failed.code, failed.json['title']) == (7, 'Infected')
