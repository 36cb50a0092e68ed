"""A real S3 server behind a front that checks roles, and imitations of the clouds' identity
services and of Google's and Azure's storage. Everything needs a network with only loopback."""
import base64
import datetime
import email
import email.utils
import hashlib
import http.client
import json
import os
import re
import socket
import ssl
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, quote, unquote, urlsplit

from cluster import ROOT, free_ports, wait_until
from images import cluster_tool, run
from mail_server import make_certificate
from namespaces import private_network

BUCKET = 'acme'
STATIC_KEYS = {'AWS_ACCESS_KEY_ID': 'writer', 'AWS_SECRET_ACCESS_KEY': 'secret'}
Answer = tuple[int, dict[str, str], bytes | str]


@dataclass
class Request:
    method: str
    target: str
    headers: Any
    body: bytes

    @property
    def path(self) -> str:
        return unquote(urlsplit(self.target).path)

    @property
    def query(self) -> dict[str, str]:
        return dict(parse_qsl(urlsplit(self.target).query, keep_blank_values=True))


def isolate(test: Any) -> None:
    """Leaves the case no way to a real cloud, and gives it the pinned rclone and age."""
    tools = Path(ROOT, run(Path(ROOT, 'scripts/build-backup-tools')).split()[-1])
    assert test.deferred.enter_context(private_network()), 'needs root'
    assert [name for _, name in socket.if_nameindex()] == ['lo']

    foreign = re.compile(r'(AWS|GOOGLE|GCE|AZURE|IDENTITY|MSI|RCLONE)_.*|.*_proxy', re.I)
    test.environment = {name: value for name, value in test.environment.items()
                        if not foreign.fullmatch(name)}
    test.environment |= {'PATH': f'{tools}{os.pathsep}{test.environment["PATH"]}',
                         'HOME': test.directory, 'TMPDIR': test.directory}


def serve(test: Any, answer: Callable[[Request], Answer], tls: ssl.SSLContext | None = None) -> str:
    """Returns the address of a new server."""
    class Handler(BaseHTTPRequestHandler):
        protocol_version = 'HTTP/1.1'

        def respond(self) -> None:
            body = self.rfile.read(int(self.headers.get('Content-Length', 0)))
            while self.headers.get('Transfer-Encoding') == 'chunked':
                chunk = self.rfile.read(int(self.rfile.readline(), 16) + 2)[:-2]
                body += chunk
                if not chunk:
                    break

            status, headers, content = answer(Request(self.command, self.path, self.headers, body))
            content = content.encode() if isinstance(content, str) else content
            self.send_response(status)
            for name, value in ({'Content-Length': str(len(content))} | headers).items():
                self.send_header(name, value)
            self.end_headers()
            if self.command != 'HEAD':
                self.wfile.write(content)

        do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = respond

        def log_message(self, *_: Any) -> None:
            pass

    server = ThreadingHTTPServer(('127.0.0.1', 0), Handler)
    if tls:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
    test.defer(server.server_close)
    test.defer(server.shutdown)
    return f'127.0.0.1:{server.server_port}'


def timestamp(time_s: float) -> str:
    return datetime.datetime.fromtimestamp(time_s, datetime.UTC).strftime('%Y-%m-%dT%H:%M:%SZ')


class Identities:
    """Issues temporary tokens. `variables` has what each kind of machine or pod is given."""

    def __init__(self, test: Any) -> None:
        self.lifetime_s = 3600
        self.expiries: dict[str, int] = {}
        self.token_file = Path(test.path('projected', 'token'))
        self.token_file.parent.mkdir()
        self.rotate()
        host = serve(test, self._answer)
        self.variables = {
            'ec2': {'AWS_EC2_METADATA_SERVICE_ENDPOINT': f'http://{host}'},
            'pod': {'AWS_CONTAINER_CREDENTIALS_FULL_URI': f'http://{host}/pod',
                    'AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE': str(self.token_file)},
            'irsa': {'AWS_ENDPOINT_URL_STS': f'http://{host}/sts', 'AWS_REGION': 'eu-west-1',
                     'AWS_ROLE_ARN': 'arn:aws:iam::111122223333:role/backup',
                     'AWS_WEB_IDENTITY_TOKEN_FILE': str(self.token_file)},
            'google': {'GCE_METADATA_HOST': host},
            'azure': {'IDENTITY_ENDPOINT': f'http://{host}/azure', 'IDENTITY_HEADER': 'sesame',
                      'AZURE_STORAGE_ACCOUNT': 'account'}}

    def rotate(self) -> None:
        """Replaces the pod's token, as the kubelet does."""
        self.token_file.with_suffix('.new').write_text(os.urandom(8).hex())
        self.token_file.with_suffix('.new').replace(self.token_file)

    def is_valid(self, token: str) -> bool:
        return time.time() < self.expiries.get(token.removeprefix('Bearer '), 0)

    def _issue(self) -> tuple[str, int]:
        token = f'token-{os.urandom(8).hex()}'
        self.expiries[token] = int(time.time()) + self.lifetime_s
        return token, self.expiries[token]

    def _answer(self, request: Request) -> Answer:
        path, headers, pod_token = request.path, request.headers, self.token_file.read_text()
        if path == '/latest/api/token':
            return 200, {'X-Aws-Ec2-Metadata-Token-Ttl-Seconds': '300'}, 'session'
        is_ec2 = headers.get('X-Aws-Ec2-Metadata-Token') == 'session'
        if is_ec2 and path.endswith('/security-credentials/'):
            return 200, {}, 'backup'

        if ((is_ec2 and path.endswith('/security-credentials/backup'))
                or (path == '/pod' and headers.get('Authorization') == pod_token)):
            token, expiry_s = self._issue()
            return 200, {}, json.dumps({'Code': 'Success', 'AccessKeyId': 'ASIA', 'Token': token,
                                        'SecretAccessKey': 'x', 'Expiration': timestamp(expiry_s)})
        if path.startswith('/sts') and pod_token.encode() in request.body:
            token, expiry_s = self._issue()
            return 200, {}, (
                '<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>'
                '<AccessKeyId>ASIA</AccessKeyId><SecretAccessKey>x</SecretAccessKey>'
                f'<SessionToken>{token}</SessionToken><Expiration>{timestamp(expiry_s)}</Expiration>'
                '</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>')
        if ((path.endswith('/default/token') and headers.get('Metadata-Flavor') == 'Google')
                or (path == '/azure' and headers.get('X-Identity-Header') == 'sesame')):
            token, expiry_s = self._issue()
            return 200, {'Content-Type': 'application/json'}, json.dumps({
                'access_token': token, 'token_type': 'Bearer', 'expires_in': self.lifetime_s,
                'expires_on': str(expiry_s)})
        return 404, {}, ''


