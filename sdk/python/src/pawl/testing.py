"""Helpers for the tests of programs that use pawl. With pytest, use the fixtures `pawl_dev` and
`pawl_namespace`."""

import contextlib
import datetime
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import threading
import uuid
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from pawl import types as api
from pawl._baggage import write_baggage
from pawl._client import Client
from pawl._function.replay import replay_open_runs
from pawl._function.testing import Sandbox, SandboxWorkflow
from pawl._step import Step

__all__ = ["DevCluster", "Namespace", "Reported", "dev_cluster", "make_step", "reported"]
__all__ += ["Sandbox", "SandboxWorkflow", "replay_open_runs"]

# Enough of YAML, and thus of JSON, to find `namespace` in the mapping that is the value of a key.
_KEY = re.compile(r"""(?<![\w-])(document|workflow)["']?[ \t]*:(?:\s|#.*)*""")
_MEMBER = r"""(?<![\w-])["']?namespace["']?\s*:\s*["']?(?P<name>[A-Za-z0-9-]+)["']?"""
_FLOW_TOKEN = re.compile(rf"""{_MEMBER}|[{{}}]|"(?:\\.|[^"\\])*"|(?<!\w)'[^']*'|(?<!\S)#.*""")
_BLOCK_LINE = re.compile(rf"^(?P<indent> *)(?:{_MEMBER}|[^#\s])", re.MULTILINE)


def _namespace_member(text: str, start: int) -> re.Match[str] | None:
    """Find the member `namespace` of the mapping that begins at `start`."""
    if text.startswith("{", start):
        depth = 0
        for token in _FLOW_TOKEN.finditer(text, start):
            depth += {"{": 1, "}": -1}.get(token[0], 0)
            if depth == 0:
                break
            if depth == 1 and token["name"]:
                return token
        return None
    line_start = text.rfind("\n", 0, start) + 1
    for line in _BLOCK_LINE.finditer(text, line_start):
        if len(line["indent"]) < start - line_start:
            break
        if len(line["indent"]) == start - line_start and line["name"]:
            return line
    return None


def _moved(text: str, namespace: str) -> str:
    members = [(key[1], member) for key in _KEY.finditer(text)
               if (member := _namespace_member(text, key.end()))]
    # A schema also has the key `document`, but no member `namespace` directly under it.
    own = next((member["name"] for key, member in members if key == "document"), None)
    spans = {member.span("name") for _, member in members if member["name"] == own}
    for start, end in sorted(spans, reverse=True):
        text = text[:start] + namespace + text[end:]
    return text


def make_step[Input](
    input: Input,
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
    checkpoint: Any = None,
    baggage: Mapping[str, str] | None = None,
) -> Step[Input]:
    """Return a step with which a test can call a handler. `input` is not converted."""
    step = Step(
        input, type, attempt, idempotency_key or str(uuid.uuid4()), fence, namespace, workflow_id,
        str(uuid.uuid4()), deadline, traceparent, checkpoint,
    )
    step._pawl_baggage = write_baggage(baggage)
    if cancelled:
        step._cancellation.set()
    return step


@dataclass(frozen=True)
class Reported:
    """The last progress value, the log, the last checkpoint and the chunks of a handler."""

    progress: Any
    log: str
    checkpoint: Any
    chunks: Sequence[Any] = ()


def reported(step: Step[Any]) -> Reported:
    """Return what a handler has reported through a step from `make_step`."""
    reports = step._reports()
    members = reports.members
    return Reported(members.get("progress"), members.get("log", ""), reports.checkpoint,
                    tuple(reports.chunks))


@dataclass(frozen=True)
class DevCluster:
    """The gateway URL and an administrator's token of a running `pawl dev`."""

    url: str
    token: str = field(repr=False)


class Namespace:
    """A new namespace for one test. Pass `name` to workers, and close `client` at the end."""

    def __init__(self, cluster: DevCluster) -> None:
        self.name = f"test-{uuid.uuid4().hex[:12]}"
        self.client = Client(cluster.url, token=cluster.token, namespace=self.name)

    def deploy(self, definition: str | os.PathLike[str]) -> api.Deployment:
        """Like `Client.deploy`, but move the definition and its children into this namespace."""
        text = definition if isinstance(definition, str) else (
            pathlib.Path(definition).read_text(encoding="utf-8-sig")
        )
        return self.client.deploy(_moved(text, self.name))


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
