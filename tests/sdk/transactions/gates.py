"""The points at which test_transactions.py can hold or fail a handler of the Python services."""
import asyncio
import os
import time
from collections.abc import Generator
from typing import Any

import pawl


def reach(point: str) -> None:
    print(f"reached {point}", flush=True)
    while os.path.exists(f"{os.environ['GATES']}/{point}"):
        time.sleep(0.01)


def interrupt(failure: str) -> None:
    kinds = {"cancel": pawl.StepCancelled, "task": asyncio.CancelledError, "exit": SystemExit,
             "keyboard": KeyboardInterrupt}
    raise kinds.get(failure, ValueError)


def around_handler(_step: pawl.Step[Any]) -> Generator[None, Any]:
    reach("begun")
    yield
    reach("committed")
