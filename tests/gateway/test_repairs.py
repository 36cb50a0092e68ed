"""Repairs through the API: the `visit` precondition, statistics afterwards, and backfills."""
import json

import pytest

from cluster import wait_until
from contract import Api
from gateway import Gateway
from http_worker import Worker, serve
from stats import Stats, current

pytestmark = pytest.mark.first

LISTEN = {'listen': {'to': {'one': {'with': {'type': 'decided'}, 'correlate': {}}}}}
DECIDED = {'type': 'decided', 'data': {'approved': True}}


def deploy(api, name, tasks, version='1.0.0', **members):
    document = {'dsl': '1.0.3', 'namespace': 'shop', 'name': name, 'version': version,
                'metadata': {'pawl': {'defaults': 'standard'}}}
    api.deploy(json.dumps({'document': document, 'do': tasks, **members}))


def visits(api, run):
    """Returns the visit of each task by its name, and that of the whole run under ''."""
    why = api.explainRun(run=run)
    return {'': why['visit'], **{wait['task'].rpartition('/')[2]: wait['visit']
                                 for wait in why['waits'] if 'visit' in wait}}


def assert_stale(api, run, visit):
    before = api.getRunHistory(run=run)['events']
    problems = [api.signalRun(DECIDED, run=run, visit=visit, status=409)]
    for operation, body in (
            *((f'{verb}Run', {}) for verb in ('cancel', 'terminate', 'pause', 'resume', 'retry')),
            ('giveUpRun', {}), ('skipRunTask', {'dryRun': True}), ('moveRun', {'task': 'a'}),
            ('setRunData', {'variables': {}}), ('migrateRun', {'version': '1.0.0'})):
        problems.append(getattr(api, operation)({**body, 'visit': visit}, run=run, status=409))
    assert all('has moved on' in problem['detail'] for problem in problems), problems
    assert api.getRunHistory(run=run)['events'] == before


def answer_two_approvals(api):
    deploy(api, 'two', [{'manager': LISTEN}, {'director': LISTEN}, {'pay': {'call': 'pay'}}])
    run = api.start('two', 'two')
    seen = visits(api, run)
    api.pauseRun({'visit': seen['']}, run=run)
    api.resumeRun({'visit': seen['manager']}, run=run)
    wrong = api.signalRun({'type': 'other'}, run=run, visit=seen['manager'], status=409)
    assert 'does not accept' in wrong['detail']
    key = {'Idempotency-Key': 'approval'}
    large = {**DECIDED, 'id': 'first', 'data': 'x' * 2000}
    first = api.signalRun(large, run=run, visit=seen['manager'], headers=key)
    assert api.signalRun(large, run=run, visit=seen['manager'], headers=key) == first
    assert api.signalRun(large, run=run, visit=seen['manager'])['duplicate']
    for visit in (*seen.values(), 'made up'):
        assert_stale(api, run, visit)
    director = visits(api, run)['director']
    api.signalRun(large | {'id': 'second'}, run=run, visit=director, headers=key, status=409)
    api.signalWorkflow(DECIDED, workflowId='two', visit=director)
    fork = api.forkRun({'task': 'pay', 'workflowId': 'two again'}, run=run)['run']
    assert api.getRun(run=fork)['steps'][0]['input'] == [DECIDED['data']]
    assert_stale(api, fork, visits(api, run)['pay'])
    api.forkRun({'task': 'pay', 'visit': director}, run=run, status=400)


def change_what_a_visit_covers(api):
    again = [{'each': {'for': {'in': '[1, 2, 3]'}, 'do': [{'ask': LISTEN}]}}]
    deploy(api, 'again', again)
    run = api.start('again', 'again')
    deploy(api, 'again', again, '1.1.0')
    for change in (lambda: api.signalRun(DECIDED, run=run, visit=visits(api, run)['']),
                   lambda: api.moveRun({'task': 'each'}, run=run),
                   lambda: api.setRunData({'input': {'amount': 9000}}, run=run),
                   lambda: api.setRunData({'variables': {'amount': 9000}}, run=run),
                   lambda: api.migrateRun({'version': '1.1.0'}, run=run),
                   lambda: api.terminateRun(run=run)):
        visit = visits(api, run)['ask']
        change()
        assert_stale(api, run, visit)


