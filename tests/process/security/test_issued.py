"""Many issued credentials: in lists, through a gateway, and after a restart and a restore."""
import ast
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import issuing
import pytest
from cluster import Node, wait_until
from gateway import Gateway
from issuing import token_for


class Issuer:
    """Calls issuing.Issuer in a child: libpawl's threads would stay in the first case's network."""

    def __init__(self, test):
        self.test, self.path = test, test.path('sso.pawl')
        test.pawl_ok('auth', 'create', 'sso', '--can', 'issue:sso:*,work', '--groups', '/shop/*',
                     '--out', self.path)

    def __getattr__(self, method):
        def call(*arguments, **named):
            code = (f'import issuing; issuer = issuing.Issuer({self.test.options.build!r}, '
                    f'{self.path!r}); print(repr(issuer.{method}(*{arguments}, **{named})))')
            return ast.literal_eval(subprocess.check_output(
                [sys.executable, '-B'], input=code, text=True,
                env=os.environ | {'PYTHONPATH': os.path.dirname(issuing.__file__)}))
        return call


def listed(gateway, query):
    names, after = [], ''
    while after is not None:
        page = gateway.get(f'/v1/issued-credentials?{query}{after and "&after=" + after}').json
        names += [each['name'] for each in page['credentials']]
        after = page['next']
    return names


@pytest.mark.parametrize('count', [1100, pytest.param(10000, marks=pytest.mark.integration)])
def test_more_people_sign_in_than_there_are_ordinary_credentials(test, count):
    node = test.cluster(1).form().nodes[0]
    issuer, gateway = Issuer(test), Gateway(test, '--access-log', 'errors').start()
    names = [f'sso:{number:05}' for number in range(count)]
    audit = test.pawl_ok('audit').out
    assert issuer.issue_all(names, 'work') == {'OK'}
    assert test.pawl_ok('audit').out == audit

    def whoami(name):
        return gateway.get('/v1/whoami', token=token_for(name)).json.get('name')

    with ThreadPoolExecutor(4) as pool:
        assert list(pool.map(whoami, names)) == names
    assert gateway.metric('credentials') <= 512 + 4

    assert listed(gateway, 'limit=500') == names
    assert listed(gateway, 'limit=3&prefix=sso:0001') == names[10:20]
    assert gateway.get('/v1/issued-credentials?prefix=a&after=z').json['credentials'] == []
    ordinary = test.pawl_ok('auth', 'ls', '-o', 'json').json
    assert ordinary['next'] is None and 'sso' in [each['name'] for each in ordinary['credentials']]
    test.pawl_ok('auth', 'create', 'later', '--can', 'read', '--out', test.path('later.pawl'))

    assert issuer.issue(names[1], 'work', ['/shop/eu, west']) == 'OK'
    assert f'  {names[1]}: default/work; groups: /shop/eu, west  ' in test.pawl_ok('audit').out
    assert 'blocked' in test.pawl_ok('auth', 'delete', names[0]).out
    assert 'BLOCKED' in test.pawl_ok('auth', 'issued', names[0]).out

    def check():
        wait_until('a leader', lambda: node.status()['role'] == 'leader')
        gateway.start()
        assert [whoami(name) for name in (names[0], names[-1])] == [None, names[-1]]
        first, second = gateway.get('/v1/issued-credentials?limit=2').json['credentials']
        assert (first['blocked'], second['groups']) == (True, ['/shop/eu, west'])
        assert issuer.issue(names[0], 'work') == 'CONFLICT'

    test.pawl_ok('backup', 'create', test.path('backup'))
    node.flush()
    gateway.stop()
    node.kill()
    node.start()
    check()

    gateway.stop()
    node.kill()
    ports = (int(address.split(':')[1]) for address in (node.peer, node.client))
    node = Node(test, 'restored', test.path('restored'), *ports)
    test.pawl_ok('backup', 'restore', '--resume', test.path('backup'), *node.words()[1:])
    node.start()
    check()
    test.pawl_ok('auth', 'unblock', names[0])
    assert issuer.issue(names[0], 'work') == 'OK'

    test.pawl_ok('auth', 'delete', 'sso')
    assert whoami(names[-1]) is None
    assert listed(gateway, 'limit=1000') == []


def test_a_follower_accepts_an_issued_credential_until_it_is_removed(test):
    cluster = test.cluster(3).form()
    issuer = Issuer(test)
    assert issuer.issue('sso:brief', 'work', life_ms=1) == issuer.issue('sso:ada', 'work') == 'OK'
    with open(test.path('sso.pawl')) as file:
        path = test.write('ada', f'{file.read().split("secret=")[0]}secret={token_for("sso:ada")}')
    os.chmod(path, 0o600)

    def codes():
        return {test.pawl('--connection', path, 'auth', 'whoami', nodes=node.client).code
                for node in cluster.nodes}

    wait_until('all nodes to accept it', lambda: codes() == {0})
    wait_until('the expired one to go', lambda: 'brief' not in test.pawl_ok('auth', 'issued').out)
    test.pawl_ok('auth', 'delete', 'sso:ada')
    wait_until('all nodes to reject it', lambda: codes() == {6})
