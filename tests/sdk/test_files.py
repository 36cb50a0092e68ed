"""Uploads and downloads in each SDK."""
import hashlib
import json
import os
from pathlib import Path

import pytest


@pytest.fixture
def route():
    """A proxy has its own limit for the size of a body."""
    return 'direct'


def test_files(sdk):
    client = sdk.client()
    source, copy = Path(sdk.test.path('source')), Path(sdk.test.path('copy'))
    for content in (b'', b'{"looks": "like an answer"}', os.urandom(2 << 20)):
        source.write_bytes(content)
        reference = client.call('upload', path=str(source), key='März & 1+1.csv', type='text/csv')
        assert reference == {
            '$file': reference['$file'], 'name': 'März & 1+1.csv', 'type': 'text/csv',
            'size': len(content), 'sha256': hashlib.sha256(content).hexdigest()}
        client.call('download', path=str(copy), dataJson=json.dumps(reference))
        assert copy.read_bytes() == content

    Path(sdk.test.path('files'), reference['$file']).unlink()
    assert client.error('download', path=str(copy),
                        dataJson=json.dumps(reference)).code == 'NOT_FOUND'
    source.write_bytes(bytes(20 << 20))
    assert client.error('upload', path=str(source), key='large', type='text/csv').code == 'LIMIT'
