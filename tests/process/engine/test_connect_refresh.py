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
def case_a_token_from_the_input_survives_a_restart(test):
    books = Books(test)
    shop = connect(test, {}, '--allow', '127.0.0.1', types=('http',))
    task = only(http('get', {'uri': books.stub.at('/invoices'), 'authentication': {'oauth2': {
        'authority': books.stub.at(''), 'endpoints': {'token': '/token'}, 'grant': 'refresh_token',
        'client': {'id': 'shop'}, 'subject': {'token': '${ .token }', 'type': 'refresh_token'}}}}))

    for _ in range(2):
        shop.result(task, {'token': 'refresh-token-0'})
        shop.connector.terminate()
        assert shop.connector.wait() == 0
        shop.connector, books.access = shop.connect(), None
    assert (books.count, books.reused) == (2, [])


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


@pytest.mark.shared
def case_a_replaced_token_is_never_offered_again(test):
    books = Books(test)
    shop = connect(test, {}, '--allow', '127.0.0.1', types=('http',))
    tasks = only(http('get', {'uri': books.stub.at('/invoices'), 'authentication': {'oauth2': {
        'authority': books.stub.at(''), 'endpoints': {'token': '/token'}, 'grant': 'refresh_token',
        'subject': {'token': 'refresh-token-0', 'type': 'refresh_token'}}}}))
    shop.result(tasks)

    books.count, books.access = 7, None
    assert 'the login is lost' in shop.error(tasks)['detail']
    books.count = 1
    shop.result(tasks)
    assert books.reused == ['refresh-token-1']


@pytest.mark.shared
def case_an_expression_renews_a_login(test):
    books = Books(test)

    def leads(asked):
        is_valid = asked.headers['authorization'] == f'Bearer {books.access}'
        status, items = json.loads(asked.body)
        return (200, {}, []) if is_valid and asked.path == '/leads' else (status, {}, items)

    stub = serve(test, {'/leads': leads, '/never': leads})
    shop = connect(test, {'a': {**books.resource, 'url': stub.at(''), 'classify': '.body[]'}})
    expired = {'renewLogin': True}

    def post(path, status, *items):
        books.access = None
        stub.asked.clear()
        return shop.run(call('a', 'post', path, body=[status, items])).code == 0, len(stub.asked)

    assert post('/leads', 200) == (True, 1)
    assert post('/leads', 200, expired) == (True, 2)
    assert post('/leads', 403, expired) == (True, 2)
    assert post('/leads', 403) == (False, 1)

    # One item has succeeded, so only the next step gets a new token.
    assert post('/leads', 200, None, expired) == (False, 1)
    assert post('/leads', 200, expired) == (True, 1)

    assert post('/never', 200, expired) == (False, 2)
    assert not books.reused


@pytest.mark.shared
def case_a_token_without_a_lifetime_is_used_once(test):
    grants = [{'access_token': 'token-one', 'expires_in': 0},
              {'error': 'bad_client', 'error_description': 'Unknown app', 'other': 'token-two'},
              {'access_token': 'token-three', 'expires_in': None}]
    stub = serve(test, {'/oauth2/token': lambda _: (200, {}, grants.pop(0)),
                        '/leads': lambda _: (200, {}, {})})
    shop = connect(test, {}, '--allow', '127.0.0.1', types=('http',))
    tasks = only(http('get', {'uri': stub.at('/leads'),
                              'authentication': {'oauth2': {'authority': stub.at('')}}}))

    shop.result(tasks)
    assert shop.error(tasks)['detail'].endswith('no access_token: bad_client: Unknown app')
    assert 'token-two' not in history(shop)

    shop.result(tasks)
    shop.result(tasks)
    assert len(stub.of('/oauth2/token')) == 3


@pytest.mark.parametrize('is_kept', [False, True])
def case_pawl_dev_warns_before_it_spends_a_login(test, is_kept):
    books = Books(test)
    settings = {'namespaces': {'default': {'resources': {'api': {'a': books.resource}}}}}
    dev = test.spawn('dev', [test.pawl_path, 'dev', '--listen', '127.0.0.1:0',
                             *(['--data', test.path('d')] if is_kept else []),
                             test.write('pawl.yaml', json.dumps(settings))])
    wait_until('the banner', lambda: 'Ctrl-C to stop' in dev.log())
    wait_until('the warning', lambda: is_kept or 'api.a has a refresh token' in dev.log())
    assert books.count == 0

    test.pawl_ok('-c', 'dev', 'def', 'deploy', test.write('a.json', json.dumps({
        'document': {'dsl': '1.0.3', 'namespace': 'default', 'name': 'a', 'version': '1.0.0',
                     'metadata': {'pawl': {'defaults': 'standard'}}},
        'do': call('a', 'get', '/invoices')})))
    test.pawl_ok('-c', 'dev', 'wf', 'start', 'a', '--id', 'one', '--wait')
    events = test.pawl_ok('-c', 'dev', '-o', 'json', 'wf', 'history', 'one').out
    assert ('--data' in events) == ('refresh token' in dev.log()) == (not is_kept)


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
        test.pawl_ok('backup', 'restore', '--resume', test.path('backup'), '--data', first.data,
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
