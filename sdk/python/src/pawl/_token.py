"""Where the token comes from: an argument, a function, PAWL_TOKEN or PAWL_TOKEN_FILE."""

import base64
import json
import os
import re
from collections.abc import Callable

_FILE_CHARACTERS_MAX = 65536


def _checked(text: object, remedy: str) -> str:
    token = text.removeprefix("\ufeff").strip() if isinstance(text, str) else ""
    if not re.fullmatch(r"[!-~]+", token):
        raise ValueError(f"no valid token: {remedy}")
    return token


def _read_file(path: str) -> str:
    name = f"the file {path!r} of PAWL_TOKEN_FILE"
    try:
        with open(path, encoding="utf-8-sig", errors="replace") as file:
            text = file.read(_FILE_CHARACTERS_MAX)
    except OSError as error:
        raise ValueError(f"cannot read {name}: {error.strerror}") from error
    return _checked(text, f"{name} {'must hold one token' if text.strip() else 'is empty'}")


def identity_of(token: str) -> object:
    """Return what two tokens of one credential share: a JWT's issuer and subject, or the token."""
    try:
        _, payload, _ = token.split(".")
        claims = json.loads(base64.urlsafe_b64decode(payload + "=="))
        return claims["iss"], claims["sub"]
    except (ValueError, KeyError, TypeError):
        return token


class TokenSource:
    """`read` returns the current token, or raises ValueError or the function's own exception."""

    def __init__(self, given: str | Callable[[], str] | None) -> None:
        variable, path = os.environ.get("PAWL_TOKEN", ""), os.environ.get("PAWL_TOKEN_FILE")
        self.can_change = True
        self.read: Callable[[], str]
        if callable(given):
            self.read = lambda: _checked(given(), "the token function must return it as a string")
        elif given is None and not variable and path:
            absolute = os.path.abspath(path)
            self.read = lambda: _read_file(absolute)
        else:
            token = _checked(
                variable if given is None else given,
                "set PAWL_TOKEN, as `pawl dev` prints it, or PAWL_TOKEN_FILE, or pass token=",
            )
            self.can_change = False
            self.read = lambda: token
