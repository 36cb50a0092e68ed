"""The table pawl_results, with a row that each SDK's `once` has committed.

The services are those of tests/sdk/transactions. Each run is paused after its deposit, and its
retry repeats that step under the same key.
"""

import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from cluster import Program
from databases import PASSWORD, Server, server_start
from gateway import use_gateway
from releases import JVM_QUICK_START, ROOT, WITH_INDEXED_ARCHIVES, Release
from stored.sample import NODE_FILES, Kind, Sample, each_sample, stored_node

FOLDER = 'tests/sdk/transactions'
LANGUAGES = ('python', 'typescript', 'go', 'java')
ENTRIES = 'create table entries (entry text, amount int);'
DEFINITION = '''
document: { dsl: '1.0.3', namespace: default, name: pay, version: '1.0.0' }
do:
  - attempt:
      try:
        - deposit: { call: deposit, with: { amount: 5, note: { b: é, a: [1.5, null] } } }
        - stop:
            if: $context.isFixed == null
            raise: { error: { type: runtime, status: 500 } }
      catch: { retry: { limit: { attempt: { count: 0 } } } }
      metadata: { pawl: { onFault: pause } }
'''


def _serve(test: Any, tree: Path, language: str, server: Server) -> Program:
    commands: dict[str, list[str | Path]] = {
        'python': [sys.executable, tree / FOLDER / 'bank.py'],
        'typescript': ['node', tree / FOLDER / 'bank.mjs'],
        'go': [tree / 'build/sdk/go-bank'],
        'java': ['java', *JVM_QUICK_START, '-jar', tree / FOLDER / 'java/target/bank.jar']}
    gateway = use_gateway(test)
    return test.spawn(language, commands[language], test.environment | {
        'PAWL_URL': gateway.url, 'PAWL_TOKEN': gateway.token, 'PAWL_NAMESPACE': 'default',
        'DATABASE': server.url(), 'GATES': test.directory, 'PYTHONPATH': f'{tree}/sdk/python/src',
        'NODE_PATH': f'{ROOT}/build/tools/transactions/node_modules',
        'SPRING_DATASOURCE_URL': f'jdbc:postgresql://127.0.0.1:{server.port}/shop',
        'SPRING_DATASOURCE_USERNAME': 'shop', 'SPRING_DATASOURCE_PASSWORD': PASSWORD})


def _build_services(tree: Path) -> None:
    subprocess.run(['go', 'build', '-buildvcs=false', '-tags', 'libsqlite3', '-o',
                    tree / 'build/sdk/go-bank'], cwd=tree / FOLDER / 'go', check=True)
    subprocess.run(['mvn', '--offline', '--quiet', '--file', 'tests/sdk/pom.xml', '--projects',
                    ':bank', '--also-make', '-Dmaven.test.skip', 'package'], cwd=tree, check=True)


def _record(test: Any, release: Release) -> Any:
    tree = release.build()
    _build_services(tree)
    guide = (tree / 'docs/guides/transactions.md').read_text()
    schema = re.findall(r'^create table pawl_results.*?;\n', guide, re.S | re.M)[0] + ENTRIES
    test.cluster(1).form()
    server = server_start(test, 'postgresql')
    server.script(schema)
    test.deploy(DEFINITION)

    receipts = {}
    for language in LANGUAGES:
        service = _serve(test, tree, language, server)
        assert test.pawl('wf', 'start', 'pay', '--id', language, '--wait').code == 8
        service.terminate()
        service.wait()
        [(receipts[language],)] = server.query('delete from entries returning entry')

    rows = server.query(
        'select step_key, digest, attempt, result, concat(created_at) from pawl_results')
    return {'schema': schema, 'rows': rows, 'receipts': receipts}


KINDS = (Kind('results', WITH_INDEXED_ARCHIVES, _record, NODE_FILES),)


@pytest.mark.shared
@pytest.mark.parametrize('language', LANGUAGES)
@each_sample(*KINDS)
def test_a_stored_result_is_returned_and_nothing_is_written(
        test: Any, sample: Sample, language: str) -> None:
    stored = sample.unpack(test)
    stored_node(test).start()
    server = server_start(test, 'postgresql')
    server.script(stored['schema'])
    for row in stored['rows']:
        server.query('insert into pawl_results values (%s, %s, %s, %s, %s)', *row)
    _serve(test, ROOT, language, server)

    test.pawl_ok('wf', 'set', language, '--variables', '{"isFixed": true}')
    test.pawl_ok('wf', 'retry', language)

    result = test.pawl_ok('-o', 'json', 'wf', 'result', language).json
    assert result == {'entry': stored['receipts'][language]}
    assert server.query('select entry from entries') == []
