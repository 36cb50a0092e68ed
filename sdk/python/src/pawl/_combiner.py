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

_GROUP_DELAY = 0.001
_FIRST_LINE_TIMEOUT = 2.0


def _may_combine(gateways: Gateways, request: Request, handler: object) -> bool:
    # The caller's client, or a tracer that has wrapped httpx, may add the context of each call.
    is_plain = gateways.http_client is None and not hasattr(handler, "__wrapped__")
    return is_plain and is_combinable(request)


def _remaining(attempt: Attempt) -> Attempt:
    return attempt._replace(timeout=max(attempt.started + attempt.timeout - time.monotonic(), 0.05))


def _waits(groups: Groups, group: Group, attempt: Attempt) -> Iterator[float]:
    """Yield the seconds for which to wait for an answer, and then raise the timeout."""
    yield min(attempt.timeout, _FIRST_LINE_TIMEOUT)
    cause = TimeoutError() if group.line_count else NotStreamedError()
    if group.line_count:
        yield _remaining(attempt).timeout
    else:  # Behind a proxy that buffers, a slow workflow would hold back the other results.
        groups.pause()
    raise PawlError(f"no response from {attempt.gateway.url}: timed out",
                    code="TIMEOUT", outcome="unknown", retryable=True) from cause


class Combiner:
    """The first member of a group starts the thread that sends it."""

    def __init__(self, gateways: Gateways) -> None:
        self.gateways = gateways
        self._transport = Transport(gateways)
        self._groups, self._pid = Groups(), os.getpid()

    def close(self) -> None:
        self._transport.close()

    def send(self, request: Request, attempt: Attempt) -> Any:
        if not _may_combine(self.gateways, request, httpx.HTTPTransport.handle_request):
            return self._transport.send(request, attempt)
        if self._pid != os.getpid():  # A fork has none of the threads, and may have a held lock.
            self._groups, self._pid = Groups(), os.getpid()
        groups, woken = self._groups, threading.Event()
        member = Member(request, attempt, woken.set)
        group = groups.join(member)
        try:
            if group:
                if group.first is member:
                    self._start(groups, group)
                for seconds in _waits(groups, group, attempt):
                    if woken.wait(seconds):
                        break
                attempt = _remaining(attempt)
            return member.answer() if member.result else self._transport.send(request, attempt)
        finally:
            groups.leave(member, group)

    def _start(self, groups: Groups, group: Group) -> None:
        def send(request: Request, attempt: Attempt) -> None:
            try:
                self._transport.send(request, attempt, group.wants_more_after)
                groups.finish(group, None)
            except PawlError as error:
                groups.finish(group, error)

        try:
            time.sleep(_GROUP_DELAY)
        finally:
            groups.close(group)
        if combined := group.request():
            try:
                threading.Thread(target=send, args=combined, name="pawl-calls", daemon=True).start()
            except RuntimeError:  # The interpreter is exiting, or has too many threads.
                group.settle(None)


class AsyncCombiner:
    """A task sends each group, and is cancelled when its last member leaves."""

    def __init__(self, gateways: Gateways) -> None:
        self.gateways = gateways
        self._transport = AsyncTransport(gateways)
        self._groups, self._pid = Groups(), os.getpid()
        self._tasks: dict[Group, asyncio.Task[None]] = {}

    async def close(self) -> None:
        await self._transport.close()

    async def send(self, request: Request, attempt: Attempt) -> Any:
        if not _may_combine(self.gateways, request, httpx.AsyncHTTPTransport.handle_async_request):
            return await self._transport.send(request, attempt)
        if self._pid != os.getpid():
            self._groups, self._pid = Groups(), os.getpid()
        groups, woken = self._groups, asyncio.Event()
        member = Member(request, attempt, woken.set)
        group = groups.join(member, asyncio.get_running_loop())
        try:
            if group:
                if group.first is member:
                    self._tasks[group] = asyncio.create_task(self._send(groups, group))
                    self._tasks[group].add_done_callback(lambda _: self._tasks.pop(group))
                for seconds in _waits(groups, group, attempt):
                    with contextlib.suppress(TimeoutError):
                        async with asyncio.timeout(seconds):
                            await woken.wait()
                    if woken.is_set():
                        break
                attempt = _remaining(attempt)
            if member.result:
                return member.answer()
            return await self._transport.send(request, attempt)
        finally:
            groups.leave(member, group)
            if group and not group.waiting and not woken.is_set() and group in self._tasks:
                groups.close(group)
                self._tasks[group].cancel()

    async def _send(self, groups: Groups, group: Group) -> None:
        try:
            await asyncio.sleep(_GROUP_DELAY)
        finally:
            groups.close(group)
        if combined := group.request():
            try:
                await self._transport.send(*combined, group.wants_more_after)
                groups.finish(group, None)
            except PawlError as error:
                groups.finish(group, error)
