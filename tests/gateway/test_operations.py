"""One scenario calls every operation with real content; Api checks each response's schema."""
import hashlib
import pathlib
import re
import shutil
import struct

import pytest

from cluster import SUPPORT, wait_until
from contract import Api
from gateway import Gateway
from http_worker import Worker, detach_new, offer_form, open_task, serve
from large import LargeWorker, definition, rows
from stats import Stats
from stranger import pack

pytestmark = pytest.mark.first

TRIP = '''# Books a room, charges a card and waits for approval.
document:
  dsl: '1.0.3'
  namespace: shop
  name: trip
  version: '1.0.0'
  metadata: { pawl: { defaults: standard, attributes: { customer: '${ .customer }' } } }
timeout: { after: PT1H }
do:
  - book:
      call: room.book
      with: { nights: 2 }
      export: { as: '{ room: .room }' }
      metadata: { pawl: { compensate: { call: room.cancel, with: { room: '${ $output.room }' } } } }
  - charge: { call: card.charge, with: { amount: 20 } }
  - approval: { listen: { to: { one: { with: { type: approved }, correlate: {} } } } }
'''
FAMILY = '''document: { dsl: '1.0.3', namespace: shop, name: family, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - both:
      fork:
        branches:
          - child: { run: { workflow: { namespace: shop, name: hold, version: '1.0.0' } } }
          - rest: { wait: PT1H }
'''
ECHO = '''document: { dsl: '1.0.3', namespace: shop, name: echo, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do: [rest: { wait: PT0.001S }]
'''
REPORT = '''document: { dsl: '1.0.3', namespace: shop, name: report, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
schedule: { cron: '0 6 1 1 *' }
do:
  - fetch: { call: http, with: { method: get, endpoint: 'https://example.com/report' } }
'''
# A user's payload keeps names that the gateway would rename in its own fields.
PAYLOAD = {'says': 'asked-for', 'areMore': None, 'fault': {'because': 2**63 + 1}}
TRACEPARENT = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01'
# Fields that only oversized data or a damaged node produces, or a disk that fills up.
UNSEEN_FIELDS = {
    'Workflow.variablesOmitted', 'Workflow.omitted', 'WorkflowStep.inputOmitted',
    'Compensation.inputOmitted', 'FeedEvent.valueOmitted', 'NodeStatus.waitingFor',
    'NodeStatus.stoppedReason', 'NodeStatus.quarantineReason', 'NodeStatus.divergence',
    'NodeStatus.daysUntilFull', 'ClusterNode.daysUntilFull', 'NodeStatus.quarantinedVersions',
    'NodeStatus.recoveryCause', 'NodeStatus.stalled',
    'NodeStatus.verifyingStore', 'ControlResult.lastingWorkPartial',
    # Checked in tests/process/engine/test_deletion.py:
    'ControlResult.deletedChildCount', 'ControlResult.remainingChildCount',
    'ControlResult.remainingChildren',
    # Checked in tests/process/serve/test_serve_erasure.py:
    'Batch.archiveNotSearched',
    # Checked in tests/compat/stored/test_stored_runtimes.py:
    'Wait.runtimeChange',
    # Checked in tests/process/engine/test_connect_verdicts.py:
    'Wait.doubt', 'ControlResult.batch',
    # Checked in tests/sdk/functions/test_repair_and_restore.py:
    'ControlResult.kept', 'Workflow.cancelKept',
}


class Target:
    """Calls the operations on one workflow, either by its ID or by its run."""

    def __init__(self, api, by, definition, name, value=None, **fields):
        self.api, self.by, self.id = api, by, f'{name} {by}/é%'
        self.run = api.start(definition, self.id, value, **fields)

    def __getattr__(self, name):
        where = {'workflowId': self.id} if self.by == 'Workflow' else {'run': self.run}
        operation = getattr(self.api, name.replace('_', self.by))
        return lambda *body, **options: operation(*body, **where, **options)

    def reasons(self):
        return sorted(wait['reason'] for wait in self.explain_()['waits'])


def queue_a_start(api):
    body = {'definition': 'ask', 'workflowId': 'turns', 'onConflict': 'queue'}
    first, second = (api.startWorkflow(body, status=201) for _ in range(2))
    assert (second['queued'], second['status']) == (True, 'waiting')
    assert api.getRun(run=first['run'])['nextRun'] == second['run']
    assert api.getRun(run=second['run'])['queuedBehind'] == first['run']
    assert api.explainRun(run=second['run'])['waits'][0]['reason'] == 'queued'
    assert api.getRunState(run=first['run']) == {'run': first['run'], 'fresh': True}
    assert api.getWorkflowState(workflowId=first['workflowId'])['fresh']

    time = '2100-01-01T00:00:00.000Z'
    delayed = api.startWorkflow({'definition': 'ask', 'startAt': time}, status=201)
    assert (delayed['startAt'], delayed['status']) == (time, 'waiting')
    assert api.getRun(run=delayed['run'])['startAt'] == time
    assert api.explainRun(run=delayed['run'])['waits'][0]['dueAt'] == time
    api.cancelRun({}, run=delayed['run'])
    assert 'offset' in api.startWorkflow({'definition': 'ask', 'startAt': time[:-1]},
                                         status=400)['detail']
    assert api.createFollowToken({}, workflowId='turns')['path'].count('pft_') == 1
    for started in (second, first):
        api.terminateRun({}, run=started['run'])
        assert b'"terminated"' in api.followRun(run=started['run'])
        if started is first:
            assert b'"terminated"' in api.followWorkflow(workflowId='turns')
        api.deleteRun(run=started['run'])


def renew_a_deadline(api):
    api.deploy("document: { dsl: '1.0.3', namespace: shop, name: late, version: '1.0.0' }\n"
               'timeout: { after: PT0.1S }\ndo: [ nap: { call: nap } ]')
    where = {'run': api.startWorkflow({'definition': 'late'})['run']}
    wait_until('the deadline', lambda: 'overdueSince' in api.explainRun(**where)['waits'][0])
    assert api.skipRunTask({}, status=409, **where)['reason'] == 'deadline-passed'
    assert api.skipRunTask({'renewDeadline': True}, **where)['status'] == 'completed'
    api.deleteRun(**where)
    api.deleteDefinitionVersion(name='late', version='1.0.0')