def collect_events_and_pause(api):
    both = {'listen': {'to': {'all': [{'with': {'type': name},
           'correlate': {}} for name in ('decided', 'paid')]}}}
    deploy(api, 'collect', [{'both': both}, {'again': {**LISTEN, 'then': 'again'}}])
    run = api.start('collect', 'collect')
    visit = visits(api, run)['both']
    api.signalRun(DECIDED, run=run, visit=visit)
    assert_stale(api, run, visit)
    api.pauseRun(run=run)
    visit = visits(api, run)['both']
    api.signalRun({'type': 'paid'}, run=run, visit=visit)
    assert api.getRun(run=run)['status'] == 'paused'
    assert_stale(api, run, visit)
    api.resumeRun(run=run)
    for _ in range(2):
        visit = visits(api, run)['again']
        api.signalRun(DECIDED, run=run, visit=visit)
        assert_stale(api, run, visit)


def let_another_branch_advance(api):
    work = {'do': [{'one': {'call': 'branch'}}, {'two': {'call': 'branch'}}]}
    deploy(api, 'both', [{'both': {'fork': {'branches': [{'ask': LISTEN}, {'work': work}]}}}])
    run = api.start('both', 'both')
    seen = visits(api, run)
    worker = Worker(api, 'branch')
    step = worker.take()
    assert visits(api, run) == seen
    worker.report(step, output=1)
    worker.leave()
    assert_stale(api, run, seen[''])
    api.signalRun(DECIDED, run=run, visit=visits(api, run)['two'], status=409)
    api.signalRun(DECIDED, run=run, visit=seen['ask'])
    serve(api, 'branch', error={'detail': 'once'})
    failure = visits(api, run)['']
    api.retryRun({'visit': failure}, run=run)
    serve(api, 'branch', error={'detail': 'twice'})
    assert_stale(api, run, failure)


def task_figures(api, name):
    return {(task['version'], task['task']):
            (task['count'], task['failures'], task['compensations'],
             (task['workTime'] or {}).get('count', 0)) for task in current(api, name)['tasks']}


def count_repaired_runs(api):
    assert task_figures(api, 'both')['1.0.0', '/do/0/both/fork/branches/1/work/do/1/two'] == (
        2, 2, 0, 2)
    tasks = [{name: {'call': name, 'metadata': {'pawl': {'compensate': {'call': 'undo'}}}}}
             for name in ('book', 'charge', 'ship')]
    deploy(api, 'saga', tasks)
    run = api.start('saga', 'saga')
    deploy(api, 'saga', [{'added': {'set': {'a': 1}}}, *tasks], '1.1.0')
    serve(api, 'book', output={})
    api.migrateRun({'version': '1.1.0'}, run=run)
    serve(api, 'charge', output={})
    serve(api, 'ship', error={'detail': 'lost'})
    api.cancelRun(run=run)
    serve(api, 'undo', output={})
    serve(api, 'undo', output={})
    assert task_figures(api, 'saga') == {('1.0.0', '/do/0/book'): (1, 0, 1, 1),
                                         ('1.1.0', '/do/2/charge'): (1, 0, 1, 1),
                                         ('1.1.0', '/do/3/ship'): (1, 1, 0, 1)}

    branches = [{'left': {'call': 'left'}},
                {'right': {'do': [{'first': {'call': 'first'}}, {'last': {'call': 'last'}}]}}]
    deploy(api, 'wide', [{'all': {'fork': {'branches': branches}}}])
    run = api.start('wide', 'wide')
    serve(api, 'first', output={})
    api.terminateRun(run=run)
    api.forkRun({'task': 'last'}, run=run)
    serve(api, 'left', output={})
    assert task_figures(api, 'wide')['1.0.0', '/do/0/all/fork/branches/0/left'] == (2, 0, 0, 1)


def approve_in_bulk(api):
    deploy(api, 'bulk', [{'manager': LISTEN}, {'director': LISTEN}, {'pay': {'call': 'pay'}}])
    moved, stayed = api.start('bulk', 'moved'), api.start('bulk', 'stayed')
    query = f'definition = bulk and @changed <= {api.listEvents(after="now")["next"]}'
    assert api.countWorkflows(q=query)['count'] == 2
    api.signalRun(DECIDED, run=moved)
    batch = api.startBatch({'operation': 'signal', 'query': query, 'event': DECIDED})['batchId']
    wait_until('the batch', lambda: api.getBatch(batchId=batch)['state'] == 'completed')
    assert api.getBatch(batchId=batch)['applied'] == 1
    assert 'director' in visits(api, moved) and 'director' in visits(api, stayed)
    assert api.countWorkflows(q=query)['count'] == 0
    for value in ('now', '7', '2026-12-31', '9' * 20 + '-a'):
        assert 'cursor' in api.countWorkflows(q=f'@changed <= {value}', status=400)['detail']


