"""`defaults: safe` in pawl.yaml makes the cluster require it, and selects the standard names."""
import json

from machines import Site

SAFE = {'pawl': {'defaults': 'safe'}}
STEP = {'set': {'done': True}}
# The metadata and the task of each kind of definition that such a cluster rejects, and its remedy.
UNSAFE = {
    'definition': ({}, STEP, 'metadata: { pawl: { defaults: safe } }'),
    'function': (SAFE, {'call': 'pawl.code'}, "the option 'defaults'"),
}


def definition(name, version, metadata, task=STEP, namespace='shop'):
    return {'document': {'dsl': '1.0.3', 'namespace': namespace, 'name': name, 'version': version,
                         'metadata': metadata}, 'do': [{'only': task}]}


def run(machine, *words, stdin='', connection=None):
    return machine.test.pawl('--connection', connection or machine.data / 'pawl.sock', '-o', 'json',
                             *words, stdin=stdin)


def deploy(machine, *parts, **named):
    return run(machine, 'def', 'deploy', '-', stdin=json.dumps(definition(*parts, **named)))


def switch(machine, is_on):
    machine.site.settings.pop('defaults', None)
    machine.site.settings |= {'defaults': 'safe'} if is_on else {}
    machine.site.write()
    return machine.test.pawl(*machine.words(), '--reload')


def test_new_versions_need_safe_defaults_and_deployed_ones_stay(test):
    [machine] = Site(test).start()
    for kind, (metadata, task, _) in UNSAFE.items():
        assert deploy(machine, kind, '1.0.0', metadata, task).code == 0
    for version, metadata in (('1.0.0', {}), ('1.1.0', {}), ('1.2.0', SAFE)):
        assert deploy(machine, 'fixed', version, metadata).code == 0
    assert deploy(machine, 'other', '1.0.0', {}, namespace='office').code == 0
    for version in ('1.1.0', '1.2.0'):
        machine.pawl('-n', 'shop', 'def', 'withdraw', f'fixed@{version}')
    machine.pawl('-n', 'shop', 'def', 'restore', 'fixed@1.2.0')

    report = machine.pawl('def', 'ls', '--unsafe')
    assert [(each['name'], each['kind']) for each in report['definitions']] == [
        ('other', 'definition'), *((kind, kind) for kind in UNSAFE)]
    table = test.pawl_ok('--connection', machine.data / 'pawl.sock', 'def', 'ls', '--unsafe').out
    assert all(remedy in table for _, _, remedy in UNSAFE.values())

    assert switch(machine, True).code == 0
    credential = test.path('ci.pawl')
    machine.pawl('auth', 'create', 'ci', '--can', 'admin', '--out', credential)
    token = test.pawl_ok('--connection', credential, 'auth', 'token').out.strip()
    for kind, (metadata, task, remedy) in UNSAFE.items():
        assert deploy(machine, kind, '1.0.0', metadata, task).json['existing']

        status, body = machine.request('http', '/v1/namespaces/shop/definitions',
                                       definition(kind, '2.0.0', metadata, task), token)
        assert status == 400
        for problem in map(json.loads, (body, deploy(machine, kind, '2.0.0', metadata, task).err)):
            assert problem['reason'] == 'safe-defaults-required' and remedy in problem['detail']
            assert problem['values'] == {'definition': kind, 'version': '2.0.0', 'kind': kind}

    assert machine.pawl('-n', 'shop', 'wf', 'start', 'definition', '--wait')
    restore = ('-n', 'shop', 'def', 'restore', 'fixed@1.1.0')
    assert json.loads(run(machine, *restore).err)['reason'] == 'safe-defaults-required'
    machine.pawl('-n', 'shop', 'def', 'withdraw', 'fixed@1.2.0')
    machine.pawl('-n', 'shop', 'def', 'restore', 'fixed@1.2.0')
    assert deploy(machine, 'definition', '2.0.0', SAFE).code == 0
    assert deploy(machine, 'function', '2.0.0', SAFE,
                  {'call': 'pawl.code', 'with': {'defaults': 'safe'}}).code == 0

    assert switch(machine, False).code == 0
    assert deploy(machine, 'definition', '3.0.0', {}).code == 0
    machine.pawl(*restore)
    records = machine.pawl('audit')['records']
    changes = [each['detail'] for each in records if each['operation'] == 'defaults-changed']
    assert sorted(changes) == ['none', 'safe']


def test_another_build_of_a_function_cannot_change_its_defaults(test):
    [machine] = Site(test).start()
    older, safe = {'call': 'pawl.code'}, {'call': 'pawl.code', 'with': {'defaults': 'safe'}}

    for name, first, second in (('a', older, safe), ('b', safe, older)):
        for version, later in (('1.0.0', '1.0.0+b'), ('2.0.0+a', '2.0.0+b'), ('3.0.0+a', '3.0.0')):
            assert deploy(machine, name, version, SAFE, first).code == 0
            rejected = deploy(machine, name, later, SAFE, second)
            assert rejected.code != 0 and 'version-exists' in rejected.out + rejected.err
            assert deploy(machine, name, later, SAFE, first).code == 0

        assert deploy(machine, name, '1.0.0+c', SAFE, second).code != 0  # no longer the latest
        assert deploy(machine, name, '3.0.1', SAFE, second).code == 0


def test_only_safe_is_a_value(test):
    checked = test.pawl('serve', test.write('pawl.yaml', 'defaults: true\n'), '--check')
    assert checked.code == 2 and 'pawl.yaml:1:' in checked.err and 'safe' in checked.err
