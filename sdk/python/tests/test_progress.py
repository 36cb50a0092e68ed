import asyncio

import pytest

import pawl
from pawl.testing import Reported, Sandbox, make_step, reported


def test_a_test_step_records_what_its_handler_reports():
    step = make_step({}, checkpoint=3)
    step.progress({"row": step.checkpoint})
    step.log("a\0\ud800")
    asyncio.run(step.save_async(4))
    for call, size in ((step.progress, 1024), (step.save, 16384)):
        with pytest.raises(pawl.PawlError, match=f"the limit is {size}"):
            call("x" * (size - 1))
    assert reported(step) == Reported({"row": 3}, "a\ufffd?\n", 4)


def test_a_test_step_records_its_chunks():
    step = make_step({})
    for chunk in ("a\udc00", {"row": 1}, None, ["x" * 65535]):
        step.stream(chunk)
    with pytest.raises(pawl.PawlError, match="cannot be serialised"):
        step.stream(object())
    assert reported(step).chunks == ("a\ufffd", {"row": 1}, None, {"pawl.omitted": True})


def test_a_sandbox_shows_the_chunks_of_declared_and_inline_steps():
    @pawl.step("greet")
    async def greet(step):
        step.stream("Hello")

    @pawl.function("talk", "1.0.0")
    async def talk(ctx, _):
        await greet(None)
        await ctx.step("count", lambda step: step.stream([1]))

    with Sandbox(talk, steps=[greet]) as box:
        box.start(talk).result()
    assert box.chunks == [("greet", "Hello"), ("count", [1])]


def test_a_result_that_is_too_large_is_named():
    @pawl.function("read", "1.0.0")
    async def read(ctx, _):
        await ctx.step("download", lambda: "x" * (64 << 20))

    with Sandbox(read) as box, pytest.raises(pawl.PawlError) as raised:
        box.start(read).result()
    for part in ("download", f"test_progress.py:{read.function.__code__.co_firstlineno + 2}",
                 "67108869 bytes"):
        assert part in str(raised.value)
