"""SeaweedFS as an S3 server, with HTTPS under a private CA. Start it inside a Machine."""
import json
import os
import pathlib

from cluster import Test, listens, wait_until
from images import run, tool
from machine import ADDRESS

BUCKET = 'backups/production cluster'
ENDPOINT = f'https://{ADDRESS}:8333'
USERS = {'writer': ['Admin'], 'reader': ['Read', 'List']}


class S3:
    def __init__(self, test: Test) -> None:
        self.certificate, key = test.path('s3.crt'), test.path('s3.key')
        run('openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=private',
            '-out', self.certificate, '-keyout', key, '-addext', f'subjectAltName=IP:{ADDRESS}')
        self.certificate_and_key = test.write(
            's3.pem', ''.join(pathlib.Path(path).read_text() for path in (self.certificate, key)))
        self.variables = {'BUCKET': BUCKET, 'ENDPOINT': ENDPOINT, 'AWS_ACCESS_KEY_ID': 'writer',
                          'AWS_SECRET_ACCESS_KEY': 'secret'}
        users = test.write('s3.json', json.dumps({'identities': [
            {'name': name, 'credentials': [{'accessKey': name, 'secretKey': 'secret'}],
             'actions': actions} for name, actions in USERS.items()]}))
        os.mkdir(test.path('s3'))
        test.spawn('seaweedfs', [
            tool('weed'), '-logtostderr', 'server', f'-dir={test.path("s3")}', f'-ip={ADDRESS}',
            '-master.telemetry=false', '-master.volumeSizeLimitMB=64', '-volume.max=32',
            f'-filer.localSocket={test.path("filer.sock")}', '-s3', f'-s3.config={users}',
            f'-s3.localSocket={test.path("s3.sock")}', f'-s3.cert.file={self.certificate}',
            f'-s3.key.file={key}'], {'HOME': test.directory})
        wait_until('SeaweedFS', lambda: listens(f'{ADDRESS}:8333'), 300)
        self._rclone('mkdir')

    def _rclone(self, verb: str) -> str:
        return run(tool('rclone'), verb, f':s3:{BUCKET}', '--config=/dev/null',
                   '--s3-provider=Other', f'--s3-endpoint={ENDPOINT}', '--s3-access-key-id=writer',
                   '--s3-secret-access-key=secret', f'--ca-cert={self.certificate}', env={})

    def names(self) -> list[str]:
        return sorted(self._rclone('lsf').splitlines())
