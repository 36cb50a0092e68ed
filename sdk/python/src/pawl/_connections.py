"""The connections of the worker and the synchronous client. Each carries one request at a time.

A request through httpx needs several times the CPU time of a direct one. httpx therefore serves
only a forward proxy, a tracer that wraps it, and the caller's own client.
"""

import functools
import selectors
import socket
import ssl
import time
import urllib.parse
from collections.abc import AsyncIterator, Iterator, Mapping
from typing import Protocol

import httpx

from pawl._gateways import Attempt, Gateway, Gateways, Request
from pawl._http import Response, request_head

PIECE_BYTES = 64 << 10  # each that is sent or received restarts the timeout
NOT_SENT = (httpx.ConnectError, httpx.ConnectTimeout, httpx.PoolTimeout, httpx.ProxyError)
_CONNECT_TIMEOUT = 5.0
_IDLE_SECONDS_MAX = 30.0
_ONE_CONNECTION = httpx.Limits(max_connections=1, keepalive_expiry=_IDLE_SECONDS_MAX)
_parse_url = functools.lru_cache(maxsize=64)(httpx.URL)
# `select` fails for descriptors above 1023, and Windows has no `poll`.
_Selector = getattr(selectors, "PollSelector", selectors.SelectSelector)


class Connection(Protocol):
    def send(self, request: Request, attempt: Attempt) -> tuple[int, Mapping[str, str]]:
        """Return the status and the headers of the response."""

    def chunks(self, silence: float | None = None) -> Iterator[bytes]:
        """Yield the body. A chunk can be empty. `silence` replaces the timeout of the request."""

    def finish(self) -> bool:
        """End the request. Return whether the connection can carry another one."""

    def is_alive(self) -> bool:
        """Return whether an idle connection is still worth using."""

    def may_have_sent(self, error: Exception) -> bool: ...

    def close(self) -> None: ...


class DirectConnection:
    _socket: socket.socket | None = None
    _response: Response

    def __init__(self, gateways: Gateways, gateway: Gateway) -> None:
        self._gateways, self._gateway = gateways, gateway
        self._url = urllib.parse.urlsplit(gateway.url)
        self._selector = _Selector()
        self._is_request_cut = False
        self._used_at = 0.0

    def send(self, request: Request, attempt: Attempt) -> tuple[int, Mapping[str, str]]:
        headers = {"Host": self._url.netloc} | self._gateways.headers(request, attempt)
        if headers["Accept-Encoding"] != "identity":
            headers["Accept-Encoding"] = "gzip"  # The caller's headers may offer other formats.
        target = self._url.path.rstrip("/") + request.path
        head = request_head(request.method, target, headers, request.size)

        silence = request.silence(attempt)
        connected = self._socket or self._connect(min(silence, _CONNECT_TIMEOUT))
        connected.settimeout(silence)
        body = memoryview(request.body or b"")
        try:
            connected.sendall(head + body[:PIECE_BYTES])
            for start in range(PIECE_BYTES, len(body), PIECE_BYTES):
                connected.sendall(body[start:start + PIECE_BYTES])
        except (ConnectionError, ssl.SSLEOFError):
            # A proxy that rejects a large body can respond and close before it has read that body.
            self._is_request_cut = True

        response = self._response = Response(request.method)
        while not response.status:
            response.feed(connected.recv(PIECE_BYTES))
        return response.status, response.headers

    def _connect(self, timeout: float) -> socket.socket:
        host, is_secure = self._url.hostname, self._gateway.is_secure
        connected = socket.create_connection((host, self._url.port or (443 if is_secure else 80)),
                                             timeout)
        connected.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if is_secure:
            tls = self._gateways.tls
            tls.set_alpn_protocols(["http/1.1"])  # The caller's context may offer HTTP/2.
            connected = tls.wrap_socket(connected, server_hostname=host)

        self._socket = connected
        self._selector.register(connected, selectors.EVENT_READ)
        return connected

    def chunks(self, silence: float | None = None) -> Iterator[bytes]:
        assert self._socket
        if silence:
            self._socket.settimeout(silence)

        response = self._response
        yield response.take_body()
        while not response.is_complete:
            response.feed(self._socket.recv(PIECE_BYTES))
            yield response.take_body()

    def finish(self) -> bool:
        self._used_at = time.monotonic()
        return self._response.keeps_connection and not self._is_request_cut

    def is_alive(self) -> bool:
        # An idle socket is readable only if the server has closed it, or is about to.
        return time.monotonic() - self._used_at < _IDLE_SECONDS_MAX and not self._selector.select(0)

    def may_have_sent(self, error: Exception) -> bool:
        return self._socket is not None

    def close(self) -> None:
        if self._socket:
            self._socket.close()


class _Pieces(httpx.ByteStream):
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


def httpx_request(gateways: Gateways, request: Request, attempt: Attempt) -> httpx.Request:
    client, seconds = gateways.http_client, request.silence(attempt)
    connect = min(seconds, _CONNECT_TIMEOUT)
    built = (client.build_request if client else httpx.Request)(
        request.method,
        _parse_url(attempt.gateway.url.rstrip("/") + request.path),
        headers=gateways.headers(request, attempt),
        content=request.body,
        extensions={
            "timeout": {"connect": connect, "read": seconds, "write": seconds, "pool": seconds}
        },
    )
    if request.body and request.size > PIECE_BYTES:
        built.stream = _Pieces(request.body)
    return built


def httpx_transport[Kind: (httpx.HTTPTransport, httpx.AsyncHTTPTransport)](
    kind: type[Kind], gateways: Gateways, gateway: Gateway
) -> Kind:
    """Return a transport of one connection."""
    proxy = httpx.Proxy(gateway.proxy) if gateway.proxy else None
    return kind(verify=gateways.tls, limits=_ONE_CONNECTION, proxy=proxy)


class HttpxConnection:
    """Uses the caller's client if there is one. That client keeps its connections itself."""

    _response: httpx.Response | None = None

    def __init__(self, gateways: Gateways, gateway: Gateway) -> None:
        self._gateways = gateways
        self._own = (None if gateways.http_client
                     else httpx_transport(httpx.HTTPTransport, gateways, gateway))
        self._timeouts: dict[str, float] = {}

    def send(self, request: Request, attempt: Attempt) -> tuple[int, Mapping[str, str]]:
        built = httpx_request(self._gateways, request, attempt)
        self._timeouts = built.extensions["timeout"]
        response = self._response = (
            self._own.handle_request(built) if self._own
            else self._gateways.http_client.send(built, stream=True, follow_redirects=False)
        )
        return response.status_code, response.headers

    def chunks(self, silence: float | None = None) -> Iterator[bytes]:
        assert self._response
        if silence:
            self._timeouts["read"] = silence
        return self._response.iter_bytes()

    def finish(self) -> bool:
        response, self._response = self._response, None
        if response:
            response.close()
        return self._own is not None

    def is_alive(self) -> bool:
        return True  # httpx connects again if it must.

    def may_have_sent(self, error: Exception) -> bool:
        return not isinstance(error, NOT_SENT)

    def close(self) -> None:
        self.finish()
        if self._own:
            self._own.close()
