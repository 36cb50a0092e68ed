"""What a restore means for fences, workers and credentials."""
import time

from cluster import Cluster, wait_until

DEFINITION = """
document: { dsl: '1.0.3', namespace: default, name: one, version: '1.0.0' }
do: [ { only: { call: work } } ]
"""
RENTAL = """
document: { dsl: '1.0.3', namespace: default, name: rental, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - back: { listen: { to: { one: { with: { type: returned }, correlate: {} } } },
          timeout: { after: '${ . }' } }
"""
BILLING = """
document: { dsl: '1.0.3', namespace: default, name: billing, version: '1.0.0' }
schedule: { every: PT1S }
do: [ { bill: { set: { billed: true } } } ]
"""


def _restore(test, node, backup, folder):
    node.kill()
    node.data = test.path(folder)
    outcome = test.pawl_ok('-o', 'json', 'backup', 'restore', '--resume', backup,
                           '--data', node.data, '--name', node.name, '--peer', node.peer,
                           '--client', node.client)
    node.start()
    cluster = wait_until('its cluster', lambda: node.status().get('cluster'))
    assert outcome.json['newClusterId'] == cluster != outcome.json['clusterId']
    assert outcome.json['paused'] is False and 'repeat what they did' in outcome.json['note']
    return outcome.json


def _next_fence(test):
    text = test.pawl_ok('wf', 'start', 'one', '--wait').json
    return tuple(int(part) for part in text.split('-'))


def case_fences_rise_and_workers_follow_over_repeated_restores(test):
    node = test.cluster(1).form().nodes[0]
    test.pawl_ok('def', 'deploy', test.write('one.yaml', DEFINITION))
    test.spawn('worker', test.words('run', '--type', 'work', '--', 'sh', '-c',
                                    'echo "\\"$PAWL_FENCE\\""'))
    fences = [_next_fence(test)]
    test.pawl_ok('backup', 'create', test.path('first'))
    for folder, backup in (('a', 'first'), ('b', 'first'), ('c', 'later'), ('d', 'first')):
        _restore(test, node, test.path(backup), folder)
        fences.append(_next_fence(test))
        test.pawl_ok('backup', 'create', test.path('later'))
    terms = [fence[1] for fence in fences]
    assert terms == sorted(set(terms))

    joined = Cluster(test, 1).start().nodes[0]
    test.pawl_ok('cluster', 'join', node.token(), at=joined)
    wait_until('a new node to reach the term', lambda: joined.status().get('term', 0) >= terms[-1])


def case_a_restore_warns_of_revived_credentials(test):
    node = test.cluster(1).form().nodes[0]
    test.pawl_ok('backup', 'create', test.path('backup'))
    assert 'warning' not in test.pawl_ok('-o', 'json', 'backup', 'inspect',
                                         test.path('backup')).json
    warning = _restore(test, node, test.path('backup'), 'restored')['warning']
    assert 'valid again' in warning and 'pawl auth ls' in warning


def case_a_signal_during_the_pause_counts_only_before_its_deadline(test):
    node = test.cluster(1).form().nodes[0]
    test.pawl_ok('def', 'deploy', test.write('rental.yaml', RENTAL))
    test.pawl_ok('backup', 'create', test.path('backup'))
    node.kill()
    node.data = test.path('restored')
    test.pawl_ok('backup', 'restore', test.path('backup'), *node.words()[1:])
    node.start()
    wait_until('the node', lambda: node.status().get('paused'))

    # The runs start in the pause, so that no deadline can expire before the backup.
    deadlines = {'late': '"PT0.1S"', 'timely': '"P1D"'}
    for name, deadline in deadlines.items():
        test.pawl_ok('wf', 'start', 'rental', '--id', name, '-i', deadline)
    time.sleep(0.2)
    for name in deadlines:
        test.pawl_ok('wf', 'signal', name, 'returned')

    def status(name):
        return test.pawl_ok('-o', 'json', 'wf', 'show', name).json['status']
    assert status('timely') == 'waiting'

    test.pawl_ok('cluster', 'resume', '--yes')
    wait_until('the deadline', lambda: status('late') == 'faulted')
    assert status('timely') == 'completed'


