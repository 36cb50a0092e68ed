"""Writes the head of an HTTP/1.1 request, and parses its response. There is no I/O here."""

import re
import zlib
from collections.abc import Mapping

import httptools

from pawl._responses import EXCERPT_BYTES

_HEAD_BYTES_MAX = 100 << 10  # with all interim responses; the parser has no limit of its own
_GZIP_OR_ZLIB = 32 + zlib.MAX_WBITS
_METHOD = re.compile("[A-Z]+")


class MalformedResponseError(OSError):
    """The peer has sent something, but no valid response."""


def request_head(method: str, target: str, headers: Mapping[str, str], size: int) -> bytes:
    """`Request` and `Settings` have checked that the target and the headers have no line break."""
    if not _METHOD.fullmatch(method := method.upper()):
        raise ValueError(f"{method!r} is no HTTP method")

    fields = "".join([f"{name}: {value}\r\n" for name, value in headers.items()
                      if name not in ("Content-Length", "Transfer-Encoding")])
    if size or method != "GET":
        fields += f"Content-Length: {size}\r\n"
    return f"{method} {target} HTTP/1.1\r\n{fields}\r\n".encode()


class Response:
    """One response. Interim ones, such as a proxy's early hints, are skipped."""

    def __init__(self, method: str) -> None:
        self.status = 0  # until the head is complete
        self.headers: dict[str, str] = {}
        self.is_complete = False
        self.keeps_connection = False
        self._has_body = method.upper() != "HEAD"
        self._head_bytes = 0
        self._excerpt = b""
        self._parts: list[bytes] = []
        self._expander: zlib._Decompress | None = None
        self._parser = httptools.HttpResponseParser(self)

    def feed(self, data: bytes) -> None:
        """Take the next bytes of the connection, or none at its end. Raises OSError."""
        if not data:
            return self._end()

        self._excerpt = self._excerpt or data[:EXCERPT_BYTES]
        try:
            self._parser.feed_data(data)
        except (httptools.HttpParserError, httptools.HttpParserUpgrade) as error:
            self.keeps_connection = False
            if not self.is_complete:
                raise MalformedResponseError(
                    f"it is not valid HTTP ({error}), and starts with {self._excerpt!r}"
                ) from None

        self._head_bytes += len(data)
        if not self.status and self._head_bytes > _HEAD_BYTES_MAX:
            raise MalformedResponseError(f"its headers exceed {_HEAD_BYTES_MAX} bytes")
        if self.is_complete:
            del self._parser  # It refers to this object, and a cycle would wait for the collector.

    def take_body(self) -> bytes:
        """Return the part of the body that has arrived since the last call."""
        data = b"".join(self._parts)
        self._parts.clear()
        if self._expander is None:
            return data

        try:
            data = self._expander.decompress(data)
        except zlib.error as error:
            raise MalformedResponseError(f"its body cannot be decompressed ({error})") from None
        if self.is_complete and self.status == 200 and not self._expander.eof:
            raise ConnectionError("the compressed body is incomplete")
        return data

    def _end(self) -> None:
        if not self.status:
            raise ConnectionError("the connection was closed")
        if self.headers.keys() & {"Content-Length", "Transfer-Encoding"}:
            raise ConnectionError("the connection closed before the end of the body")
        self.is_complete = True

    # The parser calls these. Whatever follows the response only ends the use of the connection.

    def on_message_begin(self) -> None:
        self.keeps_connection = False
        if not self.status:
            self.headers.clear()

    def on_header(self, name: bytes, value: bytes) -> None:
        if not self.status:  # Otherwise it is a trailer.
            self.headers[name.decode("latin-1").title()] = value.decode("latin-1").strip()

    def on_headers_complete(self) -> None:
        if self.status or (status := self._parser.get_status_code()) < 200:
            return

        self.status, self.is_complete = status, not self._has_body
        encoding = self.headers.get("Content-Encoding", "").lower()
        if self._has_body and encoding in ("gzip", "deflate"):
            self._expander = zlib.decompressobj(_GZIP_OR_ZLIB)

    def on_body(self, body: bytes) -> None:
        if not self.is_complete:
            self._parts.append(body)

    def on_message_complete(self) -> None:
        if self.status and not self.is_complete:
            self.is_complete, self.keeps_connection = True, self._parser.should_keep_alive()
