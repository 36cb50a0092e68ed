"""One attempt of a request, through httpx."""

import asyncio
import contextlib
import functools
import os
import socket
import time
from collections.abc import AsyncIterator, Callable, Container, Iterator
from typing import Any

import httpx

from pawl._errors import PawlError
from pawl._event_bodies import AsyncEventBody, EventBody, has_events
from pawl._gateways import Attempt, Gateway, Gateways, Request
from pawl._responses import EXCERPT_BYTES, STREAM_TYPE, decode, is_untrusted

IDLE_CONNECTIONS_MAX = 256
CONNECT_TIMEOUT = 5.0
IDLE_SECONDS_MAX = 30.0
PIECE_BYTES = 64 << 10  # each that is sent or received restarts the timeout
_RESPONSE_BYTES_MAX = 1 << 30  # more than any answer of a gateway
_ONE_CONNECTION = httpx.Limits(max_connections=1, keepalive_expiry=IDLE_SECONDS_MAX)
_NOT_SENT = (httpx.ConnectError, httpx.ConnectTimeout, httpx.PoolTimeout, httpx.ProxyError)
Reader = Callable[[bytes], bool]  # takes a chunk of a stream, and returns whether it wants more
_parse_url = functools.lru_cache(maxsize=64)(httpx.URL)


def failure(gateway: Gateway, cause: Exception, *, may_be_sent: bool) -> PawlError:
    is_timeout = isinstance(cause, httpx.TimeoutException | TimeoutError)
    reason = "timed out" if is_timeout else str(cause) or type(cause).__name__
    where = f"{gateway.url} through the proxy of the environment" if gateway.proxy else gateway.url
    if not may_be_sent or is_untrusted(cause):
        return PawlError(f"cannot connect to {where}: {reason}", code="NETWORK",
                         retryable=not is_untrusted(cause))
    return PawlError(f"no response from {where}: {reason}",
                     code="TIMEOUT" if is_timeout else "NETWORK", outcome="unknown", retryable=True)


def _disable_nagle(event: str, details: dict[str, Any]) -> None:
    """httpx writes headers and body separately, and before 0.24 that costs a delayed ACK."""
    if event == "connection.connect_tcp.complete":
        connected = details["return_value"].get_extra_info("socket")
        connected.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)


def _is_stream(response: httpx.Response) -> bool:
    return response.status_code == 200 and STREAM_TYPE in response.headers.get("Content-Type", "")


class Pieces(httpx.ByteStream):
    """The body of a request, in pieces, because a timeout applies to each write as a whole."""

    def __init__(self, content: bytes) -> None:
        super().__init__(content)
        self._content = content

    def __iter__(self) -> Iterator[bytes]:
        for start in range(0, len(self._content), PIECE_BYTES):
            yield self._content[start:start + PIECE_BYTES]

    async def __aiter__(self) -> AsyncIterator[bytes]:
        for piece in self:
            yield piece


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


class _Transport[Connection: (httpx.HTTPTransport, httpx.AsyncHTTPTransport)]:
    """Uses the caller's client, or else idle httpx transports of one connection each.

    The pool of httpx examines all of its connections for each request, cannot drop only the idle
    ones, and has a lock that a fork can inherit. A list needs no lock.
    """

    def __init__(self, gateways: Gateways, kind: type[Connection]) -> None:
        self.gateways = gateways
        self._kind: type[Connection] = kind
        self._idle: dict[Gateway, list[tuple[object, Connection]]] = {
            gateway: [] for gateway in gateways.all
        }
        # Other exceptions of a caller's client are defects or failed expectations of a test.
        has_client = gateways.http_client is not None
        self._failures = (httpx.HTTPError, OSError) if has_client else (Exception,)

    def _build(self, request: Request, attempt: Attempt) -> httpx.Request:
        client, seconds = self.gateways.http_client, request.silence(attempt)
        connect = min(seconds, CONNECT_TIMEOUT)
        built = (client.build_request if client else httpx.Request)(
            request.method,
            _parse_url(attempt.gateway.url.rstrip("/") + request.path),
            headers=self.gateways.headers(request, attempt),
            content=request.body,
            extensions={
                "timeout": {"connect": connect, "read": seconds, "write": seconds, "pool": seconds}
            },
        )
        if request.body and request.size > PIECE_BYTES:
            built.stream = Pieces(request.body)
        return built

    def _take(self, gateway: Gateway, owner: object) -> Connection | None:
        """Connections of another process or event loop must not be touched, and are dropped."""
        with contextlib.suppress(IndexError):
            while True:
                opener, connection = self._idle[gateway].pop()
                if opener == owner:
                    return connection
        return None

    def _new(self, gateway: Gateway) -> Connection:
        proxy = httpx.Proxy(gateway.proxy) if gateway.proxy else None
        return self._kind(verify=self.gateways.tls, limits=_ONE_CONNECTION, proxy=proxy)

    def _keep(self, gateway: Gateway, owner: object, connection: Connection) -> bool:
        has_space = len(self._idle[gateway]) < IDLE_CONNECTIONS_MAX
        if has_space:
            self._idle[gateway].append((owner, connection))
        return has_space


