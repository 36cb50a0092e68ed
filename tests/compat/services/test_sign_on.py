"""The rules, key files, sessions and blocked names of a release's single sign-on stay valid."""

import secrets
import urllib.parse
from pathlib import Path

import pytest
from answers import lost_values
from cluster import Test, wait_until
from gateway import Gateway, Response
from mail_server import make_certificate
from releases import LAST, Programs, Release
from scenario import ask, metrics_at, upgrade
from sso import Provider, Sso

REST = '''document: { dsl: '1.0.3', namespace: shop, name: rest, version: '1.0.0' }
do: [ rest: { wait: P1D } ]
'''


def every_key(test: Test, provider: Provider) -> dict[str, object]:
    provider.client_secret = test.environment['CLIENT_SECRET'] = 'secret'
    test.write('token', 'for-the-keys')
    return {
        'url': provider.url, 'audience': 'pawl', 'name': 'sso:${ .user }', 'groups': '${ .groups }',
        'keysUrl': f'{provider.url}/keys', 'caFile': 'ca.pem', 'token': {'file': 'token'},
        'login': {'redirectUrl': 'http://localhost/v1/sso/callback', 'label': 'Shop',
                  'clientSecret': {'env': 'CLIENT_SECRET'}, 'scopes': ['groups'], 'session': '2h'},
        'rules': [{'can': ['shop/read', 'shop/start']},
                  {'if': '${ .sub == "ada" }', 'can': ['shop/work']}]}


def cookies_of(response: Response) -> dict[str, str]:
    assert response.status == 303, response
    pairs = (line.partition(';')[0] for line in response.headers.get_all('Set-Cookie'))
    return {'Cookie': '; '.join(pairs)}


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_identities_survive_an_upgrade(test: Test, today: Programs, release: Release) -> None:
    release.programs().use(test)
    node = test.cluster(1).form().nodes[0]
    provider = Provider(test, make_certificate(Path(test.path('ca.pem')))).start()
    sso = Sso(test, [every_key(test, provider)]).start().wait_ready()
    options = (*sso.gateway_options, '--cookie-key', test.write('cookie', secrets.token_urlsafe()))
    old = Gateway(test, *options).start()

    def log_in(gateway: Gateway) -> dict[str, str]:
        """Starts at the released gateway, and returns the headers of the session."""
        started = old.get('/v1/sso/login', token=None)
        query = provider.authorize(started.headers['Location'], 'ada', groups=['finance'])
        return cookies_of(gateway.get(f'/v1/sso/callback?{urllib.parse.urlencode(query)}',
                                      token=None, headers=cookies_of(started)))

    def identities(gateway: Gateway, session: dict[str, str]) -> list[dict[str, object]]:
        assert gateway.get('/v1/whoami', token=provider.token('eve')).status == 403
        token = provider.token('till')
        till = gateway.get('/v1/whoami', token=token).json
        # A token gets a credential of its own, but its idempotency keys must stay valid.
        del till['keyPrefix'], till['createdAt']
        till['started'] = gateway.post('/v1/namespaces/shop/workflows', {'definition': 'rest'},
                                       token=token, headers={'Idempotency-Key': 'k'}).json['run']
        return [gateway.get('/v1/whoami', token=None, headers=session).json, till]

    assert old.get('/v1/whoami', token=provider.token('eve')).status == 200
    ask(test, 'auth delete sso:eve')
    test.pawl_ok('def', 'deploy', test.write('rest.yaml', REST))
    session = log_in(old)
    before, metrics = identities(old, session), metrics_at(sso.address)
    assert [identity['name'] for identity in before] == ['sso:ada', 'sso:till']

    def check(gateway: Gateway) -> None:
        # The new login would end the first session if it derived another key.
        for each in (log_in(gateway), session):
            assert lost_values(before, identities(gateway, each), {'expiresAt'}) == []

    upgrade(test, node, today)
    new = Gateway(test, *options).start()
    sso.wait_ready()
    check(new)
    sso.kill()
    sso.start().wait_ready()
    check(old)
    check(new)
    assert metrics - metrics_at(sso.address) == set()

    sso.kill()  # the check can fail
    test.write('identity.key', secrets.token_urlsafe())
    sso.start().wait_ready()
    log_in(new)
    wait_until('the first session to end',
               lambda: new.get('/v1/whoami', token=None, headers=session).status == 401)


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_tokens_work_before_the_nodes_are_upgraded(test: Test, today: Programs,
                                                   release: Release) -> None:
    release.programs().use(test)
    node = test.cluster(1).form().nodes[0]
    today.use(test)
    provider = Provider(test, make_certificate(Path(test.path('ca.pem')))).start()
    sso = Sso(test, [every_key(test, provider)]).start().wait_ready()
    gateway = Gateway(test, *sso.gateway_options).start()

    def group_count() -> int:
        token = provider.token('ada', groups=[f'team-{number}' for number in range(40)])
        return len(gateway.get('/v1/whoami', token=token).json.get('groups', []))

    assert group_count() == 40
    upgrade(test, node, today)
    wait_until('all groups to be kept', lambda: group_count() == 40)
