"""A refresh token that the service replaces at each use."""
import json
import shutil
import threading
import urllib.parse

import pytest
from cluster import wait_until
from connector import http, only
from machines import Site
from named_services import call, connect, history, serve


class Books:
    """Accepts only its newest tokens, and lists the other refresh tokens that it gets."""

    def __init__(self, test):
        self.test, self.count, self.access, self.reused = test, 0, None, []
        self.may_answer = threading.Event()
        self.may_answer.set()

        def invoices(asked):
            return 200 if asked.headers['authorization'] == f'Bearer {self.access}' else 401, {}, {}

        def token(asked):
            return self.refresh(asked)

        self.stub = serve(test, {'/token': token, '/invoices': invoices})
        test.defer(self.may_answer.set)
        self.authorize()
        self.resource = {'url': self.stub.at(''), 'oauth': {
            'tokenUrl': {'file': test.write('token-url', self.stub.at('/token')), 'public': True},
            'clientId': 'shop', 'refreshToken': {'file': 'refresh'}}}

    def authorize(self):
        self.test.write('refresh', f'refresh-token-{self.count}')

    def refresh(self, asked):
        offered = dict(urllib.parse.parse_qsl(asked.body))['refresh_token']
        if offered != f'refresh-token-{self.count}':
            self.reused.append(offered)
            return 400, {}, {'error': 'invalid_grant', 'token': offered}

        self.count += 1
        self.access = f'access-token-{self.count}'
        self.may_answer.wait()
        return 200, {}, {'access_token': self.access, 'expires_in': 3600,
                         'refresh_token': f'refresh-token-{self.count}'}


def start(shop, service):
    name = shop.deploy(call(service, 'get', '/invoices'))
    shop.test.pawl_ok('wf', 'start', name, '--id', name)
    return name


def two_connectors(test, books):
    """The shop's connector serves api.a, and another one api.b, with the same login."""
    shop = connect(test, dict.fromkeys('ab', books.resource), types=('api.b',))
    shop.types = ('api.a',)
    shop.connector = shop.connect()
    return shop


def assert_loss_is_explained_and_repaired(test, books, workflow):
    wait_until('the cause', lambda: 'the login is lost' in test.pawl_ok('wf', 'why', workflow).out,
               deadline_s=180)
    assert 'refresh-token' not in json.dumps(test.pawl_ok('-o', 'json', 'wf', 'why', workflow).json)

    books.authorize()
    test.pawl_ok('wf', 'result', workflow)


@pytest.mark.shared
def case_a_login_survives_a_restart(test):
    books = Books(test)
    test.environment['PAWL_SECRET_TOKEN'] = 'refresh-token-0'
    shop = connect(test, {'a': books.resource}, '--allow', '127.0.0.1', types=('http',))
    url = books.stub.at('/token')
    plain = only(http('get', {'uri': books.stub.at('/invoices'), 'authentication': {'oauth2': {
        'authority': url, 'endpoints': {'token': url}, 'grant': 'refresh_token',
        'client': {'id': 'shop'},
        'subject': {'token': '${ $secrets.token }', 'type': 'refresh_token'}}}}))

    for tasks in (call('a', 'get', '/invoices'), plain) * 2:
        shop.result(tasks, use={'secrets': ['token']})
        assert '-token-' not in history(shop) + shop.connector.log()
        shop.connector.terminate()
        assert shop.connector.wait() == 0
        shop.connector, books.access = shop.connect(), None
    assert (books.count, books.reused) == (4, [])


@pytest.mark.shared
def case_connectors_share_one_refresh(test):
    books = Books(test)
    shop = two_connectors(test, books)

    books.may_answer.clear()
    first = start(shop, 'a')
    wait_until('the refresh', lambda: books.count == 1)
    second = start(shop, 'b')
    wait_until('the second step', lambda: 'is running' in test.pawl_ok('wf', 'why', second).out)
    books.may_answer.set()
    for workflow in (first, second):
        test.pawl_ok('wf', 'result', workflow)
    assert books.count == 1

    # The second connector finds that both its own access token and the shared one are revoked.
    for service in 'ab':
        books.access = None
        shop.result(call(service, 'post', '/invoices'))
    assert (books.count, books.reused) == (3, [])


