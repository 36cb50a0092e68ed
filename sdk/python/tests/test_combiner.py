import asyncio
import json
import time
from typing import Any

import httpx
import pytest

from pawl import AsyncClient, _combiner
from pawl._gateways import Attempt, Request
from pawl._transport import AsyncTransport

LINE = (b'{"index":1,"status":201,"body":'
        b'{"workflowId":"w","run":"r","status":"running","existing":false}}\n')


def test_combined_calls_keep_their_cancellation_and_trace(monkeypatch: pytest.MonkeyPatch) -> None:
    combined: asyncio.Queue[Any] = asyncio.Queue()

    async def send(_self: Any, request: Any, _attempt: Any, reader: Any = None) -> None:
        if reader:
            combined.put_nowait((json.loads(request.body)["calls"], reader, asyncio.current_task()))
        await asyncio.Event().wait()

    async def scenario() -> None:
        client = AsyncClient("http://127.0.0.1:1", token="t", timeout=3600)
        starts = [asyncio.create_task(client.start("d", traceparent=str(n))) for n in range(11)]
        calls, reader, sender = await combined.get()
        assert [call["traceparent"] for call in calls] == ["8", "9", "10"]
        starts[8].cancel()
        await asyncio.wait([starts[8]])
        assert reader(b"\n" + LINE[:30])
        assert reader(LINE[30:])
        assert (await starts[9]).id == "w"
        assert not sender.done()
        starts[10].cancel()
        await asyncio.wait([sender])

    monkeypatch.setattr(AsyncTransport, "send", send)
    monkeypatch.setattr(_combiner, "_FIRST_LINE_TIMEOUT", 3600)
    asyncio.run(asyncio.wait_for(scenario(), 60))


def is_combined(request: Request, **options: Any) -> bool:
    """Return whether the tenth of concurrent requests goes to the route `calls`."""
    paths: asyncio.Queue[str] = asyncio.Queue()

    async def send(_self: Any, sent: Request, *_: Any) -> None:
        paths.put_nowait(sent.path)
        await asyncio.Event().wait()

    async def scenario() -> bool:
        combiner = AsyncClient("http://127.0.0.1:1", token="t", **options)._open()
        attempt = Attempt(combiner.gateways.current, "t", 3600, 0, time.monotonic())
        calls = [asyncio.create_task(combiner.send(request, attempt)) for _ in range(10)]
        return [await paths.get() for _ in calls[1:]][-1].endswith("/calls")

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(AsyncTransport, "send", send)
        patch.setattr(_combiner, "_FIRST_LINE_TIMEOUT", 3600)
        return asyncio.run(asyncio.wait_for(scenario(), 60))


@pytest.mark.parametrize(("line", "size", "expected"), [
    ("POST workflows", 32768, True), ("POST workflows", 32769, False),
    ("POST runs/r/signals", 2, True), ("POST workflows/w/signal-with-start", 2, True),
    ("GET workflows/w/result", 0, True), ("GET workflows", 0, False),
    ("GET workflows/result", 0, False), ("POST workflows/signals/cancel", 2, False),
    ("POST events", 2, False),
])
def test_only_small_starts_signals_and_waits_combine(line: str, size: int, expected: bool) -> None:
    method, path = line.split()
    request = Request(method, f"/v1/namespaces/default/{path}", b"1" * size, form=bool)
    assert is_combined(request) == expected


def test_raw_and_traced_calls_are_sent_alone(monkeypatch: pytest.MonkeyPatch) -> None:
    start = Request("POST", "/v1/namespaces/default/workflows", b"{}", form=bool)
    assert is_combined(start)
    assert not is_combined(Request(start.method, start.path, start.body))
    assert not is_combined(start, http_client=httpx.AsyncClient())
    handler = httpx.AsyncHTTPTransport.handle_async_request
    monkeypatch.setattr(handler, "__wrapped__", handler, raising=False)
    assert not is_combined(start)


def test_single_calls_are_bounded_in_each_event_loop(monkeypatch: pytest.MonkeyPatch) -> None:
    sent: list[tuple[str, int]] = []
    client = AsyncClient("http://127.0.0.1:1", token="t", timeout=3600)

    async def send(_self: Any, request: Request, attempt: Attempt) -> None:
        sent.append((request.method, attempt.wait))
        await asyncio.Event().wait()

    async def scenario() -> None:
        waits = [asyncio.create_task(client.workflow("w").result()) for _ in range(300)]
        starts = [asyncio.create_task(client.start("d")) for _ in range(100)]
        await asyncio.sleep(0)
        assert not any(call.done() for call in waits + starts)
        assert sent == [("GET", 20)] * 256 + [("GET", 0)] * 16 + [("POST", 0)] * 64

    monkeypatch.setattr(AsyncTransport, "send", send)
    monkeypatch.setattr(_combiner, "_is_traced", bool)
    for _ in range(2):
        sent.clear()
        asyncio.run(scenario())