def deploy_definitions(api):
    for name in ('ask', 'hear', 'hold'):
        api.deploy(pathlib.Path(SUPPORT, f'{name}.yaml').read_text())
    assert api.deploy(TRIP, status=201)['existing'] is False
    assert api.deploy(TRIP, status=200)['existing'] is True
    api.deploy(TRIP.replace("'1.0.0'", "'1.1.0'").replace('- charge:', '- pay:'))
    api.deploy(FAMILY)
    api.deploy(ECHO)
    assert api.startWorkflow({'definition': 'echo', 'input': PAYLOAD},
                             headers={'Prefer': 'wait=60'}, status=200)['output'] == PAYLOAD
    api.deploy("document: {dsl: 1.0.3, namespace: shop, name: refusal, version: 1.0.0}\n"
               "do: [stop: {raise: {error: {type: 'https://example.com/no', status: 400}}}]")
    assert api.startWorkflow({'definition': 'refusal'})['error']['status'] == 400
    assert 'start a connector' in api.deploy(REPORT)['warnings'][0]['message']
    first = api.listDefinitions(name='trip', limit=1)
    second = api.listDefinitions(name='trip', after=first['next'])
    assert [page['definitions'][0]['version'] for page in (first, second)] == ['1.0.0', '1.1.0']
    assert api.getDefinition(name='trip')['version'] == '1.1.0'
    assert api.getDefinitionVersion(name='trip', version='1.0.0')['source'] == TRIP
    api.deleteDefinitionVersion(name='hold', version='1.0.0', status=409)
    api.deploy(ECHO.replace("'1.0.0'", "'2.0.0'"))
    assert api.withdrawDefinitionVersion(name='echo', version='2.0.0')['latest'] == '1.0.0'
    assert api.getDefinitionVersion(name='echo', version='2.0.0')['withdrawn']
    assert api.listDefinitions(name='echo')['definitions'][1]['withdrawn']
    assert api.restoreDefinitionVersion(name='echo', version='2.0.0')['latest'] == '2.0.0'
    assert api.deleteDefinitionVersion(name='echo', version='2.0.0')['latest'] == '1.0.0'


def complete_a_trip(api, by):
    trip = Target(api, by, 'trip', 'trip', {'customer': by, **PAYLOAD}, version='1.0.0', priority=2)
    assert trip.get_Result(status=202)['status'] == 'running'
    assert trip.reasons() == ['no-worker']
    booked = serve(api, 'room.book', output={'room': 7})
    assert trip.signal_({'type': 'approved', 'id': 'a', 'data': PAYLOAD})['duplicate'] is False
    shown = trip.get_()
    assert shown['input'] == {'customer': by, **PAYLOAD}
    assert (shown['variables'], shown['attributes']) == ({'room': 7}, {'customer': by})
    assert shown['steps'][0]['fence'] == booked['fence']
    assert shown['compensations'][0]['input'] == {'room': 7}
    assert shown['pendingEvents'] == [{'type': 'approved', 'id': 'a'}]

    assert trip.pause_({'reason': 'stocktaking', 'actor': 'ada'})['status'] == 'paused'
    assert any('(ada)' in wait.get('actor', '') for wait in trip.explain_()['waits'])
    change = trip.set_Data({'variables': {'vip': True}, 'input': {'amount': 5}, 'dryRun': True})
    assert change['input'] == {'before': {'amount': 20}, 'after': {'amount': 5}}
    assert trip.get_()['variables'] == {'room': 7}
    trip.set_Data({'variables': {'vip': True}})
    assert trip.get_()['variables'] == {'room': 7, 'vip': True}
    assert trip.resume_()['status'] == 'running'
    assert trip.move_({'task': 'approval', 'input': {}, 'dryRun': True})['run'] == trip.run
    migration = {'version': '1.1.0', 'taskMap': {'charge': 'pay'}}
    assert {task['after']: task['effect']
            for task in trip.migrate_({**migration, 'dryRun': True})['tasks']} == {
                '/do/0/book': 'compensable', '/do/1/pay': 'continues'}
    assert trip.migrate_(migration)['version'] == '1.1.0'
    trip.skip_Task({'output': {'paid': True}})
    assert trip.get_Result(headers={'Prefer': 'wait=60'}, status=200)['output'] == [PAYLOAD]
    assert trip.get_()['output'] == [PAYLOAD]

    history = trip.get_History()
    dispatched = next(event for event in history['events'] if event['event'] == 'step-dispatched')
    assert dispatched['fence'] == booked['fence']
    assert 'operator-request' in [event['event'] for event in history['events']]
    assert trip.get_History(after=history['next'])['events'] == []
    assert trip.delete_(dryRun=True)['run'] == trip.run
    assert trip.delete_(unchangedSince=history['next'], reason='archived')['status'] == 'deleted'
    trip.get_(status=404)


def fail_and_compensate_a_trip(api, by):
    trip = Target(api, by, 'trip', 'failed', {'customer': 'acme'}, version='1.0.0')
    serve(api, 'room.book', output={'room': 8})
    declined = {'type': 'https://example.com/declined', 'title': 'Declined', 'detail': 'no funds',
                'status': 402, 'retryable': False}
    serve(api, 'card.charge', error=declined)
    assert trip.get_Result(headers={'Prefer': 'wait=60'}, status=424)['error']['status'] == 402
    assert trip.get_()['error']['instance'] == '/do/1/charge'
    assert trip.reasons() == ['failed']
    assert trip.retry_()['status'] == 'running'
    assert trip.cancel_()['pendingCompensations'] == 1
    assert 'compensation' in trip.reasons()
    serve(api, 'room.cancel', output=None)
    trip.get_Result(headers={'Prefer': 'wait=60'}, status=424)
    assert 'compensation-step-completed' in [e['event'] for e in trip.get_History()['events']]

    hold = Target(api, by, 'hold', 'forked')
    serve(api, 'payment.charge', output=1)
    fork = hold.fork_({'task': 'charge', 'workflowId': f'fork-{by}'})
    assert (fork['sourceRun'], fork['workflowId']) == (hold.run, f'fork-{by}')
    assert api.getRun(run=fork['run'], namespace='-')['namespace'] == 'shop'
    api.terminateRun(run=fork['run'])


def control_a_parent(api, by):
    family = Target(api, by, 'family', 'family')
    shown = family.get_()
    assert len(shown['positions']) == 2
    fork = family.fork_({'task': 'rest', 'workflowId': 'second-family', 'dryRun': True})
    assert fork['restartedCount'] == 1
    child = shown['steps'][0]['childWorkflowId']
    assert wait_until('the child', lambda: api.request('getWorkflow', workflowId=child)
                      .json.get('parentRun')) == family.run
    assert family.reasons() == ['child-workflow', 'timer']
    assert family.pause_()['awaitedChildren'] == [{'namespace': 'shop', 'workflowId': child}]
    assert family.terminate_()['affectedChildren'] == 1
    family.get_History()
    api.getWorkflowResult(workflowId=child, headers={'Prefer': 'wait=60'}, status=424)


