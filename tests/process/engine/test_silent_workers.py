"""A lost worker costs only the steps that it was running."""
from typing import Any

from cluster import SHIPPED, Test, wait_until
from named_services import serve

PAYMENT = """
document: { dsl: '1.0.3', namespace: default, name: pay, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do:
  - pay:
      call: api.bank
      with: { method: post, path: /pay, body: { id: '${ $workflow.workflowId }' } }
"""


def ask(test: Test, *words: str) -> Any:
    return test.pawl_ok('-o', 'json', *words).json


def case_a_frozen_connector_gets_no_steps_and_what_it_never_sent_continues(test: Test) -> None:
    test.cluster(1, **SHIPPED).form()
    bank = serve(test, {'/pay': lambda _: (200, {}, {})})
    resources = test.write('resources.yaml', f'api: {{ bank: {{ url: "{bank.at("")}" }} }}')
    words = test.words('connect', '--resources', resources)
    test.pawl_ok('def', 'deploy', test.write('pay.yaml', PAYMENT))
    frozen = test.spawn('frozen', words)
    started: list[str] = []

    def states() -> dict[int, str]:
        return {each['pid']: each['state'] for each in ask(test, 'worker', 'ls')['workers']}

    def strand() -> bool:
        """A start that arrives after the heartbeat was due is not assigned, and strands nothing."""
        frozen.resume()
        if started:
            ask(test, 'wf', 'result', started[-1])
        wait_until('the connector', lambda: states().get(frozen.pid) == 'serving')
        frozen.pause()
        started.append(f'early-{len(started)}')
        ask(test, 'wf', 'start', 'pay', '--id', started[-1])
        return 'step-dispatched' in str(ask(test, 'wf', 'history', started[-1]))

    wait_until('an assignment to the frozen connector', strand)
    stranded = started[-1]
    test.spawn('healthy', words)
    wait_until('the silence to show', lambda: states().get(frozen.pid) != 'serving')
    for _ in range(4):
        ask(test, 'wf', 'start', 'pay', '--wait')

    wait_until('the doubt', lambda: ask(test, 'wf', 'show', stranded).get('unknownOutcomes'))
    assert not any(stranded in asked.body for asked in bank.asked)

    frozen.resume()
    wait_until('its end', lambda: ask(test, 'wf', 'show', stranded)['status'] == 'completed')
    assert sum(stranded in asked.body for asked in bank.asked) == 1
