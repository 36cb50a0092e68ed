"""The asynchronous client. The synchronous one is generated from this file."""

import asyncio
import collections
import dataclasses
import datetime
import os
import pathlib
import re
import ssl
import time
import urllib.parse
import uuid
from collections.abc import AsyncIterator, Callable, Iterable, Mapping, Sequence
from typing import (
    Any,
    Literal,
    Self,
    TypedDict,
    Unpack,
    cast,
    overload,
)

import httpx

from pawl import types as api
from pawl._baggage import write_baggage
from pawl._combiner import AsyncCombiner
from pawl._declared.declarations import DeclaredSignal, DeclaredUpdate, signal_of
from pawl._declared.operations import Duration, milliseconds
from pawl._errors import FeedGap, PawlError, StepError
from pawl._files import FileReference, download_request, upload_request
from pawl._following import EventReader, follow_request
from pawl._gateways import Attempt, Gateways, Request, Settings, segment
from pawl._instants import write_start_time
from pawl._logs import log
from pawl._middleware import Call, Middleware, around_async, check
from pawl._problems import problem
from pawl._responses import Form, having
from pawl._retries import TIMED_KEY_PREFIX, Pacer, Retries, is_transient, timed_key
from pawl._typed import Definition, name_of, types_of
from pawl._values import convert, encode
from pawl._values.classes import to_checked_json
lazy from pawl._function.declaration import Schedule

_WAIT = 20
_EXPLAINED_TIMEOUT_MIN = 2.0  # A program with shorter waits is polling.
_EXPLANATION_TIMEOUT = 0.25
_SHOWN_WAITS_MAX = 3
_WAIT_CHARACTERS_MAX = 300
_RUN = having("workflowId", "run", "status")
_STARTED = having("workflowId", "run", "status", "existing")
_RECEIPT = having("id", "source", "duplicate")
_FORMS: dict[str, Form | None] = {  # by operation; the answers of all others describe a run
    "deploy": having("name", "version", "existing"),
    "start": _STARTED,
    "execute": _STARTED,
    "signal": _RECEIPT,
    "signal-with-start": _RECEIPT,
    "signal-and-wait": having("id", "source", "replied"),
    "fresh-state": having("run", "fresh"),
    "publish": _RECEIPT,
    "complete_step": having("run", "workflowId", "repeated"),
    "fail_step": having("run", "workflowId", "repeated"),
    "human_tasks": having("tasks", "next"),
    "human_task": having("id", "title", "openedAt"),
    "complete_human_task": having("id", "state", "actor"),
    "search": having("workflows", "next"),
    "count": having("count", "next"),
    "incidents": having("causes", "next"),
    "events": having("events", "next", "missingUpToIndex", "restoredToIndex"),
    "schedule": having("definition", "kind", "paused"),
    "schedules": having("schedules", "hasMore"),
    "upload": having("$file", "size", "sha256"),
    "follow_token": having("token", "expiresAt", "path"),
    "request": None,
}


class _StartOptions(TypedDict, total=False):
    id: str | None
    version: str | None
    attributes: Mapping[str, str | float | bool] | None
    priority: int | None
    on_conflict: Literal["fail", "use-existing", "terminate", "queue"] | None
    on_reuse: Literal["allow", "allow-if-failed", "reject"] | None
    start_at: datetime.datetime | None
    traceparent: str | None
    baggage: Mapping[str, str] | None
    idempotency_key: str | None


class _ControlOptions(TypedDict, total=False):
    reason: str
    actor: str
    dry_run: bool
    idempotency_key: str | None


def _given(**members: Any) -> dict[str, Any]:
    return {name: value for name, value in members.items() if value is not None}


def _with_start(
    event: dict[str, Any], definition: str | Definition[Any, Any], version: str | None, input: Any,
    on_reuse: str | None, baggage: Mapping[str, str] | None,
) -> dict[str, Any]:
    input = to_checked_json(input, types_of(definition)[0], "the input")
    return _given(
        definition=name_of(definition), version=version, input=input, event=event,
        onReuse=on_reuse, baggage=write_baggage(baggage),
    )


def _deadline(timeout: float | None) -> float:
    return time.monotonic() + (float("inf") if timeout is None else timeout)