def explain_a_batch_loop(api):
    source = '''document: { dsl: '1.0.3', namespace: shop, name: loop, version: '1.0.0',
      metadata: {pawl: {defaults: standard}}}
do:
  - wide: { set: '${ [range(20000) | { (tostring): 1 }] }' }
  - all:
      for: { in: '[1, 2]' }
      metadata: { pawl: { concurrency: 2 } }
      do: [ { rest: { wait: PT1H } } ]
'''
    api.deploy(source)
    loop = Target(api, 'Workflow', 'loop', 'loop')
    wait_until('both items', lambda: loop.reasons() == ['timer', 'timer'])
    assert [wait['items'] for wait in loop.explain_()['waits']] == [[0], [1]]
    assert len(loop.get_()['loops']) == 1
    assert loop.get_History()['events'][-1]['items'] == [1]
    assert api.listEvents(types='wait-started')['events'][-1]['items'] == [1]
    api.deploy(source.replace('1.0.0', '1.1.0') + '  - last: { wait: PT1H }')
    migrated = loop.migrate_({'version': '1.1.0', 'dryRun': True})
    assert migrated['collected']
    assert migrated['dataUnchecked']


def blocked_workflow(api, by, name):
    ask = Target(api, by, 'ask', name)
    while not ask.get_()['incidents']:
        serve(api, 'bank.charge', error={'detail': 'the bank is down'})
    return ask


def resolve_incidents(api):
    for by in ('Workflow', 'Run'):
        ask = blocked_workflow(api, by, 'abandoned')
        assert ask.get_Result(status=409)['code'] == 'INCIDENT_OPEN'
        ask.get_Result(waitThroughIncidents=True, status=202)
        assert ask.reasons() == ['incident']
        assert ask.giveUp_({'incident': 1})['status'] == 'faulted'
    blocked = [blocked_workflow(api, 'Run', name) for name in 'ab']
    [cause] = api.listIncidentCauses(namespace='-')['causes']
    assert cause['count'] == 2
    assert 'bank is down' in api.listWorkflows(details=True)['workflows'][0]['errorMessage']
    assert api.countWorkflows(q='incident = true', details=True)['tasks'][0]['open'] == 2
    assert api.listAuditRecords()['records'][0]['operation'] == 'incidents-resolved'
    cause = cause['cause']
    assert {each['run'] for each in api.listIncidents(cause=cause)['incidents']} == {
        ask.run for ask in blocked}
    key = {'Idempotency-Key': 'resolve'}
    assert api.resolveIncidents({'resolution': 'retry'}, cause=cause, headers=key)['resolved'] == 2
    while not all(ask.reasons() == ['incident'] for ask in blocked):
        serve(api, 'bank.charge', error={'detail': 'the bank is still down'})
    assert api.resolveIncidents({'resolution': 'retry'}, cause=cause, headers=key)['leftOpen'] == 2
    assert [ask.reasons() for ask in blocked] == [['incident']] * 2
    early = {'resolution': 'give-up', 'raisedUntil': blocked[0].get_()['incidents'][0]['raisedAt']}
    assert api.resolveIncidents(early, cause=cause)['resolved'] == 0
    api.setQuota({'maxPayloadBytes': 16})
    oversized = api.resolveIncidents({'resolution': 'skip', 'output': 'x' * 20}, cause=cause)
    assert [each['code'] for each in oversized['rejections']] == ['QUOTA_PAYLOAD'] * 2
    api.deleteQuota()
    assert api.resolveIncidents({'resolution': 'skip', 'output': 3}, cause=cause) == {
        'resolved': 2, 'rejections': [], 'next': None}
    assert [ask.get_Result(status=200)['output'] for ask in blocked] == [3, 3]
    assert 'resolvedAt' in blocked[0].get_()['incidents'][0]


def replace_and_delete_a_failed_trip(api):
    def fail():
        serve(api, 'room.book', output={'room': 7})
        return serve(api, 'card.charge', error={'detail': 'declined'})['run']

    trip, where = {'definition': 'trip', 'input': {'customer': 'ada'}}, {'workflowId': 'replaced'}
    api.startWorkflow({**trip, **where})
    trip['onReuse'] = 'allow'
    assert fail() == api.startWorkflow({**trip, **where})['replacedRun']
    assert fail() == api.signalWithStart({**trip, 'event': {'type': 'x'}}, **where)['replacedRun']
    deleted = api.deleteRun(run=fail())
    assert (deleted['discardedSignals'], deleted['discardedCompensations']) == (1, 1)


def renew_a_compensation(api):
    for number in (1, 2):
        api.deploy(f"""
            document: {{dsl: 1.0.3, namespace: shop, name: hire, version: {number}.0.0,
              metadata: {{pawl: {{defaults: standard}}}}}}
            do:
            - hire: {{call: hire, metadata: {{pawl: {{compensate: {{call: return{number}}}}}}}}}
            - use: {{wait: P1D}}
            """)
    run = api.start('hire', 'hire', version='1.0.0')
    serve(api, 'hire', output={})
    assert api.migrateRun({'version': '2.0.0'}, run=run)['outdatedCompensations'] == 1
    renewal = {'version': '2.0.0', 'renewCompensations': True,
               'visit': api.explainRun(run=run)['visit']}
    assert api.migrateRun(renewal, run=run)['renewedCompensations'] == 1


def follow_a_migrated_step(api):
    for number, first in ((1, ''), (2, 'check: {set: {n: 1}},')):
        api.deploy(f"""
            document: {{dsl: 1.0.3, namespace: shop, name: lend, version: {number}.0.0,
              metadata: {{pawl: {{defaults: standard}}}}}}
            do: [{first} lend: {{call: lend}}]
            """)
    before = api.listEvents(after='now')['next']
    api.migrateRun({'version': '2.0.0'}, run=api.start('lend', 'lend', version='1.0.0'))
    serve(api, 'lend', output={})

    for page in (api.getWorkflowHistory(workflowId='lend'), api.listEvents(after=before)):
        paths = {(event['task'], event.get('originalTask'))
                 for event in page['events'] if event.get('type') == 'lend'}
        assert paths == {('/do/0/lend', None), ('/do/1/lend', '/do/0/lend')}


def state_consequences(api):
    old, new = (f"""
        document:
          {{dsl: 1.0.3, namespace: shop, name: fee, version: {number}.0.0, metadata: {{
            designer: {{}},
            pawl: {{defaults: safe, onMigrate: {{updates: [{{title: Tax, as: .tax = 1}}]}}}}}}}}
        timeout: {{after: P{number}D}}
        do: [bill: {{call: fee.bill, with: {{fee: '${{ $context.fee }}'}}}},
             rest: {{wait: PT{number}S}}]
        """ for number in (1, 2))
    assert api.diffDefinitions({'from': old, 'to': new})['consequences'][0]['renewable']

    api.deploy(old)
    run = api.start('fee', 'fee')
    serve(api, 'fee.bill', error={'type': 'validation', 'status': 400, 'retryable': False})
    edit = api.setRunData({'variables': {'fee': 5}, 'dryRun': True}, run=run)
    assert edit['outdatedSteps'] == [{'task': '/do/0/bill', 'incident': 1, 'arguments': {'fee': 5}}]

    api.deploy(new)
    stated = api.migrateRun({'version': '2.0.0', 'renewDeadlines': True}, run=run)['consequences']
    assert [each['kind'] for each in stated] == ['deadline-renewed', 'value-changed']
    api.terminateRun({}, run=run)


