"""HTTP/1.1 on asyncio with a pool of connections. The standard library has no such client."""

import asyncio
import contextlib
import urllib.parse
from typing import Any, NamedTuple

from pawl._gateways import Gateway, Gateways, Request, connect_error, decode, exchange_error
from pawl._transport import CONNECT_TIMEOUT, IDLE_CONNECTIONS_MAX


class _Connection(NamedTuple):
    loop: asyncio.AbstractEventLoop
    reader: asyncio.StreamReader
    transport: asyncio.Transport


async def _read_chunks(reader: asyncio.StreamReader) -> bytes:
    chunks = []
    while size := int((await reader.readuntil(b"\r\n")).partition(b";")[0], 16):
        chunks.append((await reader.readexactly(size + 2))[:-2])
    while await reader.readuntil(b"\r\n") != b"\r\n":
        pass  # trailers
    return b"".join(chunks)


async def _read_response(reader: asyncio.StreamReader) -> tuple[int, bytes, bool]:
    """Return the status, the body, and whether the connection can take another request."""
    status = 100
    while status < 200:
        first, *lines = (await reader.readuntil(b"\r\n\r\n")).lower().split(b"\r\n")
        version, _, rest = first.partition(b" ")
        status = int(rest[:3])
    headers = {name: value.strip() for name, _, value in (line.partition(b":") for line in lines)}
    is_reusable = version == b"http/1.1" and b"close" not in headers.get(b"connection", b"")
    if status in (204, 304):
        return status, b"", is_reusable
    if b"chunked" in headers.get(b"transfer-encoding", b""):
        return status, await _read_chunks(reader), is_reusable
    if b"content-length" in headers:
        return status, await reader.readexactly(int(headers[b"content-length"])), is_reusable
    return status, await reader.read(), False


class AsyncTransport:
    def __init__(self, gateways: Gateways) -> None:
        self.gateways = gateways
        self._idle: dict[Gateway, list[_Connection]] = {gateway: [] for gateway in gateways.all}

    async def send(self, gateway: Gateway, request: Request, timeout: float) -> Any:
        """Make one attempt. Returns the decoded answer or raises PawlError."""
        connection = self._reuse(gateway) or await self._connect(gateway, timeout)
        is_reusable = False
        try:
            connection.transport.write(self._serialise(gateway, request))
            async with asyncio.timeout(timeout):
                status, body, is_reusable = await _read_response(connection.reader)
        except EOFError:
            raise exchange_error(gateway, EOFError("the connection was closed")) from None
        except (OSError, ValueError, asyncio.LimitOverrunError) as error:
            raise exchange_error(gateway, error) from None
        finally:
            if is_reusable and len(self._idle[gateway]) < IDLE_CONNECTIONS_MAX:
                self._idle[gateway].append(connection)
            else:
                connection.transport.abort()
        return decode(gateway, status, body)

    async def close(self) -> None:
        for gateway in self._idle:
            while connection := self._reuse(gateway):
                connection.transport.abort()

    def _serialise(self, gateway: Gateway, request: Request) -> bytes:
        body = request.body or b""
        headers = self.gateways.headers(request)
        headers["Host"] = urllib.parse.urlsplit(gateway.url).netloc
        if request.method != "GET":
            headers["Content-Length"] = str(len(body))
        lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
        head = f"{request.method} {gateway.prefix}{request.path} HTTP/1.1\r\n{lines}\r\n"
        return head.encode("ascii") + body

    def _reuse(self, gateway: Gateway) -> _Connection | None:
        with contextlib.suppress(IndexError):
            while connection := self._idle[gateway].pop():
                # Another loop's connection, such as a parent process's, must not be touched.
                if connection.loop is asyncio.get_running_loop():
                    if not connection.reader.at_eof() and not connection.transport.is_closing():
                        return connection
                    connection.transport.abort()
        return None

    async def _connect(self, gateway: Gateway, timeout: float) -> _Connection:
        loop, reader = asyncio.get_running_loop(), asyncio.StreamReader()
        try:
            async with asyncio.timeout(min(timeout, CONNECT_TIMEOUT)):
                transport, _ = await loop.create_connection(
                    lambda: asyncio.StreamReaderProtocol(reader),
                    gateway.host,
                    gateway.port,
                    ssl=self.gateways.tls if gateway.is_secure else None,
                )
        except OSError as error:
            raise connect_error(gateway, error) from None
        return _Connection(loop, reader, transport)
