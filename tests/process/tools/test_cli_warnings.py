"""A command warns when it may do something other than what its user expects."""
import json
import re
import shlex

import pytest
from gateway import token_of

JOB = """document: { dsl: '1.0.3', namespace: default, name: job, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do: [ pay: { call: pay, metadata: { pawl: { atMostOnce: true } } } ]"""


def test_pawl_url_of_another_cluster(test):
    node = test.cluster(1).form().nodes[0]
    path = test.path('ada.pawl')
    test.pawl_ok('auth', 'create', 'ada', '--can', 'admin', '--out', path)
    test.pawl_ok('context', 'add', 'production', path)
    test.pawl_ok('context', 'use', 'production')
    workers = token_of(test, 'worker', 'work', 'shop')
    del test.environment['PAWL_CONNECTION']
    own, foreign = test.pawl_ok('auth', 'token').out.strip(), 'A' * 43
    test.environment['PAWL_URL'] = f'http://{test.unused_address()}'

    def warning(token, *words):
        test.environment['PAWL_TOKEN'] = token
        return test.pawl_ok('retention', 'set', '30d', *words).err

    assert warning(own) == warning(workers) == warning(foreign, '-c', 'production') == ''
    for text in (warning(''), warning(foreign), warning(foreign, '-o', 'json')):
        assert 'PAWL_URL' in text and f'the context production ({node.client})' in text
    assert json.loads(test.pawl('wf', 'cancel', 'none', '-o', 'json').err)

    test.environment['PAWL_CONNECTION'] = path
    assert f'PAWL_CONNECTION ({node.client})' in warning(foreign)

    test.environment['PAWL_CONNECTION'] = str(node.socket)
    assert warning(workers) == '' and f'PAWL_CONNECTION ({node.socket})' in warning(foreign)
    test.environment['PAWL_TOKEN_FILE'] = test.write('token', f'{workers}\n')
    assert warning('') == ''


@pytest.mark.shared
def test_the_namespace_of_a_command(test):
    test.use_node()
    other = f'{test.namespace}-other'
    test.environment['PAWL_NAMESPACE'] = other
    test.deploy(JOB)
    test.pawl_ok('def', 'deploy', '-', stdin=JOB.replace('default,', f'{other},', 1))
    assert test.pawl_ok('wf', 'start', 'job', '--id', 'a').err == ''
    for name in 'ab':
        test.pawl_ok('wf', 'start', 'job', '--id', name, namespace=test.namespace)

    assert test.pawl_ok('wf', 'cancel', 'a').err == f'namespace: {other} (from PAWL_NAMESPACE)\n'
    assert json.loads(test.pawl('wf', 'cancel', 'b', '-o', 'json').err)
    assert test.pawl_ok('wf', 'terminate', 'a', namespace=test.namespace).err == ''
    test.environment['PAWL_NAMESPACE'] = ''
    assert test.pawl_ok('wf', 'terminate', 'b').err == f'namespace: {test.namespace}\n'


@pytest.mark.shared
@pytest.mark.parametrize(('command', 'settings'), [
    ('quota set events=8GiB', 'open=1 starts=5/90s burst=2 stored=10GiB payload=1500B dedup=30s'),
    ('quota set open=1', 'events=8GiB'),
    ('limit set pay key=.a each.running=2', """each.rate=5/s 'keys."a.b".weight=3'"""),
    ("schedule set job:a --cron '0 0 29 2 *'",
     """--time-zone=Europe/Rome --overlap=skip --catch-up=300s '--input={"a":1}'"""),
], ids=['quota', 'events', 'limit', 'schedule'])
def test_a_replacement_names_the_removed_settings(test, command, settings):
    test.use_node()
    test.deploy(JOB)
    words, omitted = shlex.split(command), shlex.split(settings)

    for _ in range(2):
        assert test.pawl_ok(*words, *omitted).err == ''
    removed = re.search('warning: .* removed (.*)', test.pawl_ok(*words).err)[1]
    assert sorted(shlex.split(removed)) == sorted(omitted)
    assert test.pawl_ok(*words).err == ''


@pytest.mark.shared
def test_a_retry_by_task_warns_of_a_second_effect(test):
    test.use_node()
    test.deploy(JOB)
    test.spawn('worker', test.words('run', '--type', 'pay', '--', 'false'))
    test.pawl_ok('wf', 'start', 'job', '--id', 'a')

    def retry(*words):
        assert test.pawl('wf', 'result', 'a').code == 8
        return test.pawl_ok('wf', 'retry', 'a', '--task', 'pay', *words)

    assert "warning: 'pay' may already have taken effect" in retry().err
    assert retry('--dry-run', '-o', 'json').json['warning']['reason'] == 'repeats-step'
    assert retry('--repeat').err == ''
