"""HTTPS, client certificates, and their reload."""
import os
import pathlib
import shutil
import signal
import ssl
import subprocess

import pytest

from cluster import wait_until
from gateway import Gateway
from serving import SHOP, EventStream, check_problem, is_closed, open_shop, start

VERSIONS = {'tls1': False, 'tls1_1': False, 'tls1_2': True, 'tls1_3': True}


def certify(test, name, issuer=None, purpose=None, key='ec -pkeyopt ec_paramgen_curve:P-256'):
    """Writes NAME.pem and NAME.key."""
    words = ['openssl', 'req', '-x509', '-newkey', *key.split(),
             '-nodes', '-subj', f'/CN={name}', '-out', f'{name}.pem', '-keyout', f'{name}.key']
    if issuer:
        words += ['-CA', f'{issuer}.pem', '-CAkey', f'{issuer}.key',
                  '-addext', 'subjectAltName=IP:127.0.0.1', '-addext', 'basicConstraints=CA:FALSE',
                  '-addext', f'extendedKeyUsage={purpose}']
    else:
        words += ['-addext', 'keyUsage=keyCertSign']  # Python 3.13 requires it of an authority
    subprocess.run(words, cwd=test.directory, check=True, capture_output=True)


def client(test, authority, certificate=None):
    context = ssl.create_default_context(cafile=test.path(f'{authority}.pem'))
    if certificate:
        context.load_cert_chain(test.path(f'{certificate}.pem'), test.path(f'{certificate}.key'))
    return context


def mount(test, name):
    """Links the server's files as Kubernetes does."""
    for kind in ('pem', 'key'):
        os.chmod(test.path(f'{name}.{kind}'), 0o444)
        os.symlink(f'{name}.{kind}', test.path('link'))
        os.replace(test.path('link'), test.path(f'tls.{kind}'))
    return '--tls-cert', test.path('tls.pem'), '--tls-key', test.path('tls.key')


def handshakes(gateway, version):
    words = ['openssl', 's_client', '-connect', gateway.address, f'-{version}',
             '-cipher', 'DEFAULT@SECLEVEL=0']
    return subprocess.run(words, input=b'', capture_output=True).returncode == 0


def reload(gateway, expected):
    gateway.process.send_signal(signal.SIGHUP)
    wait_until('the reload', lambda: expected in gateway.log())


def test_certificates(test):
    for authority in ('old', 'new'):
        certify(test, authority)
        certify(test, f'{authority}-server', authority, 'serverAuth')
        certify(test, f'{authority}-client', authority, 'clientAuth')
    files = mount(test, 'old-server')
    cookie_key = test.write('cookie-key', 'k' * 32)
    gateway = open_shop(test, *files, '--cookie-key', cookie_key, tls=client(test, 'old'))
    assert start(gateway, 'echo', wait=60, input='x' * 100000).response().status == 200
    cookie = gateway.post('/v1/login', {'token': gateway.token}).headers['Set-Cookie']
    assert '; Secure' in cookie
    session = {'Cookie': cookie.split(';')[0]}
    check_problem(gateway.get('/livez', headers={'X-Large': 'x' * 9000}), 431, 'LIMIT')
    assert gateway.get('/metrics', headers={'Host': 'example.org'}).status == 200
    assert {version: handshakes(gateway, version) for version in VERSIONS} == VERSIONS
    abandoned = start(gateway, 'await', wait=60)
    stream = EventStream(gateway, f'{SHOP}/events?after=now&definition=echo')
    gateway.wait_parked(2)
    abandoned.hang_up()
    gateway.wait_parked(1)

    os.remove(test.path('tls.key'))
    os.symlink('new-server.key', test.path('tls.key'))
    os.replace(test.write('next', 'n' * 32), cookie_key)
    reload(gateway, 'reload failed')
    assert gateway.get('/livez').status == 200, 'a key that does not match changes nothing'
    assert gateway.get('/v1/whoami', token=None, headers=session).status == 200
    mount(test, 'new-server')
    wait_until('a reload without a signal', lambda: 'reloaded' in gateway.log())
    with pytest.raises(ssl.SSLCertVerificationError):
        gateway.get('/livez')
    gateway.tls = client(test, 'new')
    assert gateway.get('/v1/whoami', token=None, headers=session).status == 401
    start(gateway, 'echo', 'after').response()
    assert stream.next_message()['data']['workflowId'] == 'after', 'a connection outlasts a reload'

    authorities = shutil.copy(test.path('new.pem'), test.path('clients.pem'))
    mutual = Gateway(test, *files, '--tls-client-ca', authorities, '--hosts', 'pawl.example.com',
                     tls=client(test, 'new', 'new-client')).start()
    assert mutual.get('/v1/whoami').status == 200
    check_problem(mutual.get('/v1/whoami', token=None), 401, 'UNAUTHENTICATED')
    assert mutual.get('/metrics', headers={'Host': 'example.org'}).status == 403
    test.environment.update(PAWL_GATEWAY_LISTEN=gateway.address, PAWL_GATEWAY_TLS_CERT='tls.pem')
    assert test.pawl('health', 'gateway').code == 0
    assert test.pawl('health', mutual.url).code == 1
    assert test.pawl('health', mutual.url, '--tls-cert', test.path('new-client.pem'),
                     '--tls-key', test.path('new-client.key')).code == 0
    for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
        for certificate in (None, 'old-client', 'new-server'):
            mutual.tls = client(test, 'new', certificate)
            mutual.tls.maximum_version = version
            with pytest.raises(OSError):
                mutual.get('/v1/whoami')

    mutual.tls = client(test, 'new', 'new-client')
    os.replace(test.write('next', 'no certificate'), authorities)
    wait_until('the failure', lambda: 'has no PEM certificate' in mutual.log())
    assert mutual.get('/livez').status == 200
    os.replace(shutil.copy(test.path('old.pem'), test.path('next')), authorities)
    wait_until('the new authority', lambda: 'reloaded' in mutual.log())
    with pytest.raises(OSError):
        mutual.get('/livez')
    mutual.tls = client(test, 'new', 'old-client')
    assert mutual.get('/livez').status == 200
    assert (mutual.stop(), gateway.stop()) == (0, 0)


