"""The job of `scripts/bench production` on one Restate node, or on three."""

import argparse
import json
import shutil

import bench_restate
from figures import Figures
from production_job import HERE, Job

NODE_COUNTS = {'restate': 1, 'restate-cluster': 3}

# These save CPU time, and do not weaken durability.
SETTINGS = {
    'RESTATE_LOG_FILTER': 'warn',
    'RESTATE_NETWORKING__DISABLE_COMPRESSION': 'true',
    'RESTATE_ROCKSDB_DISABLE_STATISTICS': 'true',
    'RESTATE_ROCKSDB_DISABLE_WAL_COMPRESSION': 'true',
    'RESTATE_ROCKSDB_PERF_LEVEL': 'disable',
    'RESTATE_WORKER__MAX_COMMAND_BATCH_SIZE': '256',
}


def partitions(options: argparse.Namespace, system: str) -> int:
    return int(options.partitions if NODE_COUNTS[system] == 1 else options.cluster_partitions)


def describe_restate(options: argparse.Namespace, system: str) -> str:
    package = bench_restate.MODULES / '@restatedev' / 'restate-server' / 'package.json'
    version = json.loads(package.read_text())['version']
    return f'version {version}, partitions: {partitions(options, system)}, no attributes'


def measure_restate(options: argparse.Namespace, system: str, **more: object) -> Figures:
    # The scripts must be next to the modules that they import.
    for each in (HERE / 'job.mjs', HERE.parent / 'rivals' / 'restate' / 'production.mjs'):
        shutil.copy(each, bench_restate.INSTALLED)
    script = bench_restate.INSTALLED / 'production.mjs'

    node_count = NODE_COUNTS[system]
    with bench_restate.started(partitions(options, system), node_count, **SETTINGS) as restate:
        settings = {'ports': restate.ingress_ports, 'handlerPort': restate.handler_port, **more}
        job = Job(script, restate.directory, options, settings, {'RESTATE_LOGGING': 'ERROR'})
        with job.worker() as worker:
            restate.register()
            restate.await_service(job.namespaces[0])
            return job.measure({'server': restate.pids, 'worker': [worker]})
