"""Transports that send concurrent starts, signals and waits together."""

import asyncio
import contextlib
import os
import threading
import time
from collections.abc import Iterator
from typing import Any

import httpx

from pawl._errors import PawlError
from pawl._gateways import Attempt, Gateways, NotStreamedError, Request
from pawl._groups import Group, Groups, Member, is_combinable
from pawl._transport import AsyncTransport, Transport

_FIRST_LINE_TIMEOUT = 2.0


def _is_traced(handler: object) -> bool:
    """A tracer that has wrapped httpx may add the context of each call."""
    return hasattr(handler, "__wrapped__")


def _has_tracer() -> bool:
    return _is_traced(httpx.HTTPTransport.handle_request)


def _busy(attempt: Attempt) -> PawlError:
    return PawlError(f"all connections to {attempt.gateway.url} are busy",
                     code="NETWORK", retryable=True)


def _remaining(attempt: Attempt) -> Attempt:
    return attempt._replace(timeout=max(attempt.started + attempt.timeout - time.monotonic(), 0.05))


def _waits(group: Group, attempt: Attempt) -> Iterator[float]:
    """Yield the seconds for which to wait for an answer, and then raise the timeout."""
    yield min(attempt.timeout, _FIRST_LINE_TIMEOUT)
    cause = TimeoutError() if group.line_count else NotStreamedError()
    if group.line_count:
        yield _remaining(attempt).timeout
    else:  # Behind a proxy that buffers, a slow workflow would hold back the other results.
        group.pause_lanes()
    raise PawlError(f"no response from {attempt.gateway.url}: timed out",
                    code="TIMEOUT", outcome="unknown", retryable=True) from cause


class Combiner:
    """The first member of a group starts the thread that sends it."""

    def __init__(self, gateways: Gateways) -> None:
        self.gateways = gateways
        self._transport = Transport(gateways, _has_tracer)
        self._is_closed = False
        self._enter_process()

    def _enter_process(self) -> None:
        self._groups = Groups((os.getpid(), self.gateways.identity))
        self._pid = os.getpid()

    def close(self) -> None:
        self._is_closed = True
        self._transport.close()

    def send(self, request: Request, attempt: Attempt) -> Any:
        if self.gateways.http_client is not None or not is_combinable(request):
            return self._transport.send(request, attempt)
        if self._pid != os.getpid():  # A fork has none of the threads, and may have a held lock.
            self._enter_process()

        self._is_closed = False
        groups, woken = self._groups, threading.Event()
        member = Member(request, attempt, woken.set)
        group = None if _has_tracer() else groups.join(member)
        try:
            if group:
                with groups.lane(request, member.attempt).request(group):
                    if group.first is member:
                        self._start(groups, group)
                    for seconds in _waits(group, member.attempt):
                        if woken.wait(seconds):
                            break
            if member.result:
                return member.answer()
            return self._alone(groups, member)
        finally:
            groups.leave(member, group)

    def _alone(self, groups: Groups, member: Member) -> Any:
        """Queue for half of the timeout at most. A wait becomes a poll instead of queueing."""
        request, attempt = member.request, member.attempt
        lane = groups.lane(request, attempt)
        with lane.request() as is_within_limit:
            if is_within_limit or not attempt.wait:
                if not lane.slots.acquire(timeout=_remaining(attempt).timeout / 2):
                    raise _busy(attempt) from NotStreamedError()
                try:
                    return self._transport.send(request, _remaining(attempt))
                finally:
                    lane.slots.release()
        return self.send(request, attempt._replace(wait=0))

    def _start(self, groups: Groups, group: Group) -> None:
        def send(request: Request, attempt: Attempt) -> None:
            try:
                self._transport.send(request, attempt, group.wants_more_after)
                groups.finish(group, None)
            except PawlError as error:
                groups.finish(group, error)
            if self._is_closed:  # The calls of others have kept the request open until now.
                self._transport.close()

        try:
            time.sleep(group.delay)
        finally:
            groups.close(group)
        if combined := group.request():
            try:
                threading.Thread(target=send, args=combined, name="pawl-calls", daemon=True).start()
            except RuntimeError:  # The interpreter is exiting, or has too many threads.
                group.settle(None)


async def _wait_in(group: Group, attempt: Attempt, woken: asyncio.Event) -> None:
    for seconds in _waits(group, attempt):
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await woken.wait()
        if woken.is_set():
            return


class AsyncCombiner:
    """A task sends each group, and is cancelled when its last member leaves."""

    def __init__(self, gateways: Gateways) -> None:
        self.gateways = gateways
        self._transport = AsyncTransport(gateways)
        self._local = threading.local()  # A thread runs one event loop at a time.
        self._tasks: set[asyncio.Task[None]] = set()
        self._is_closed = False

    async def close(self) -> None:
        self._is_closed = True
        await self._transport.close()

    async def send(self, request: Request, attempt: Attempt) -> Any:
        if self.gateways.http_client is not None or not is_combinable(request):
            return await self._transport.send(request, attempt)
        if getattr(self._local, "loop", None) is not (loop := asyncio.get_running_loop()):
            self._local.groups, self._local.loop = Groups((loop, self.gateways.identity)), loop

        self._is_closed = False
        groups, woken = self._local.groups, asyncio.Event()
        member = Member(request, attempt, woken.set)
        is_traced = _is_traced(httpx.AsyncHTTPTransport.handle_async_request)
        group = None if is_traced else groups.join(member)
        try:
            if group:
                with groups.lane(request, member.attempt).request(group):
                    if group.first is member:
                        self._start(groups, group)
                    await _wait_in(group, attempt, woken)
            if member.result:
                return member.answer()
            return await self._alone(groups, member)
        finally:
            groups.leave(member, group)
            if group and not group.waiting and not woken.is_set():
                groups.close(group)
                group.cancel()

    async def _alone(self, groups: Groups, member: Member) -> Any:
        """Queue for half of the timeout at most. A wait becomes a poll instead of queueing."""
        request, attempt = member.request, member.attempt
        lane = groups.lane(request, attempt)
        with lane.request() as is_within_limit:
            if is_within_limit or not attempt.wait:
                try:
                    async with asyncio.timeout(_remaining(attempt).timeout / 2):
                        await lane.async_slots.acquire()
                except TimeoutError:
                    raise _busy(attempt) from NotStreamedError()
                try:
                    return await self._transport.send(request, _remaining(attempt))
                finally:
                    lane.async_slots.release()
        return await self.send(request, attempt._replace(wait=0))

    def _start(self, groups: Groups, group: Group) -> None:
        task = asyncio.create_task(self._send(groups, group))
        self._tasks.add(task)  # The event loop keeps only a weak reference.
        task.add_done_callback(self._tasks.discard)
        group.cancel = task.cancel

    async def _send(self, groups: Groups, group: Group) -> None:
        try:
            await asyncio.sleep(group.delay)
        finally:
            groups.close(group)
        if combined := group.request():
            try:
                await self._transport.send(*combined, group.wants_more_after)
                groups.finish(group, None)
            except PawlError as error:
                groups.finish(group, error)
            if self._is_closed:  # The calls of others have kept the request open until now.
                await self._transport.close()
