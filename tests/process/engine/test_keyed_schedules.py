"""Schedules with a key on real nodes: permissions, versions, a leader change and a backup."""
import datetime
from concurrent.futures import ThreadPoolExecutor

import pytest

from cluster import Node, wait_until
from contract import Api
from gateway import Gateway, token_of

REPORT = """document: {dsl: '1.0.3', namespace: shop, name: report, version: '%s'}
do: [{write: {set: {customer: '${ . }'}}}]
"""


def listed(test, **named):
    words, schedules, after = ['-o', 'json', 'schedule', 'ls', '--definition', 'report'], [], []
    while True:
        page = test.pawl_ok(*words, *after, **named).json
        schedules += page['schedules']
        if 'next' not in page:
            return schedules
        after = ['--after', page['next']]


def test_permissions_and_versions(test):
    test.cluster(1).form()
    api = Api(Gateway(test).start())
    for version in ('1.0.0', '1.1.0'):
        api.deploy(REPORT % version)

    for number, (can, status) in enumerate([('shop/control,other/start', 403), ('shop/start', 403),
                                            ('shop/control,shop/start', 200)]):
        token = token_of(test, f'app-{number}', can)
        api.setSchedule({'everyMs': 86400000}, name='report:a', token=token, status=status)
    api.getSchedule(name='report', status=404)

    repeated = ['schedule', 'set', '--every', '24h', '--request',
                '019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42']
    test.pawl_ok(*repeated, 'report:a', namespace='shop')
    assert test.pawl(*repeated, 'report:b', namespace='shop').code != 0

    test.pawl_ok('def', 'withdraw', 'report@1.1.0', namespace='shop')
    assert api.getSchedule(name='report:a')['version'] == '1.0.0'
    api.deleteDefinitionVersion(name='report', version='1.1.0')
    kept = api.deleteDefinitionVersion(name='report', version='1.0.0', status=409)
    assert kept['reason'] == 'version-in-use'

    api.deleteSchedule(name='report:a')
    api.deleteDefinitionVersion(name='report', version='1.0.0')


@pytest.mark.slow
def test_ten_thousand_schedules_survive_a_leader_change_and_a_restore(test):
    count, cluster = 10_000, test.cluster(3).form()
    gateway = Gateway(test).start()
    api = Api(gateway)
    api.deploy(REPORT % '1.0.0')

    def create(key):
        """All schedules that are set within one minute are due at the same time."""
        due = datetime.datetime.now(datetime.UTC) + datetime.timedelta(minutes=3)
        settings = {'cron': f'{due.minute} {due.hour} * * *', 'catchUpMs': 3600000, 'input': key}
        return gateway.put(f'{gateway.shop}/schedules/report:{key}', settings).status

    with ThreadPoolExecutor(16) as pool:
        assert set(pool.map(create, range(count))) == {200}
    api.deploy(REPORT % '1.1.0')
    assert 'definition-deployed' in test.pawl_ok('audit').out

    leader = cluster.leader()
    wait_until('the first start', lambda: api.getSchedule(name='report:0')['started'], 400, 0.1)
    leader.kill()
    wait_until('all starts', lambda: all(each['started'] for each in listed(test)), 400, 10)
    before = listed(test)
    assert sorted(int(each['key']) for each in before) == list(range(count))
    assert {(each['started'], each['missed']) for each in before} == {(1, 0)}
    assert test.pawl_ok('-o', 'json', 'wf', 'count', namespace='shop').json['count'] == count

    test.pawl_ok('backup', 'create', test.path('backup'))
    for node in cluster.running():
        node.kill()
    ports = [int(address.split(':')[1]) for address in (leader.peer, leader.client)]
    restored = Node(test, 'new', test.path('new'), *ports)
    test.pawl_ok('backup', 'restore', '--resume', test.path('backup'), *restored.words()[1:])
    restored.start()
    wait_until('a leader', lambda: restored.status()['role'] == 'leader')
    assert listed(test, nodes=restored.client) == before