def cancel_too_late(api):
    api.deploy("""
        document: {dsl: 1.0.3, namespace: shop, name: parcel, version: 1.0.0,
                   metadata: {pawl: {defaults: safe}}}
        do:
        - send: {call: parcel.send, metadata: {pawl: {commit: true}}}
        - travel: {wait: P1D}
        """)
    run = api.start('parcel', 'parcel')
    serve(api, 'parcel.send', output={})
    assert api.cancelRun({}, run=run)['committed'] and api.getRun(run=run)['committed']


def preview_what_a_cancel_leaves(api):
    api.deploy("""
        document: {dsl: 1.0.3, namespace: shop, name: posting, version: 1.0.0,
                   metadata: {pawl: {defaults: safe}}}
        do:
        - check: {call: posting.check, metadata: {pawl: {harmless: true}}}
        - hold: {call: posting.hold, metadata: {pawl: {compensate: {call: posting.free}}}}
        - post: {call: posting.post}
        - rest: {wait: P1D}
        """)
    run = api.start('posting', 'posting')
    for name in ('check', 'hold', 'post'):
        serve(api, f'posting.{name}', output={})

    preview = api.cancelRun({'dryRun': True}, run=run)
    assert [work['task'] for work in preview['lastingWork']] == ['/do/2/post']
    assert api.getRun(run=run)['status'] == 'waiting'


def preview_a_cancel_that_pauses(api):
    api.deploy("""
        document: {dsl: 1.0.3, namespace: shop, name: loan, version: 1.0.0}
        do: [lend: {call: loan.lend, metadata: {pawl: {compensate: {call: loan.recall}}}}]
        """)
    run = api.start('loan', 'loan')
    serve(api, 'loan.lend', outcome='failed', error={'effect': 'unknown', 'retryable': False})
    preview = api.cancelRun({'dryRun': True}, run=run)
    assert (preview['cancelling'], preview['undecidedCompensations']) == (True, 1)

    listed, = api.listWorkflows(q=f'@run = {run}', details=True)['workflows']
    assert listed['errors'][0]['effect'] == 'unknown'
    api.terminateRun({}, run=run)


def leave_unknown_outcomes(api):
    api.deploy("""
        document: {dsl: 1.0.3, namespace: shop, name: doubt, version: 1.0.0,
                   metadata: {pawl: {defaults: safe}}}
        do:
        - first: {call: lend, metadata: {pawl: {compensate: {call: recall}}}}
        - each:
            for: {in: '[1]'}
            metadata: {pawl: {concurrency: 2}}
            do:
            - second:
                call: lend
                metadata: {pawl: {compensate: {call: recall}, compensateOn: [completed, unknown]}}
        """)
    run = api.start('doubt', 'doubt')
    serve(api, 'lend', output={})
    silent = Worker(api, 'lend')
    silent.take()
    assert api.cancelRun({}, run=run)['draining'] == 1
    api.skipRunTask({}, run=run)
    silent.leave()
    serve(api, 'recall', output={})
    assert api.terminateRun({}, run=run)['unknownOutcomes'] == 2
    assert api.listWorkflows(q=f'@run = {run}', details=True)['workflows'][0]['unknownKeys']
    second, first = api.getRun(run=run)['unknownSteps']
    assert (second['items'], second['compensated'], first['interrupted']) == ([0], True, True)
    assert api.explainRun(run=run)['unknownSteps'] == [second, first]
    assert api.explainRun(run=run)['waits'][0]['repairs'][0]['needs'] == 'key'
    api.settleRunStep({'effect': 'done', 'key': first['key'], 'renewDeadline': True}, run=run)
    assert 'unknownOutcomes' not in api.settleWorkflowStep({'effect': 'none'}, workflowId='doubt')

    run = api.start('doubt', 'accepted')
    serve(api, 'lend', error={'effect': 'done'})
    assert api.setRunData({'input': 1}, run=run)['warning']['reason'] == 'step-accepted'
    api.giveUpRun({}, run=run)
    assert api.getRun(run=run)['error']['effect'] == 'done'


def report_too_late(api):
    reports = {'result': {'output': 4711}, 'error': {'error': {'effect': 'done'}},
               'omitted': {'output': 'x' * 70_000}}
    for field, report in reports.items():
        run = api.start('doubt', f'late-{field}')
        worker = Worker(api, 'lend')
        step = worker.take()
        api.terminateRun({}, run=run)
        assert worker.report(step, **report) == 'STALE'
        worker.leave()

        late = api.getRun(run=run)['unknownSteps'][0]['lateReport']
        assert late['effect'] == 'done' and late[field]
        api.settleRunStep({'effect': 'done'}, run=run)


def fail_a_harmless_step(api):
    api.deploy("""
        document: {dsl: 1.0.3, namespace: shop, name: guess, version: 1.0.0,
                   metadata: {pawl: {defaults: safe}}}
        do: [ask: {call: rate.guess, metadata: {pawl: {harmless: true}}}]
        """)
    run = api.start('guess', 'guess')
    serve(api, 'rate.guess', error={'type': 'runtime', 'status': 400, 'effect': 'unknown'})

    (wait,) = api.explainRun(run=run)['waits']
    assert (wait['effect'], wait['harmless']) == ('unknown', True)
    api.cancelRun({}, run=run)


def leave_a_note(api):
    api.deploy("""
        document: {dsl: 1.0.3, namespace: shop, name: quotes, version: 1.0.0,
          metadata: {pawl: {defaults: standard}}}
        do:
        - both:
            fork:
              branches:
              - quote: {call: rate.quote, metadata: {pawl: {harmless: true}}}
              - fix: {call: rate.fix}
        """)
    run = api.start('quotes', 'quotes')
    workers = [Worker(api, 'rate.quote'), Worker(api, 'rate.fix')]
    for worker in workers:
        worker.take()
    assert api.cancelRun({}, run=run)['noteCount'] == 1
    for worker in workers:
        worker.leave()

    for answer in (api.getRun(run=run), api.explainRun(run=run)):
        steps = {step['type']: step for step in answer['unknownSteps']}
        assert (answer['unknownOutcomes'], answer['noteCount']) == (2, 1)
        assert steps['rate.quote']['note'] == 'harmless' and steps['rate.fix']['undeclared']
    assert api.settleRunStep({'effect': 'none', 'notes': True}, run=run)['unknownOutcomes'] == 1
    api.settleRunStep({'effect': 'none'}, run=run)


