"""The shipped rules files, with providers that imitate what their vendors document."""

import re
import uuid
from pathlib import Path
from typing import Any

import pytest
import yaml
from cluster import ROOT, Test
from gateway import Gateway, Response
from sso import Browser, Key, Provider, Sso, expect, query_of

Json = dict[str, Any]
HOME = {'client_id': 'pawl', 'post_logout_redirect_uri': 'https://pawl.example.com/'}


class Vendor(Provider):
    """Runs pawl with a rules file, in which only the hosts and the client ID are replaced."""

    def __init__(self, test: Test, name: str) -> None:
        super().__init__(test)
        path = Path(ROOT, f'examples/sso/rules/{name}.yaml')
        text = re.sub(r'https://(?!pawl\.)[^/]+', self.url, path.read_text())
        text = text.replace('CLIENT_ID', 'pawl')
        self.client_secret = 'secret'
        test.write('client-secret', self.client_secret)
        test.pawl_ok('sso', test.write(path.name, text), '--check')
        issuers = yaml.safe_load(text)['issuers']
        self.issuer = issuers[0]['url']
        self.keys = [Key('first', 'RS256')]
        self.resource: tuple[int, Json] = 500, {}
        self.discovery = {'issuer': self.issuer, 'userinfo_endpoint': f'{self.url}/userinfo',
                          'end_session_endpoint': f'{self.url}/logout'}
        self.start()
        test.cluster(1).form()
        self.sso = Sso(test, issuers).start().wait_ready()
        self.gateway = Gateway(test, *self.sso.gateway_options).start()
        self.browser = Browser(self.gateway)

    def answer(self, path: str, form: Json, authorization: str | None) -> tuple[int, Json]:
        if path == '/userinfo' or (path == '/v1.0/me/getMemberObjects'
                                   and 'securityEnabledOnly' in form):
            return self.resource if authorization == 'Bearer opaque' else (401, {})
        prefix = self.issuer.removeprefix(self.url).rstrip('/')
        return super().answer(path.removeprefix(prefix), form, authorization)

    def log_in(self, subject: str, **claims: object) -> str:
        """Returns the identity of the session, or the failure."""
        query = self.authorize(self.browser.begin(), subject, iss=self.issuer, **claims)
        self.id_token = self.codes[query['code']][1]
        failure = query_of(self.browser.finish({**query, 'iss': self.issuer})).get('login')
        return failure or identity(self.browser.whoami())

    def log_out(self) -> dict[str, str]:
        assert all(len(each.OutputString()) <= 4096 for each in self.browser.cookies.values())
        expect(self.browser.request('DELETE', '/v1/login'), 204)
        url = self.browser.follow('/v1/sso/logout')
        assert url.startswith(f'{self.url}/logout?')
        assert self.browser.follow('/v1/sso/logout') == '/'
        return query_of(url)

    def call(self, subject: str, **claims: object) -> Response:
        return self.gateway.get('/v1/whoami', token=self.token(subject, iss=self.issuer, **claims))


def identity(response: Response) -> str:
    found = expect(response, 200).json
    return ' '.join([found['name'], *found['permissions'], *found.get('groups', [])])


def test_entra_id(test: Test) -> None:
    entra = Vendor(test, 'entra')
    groups = [*(str(uuid.uuid4()) for _ in range(199)), 'FINANCE_GROUP_ID']
    ada = {'preferred_username': 'Ada@corp.example', 'aio': 'x' * 1000}
    approver = 'sso:a shop/work finance'
    assert entra.log_in('a', groups=groups, **ada) == approver
    assert entra.log_out() == HOME
    expect(entra.gateway.get('/v1/whoami', token=entra.id_token), 401, 'send an access token')
    assert identity(entra.call('a', groups=groups, **ada)) == approver
    assert identity(entra.call('a', groups=groups, padding='x' * 2600, **ada)) == approver
    expect(entra.call('a', groups=groups * 2, **ada), 431, 'larger than 16 KiB')
    assert identity(entra.call('erp', roles=['Workflows.Start'])) == 'sso:erp shop/start'
    expect(entra.call('other'), 403)

    overage = {'_claim_names': {'groups': 'src1'},
               '_claim_sources': {'src1': {'endpoint': f'{entra.url}/named-by-the-token'}}}
    assert entra.log_in('a', **overage, **ada) == 'sso-unavailable'
    entra.resource = 200, {'value': [*(str(uuid.uuid4()) for _ in range(5000)), *groups]}
    assert entra.log_in('a', **overage, **ada) == approver
    expect(entra.call('a', **overage, **ada), 403)
    assert 'group overage' in entra.sso.log()
    assert '/named-by-the-token' not in dict(entra.requests)


