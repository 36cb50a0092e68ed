"""Large values survive the upgrades to the versions that store patches and compress values."""
import hashlib
import json
from pathlib import Path

import pytest
from cluster import SHIPPED, wait_until
from releases import VERSION_9, VERSION_12
from scenario import hold_version

HEAD = 'document: {dsl: 1.0.3, namespace: default, name: %s, version: 1.0.0}\n'
DEFINITIONS = {
    'context': """
do:
- take:
    listen: {to: {one: {with: {type: part}}}}
    export: {as: '{parts: ($context.parts + .)}'}
- again: {switch: [{more: {when: '$context.parts[-1].last | not', then: take}}]}
- all: {set: '${ $context.parts }'}
""",
    'list': """
do:
- all: {listen: {to: {any: [{with: {type: part}}], until: '.[-1].last == true'}}}
""",
}


def version_of(node):
    return json.loads(Path(node.path('identity.json')).read_text()).get('level', 0)


def allows_patches(node):
    return version_of(node) >= 11


@pytest.mark.slow
@pytest.mark.parametrize('release', [VERSION_9], ids=str)
def test_a_context_and_a_list_grow_under_leaders_of_both_releases(test, today, release):
    old = release.programs()
    old.use(test)
    cluster = test.cluster(3, **SHIPPED).form()
    today.use(test)
    for name, tasks in DEFINITIONS.items():
        test.pawl_ok('def', 'deploy', '-', stdin=HEAD % name + tasks)
        test.pawl_ok('wf', 'start', name, '--id', name)
    parts = []

    def send(last=False):
        parts.append({'text': hashlib.shake_128(bytes(len(parts))).hexdigest(2500), 'last': last})
        for name in DEFINITIONS:
            test.pawl_ok('wf', 'signal', name, 'part', '--data', json.dumps(parts[-1]))

    def grow_under(node):
        def is_leader():
            return test.pawl('cluster', 'transfer', node.name).code == 0
        wait_until(f'{node.name} to be the leader', is_leader)
        send()
        send()

    def restart(node, programs):
        node.kill()
        node.pawld = programs.pawld
        node.start()

    first, second, third = cluster.nodes
    grow_under(first)
    for node, programs in ((second, today), (second, old), (second, today), (third, today)):
        restart(node, programs)
        grow_under(node)
    grow_under(first)
    assert not any(map(allows_patches, cluster.nodes))
    restart(first, today)
    wait_until('the cluster version to rise', lambda: all(map(allows_patches, cluster.nodes)))
    for node in (second, third):
        grow_under(node)
        restart(node, today)
    send(last=True)
    for name in DEFINITIONS:
        assert json.loads(test.pawl_ok('wf', 'result', name).out) == parts


@pytest.mark.parametrize('release', [VERSION_12], ids=str)
def test_the_store_is_compressed_only_after_the_upgrade_is_final(test, today, release):
    old = release.programs()
    old.use(test)
    (node,) = test.cluster(1).form().nodes
    test.pawl_ok('def', 'deploy', '-', stdin=HEAD % 'echo' + "do: [all: {set: '${ . }'}]")
    inputs = {}

    def add():
        name = f'run-{len(inputs)}'
        inputs[name] = {'lines': [f'{name}, line {i}' for i in range(40_000)]}
        path = test.write('input.json', json.dumps(inputs[name]))
        test.pawl_ok('wf', 'start', 'echo', '--id', name, '-i', f'@{path}', '--wait')

    def restart(programs):
        node.kill()
        node.pawld = programs.pawld
        node.start()
        for name, value in inputs.items():
            assert json.loads(test.pawl_ok('wf', 'result', name).out) == value

    def used_bytes():
        test.pawl_ok('retention', 'set', '90d')  # a node measures its store after a flush
        index = node.status()['lastIndex']
        wait_until('a flush', lambda: node.status()['flushedIndex'] >= index)
        return node.status()['storeUsedBytes']

    add()
    hold_version(node, old.cluster_version)
    restart(today)
    add()
    plain_bytes = used_bytes()
    restart(old)
    held_identity = Path(node.path('identity.json')).read_bytes()

    node.environment = None
    restart(today)
    wait_until('the cluster version to rise', lambda: version_of(node) > old.cluster_version)
    add()
    used_bytes()
    restart(today)  # which begins a scrub
    wait_until('the conversion', lambda: used_bytes() < plain_bytes / 2)
    restart(today)
    node.kill()
    today.use(test)
    test.pawl_ok('offline', 'check', '--data', node.data)

    # The identity already stops the release. Without that, the store does.
    Path(node.path('identity.json')).write_bytes(held_identity)
    node.pawld = old.pawld
    assert node.start(wait=False).wait() != 0
    assert 'the store has format 6' in node.said()
