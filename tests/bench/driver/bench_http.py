"""Measure the gateway against libpawl: throughput, latency, and the cost of waiting requests."""

import argparse
import statistics
import time
from contextlib import AbstractContextManager

from figures import Figures, report
from gateway_load import measure_load, measure_native, warm_up
from harness import (
    HTTP_LOAD,
    NAMESPACE,
    PAWL,
    BenchError,
    GatewayCluster,
    background,
    build,
    cpu_seconds,
    gateway_cluster,
    status_number,
)
from options import add_json, add_shared
from served import served_cluster

LATENCY_REQUESTS = 300
PARKED_REQUESTS = 5000
POLLING_WORKERS = 1000
IDLE_SECONDS = 10  # two periods of the workers' polls
PARKING_DEADLINE_SECONDS = 40


def measure_http(
    options: argparse.Namespace, cluster: AbstractContextManager[GatewayCluster]
) -> Figures:
    with cluster as setup:
        warm_up(setup, options)
        load = (options.concurrency, options.workers, options.seconds, options.payload)
        return measure_load(setup, [HTTP_LOAD, 'steps', *load], options.payload)


def measure_steps(options: argparse.Namespace) -> Figures:
    native = measure_native(options)
    http = measure_http(options, gateway_cluster())
    return http | {f'native_{name}': value for name, value in native.items()}


def measure_served(options: argparse.Namespace) -> Figures:
    separate = measure_http(options, gateway_cluster())['steps_per_s']
    figures: Figures = {'steps_per_s': separate}
    for name, has_statistics in (('serve', False), ('serve_stats', True)):
        rate = measure_http(options, served_cluster(has_statistics=has_statistics))['steps_per_s']
        figures |= {f'{name}_steps_per_s': rate, f'{name}_ratio': rate / separate}
    return figures


def is_parked(setup: GatewayCluster) -> bool:
    pawl = (PAWL, '-n', NAMESPACE, '-o', 'json')
    started = setup.run_json(*pawl, 'wf', 'count', 'definition = blocked')['count']
    workers = setup.run_json(*pawl, 'worker', 'ls')['workers']
    return bool(started == PARKED_REQUESTS and len(workers) == POLLING_WORKERS)


def measure_parked(setup: GatewayCluster) -> Figures:
    words: list[object] = [HTTP_LOAD, 'park', PARKED_REQUESTS, POLLING_WORKERS]
    with background(words, setup.environment) as load:
        deadline = time.monotonic() + PARKING_DEADLINE_SECONDS
        while not is_parked(setup):
            if load.poll() is not None or time.monotonic() > deadline:
                raise BenchError('the requests could not be parked')
            time.sleep(0.2)
        time.sleep(1)  # the last starts become waits
        before = cpu_seconds(setup.gateway_pid)
        time.sleep(IDLE_SECONDS)
        if load.poll() is not None:
            raise BenchError('the requests did not stay parked')
        return {
            'parked_requests': PARKED_REQUESTS,
            'polling_workers': POLLING_WORKERS,
            'parked_memory_mb': status_number(setup.gateway_pid, 'VmRSS') * 1024 / 1e6,
            'parked_threads': status_number(setup.gateway_pid, 'Threads'),
            'parked_cpu_percent': (cpu_seconds(setup.gateway_pid) - before) * 100 / IDLE_SECONDS,
        }


REPORT = """\
{concurrency} open workflows (medians of {runs} runs)
  HTTP    {steps_per_s:.0f} steps/s; workflow p50 {p50_ms:.1f} ms, p99 {p99_ms:.1f} ms
    CPU us/step: servers {servers_cpu_us_per_step:.1f}, gateway {gateway_cpu_us_per_step:.1f}, \
load and worker {client_cpu_us_per_step:.1f}
  native  {native_steps_per_s:.0f} steps/s on the nodes of the last release
    CPU us/step: servers {native_servers_cpu_us_per_step:.1f}, \
load and worker {native_client_cpu_us_per_step:.1f}
one request on an idle cluster, median
  start   {start_ms:.2f} ms; libpawl {native_start_ms:.2f} ms
  show    {show_ms:.2f} ms; libpawl {native_show_ms:.2f} ms
{parked_requests} parked requests and {polling_workers} polling workers
  gateway {parked_memory_mb:.0f} MB, {parked_threads} threads, \
{parked_cpu_percent:.2f} % of a core"""
SERVE_REPORT = """\
{concurrency} open workflows (medians of {runs} runs)
  separate programs             {steps_per_s:.0f} steps/s
  pawl serve                    {serve_steps_per_s:.0f} steps/s, ratio {serve_ratio:.2f}
  with three statistics readers {serve_stats_steps_per_s:.0f} steps/s, \
ratio {serve_stats_ratio:.2f}"""


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, concurrency=256, workers=1, seconds=4, payload=200, runs=3)
    parser.add_argument(
        '--serve', action='store_true', help='compare pawl serve with separate programs instead'
    )
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('programs', 'steps', 'http_load', 'documents')
    measure, text = (measure_served, SERVE_REPORT) if options.serve else (measure_steps, REPORT)
    runs = [measure(options) for _ in range(options.runs)]
    figures: Figures = {'concurrency': options.concurrency, 'runs': options.runs}
    figures |= {name: statistics.median(run[name] for run in runs) for name in runs[0]}
    if not options.serve:
        with gateway_cluster() as setup:
            figures |= setup.run_json(HTTP_LOAD, 'latency', LATENCY_REQUESTS)
            figures |= measure_parked(setup)
    report(options, {name: round(value, 3) for name, value in figures.items()}, text)