def count_and_stop_a_backfill(api):
    deploy(api, 'tick', [{'tick': {'call': 'tick'}}], schedule={'cron': '* * * * *'})
    api.pauseSchedule(name='tick')
    year = {'from': '2023-01-01T00:00:00.000Z', 'until': '2024-01-01T00:00:00.000Z'}
    hour = {'from': '2023-06-01T00:00:00.000Z', 'until': '2023-06-01T01:00:00.000Z'}

    def count(period):
        return api.backfillSchedule({**period, 'dryRun': True}, name='tick')['backfill']['total']

    def backfill():
        return api.listSchedules()['schedules'][0].get('backfill')
    assert (count(year), count(hour), backfill()) == (525_600, 60, None)
    started = api.listSchedules()['schedules'][0]['started']
    assert api.backfillSchedule(hour, name='tick')['backfill'] == {**hour, 'total': 60, 'done': 0}
    wait_until('the hour to be backfilled', lambda: backfill() is None)
    assert (count(year), count(hour)) == (525_540, 0)
    assert api.listSchedules()['schedules'][0]['started'] == started + 60

    api.setQuota({'maxOpen': api.countWorkflows(q='status in (running, waiting)')['count'] + 5})
    api.resumeSchedule(name='tick')
    api.backfillSchedule(year, name='tick')
    wait_until('progress', lambda: backfill()['done'] > 0)
    assert 'another range' in api.stopBackfill(hour, name='tick', status=409)['detail']
    stopped = api.stopBackfill(year, name='tick')
    assert (stopped['paused'], stopped['backfilledTo'], backfill()) == (False, None, None)
    records = [(record['operation'], record['detail'])
               for record in api.listAuditRecords()['records'][:2]]
    assert records == [('schedule-backfill-stopped', 'tick'), ('schedule-backfilled', 'tick')]


def migrate_a_loop_that_lacks_data(test, api):
    loop = {'each': {'for': {'in': '[1, 2, 3]'}, 'do': [{'ask': LISTEN}],
                     'metadata': {'pawl': {'collect': '$item'}}}}
    find = {'set': {'risk': 95}}
    deploy(api, 'risky', [{'find': find}, loop])
    lacking, repaired = (api.start('risky', name) for name in ('lacking', 'repaired'))
    deploy(api, 'risky', [{'find': {**find, 'export': {'as': '.'}}}, loop,
                          {'check': {'set': {'stop': '${ $context.risk > 70 }'}}}], '1.1.0')
    dry = {'version': '1.1.0', 'dryRun': True}
    assert 'check reads $context.risk' in api.migrateRun(dry, run=repaired, status=409)['detail']
    api.setRunData({'variables': {'risk': 95}}, run=repaired)
    api.signalRun(DECIDED, run=repaired)
    progress = [{'task': '/do/1/each', 'items': [], 'finished': 1, 'total': 3}]
    wait_until('the second item', lambda: api.getRun(run=repaired)['loops'] == progress)
    assert api.explainRun(run=repaired)['loops'] == progress
    assert api.getRunHistory(run=repaired)['events'][-1]['items'] == [1]
    assert api.migrateRun(dry, run=repaired)['collected'][0]['results'] == 1
    for command, part in (('why', '1 of 3 items'), ('show', '1 of 3 items'),
                          ('history', 'items=[1]'),
                          ('migrate --to 1.1.0 --dry-run', 'room for 1048570 more bytes')):
        assert part in test.pawl_ok('wf', *command.split(), 'repaired', '-n', 'shop').out
    batch = api.startBatch({'operation': 'migrate', 'query': 'definition = risky',
                            'version': '1.1.0'})['batchId']
    wait_until('the batch', lambda: api.getBatch(batchId=batch)['state'] == 'completed')
    [rejection] = api.getBatch(batchId=batch)['rejections']
    assert rejection['run'] == lacking and '$context.risk' in rejection['reason']
    assert [api.getRun(run=run)['version'] for run in (lacking, repaired)] == ['1.0.0', '1.1.0']


def test_repairs(test):
    test.cluster(1, worker_lease='10m').form()
    api = Api(Gateway(test, *Stats(test).start().gateway_options).start())
    answer_two_approvals(api)
    approve_in_bulk(api)
    change_what_a_visit_covers(api)
    collect_events_and_pause(api)
    let_another_branch_advance(api)
    count_repaired_runs(api)
    migrate_a_loop_that_lacks_data(test, api)
    count_and_stop_a_backfill(api)