def test_okta(test: Test) -> None:
    okta = Vendor(test, 'okta')
    thin = {'preferred_username': 'ada@corp.example', 'padding': 'x' * 1400}
    assert okta.log_in('00u1', **thin) == 'sso-unavailable'
    okta.resource = 200, {'sub': '00u1', 'groups': ['Everyone', 'finance']}
    assert okta.log_in('00u2', **thin) == 'sso-failed'
    assert okta.log_in('00u1', **thin) == 'sso:00u1 shop/work finance'
    access = {'aud': 'api://default', 'cid': '0oa1', 'scp': ['workflows.start']}
    assert identity(okta.call('0oa1', **access)) == 'sso:0oa1 shop/start'
    expect(okta.call('ada@corp.example', uid='00u1', **access), 403, 'no name')
    assert okta.sso.stop() == 0
    assert okta.log_out() == {**HOME, 'id_token_hint': okta.id_token}


def test_auth0(test: Test) -> None:
    auth0 = Vendor(test, 'auth0')
    api = 'https://pawl.example.com/v1'
    ada = {'email': 'ada@corp.example', 'https://pawl.example.com/roles': ['finance']}
    assert auth0.log_in('auth0|1', email_verified=True, aud=api, **ada) == 'sso-failed'
    assert auth0.log_in('auth0|1', email_verified=True, **ada) == 'sso:auth0|1 shop/work finance'
    name, cookie = next(each for each in auth0.browser.cookies.items() if '_logout' in each[0])
    damaged = auth0.gateway.get('/v1/sso/logout', token=None,
                                headers={'Cookie': f'{name}={cookie.value[4:]}'})
    assert damaged.headers['Location'] == '/'
    assert auth0.log_out() == {**HOME, 'id_token_hint': auth0.id_token}
    assert identity(auth0.call('erp@clients', aud=api, scope='read:a start:workflows')) == (
        'sso:erp@clients shop/start')
    expect(auth0.call('erp@clients', aud=api, scope='restart:workflows'), 403)
    expect(auth0.call('erp@clients', scope='start:workflows'), 401, 'audience')


@pytest.mark.parametrize('page', ['access.md', 'production.md'])
def test_a_guide_trusts_neither_a_stranger_nor_a_user_name(test: Test, page: str) -> None:
    blocks = re.findall(r'```yaml\n(.*?)```', Path(ROOT, 'docs/operating', page).read_text(), re.S)
    settings = yaml.safe_load(next(block for block in blocks if 'issuers:' in block))
    [issuer] = settings.get('sso', settings)['issuers']
    del issuer['login']
    provider = Provider(test)
    provider.start()
    test.cluster(1).form()
    sso = Sso(test, [{**issuer, 'url': provider.url}]).start().wait_ready()
    gateway = Gateway(test, *sso.gateway_options).start()

    def whoami(subject: str, **claims: object) -> Response:
        token = provider.token(subject, preferred_username='ada', **claims)
        return gateway.get('/v1/whoami', token=token)

    expect(whoami('stranger', groups=[]), 403)
    first, second = (identity(whoami(subject, groups=['finance'])) for subject in '12')
    assert first != second and 'read' not in first
