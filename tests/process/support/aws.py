"""Checks AWS Signature Version 4, as a service does."""
import hashlib
import hmac
from collections.abc import Mapping


def authorization(request: list[str], headers: Mapping[str, str], body: bytes, scope: str,
                  key: tuple[str, str]) -> str:
    """Returns the expected header. `request` has the canonical method, path and query, `scope` is
    REGION/SERVICE, and `key` has the ID and the secret."""
    signed = sorted((name.lower(), value) for name, value in headers.items()
                    if name.lower().startswith(('host', 'content-type', 'x-amz-')))
    names = ';'.join(name for name, _ in signed)
    canonical = '\n'.join([*request, *(f'{name}:{value}' for name, value in signed), '', names,
                           hashlib.sha256(body).hexdigest()])
    scope = f'{headers["x-amz-date"][:8]}/{scope}/aws4_request'
    text = '\n'.join(['AWS4-HMAC-SHA256', headers['x-amz-date'], scope,
                      hashlib.sha256(canonical.encode()).hexdigest()])

    mac = f'AWS4{key[1]}'.encode()
    for part in (*scope.split('/'), text):
        mac = hmac.digest(mac, part.encode(), 'sha256')
    return (f'AWS4-HMAC-SHA256 Credential={key[0]}/{scope}, SignedHeaders={names}, '
            f'Signature={mac.hex()}')
