import asyncio
import json
from typing import Any

import pytest

from pawl import AsyncClient, _combiner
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
