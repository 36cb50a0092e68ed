"""$workflow.startedBy"""
import json

WHO = {'who': {'set': {'by': '${ $workflow.startedBy }'}}}


def _deploy(test, name, *tasks, **more):
    document = {'dsl': '1.0.3', 'namespace': 'shop', 'name': name, 'version': '1.0.0'}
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

    test.cluster(1).form()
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
    assert ask('bob', 'wf history who')['events'][0]['by'] == 'ada'
    ask('bob', 'schedule trigger yearly')
    assert starter(ask('bob', 'wf ls definition=yearly')['instances'][0]['workflowId']) is None
