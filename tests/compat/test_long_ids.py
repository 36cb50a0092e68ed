"""Workflow IDs of more than 128 bytes, beside the programs of release 0.8.0."""
import pytest
from releases import LAST
from scenario import ask, serve
from traces import Receiver, Traces

pytestmark = pytest.mark.skipif(LAST.name != '0.8.0', reason='later releases have long IDs')

LONG = 'x' * 255
COPY = """
document: { dsl: '1.0.3', namespace: shop, name: copy, version: '1.0.0' }
do: [ copy: { call: copy } ]
"""


def test_released_programs_work_beside_a_long_id(test, today):
    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', '-', stdin=COPY)
    run = ask(test, f'wf start copy --id {LONG} -i [1]')['run']
    ask(test, 'wf start copy --id short -i [2]')

    LAST.programs().use(test)
    serve(test, 'copy', 'cat')
    assert ask(test, 'wf result short') == [2]
    assert LONG in test.pawl_ok('-o', 'json', 'wf', 'ls', namespace='shop').out

    today.use(test)
    (wait,) = ask(test, f'wf why {LONG}')['waits']
    assert wait['reason'] == 'workers-too-old'
    assert 'the workflow ID has more than 128 bytes' in wait['message']
    test.spawn('current', test.words('run', '--type', 'copy', '--', 'cat', namespace='shop'))
    assert ask(test, f'wf result {LONG}') == [1]

    # The released exporter reads the event feed.
    LAST.programs().use(test)
    assert ask(test, f'wf result {run}') == [1]
    receiver = Receiver(test).start()
    Traces(test, f'{receiver.url}/released').start().catch_up()
    assert LONG in str(receiver.spans('/released'))
