"""One attempt of a request, on an idle connection or a new one."""

import asyncio
import contextlib
import os
import time
from collections.abc import Callable, Container, Mapping
from typing import Any

import httpx

from pawl._connections import (
    NOT_SENT,
    PIECE_BYTES,
    Connection,
    DirectConnection,
    HttpxConnection,
    httpx_request,
    httpx_transport,
)
from pawl._errors import PawlError
from pawl._event_bodies import AsyncEventBody, EventBody, has_events
from pawl._gateways import Attempt, Gateway, Gateways, Request
from pawl._http import MalformedResponseError
from pawl._responses import EXCERPT_BYTES, STREAM_TYPE, decode, is_untrusted

_IDLE_CONNECTIONS_MAX = 256
_RESPONSE_BYTES_MAX = 1 << 30  # more than any answer of a gateway
Reader = Callable[[bytes], bool]  # takes a chunk of a stream, and returns whether it wants more


def failure(gateway: Gateway, cause: Exception, *, may_be_sent: bool) -> PawlError:
    is_timeout = isinstance(cause, httpx.TimeoutException | TimeoutError)
    reason = "timed out" if is_timeout else str(cause) or type(cause).__name__
    where = f"{gateway.url} through the proxy of the environment" if gateway.proxy else gateway.url
    if not may_be_sent or is_untrusted(cause):
        return PawlError(f"cannot connect to {where}: {reason}", code="NETWORK",
                         retryable=not is_untrusted(cause))
    problem = "malformed response" if isinstance(cause, MalformedResponseError) else "no response"
    return PawlError(f"{problem} from {where}: {reason}",
                     code="TIMEOUT" if is_timeout else "NETWORK", outcome="unknown", retryable=True)


def _is_stream(status: int, headers: Mapping[str, str]) -> bool:
    return status == 200 and STREAM_TYPE in headers.get("Content-Type", "")


class Body(bytearray):
    """The body of a response. One that never ends, or is not JSON, is not read to its end."""

    def __init__(
        self, request: Request, attempt: Attempt, status: int, headers: Container[str]
    ) -> None:
        self._request, self._silence = request, request.silence(attempt)
        self._deadline = time.monotonic() + self._silence
        is_answer = status == 200 and "Pawl-Api" in headers
        self.is_file = request.wants_file and is_answer

    def wants_more_after(self, chunk: bytes) -> bool:
        request, pieces = self._request, len(self) // PIECE_BYTES
        self.extend(chunk)
        is_endless = len(self) > _RESPONSE_BYTES_MAX and not self.is_file
        if time.monotonic() > self._deadline or is_endless:
            raise httpx.ReadTimeout("the body did not end")
        if request.is_wanted and not request.is_wanted():
            raise httpx.ReadError("the request was abandoned")
        if len(self) // PIECE_BYTES > pieces and not request.is_heartbeat:
            self._deadline = time.monotonic() + self._silence

        return (self.is_file or len(self) < EXCERPT_BYTES
                or self[:EXCERPT_BYTES].lstrip().startswith(b"{"))


class _Transport[Connection]:
    """Keeps the idle connections. Any thread may send.

    The pool of httpx examines all of its connections for each request, cannot drop only the idle
    ones, and has a lock that a fork can inherit. A list needs no lock.
    """

    def __init__(self, gateways: Gateways) -> None:
        self.gateways = gateways
        self._idle: dict[Gateway, list[tuple[object, Connection]]] = {
            gateway: [] for gateway in gateways.all
        }
        # Other exceptions of a caller's client are defects or failed expectations of a test.
        has_client = gateways.http_client is not None
        self._failures = (httpx.HTTPError, OSError) if has_client else (Exception,)

    def _take(self, gateway: Gateway, owner: object) -> Connection | None:
        """Connections of another process or event loop must not be touched, and are dropped."""
        with contextlib.suppress(IndexError):
            while True:
                opener, connection = self._idle[gateway].pop()
                if opener == owner:
                    return connection
        return None

    def _keep(self, gateway: Gateway, owner: object, connection: Connection) -> bool:
        has_space = len(self._idle[gateway]) < _IDLE_CONNECTIONS_MAX
        if has_space:
            self._idle[gateway].append((owner, connection))
        return has_space


