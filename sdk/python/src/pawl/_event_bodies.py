"""The open body of a response with server-sent events. It owns its connection."""

from collections.abc import Mapping

import httpx

from pawl._connections import Connection
from pawl._responses import EVENTS_TYPE

_SILENCE_SECONDS_MAX = 45.0  # A gateway sends a comment every 15 seconds.


def has_events(status: int, headers: Mapping[str, str]) -> bool:
    return status == 200 and EVENTS_TYPE in headers.get("Content-Type", "")


class EventBody:
    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._chunks = filter(None, connection.chunks(_SILENCE_SECONDS_MAX))

    def read(self) -> bytes:
        """Return nothing once the body has ended, broken, or become silent."""
        try:
            return next(self._chunks, b"")
        except (httpx.HTTPError, OSError):
            return b""

    def close(self) -> None:
        self._connection.close()


class AsyncEventBody:
    def __init__(
        self, request: httpx.Request, response: httpx.Response,
        connection: httpx.AsyncHTTPTransport | None,
    ) -> None:
        request.extensions["timeout"]["read"] = _SILENCE_SECONDS_MAX
        self._response = response
        self._connection = connection
        self._chunks = response.aiter_bytes()

    async def read(self) -> bytes:
        try:
            return await anext(self._chunks, b"")
        except (httpx.HTTPError, OSError):
            return b""

    async def close(self) -> None:
        await self._response.aclose()
        if self._connection:
            await self._connection.aclose()
