"""Measure a large file through a gateway, against curl and a server that only copies it.

Also measure the CPU time of the search that precedes a deletion: for each of many small runs, and
for many runs that share a large value, as a ratio to one such run."""

import argparse
import http.server
import json
import os
import shutil
import statistics
import threading
import time
from pathlib import Path

from figures import Figures, report
from harness import (
    NAMESPACE,
    PAWL,
    BenchError,
    GatewayCluster,
    build,
    gateway_cluster,
    precise_cpu_seconds,
    require,
    run,
    status_number,
    work_directory,
)
from options import add_json, add_number

MIB = 1 << 20
SMALL_RUNS, SHARING_RUNS, SHARED_BYTES = 2000, 20, 4 * MIB
REPORT = """\
medians of {runs} transfers of {mib} MiB with curl
  upload    {upload_mib_per_s:.0f} MiB/s, {upload_ratio:.2f} of the plain server's speed
  download  {download_mib_per_s:.0f} MiB/s, {download_ratio:.2f} of the plain server's speed
  the gateway's peak memory grew by {added_memory_mb:.1f} MB
the search before a deletion, in CPU time of the node and the gateway
  {search_us_per_run:.0f} us for each small run
  {shared_ratio:.2f} times as much for {sharing_runs} runs that share a large value as for one"""


def plain_server(path: Path) -> http.server.HTTPServer:
    """Stores a body durably in `path`, and returns it."""

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = 'HTTP/1.1'

        def do_POST(self) -> None:
            left = int(self.headers['Content-Length'])
            with path.open('wb') as file:
                while left > 0 and (chunk := self.rfile.read(min(left, MIB))):
                    left -= file.write(chunk)
                os.fsync(file.fileno())
            self.begin(0)

        def do_GET(self) -> None:
            self.begin(path.stat().st_size)
            with path.open('rb') as file:
                shutil.copyfileobj(file, self.wfile, MIB)

        def begin(self, length: int) -> None:
            self.send_response(200)
            self.send_header('Content-Length', str(length))
            self.end_headers()

        def log_message(self, *_arguments: object) -> None:
            pass

    server = http.server.HTTPServer(('127.0.0.1', 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server


def curl(*words: object) -> tuple[float, str]:
    """Returns the seconds that a transfer takes, and its output."""
    began = time.perf_counter()
    output = run('curl', '--silent', '--show-error', '--fail', '--noproxy', '*', *words)
    return time.perf_counter() - began, output


def deletion_seconds(setup: GatewayCluster) -> float:
    """Returns the CPU time in which an unused file is deleted."""
    url = f'{setup.environment["PAWL_URL"]}/v1/namespaces/{NAMESPACE}/files'
    token = ('--oauth2-bearer', setup.environment['PAWL_TOKEN'])
    reference = json.loads(curl(*token, '--data', os.urandom(8).hex(), url)[1])
    pids = (*setup.node_pids, setup.gateway_pid)

    before = sum(map(precise_cpu_seconds, pids))
    curl(*token, '--request', 'DELETE', f'{url}/{reference["$file"].partition("/")[2]}')
    return sum(map(precise_cpu_seconds, pids)) - before


def measure_searches() -> Figures:
    start = (PAWL, 'wf', 'start', 'empty', '-n', NAMESPACE)
    with gateway_cluster(1) as setup:
        setup.run(*start, '--from', '-', stdin='\n'.join(map(str, range(SMALL_RUNS))))
        small = deletion_seconds(setup)

    shared, seconds = json.dumps({'scan': os.urandom(SHARED_BYTES // 2).hex()}), []
    with gateway_cluster(1) as setup:
        for count in (1, SHARING_RUNS - 1):
            for _ in range(count):
                setup.run(*start, '-i', '-', stdin=shared)
            seconds.append(deletion_seconds(setup))
    return {'search_us_per_run': small * 1e6 / SMALL_RUNS, 'sharing_runs': SHARING_RUNS,
            'shared_ratio': seconds[1] / seconds[0]}


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'mib', 100, 'size of the file in MiB')
    add_number(parser, 'runs', 5, 'transfers of each kind')
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    require('curl', 'install curl')
    build('pawld', 'pawl_command', 'pawl_gateway_program')
    with work_directory() as directory:
        source, copy = directory / 'source', directory / 'copy'
        source.write_bytes(os.urandom(options.mib * MIB))
        os.environ['PAWL_FILES'] = json.dumps({'directory': str(directory),
                                               'maxFileBytes': options.mib * MIB})
        plain = f'http://127.0.0.1:{plain_server(directory / "plain").server_port}/file'
        upload = ('--request', 'POST', '--upload-file', source)
        times = []

        with gateway_cluster(1) as setup:
            url = f'{setup.environment["PAWL_URL"]}/v1/namespaces/{NAMESPACE}/files'
            token = ('--oauth2-bearer', setup.environment['PAWL_TOKEN'])
            before_kb = status_number(setup.gateway_pid, 'VmHWM')
            for _ in range(options.runs):
                plain_up, plain_down = curl(*upload, plain)[0], curl('--output', copy, plain)[0]
                up, reference = curl(*token, *upload, url)
                file_id = json.loads(reference)['$file'].partition('/')[2]
                down = curl(*token, '--output', copy, f'{url}/{file_id}')[0]
                times.append((up, down, plain_up, plain_down))
            added_kb = status_number(setup.gateway_pid, 'VmHWM') - before_kb
        if copy.read_bytes() != source.read_bytes():
            raise BenchError('the download differs from the upload')
        searches = measure_searches()

    up, down, plain_up, plain_down = map(statistics.median, zip(*times, strict=True))
    figures: Figures = {
        'runs': options.runs, 'mib': options.mib, 'added_memory_mb': added_kb / 1000,
        'upload_mib_per_s': options.mib / up, 'upload_ratio': plain_up / up,
        'download_mib_per_s': options.mib / down, 'download_ratio': plain_down / down, **searches}
    report(options, {name: round(value, 2) for name, value in figures.items()}, REPORT)