def delete_unsettled_runs(api):
    api.deploy("""
        document: {dsl: 1.0.3, namespace: shop, name: lender, version: 1.0.0,
          metadata: {pawl: {defaults: standard}}}
        do: [lend: {run: {workflow: {namespace: shop, name: doubt, version: 1.0.0}}}]
        """)
    for name in ('alone', 'in-a-batch', 'only-this'):
        api.start('lender', name)
        silent = Worker(api, 'lend')
        silent.take()
        api.terminateWorkflow({}, workflowId=name)
        [step] = api.getWorkflow(workflowId=name)['steps']
        api.getWorkflowResult(workflowId=step['childWorkflowId'], headers={'Prefer': 'wait=60'},
                              status=424)
        silent.leave()

    assert api.deleteWorkflow(workflowId='alone', status=409)['reason'] == 'children-remain'
    assert api.deleteWorkflow(workflowId='only-this', onlyThese=True)['remainingChildCount'] == 1
    api.deleteWorkflow(workflowId=step['childWorkflowId'])
    assert api.deleteWorkflow(workflowId='alone', children=True)['unsettledChildCount'] == 1
    batch = api.startBatch({'operation': 'delete', 'children': True, 'onlyThese': True,
                            'query': '@workflowId = in-a-batch and @unsettled = true'})
    assert wait_until('the batch', lambda: api.getBatch(batchId=batch['batchId'])
                      .get('unsettledCount')) == 2, 'the parent and its child'


def search_and_batch(api):
    runs = [api.start('hear', f'order-{n}', {'order': n}, attributes={'n': n}) for n in range(5)]
    first = api.listWorkflows(q='n >= 1', definition='hear', limit=3)
    rest = api.listWorkflows(q='n >= 1', after=first['next'], namespace='-')
    assert {each['run'] for each in first['workflows'] + rest['workflows']} == set(runs[1:])
    assert (len(first['workflows']), rest['next']) == (3, None)
    assert api.gateway.get('/v1/namespaces/shop/workflow-count?status=waiting').json['count'] == 5
    assert api.countWorkflows(definition='hear')['count'] == 5
    for search in (api.listWorkflows, api.countWorkflows):
        assert 'custmer' in search(q='custmer = acme')['warning']
    assert api.completeStep({'key': detach_new(api, 'clean'), 'output': 1})['repeated'] is False
    api.failStep({'key': detach_new(api, 'infected'), 'error': {'detail': 'a virus'}})
    task = {'taskId': open_task(api, 'asked')}
    assert api.claimHumanTask(**task)['actor'] == api.getHumanTask(**task)['claimedBy']
    api.releaseHumanTask(**task)
    assert 'claimedBy' not in api.getHumanTask(**task)
    clerk = api.createCredential({'namespace': 'shop', 'permissions': ['work'],
                                  'groups': ['some', 'all']})
    assert api.whoami(token=clerk['token'])['groups'] == ['some', 'all']
    assert len(api.listHumanTasks(token=clerk['token'], workflowId='asked')['tasks']) == 1
    api.revokeCredential(name=clerk['name'])
    assert api.listHumanTasks(q='no such words')['tasks'] == []
    api.completeHumanTask({'data': True}, **task)
    assert api.listHumanTasks(decided='true')['tasks'][0]['id'] == task['taskId']
    for name in ('clean', 'infected', 'asked'):
        api.deleteWorkflow(workflowId=name)
    api.publishEvent({'type': 'order.paid', 'data': {'order': 0}}, ttlMs=3600000)
    wait_until('the event', lambda: 'approved' in api.getRun(run=runs[0])['position'])

    def finish(batch):
        return wait_until('the batch', lambda: (shown := api.getBatch(batchId=batch['batchId']))
                          ['state'] == 'completed' and shown)
    assert finish(api.startBatch({'operation': 'signal', 'query': 'n = 0',
                                  'event': {'type': 'approved'}}))['applied'] == 1
    api.getRunResult(run=runs[0], status=200)
    rejected = finish(api.startBatch({'operation': 'delete', 'query': 'n = 1'}))
    assert rejected['rejections'][0]['run'] == runs[1]
    slow = api.startBatch({'operation': 'pause', 'query': 'n >= 1', 'rate': '1/h'}, status=201)
    assert slow['rate'] == '1/h'
    assert [change(batchId=slow['batchId'])['state'] for change in (
        api.pauseBatch, api.resumeBatch, api.stopBatch)] == ['paused', 'running', 'stopped']
    assert len(api.listBatches()['batches']) == 3
    listed = {'operation': 'settle', 'effect': 'none', 'query': '', 'keys': ['typo']}
    [result] = api.evaluateBatch(listed)['results']
    [rejection] = finish(api.startBatch(listed))['rejections']
    assert result['example'] == rejection['entry'] == 'typo'
    assert result['reason'] == rejection['stableReason'] == 'batch-entry-unknown'
    assert result['values'] == rejection['values'] == {'isKey': True}
    assert 'event' in api.startBatch({'operation': 'signal', 'query': 'n = 0'},
                                     status=400)['detail']


def signal_with_start_and_reply(api):
    api.deploy('''document: { dsl: '1.0.3', namespace: shop, name: desk, version: '1.0.0',
      metadata: {pawl: {defaults: standard}}}
do:
  - ask: { listen: { to: { one: { with: { type: asked }, correlate: {} } } } }
  - open: { listen: { to: { one: { with: { type: opened }, correlate: {} } } } }
  - answer: { call: pawl.reply }
  - last: { listen: { to: { one: { with: { type: closed }, correlate: {} } } } }
''')
    start = {'definition': 'desk', 'event': {'type': 'asked'}}
    assert api.signalWithStart(start, workflowId='desk')['started'] is True
    late = {'workflowId': 'desk', 'reply': 'true', 'headers': {'Idempotency-Key': 'late'}}
    assert api.signalWorkflow({'type': 'other'}, status=202, **late)['replied'] is False
    answered = api.signalWorkflow({'type': 'opened', 'data': PAYLOAD}, workflowId='desk',
                                  reply='true', headers={'Prefer': 'wait=60'}, status=200)
    assert answered['reply'] == [PAYLOAD]
    api.terminateWorkflow({}, workflowId='desk')
    assert api.signalWorkflow({'type': 'other'}, status=409, **late)['outcome'] == 'accepted'


