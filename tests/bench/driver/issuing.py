"""Issues credentials through libpawl, as pawl sso does. The process tests use it too."""

import base64
import ctypes
import ctypes.util
import hashlib
from collections.abc import Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from ctypes import POINTER, byref, c_char_p, c_int, c_size_t, c_uint64, c_void_p, sizeof
from pathlib import Path

HOUR_MS = 3600 * 1000


class _Options(ctypes.Structure):
    _fields_ = (('size', c_size_t), ('connection', c_char_p))


class _Credential(ctypes.Structure):
    _fields_ = (
        *(('size', c_size_t), ('name', c_char_p), ('kind', c_int), ('subject', c_char_p)),
        *(('key', c_char_p), ('can', c_char_p), ('groups', POINTER(c_char_p))),
        *(('group_count', c_size_t), ('life_ms', c_uint64)),
    )


def _secret(name: str) -> bytes:
    return hashlib.sha256(b'key of ' + name.encode()).digest()


def token_for(name: str) -> str:
    """Returns the bearer token of the credential that `Issuer.issue` creates for the name."""
    return base64.urlsafe_b64encode(_secret(name)).decode().rstrip('=')


class Issuer:
    """A handle with the credential file of an issuer. Call `close`."""

    def __init__(self, build: Path | str, connection: Path | str) -> None:
        self._sodium = ctypes.CDLL(ctypes.util.find_library('sodium'))
        self._pawl = ctypes.CDLL(str(Path(build, 'client', 'libpawl.so')))
        self._pawl.pawl_error_name.restype = c_char_p
        self._handle = c_void_p()
        options = _Options(sizeof(_Options), str(connection).encode())
        if self._pawl.pawl_open(byref(options), byref(self._handle), None) != 0:
            raise OSError(f'cannot connect with {connection}')

    def close(self) -> None:
        self._pawl.pawl_close(self._handle)

    def issue(self, name: str, can: str, groups: Sequence[str] = (), life_ms: int = HOUR_MS) -> str:
        """Returns the name of the error, or OK."""
        key = ctypes.create_string_buffer(32)
        self._sodium.crypto_scalarmult_base(key, _secret(name))
        credential = _Credential(
            *(sizeof(_Credential), name.encode(), 1, hashlib.sha256(name.encode()).digest()),
            *(key.raw, can.encode(), (c_char_p * len(groups))(*map(str.encode, groups))),
            *(len(groups), life_ms),
        )
        error = self._pawl.pawl_credential_issue(self._handle, byref(credential), None, None)
        return str(self._pawl.pawl_error_name(error).decode())

    def issue_all(self, names: Iterable[str], can: str) -> set[str]:
        """Returns the distinct results of `issue`."""
        with ThreadPoolExecutor(32) as pool:
            return set(pool.map(lambda name: self.issue(name, can), names))
