"""Replays real scrapes through the shipped alert rules, and starts services that raise alerts."""
import datetime
import hashlib
import json
import re
import subprocess
import time
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from cluster import ROOT, Test, free_ports, listens, wait_until
from databases import Server, SqlService, server_start
from hooks import Hooks
from traces import get

PROMTOOL = Path(ROOT, 'build/tools/promtool')
RULES = Path(ROOT, 'packaging/prometheus/alerts.yaml')
WEBHOOKS = {'in': [{'path': '/paid', 'verify': {'scheme': 'token', 'secret': {'env': 'SECRET'}},
                    'maxBodySize': '1KiB',
                    'event': {'type': '${ .type }', 'requestId': '${ $delivery.id }'}}]}
Scrape = dict[str, float]


def parse(text: str, later_s: float = 0) -> Scrape:
    """Moves timestamps to promtool's clock, which starts at 0, as they would look after later_s."""
    shift_s = time.time() + later_s
    return {name: float(value) - (shift_s if '_timestamp_seconds' in name else 0)
            for name, value in re.findall(r'^(\w.*) (\S+)$', text, re.M)}


def scrape(address: str, later_s: float = 0) -> Scrape:
    return parse(get(address, '/metrics')[1], later_s)


def check_alert(test: Test, alert: str, before: Scrape, after: Scrape, **labels: str) -> None:
    """The alert must stay silent during 20 minutes of `before`, and then fire for `after`."""
    used = set(re.findall(r'pawl_\w+', RULES.read_text()))
    series = [{'series': name, 'values': f'{before.get(name, "_")}x21 {value}x20'}
              for name, value in after.items() if name.partition('{')[0] in used]
    fired = (f'count by ({", ".join(labels)}) '
             f'(max_over_time(ALERTS{{alertname="{alert}", alertstate="firing"}}[1h]))')
    pairs = ', '.join(f'{name}="{value}"' for name, value in labels.items())
    expected = [{'labels': f'{{{pairs}}}', 'value': 1}]
    path = test.write('replay.json', json.dumps({'rule_files': [str(RULES)], 'tests': [{
        'interval': '1m', 'input_series': series, 'promql_expr_test': [
            {'expr': fired, 'eval_time': '20m'},
            {'expr': fired, 'eval_time': '40m', 'exp_samples': expected}]}]}))
    subprocess.run([PROMTOOL, 'test', 'rules', path], check=True)


def certificate_options(test: Test, days_left: int) -> tuple[str, ...]:
    """Writes or replaces a certificate whose lifetime is 90 days."""
    key, pem = ec.generate_private_key(ec.SECP256R1()), serialization.Encoding.PEM
    name = x509.Name.from_rfc4514_string('CN=localhost')
    end = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days_left)
    builder = x509.CertificateBuilder(name, name, key.public_key(), 1)
    builder = builder.not_valid_before(end - datetime.timedelta(90)).not_valid_after(end)
    both = builder.sign(key, hashes.SHA256()).public_bytes(pem) + key.private_bytes(
        pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    path = str(Path(test.write('new.pem', both.decode())).replace(test.path('server.pem')))
    return '--tls-cert', path, '--tls-key', path


def hooks_start(test: Test, *options: str) -> Hooks:
    hooks = Hooks(test, test.write('hooks.yaml', json.dumps(WEBHOOKS)), *options,
                  '--read-timeout', '1h', '--timeout', '5m', environment={'SECRET': 'right'})
    hooks.start()
    return hooks


def outbox_start(test: Test) -> tuple[Server, SqlService]:
    """The rule of the topic `paid` starts a definition that does not exist."""
    server = server_start(test, 'postgresql')
    server.create_schema()
    rules = [{'topic': 'paid', 'start': {'definition': 'missing'}}]
    service = SqlService(test, {'shop': {'url': server.url(), 'outbox': rules}})
    service.start()
    return server, service


def serve_start(test: Test, has_files: bool = False) -> str:
    """Runs a separate cluster under `pawl serve`, and returns the address of its metrics."""
    ports = dict(zip(('client', 'peer', 'monitor', 'http', 'webhooks'), free_ports(5), strict=True))
    Path(test.path('served/backups')).mkdir(parents=True)
    settings = {'ports': ports, 'backup': {'every': '1d', 'keep': 1, 'to': 'backups'}}
    if has_files:
        Path(test.path('served/files/shop')).mkdir(parents=True)
        digest = hashlib.sha256(b'a file').hexdigest()[:16]  # or a backup finds the file corrupt
        test.write(f'served/files/shop/{24 * "a"}{digest}{24 * "a"}', 'a file')
        settings['files'] = {'directory': 'files'}
    path = test.write('served/pawl.yaml', json.dumps(settings))
    program = test.spawn('serve', test.words('serve', path))
    address = f'127.0.0.1:{ports["monitor"]}'
    wait_until('pawl serve to listen', lambda: listens(address) or not program.is_running())
    assert program.is_running(), program.log()
    return address


def scrape_when(address: str, series: str, least: float = 1) -> Scrape:
    """Returns the first scrape in which the series has reached the value."""
    def look() -> Scrape:
        found = scrape(address)
        return found if series in found and found[series] >= least else {}
    result: Scrape = wait_until(f'{series} to reach {least}', look)
    return result