def begin_handshake(gateway):
    """Returns a socket whose handshake waits for the client's second message."""
    connection, hello = gateway.socket(), ssl.MemoryBIO()
    with pytest.raises(ssl.SSLWantReadError):
        gateway.tls.wrap_bio(ssl.MemoryBIO(), hello, server_hostname='127.0.0.1').do_handshake()
    connection.sendall(hello.read())
    assert connection.recv(1)
    return connection


def is_asleep(gateway):
    """A process that polls without pause is always runnable, however loaded the machine is."""
    stat = pathlib.Path(f'/proc/{gateway.process.pid}/stat').read_text()
    return stat.rpartition(') ')[2][0] == 'S'


def test_handshakes(test):
    certify(test, 'authority')
    certify(test, 'server', 'authority', 'serverAuth', key='rsa:2048')
    files = mount(test, 'server')
    gateway = open_shop(test, *files, '--read-timeout', '1h', tls=client(test, 'authority'))
    silent, partial, abandoned = gateway.socket(), gateway.socket(), begin_handshake(gateway)
    partial.sendall(b'\x16\x03')
    begin_handshake(gateway)
    wait_until('the gateway to sleep', lambda: all(is_asleep(gateway) for _ in range(100)))
    abandoned.close()
    wait_until('the abandoned handshake to end', lambda: gateway.metric('connections') == 4)
    assert gateway.tls.wrap_socket(silent, server_hostname='127.0.0.1').version() == 'TLSv1.3'

    gateway.tls.maximum_version = ssl.TLSVersion.TLSv1_2
    for cipher in ('AES128-GCM-SHA256', 'AES256-GCM-SHA384', 'CHACHA20-POLY1305'):
        gateway.tls.set_ciphers(f'ECDHE-RSA-{cipher}')
        assert gateway.get('/v1/whoami').status == 200
    gateway.tls.set_ciphers('ALL:!ECDHE+AESGCM:!ECDHE+CHACHA20:@SECLEVEL=0')
    with pytest.raises(OSError):
        gateway.get('/livez')
    assert gateway.stop() == 0, 'waiting handshakes do not keep the gateway from stopping'

    strict = Gateway(test, *files, '--read-timeout', '1s').start()
    stalled = strict.socket()
    stalled.sendall(b'\x16\x03')
    assert is_closed(stalled)
    assert strict.stop() == 0
