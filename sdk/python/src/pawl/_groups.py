"""Groups of concurrent attempts that share a request to the route `calls`. There is no I/O here."""

import copy
import json
import re
import threading
import weakref
from collections.abc import Callable, Hashable
from dataclasses import dataclass, field
from typing import Any

from pawl._errors import PawlError
from pawl._gateways import Attempt, Request
from pawl._lanes import Lane, kind_of
from pawl._responses import STREAM_TYPE, decode

_SINGLE_CALLS_MAX = 8  # in flight, before further ones are combined
_ALL_NAMESPACES = "-"
_BODY_BYTES_MAX = 32 << 10
_GROUP_CALLS_MAX = 128
_GROUP_BYTES_MAX = 512 << 10
_GROUP_DELAY = 0.001
_COMBINABLE = re.compile(
    r"(POST /v1/namespaces/[^/]+/workflows|"
    r"\w+ /v1/namespaces/[^/]+/(workflows|runs)/[^/]+/(signals|signal-with-start|result))(\?|$)"
)
# A name that is not valid must get the error of its own request.
_NAMESPACE = re.compile(r"[A-Za-z0-9][A-Za-z0-9-]{0,62}")
_PER_CALL = {"Idempotency-Key": "idempotencyKey", "Traceparent": "traceparent",
             "Pawl-Started-Run": "startedRun"}


def is_combinable(request: Request) -> bool:
    return (
        request.form is not None
        and _COMBINABLE.match(f"{request.method} {request.path}") is not None
    )


def _may_span_clusters(token: str) -> bool:
    """Several clusters may accept a JWT, and a proxy can choose one by the namespace in the URL."""
    return "." in token