class Transport(_Transport[Connection]):
    def __init__(self, gateways: Gateways, is_traced: Callable[[], bool] = lambda: False) -> None:
        """While `is_traced` returns true, requests go through httpx, where a tracer sees them."""
        super().__init__(gateways)
        self._is_traced = is_traced

    def send(self, request: Request, attempt: Attempt, reader: Reader | None = None) -> Any:
        """Make one attempt. Returns the decoded answer or raises PawlError."""
        gateway, owner = attempt.gateway, os.getpid()
        connection, is_kept = self._connection(gateway, owner), False
        try:
            status, headers = connection.send(request, attempt)
            if request.wants_events and has_events(status, headers):
                is_kept = True
                return EventBody(connection)

            body = Body(request, attempt, status, headers)
            reader = reader if _is_stream(status, headers) else None
            for chunk in connection.chunks():
                if not (reader or body.wants_more_after)(chunk):
                    break
            is_kept = connection.finish() and self._keep(gateway, owner, connection)
        except self._failures as error:
            self._close_idle(gateway)  # Whatever broke this connection may have broken those too.
            raise failure(gateway, error, may_be_sent=connection.may_have_sent(error)) from error
        finally:
            if not is_kept:
                connection.close()

        if reader:
            return None
        if body.is_file:
            return bytes(body)
        return decode(gateway.url, request.form, status, headers, body, request.size)

    def _connection(self, gateway: Gateway, owner: int) -> Connection:
        needs_httpx = gateway.proxy or self.gateways.http_client or self._is_traced()
        kind = HttpxConnection if needs_httpx else DirectConnection
        while connection := self._take(gateway, owner):
            if type(connection) is kind and connection.is_alive():
                return connection
            connection.close()
        return kind(self.gateways, gateway)

    def close(self) -> None:
        for gateway in self._idle:
            self._close_idle(gateway)

    def _close_idle(self, gateway: Gateway) -> None:
        while connection := self._take(gateway, os.getpid()):
            connection.close()


class AsyncTransport(_Transport[httpx.AsyncHTTPTransport]):
    async def send(self, request: Request, attempt: Attempt, reader: Reader | None = None) -> Any:
        """Make one attempt. Returns the decoded answer or raises PawlError."""
        gateway, client = attempt.gateway, self.gateways.http_client
        owner = asyncio.get_running_loop()
        built, connection, is_kept = httpx_request(self.gateways, request, attempt), None, False
        try:
            if client:
                response = await client.send(built, stream=True, follow_redirects=False)
            else:
                connection = self._take(gateway, owner) or httpx_transport(
                    httpx.AsyncHTTPTransport, self.gateways, gateway)
                response = await connection.handle_async_request(built)
            status, headers = response.status_code, response.headers
            if request.wants_events and has_events(status, headers):
                is_kept = True
                return AsyncEventBody(built, response, connection)
            async with contextlib.aclosing(response):
                body = Body(request, attempt, status, headers)
                reader = reader if _is_stream(status, headers) else None
                async for chunk in response.aiter_bytes():
                    if not (reader or body.wants_more_after)(chunk):
                        break
            is_kept = connection is not None and self._keep(gateway, owner, connection)
        except self._failures as error:
            await self._close_idle(gateway)
            raise failure(gateway, error, may_be_sent=not isinstance(error, NOT_SENT)) from error
        finally:
            if connection and not is_kept:
                await connection.aclose()
        if reader:
            return None
        if body.is_file:
            return bytes(body)
        return decode(gateway.url, request.form, status, headers, body, request.size)

    async def close(self) -> None:
        for gateway in self._idle:
            await self._close_idle(gateway)

    async def _close_idle(self, gateway: Gateway) -> None:
        while connection := self._take(gateway, asyncio.get_running_loop()):
            await connection.aclose()
