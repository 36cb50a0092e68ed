"""The chunks that handlers stream, until the leader has them. This module sends no requests.

The leader answers with the number of the chunk that it expects next. A new leader expects the
first one, so an attempt keeps its chunks, and asks once a second while it has no new ones.
"""

import threading
import time
from collections.abc import Callable, Container
from typing import Any, NamedTuple

from pawl._errors import PawlError
from pawl._progress import STEPS_MAX
from pawl._values.encoding import CutText, encode, repair_text, repaired

_CHUNK_BYTES_MAX = 64 << 10
_PIECE_CHARACTERS = 8192  # fit into a chunk, even with six bytes of JSON for each
_OMITTED = b'{"pawl.omitted":true}'  # readers get a gap
_KEPT_BYTES_MAX = 1 << 20
_REQUEST_BYTES_MAX = 192 << 10
_QUIET_SECONDS = 1.0
_END_SECONDS = 10.0
RETRY_SECONDS = 0.2


class Chunker:
    """Turns what one attempt streams into the JSON of its chunks."""

    def __init__(self) -> None:
        self._half = ""  # of the character in which the last text has ended

    def encode(self, chunk: Any) -> list[bytes]:
        if isinstance(chunk, str):
            return self._encode_text(self._half + chunk)
        try:
            try:
                text = encode(chunk)
            except CutText:
                text = encode(repaired(chunk))
        except ValueError as error:
            raise PawlError(f"the chunk {error}", code="INVALID") from None
        return [text if len(text) <= _CHUNK_BYTES_MAX else _OMITTED]

    def _encode_text(self, text: str) -> list[bytes]:
        self._half = text[-1:] if "\ud800" <= text[-1:] <= "\udbff" else ""
        text = repair_text(text.removesuffix(self._half))
        if self._half and not text:
            return []
        if len(whole := encode(text)) <= _CHUNK_BYTES_MAX:
            return [whole]
        return [encode(text[at:at + _PIECE_CHARACTERS])
                for at in range(0, len(text), _PIECE_CHARACTERS)]


class _Stream:
    def __init__(self, fence: str) -> None:
        self.fence = fence
        self.chunks: dict[int, bytes] = {}
        self.oldest = self.count = self.next = self.size = 0
        self.quiet_until = 0.0
        self.is_suspect = False  # it was in a rejected request, and goes alone
        self.is_rejected = False
        self.on_end: Callable[[], None] | None = None  # set once the handler has returned
        self.ends_at = float("inf")

    def append(self, chunk: bytes) -> None:
        self.chunks[self.count] = chunk
        self.count += 1
        self.size += len(chunk)
        while self.size > _KEPT_BYTES_MAX:
            self.size -= len(self.chunks.pop(self.oldest))
            self.oldest += 1

    def is_due(self, now: float) -> bool:
        has_news = self.next < self.count or self.on_end is not None
        return not self.is_rejected and (has_news or now >= self.quiet_until)

    def part(self, space: int) -> Part:
        """Return the next chunks. The last of them can exceed `space`."""
        first = end = max(self.next, self.oldest)
        while end < self.count and space > 0:
            space -= len(self.chunks[end]) + 1
            end += 1

        is_last = end == self.count and self.on_end is not None
        head = encode({"fence": self.fence, "oldest": self.oldest, "first": first, "last": is_last})
        chunks = b",".join(self.chunks[number] for number in range(first, end))
        return Part(self, b'%b,"chunks":[%b]}' % (head[:-1], chunks), is_last)


class Part(NamedTuple):
    """An element of a request's `streams`."""

    stream: _Stream
    text: bytes
    is_last: bool


class Streams:
    """Any thread may call `append` and `end`. One thread sends, and calls the other methods."""

    def __init__(self, held: Container[str]) -> None:
        self._held = held
        self._streams: dict[str, _Stream] = {}  # the one that was sent last is at the end
        self._changed = threading.Condition()
        self._is_closed = False

    def append(self, fence: str, chunk: bytes) -> None:
        with self._changed:
            if fence not in self._held or self._is_closed:
                return
            stream = self._streams.get(fence) or self._streams.setdefault(fence, _Stream(fence))
            if not (stream.is_rejected or stream.on_end):
                stream.append(chunk)
                self._changed.notify()

    def end(self, fence: str, then: Callable[[], None]) -> None:
        """Call `then` once the leader has the last chunk, or cannot get it."""
        if fence in self._streams:  # Most steps do not stream, and need no lock.
            with self._changed:
                if stream := self._streams.get(fence):
                    stream.on_end, stream.ends_at = then, time.monotonic() + _END_SECONDS
                    return self._changed.notify()
        then()

    def close(self) -> None:
        with self._changed:
            self._is_closed = True
            self._changed.notify()

    def take(self) -> list[Part]:
        """Wait for the parts of the next request. There are none after `close`."""
        while True:
            with self._changed:
                ended = self._remove_ended()
                parts = [] if ended else self._due_parts()
                if parts or (self._is_closed and not ended):
                    return parts
                if not ended:
                    self._changed.wait(_QUIET_SECONDS / 4 if self._streams else None)

            for stream in ended:
                if stream.on_end:
                    stream.on_end()

    def acknowledge(self, parts: list[Part], numbers: list[int]) -> None:
        with self._changed:
            for (stream, _, is_last), number in zip(parts, numbers, strict=True):
                stream.next = min(number, stream.count)
                if is_last and stream.next == stream.count:
                    stream.ends_at = 0.0

    def reject(self, parts: list[Part]) -> None:
        """One stream's chunk must not stop the others."""
        with self._changed:
            for stream, _, _ in parts:
                stream.is_suspect, stream.is_rejected = True, len(parts) == 1

    def _remove_ended(self) -> list[_Stream]:
        now = time.monotonic()
        ended = [stream for stream in self._streams.values()
                 if self._is_closed or stream.fence not in self._held or now >= stream.ends_at
                 or (stream.is_rejected and stream.on_end)]
        for stream in ended:
            del self._streams[stream.fence]
        return ended

    def _due_parts(self) -> list[Part]:
        now, space = time.monotonic(), _REQUEST_BYTES_MAX
        parts: list[Part] = []
        for stream in [each for each in self._streams.values() if each.is_due(now)]:
            if stream.is_suspect and parts:
                break
            parts.append(stream.part(space))
            space -= len(parts[-1].text)
            stream.quiet_until = now + _QUIET_SECONDS
            self._streams[stream.fence] = self._streams.pop(stream.fence)
            if stream.is_suspect or space <= 0 or len(parts) == STEPS_MAX:
                break
        return parts
