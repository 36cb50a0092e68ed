"""Steps that several compatibility tests take, with whichever build the test is using."""

import os
import shlex
from pathlib import Path

from answers import metric_series, metric_types
from cluster import wait_until
from traces import get


def ask(test, line, namespace='shop'):
    """Runs a command that must succeed, and returns its JSON."""
    return test.pawl_ok('-o', 'json', *shlex.split(line), namespace=namespace).json


def serve(test, step_type, script, namespace='shop'):
    words = test.words('run', '--type', step_type, '--', 'sh', '-c', script, namespace=namespace)
    return test.spawn(f'{namespace}-{step_type}', words)


def write_definitions(test, name):
    """Splits a file of definitions/ into one file for each document, and returns their paths."""
    texts = (Path(__file__).parent / 'definitions' / name).read_text().split('---\n')
    return [test.write(f'definition-{number}.yaml', text) for number, text in enumerate(texts)]


def upgrade(test, node, today):
    node.stop()
    today.use(test)
    node.pawld = today.pawld
    node.start()


def hold_version(node, version):
    """Holds the cluster at a version, from the node's next start on."""
    node.environment = {**os.environ, 'PAWLD_MAX_CLUSTER_VERSION': str(version)}


def metrics_at(address):
    """Returns the names, types and labels of a program's metrics."""
    status, text = get(address, '/metrics')
    assert status == 200, text
    return metric_types(text) | metric_series(text)


def events_of(test, workflow):
    return [row['event'] for row in ask(test, f'wf history {workflow}')['events']]


def wait_for_event(test, workflow, event):
    wait_until(f'{event} of {workflow}', lambda: event in events_of(test, workflow))
