"""Where requests go, and what the responses mean. This module does no I/O."""

import functools
import json
import os
import re
import ssl
import urllib.parse
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from pawl._errors import PawlError, WorkflowFailed


def segment(text: str) -> str:
    """Return `text` as one segment of a path."""
    if not text:
        raise ValueError("a name or ID must not be empty")
    # Proxies remove the segments "." and "..", so the gateway accepts them after a semicolon.
    return f";{text}" if text in (".", "..") else urllib.parse.quote(text, safe="")


@dataclass(frozen=True)
class Gateway:
    url: str
    host: str
    port: int
    prefix: str
    is_secure: bool

    @classmethod
    def parse(cls, url: str) -> "Gateway":
        # The messages do not repeat the URL, because a pasted connection string holds a secret.
        parts = urllib.parse.urlsplit(url)
        if parts.scheme not in ("http", "https") or not parts.hostname:
            raise ValueError("PAWL_URL must be the http:// or https:// address of a gateway")
        if "@" in parts.netloc or parts.query or parts.fragment or re.search(r"[^!-~]", url):
            raise ValueError("PAWL_URL takes only a host, a port and a path; use commas in a list")
        is_secure = parts.scheme == "https"
        port = parts.port or (443 if is_secure else 80)
        return cls(url, parts.hostname, port, parts.path.rstrip("/"), is_secure)


@dataclass(frozen=True)
class Request:
    method: str
    path: str
    body: bytes | None = None
    headers: dict[str, str] = field(default_factory=dict)

    def __post_init__(self) -> None:
        if not re.fullmatch(r"[!-~]+", self.path):
            raise ValueError(f"the path {self.path!r} must be percent-encoded")
        for name, value in self.headers.items():
            if not re.fullmatch(r"[\w-]+", name, re.ASCII) or not re.fullmatch(r"[ -~]*", value):
                raise ValueError(f"the header {name} must be printable ASCII, not {value!r}")


@dataclass(frozen=True)
class Settings:
    """The arguments of a client or worker. The environment supplies those that are None."""

    url: str | Sequence[str] | None
    token: str | None = field(repr=False)
    namespace: str | None
    tls: ssl.SSLContext | None


class Gateways:
    """The gateways of one cluster. Requests go to `current` until that one fails."""

    def __init__(self, settings: Settings) -> None:
        urls = os.environ.get("PAWL_URL", "") if settings.url is None else settings.url
        urls = urls.split(",") if isinstance(urls, str) else urls
        self.all = [Gateway.parse(url.strip()) for url in dict.fromkeys(urls) if url.strip()]
        if not self.all:
            raise ValueError("no gateway URL: set PAWL_URL, as `pawl dev` prints it, or pass url=")
        token = os.environ.get("PAWL_TOKEN", "") if settings.token is None else settings.token
        if not re.fullmatch(r"[!-~]+", token.strip()):
            raise ValueError("no valid token: set PAWL_TOKEN, as `pawl dev` prints it, or pass "
                             "token=")
        self.current = self.all[0]
        self.namespace = settings.namespace or os.environ.get("PAWL_NAMESPACE") or "default"
        self._authorization = f"Bearer {token.strip()}"
        self._tls = settings.tls

    @functools.cached_property
    def tls(self) -> ssl.SSLContext:
        return self._tls or ssl.create_default_context()

    def headers(self, request: Request) -> dict[str, str]:
        headers = {"Authorization": self._authorization, "Accept": "application/json"}
        if request.body is not None:
            headers["Content-Type"] = "application/json"
        return headers | request.headers

    def fail_over(self, failed: Gateway) -> None:
        """Continue with the next gateway, unless another request has already moved on."""
        if self.current is failed:
            position = next(i for i, gateway in enumerate(self.all) if gateway is failed)
            self.current = self.all[(position + 1) % len(self.all)]


def connect_error(gateway: Gateway, cause: Exception) -> PawlError:
    return PawlError(
        f"cannot connect to {gateway.url}: {str(cause) or 'timed out'}",
        code="NETWORK",
        retryable=not isinstance(cause, ssl.SSLCertVerificationError),
    )


def exchange_error(gateway: Gateway, cause: Exception) -> PawlError:
    """Return the error for a request that may have been sent."""
    return PawlError(
        f"no response from {gateway.url}: {str(cause) or 'timed out'}",
        code="TIMEOUT" if isinstance(cause, TimeoutError) else "NETWORK",
        outcome="unknown",
        retryable=True,
    )


def decode(gateway: Gateway, status: int, body: bytes) -> Any:
    """Return the value of a response, or raise its error."""
    if status == 204:
        return None
    try:
        value = json.loads(body)
    except ValueError:
        value = None
    if isinstance(value, dict) and 200 <= status < 300:
        return value
    if isinstance(value, dict) and "code" in value and "outcome" in value:
        raise (WorkflowFailed if value["code"] == "WORKFLOW_FAILED" else PawlError)(
            value.get("detail") or value.get("title", ""),
            code=value["code"],
            outcome=value["outcome"] if value["outcome"] in ("none", "accepted") else "unknown",
            retryable=bool(value.get("retryable")),
            status=status,
            response=value,
        )
    # A proxy has answered, or a server that is no gateway.
    raise PawlError(
        f"{gateway.url} returned HTTP {status} without an answer of the pawl API: "
        f"{body[:200].decode(errors='replace')!r}",
        code={401: "UNAUTHENTICATED", 403: "FORBIDDEN", 413: "LIMIT"}.get(status, "NETWORK"),
        outcome="none" if 300 <= status < 500 else "unknown",
        retryable=status >= 500 or status in (408, 429) or (status < 300 and body[:1] == b"{"),
        status=status,
    )
