"""The synchronous client. scripts/generate writes it; do not edit."""

import collections
import os
import pathlib
import re
import ssl
import time
import urllib.parse
import uuid
from collections.abc import Iterator, Iterable, Mapping, Sequence
from typing import Any, Literal, Self, TypedDict, TypeVar, Unpack, overload

from pawl import types as api
from pawl._transport import Transport
from pawl._errors import FeedGap, PawlError
from pawl._gateways import Gateways, Request, Settings, segment
from pawl._retries import TIMED_KEY_PREFIX, Retries, timed_key
from pawl._values import convert, encode

_T = TypeVar("_T")
_WAIT = 20


class _ControlOptions(TypedDict, total=False):
    reason: str
    actor: str
    dry_run: bool
    idempotency_key: str | None


def _given(**members: Any) -> dict[str, Any]:
    return {name: value for name, value in members.items() if value is not None}


class Client:
    """Starts, inspects and controls the workflows of one namespace.

    `url`, `token` and `namespace` default to `PAWL_URL`, `PAWL_TOKEN` and `PAWL_NAMESPACE`, which
    are read at the first call. A call is retried on all gateways, under one idempotency key, for
    up to `timeout` seconds. It raises PawlError if it fails, and ValueError if an argument cannot
    be serialised.
    """

    def __init__(
        self,
        url: str | Sequence[str] | None = None,
        *,
        token: str | None = None,
        namespace: str | None = None,
        tls: ssl.SSLContext | None = None,
        timeout: float = 30.0,
    ) -> None:
        self._settings = Settings(url, token, namespace, tls)
        self._timeout = timeout
        self._transport: Transport | None = None

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_exception: object) -> None:
        self.close()

    def close(self) -> None:
        """Close the idle connections."""
        if self._transport:
            self._transport.close()

    @property
    def namespace(self) -> str:
        return self._open().gateways.namespace

    def deploy(self, definition: str | os.PathLike[str]) -> api.Deployment:
        """Deploy a definition, given as YAML or JSON text or as a `pathlib.Path`."""
        if isinstance(definition, str) and re.fullmatch(r"[^\n{]*\.(ya?ml|json)", definition):
            raise ValueError(f"to deploy the file {definition!r}, pass it as a pathlib.Path")
        is_text = isinstance(definition, str)
        body = str(definition).encode() if is_text else pathlib.Path(definition).read_bytes()
        headers = {"Content-Type": "application/yaml"}
        answer: api.Deployment = self._call(
            Request("POST", self._path("definitions"), body, headers)
        )
        return answer

    def start(
        self,
        definition: str,
        input: Any = None,
        *,
        id: str | None = None,
        version: str | None = None,
        attributes: Mapping[str, str | float | bool] | None = None,
        priority: int | None = None,
        on_conflict: Literal["fail", "use-existing", "terminate"] | None = None,
        on_reuse: Literal["allow", "allow-if-failed", "reject"] | None = None,
        traceparent: str | None = None,
        idempotency_key: str | None = None,
    ) -> "Workflow":
        """Start a workflow and return a handle for its run.

        `on_conflict` applies if a workflow with this `id` is open (default: fail), and `on_reuse`
        if one has finished (default: allow).
        """
        body = _given(
            definition=definition, input=input, workflowId=id, version=version, priority=priority,
            attributes=dict(attributes) if attributes else None, onConflict=on_conflict,
            onReuse=on_reuse,
        )
        answer = self.request(
            "POST", "workflows", body, headers=_given(traceparent=traceparent),
            idempotency_key=idempotency_key,
        )
        return Workflow(self, answer["workflowId"], answer["run"], answer["existing"])

    def workflow(self, id: str, *, run: str | None = None) -> "Workflow":
        """Return a handle for the newest run of a workflow, or for `run`. Sends no request."""
        return Workflow(self, id, run)

    def publish(
        self,
        type: str,
        data: Any = None,
        *,
        id: str | None = None,
        source: str | None = None,
        subject: str | None = None,
        ttl: float | None = None,
        idempotency_key: str | None = None,
    ) -> api.EventReceipt:
        """Send an event to all workflows that listen for it now or within `ttl` seconds."""
        answer: api.EventReceipt = self.request(
            "POST", "events", _given(type=type, data=data, id=id, source=source, subject=subject),
            query={"ttlMs": None if ttl is None else round(ttl * 1000)},
            idempotency_key=idempotency_key,
        )
        return answer

    def search(
        self, query: str | None = None, *, page_size: int = 200
    ) -> Iterator[api.WorkflowSummary]:
        """Iterate over the workflows that match a query, newest first."""
        for page in self._pages("workflows", q=query or None, limit=page_size):
            yield from page["workflows"]

    def count(self, query: str | None = None) -> int:
        """Return the number of workflows that match a query."""
        pages = self._pages("workflow-count", q=query or None)
        return int(sum([page["count"] for page in pages]))

    def incidents(self) -> Iterator[api.IncidentCause]:
        """Iterate over the open incidents, grouped by cause."""
        for page in self._pages("incidents"):
            yield from page["causes"]

    def events(
        self,
        *,
        after: str | None = None,
        types: Iterable[api.HistoryEventType] = (),
        definition: str | None = None,
    ) -> "EventFeed":
        """Follow the history events of all workflows, from the oldest, a cursor or `"now"`."""
        names = types if isinstance(types, str) else ",".join(types)
        return EventFeed(self, after, {"types": names or None, "definition": definition})

    def request(
        self,
        method: Literal["GET", "POST", "PUT", "DELETE"],
        path: str,
        body: Any = None,
        *,
        query: Mapping[str, Any] | None = None,
        headers: Mapping[str, str] | None = None,
        wait: int = 0,
        idempotency_key: str | None = None,
    ) -> Any:
        """Call any route of the HTTP API, with the usual retries, and return its JSON answer.

        A `path` without a leading slash, such as `limits/charge/pause`, is in the client's
        namespace. The gateway may hold the request for `wait` seconds.
        """
        fields = dict(headers or {})
        if wait:
            fields["Prefer"] = f"wait={wait}"
        if (method, path) == ("POST", "workflows"):
            idempotency_key = idempotency_key or timed_key()
            if idempotency_key.startswith(TIMED_KEY_PREFIX):
                query = {**(query or {}), "timedKey": True}
        if method != "GET":
            fields["Idempotency-Key"] = idempotency_key or str(uuid.uuid4())
        data = None if body is None else encode(body)
        return self._call(Request(method, self._path(path, query), data, fields), wait)

    def _open(self) -> Transport:
        if self._transport is None:
            self._transport = Transport(Gateways(self._settings))
        return self._transport

    def _path(self, path: str, query: Mapping[str, Any] | None = None) -> str:
        if not path.startswith("/"):
            path = f"/v1/namespaces/{segment(self.namespace)}/{path}"
        pairs = [
            (name, str(value).lower() if isinstance(value, bool) else value)
            for name, value in (query or {}).items()
            if value is not None
        ]
        if pairs:
            path += "?" + urllib.parse.urlencode(pairs, quote_via=urllib.parse.quote)
        return path

    def _call(self, request: Request, wait: int = 0) -> Any:
        transport = self._open()
        retries = Retries(transport.gateways, request, self._timeout, wait)
        while True:
            gateway = transport.gateways.current
            try:
                return transport.send(gateway, request, retries.attempt_timeout())
            except PawlError as error:
                delay = retries.failed(gateway, error)
            time.sleep(delay)

    def _pages(self, path: str, **query: Any) -> Iterator[Any]:
        while True:
            page = self.request("GET", path, query=query)
            yield page
            if page["next"] is None:
                return
            query["after"] = page["next"]


