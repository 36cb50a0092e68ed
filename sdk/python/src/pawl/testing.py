"""Helpers for the tests of programs that use pawl. With pytest, use the fixture `pawl_dev`."""

import contextlib
import datetime
import json
import os
import shutil
import subprocess
import tempfile
import threading
import uuid
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import TypeVar

from pawl._step import Step

__all__ = ["DevCluster", "dev_cluster", "make_step"]

_Input = TypeVar("_Input")


def make_step(
    input: _Input,
    *,
    type: str = "test",
    attempt: int = 1,
    idempotency_key: str | None = None,
    fence: str = "0-1-1-0",
    namespace: str = "default",
    workflow_id: str = "test",
    deadline: datetime.datetime | None = None,
    traceparent: str | None = None,
    cancelled: bool = False,
) -> Step[_Input]:
    """Return a step with which a test can call a handler. `input` is not converted."""
    step = Step(
        input, type, attempt, idempotency_key or str(uuid.uuid4()), fence, namespace, workflow_id,
        str(uuid.uuid4()), deadline, traceparent,
    )
    if cancelled:
        step._cancellation.set()
    return step


@dataclass(frozen=True)
class DevCluster:
    """The gateway URL and an administrator's token of a running `pawl dev`."""

    url: str
    token: str = field(repr=False)


@contextlib.contextmanager
def dev_cluster(program: str = "pawl", *, timeout: float = 60.0) -> Iterator[DevCluster]:
    """Run a private `pawl dev` on free ports, and delete its data at the end of the block."""
    path = shutil.which(program)
    if path is None:
        raise FileNotFoundError(f"cannot find {program!r}; install pawl or add it to PATH")
    with tempfile.TemporaryDirectory(prefix="pawl-") as home, tempfile.TemporaryFile() as errors:
        # With its own configuration directory, it does not change the user's current context.
        environment = os.environ | {"XDG_CONFIG_HOME": home}
        with subprocess.Popen(
            [path, "dev", "--listen", "127.0.0.1:0", "-o", "json"], env=environment,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors,
        ) as process:
            assert process.stdout
            watchdog = threading.Timer(timeout, process.terminate)
            watchdog.start()
            try:
                line = process.stdout.readline()
                watchdog.cancel()
                ready = json.loads(line or "{}")
                if not ready.get("url"):
                    errors.seek(0)
                    reason = ready.get("detail") or errors.read().decode(errors="replace").strip()
                    raise RuntimeError(f"`pawl dev` did not start a gateway: {reason}")
                yield DevCluster(ready["url"], ready["token"])
            finally:
                watchdog.cancel()
                process.terminate()
