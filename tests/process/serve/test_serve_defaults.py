"""`defaults: safe` in pawl.yaml, which has no effect, and in the builds of a function."""
import json

from machines import Site

SAFE = {'pawl': {'defaults': 'safe'}}
STEP = {'set': {'done': True}}


def definition(name, version, metadata, task=STEP, namespace='shop'):
    return {'document': {'dsl': '1.0.3', 'namespace': namespace, 'name': name, 'version': version,
                         'metadata': metadata}, 'do': [{'only': task}]}


def run(machine, *words, stdin='', connection=None):
    return machine.test.pawl('--connection', connection or machine.data / 'pawl.sock', '-o', 'json',
                             *words, stdin=stdin)


def deploy(machine, *parts, **named):
    return run(machine, 'def', 'deploy', '-', stdin=json.dumps(definition(*parts, **named)))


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


def test_the_line_in_the_file_forbids_no_standard_definition(test):
    [machine] = Site(test, defaults='safe').start()
    assert deploy(machine, 'a', '1.0.0', {'pawl': {'defaults': 'standard'}}).code == 0


def test_only_safe_is_a_value(test):
    checked = test.pawl('serve', test.write('pawl.yaml', 'defaults: true\n'), '--check')
    assert checked.code == 2 and 'pawl.yaml:1:' in checked.err and 'safe' in checked.err
