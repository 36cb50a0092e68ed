import contextlib
import json
import ssl
import time
from typing import Any

import pytest

from pawl import Client, PawlError, _combiner
from pawl._gateways import Attempt, Gateway, Request
from pawl._groups import Group, Groups, Member

GATEWAY, OTHER_GATEWAY = (Gateway(f"http://{name}.invalid", False, None) for name in "ab")
PROBLEM = {"code": "QUOTA", "outcome": "none", "retryable": True}


def member(
    headers: dict[str, str] | None = None, body: bytes = b"{}", namespace: str = "n", **attempt: Any
) -> Member:
    path = f"/v1/namespaces/{namespace}/workflows?a=b"
    request = Request("POST", path, body, headers or {}, bool)
    usual = Attempt(GATEWAY, "t", 600, 0, time.monotonic())
    return Member(request, usual._replace(**attempt), lambda: None)


@pytest.fixture
def groups() -> Groups:
    busy = Groups(object())
    busy.join(finished := member())
    busy.leave(finished, None)
    assert [busy.join(member()) for _ in range(8)] == [None] * 8
    return busy


def send(groups: Groups, *members: Member) -> tuple[Group, Request, Attempt]:
    (group,) = {groups.join(each) for each in members}
    assert group
    groups.close(group)
    combined = group.request()
    assert combined
    return group, *combined


def test_a_group_has_one_token_gateway_lane_and_set_of_headers(groups: Groups) -> None:
    members = [member(), member(token="other"), member(gateway=OTHER_GATEWAY),
               member({"X-Tenant": "a"}), member({"X-Tenant": "A"})]
    assert len({*map(groups.join, members), groups.join(member(wait=1))}) == 6


def test_each_call_keeps_its_key_trace_and_wait(groups: Groups) -> None:
    own = {"idempotency-KEY": "k", "traceparent": "p", "x-tenant": "a"}
    group, request, attempt = send(groups, member(own, wait=7),
                                   member({"X-Tenant": "a"}, timeout=900, wait=1))
    call = {"method": "POST", "path": "workflows?a=b", "waitMs": 1000, "body": {}}
    assert json.loads(request.body or b"")["calls"] == [
        call | {"idempotencyKey": "k", "traceparent": "p", "waitMs": 7000}, call]
    assert (request.path, attempt.timeout, attempt.wait) == ("/v1/namespaces/n/calls", 900, 0)
    assert request.headers == {
        "X-Tenant": "a", "Accept": "application/x-ndjson", "Accept-Encoding": "identity"}
    late = groups.join(member(own, wait=7))
    assert late
    assert late is not group
    assert late.request() is None
    assert not late.waiting


@pytest.mark.parametrize(("size", "count"), [(1, 128), (32768, 16)])
def test_a_group_is_bounded(groups: Groups, size: int, count: int) -> None:
    joined = [groups.join(member(body=b"1" * size)) for _ in range(count + 1)]
    assert joined.count(joined[0]) == count


@pytest.mark.parametrize(("error", "is_repeated_alone"), [
    (PawlError("rejected", response=PROBLEM), True),
    (PawlError("may have run", response=PROBLEM, outcome="unknown"), False),
    (PawlError("no response", outcome="unknown"), False),
])
def test_a_request_without_a_stream_pauses_combining_for_a_minute(
    groups: Groups, monkeypatch: pytest.MonkeyPatch, error: PawlError, is_repeated_alone: bool
) -> None:
    now = 100
    monkeypatch.setattr(time, "monotonic", lambda: now)
    group, *_ = send(groups, member(), member())
    groups.finish(group, error)
    assert group.first.result is (None if is_repeated_alone else error)
    now += 59
    assert groups.join(member()) is None
    assert groups.join(member(gateway=OTHER_GATEWAY))
    assert groups.join(member(wait=1))
    now += 1
    assert groups.join(member())


def test_a_call_without_a_line_has_an_unknown_outcome(groups: Groups) -> None:
    members = member(), member(), member()
    group, *_ = send(groups, *members)
    group.wants_more_after(
        b'\n{"index":1,"status":429,"retryAfterMs":7000,"body":%b}\n' % json.dumps(PROBLEM).encode()
    )
    groups.finish(group, None)
    errors = [pytest.raises(PawlError, each.answer).value for each in members]
    assert [(error.outcome, error.retryable, error.retry_after) for error in errors] == [
        ("unknown", True, None), ("none", True, 7), ("unknown", True, None)]
    assert errors[0] is not errors[2]  # Each gets its own idempotency key.
    assert groups.join(member())


@pytest.mark.parametrize("is_streaming", [False, True])
def test_only_a_stream_is_awaited_beyond_two_seconds(groups: Groups, is_streaming: bool) -> None:
    group, _, attempt = send(groups, member(), member())
    assert next(_combiner._waits(group, attempt._replace(timeout=1))) == 1
    waits = _combiner._waits(group, attempt._replace(started=attempt.started - 100))
    assert next(waits) == 2
    if is_streaming:
        group.wants_more_after(b"\n")
        assert 2 < next(waits) <= 500
    assert pytest.raises(PawlError, next, waits).value.outcome == "unknown"
    assert bool(groups.join(member())) == is_streaming


def test_a_failure_to_connect_does_not_pause_combining(groups: Groups) -> None:
    group, *_ = send(groups, member(), member())
    groups.finish(group, error := PawlError("not connected"))
    assert group.first.result is error
    assert groups.join(member())


def test_crowded_waits_are_collected_for_longer_and_starts_are_not(groups: Groups) -> None:
    execute, result = member(wait=20), member(wait=20)
    result.request = Request("GET", "/v1/namespaces/n/runs/r/result")
    with contextlib.ExitStack() as requests:
        for _ in range(200):
            requests.enter_context(groups.lane(result.request, result.attempt).request())
        joined = groups.join(execute), groups.join(result)
    assert [(each.delay, each.first.attempt.wait) for each in joined if each] == [
        (0.001, 0), (0.251, 20)]


def test_namespaces_share_a_request_until_it_is_rejected(groups: Groups) -> None:
    group, request, _ = send(groups, member(), member(namespace="m"))
    assert request.path == "/v1/namespaces/-/calls"
    assert [call["path"] for call in json.loads(request.body or b"")["calls"]] == [
        "n/workflows?a=b", "m/workflows?a=b"]

    groups.finish(group, PawlError("no such namespace", response=PROBLEM, status=400))
    assert groups.join(member(namespace="m")) is None


def test_a_jwt_and_an_invalid_name_stay_in_their_namespace(groups: Groups) -> None:
    assert len({groups.join(member(namespace=name, token="a.b.c")) for name in "mnn"}) == 2
    assert groups.join(member(namespace="a%20b")) is None


def test_only_clients_with_the_same_headers_and_certificates_share_a_group() -> None:
    options: list[dict[str, Any]] = [
        {}, {}, {"headers": {"X-Tenant": "a"}}, {"tls": ssl.create_default_context()}]
    clients = [Client(GATEWAY.url, token="t", **each)._open() for each in options]
    owner = object()
    lanes = [Groups((owner, each.gateways.identity)) for each in clients]

    last = [[each.join(member()) for _ in range(9)][-1] for each in lanes]
    assert [each is last[0] for each in last] == [True, True, False, False]
