"""Where requests go, and which headers they have. This module does no I/O."""

import functools
import os
import re
import ssl
import time
import urllib.parse
from collections.abc import Callable, Hashable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

import pawl
from pawl._errors import PawlError
from pawl._proxies import proxy_for
from pawl._responses import Form
from pawl._token import TokenSource

_PROXY_TIMEOUT_MIN = 0.9  # a timer of one second can fire slightly early
_STORED_BYTES_PER_SECOND_MIN = 1 << 20
_SHORT_WAITS = 300.0  # seconds for which waits stay short after a proxy has ended one


class NotStreamedError(TimeoutError):
    """No connection became free, or no combined response started. No proxy has ended a wait."""


def segment(text: str) -> str:
    """Return `text` as one segment of a path."""
    if not text:
        raise ValueError("a name or ID must not be empty")
    # Proxies remove the segments "." and "..", so the gateway accepts them after a semicolon.
    return f";{text}" if text in (".", "..") else urllib.parse.quote(text, safe="")


def _check_headers(headers: Mapping[str, str]) -> None:
    for name, value in headers.items():
        if not re.fullmatch(r"[\w.-]+", name, re.ASCII) or not re.fullmatch(r"[ -~]*", value):
            raise ValueError(f"the header {name!r} must have a name and a value in printable ASCII")


@dataclass(frozen=True, eq=False)
class Gateway:
    url: str
    is_secure: bool
    proxy: str | None = field(repr=False)

    @classmethod
    def parse(cls, url: str, may_use_proxy: bool) -> Gateway:
        # The messages do not repeat the URL, because a pasted connection string holds a secret.
        parts = urllib.parse.urlsplit(url)
        if parts.scheme not in ("http", "https") or not parts.hostname:
            raise ValueError("PAWL_URL must be the http:// or https:// address of a gateway")
        if "@" in parts.netloc or parts.query or parts.fragment or re.search(r"[^!-~]", url):
            raise ValueError("PAWL_URL takes only a host, a port and a path; use commas in a list")
        is_secure = parts.scheme == "https"
        port = parts.port or (443 if is_secure else 80)
        proxy = proxy_for(parts.scheme, parts.hostname, port) if may_use_proxy else None
        return cls(url, is_secure, proxy)


@dataclass(frozen=True)
class Request:
    """`form` recognises the answer, for which the gateway may wait `wait` seconds."""

    method: str
    path: str
    body: bytes | None = None
    headers: dict[str, str] = field(default_factory=dict)
    form: Form | None = None
    wait: int = 0
    transfer: float = 0.0  # further seconds for a file
    wants_file: bool = False
    wants_events: bool = False  # the answer is the open body
    is_heartbeat: bool = False  # it times out even while its answer is arriving
    is_wanted: Callable[[], bool] | None = None  # is asked while the answer is arriving

    def __post_init__(self) -> None:
        if not re.fullmatch(r"[!-~]+", self.path):
            raise ValueError(f"the path {self.path!r} must be percent-encoded")
        _check_headers(self.headers)

    @property
    def size(self) -> int:
        return len(self.body or b"")

    def silence(self, attempt: Attempt) -> float:
        """Return the seconds for which nothing may move. A gateway first stores a large body."""
        return attempt.timeout + self.transfer + self.size / _STORED_BYTES_PER_SECOND_MIN


class Attempt(NamedTuple):
    gateway: Gateway
    token: str
    timeout: float
    wait: int
    started: float


@dataclass(frozen=True, repr=False)
class Settings:
    """The arguments of a client or worker. The environment supplies those that are None."""

    url: str | Sequence[str] | None
    token: str | Callable[[], str] | None
    namespace: str | None
    tls: ssl.SSLContext | None
    headers: Mapping[str, str] | None
    http_client: Any

    def check(self, client_type: type) -> None:
        _check_headers(self.headers or {})
        if self.http_client is not None and not isinstance(self.http_client, client_type):
            raise TypeError(f"http_client must be an httpx.{client_type.__name__}")
        if self.http_client is not None and self.tls is not None:
            raise ValueError("tls does not apply to http_client; pass it to httpx as verify=")


class Gateways:
    """The gateways of one cluster. Requests go to `current` until that one fails."""

    def __init__(self, settings: Settings) -> None:
        urls = os.environ.get("PAWL_URL", "") if settings.url is None else settings.url
        urls = urls.split(",") if isinstance(urls, str) else urls
        self.http_client = settings.http_client
        self.all = [Gateway.parse(url.strip(), self.http_client is None)
                    for url in dict.fromkeys(urls) if url.strip()]
        if not self.all:
            raise ValueError("no gateway URL: set PAWL_URL, as `pawl dev` prints it, or pass url=")
        self.token = TokenSource(settings.token)
        self.current = self.all[0]
        self.namespace = settings.namespace or os.environ.get("PAWL_NAMESPACE") or "default"
        self._tls = settings.tls
        self._headers = {
            "User-Agent": f"pawl-python/{pawl.__version__}",
            "Accept": "application/json",
            "Accept-Encoding": "gzip",
        } | {name.title(): value.strip() for name, value in (settings.headers or {}).items()}
        self._wait_limit = self._wait_limit_end = 0.0

    @property
    def identity(self) -> Hashable:
        """Equal for all clients and workers that may send each other's requests."""
        return self._tls, *self._headers.items()

    @functools.cached_property
    def tls(self) -> ssl.SSLContext:
        if any(gateway.is_secure or (gateway.proxy or "")[:6] == "https:" for gateway in self.all):
            return self._tls or ssl.create_default_context()
        return ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # unused; loading certificates is slow

    def headers(self, request: Request, attempt: Attempt) -> dict[str, str]:
        headers = self._headers | {"Authorization": f"Bearer {attempt.token}"}
        if request.body is not None:
            headers["Content-Type"] = "application/json"
        headers |= {name.title(): value.strip() for name, value in request.headers.items()}
        if attempt.wait:
            headers["Prefer"] = f"wait={attempt.wait}"
        return headers

    def limit_wait(self, seconds: float) -> float:
        """Return how long a request can wait without being ended by a proxy."""
        is_limited = time.monotonic() < self._wait_limit_end
        return min(seconds, self._wait_limit) if is_limited else seconds

    def failed(self, attempt: Attempt, error: PawlError) -> None:
        """Continue with the next gateway, unless another request has already moved on."""
        now = time.monotonic()
        may_be_proxy = not error.response and not isinstance(error.__cause__, NotStreamedError)
        if may_be_proxy and now - attempt.started >= _PROXY_TIMEOUT_MIN:
            self._wait_limit = self.limit_wait((now - attempt.started) / 2)
            self._wait_limit_end = now + _SHORT_WAITS
        if self.current is attempt.gateway:
            self.current = self.all[(self.all.index(attempt.gateway) + 1) % len(self.all)]