class Workflow:
    """A handle for one `run` of a workflow, or for its newest run if `run` is None.

    `existing` is true if `start` found the workflow open. The commands from `cancel` to `fork`
    also take `reason`, `actor`, `dry_run` and `idempotency_key`.
    """

    def __init__(
        self, client: Client, id: str, run: str | None = None, existing: bool = False
    ) -> None:
        self.id = id
        self.run = run
        self.existing = existing
        self._client = client
        self._path = f"runs/{segment(run)}" if run else f"workflows/{segment(id)}"

    def __repr__(self) -> str:
        return f"{type(self).__name__}(id={self.id!r}, run={self.run!r})"

    @overload
    def result(
        self, *, timeout: float | None = None, wait_through_incidents: bool = False
    ) -> Any: ...

    @overload
    def result(
        self, type: type[_T], *, timeout: float | None = None, wait_through_incidents: bool = False
    ) -> _T: ...

    def result(
        self, type: Any = Any, *, timeout: float | None = None, wait_through_incidents: bool = False
    ) -> Any:
        """Wait for the output, and convert it to `type` if one is given.

        Raises WorkflowFailed if the workflow failed or was stopped. Raises PawlError with the code
        `TIMEOUT` after about `timeout` seconds, and with `INCIDENT_OPEN` if an incident blocks the
        workflow.
        """
        deadline = time.monotonic() + (float("inf") if timeout is None else timeout)
        path, query = self._path, {"waitThroughIncidents": wait_through_incidents or None}
        while True:
            remaining = deadline - time.monotonic()
            wait = int(min(max(remaining, 0), _WAIT))
            answer = self._client.request("GET", f"{path}/result", query=query, wait=wait)
            if answer["status"] == "completed":
                return convert(answer.get("output"), type, "output")
            if remaining <= 0:
                detail = f"workflow {self.id!r} is still {answer['status']} after {timeout} s"
                raise PawlError(detail, code="TIMEOUT", retryable=True)
            if not wait:  # The gateway waits for whole seconds only.
                time.sleep(min(remaining, 0.1))
            path = f"runs/{answer['run']}"

    def show(self) -> api.Workflow:
        """Return the current state."""
        answer: api.Workflow = self._client.request("GET", self._path)
        return answer

    def why(self) -> api.Explanation:
        """Return what the workflow is waiting for."""
        answer: api.Explanation = self._client.request("GET", f"{self._path}/why")
        return answer

    def history(self) -> list[api.HistoryEvent]:
        """Return all stored history events, oldest first."""
        pages = [self._client.request("GET", f"{self._path}/history")]
        while before := pages[-1]["previous"]:
            path = f"runs/{pages[0]['run']}/history"
            pages.append(self._client.request("GET", path, query={"before": before}))
        return [event for page in reversed(pages) for event in page["events"]]

    def signal(
        self,
        type: str,
        data: Any = None,
        *,
        id: str | None = None,
        source: str | None = None,
        idempotency_key: str | None = None,
    ) -> api.EventReceipt:
        """Send an event to this workflow, which keeps it until it listens for it."""
        answer: api.EventReceipt = self._client.request(
            "POST", f"{self._path}/signals", _given(type=type, data=data, id=id, source=source),
            idempotency_key=idempotency_key,
        )
        return answer

    def cancel(self, **options: Unpack[_ControlOptions]) -> api.ControlResult:
        """Run the compensations, then finish."""
        return self._control("cancel", {}, **options)

    def terminate(self, **options: Unpack[_ControlOptions]) -> api.ControlResult:
        """Finish immediately, without compensations."""
        return self._control("terminate", {}, **options)

    def pause(self, **options: Unpack[_ControlOptions]) -> api.ControlResult:
        """Start no further task until `resume`."""
        return self._control("pause", {}, **options)

    def resume(self, **options: Unpack[_ControlOptions]) -> api.ControlResult:
        """Continue a paused workflow."""
        return self._control("resume", {}, **options)

    def retry(
        self, task: str | None = None, *, incident: int | None = None,
        **options: Unpack[_ControlOptions],
    ) -> api.ControlResult:
        """Retry a failed or blocked workflow now."""
        return self._control("retry", _given(task=task, incident=incident), **options)

    def skip(
        self, task: str | None = None, *, output: Any = None, incident: int | None = None,
        **options: Unpack[_ControlOptions],
    ) -> api.ControlResult:
        """Stop waiting for a task, and continue with `output` as its result."""
        members = _given(task=task, output=output, incident=incident)
        return self._control("skip", members, **options)

    def give_up(
        self, *, incident: int | None = None, **options: Unpack[_ControlOptions]
    ) -> api.ControlResult:
        """Let the error of an incident propagate."""
        return self._control("give-up", _given(incident=incident), **options)

    def set(
        self, *, variables: Any = None, input: Any = None, task: str | None = None,
        **options: Unpack[_ControlOptions],
    ) -> api.ControlResult:
        """Change `$context` or the input of the current task."""
        members = _given(variables=variables, input=input, task=task)
        return self._control("set", members, **options)

    def move(
        self, task: str, *, input: Any = None, **options: Unpack[_ControlOptions]
    ) -> api.ControlResult:
        """Continue at another task."""
        return self._control("move", _given(task=task, input=input), **options)

    def migrate(
        self, version: str, *, task_map: dict[str, str] | None = None, input: Any = None,
        **options: Unpack[_ControlOptions],
    ) -> api.ControlResult:
        """Continue under another version of the definition."""
        members = _given(version=version, taskMap=task_map, input=input)
        return self._control("migrate", members, **options)

    def fork(
        self, task: str | None = None, *, id: str | None = None, version: str | None = None,
        task_map: dict[str, str] | None = None, input: Any = None,
        **options: Unpack[_ControlOptions],
    ) -> "Workflow":
        """Start a new workflow that has this one's history up to a step, and return its handle."""
        members = _given(task=task, workflowId=id, version=version, taskMap=task_map, input=input)
        answer = self._control("fork", members, **options)
        return Workflow(self._client, answer["workflowId"], answer["run"])

    def delete(self, *, idempotency_key: str | None = None) -> None:
        """Delete a finished workflow and its history."""
        self._client.request("DELETE", self._path, idempotency_key=idempotency_key)

    def _control(
        self, action: str, members: dict[str, Any], *, reason: str | None = None,
        actor: str | None = None, dry_run: bool | None = None, idempotency_key: str | None = None,
    ) -> api.ControlResult:
        body = members | _given(reason=reason, actor=actor, dryRun=dry_run)
        answer: api.ControlResult = self._client.request(
            "POST", f"{self._path}/{action}", body, idempotency_key=idempotency_key
        )
        return answer