def run_a_function(api):
    api.deploy('''document: { dsl: '1.0.3', namespace: shop, name: tally, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do: [ { function: { call: pawl.code } } ]
''')
    worker = Worker(api, 'tally:1.0.0')
    run = api.start('tally', 'tally', baggage='tenant=acme')
    error = {'retryable': False, 'data': {'changedArguments': [{'digest': 'a' * 16}]}}
    worker.report(worker.take(), outcome='failed', error=error)
    assert api.explainRun(run=run)['waits'][0]['failedFunction'] == {}
    api.retryRun({'acceptArguments': True}, run=run)
    first = worker.take()
    events = [{'input': 'start'}, {'command': 'step', 'id': 1, 'source': 'tally.py:3'}]
    turn = {'number': 1, 'rules': 2, 'events': events, 'state': PAYLOAD}
    assert worker.report_all([(first, {'turn': turn})])[0]['turn'] == 'accepted'

    step = worker.take()
    held = {key: step[key] for key in ('fence', 'run', 'step')}
    assert api.readTurns(held | {'rules': 2}, workerId=worker.id)['count'] == 1
    assert step['operation'] == 1
    assert api.explainWorkflow(workflowId='tally')['waits'][0]['source'] == 'tally.py:3'
    events = [{'input': 'result', 'id': 1}, {'command': 'continue'}]
    worker.report(step, turn={'number': 2, 'previous': first['fence'], 'events': events})

    shown = api.getRun(run=run)
    assert shown['state'] == PAYLOAD
    assert (shown['baggage'], shown['acceptedArguments']) == ('tenant=acme', ['a' * 16])
    assert shown['continuedAs'] == api.getWorkflow(workflowId='tally')['run']
    turn = {'number': 1, 'rules': 2, 'events': [{'input': 'start'}], 'signals': ['add'],
            'state': 'x' * 20_000}
    worker.report(worker.take(), turn=turn)
    assert api.getWorkflow(workflowId='tally')['oversizedState'] > 20_000
    api.terminateWorkflow({}, workflowId='tally')

    run = api.start('tally', 'failing')
    events = [{'input': 'start'}, {'command': 'sleep', 'id': 1, 'until': 1, 'source': 'tally.py:3'},
              {'command': 'fail', 'error': {'detail': 'no'}}]
    worker.report(worker.take(), turn={'number': 1, 'rules': 2, 'events': events})
    assert api.explainRun(run=run)['waits'][0]['failedFunction'] == {
        'lastOperation': 'sleep', 'source': 'tally.py:3'}
    api.deleteRun(run=run)
    worker.leave()


def read_the_feed(api):
    api.startWorkflow({'definition': 'hear', 'workflowId': 'traced', 'attributes': {'a': 1}},
                      headers={'traceparent': TRACEPARENT}, status=201)
    assert api.getWorkflowHistory(workflowId='traced')['events'][0]['traceparent'] == TRACEPARENT
    page = {'hasMore': True, 'next': '0'}
    while page['hasMore']:
        page = api.listEvents(namespace='-', after=page['next'])
    names = ['operator-request', 'step-dispatched']
    assert {event['event'] for event in api.listEvents(types=','.join(names))['events']} == {*names}
    api.listEvents(types=','.join(api.document.schemas['HistoryEventType']['enum']))


def change_schedules(api):
    assert api.listSchedules()['schedules'][0]['expression'] == '0 6 1 1 *'
    assert api.pauseSchedule(name='report')['paused'] is True
    assert api.resumeSchedule(name='report')['paused'] is False
    assert api.triggerSchedule(name='report')['run']
    api.backfillSchedule({'from': '2020-01-01T00:00:00Z', 'until': '2020-01-02T00:00:00Z'},
                         name='report')
    wait_until('the backfill', lambda: api.countWorkflows(definition='report')['count'] == 2)
    assert 'backfill' not in api.stopBackfill(name='report')

    settings = {'cron': '0 6 1 1 *', 'timeZone': 'Asia/Tokyo', 'input': {'isPaused': None}}
    assert api.setSchedule(settings, name='report:a')['key'] == 'a'
    assert api.getSchedule(name='report:a')['settings'] == settings
    first = api.listSchedules(definition='report', limit=1)
    assert first['schedules'] == [api.getSchedule(name='report')]
    assert api.listSchedules(after=first['next'])['schedules'][0]['key'] == 'a'
    api.deleteSchedule(name='report:a')
    api.getSchedule(name='report:a', status=404)


def limit_and_drain(api):
    limit = {'type': 'payment.charge'}
    settings = {'running': 1, 'rate': '100/s', 'burst': 5, 'breaker': {'failures': '50%'},
                'key': '.card', 'each': {'breaker': {'failures': 3}},
                'keys': {'4000': {'weight': 2}}}
    assert api.setLimit(settings, **limit)['settings'] == settings
    assert api.pauseLimit({'key': '4000'}, **limit)['pausedKeys'] == ['4000']
    held = Target(api, 'Run', 'hold', 'limited')
    assert api.getLimit(**limit)['keys'][0]['blockedBy'] == 'paused'
    assert api.listLimits()['limits'][0]['blockedBy'] == 'keys'
    assert {queue['type']: queue['waiting'] for queue in api.listQueues()['queues']}[
        'payment.charge'] == 1
    assert api.listOrphans() == {'orphans': [], 'truncated': False}
    assert api.resumeLimit({'key': '4000'}, **limit)['pausedKeys'] == []
    api.deleteLimit(**limit)
    api.getLimit(**limit, status=404)
    assert api.pauseLimit(type='unlimited')['paused'] is True

    worker = Worker(api, 'payment.charge')
    taken = worker.take()
    step = {key: taken[key] for key in ('fence', 'run', 'step')}
    api.reportProgress({'steps': [{'fence': step['fence'], 'progress': 1, 'log': 'a'}]},
                       workerId=worker.id)
    api.explainWorkflow(workflowId=taken['workflowId'])
    api.saveCheckpoint({**step, 'sequence': 1, 'value': 1}, workerId=worker.id)
    assert api.listWorkers(worker=worker.id)['workers'][0]['workerId'] == worker.id
    assert held.get_()['steps'][0]['state'] == 'running'
    assert api.drainWorker(worker=worker.id)['workers'][0]['freeSlots'] == 0
    assert api.resumeWorker(worker='till-3')['workers']
    worker.leave()


def set_quota_and_retention(api):
    quota = {'maxOpen': 1000, 'maxStoredBytes': 10**9, 'maxPayloadBytes': 4096, 'maxStarts': 2,
             'startWindowMs': 86400000, 'startBurst': 1, 'maxEventBytes': 1, 'dedupMs': 30000}
    assert api.setQuota(quota).items() >= quota.items()
    api.start('hear', 'within')
    exceeded = api.startWorkflow({'definition': 'hear'}, status=429)['quota']
    assert exceeded['name'] == 'starts' and exceeded['retryAt']
    assert api.getQuota()['maxOpen'] == api.listQuotas()['quotas'][0]['maxOpen'] == 1000
    usage = api.getEventUsage()
    assert usage['budgetBytes'] == 1 and usage['usedBytes'] > 256 * usage['count'] > 0
    assert api.publishEvent({'type': 'late'}, status=429)['quota']['name'] == 'events'
    api.deleteQuota(status=204)
    assert api.getEventUsage()['budgetBytes'] == 2**30
    api.getQuota(status=404)
    api.setRetention({'keepMs': None, 'keepFailedMs': None})
    rules = api.setRetention({'keepMs': 86400001}, definition='trip')['rules']
    assert {rule['definition']: rule['keepMs'] for rule in rules} == {None: None, 'trip': 86401000}
    assert api.getRetention(namespace='-')['rules'][0]['namespace'] == 'shop'
    assert len(api.deleteRetention(definition='trip')['rules']) == 1
    assert api.suspendRetention()['suspended'] == ['shop']
    assert 'suspended' not in api.resumeRetention()