class AsyncClient:
    """Starts, inspects and controls the workflows of one namespace.

    `url`, `token` and `namespace` default to `PAWL_URL`, `PAWL_TOKEN` or `PAWL_TOKEN_FILE`, and
    `PAWL_NAMESPACE`, which are read at the first call. A token function or file is read for every
    call. A call is retried on all gateways, under one idempotency key, for up to `timeout` seconds.
    It raises PawlError if it fails, and ValueError if an argument cannot be serialised.
    """

    def __init__(
        self,
        url: str | Sequence[str] | None = None,
        *,
        token: str | Callable[[], str] | None = None,
        namespace: str | None = None,
        tls: ssl.SSLContext | None = None,
        timeout: float = 30.0,
        headers: Mapping[str, str] | None = None,
        http_client: httpx.AsyncClient | None = None,
    ) -> None:
        self._settings = Settings(url, token, namespace, tls, headers, http_client)
        self._settings.check(httpx.AsyncClient)
        self._middleware: list[Middleware[Call]] = []
        self._timeout = timeout
        self._transport: AsyncCombiner | None = None

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_exception: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Close the idle connections. An `http_client` stays open."""
        if self._transport:
            await self._transport.close()

    @property
    def namespace(self) -> str:
        return self._open().gateways.namespace

    def use[M: Middleware[Call]](self, middleware: M) -> M:
        """Run a generator function around every call. The first one added is the outermost.

        It receives a Call and yields once. The `yield` returns the answer, or raises the error.
        """
        check(middleware)
        self._middleware = [*self._middleware, middleware]
        return middleware

    async def deploy(self, definition: str | os.PathLike[str]) -> api.Deployment:
        """Deploy a definition, given as YAML or JSON text or as a `pathlib.Path`."""
        if isinstance(definition, str) and re.fullmatch(r"[^\n{]*\.(ya?ml|json)", definition):
            raise ValueError(f"to deploy the file {definition!r}, pass it as a pathlib.Path")
        is_text = isinstance(definition, str)
        body = str(definition).encode() if is_text else pathlib.Path(definition).read_bytes()
        headers = {"Content-Type": "application/yaml"}
        answer: api.Deployment = await self._call(
            "deploy", Request("POST", self._path("definitions"), body, headers)
        )
        return answer

    @overload
    async def start(
        self, definition: str, input: Any = None, **options: Unpack[_StartOptions]
    ) -> AsyncWorkflow: ...

    @overload
    async def start[Input, T](
        self, definition: Definition[Input, T], input: Input, **options: Unpack[_StartOptions]
    ) -> AsyncWorkflow[T]: ...

    async def start(
        self,
        definition: str | Definition[Any, Any],
        input: Any = None,
        *,
        id: str | None = None,
        version: str | None = None,
        attributes: Mapping[str, str | float | bool] | None = None,
        priority: int | None = None,
        on_conflict: Literal["fail", "use-existing", "terminate", "queue"] | None = None,
        on_reuse: Literal["allow", "allow-if-failed", "reject"] | None = None,
        start_at: datetime.datetime | None = None,
        traceparent: str | None = None,
        baggage: Mapping[str, str] | None = None,
        idempotency_key: str | None = None,
    ) -> AsyncWorkflow:
        """Start a workflow and return a handle for its run.

        `on_conflict` applies if a workflow with this `id` is open (default: fail), and `on_reuse`
        if one has finished (default: the error `INVALID`, as for an input that does not fit). A
        workflow function starts its own version if that is deployed.

        `start_at` delays the run's first task until that time, which needs a time zone.
        `baggage` reaches the run's function, steps and children. Encoded, it can have 2,048 bytes.
        """
        answer = await self._start(
            "start", 0, definition, input, id=id, version=version, attributes=attributes,
            priority=priority, on_conflict=on_conflict, on_reuse=on_reuse, traceparent=traceparent,
            baggage=baggage, idempotency_key=idempotency_key, start_at=start_at,
        )
        workflow = AsyncWorkflow(self, answer["workflowId"], answer["run"], answer["existing"])
        workflow.status, workflow.error = answer["status"], answer.get("error")
        if workflow.status == "faulted":
            log.warning("workflow %r: it failed immediately; its handle has the error", workflow.id)
        workflow._output_type = types_of(definition)[1]
        if getattr(definition, "_can_continue", False):  # Signals must reach its later runs.
            workflow._path = f"workflows/{segment(workflow.id)}"
            workflow._own_run = {"Pawl-Started-Run": answer["run"]}
        return workflow

    @overload
    async def execute(
        self, definition: str, input: Any = None, *, timeout: float | None = None,
        **options: Unpack[_StartOptions],
    ) -> Any: ...

    @overload
    async def execute[T](
        self, definition: str, input: Any = None, *, type: type[T], timeout: float | None = None,
        **options: Unpack[_StartOptions],
    ) -> T: ...

    @overload
    async def execute[Input, T](
        self, definition: Definition[Input, T], input: Input, *, timeout: float | None = None,
        **options: Unpack[_StartOptions],
    ) -> T: ...

    async def execute(
        self, definition: str | Definition[Any, Any], input: Any = None, *, type: Any = Any,
        timeout: float | None = None, **options: Unpack[_StartOptions],
    ) -> Any:
        """Start a workflow and wait for its output, in one request if it finishes soon.

        Takes the options of `start`, and `type` and `timeout` as `result` does. After the timeout,
        the workflow continues. An error after the start has the outcome `"accepted"`.
        """
        deadline = _deadline(timeout)
        type = types_of(definition)[1] if type is Any else type
        wait = _WAIT if timeout is None else int(min(max(timeout, 0), _WAIT))
        answer = await self._start("execute", wait, definition, input, **options)
        if answer["status"] == "completed" and "output" in answer:
            return convert(answer["output"], type, "output")
        workflow = AsyncWorkflow(self, answer["workflowId"], answer["run"])
        try:
            return convert(await workflow._wait(deadline, timeout, False), type, "output")
        except PawlError as error:
            error.outcome = "accepted"
            raise

    def workflow(self, id: str, *, run: str | None = None) -> AsyncWorkflow:
        """Return a handle for the newest run of a workflow, or for `run`. Sends no request."""
        return AsyncWorkflow(self, id, run)

    def schedule(
        self, definition: str | Definition[Any, Any], key: str | None = None
    ) -> AsyncScheduleHandle:
        """Return a handle for the schedule with this key, or else for the definition's own."""
        return AsyncScheduleHandle(self, definition, key)

    async def schedules(
        self, definition: str | Definition[Any, Any] | None = None, *, page_size: int | None = None
    ) -> AsyncIterator[api.Schedule]:
        """Iterate over the schedules of a definition, or of the namespace."""
        name = None if definition is None else name_of(definition)
        async for page in self._pages("schedules", "schedules", definition=name, limit=page_size):
            for schedule in page["schedules"]:
                yield schedule

    async def publish(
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
        answer: api.EventReceipt = await self._request(
            "publish", "POST", "events",
            _given(type=type, data=data, id=id, source=source, subject=subject),
            query={"ttlMs": None if ttl is None else round(ttl * 1000)},
            idempotency_key=idempotency_key,
        )
        return answer

    async def complete_step(
        self, key: str, output: Any = None, *, idempotency_key: str | None = None
    ) -> api.FinishedStep:
        """Complete the detached step whose `Step.idempotency_key` is `key`."""
        answer: api.FinishedStep = await self._request(
            "complete_step", "POST", "steps/complete", {"key": key, "output": output},
            idempotency_key=idempotency_key,
        )
        return answer

    async def fail_step(
        self, key: str, error: StepError, *, idempotency_key: str | None = None
    ) -> api.FinishedStep:
        """Fail a detached step, as if its handler had raised `error`."""
        answer: api.FinishedStep = await self._request(
            "fail_step", "POST", "steps/fail", {"key": key, "error": problem(error)},
            idempotency_key=idempotency_key,
        )
        return answer

    async def human_tasks(
        self, *, workflow_id: str | None = None, page_size: int = 200
    ) -> AsyncIterator[api.HumanTask]:
        """Iterate over the caller's open human tasks by due time, without `show` and `form`."""
        pages = self._pages("human_tasks", "tasks", workflowId=workflow_id, limit=page_size)
        async for page in pages:
            for task in page["tasks"]:
                yield task

    async def human_task(self, id: str) -> api.HumanTask:
        """Return an open human task with its `show` and its `form`."""
        answer: api.HumanTask = await self._request("human_task", "GET", f"tasks/{segment(id)}")
        return answer

    async def complete_human_task(
        self, id: str, data: Any = None, *, idempotency_key: str | None = None,
        revision: str | None = None,
    ) -> api.HumanTaskChange:
        """Complete a human task with the values for its form.

        With the `revision` of `human_task`, the call fails if the task shows other values by now.
        """
        body = {"data": data} if revision is None else {"data": data, "revision": revision}
        answer: api.HumanTaskChange = await self._request(
            "complete_human_task", "POST", f"tasks/{segment(id)}/complete", body,
            idempotency_key=idempotency_key,
        )
        return answer

    async def upload(
        self, content: bytes, *, name: str | None = None, type: str = "application/octet-stream"
    ) -> FileReference:
        """Store a file, and return the reference that stands for it in the data of a run."""
        request = upload_request(self._path("files", {"name": name}), content, type)
        answer: FileReference = await self._call("upload", request)
        return answer

    async def download(self, reference: Mapping[str, Any]) -> bytes:
        """Return the content of a stored file."""
        answer: bytes = await self._call("download", download_request(reference))
        return answer

    async def search(
        self, query: str | None = None, *, page_size: int = 200
    ) -> AsyncIterator[api.WorkflowSummary]:
        """Iterate over the workflows that match a query, newest first."""
        async for page in self._pages("search", "workflows", q=query or None, limit=page_size):
            for workflow in page["workflows"]:
                yield workflow

    async def count(self, query: str | None = None) -> int:
        """Return the number of workflows that match a query."""
        pages = self._pages("count", "workflow-count", q=query or None)
        return int(sum([page["count"] async for page in pages]))

    async def incidents(self) -> AsyncIterator[api.IncidentCause]:
        """Iterate over the open incidents, grouped by cause."""
        async for page in self._pages("incidents", "incidents"):
            for cause in page["causes"]:
                yield cause

    def events(
        self,
        *,
        after: str | None = None,
        types: Iterable[api.HistoryEventType] = (),
        definition: str | None = None,
    ) -> AsyncEventFeed:
        """Follow the history events of all workflows, from the oldest, a cursor or `"now"`."""
        names = types if isinstance(types, str) else ",".join(types)
        return AsyncEventFeed(self, after, {"types": names or None, "definition": definition})

    async def request(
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
        return await self._request("request", method, path, body, query=query, headers=headers,
                                   wait=wait, idempotency_key=idempotency_key)

    async def _start(
        self, operation: str, wait: int, definition: str | Definition[Any, Any], input: Any, *,
        id: str | None = None, version: str | None = None,
        attributes: Mapping[str, Any] | None = None,
        priority: int | None = None, on_conflict: str | None = None, on_reuse: str | None = None,
        traceparent: str | None = None, idempotency_key: str | None = None,
        baggage: Mapping[str, str] | None = None, start_at: datetime.datetime | None = None,
    ) -> Any:
        if (input_type := types_of(definition)[0]) is not Any:
            input = to_checked_json(input, input_type, "the input")

        async def send(version: str | None) -> Any:
            body = _given(
                definition=name_of(definition), input=input, workflowId=id, version=version,
                priority=priority, attributes=dict(attributes) if attributes else None,
                onConflict=on_conflict, onReuse=on_reuse, baggage=write_baggage(baggage),
                startAt=write_start_time(start_at),
            )
            return await self._request(
                operation, "POST", "workflows", body, headers=_given(traceparent=traceparent),
                wait=wait, idempotency_key=idempotency_key,
            )

        # After a rollback, no worker serves the latest version of a function.
        if version is None and (own_version := getattr(definition, "_start_version", None)):
            try:
                return await send(own_version)
            except PawlError as error:
                # An earlier request with this key may have named no version.
                is_rejected = error.code == "NOT_FOUND" or error.reason == "request-id-reused"
                if not is_rejected or error.outcome != "none":
                    raise
        return await send(version)

    async def _request(
        self, operation: str, method: str, path: str, body: Any = None, *,
        query: Mapping[str, Any] | None = None, headers: Mapping[str, str] | None = None,
        wait: int = 0, idempotency_key: str | None = None, until: float | None = None,
    ) -> Any:
        fields = dict(headers or {})
        if (method, path) == ("POST", "workflows"):
            idempotency_key = idempotency_key or timed_key()
            if idempotency_key.startswith(TIMED_KEY_PREFIX):
                query = {**(query or {}), "timedKey": True}
        if method != "GET":
            fields["Idempotency-Key"] = idempotency_key or str(uuid.uuid4())
        data = None if body is None else encode(body)
        request = Request(method, self._path(path, query), data, fields, wait=wait)
        return await self._call(operation, request, until)

    def _open(self) -> AsyncCombiner:
        if self._transport is None:
            self._transport = AsyncCombiner(Gateways(self._settings))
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

    async def _call(self, operation: str, request: Request, until: float | None = None) -> Any:
        transport, form = self._open(), _FORMS.get(operation, _RUN)
        gateways = transport.gateways

        async def send(call: Call) -> Any:
            final = dataclasses.replace(request, headers=call.headers, form=form)
            retries = Retries(gateways, final, gateways.token.read(), self._timeout, until)
            while True:
                attempt = retries.attempt()
                try:
                    return await transport.send(final, attempt)
                except PawlError as error:
                    delay = retries.failed(attempt, error)
                await asyncio.sleep(delay)

        call = Call(operation, gateways.namespace, request.method, request.path, request.headers)
        return await around_async(self._middleware, call, send)

    async def _pages(self, operation: str, path: str, **query: Any) -> AsyncIterator[Any]:
        while True:
            page = await self._request(operation, "GET", path, query=query)
            yield page
            if page.get("next") is None:
                return
            query["after"] = page["next"]


class AsyncWorkflow[Output = Any]:
    """A handle for one `run` of a workflow, or for its newest run if `run` is None.

    `status`, `error` and `existing` are the answer to `start`: the run's status at that time, its
    error if it was `faulted`, and whether the workflow was already open. The commands from `cancel`
    to `fork` also take `reason`, `actor`, `dry_run` and `idempotency_key`.
    """

    def __init__(
        self, client: AsyncClient, id: str, run: str | None = None, existing: bool = False
    ) -> None:
        self.id = id
        self.run = run
        self.existing = existing
        self.status: api.WorkflowStatus | None = None
        self.error: api.WorkflowError | None = None
        self._client = client
        self._output_type: Any = Any
        self._path = f"runs/{segment(run)}" if run else f"workflows/{segment(id)}"
        self._result_path = self._path
        self._own_run: dict[str, str] = {}  # headers that exclude other starts under the same ID

    def __repr__(self) -> str:
        return f"{type(self).__name__}(id={self.id!r}, run={self.run!r})"

    @overload
    async def result(
        self, *, timeout: float | None = None, wait_through_incidents: bool = False
    ) -> Output: ...

    @overload
    async def result[T](
        self, type: type[T], *, timeout: float | None = None, wait_through_incidents: bool = False
    ) -> T: ...

    async def result(
        self, type: Any = Any, *, timeout: float | None = None, wait_through_incidents: bool = False
    ) -> Any:
        """Wait for the output, and convert it to `type` if one is given.

        Raises WorkflowFailed if the workflow failed or was stopped. Raises PawlError with the code
        `TIMEOUT` after about `timeout` seconds, and with `INCIDENT_OPEN` if an incident blocks the
        workflow. An outage does not end the wait.
        """
        output = await self._wait(_deadline(timeout), timeout, wait_through_incidents)
        return convert(output, self._output_type if type is Any else type, "output")

    async def _wait(self, deadline: float, timeout: float | None, is_patient: bool) -> Any:
        path, query = self._result_path, {"waitThroughIncidents": is_patient or None}
        pacer: Pacer | None = None
        while True:
            remaining = deadline - time.monotonic()
            try:
                answer = await self._client._request(
                    "result", "GET", f"{path}/result", query=query, wait=_WAIT, until=deadline
                )
            except PawlError as error:
                if timeout is None or not is_transient(error):
                    raise
                await asyncio.sleep(max(deadline - time.monotonic(), 0))
                detail = f"no result of workflow {self.id!r} after {timeout} s: {error.detail}"
                raise PawlError(detail, code="TIMEOUT", retryable=True) from error
            if answer["status"] == "completed":
                return answer.get("output")
            if remaining <= 0:
                detail = f"workflow {self.id!r} is still {answer['status']} after {timeout} s"
                detail += await self._waits(f"runs/{answer['run']}", timeout)
                raise PawlError(detail, code="TIMEOUT", retryable=True)
            pacer = pacer or Pacer()
            # The gateway waits for whole seconds only.
            pause = 0.1 if remaining < 1 else pacer.pause()
            await asyncio.sleep(max(min(pause, deadline - time.monotonic()), 0))
            path = f"runs/{answer['run']}"

    async def _waits(self, path: str, timeout: float | None) -> str:
        """Return what the run waits for, as the end of a message. It is empty after an error."""
        if timeout is None or timeout < _EXPLAINED_TIMEOUT_MIN:
            return ""

        # The caller's time is up, so the gateway that has just answered gets one short attempt.
        request = Request("GET", self._client._path(f"{path}/why"), form=_RUN)
        transport = self._client._open()
        try:
            gateway, token = transport.gateways.current, transport.gateways.token.read()
            attempt = Attempt(gateway, token, _EXPLANATION_TIMEOUT, 0, time.monotonic())
            answer = await transport.send(request, attempt)
        except PawlError:
            return ""

        waits = list(dict.fromkeys(wait["message"].partition("\n")[0][:_WAIT_CHARACTERS_MAX]
                                   for wait in answer.get("waits", ())))
        if len(waits) > _SHOWN_WAITS_MAX:
            waits[_SHOWN_WAITS_MAX:] = [f"and {len(waits) - _SHOWN_WAITS_MAX} more"]
        return f": {'; '.join(waits)}" if waits else ""

    async def show(self) -> api.Workflow:
        """Return the current state."""
        answer: api.Workflow = await self._client._request(
            "show", "GET", self._path, headers=self._own_run
        )
        return answer

    async def why(self) -> api.Explanation:
        """Return what the workflow is waiting for."""
        answer: api.Explanation = await self._client._request(
            "why", "GET", f"{self._path}/why", headers=self._own_run
        )
        return answer

    async def history(self) -> list[api.HistoryEvent]:
        """Return all stored history events, oldest first."""
        path = f"{self._path}/history"
        pages = [await self._client._request("history", "GET", path, headers=self._own_run)]
        while before := pages[-1]["previous"]:
            path = f"runs/{pages[0]['run']}/history"
            query = {"before": before}
            pages.append(await self._client._request("history", "GET", path, query=query))
        return [event for page in reversed(pages) for event in page["events"]]

    async def follow(self, *, children: bool = False) -> AsyncIterator[api.FollowEvent]:
        """Iterate over the status, the state, the steps' progress and chunks, and the result.

        The iteration reconnects through an outage of any length, and misses and repeats no chunk.
        With `children`, it also has the progress and the chunks of awaited descendants.
        """
        client, reader, pacer = self._client, EventReader(), Pacer()
        until = None  # Only the first connection has the client's timeout.
        while not reader.is_finished:
            await asyncio.sleep(pacer.pause())
            query = {"after": reader.cursor, "children": children or None}
            path = client._path(f"{self._result_path}/follow", query)
            body = await client._call("follow", follow_request(path), until)
            until = _deadline(None)
            reader.connect()
            try:
                while not reader.is_finished and (chunk := await body.read()):
                    for event in reader.events(chunk):
                        yield event
            finally:
                await body.close()

    async def follow_token(
        self, *, ttl: Duration | None = None, progress: bool = False, children: bool = False
    ) -> api.FollowToken:
        """Issue a token with which a browser can follow this workflow, and do nothing else.

        It expires after `ttl`, by default an hour. Only on request does it show the steps'
        progress, or the chunks of awaited descendants.
        """
        ttl_ms = None if ttl is None else milliseconds(ttl)
        body = _given(ttlMs=ttl_ms, progress=progress, children=children or None, run=self.run)
        answer: api.FollowToken = await self._client._request(
            "follow_token", "POST", f"workflows/{segment(self.id)}/follow-tokens", body
        )
        return answer

    async def signal(
        self,
        type: str | DeclaredSignal[Any],
        data: Any = None,
        *,
        id: str | None = None,
        source: str | None = None,
        idempotency_key: str | None = None,
    ) -> api.EventReceipt:
        """Send an event to this workflow, which keeps it until it listens for it."""
        answer: api.EventReceipt = await self._client._request(
            "signal", "POST", f"{self._path}/signals",
            signal_of(type, data) | _given(id=id, source=source), headers=self._own_run,
            idempotency_key=idempotency_key,
        )
        return answer

    async def signal_with_start(
        self,
        type: str | DeclaredSignal[Any],
        data: Any = None,
        *,
        definition: str | Definition[Any, Any],
        input: Any = None,
        version: str | None = None,
        on_reuse: Literal["allow", "allow-if-failed", "reject"] | None = None,
        baggage: Mapping[str, str] | None = None,
        id: str | None = None,
        source: str | None = None,
        idempotency_key: str | None = None,
    ) -> api.EventReceipt:
        """Send an event to the open run of this ID, or start `definition` with it.

        A run that completes or fails before it consumes the event passes it to a new run, unless
        `on_reuse`, which is as in `start`, restricts the reuse of the ID.
        """
        event = signal_of(type, data) | _given(id=id, source=source)
        answer: api.EventReceipt = await self._client._request(
            "signal-with-start", "POST", f"workflows/{segment(self.id)}/signal-with-start",
            _with_start(event, definition, version, input, on_reuse, baggage),
            idempotency_key=idempotency_key,
        )
        return answer

    async def signal_and_wait(
        self,
        type: str,
        data: Any = None,
        *,
        timeout: float | None = None,
        id: str | None = None,
        source: str | None = None,
        idempotency_key: str | None = None,
    ) -> Any:
        """Send an event to this workflow, and return its `pawl.reply`.

        Raises PawlError with the code `CONFLICT` if the run finishes first, and with `TIMEOUT`
        after about `timeout` seconds. A call with the error's `idempotency_key` waits again.
        """
        event = _given(type=type, data=data, id=id, source=source)
        path = f"{self._path}/signals"
        return await self._ask(path, event, self._own_run, timeout, idempotency_key)

    async def update[Input, T](
        self, update: DeclaredUpdate[Input, T], data: Input, *, timeout: float | None = None,
        idempotency_key: str | None = None,
    ) -> T:
        """Send an update to this function, and return the reply of its handler.

        Raises Rejected if the handler rejects the update, and otherwise as `signal_and_wait` does.
        """
        path, event = f"{self._path}/signals", signal_of(update, data)
        reply = await self._ask(path, event, self._own_run, timeout, idempotency_key)
        return cast(T, convert(reply, update._reply_type, "reply"))

    async def update_with_start[Input, T](
        self, update: DeclaredUpdate[Input, T], data: Input, *,
        definition: str | Definition[Any, Any], input: Any = None, version: str | None = None,
        on_reuse: Literal["allow", "allow-if-failed", "reject"] | None = None,
        baggage: Mapping[str, str] | None = None,
        timeout: float | None = None, idempotency_key: str | None = None,
    ) -> T:
        """Like `update`, but start `definition` first if this ID has no open run.

        `on_reuse` applies if a run with this ID has finished (default: allow).
        """
        path = f"workflows/{segment(self.id)}/signal-with-start"
        body = _with_start(signal_of(update, data), definition, version, input, on_reuse, baggage)
        reply = await self._ask(path, body, {}, timeout, idempotency_key)
        return cast(T, convert(reply, update._reply_type, "reply"))

    @overload
    async def state(self, *, fresh: bool = False, timeout: float | None = None) -> Any: ...

    @overload
    async def state[T](
        self, type: type[T], *, fresh: bool = False, timeout: float | None = None
    ) -> T | None: ...

    async def state(
        self, type: Any = Any, *, fresh: bool = False, timeout: float | None = None
    ) -> Any:
        """Return what the function exposes, or None before it has. This needs no worker.

        Raises PawlError with the code `LIMIT` while the state is too large to be stored.

        A `fresh` read first waits until the function has taken the messages that it can take now,
        but not for its steps. After about `timeout` seconds, by default those of the client, it
        raises PawlError with the code `TIMEOUT` and a reason such as `no-worker`.
        """
        if fresh:
            shown = await self._fresh_state(self._client._timeout if timeout is None else timeout)
        elif timeout is None:
            shown = await self._client._request("state", "GET", self._path, headers=self._own_run)
        else:
            raise ValueError("state takes a timeout only with fresh=True")

        if size := shown.get("oversizedState"):
            detail = f"the state of {self.id!r} has {size} bytes; expose at most 16 KiB"
            raise PawlError(detail, code="LIMIT")

        state = shown.get("state")
        return None if state is None else convert(state, type, "state")

    async def _fresh_state(self, timeout: float) -> Any:
        deadline, pacer = _deadline(timeout), Pacer()
        while True:
            remaining = deadline - time.monotonic()
            answer = await self._client._request(
                "fresh-state", "GET", f"{self._path}/state", headers=self._own_run, wait=_WAIT,
                until=deadline,
            )
            if answer["fresh"]:
                return answer
            if remaining <= 0:
                detail = f"no fresh state of {self.id!r} after {timeout} s: {answer['detail']}"
                answer.pop("state", None)  # Errors end up in logs.
                raise PawlError(detail, code="TIMEOUT", retryable=True, response=answer)

            pause = 0.1 if remaining < 1 else pacer.pause()
            await asyncio.sleep(max(min(pause, deadline - time.monotonic()), 0))

    async def _ask(
        self, path: str, body: Any, headers: Mapping[str, str], timeout: float | None,
        idempotency_key: str | None,
    ) -> Any:
        key, deadline, pacer = idempotency_key or str(uuid.uuid4()), _deadline(timeout), Pacer()
        while True:
            remaining = deadline - time.monotonic()
            answer = await self._client._request(
                "signal-and-wait", "POST", path, body, query={"reply": True}, headers=headers,
                wait=_WAIT, idempotency_key=key, until=deadline,
            )
            if answer["replied"]:
                return answer.get("reply")
            if remaining <= 0:
                detail = f"workflow {self.id!r} has the signal, but no reply after {timeout} s"
                detail += await self._waits(f"runs/{answer['run']}", timeout)
                error = PawlError(detail, code="TIMEOUT", retryable=True)
                error.outcome, error.idempotency_key = "accepted", key
                raise error
            pause = 0.1 if remaining < 1 else pacer.pause()
            await asyncio.sleep(max(min(pause, deadline - time.monotonic()), 0))

    async def cancel(self, **options: Unpack[_ControlOptions]) -> api.ControlResult:
        """Run the compensations, then finish."""
        return await self._control("cancel", {}, **options)

    async def terminate(self, **options: Unpack[_ControlOptions]) -> api.ControlResult:
        """Finish immediately, without compensations."""
        return await self._control("terminate", {}, **options)

    async def pause(self, **options: Unpack[_ControlOptions]) -> api.ControlResult:
        """Start no further task until `resume`."""
        return await self._control("pause", {}, **options)

    async def resume(self, **options: Unpack[_ControlOptions]) -> api.ControlResult:
        """Continue a paused workflow."""
        return await self._control("resume", {}, **options)

    async def retry(
        self, task: str | None = None, *, incident: int | None = None, repeat: bool | None = None,
        new_key: bool | None = None, accept_arguments: bool | None = None,
        accept: bool | None = None, always: bool | None = None, renew_deadline: bool | None = None,
        **options: Unpack[_ControlOptions],
    ) -> api.ControlResult:
        """Retry a failed or blocked workflow now.

        `repeat` accepts that a step or a new child workflow repeats work that may have been done.
        `new_key` gives a corrected step a new idempotency key. `accept_arguments` lets a function
        continue whose replay differs only in the arguments of its operations. `accept` continues
        with a doubtful value, and `always` extends that to all runs of the version.
        `renew_deadline` continues after the workflow's timeout has expired, and restarts it.
        """
        members = _given(task=task, incident=incident, repeat=repeat, newKey=new_key,
                         acceptArguments=accept_arguments, accept=accept, always=always,
                         renewDeadline=renew_deadline)
        return await self._control("retry", members, **options)

    async def skip(
        self, task: str | None = None, *, output: Any = None, incident: int | None = None,
        renew_deadline: bool | None = None, **options: Unpack[_ControlOptions],
    ) -> api.ControlResult:
        """Stop waiting for a task, and continue with `output` as its result."""
        members = _given(task=task, output=output, incident=incident, renewDeadline=renew_deadline)
        return await self._control("skip", members, **options)

    async def settle(
        self, effect: Literal["done", "none"], *, key: str | None = None, task: str | None = None,
        incident: int | None = None, all: bool | None = None, output: Any = None,
        renew_deadline: bool | None = None, **options: Unpack[_ControlOptions],
    ) -> api.ControlResult:
        """State whether a step with an unknown outcome happened.

        With `"done"`, `output` is the result with which a stopped step completes.
        """
        members = _given(key=key, task=task, incident=incident, all=all, output=output,
                         renewDeadline=renew_deadline)
        return await self._control("settle", members | {"effect": effect}, **options)

    async def give_up(
        self, *, incident: int | None = None, **options: Unpack[_ControlOptions]
    ) -> api.ControlResult:
        """Let the error of an incident propagate."""
        return await self._control("give-up", _given(incident=incident), **options)

    async def set(
        self, *, variables: Any = None, input: Any = None, task: str | None = None,
        **options: Unpack[_ControlOptions],
    ) -> api.ControlResult:
        """Change `$context` or the input of the current task."""
        members = _given(variables=variables, input=input, task=task)
        return await self._control("set", members, **options)

    async def move(
        self, task: str, *, input: Any = None, renew_deadline: bool | None = None,
        **options: Unpack[_ControlOptions],
    ) -> api.ControlResult:
        """Continue at another task."""
        members = _given(task=task, input=input, renewDeadline=renew_deadline)
        return await self._control("move", members, **options)

    async def migrate(
        self, version: str, *, task_map: dict[str, str] | None = None, input: Any = None,
        repeat: bool | None = None, **options: Unpack[_ControlOptions],
    ) -> api.ControlResult:
        """Continue under another version of the definition. `repeat` is as in `retry`."""
        members = _given(version=version, taskMap=task_map, input=input, repeat=repeat)
        return await self._control("migrate", members, **options)

    async def fork(
        self, task: str | None = None, *, id: str | None = None, version: str | None = None,
        task_map: dict[str, str] | None = None, input: Any = None,
        **options: Unpack[_ControlOptions],
    ) -> AsyncWorkflow:
        """Start a new workflow that has this one's history up to a step, and return its handle."""
        members = _given(task=task, workflowId=id, version=version, taskMap=task_map, input=input)
        answer = await self._control("fork", members, **options)
        return AsyncWorkflow(self._client, answer["workflowId"], answer["run"])

    async def delete(self, *, children: bool = False, idempotency_key: str | None = None) -> None:
        """Delete a finished workflow and its history, and with `children` its finished children.

        The deletion is rejected if a child would remain.
        """
        await self._client._request(
            "delete", "DELETE", self._path, query={"children": "true"} if children else None,
            headers=self._own_run, idempotency_key=idempotency_key,
        )

    async def _control(
        self, action: str, members: dict[str, Any], *, reason: str | None = None,
        actor: str | None = None, dry_run: bool | None = None, idempotency_key: str | None = None,
    ) -> api.ControlResult:
        body = members | _given(reason=reason, actor=actor, dryRun=dry_run)
        answer: api.ControlResult = await self._client._request(
            action, "POST", f"{self._path}/{action}", body, headers=self._own_run,
            idempotency_key=idempotency_key,
        )
        return answer


class AsyncScheduleHandle:
    """A handle for one schedule. Only a schedule with a key can be set or deleted."""

    def __init__(
        self, client: AsyncClient, definition: str | Definition[Any, Any], key: str | None
    ) -> None:
        self.name = name_of(definition) + ("" if key is None else f":{key}")
        self._client = client
        self._input_type = types_of(definition)[0]

    async def set(
        self, schedule: Schedule, *, idempotency_key: str | None = None
    ) -> api.Schedule:
        """Create the schedule, or replace its settings. It always starts the latest release.

        A paused schedule stays paused, and unchanged timing keeps the next start.
        """
        every, catch_up = schedule.every, schedule.catch_up
        settings = _given(
            cron=schedule.cron, timeZone=schedule.time_zone, overlap=schedule.overlap,
            everyMs=None if every is None else milliseconds(every),
            catchUpMs=None if catch_up is None else milliseconds(catch_up),
        )
        settings["input"] = to_checked_json(schedule.input, self._input_type, "the input")
        return await self._send("PUT", "", idempotency_key, settings)

    async def show(self) -> api.Schedule:
        """Return the settings, the next start and the counters."""
        return await self._send("GET", "", None)

    async def pause(self, *, idempotency_key: str | None = None) -> api.Schedule:
        """Start nothing until `resume`."""
        return await self._send("POST", "/pause", idempotency_key)

    async def resume(self, *, idempotency_key: str | None = None) -> api.Schedule:
        """Continue at the next scheduled time. Missed starts are not made up."""
        return await self._send("POST", "/resume", idempotency_key)

    async def trigger(self, *, idempotency_key: str | None = None) -> AsyncWorkflow:
        """Start one additional workflow now, and return its handle."""
        answer = await self._send("POST", "/trigger", idempotency_key)
        return self._client.workflow(answer["workflowId"])

    async def delete(self, *, idempotency_key: str | None = None) -> None:
        """Delete the schedule. Its open runs continue."""
        await self._send("DELETE", "", idempotency_key)

    async def _send(
        self, method: str, suffix: str, idempotency_key: str | None, body: Any = None
    ) -> api.Schedule:
        path = f"schedules/{segment(self.name)}{suffix}"
        answer: api.Schedule = await self._client._request(
            "schedule", method, path, body, idempotency_key=idempotency_key
        )
        return answer


class AsyncEventFeed:
    """An endless iterator over history events. After an error, iterate again to continue.

    Store `cursor` after you have processed an event, and pass it as `after` to resume. A resumed
    feed skips nothing, but may repeat part of a page; a repeated event has the same `id`.

    Raises FeedGap if workflows were deleted before their events were read, or if the cluster was
    restored from a backup.
    """

    def __init__(self, client: AsyncClient, after: str | None, query: dict[str, Any]) -> None:
        self._client = client
        self._query = query
        self._page_start = self._page_end = after
        self._events: collections.deque[api.FeedEvent] = collections.deque()
        self._known_gap: str | None = None

    @property
    def cursor(self) -> str | None:
        return self._page_start if self._events else self._page_end

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> api.FeedEvent:
        pacer: Pacer | None = None
        while not self._events:
            if not await self._fetch():
                pacer = pacer or Pacer()
                await asyncio.sleep(pacer.pause())
        return self._events.popleft()

    async def _fetch(self) -> bool:
        """Read a page. Return whether it has events, or the next page is already available."""
        after = self._page_end
        # "now" must become a cursor before a wait; a retry of the wait would move it.
        page = await self._client._request(
            "events", "GET", "events", query=self._query | {"after": after},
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
        return bool(self._events or page.get("hasMore"))
