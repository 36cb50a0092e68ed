"""$workflow.startedBy"""
import json

WHO = {'who': {'set': {'by': '${ $workflow.startedBy }'}}}


def _deploy(test, name, *tasks, version='1.0.0', **more):
    document = {'dsl': '1.0.3', 'namespace': 'shop', 'name': name, 'version': version}
    with open(test.path('flow.json'), 'w') as file:
        json.dump({'document': document, 'do': list(tasks), **more}, file)
    test.pawl_ok('def', 'deploy', test.path('flow.json'))


def _run(name):
    return {'child': {'run': {'workflow': {'namespace': 'shop', 'name': name, 'version': '1.0.0'}}}}


def case_children_and_forks_keep_the_starter(test):
    def ask(name, line):
        return test.pawl_ok('--connection', test.path(name), '-o', 'json', *line.split(),
                            namespace='shop').json

    def starter(workflow):
        return json.loads(test.pawl_ok('wf', 'result', workflow, namespace='shop').out)['by']

    node = test.cluster(1).form().leader()
    for name in ('ada', 'bob'):
        test.pawl_ok('auth', 'create', name, '--can', 'start,read,control', '--out',
                     test.path(name), namespace='shop')
    _deploy(test, 'who', WHO)
    _deploy(test, 'middle', _run('who'))
    _deploy(test, 'top', _run('middle'))
    _deploy(test, 'held', {'hold': {'call': 'no.worker'}}, WHO)
    _deploy(test, 'yearly', WHO, schedule={'cron': '0 6 1 1 *'})
    for name in ('who', 'top', 'held'):
        ask('ada', f'wf start {name} --id {name}')
    ask('bob', 'wf fork held --from hold --id copy')
    ask('bob', 'wf skip copy')
    assert [starter(name) for name in ('who', 'top', 'copy')] == ['ada'] * 3
    assert ask('bob', 'wf history who')['events'][0]['actor'] == 'ada'
    ask('bob', 'schedule trigger yearly')
    assert starter(ask('bob', 'wf ls definition=yearly')['workflows'][0]['workflowId']) == 'bob'

    # Every kind of client is recorded, even if the definition does not read its name yet.
    test.pawl_ok('auth', 'create', 'till', '--can', 'start', '--kind', 'service', '--out',
                 test.path('till'), namespace='shop')
    _deploy(test, 'computed', {'who': {'set': {'by': '${ $workflow["started" + "By"] }'}}})
    ask('till', 'wf start computed --id computed')
    assert starter('computed') == 'till'
    hold = {'hold': {'call': 'no.worker'}}
    _deploy(test, 'later', hold)
    for name in ('ada', 'till'):
        ask(name, f'wf start later --id {name}')
    test.pawl_ok('wf', 'start', 'later', '--id', 'local', at=node, namespace='shop')
    _deploy(test, 'later', hold, WHO, version='2.0.0')
    _deploy(test, 'later', hold, _run('who'), version='3.0.0')
    for name, version in (('ada', '2.0.0'), ('till', '3.0.0'), ('local', '2.0.0')):
        ask('bob', f'wf migrate {name} --to {version}')
        ask('bob', f'wf skip {name}')
        assert starter(name) == name

    _deploy(test, 'daily', _run('middle'), schedule={'cron': '0 6 1 1 *'})
    ask('bob', 'schedule trigger daily')
    assert starter(ask('bob', 'wf ls definition=daily')['workflows'][0]['workflowId']) == 'bob'
