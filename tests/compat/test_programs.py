"""Programs that were compiled against a release work with its library and today's cluster."""

import json
import subprocess
from pathlib import Path

import pytest
from cluster import SUPPORT
from releases import LAST
from stranger import HELLO, LEADER, STATUS, WELCOME, Gone, Stranger

SOURCE = Path(__file__).with_name('program.c')
ERROR_VERSION = 62


def _run(test, program, library_of, *words):
    return subprocess.run(
        [program, *words],
        env=library_of.loading(test.environment),
        capture_output=True,
        text=True,
        check=False,
    )


def _assert_workflow_ran(done, list_key):
    assert done.returncode == 0, done
    deployed, started, result, listed = map(json.loads, done.stdout.splitlines())
    assert (deployed['namespace'], deployed['name']) == ('shop', 'echo')
    assert result == [7]
    assert [row['run'] for row in listed[list_key]] == [started['run']]


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_released_program_does_not_load_todays_library(test, today, release, tmp_path):
    program = release.programs().compile(SOURCE, tmp_path)
    test.cluster(1)  # never started: a program that ran by mistake would reach nothing
    for name, error in (('libpawl.so.1', 'No such file'), ('libpawl.so.0', "version `PAWL_0'")):
        (tmp_path / name).symlink_to(today.library)
        done = subprocess.run([program], env=test.environment | {'LD_LIBRARY_PATH': str(tmp_path)},
                              capture_output=True, text=True, check=False)
        assert (done.returncode != 0, done.stdout, error in done.stderr) == (True, '', True), done


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_released_command_keeps_its_names_with_a_new_credential(test, release):
    test.cluster(1).form()
    release.programs().use(test)
    del test.environment['PAWL_NAMES']
    assert test.pawl_ok('wf', 'ls', '-o', 'json').json['instances'] == []


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_released_library_talks_to_todays_cluster(test, release, tmp_path):
    old = release.programs()
    test.cluster(1).form()
    _assert_workflow_ran(_run(test, old.compile(SOURCE, tmp_path), old), 'instances')


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_todays_library_talks_to_a_released_cluster(test, today, release, tmp_path):
    program = today.compile(SOURCE.with_name('await.c'), tmp_path)
    release.programs().use(test)
    test.cluster(1).form()
    test.pawl_path = test.options.pawl
    test.pawl_ok('def', 'deploy', Path(SUPPORT, 'hold.yaml'))
    source = test.pawl('def', 'show', 'hold', '--source', namespace='shop')
    assert source.out == Path(SUPPORT, 'hold.yaml').read_text()

    def awaited(wait_ms):
        done = _run(test, program, today, 'one', str(wait_ms))
        assert done.returncode == 0, done
        return json.loads(done.stdout)

    test.pawl_ok('wf', 'start', 'hold', '--id', 'one', '-i', '{}', namespace='shop')
    assert [awaited(0)['status'], awaited(200)['status']] == ['running', 'running']
    test.spawn(
        'worker', test.words('run', '--type', 'payment.charge', '--', 'echo', 7, namespace='shop')
    )
    assert awaited(600_000)['output'] == 7

    test.pawl_ok('wf', 'delete', 'one', namespace='shop')
    _assert_workflow_ran(_run(test, today.compile(SOURCE, tmp_path), today), 'workflows')


def test_plaintext_connection_learns_nothing_and_is_closed(test):
    node = test.cluster(1).form().nodes[0]
    hello = {1: 1, 2: 1, 4: 16 * b's'}
    with Stranger(node.client) as client:
        client.send(HELLO, hello)
        assert client.read() == (WELCOME, {1: 1, 3: 1})  # protocol version and a placeholder node
        assert client.read() == (LEADER, {2: 1, 3: 1})  # placeholder term and node
        response = client.ask(STATUS, {})
        assert (response[2], response.keys()) == (ERROR_VERSION, {1, 2, 3})  # and no answer
        with pytest.raises(Gone):
            for _ in range(100):
                client.ask(STATUS, {})

    # A client that has talked to a cluster before gets no response that it could take as final.
    with Stranger(node.client) as client:
        client.send(HELLO, {**hello, 3: 16 * b'c'})
        kind, welcome = client.read()
        assert (kind, welcome[8]) == (WELCOME, ERROR_VERSION)
        with pytest.raises(Gone):
            client.read()


def test_pawl_nodes_is_used_with_the_credential_of_the_context(test):
    node = test.cluster(1).form().nodes[0]
    line = Path(test.environment.pop('PAWL_CONNECTION')).read_text().strip()
    nowhere = test.unused_address()
    test.pawl_ok('context', 'add', 'moved', line.replace(node.client, nowhere))
    test.pawl_ok('context', 'use', 'moved')
    test.environment['PAWL_NODES'] = node.client
    test.pawl_ok('wf', 'ls')

    test.environment['PAWL_NODES'] = nowhere  # the command line takes precedence
    test.pawl_ok('wf', 'ls', nodes=node.client)
    test.pawl_ok('wf', 'ls', at=node)
