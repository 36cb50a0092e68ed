import asyncio

import pytest

import pawl
from pawl.testing import Reported, make_step, reported


def test_a_test_step_records_what_its_handler_reports():
    step = make_step({}, checkpoint=3)
    step.progress({"row": step.checkpoint})
    step.log("a\0\ud800")
    asyncio.run(step.save_async(4))
    for call, size in ((step.progress, 1024), (step.save, 16384)):
        with pytest.raises(pawl.PawlError, match=f"the limit is {size}"):
            call("x" * (size - 1))
    assert reported(step) == Reported({"row": 3}, "a\ufffd?\n", 4)