class Transport(_Transport[httpx.HTTPTransport]):
    def __init__(self, gateways: Gateways) -> None:
        super().__init__(gateways, httpx.HTTPTransport)

    def send(self, request: Request, attempt: Attempt, reader: Reader | None = None) -> Any:
        """Make one attempt. Returns the decoded answer or raises PawlError."""
        gateway, client, owner = attempt.gateway, self.gateways.http_client, os.getpid()
        built, connection, is_kept = self._build(request, attempt), None, False
        try:
            if client:
                response = client.send(built, stream=True, follow_redirects=False)
            else:
                built.extensions["trace"] = _disable_nagle
                connection = self._take(gateway, owner) or self._new(gateway)
                response = connection.handle_request(built)
            if request.wants_events and has_events(response):
                is_kept = True
                return EventBody(built, response, connection)
            with contextlib.closing(response):
                body = Body(request, attempt, response.status_code, response.headers)
                reader = reader if reader and _is_stream(response) else None
                for chunk in response.iter_bytes():
                    if not (reader or body.wants_more_after)(chunk):
                        break
            is_kept = connection is not None and self._keep(gateway, owner, connection)
        except self._failures as error:
            self._close_idle(gateway)  # Whatever broke this connection may have broken those too.
            raise failure(gateway, error, may_be_sent=not isinstance(error, _NOT_SENT)) from error
        finally:
            if connection and not is_kept:
                connection.close()
        if reader:
            return None
        if body.is_file:
            return bytes(body)
        return decode(gateway.url, request.form, response.status_code, response.headers, body,
                      request.size)

    def close(self) -> None:
        for gateway in self._idle:
            self._close_idle(gateway)

    def _close_idle(self, gateway: Gateway) -> None:
        while connection := self._take(gateway, os.getpid()):
            connection.close()


class AsyncTransport(_Transport[httpx.AsyncHTTPTransport]):
    def __init__(self, gateways: Gateways) -> None:
        super().__init__(gateways, httpx.AsyncHTTPTransport)

    async def send(self, request: Request, attempt: Attempt, reader: Reader | None = None) -> Any:
        """Make one attempt. Returns the decoded answer or raises PawlError."""
        gateway, client = attempt.gateway, self.gateways.http_client
        owner = asyncio.get_running_loop()
        built, connection, is_kept = self._build(request, attempt), None, False
        try:
            if client:
                response = await client.send(built, stream=True, follow_redirects=False)
            else:
                connection = self._take(gateway, owner) or self._new(gateway)
                response = await connection.handle_async_request(built)
            if request.wants_events and has_events(response):
                is_kept = True
                return AsyncEventBody(built, response, connection)
            async with contextlib.aclosing(response):
                body = Body(request, attempt, response.status_code, response.headers)
                reader = reader if reader and _is_stream(response) else None
                async for chunk in response.aiter_bytes():
                    if not (reader or body.wants_more_after)(chunk):
                        break
            is_kept = connection is not None and self._keep(gateway, owner, connection)
        except self._failures as error:
            await self._close_idle(gateway)
            raise failure(gateway, error, may_be_sent=not isinstance(error, _NOT_SENT)) from error
        finally:
            if connection and not is_kept:
                await connection.aclose()
        if reader:
            return None
        if body.is_file:
            return bytes(body)
        return decode(gateway.url, request.form, response.status_code, response.headers, body,
                      request.size)

    async def close(self) -> None:
        for gateway in self._idle:
            await self._close_idle(gateway)

    async def _close_idle(self, gateway: Gateway) -> None:
        while connection := self._take(gateway, asyncio.get_running_loop()):
            await connection.aclose()
