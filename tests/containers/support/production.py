"""The site of docs/operating/production.md: three machines, a balancer, and the servers around."""
import csv
import http.server
import json
import re
import shutil
import ssl
import threading
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any

import web
from booted import Booted
from cluster import DEADLINE_S, ROOT, Failed, Test, listens, wait_until
from databases import PostgreSQL
from images import run, tool
from machine import ADDRESS, Machine
from mail_server import MailServer

BALANCER = '10.88.0.200'
SECRET = 'a-secret-of-the-test'
# The mail server listens on loopback.
MORE_PROXIES = """
defaults
    timeout connect 60s
    timeout client 60s
    timeout server 60s
listen mail
    bind mail.example:465
    server mail {mail}
listen state
    mode http
    bind 127.0.0.1:8404
    stats uri /
"""


def blocks(language: str, page: str = 'operating/production.md') -> list[str]:
    return re.findall(rf'```{language}\n(.*?)```', Path(ROOT, 'docs', page).read_text(), re.DOTALL)


class Person:
    """A browser without scripts. Each request has its own connection to the balancer."""

    def __init__(self, tls: ssl.SSLContext, name: str) -> None:
        self.name = name
        self.opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls),
            urllib.request.HTTPCookieProcessor())
        self.page, _ = self._open('https://pawl.example/v1/sso/login')

    def _open(self, url: str, body: bytes | None = None, **headers: str) -> tuple[str, bytes]:
        try:
            with self.opener.open(urllib.request.Request(url, body, headers),
                                  timeout=DEADLINE_S) as response:
                return response.url, response.read()
        except urllib.error.HTTPError as error:
            raise Failed(f'{error.url}: {error.code} {error.read()[:500]!r}') from None
        except OSError as error:
            raise Failed(f'{url}: {error!r}') from None

    def finish_login(self) -> None:
        for prompt in ('login', 'consent'):
            form = urllib.parse.urlencode({'prompt': prompt, 'login': self.name, 'password': 'x'})
            self.page, _ = self._open(self.page, form.encode())
        assert self.call('whoami')['name'] == f'sso:{self.name}'

    def call(self, path: str, value: object = None) -> Any:
        body = None if value is None else json.dumps(value).encode()
        headers = {'Origin': 'https://pawl.example', 'Content-Type': 'application/json'}
        return json.loads(self._open(f'https://pawl.example/v1/{path}', body, **headers)[1])


class Site:
    """The machines have booted, with the packages in /root. The first also has the folder site."""

    def __init__(self, test: Test, network: Machine, base: Path, packages: list[Path]) -> None:
        self.test, self.network = test, network
        self.machines = [Booted(test, network.add_host(f'n{i}'), base) for i in (1, 2, 3)]
        run('ip', 'address', 'add', f'{BALANCER}/32', 'dev', 'lo')
        names = {'pawl.example': BALANCER, 'login.example': ADDRESS, 'mail.example': ADDRESS}
        network.set_names([*names.items(),
                           *((f'{one.name}.example', one.host.address) for one in self.machines)])
        self.folder = self.machines[0].root / 'root/site'
        self.folder.mkdir()
        certificate = self.folder / 'cert.pem'
        run('openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256',
            '-nodes', '-subj', '/CN=site', '-keyout', self.folder / 'key.pem', '-out', certificate,
            '-addext', f'subjectAltName=DNS:{",DNS:".join(names)}')
        self.tls = ssl.create_default_context(cafile=certificate)
        self._start_database()
        for name, text in {'pawl.yaml': blocks('yaml')[0], 'client-secret': SECRET,
                           'webhook-secret': SECRET,
                           'database-url': self.database.url().replace('127.0.0.1', ADDRESS),
                           }.items():
            (self.folder / name).write_text(text)
        for machine in self.machines:
            for package in packages:
                shutil.copy(package, machine.root / 'root')
            with (machine.root / 'etc/ssl/certs/ca-certificates.crt').open('a') as trusted:
                trusted.write(certificate.read_text())
            machine.boot()
        self._start_servers()
        self._start_collector()

    def _start_database(self) -> None:
        self.database = PostgreSQL(self.test, '--listen_addresses=0.0.0.0')
        with (self.database.data / 'pg_hba.conf').open('a') as rules:
            rules.write('host all all 10.88.0.0/24 scram-sha-256\n')
        self.database.administer('select pg_reload_conf()')

    def _start_servers(self) -> None:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.folder / 'cert.pem', self.folder / 'key.pem')
        self.mail = MailServer()
        self.test.defer(self.mail.close)
        mail = self.mail.listen('smtps', context).removeprefix('smtps://')
        settings = blocks('haproxy')[0] + MORE_PROXIES.format(mail=mail)
        self.test.spawn('haproxy', [tool('haproxy'), '-db', '-n', 500, '-f',
                                    self.test.write('haproxy.cfg', settings)])
        self.test.spawn('provider', ['node', Path(__file__).with_name('provider.mjs'), ADDRESS,
                                     self.folder])
        wait_until('the servers', lambda: listens(f'{ADDRESS}:443') and listens('127.0.0.1:8404'))

    def _start_collector(self) -> None:
        self.spans: list[bytes] = []
        spans = self.spans

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                spans.append(self.rfile.read(int(self.headers['Content-Length'])))
                self.send_response_only(200)
                self.end_headers()

        server = http.server.ThreadingHTTPServer((ADDRESS, 4318), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.test.defer(server.server_close)
        self.test.defer(server.shutdown)

    def execute(self, *commands: str) -> None:
        """Runs lines of the page."""
        for command in commands:
            for machine in self.machines if '# on each' in command else self.machines[:1]:
                machine.run(command)

    def running(self) -> list[Booted]:
        return [machine for machine in self.machines if machine.process is not None]

    def status(self) -> Any:
        # A cluster that has yet to change over to pawl serve selects no names.
        return json.loads(self.running()[0].run('pawl cluster status -o json'))

    def parts(self, machine: Booted) -> dict[str, Any]:
        return {part['name']: part
                for part in web.request(f'http://{machine.host.address}:4779/parts').json}

    def wait_ready(self) -> None:
        """Waits for the parts of the running machines, and until the balancer uses just those."""
        def look() -> bool:
            for machine in self.running():
                web.request(f'http://{machine.host.address}:4779/readyz')
            rows = csv.DictReader(web.request('http://127.0.0.1:8404/;csv').text.splitlines())
            used = [row['svname'] for row in rows
                    if re.fullmatch(r'n\d', row['svname']) and row['status'].startswith('UP')]
            return used == 2 * [machine.name for machine in self.running()]
        wait_until('the parts and the balancer', look, 120, 0.5)

    def wait_healthy(self) -> None:
        def look() -> bool:
            status = self.status()
            if status.get('problems') != [] or status['failureTolerance'] != 1:
                raise Failed(str(status))
            return True
        wait_until('a healthy cluster', look, 120, 0.5)

    def lose(self, machine: Booted) -> None:
        """As in a power cut, no peer learns that a connection has ended."""
        self.network.set_rules('lost', 'chain cut { type filter hook prerouting priority 0\n'
                                       f'ip saddr {machine.host.address} drop\n}}')
        machine.kill()

    def bring_back(self, machine: Booted) -> None:
        self.network.set_rules('lost', '')
        machine.boot()
        self.wait_ready()
        self.wait_healthy()