def case_a_restore_holds_the_time_that_has_had_its_run(test):
    def having(*statuses: str) -> set[str]:
        runs = test.pawl_ok('-o', 'json', 'wf', 'ls').json['workflows']
        return {run['workflowId'] for run in runs if run['status'] in statuses}

    node = test.cluster(1).form().nodes[0]
    test.pawl_ok('def', 'deploy', test.write('billing.yaml', BILLING))
    test.pawl_ok('backup', 'create', test.path('backup'))
    saved = having('completed')
    billed = max(wait_until('a run after the backup', lambda: having('completed') - saved))

    _restore(test, node, test.path('backup'), 'restored')
    wait_until('a run after the restore', lambda: max(having('completed'), default='') > billed)
    assert billed in having('cancelled')  # It was held until the next time.


def case_retention_waits_for_the_end_of_the_pause(test):
    node = test.cluster(1).form().nodes[0]
    test.pawl_ok('def', 'deploy', test.write('one.yaml', DEFINITION))
    test.pawl_ok('wf', 'start', 'one', '--id', 'old')
    test.pawl_ok('wf', 'terminate', 'old')
    test.pawl_ok('backup', 'create', test.path('backup'))
    node.kill()
    node.data = test.path('restored')
    test.pawl_ok('backup', 'restore', test.path('backup'), *node.words()[1:])
    node.start()
    wait_until('the node', lambda: node.status().get('paused'))

    test.pawl_ok('retention', 'set', '10s')
    time.sleep(13)
    test.pawl_ok('wf', 'show', 'old')

    test.pawl_ok('cluster', 'resume', '--yes')
    wait_until('the deletion', lambda: test.pawl('wf', 'show', 'old').code == 3)


def case_a_restore_shows_what_can_repeat_before_it_does(test):
    node = test.cluster(1).form().nodes[0]
    tasks = {'one': '{call: work}', 'pay': '{call: pay, metadata: {pawl: {atMostOnce: true}}}',
             'parent': '{run: {workflow: {namespace: default, name: one, version: 1.0.0}}}'}
    for name, task in tasks.items():
        test.pawl_ok('def', 'deploy', '-', stdin=f"""
            document: {{dsl: 1.0.3, namespace: default, name: {name}, version: 1.0.0}}
            do: [{name}-step: {task}]""")
        test.pawl_ok('wf', 'start', name, '--id', name)
    test.pawl_ok('auth', 'create', 'left-in-may', '--can', 'read', '--out', test.path('left.pawl'))
    test.pawl_ok('backup', 'create', test.path('backup'))
    node.kill()
    node.data = test.path('restored')
    test.pawl_ok('backup', 'restore', test.path('backup'), *node.words()[1:])
    node.start()
    wait_until('the node', lambda: node.status().get('paused'))

    review = test.pawl('-o', 'json', 'cluster', 'resume')
    assert review.code == 2
    assert {run['workflowId']: run['steps'] for run in review.json['workflows']} == {
        'pay': 'pay-step', 'parent': 'parent-step'}
    assert 'left-in-may' in [each['name'] for each in review.json['credentials']]
    text = test.pawl('cluster', 'resume').out
    assert 'pay-step' in text and 'left-in-may' in text and node.status()['paused']

    # An erasure is repeated before the work starts again.
    test.pawl_ok('wf', 'terminate', 'one')
    test.pawl_ok('batch', 'delete', '--query', '@workflowId = one', '--yes')
    test.pawl_ok('cluster', 'resume', '--yes')
    test.spawn('worker', test.words('run', '--type', 'pay', '--', 'echo', '1'))
    test.pawl_ok('wf', 'result', 'pay')
