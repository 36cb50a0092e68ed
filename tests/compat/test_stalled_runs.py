"""Runs that stalled in 0.3.0 continue after an upgrade."""
import json
from typing import Any

import pytest
from cluster import SHIPPED, wait_until
from releases import VERSION_11, Programs, Release

ORDER = """
document: {dsl: 1.0.3, namespace: default, name: order, version: 1.0.0}
do: [{charge: {call: charge}}]
"""


@pytest.mark.parametrize('release', [VERSION_11], ids=str)
def test_a_step_with_arguments_in_the_header_and_its_queue_recover(
        test: Any, today: Programs, release: Release) -> None:
    release.programs().use(test)
    [node] = test.cluster(1, **SHIPPED).form().nodes
    today.use(test)
    order = {'amount': 200, 'note': 'x' * 600}
    test.pawl_ok('def', 'deploy', '-', stdin=ORDER)
    failing = test.spawn('failing', test.words('run', '--type', 'charge', '--', 'false'))
    test.pawl_ok('wf', 'start', 'order', '--id', 'mistyped', '-i', json.dumps(order))
    wait_until('the run to fail', lambda: test.pawl('wf', 'result', 'mistyped').code == 7)
    failing.terminate()
    failing.wait()
    test.pawl_ok('wf', 'set', 'mistyped', '--input', '{"amount": 20}')
    test.pawl_ok('wf', 'retry', 'mistyped')
    test.pawl_ok('wf', 'start', 'order', '--id', 'behind', '-i', '{"amount": 1}')

    node.kill()
    node.pawld = today.pawld
    node.start()
    test.spawn('working', test.words('run', '--type', 'charge', '--', 'cat'))
    assert json.loads(test.pawl_ok('wf', 'result', 'mistyped').out) == {**order, 'amount': 20}
    assert json.loads(test.pawl_ok('wf', 'result', 'behind').out) == {'amount': 1}
