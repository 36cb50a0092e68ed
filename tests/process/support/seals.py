"""How a stream is sealed (wire/noise), once more and by hand: for strangers who know how, and for
thieves. On the primitives of libsodium, which the nodes need as well."""
import ctypes
import ctypes.util
import hashlib
import hmac
import os
import struct

PEER, CLIENT = 1, 2
KEY_BYTES, TAG_BYTES, RECORD_BYTES_MAX = 32, 16, 65535
PROTOCOL = b'Noise_XX_25519_ChaChaPoly_BLAKE2b'

_sodium = ctypes.CDLL(ctypes.util.find_library('sodium') or 'libsodium.so')


def preamble(plane, version=1):
    return b'\xffpawl' + bytes([version, plane, 0])


def _open_half(secret):
    out = ctypes.create_string_buffer(KEY_BYTES)
    _sodium.crypto_scalarmult_base(out, secret)
    return out.raw


def _hash(*parts):
    return hashlib.blake2b(b''.join(parts)).digest()


def _derive(chaining_key, material):
    between = hmac.new(chaining_key, material, hashlib.blake2b).digest()
    first = hmac.new(between, b'\x01', hashlib.blake2b).digest()
    return first, hmac.new(between, first + b'\x02', hashlib.blake2b).digest()


class _Cipher:
    def __init__(self, key):
        self.key, self.count = key[:KEY_BYTES], 0

    def _call(self, name, text, size, associated):
        out, nonce = ctypes.create_string_buffer(max(size, 1)), struct.pack('<IQ', 0, self.count)
        self.count += 1
        given = [text, ctypes.c_ulonglong(len(text)), associated,
                 ctypes.c_ulonglong(len(associated))]
        function = getattr(_sodium, f'crypto_aead_chacha20poly1305_ietf_{name}')
        failed = (function(out, None, *given, None, nonce, self.key) if name == 'encrypt' else
                  function(out, None, None, *given, nonce, self.key))
        if failed:
            raise ValueError('it was not sealed with this key')
        return out.raw[:size]

    def seal(self, plain, associated=b''):
        return self._call('encrypt', plain, len(plain) + TAG_BYTES, associated)

    def open(self, sealed, associated=b''):
        return self._call('decrypt', sealed, len(sealed) - TAG_BYTES, associated)


class Seal:
    """Of who dials. Messages travel as records: each behind its size."""

    def __init__(self, plane, secret=None, prologue=bytes(KEY_BYTES)):
        """secret: of the key that is proved; None: one that nobody knows."""
        self.secret = secret or os.urandom(KEY_BYTES)
        self.ephemeral, self.begin = os.urandom(KEY_BYTES), preamble(plane)
        self.chaining_key = PROTOCOL.ljust(64, b'\0')
        self.hash = _hash(self.chaining_key, self.begin + prologue)

    def _mix(self, data):
        self.hash = _hash(self.hash, data)
        return data

    def _mix_secret(self, secret, open_half):
        shared = ctypes.create_string_buffer(KEY_BYTES)
        _sodium.crypto_scalarmult(shared, secret, open_half)
        self.chaining_key, key = _derive(self.chaining_key, shared.raw)
        self.cipher = _Cipher(key)

    def _open(self, sealed):
        plain = self.cipher.open(sealed, self.hash)
        self._mix(sealed)
        return plain

    def _seal(self, plain):
        return self._mix(self.cipher.seal(plain, self.hash))

    def first(self):
        """What the stream begins with."""
        message = self._mix(_open_half(self.ephemeral))
        self._mix(b'')
        return self.begin + record(message)

    def third(self, second):
        """The answer to the second message; whom it has met is `peer`."""
        other, sealed = self._mix(second[:KEY_BYTES]), second[KEY_BYTES:]
        self._mix_secret(self.ephemeral, other)
        self.peer = self._open(sealed[:KEY_BYTES + TAG_BYTES])
        self._mix_secret(self.ephemeral, self.peer)
        self._open(sealed[KEY_BYTES + TAG_BYTES:])
        message = self._seal(_open_half(self.secret))
        self._mix_secret(self.secret, other)
        message += self._seal(b'')
        self.sending, self.receiving = map(_Cipher, _derive(self.chaining_key, b''))
        return record(message)

    def seal(self, data):
        most = RECORD_BYTES_MAX - TAG_BYTES
        return b''.join(record(self.sending.seal(data[at:at + most]))
                        for at in range(0, len(data), most))

    def open(self, sealed):
        return self.receiving.open(sealed)


def record(message):
    return struct.pack('<H', len(message)) + message