@pytest.mark.shared
def case_why_names_a_lost_login(test):
    books = Books(test)
    shop = connect(test, {'a': books.resource})
    shop.result(call('a', 'get', '/invoices'))

    books.count, books.access = 7, None
    assert_loss_is_explained_and_repaired(test, books, start(shop, 'a'))


@pytest.mark.slow
@pytest.mark.parametrize('has_rotated', [False, True])
def case_a_connector_is_killed_while_it_refreshes(test, has_rotated):
    books = Books(test)
    shop = two_connectors(test, books)
    shop.result(call('a', 'get', '/invoices'))
    books.access = None
    books.may_answer.clear()
    start(shop, 'a')
    wait_until('the refresh', lambda: books.count == 2)
    shop.connector.kill()
    books.count = 2 if has_rotated else 1
    books.may_answer.set()

    workflow = start(shop, 'b')
    wait_until('the end of the lease', lambda: len(books.stub.of('/token')) == 3, deadline_s=180)
    if has_rotated:
        assert_loss_is_explained_and_repaired(test, books, workflow)
    test.pawl_ok('wf', 'result', workflow)


@pytest.mark.slow
def case_a_token_that_arrives_during_an_outage_is_stored_afterwards(test):
    books = Books(test)
    shop = two_connectors(test, books)
    books.may_answer.clear()
    workflow = start(shop, 'a')
    wait_until('the refresh', lambda: books.count == 1)

    shop.cluster.nodes[0].kill()
    books.may_answer.set()
    shop.cluster.nodes[0].start()
    test.pawl_ok('wf', 'result', workflow)

    books.access = None
    shop.result(call('b', 'get', '/invoices'))
    assert (books.count, books.reused) == (2, [])


@pytest.mark.slow
def case_three_machines_share_a_login_until_a_restore_loses_it(test):
    books = Books(test)
    site = Site(test, 3, namespaces={'default': {'resources': {'api': {'a': books.resource}}}})
    first, *others = machines = site.start()
    first.deploy('default', 'read', {'fork': {'branches': [
        {f'b{number}': call('a', 'get', '/invoices')[0]['only']} for number in range(30)]}})

    def expire_and_read(machine):
        count, books.access = books.count, None
        machine.pawl('wf', 'start', 'read', '--wait')
        assert (books.count, books.reused) == (count + 1, [])

    def restore(*running):
        for machine in running:
            machine.program.terminate()
        for machine in running:
            machine.program.wait()
        shutil.rmtree(first.data)
        test.pawl_ok('backup', 'restore', test.path('backup'), '--data', first.data,
                     '--config', site.file, '--name', first.name)
        test.environment['PAWL_CONNECTION'] = str(first.data / 'pawl.sock')
        first.start()
        wait_until('the node', lambda: first.pawl('wf', 'count'))

    expire_and_read(first)
    for stopped, running in zip(machines, [*others, first], strict=True):
        stopped.stop()
        expire_and_read(running)
        stopped.start().wait_ready()

    first.pawl('backup', 'create', test.path('backup'))
    restore(*machines)
    expire_and_read(first)

    # That refresh has used the token of the backup.
    restore(first)
    test.pawl_ok('wf', 'start', 'read', '--id', 'late')
    assert_loss_is_explained_and_repaired(test, books, 'late')


@pytest.mark.slow
def case_a_step_warns_when_its_login_displaces_another(test):
    stub = serve(test, {'/token': lambda _: (200, {}, {'access_token': 'access-token'}),
                        '/': lambda _: (200, {}, {})})
    test.environment['PAWL_SECRET_TOKEN'] = 'refresh-token-0'
    shop = connect(test, {}, '--allow', '127.0.0.1', types=('http',))
    read = http('get', {'uri': stub.at('/'), 'authentication': {'oauth2': {
        'authority': stub.at(''), 'endpoints': {'token': '/token'}, 'grant': 'refresh_token',
        'client': {'id': 'client-${ $item }'},
        'subject': {'token': '${ $secrets.token }', 'type': 'refresh_token'}}}})
    tasks = only({'for': {'in': '${ . }'}, 'do': only(read)})

    shop.result(tasks, list(range(256)), {'secrets': ['token']}, deadline_s=300)
    assert 'stored logins' not in shop.connector.log()
    shop.result(tasks, [256], {'secrets': ['token']})
    assert 'deleted the oldest one of http' in history(shop)
