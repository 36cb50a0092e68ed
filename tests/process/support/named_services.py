"""A connector with named services, and the keys that their logins need."""
import json
from typing import Any

from cluster import Test
from connector import Shop, only
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa
from stub import Stub

Json = dict[str, Any]

SECRET = 'swordfish-0123456789'


def serve(test: Test, answers: Json, host: str = '127.0.0.1') -> Stub:
    stub = Stub(answers, host=host)
    test.defer(stub.close)
    return stub


def connect(test: Test, services: Json, *options: str, types: tuple[str, ...] = ()) -> Shop:
    """The variable SECRET is set, and no private address is allowed."""
    path = test.write('resources.yaml', json.dumps({'api': services}))
    return Shop(test, {}, '--resources', path, *options, types=types,
                environment={'SECRET': SECRET})


def call(name: str, method: str, path: str | None, **more: Any) -> list[Json]:
    """Accepts a redacted response by default, because most stubs echo the request's login."""
    return only({'call': f'api.{name}',
                 'with': {'method': method, 'path': path, 'redact': True, **more}})


def history(shop: Shop) -> str:
    """Returns that of the latest run."""
    return shop.test.pawl_ok('-o', 'json', 'wf', 'history', f'd{shop.count}').out


def service_account(token_url: str) -> tuple[Json, rsa.RSAPublicKey]:
    key = rsa.generate_private_key(public_exponent=65537, key_size=2048)
    pem = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8,
                            serialization.NoEncryption())
    return {'type': 'service_account', 'client_email': 'shop@example.com', 'token_uri': token_url,
            'private_key_id': 'k1', 'private_key': pem.decode()}, key.public_key()
