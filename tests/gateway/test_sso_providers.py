"""pawl sso with real providers: Keycloak in Chromium, and the Kubernetes API server."""
import json
import os
import pathlib

import pytest

from cluster import ROOT, listens, wait_until
from control_plane import ApiServer
from gateway import Gateway
from images import run
from namespaces import private_network
from sso import Sso
from traces import get

KEYCLOAK = '26.7.3'
# console/e2e/support/sso.ts has the same people and client in oidc-provider.
PEOPLE = {'requester': ['staff', 'finance'], 'approver': ['staff', 'finance'],
          'bystander': ['staff'], 'outsider': []}
REALM = {
    'realm': 'shop', 'enabled': True, 'groups': [{'name': 'staff'}, {'name': 'finance'}],
    'users': [{'username': name, 'enabled': True, 'firstName': name, 'lastName': name,
               'email': f'{name}@example.com', 'groups': groups,
               'credentials': [{'type': 'password', 'value': 'password'}]}
              for name, groups in PEOPLE.items()],
    'clients': [{'clientId': 'pawl', 'secret': 'a secret: 100%+', 'redirectUris': ['*'],
                 'consentRequired': True, 'attributes': {'pkce.code.challenge.method': 'S256'},
                 'protocolMappers': [{
                     'name': 'groups', 'protocol': 'openid-connect',
                     'protocolMapper': 'oidc-group-membership-mapper',
                     'config': {'claim.name': 'groups', 'full.path': 'false',
                                'id.token.claim': 'true'}}]}]}

pytestmark = [pytest.mark.integration, pytest.mark.slow, pytest.mark.timeout(1800)]


def keycloak_start(test):
    """Maven downloads Keycloak into its own cache. Returns the issuer."""
    run('mvn', '--quiet', '--batch-mode',
        'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy',
        f'-Dartifact=org.keycloak:keycloak-quarkus-dist:{KEYCLOAK}:tar.gz',
        f'-DoutputDirectory={test.directory}', cwd=test.directory)
    run('tar', 'xf', f'keycloak-quarkus-dist-{KEYCLOAK}.tar.gz', cwd=test.directory)
    home = pathlib.Path(test.path(f'keycloak-{KEYCLOAK}'))
    (home / 'data/import').mkdir(parents=True)
    (home / 'data/import/shop-realm.json').write_text(json.dumps(REALM))
    address = test.unused_address()
    port = address.split(':')[1]
    keycloak = test.spawn('keycloak', [
        home / 'bin/kc.sh', 'start-dev', '--import-realm', '--http-host=127.0.0.1',
        f'--http-port={port}', f'--hostname=http://localhost:{port}'],
        {**test.environment, 'JAVA_OPTS_APPEND': '-XX:TieredStopAtLevel=1',
         # Otherwise Keycloak looks for SSSD on the machine's message bus.
         'DBUS_SYSTEM_BUS_ADDRESS': f'unix:path={test.path("no-bus")}'})

    def is_up():
        assert keycloak.is_running(), keycloak.log()
        return listens(address) and get(address, '/realms/shop')[0] == 200
    wait_until('Keycloak', is_up, 600, every_s=1)
    return f'http://localhost:{port}/realms/shop'


def test_people_log_in_through_keycloak(test):
    run(f'{ROOT}/scripts/build-console')
    environment = {**os.environ, 'PAWL_TEST_ISSUER': keycloak_start(test), 'NO_COLOR': '1',
                   'PAWL_BUILD': str(pathlib.Path(test.pawl_path).parents[1])}
    assert '1 passed' in run('npm', '--prefix', f'{ROOT}/console', 'run', '--silent', 'e2e', '--',
                             'sso.spec.ts', env=environment)


@pytest.mark.skipif(os.geteuid() != 0, reason='needs root for a network namespace')
def test_a_service_account_token_from_kubernetes(test):
    with private_network() as is_private:
        assert is_private
        api = ApiServer(test)

        def token(account, **spec):
            path = f'/api/v1/namespaces/shop/serviceaccounts/{account}/token'
            return api.call('POST', path, {'spec': spec})['status']['token']
        api.call('POST', '/api/v1/namespaces', {'metadata': {'name': 'shop'}})
        for name in ('till', 'other', 'sso'):
            api.call('POST', '/api/v1/namespaces/shop/serviceaccounts',
                     {'metadata': {'name': name}})
        test.cluster(1).form()
        sso = Sso(test, [{
            'url': api.call('GET', '/.well-known/openid-configuration')['issuer'],
            'audience': 'pawl', 'keysUrl': 'https://127.0.0.1:6443/openid/v1/jwks',
            'caFile': 'certificates/apiserver.crt',
            'token': {'file': test.write('token', token('sso'))}, 'name': 'k8s:${ .sub }',
            'rules': [{'if': '${ .sub == "system:serviceaccount:shop:till" }',
                       'can': ['shop/serve:payment.*']}]}], can='issue:k8s:*,shop/serve:*')
        gateway = Gateway(test, *sso.start().wait_ready().gateway_options).start()
        till = gateway.get('/v1/whoami', token=token('till', audiences=['pawl'])).json
        assert (till['name'], till['permissions']) == (
            'k8s:system:serviceaccount:shop:till', ['shop/serve:payment.*'])
        assert gateway.get('/v1/whoami', token=token('other', audiences=['pawl'])).status == 403
        assert gateway.get('/v1/whoami', token=token('till')).status == 401
        assert "not for 'pawl'" in sso.log()
