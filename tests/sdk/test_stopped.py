"""A handler that returns because it was cancelled has not finished its step, in any SDK.

Each workflow copies rows, and then deletes their source with a `record` step.
"""
import json
import pathlib

import pytest

import ledger
from cluster import STALL_S, wait_until


def start_copies(test, sdk, client, ways, **options):
    """Starts a workflow for each way to see a cancellation, and returns their IDs."""
    # A Java handler can also read or restore the interrupt status of its thread.
    kinds = ['plain', 'status'] if sdk.language == 'java' else ['plain']
    for way in ways:
        document = {'dsl': '1.0.3', 'namespace': client.namespace, 'name': way, 'version': '1.0.0',
                    'metadata': {'pawl': {'defaults': 'safe'}}}
        tasks = [{'copy': {'call': f'copy.{way}', **options}},
                 {'delete': {'call': 'record', 'with': {'sleepMs': 0}}}]
        client.call('deploy', source=json.dumps({'document': document, 'do': tasks}))

    workflows = {f'{way}-{kind}': (way, kind) for way in ways for kind in kinds}
    for workflow, (way, kind) in workflows.items():
        client.start(way, workflow, {'until': test.path('go'), 'kind': kind})
    for workflow in workflows:
        sdk.wait_begin(workflow)
    return list(workflows)


def books(sdk, workflow):
    return [line.get('type', line['event']).split('.')[0] for line in ledger.read(sdk.ledger_path)
            if line.get('workflowId') == workflow]


@pytest.mark.shared
def test_a_copy_that_stops_at_its_timeout_keeps_its_source(test, sdk):
    client, worker = sdk.client(), sdk.worker()
    client.deploy_task('echo')
    client.start('echo', 'ready')
    client.result('ready')

    # The timeout counts from the start, and each handler has to begin before it.
    workflows = start_copies(test, sdk, client, ['polling', 'waiting', 'saving'],
                             timeout={'after': {'seconds': 2 * STALL_S}})
    for workflow in workflows:
        wait_until('the timeout', lambda w=workflow: len(books(sdk, w)) > 1
                   or client.call('show', workflowId=w)['status'] != 'running')
    worker.terminate()  # The drain delivers every report.
    assert worker.wait() == 0
    for workflow in workflows:
        assert client.call('show', workflowId=workflow)['status'] == 'paused'
        assert books(sdk, workflow) == ['copy']


@pytest.mark.shared
def test_a_copy_that_stops_at_a_shutdown_continues_on_the_next_worker(test, sdk):
    client, worker = sdk.client(), sdk.worker(drain_ms=100)
    workflows = start_copies(test, sdk, client, ['polling', 'waiting'])
    worker.terminate()
    assert worker.wait() == 0

    test.write('go', '')
    sdk.worker()
    for workflow in workflows:
        client.result(workflow)
        assert books(sdk, workflow) == ['copy', 'copy', 'copied', 'record']
        assert sdk.begins(workflow)[1]['attempt'] == 1


@pytest.mark.shared
def test_a_copy_that_watches_its_cancellation_and_finishes_in_a_drain_completes(test, sdk):
    client, states = sdk.client(), test.write('states', '')
    worker = sdk.worker(DRIVER_STATES=states)
    workflows = start_copies(test, sdk, client, ['polling', 'waiting', 'saving'])
    worker.terminate()
    wait_until('the drain', lambda: 'draining' in pathlib.Path(states).read_text())
    test.write('go', '')
    assert worker.wait() == 0

    sdk.worker()
    for workflow in workflows:
        client.result(workflow)
        assert books(sdk, workflow) == ['copy', 'copied', 'record']
