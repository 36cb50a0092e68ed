"""A file store in a directory, which the programs of a case use and the case can read."""
import csv
import io
import json
from pathlib import Path
from typing import Any

from cluster import Test


class StoredFiles:
    """Create it before the programs that use it."""

    def __init__(self, test: Test, **settings: Any) -> None:
        self.test, self.folder = test, Path(test.path('files'))
        self.folder.mkdir()
        test.environment['PAWL_FILES'] = json.dumps({'directory': str(self.folder), **settings})

    def put(self, name: str, content: bytes) -> Any:
        Path(self.test.path(name)).write_bytes(content)
        return self.test.pawl_ok('file', 'put', self.test.path(name)).json

    def read(self, file: dict[str, str]) -> bytes:
        return (self.folder / file['$file']).read_bytes()

    def rows(self, file: dict[str, str]) -> list[dict[str, str]]:
        return list(csv.DictReader(io.StringIO(self.read(file).decode('utf-8-sig'), newline='')))