class S3:
    """SeaweedFS. Its front admits unexpired tokens, with the permissions in `allowed`."""

    def __init__(self, test: Any, identities: Identities) -> None:
        self.identities, self.allowed = identities, {'list', 'put', 'delete'}
        # Sees each request that is admitted, and can hold it.
        self.intercept: Callable[[str, Request], None] = lambda _action, _request: None
        self.denied: list[str] = []

        names = [f'{server}.port{kind}' for server in ('master', 'volume', 'filer', 's3')
                 for kind in ('', '.grpc')]
        ports = dict(zip(names, free_ports(len(names)), strict=True))
        users = test.write('s3.json', json.dumps({'identities': [
            {'name': 'anonymous', 'actions': ['Admin']},
            {'name': 'writer', 'actions': ['Admin'],
             'credentials': [{'accessKey': 'writer', 'secretKey': 'secret'}]}]}))
        os.mkdir(test.path('s3'))
        test.spawn('seaweedfs', [
            cluster_tool('weed'), '-logtostderr', 'server', f'-dir={test.path("s3")}',
            '-ip=127.0.0.1', '-master.telemetry=false', '-master.volumeSizeLimitMB=64',
            '-master.raftHashicorp', '-volume.max=32', '-volume.minFreeSpace=0', '-s3',
            f'-s3.config={users}', '-s3.port.iceberg=0',
            f'-filer.localSocket={test.path("filer.sock")}',
            f'-s3.localSocket={test.path("s3.sock")}',
            *(f'-{name}={port}' for name, port in ports.items())])
        self.address = f'127.0.0.1:{ports["s3.port"]}'
        wait_until('SeaweedFS', self._create_bucket, 120, 0.3)
        self.variables = {'AWS_ENDPOINT_URL_S3': f'http://{serve(test, self._answer)}'}

    def _create_bucket(self) -> bool:
        try:
            self._call('PUT', f'/{BUCKET}')
            return self._call('PUT', f'/{BUCKET}/probe', b'x' * 4096)[0] == 200
        except OSError:
            return False

    def _call(self, method: str, target: str, body: bytes = b'', headers: Any = None) -> Answer:
        connection = http.client.HTTPConnection(self.address, timeout=60)
        try:
            connection.request(method, target, body, headers or {})
            response = connection.getresponse()
            kept = {name: value for name, value in response.getheaders()
                    if name not in ('Transfer-Encoding', 'Date', 'Server')}
            return response.status, kept, response.read()
        finally:
            connection.close()

    def _answer(self, request: Request) -> Answer:
        if '/' not in request.path.strip('/'):
            action = 'list' if request.method == 'GET' else 'administer'
        elif 'uploads' in request.query or 'uploadId' in request.query:
            action = 'put'
        else:
            action = {'PUT': 'put', 'DELETE': 'delete'}.get(request.method, 'get')

        is_valid = self.identities.is_valid(request.headers.get('X-Amz-Security-Token', ''))
        if not is_valid or action not in self.allowed:
            self.denied.append(action)
            code = 'AccessDenied' if is_valid else 'ExpiredToken'
            return 403 if is_valid else 400, {}, f'<Error><Code>{code}</Code></Error>'

        self.intercept(action, request)
        if len(request.body) < int(request.headers.get('Content-Length', 0)):
            return 400, {}, '<Error><Code>IncompleteBody</Code></Error>'
        return self._call(request.method, request.target, request.body, {
            name: value for name, value in request.headers.items()
            if name.lower().startswith(('content-', 'range', 'x-amz-meta-'))})

    def put(self, name: str, content: bytes = b'x') -> None:
        assert self._call('PUT', quote(f'/{BUCKET}/{name}'), content)[0] == 200

    def get(self, name: str) -> bytes | str:
        return self._call('GET', quote(f'/{BUCKET}/{name}'))[2]

    def names(self, prefix: str = 'pawl/') -> list[str]:
        status, _, text = self._call('GET', f'/{BUCKET}?prefix={quote(prefix)}')
        assert status == 200
        return sorted(name.removeprefix(prefix) for name in re.findall('<Key>(.*?)<', str(text)))