class EventFeed:
    """An endless iterator over history events. After an error, iterate again to continue.

    Store `cursor` after you have processed an event, and pass it as `after` to resume. A resumed
    feed skips nothing, but may repeat part of a page; a repeated event has the same `id`.

    Raises FeedGap if workflows were deleted before their events were read, or if the cluster was
    restored from a backup.
    """

    def __init__(self, client: Client, after: str | None, query: dict[str, Any]) -> None:
        self._client = client
        self._query = query
        self._page_start = self._page_end = after
        self._events: collections.deque[api.FeedEvent] = collections.deque()
        self._known_gap: str | None = None

    @property
    def cursor(self) -> str | None:
        return self._page_start if self._events else self._page_end

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> api.FeedEvent:
        while not self._events:
            self._fetch()
        return self._events.popleft()

    def _fetch(self) -> None:
        after = self._page_end
        # "now" must become a cursor before a wait; a retry of the wait would move it.
        page = self._client.request(
            "GET", "events", query=self._query | {"after": after},
            wait=0 if after == "now" else _WAIT,
        )
        self._page_start, self._page_end = after, page["next"]
        self._events.extend(page["events"])
        known, self._known_gap = self._known_gap, page["missingUpToIndex"]
        if page["restoredToIndex"] is not None:
            detail = f"the cluster was restored to log index {page['restoredToIndex']}"
            raise FeedGap(detail, code="FEED_RESTORED", response=page)
        if after is not None and self._known_gap not in (None, known):
            detail = f"events up to log index {self._known_gap} may have been deleted"
            raise FeedGap(detail, code="FEED_MISSING", response=page)