def manage_access(test, api):
    created = api.createCredential({'name': 'till', 'namespace': 'shop', 'ttlMs': 3600000,
                                    'permissions': ['start', 'other/read'], 'email': 't@a.example'})
    token = created['token']
    own = api.whoami(token=token)
    assert (own['kind'], own['permissions']) == ('user', ['shop/start', 'other/read'])
    assert test.pawl_ok('auth', 'whoami', '--connection', created['connection'],
                        '-o', 'json').json['name'] == 'till'
    assert [api.checkPermission(permission=permission, namespace='shop', token=token)['allowed']
            for permission in ('start', 'start,read', 'other/read')] == [True, False, True]
    api.checkPermission(permission='strat', status=400)
    api.createCredential({'name': 'till', 'permissions': ['read']}, status=409)
    assert 'till' in [each['name'] for each in api.listCredentials()['credentials']]
    api.revokeCredential(name='till', status=204)
    api.whoami(token=token, status=401)
    api.createCredential({'name': 'sso', 'permissions': ['issue:sso:*', 'read']})
    api.revokeCredential(name='sso:ada', status=204)
    assert api.listIssuedCredentials(prefix='sso:')['credentials'][0]['blocked']
    api.unblockCredential(name='sso:ada', status=204)
    api.unblockCredential(name='sso:ada', status=404)
    assert api.createJoinToken({'name': 'spare', 'nodes': ['n9']})['expiresAt'] is None
    assert {each['kind'] for each in api.listJoinTokens()['credentials']} == {'join-token'}
    api.revokeJoinToken(name='spare', status=204)
    operations = {record['operation'] for record in api.listAuditRecords(limit=1000)['records']}
    assert {'batch-started', 'credential-deleted'} <= operations


def start_with_parts(test, node, parts):
    """Plays the supervisor's side of runtime/parts.h."""
    value, path = pack(parts), pathlib.Path(test.path('parts'))
    digest = hashlib.blake2b(value, digest_size=16).digest()
    path.write_bytes(struct.pack('Q', len(value)) + digest + value)
    node.within = ['env', 'PAWL_PARTS_FD=0', 'sh', '-c', 'exec "$@" <"$0"', str(path)]
    node.start()


def operate_the_cluster(test, api, cluster):
    first, second = cluster.nodes
    parts = [{'name': 'sql/shop', 'state': 'down', 'restarts': 2}]
    start_with_parts(test, second, parts)
    test.pawl_ok('cluster', 'join', api.createJoinToken()['token'], at=second)
    wait_until('the learner', lambda: [node.get('lag') for node in api.getCluster()['nodes']] ==
               [0, 0])
    assert api.getCluster()['leader'] == first.name
    assert api.getNode(node=first.name)['role'] == 'leader'
    assert api.getNode(node=second.name)['parts'] == parts
    wait_until('the parts in the status', lambda: re.search(
        r'(?s)sql/shop on n2 is down.*\nn2 +sql/shop +down +2\n',
        test.pawl_ok('cluster', 'status').out))
    api.getNode(node='n9', status=404)
    assert api.drainNode(node=second.name) == {'nodeId': '2', 'name': second.name, 'drained': True}
    assert second.status()['drained'] and api.getNode(node='2')['drained']
    assert api.resumeNode(node=second.name)['drained'] is False
    assert api.defragmentNode(node=second.name, status=202)['name'] == second.name
    assert api.transferLeadership({'node': first.name})['leader'] == first.name
    assert api.unblockCluster() == {'unblocked': 0}
    assert len(api.resumeCluster()['members']) == 2
    api.changeMembers({'standby': second.name, 'voters': 1}, status=400)
    assert api.changeMembers({'standby': second.name})['members'][1]['role'] == 'standby'
    assert 'lagMs' in api.getCluster()['nodes'][1]
    assert 'lagMs' in api.getNode(node=first.name)['members'][1]
    assert api.changeMembers({'endStandby': second.name})['members'][1]['role'] == 'learner'
    second.kill()
    assert api.getNode(node=second.name, status=503)['outcome'] == 'none'
    assert [each['name'] for each in api.changeMembers({'remove': [second.name]})['members']] == [
        first.name]
    backup = pathlib.Path(test.path('backup.pawl'))
    backup.write_bytes(api.getBackup())
    test.pawl_ok('backup', 'inspect', str(backup))


def restore_paused(test, api, node):
    node.kill()
    shutil.rmtree(node.data)
    test.pawl_ok('backup', 'restore', test.path('backup.pawl'), *node.words()[1:])
    node.start()

    assert wait_until('the node', lambda: api.request('getNode', node=node.name).json.get('paused'))
    api.resumeCluster()
    assert 'paused' not in api.getNode(node=node.name)


def warn_from_a_connector(test, api):
    connector = test.spawn('connect', test.words('connect', 'pawl.file.read', namespace='shop'),
                           test.environment | {'PAWL_FILES': test.directory})
    api.deploy("document: {dsl: '1.0.3', namespace: shop, name: read, version: '1.0.0', "
               "metadata: {pawl: {defaults: standard}}}\n"
               "do: [read: {call: pawl.file.read, with: {file: '${ . }', format: json,"
               ' store: .rows}}]')
    before = api.listEvents(after='now')['next']
    api.start('read', 'read', api.uploadFile(body=b'{}', name='empty.json'))

    def warnings(page):
        return [event['warning'] for event in page['events'] if 'warning' in event]

    [text] = wait_until('the warning', lambda: warnings(api.listEvents(after=before)))
    assert '.rows' in text and warnings(api.getWorkflowHistory(workflowId='read')) == [text]
    connector.terminate()
    connector.wait()


def pass_a_file(api):
    reference = api.uploadFile(body=b'a receipt', name='receipt.txt')
    file = {'fileId': reference['$file'].partition('/')[2]}
    api.deploy("document: {dsl: '1.0.3', namespace: shop, name: look, version: '1.0.0', "
               "metadata: {pawl: {defaults: standard}}}\n"
               "do: [ask: {call: pawl.human, with: {title: Look, groups: [all], show: '${ . }'}}]")
    api.start('look', 'look', {'receipt': reference})
    [task] = api.listHumanTasks(workflowId='look')['tasks']
    request = api.submitRequest({'definition': 'wish', 'input': {'what': reference, 'why': 1}})
    assert {api.downloadFile(**file), api.downloadTaskFile(taskId=task['id'], **file),
            api.downloadRequestFile(id=request['id'], **file)} == {b'a receipt'}
    assert 'mentions it' in api.deleteFile(**file, status=409)['detail']
    assert api.downloadFile(**file) == b'a receipt'
    api.deleteFile(**file, force=True)


