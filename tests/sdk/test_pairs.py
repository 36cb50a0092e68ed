"""A Python worker sends the report of a quick step together with its next poll."""
import sys
from typing import Any

from cluster import wait_until
from drivers import Sdk
from gateway import Gateway, token_of
from proxy import FAULTS, Canned, Proxy, script

# Every step counts as quick, however busy the cores are.
WORKER = '''
import sys, pawl
from pawl import _pairs
_pairs.QUICK_STEP_SECONDS, _pairs.QUICK_STEPS_MIN, _pairs.PAUSE_SECONDS = 60, 0, int(sys.argv[1])

@pawl.step('echo')
def echo(step):
    print(step.workflow_id, flush=True)
    return step.input

pawl.Worker(steps=[echo], concurrency=1).run()
'''
LINES = (('Content-Type', 'application/x-ndjson'),)
NOT_FOUND = '{"index":%d,"status":404,"body":{"code":"NOT_FOUND"}}\n'
FOREIGN = (
    Canned(403, 'unknown path'), Canned(200, '{}'), Canned(200, '\n[]\n{"index":', LINES),
    Canned(200, '\n' + NOT_FOUND % 0 + NOT_FOUND % 1, LINES),  # as from an older gateway
)


class Service:
    def __init__(self, test: Any, pause_s: int) -> None:
        test.cluster(1).form()
        gateway = Gateway(test).start()
        sdk = Sdk(test, 'python', gateway.url, gateway.token)
        self.client, self.proxy = sdk.client(), Proxy(test, [gateway.url])
        self.client.deploy_task('echo', call='echo', metadata={'pawl': {'atMostOnce': True}})
        self.names: list[str] = []

        token = token_of(test, 'worker', 'serve:echo', 'default')
        words = [sys.executable, test.write('worker.py', WORKER), str(pause_s)]
        variables = {'PAWL_URL': self.proxy.url, 'PAWL_TOKEN': token}
        self.worker = test.spawn('worker', words, sdk.environment | variables)

    def execute(self, value: str = 'é\n') -> None:
        self.names.append(name := f'w{len(self.names)}')
        self.client.start('echo', name, [value])
        assert self.client.result(name) == [value]

    def meet(self, fault: object) -> None:
        """A step goes alone while the worker still holds the one before it."""
        def has_met() -> bool:
            self.execute()
            return fault in self.proxy.faults('calls')

        self.proxy.plan = script('calls', fault)
        wait_until(f'a pair to meet {fault}', has_met)

    def stop(self) -> None:
        """Each step has run once, and the worker has logged nothing."""
        self.worker.terminate()
        assert (self.worker.wait(), self.worker.log().split()) == (0, self.names)


def test_a_pair_replaces_the_report_and_loses_nothing(test: Any) -> None:
    service = Service(test, pause_s=0)
    for _ in range(3):
        service.execute()
    assert (len(service.proxy.seen('calls')), service.proxy.seen('reports')) == (3, [])

    service.execute('x' * 40_000)
    assert len(service.proxy.seen('calls')) == 3

    for fault in (*FAULTS, *FOREIGN, 'unavailable'):
        service.meet(fault)
    service.stop()


def test_a_rejected_pair_is_not_tried_again_soon(test: Any) -> None:
    service = Service(test, pause_s=3600)
    service.meet(FOREIGN[0])
    for _ in range(3):
        service.execute()

    assert len(service.proxy.seen('calls')) == 1
    service.stop()
