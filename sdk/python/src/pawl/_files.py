"""The requests for files. This module does no I/O."""

import re
from collections.abc import Mapping
from typing import Any, TypedDict

from pawl._gateways import Request

FileReference = TypedDict(
    "FileReference", {"$file": str, "name": str, "type": str, "size": int, "sha256": str}
)
"""Stands for a file in the data of a run."""

_BYTES_PER_SECOND_MIN = 128 << 10


def upload_request(path: str, content: bytes, media_type: str) -> Request:
    if not isinstance(content, bytes):
        raise TypeError("the content of a file must be bytes, such as Path.read_bytes() returns")
    return Request("POST", path, content, {"Content-Type": media_type},
                   transfer=len(content) / _BYTES_PER_SECOND_MIN)


def download_request(reference: Mapping[str, Any]) -> Request:
    text = reference.get("$file") if isinstance(reference, Mapping) else None
    found = re.fullmatch(r"([A-Za-z0-9-]+)/([0-9a-f]{64})", str(text))
    if not found:
        raise ValueError("a reference to a file is a mapping whose '$file' is NAMESPACE/ID")
    return Request("GET", f"/v1/namespaces/{found[1]}/files/{found[2]}", None, {"Accept": "*/*"},
                   transfer=reference.get("size", 0) / _BYTES_PER_SECOND_MIN, wants_file=True)