def call_the_rest_with_examples(api):
    """The authoring and service operations, whose own tests check their content."""
    api.logIn({'token': api.gateway.token}, token=None, headers={'Origin': api.gateway.url})
    api.logInWithLink(ticket='expired', token=None, status=303)
    assert api.listSsoProviders(token=None) == {'providers': []}
    api.startSsoLogin(token=None, status=303)
    api.finishSsoLogin(token=None, status=303)
    api.startSsoLogout(token=None, status=303)
    api.logOut(token=None, headers={'Origin': api.gateway.url})
    for operation in api.document.operations.values():
        if operation.id not in api.succeeded and not operation.path.startswith('/v1/namespaces'):
            content = operation.spec.get('requestBody', {}).get('content', {})
            body = api.document.example(content.get('application/json', {}))
            api.request(operation.id, body)


def correct_and_withdraw(api):
    api.deploy("""
document: {dsl: '1.0.3', namespace: shop, name: plea, version: '1.0.0', title: Kind plea,
  metadata: {pawl: {request: {fields: {n: {}}, decisions: true, withdraw: true, holders: true}}}}
input: {schema: {document: {properties: {n: {}}}}}
do: [{fix: {call: pawl.human, with: {title: Fix, users: ['${ $workflow.startedBy }']}, then: fix}}]
""")
    own = {'id': api.submitRequest({'definition': 'plea', 'input': {'n': 1}})['id']}
    api.completeRequestTask({}, taskId=api.getRequest(**own)['tasks'][0]['id'])
    request = api.getRequest(**own)
    assert request['cancellable'] and request['fields'] == {'n': 1}
    assert [decision['title'] for decision in request['decisions']] == ['Fix']

    assert request.pop('holders')[0]['users'] == [request['requestedBy']]
    [task], _ = request.pop('tasks'), request.pop('cancellable')
    assert api.getHumanTask(taskId=task['id'])['request'] == request
    assert api.getRun(run=own['id'])['request'] == request
    [found] = api.listWorkflows(q='@request = "D PLEA"', details='true')['workflows']
    assert (found['requestTitle'], found['requestedBy']) == ('Kind plea', request['requestedBy'])
    for decided in ('false', 'true'):
        [listed] = api.listHumanTasks(q='PLEA fix', decided=decided)['tasks']
        assert (listed['requestTitle'], 'decision' in listed) == ('Kind plea', decided == 'true')
    api.listHumanTasks(decided='true', workflowId='w', status=400)
    api.withdrawRequest(**own)
    assert api.getRequest(**own)['status'] == 'cancelled'


def submit_and_reassign(api):
    offer_form(api)
    form = api.getRequestForm(name='wish')
    assert list(form.pop('form')['properties']) == ['what', 'why']
    assert api.listRequestForms()['forms'] == [form]
    receipt = api.submitRequest({'definition': 'wish', 'input': {'what': PAYLOAD, 'why': 1}})
    request = api.getRequest(id=receipt['id'])
    assert request['outcome'] == {'what': PAYLOAD}
    details = {'requestedBy': api.whoami()['name'], 'truncated': False}
    assert [each | details for each in api.listRequests(namespace='-')['requests']] == [request]
    api.submitRequest({'definition': 'wish', 'input': {'what': 'Granted', 'why': 1}})
    [found] = api.listWorkflows(q='@request = "granted"', details='true')['workflows']
    assert found['requestOutcome'] == 'Granted'
    correct_and_withdraw(api)
    task = {'taskId': open_task(api, 'handed')}
    api.reassignOpenTask({'users': ['bob']}, **task)
    claimant = api.claimHumanTask(**task)['actor']
    assert [each['users'] for each in api.listOpenTasks(user=claimant)['tasks']] == [['bob']]
    assert api.releaseOpenTask(**task)['state'] == 'open'


def pass_a_large_value(api):
    api.deploy(definition('weigh', {'weigh': {'call': 'weigh', 'with': {'rows': '${ . }'}}}))
    run = api.start('weigh', 'weighed', rows(1.1))
    worker = LargeWorker(api, 'weigh')
    step = worker.take()
    worker.report(step, output=worker.fetch(step)['input']['rows'])
    worker.leave()
    api.getLargeValue(run=run, valueId=api.getRun(run=run)['output']['$large']['id'])


def response_fields(document):
    """Returns the fields of the schemas whose names the gateway maps from the cluster's."""
    fragments = pathlib.Path(SUPPORT).parents[2].glob('programs/gateway/api/*.yaml')
    mapped = re.findall(r'^    (\w+):\n(?:      .*\n)*?.*x-from', ''.join(
        path.read_text() for path in fragments), re.M)
    return {f'{name}.{field}' for name in [*mapped, 'FeedEvent']
            for field in document.schemas[name]['properties']}


def test_every_operation(test):
    cluster = test.cluster(2, worker_lease='10m')
    cluster.nodes[0].start()
    test.pawl_ok('cluster', 'init', '--voters', '1', at=cluster.nodes[0])
    cluster.enter(cluster.nodes[0])
    gateway = Gateway(test, *Stats(test).start().gateway_options,
                      environment={'PAWL_FILES': test.directory}).start()
    api = Api(gateway)
    deploy_definitions(api)
    queue_a_start(api)
    renew_a_deadline(api)
    for by in ('Workflow', 'Run'):
        complete_a_trip(api, by)
        fail_and_compensate_a_trip(api, by)
        control_a_parent(api, by)
    resolve_incidents(api)
    search_and_batch(api)
    read_the_feed(api)
    assert api.sendMcpMessage({'jsonrpc': '2.0', 'id': 1, 'method': 'tools/list'})['result']
    api.request('sendCalls', {'calls': [{'method': 'GET', 'path': 'workflows/absent/result'}]})
    api.getNamespaceStatistics()
    api.getDefinitionStatistics(name='trip', attribute='customer')
    explain_a_batch_loop(api)
    signal_with_start_and_reply(api)
    run_a_function(api)
    replace_and_delete_a_failed_trip(api)
    change_schedules(api)
    limit_and_drain(api)
    set_quota_and_retention(api)
    manage_access(test, api)
    operate_the_cluster(test, api, cluster)
    leave_unknown_outcomes(api)
    report_too_late(api)
    leave_a_note(api)
    fail_a_harmless_step(api)
    delete_unsettled_runs(api)
    renew_a_compensation(api)
    follow_a_migrated_step(api)
    state_consequences(api)
    cancel_too_late(api)
    preview_what_a_cancel_leaves(api)
    preview_a_cancel_that_pauses(api)
    submit_and_reassign(api)
    call_the_rest_with_examples(api)
    pass_a_file(api)
    pass_a_large_value(api)
    warn_from_a_connector(test, api)
    restore_paused(test, api, cluster.nodes[0])

    assert api.document.operations.keys() - api.succeeded == set()
    assert response_fields(api.document) - api.seen_fields - UNSEEN_FIELDS == set()
    assert 'unknown field' not in gateway.log()
