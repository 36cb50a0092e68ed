"""One attempt of a worker's request, through `http.client`.

It needs much less CPU time than httpx, which remains for proxies and for the caller's own client.
"""

import contextlib
import http.client
import os
import selectors
import ssl
import time
import urllib.parse
import zlib
from typing import Any

from pawl._gateways import Attempt, Gateway, Gateways, Request
from pawl._responses import STREAM_TYPE, decode
from pawl._transport import (
    CONNECT_TIMEOUT,
    IDLE_CONNECTIONS_MAX,
    IDLE_SECONDS_MAX,
    PIECE_BYTES,
    Body,
    Pieces,
    Reader,
    Transport,
    failure,
)

_GZIP_FORMAT = 16 + zlib.MAX_WBITS
# `select` fails for descriptors above 1023, and Windows has no `poll`.
_Selector = getattr(selectors, "PollSelector", selectors.SelectSelector)


class _FinalResponse(http.client.HTTPResponse):
    """Skips all interim responses, such as a proxy's early hints. The library skips only 100."""

    def begin(self) -> None:
        super().begin()
        while self.status < 200:
            self.headers = None  # type: ignore[assignment]
            super().begin()


class _Connection:
    def __init__(self, gateway: Gateway, tls: ssl.SSLContext, timeout: float) -> None:
        url = urllib.parse.urlsplit(gateway.url)
        self._prefix = url.path.rstrip("/")
        self._pid, self._used_at = os.getpid(), time.monotonic()
        self._http: http.client.HTTPConnection
        if gateway.is_secure:
            tls.set_alpn_protocols(["http/1.1"])  # The caller's context may offer HTTP/2.
            self._http = http.client.HTTPSConnection(url.netloc, timeout=timeout, context=tls)
        else:
            self._http = http.client.HTTPConnection(url.netloc, timeout=timeout)

        self._http.response_class = _FinalResponse
        self._http.connect()

    def close(self) -> None:
        self._http.close()

    def is_reusable(self) -> bool:
        is_old = time.monotonic() - self._used_at > IDLE_SECONDS_MAX
        if self._http.sock is None or is_old or self._pid != os.getpid():
            return False

        # An idle socket is readable only if the server has closed it, or is about to.
        with _Selector() as selector:
            selector.register(self._http.sock, selectors.EVENT_READ)
            return not selector.select(0)

    def exchange(
        self, request: Request, attempt: Attempt, sent: dict[str, str], reader: Reader | None
    ) -> tuple[int, dict[str, str], Body] | None:
        """Return the status, the headers and the body, or None after `reader` has read a stream."""
        self._http.sock.settimeout(request.silence(attempt))
        content: bytes | Pieces | None = request.body
        if request.body and request.size > PIECE_BYTES:
            content, sent = Pieces(request.body), sent | {"Content-Length": str(request.size)}

        # A proxy that rejects a large body can respond and close before it has read that body.
        with contextlib.suppress(ConnectionError, ssl.SSLEOFError):
            self._http.request(request.method, self._prefix + request.path, content, sent)

        with self._http.getresponse() as response:
            headers = {name.title(): value for name, value in response.getheaders()}
            body = Body(request, attempt, response.status, headers)
            if response.status != 200 or STREAM_TYPE not in headers.get("Content-Type", ""):
                reader = None
            encoding = headers.get("Content-Encoding", "").lower()
            self._read(response, encoding, reader or body.wants_more_after)

        self._used_at = time.monotonic()
        return None if reader else (response.status, headers, body)

    def _read(self, response: http.client.HTTPResponse, encoding: str, reader: Reader) -> None:
        expand = zlib.decompressobj(_GZIP_FORMAT).decompress if encoding == "gzip" else bytes
        while chunk := response.read1(PIECE_BYTES):
            if not reader(expand(chunk)):
                self.close()  # The rest would be taken for the next response.
                return

        if response.length:
            raise ConnectionError("the connection closed before the end of the body")


class WorkerTransport:
    """Any thread may send. The lists of idle connections need no lock."""

    def __init__(self, gateways: Gateways) -> None:
        self._gateways = gateways
        self._httpx = Transport(gateways)
        self._idle: dict[Gateway, list[_Connection]] = {gateway: [] for gateway in gateways.all}

    def send(self, request: Request, attempt: Attempt, reader: Reader | None = None) -> Any:
        """Make one attempt. Returns the decoded answer or raises PawlError."""
        gateway = attempt.gateway
        if gateway.proxy or self._gateways.http_client is not None:
            return self._httpx.send(request, attempt, reader)

        encoding = "identity" if reader else "gzip"  # A proxy may buffer what it compresses.
        headers = self._gateways.headers(request, attempt) | {"Accept-Encoding": encoding}
        connection = None
        try:
            connection = self._connect(attempt)
            response = connection.exchange(request, attempt, headers, reader)
        except Exception as error:
            if connection:
                connection.close()
            self._close_idle(gateway)  # Whatever broke this connection may have broken those too.
            raise failure(gateway, error, may_be_sent=connection is not None) from error

        if len(self._idle[gateway]) < IDLE_CONNECTIONS_MAX:
            self._idle[gateway].append(connection)
        else:
            connection.close()
        return decode(gateway.url, request.form, *response, request.size) if response else None

    def close(self) -> None:
        self._httpx.close()
        for gateway in self._idle:
            self._close_idle(gateway)

    def _connect(self, attempt: Attempt) -> _Connection:
        while connection := self._take(attempt.gateway):
            if connection.is_reusable():
                return connection
            connection.close()

        timeout = min(attempt.timeout, CONNECT_TIMEOUT)
        return _Connection(attempt.gateway, self._gateways.tls, timeout)

    def _take(self, gateway: Gateway) -> _Connection | None:
        with contextlib.suppress(IndexError):
            return self._idle[gateway].pop()
        return None

    def _close_idle(self, gateway: Gateway) -> None:
        while connection := self._take(gateway):
            connection.close()
