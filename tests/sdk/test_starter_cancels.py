"""Cancels the order of each starter at each of its steps.

The books are the worker's log. They must balance, and no run may need an operator. The workers are
unchanged: every handler logs its work, so a full pipe holds a handler in the middle of its step.
"""

import contextlib
import json
import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

import pytest

from cluster import ROOT, wait_until
from gateway import use_gateway
from starters import create_project, worker_command

SHIPPED = ['reserve', 'charge', 'ship']
RELEASED = ['reserve', 'release']
REFUNDED = ['reserve', 'charge', 'refund', 'release']
OTHER_STARTERS = ('python --code', 'ts', 'ts --code', 'go', 'go --code', 'java', 'java --code', 'c')

# Node.js would buffer what does not fit into the pipe.
BLOCKING_LOG = r"console.log = (line) => require('fs').appendFileSync('/dev/stdout', `${line}\n`);"


class Log:
    """A named pipe that receives the worker's output."""

    def __init__(self, test: Any) -> None:
        self.path, self.text = test.path('log.pipe'), ''
        os.mkfifo(self.path)
        self.pipe = os.open(self.path, os.O_RDWR | os.O_NONBLOCK)
        test.defer(lambda: os.close(self.pipe))

    def read(self) -> str:
        with contextlib.suppress(BlockingIOError):
            while True:
                self.text += os.read(self.pipe, 65536).decode().replace('\0', '')
        return self.text

    @contextlib.contextmanager
    def blocked(self) -> Iterator[None]:
        for size in (4096, 1):
            with contextlib.suppress(BlockingIOError):
                while True:
                    os.write(self.pipe, bytes(size))
        yield
        self.read()


class Shop:
    """A starter project with its running worker."""

    def __init__(self, test: Any, words: str) -> None:
        test.cluster(1, worker_lease='60s').form()
        self.test, self.gateway, self.log = test, use_gateway(test), Log(test)

        project, (start, *_) = create_project(test, words)
        install, serve = start.splitlines()[0], worker_command(project)
        if words.startswith('python'):  # a virtual environment would take most of the time
            serve = f'env PYTHONPATH={ROOT}/sdk/python/src {sys.executable} worker.py'
        elif words.startswith('ts'):
            (project / 'node_modules/pawl-sdk').symlink_to(f'{ROOT}/sdk/typescript')
            preload = test.write('blocking.cjs', BLOCKING_LOG)
            test.environment['NODE_OPTIONS'] = f'--require={preload}'
        else:
            subprocess.run(['bash', '-ec', install], cwd=project, env=test.environment, check=True)
        if '--code' not in words:
            test.pawl_ok('def', 'deploy', project / 'workflows/order.yaml')

        address = {'PAWL_URL': self.gateway.url, 'PAWL_TOKEN': self.gateway.token}
        script = f'cd "$0"; exec setsid {serve} >"$1" 2>&1'
        self.worker = test.spawn(
            'worker', ['bash', '-ec', script, project, self.log.path], test.environment | address
        )
        test.defer(self.stop)
        wait_until('the worker', self.is_serving, 300)

    def stop(self) -> None:
        with contextlib.suppress(ProcessLookupError):  # a build tool runs the worker as its child
            os.killpg(self.worker.pid, signal.SIGKILL)

    def is_serving(self) -> bool:
        output = self.log.read()
        assert self.worker.is_running(), output
        has_worker = 'charge' in self.test.pawl_ok('worker', 'ls').out
        return has_worker and 'version' in self.get('definitions/order')

    def get(self, path: str) -> Any:
        return self.gateway.request('GET', f'/v1/namespaces/default/{path}').json

    def wait_for(self, order: str, reason: str) -> None:
        def is_waiting() -> bool:
            waits = self.get(f'workflows/{order}/why')['waits']
            return any(wait['reason'] == reason for wait in waits)

        wait_until(f'{order} to wait for {reason}', is_waiting)

    def start(self, order: str, amount: int = 20) -> None:
        cart = {'item': 'book', 'amount': amount, 'address': '1 Main St'}
        self.test.pawl_ok('wf', 'start', 'order', '--id', order, '-i', json.dumps(cart))

    def queue_at(self, order: str, step: str) -> None:
        self.test.pawl_ok('limit', 'pause', step)
        self.start(order)
        self.wait_for(order, 'limit')

    def books(self, order: str) -> list[str]:
        """Return the work of an order after its cancel. An order that has shipped completes."""
        self.test.pawl('wf', 'result', order)
        work = re.findall(rf'{order}: (reserve|charge|ship|refund|release)\b', self.log.read())
        shown = self.get(f'workflows/{order}')

        status = 'completed' if 'ship' in work else 'cancelled'
        assert (shown['status'], shown['incidents']) == (status, []), shown
        assert shown.get('committed', False) == ('ship' in work)
        return work

    def cancel_queued(self, step: str) -> list[str]:
        order = f'queued-{step}'
        self.queue_at(order, step)
        self.test.pawl_ok('wf', 'cancel', order)
        self.test.pawl_ok('limit', 'resume', step)
        return self.books(order)

    def cancel_running(self, step: str) -> list[str]:
        order = f'running-{step}'
        self.queue_at(order, step)
        with self.log.blocked():
            self.test.pawl_ok('limit', 'resume', step)
            self.wait_for(order, 'step-running')
            answer = self.test.pawl_ok('wf', 'cancel', order)
        assert ('committing step' in answer.out) == (step == 'ship'), answer
        return self.books(order)

    def cancel_unapproved(self) -> list[str]:
        self.start('large', amount=900)
        self.wait_for('large', 'event')
        self.test.pawl_ok('wf', 'cancel', 'large')
        return self.books('large')


@pytest.mark.parametrize(
    'words', ['python', *(pytest.param(each, marks=pytest.mark.slow) for each in OTHER_STARTERS)]
)
def test_a_cancel_at_each_step(test: Any, words: str) -> None:
    shop = Shop(test, words)

    assert shop.cancel_queued('reserve') == []
    assert shop.cancel_running('reserve') == RELEASED
    assert shop.cancel_queued('charge') == RELEASED
    assert shop.cancel_unapproved() == REFUNDED
    assert shop.cancel_running('charge') == REFUNDED
    assert shop.cancel_queued('ship') == REFUNDED
    assert shop.cancel_running('ship') == SHIPPED
    assert shop.get('workflows?q=@unsettled%20%3D%20true')['workflows'] == []