class Imitation:
    """The few calls of a storage service that rclone makes, on a dictionary."""

    def __init__(self, identities: Identities) -> None:
        self.identities = identities
        self.objects: dict[str, bytes] = {}

    def names(self, prefix: str = 'pawl/') -> list[str]:
        return sorted(name.removeprefix(prefix) for name in self.objects if name.startswith(prefix))

    def _md5(self, name: str) -> str:
        return base64.b64encode(hashlib.md5(self.objects[name]).digest()).decode()

    def _is_admitted(self, request: Request) -> bool:
        return self.identities.is_valid(request.headers.get('Authorization', ''))


class Google(Imitation):
    def __init__(self, test: Any, identities: Identities) -> None:
        super().__init__(identities)
        self.url = f'http://{serve(test, self._answer)}/storage/v1/'
        self.variables = {'RCLONE_GCS_ENDPOINT': self.url}

    def _describe(self, name: str) -> dict[str, str]:
        return {'name': name, 'size': str(len(self.objects[name])), 'md5Hash': self._md5(name),
                'updated': timestamp(time.time()),
                'mediaLink': f'{self.url}b/{BUCKET}/o/{quote(name, "")}?alt=media'}

    def _answer(self, request: Request) -> Answer:
        name = request.path.partition(f'/b/{BUCKET}/o')[2].removeprefix('/')
        if not self._is_admitted(request):
            return 401, {}, ''
        if f'/b/{BUCKET}/' not in request.path:
            return 404, {}, json.dumps({'error': {'code': 404, 'message': 'No such bucket'}})
        if request.method == 'POST':
            head = f'Content-Type: {request.headers["Content-Type"]}\r\n\r\n'.encode()
            boundary = str(email.message_from_bytes(head).get_boundary()).encode()
            about, content = (part.partition(b'\r\n\r\n')[2].removesuffix(b'\r\n')
                              for part in request.body.split(b'--' + boundary)[1:3])
            name = json.loads(about)['name']
            self.objects[name] = content
        elif not name:
            prefix = request.query.get('prefix', '')
            return 200, {}, json.dumps({
                'items': [self._describe(prefix + each) for each in self.names(prefix)]})

        if name not in self.objects:
            return 404, {}, ''
        if request.method == 'DELETE':
            del self.objects[name]
            return 204, {}, ''
        is_media = request.query.get('alt') == 'media'
        return 200, {}, self.objects[name] if is_media else json.dumps(self._describe(name))


class Azure(Imitation):
    def __init__(self, test: Any, identities: Identities) -> None:
        super().__init__(identities)
        address = serve(test, self._answer, make_certificate(Path(test.path('azure.pem'))))
        self.variables = {'RCLONE_AZUREBLOB_ENDPOINT': f'https://{address}/account',
                          'SSL_CERT_FILE': test.path('azure.pem')}

    def _properties(self, name: str) -> dict[str, str]:
        return {'Content-Length': str(len(self.objects[name])), 'Content-MD5': self._md5(name),
                'Last-Modified': email.utils.formatdate(usegmt=True)}

    def _describe(self, name: str) -> str:
        properties = ''.join(f'<{key}>{value}</{key}>'
                             for key, value in self._properties(name).items())
        return f'<Blob><Name>{name}</Name><Properties>{properties}</Properties></Blob>'

    def _answer(self, request: Request) -> Answer:
        name = request.path.removeprefix(f'/account/{BUCKET}').removeprefix('/')
        if not self._is_admitted(request):
            return 403, {}, ''
        if not request.path.startswith(f'/account/{BUCKET}'):
            return 404, {'x-ms-error-code': 'ContainerNotFound'}, ''
        if not name:
            prefix = request.query.get('prefix', '')
            blobs = ''.join(self._describe(prefix + each) for each in self.names(prefix))
            return 200, {'Content-Type': 'application/xml'}, (
                f'<EnumerationResults><Blobs>{blobs}</Blobs><NextMarker/></EnumerationResults>')
        if request.method == 'PUT':
            self.objects[name] = request.body
            return 201, {}, ''

        if name not in self.objects:
            return 404, {'x-ms-error-code': 'BlobNotFound'}, ''
        if request.method == 'DELETE':
            del self.objects[name]
            return 202, {}, ''
        return 200, self._properties(name), self.objects[name]