@dataclass(eq=False)
class Member:
    """An attempt. If it is woken without a `result`, it has not been made."""

    request: Request
    attempt: Attempt
    wake: Callable[[], None]
    result: tuple[dict[str, int], bytes] | PawlError | None = None

    def answer(self) -> Any:
        assert self.result is not None
        if isinstance(self.result, PawlError):
            raise copy.copy(self.result) from self.result.__cause__  # Each call completes its own.
        head, body = self.result
        delay = head.get("retryAfterMs")
        headers = {"Retry-After": str(delay // 1000)} if delay else {}
        return decode(self.attempt.gateway.url, self.request.form, head["status"], headers, body)


@dataclass(frozen=True)
class _Call:
    """A member's part of a request."""

    lane: Lane
    namespace: str
    path: str  # within the namespace
    members: dict[str, Any]

    def encode(self, body: bytes | None, namespace: str) -> bytes:
        path = f"{self.namespace}/{self.path}" if namespace == _ALL_NAMESPACES else self.path
        head = json.dumps({**self.members, "path": path}).encode()
        return b'%b,"body":%b}' % (head[:-1], body) if body else head


class Group:
    def __init__(self, key: Hashable, headers: dict[str, str], first: Member) -> None:
        self.key, self.first = key, first
        self.delay = _GROUP_DELAY
        self.waiting: dict[Member, _Call] = {}
        self.size = 0
        self.line_count = 0
        self.cancel: Callable[[], object] = lambda: None  # ends the request
        self._headers = headers
        self._sent: list[Member] = []
        self._lanes: set[Lane] = set()
        self._unread = bytearray()

    def request(self) -> tuple[Request, Attempt] | None:
        """Return the request, or None after waking a member that is alone."""
        calls = self.waiting.copy()
        if len(calls) < 2:
            self.settle(None)
            return None

        self._sent, self._lanes = list(calls), {call.lane for call in calls.values()}
        namespace, *others = {call.namespace for call in calls.values()}
        if others:
            namespace = _ALL_NAMESPACES

        items = [call.encode(member.request.body, namespace) for member, call in calls.items()]
        body = b'{"calls":[%b]}' % b",".join(items)
        headers = self._headers | {"Accept": STREAM_TYPE, "Accept-Encoding": "identity"}
        timeout = max(member.attempt.timeout for member in calls)
        request = Request("POST", f"/v1/namespaces/{namespace}/calls", body, headers,
                          lambda _: False)
        return request, self.first.attempt._replace(timeout=timeout, wait=0)

    def pause_lanes(self) -> None:
        for lane in self._lanes:
            lane.pause()

    def wants_more_after(self, chunk: bytes) -> bool:
        """Pass complete lines to their members. A malformed one raises an exception."""
        self._unread += chunk
        if b"\n" in chunk:
            *lines, self._unread = self._unread.split(b"\n")
            for line in lines:
                self.line_count += 1
                if line:
                    self._deliver(bytes(line))
        return bool(self.waiting)

    def _deliver(self, line: bytes) -> None:
        start, _, body = line.partition(b',"body":')  # which is the last member
        head = json.loads(start + b"}")
        member = self._sent[head["index"]]
        member.result = head, body[:-1]
        # The last member waits until the connection is idle, since it may close the client next.
        if self.line_count <= len(self._sent):
            self.waiting.pop(member, None)
            member.wake()

    def settle(self, error: PawlError | None) -> None:
        for member in self.waiting.copy():
            if self.waiting.pop(member, None):
                member.result = member.result or error
                member.wake()


@dataclass
class _Traffic:
    """The calls of all clients that may share a request."""

    lock: threading.Lock = field(default_factory=threading.Lock)
    in_flight: set[Member] = field(default_factory=set)
    open: dict[Hashable, Group] = field(default_factory=dict)


_traffics: weakref.WeakValueDictionary[Hashable, _Traffic] = weakref.WeakValueDictionary()


class Groups:
    """The lanes of one client. It shares its groups with those of the same `identity`."""

    def __init__(self, identity: Hashable) -> None:
        self._traffic = _traffics.setdefault(identity, _Traffic())
        self._lanes: dict[Hashable, Lane] = {}

    def lane(self, request: Request, attempt: Attempt) -> Lane:
        key = attempt.gateway, kind_of(request, attempt)
        return self._lanes.get(key) or self._lanes.setdefault(key, Lane(key[1]))

    def join(self, member: Member) -> Group | None:
        """Return None if the attempt is to be made alone. Call `leave` in either case."""
        request, attempt = member.request, member.attempt
        if len(request.body or b"") > _BODY_BYTES_MAX:
            return None

        self._traffic.in_flight.add(member)
        lane = self.lane(request, attempt)
        if len(self._traffic.in_flight) <= _SINGLE_CALLS_MAX or lane.is_paused:
            return None

        *_, namespace, path = request.path.split("/", 4)
        is_confined = _may_span_clusters(attempt.token)
        if not _NAMESPACE.fullmatch(namespace):
            return None

        delay = lane.extra_delay
        if delay and attempt.wait and path.partition("?")[0] == "workflows":
            member.attempt = attempt._replace(wait=0)  # Its caller then asks for the result.
            return self.join(member)

        headers = {name.title(): value for name, value in request.headers.items()}
        own = {key: headers.pop(name) for name, key in _PER_CALL.items() if name in headers}
        members = {"method": request.method, "waitMs": attempt.wait * 1000, **own}
        key = (attempt.gateway.url, attempt.gateway.proxy, lane.kind, delay > 0, attempt.token,
               namespace if is_confined else _ALL_NAMESPACES, *headers.items())
        with self._traffic.lock:
            group = self._traffic.open.get(key)
            if not group or len(group.waiting) >= _GROUP_CALLS_MAX or group.size > _GROUP_BYTES_MAX:
                group = self._traffic.open[key] = Group(key, headers, member)
                group.delay += delay
            group.waiting[member] = _Call(lane, namespace, path, members)
            group.size += len(request.path) + len(request.body or b"")
        return group

    def leave(self, member: Member, group: Group | None) -> None:
        self._traffic.in_flight.discard(member)
        if group:
            group.waiting.pop(member, None)

    def close(self, group: Group) -> None:
        """Accept no further members."""
        with self._traffic.lock:
            if self._traffic.open.get(group.key) is group:
                del self._traffic.open[group.key]

    def finish(self, group: Group, error: PawlError | None) -> None:
        """Wake the members that still wait when the request has ended."""
        is_unsent = error and error.outcome == "none" and not error.response
        if group.line_count == 0 and not is_unsent:
            group.pause_lanes()
        if error and error.response and error.outcome == "none":
            group.settle(None)  # No call has run.
        else:
            group.settle(error or PawlError(
                f"the response from {group.first.attempt.gateway.url} ended early",
                code="NETWORK", outcome="unknown", retryable=True,
            ))
