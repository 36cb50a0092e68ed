"""The job of `scripts/bench production` on one Restate server."""

import argparse
import json
import shutil

import bench_restate
from figures import Figures
from production_job import HERE, Job


def describe_restate(options: argparse.Namespace) -> str:
    package = bench_restate.MODULES / '@restatedev' / 'restate-server' / 'package.json'
    version = json.loads(package.read_text())['version']
    return f'Restate {version}, one node, {options.partitions} partitions, no attributes'


def measure_restate(options: argparse.Namespace) -> Figures:
    # The scripts must be next to the modules that they import.
    for each in (HERE / 'job.mjs', HERE.parent / 'rivals' / 'restate' / 'production.mjs'):
        shutil.copy(each, bench_restate.INSTALLED)
    script = bench_restate.INSTALLED / 'production.mjs'

    with bench_restate.started(options.partitions) as restate:
        settings = {'port': restate.ingress_port, 'handlerPort': restate.handler_port}
        job = Job(script, restate.directory, options, settings, {'RESTATE_LOGGING': 'ERROR'})
        with job.worker() as worker:
            restate.register()
            return job.measure({'server': [restate.pid], 'worker': [worker]})
