"""A namespace uses no more than its quota, whoever leads; its team cannot raise it, and its
neighbours do not notice."""
from concurrent.futures import ThreadPoolExecutor

import pytest

from cluster import wait_until

DENIED, WORKFLOW_FAILED, OVER_QUOTA = 6, 7, 9
BEFORE, OPEN, TRIED = 10, 100, 200

WORK = '''
document: { dsl: '1.0.3', namespace: %s, name: work, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do: [ { work: { call: work } } ]
'''


def _deploy(test):
    for namespace in ('shop', 'other'):
        test.pawl_ok('def', 'deploy', test.write('work.yaml', WORK % namespace))


def _start(test, *words):
    return test.pawl('wf', 'start', 'work', *words, namespace='shop')


def _set(test, *words):
    """A young cluster has not heard yet that all of its nodes know quotas."""
    wait_until('the quota to be set',
               lambda: test.pawl('quota', 'set', *words, namespace='shop').code == 0)
    wait_until('all to be counted', lambda: _quota(test)['usageComplete'])


def _quota(test):
    return test.pawl_ok('-o', 'json', 'quota', 'show', namespace='shop').json['quotas'][0]


@pytest.mark.slow
def case_open_workflows_while_the_leader_dies(test):
    cluster = test.watched(3).form()
    _deploy(test)
    for _ in range(BEFORE):
        _start(test)
    _set(test, f'open={OPEN}')
    test.check('what was there is counted', _quota(test)['open'] == BEFORE, _quota(test))
    leader = cluster.leader()

    def start(number):
        if number == OPEN // 2:
            leader.kill()
        return _start(test).code

    with ThreadPoolExecutor(8) as pool:
        codes = list(pool.map(start, range(TRIED)))
    room = OPEN - BEFORE
    test.check('as many begin as there is room for, and the others hear why not',
               sorted(codes) == [0] * room + [OVER_QUOTA] * (TRIED - room), codes)
    test.check('so many are there', int(test.pawl_ok('wf', 'count', namespace='shop').out) == OPEN)
    test.pawl_ok('wf', 'start', 'work', namespace='other')
    test.check_soon('the metrics of who leads now say so', lambda: (
        f'pawl_quota_used{{namespace="shop",quota="open"}} {OPEN}' in cluster.leader().metrics()))
    test.pawl_ok('retention', 'set', '10s', namespace='shop')
    test.spawn('worker', test.words('run', '--type', 'work', '--', 'true', namespace='shop'))
    test.check_soon('all end', lambda: _quota(test)['open'] == 0)
    test.check_soon('retention frees every byte', lambda: _quota(test)['storedBytes'] == 0)
    test.check('there is room again', _start(test).code == 0)


def case_a_team_and_its_quota(test):
    test.cluster(1).form()
    _deploy(test)
    _set(test, 'starts=1/h', 'payload=100')
    team = test.path('team.pawl')
    test.pawl_ok('auth', 'create', 'team', '--out', team, '--can',
                 'start,signal,read,deploy,control,serve:*', namespace='shop')
    for words, code in (('set starts=9/s', DENIED), ('rm', DENIED), ('show', 0)):
        outcome = test.pawl('--connection', team, 'quota', *words.split(), namespace='shop')
        test.check(f'quota {words} by the team ends with {code}', outcome.code == code, outcome)
    test.check('the trail says what was set', '1/h' in test.pawl_ok('-o', 'json', 'audit').out)
    large = f'"{"x" * 200}"'
    test.spawn('worker', test.words('run', '--type', 'work', '--', 'echo', large, namespace='shop'))
    for words, code, said in ((('--input', large), OVER_QUOTA, 'the input has 202 bytes'),
                              (('--wait',), WORKFLOW_FAILED, 'the result has 202 bytes'),
                              ((), OVER_QUOTA, 'no workflow begins until 2')):
        outcome = _start(test, *words)
        test.check(said, outcome.code == code and said in outcome.err, outcome)
