"""A connector observes an attempt timeout, and sends a run's baggage only on request."""
import threading
from typing import Any

import pytest

from connector import Shop


@pytest.mark.shared
def test_attempt_timeout_and_baggage(test: Any) -> None:
    first, finished = threading.Lock(), threading.Event()

    def hang_once(_: Any) -> Any:
        if first.acquire(blocking=False):
            finished.wait(120)
        return 200, {}, {'ok': True}

    def echo(asked: Any) -> Any:
        return 200, {}, {'seen': asked.headers.get('baggage')}

    def get(path: str, **more: Any) -> dict[str, Any]:
        return {'call': 'http', 'with': {'method': 'get', 'endpoint': shop.stub.at(path), **more}}

    shop = Shop(test, {'/slow': hang_once, '/echo': echo})
    limited = {**get('/slow'), 'metadata': {'pawl': {'attemptTimeout': 'PT1S'}}}
    retry = {'errors': {'with': {'type': 'timeout'}}, 'retry': {'delay': 'PT0.1S'}}
    try:
        assert shop.result([{'guard': {'try': [{'slow': limited}], 'catch': retry}}])['ok']
    finally:
        finished.set()

    asking = {'baggage': '${ $workflow.baggage // "" }'}
    for task, seen in (get('/echo'), None), (get('/echo', headers=asking), 'tenant=acme'):
        name = shop.deploy([{'echo': task}])
        run = test.pawl_ok('-o', 'json', 'wf', 'start', name, '--baggage', 'tenant=acme', '--wait')
        assert run.json == {'seen': seen}
