"""Tools that know only the OpenAPI document work against the gateway."""
import json
import pathlib
import subprocess

import pytest

from cluster import ORDER, ROOT, SUPPORT
from contract import Api
from gateway import Gateway
from shop import Shop
from stats import Stats

SCHEMATHESIS = pathlib.Path(ROOT, 'build/tools/schemathesis/bin/schemathesis')
CHECKS = ('not_a_server_error,status_code_conformance,content_type_conformance,'
          'response_headers_conformance,response_schema_conformance')


def open_shop(test):
    Shop(test, test.cluster(1).form(), open_max=1, delay_ms=0).open()
    gateway = Gateway(test, *Stats(test).start().gateway_options).start()
    return gateway, pathlib.Path(ORDER, 'orders.jsonl').read_text().splitlines()[0]


def run_schemathesis(test, *options):
    gateway, order = open_shop(test)
    api = Api(gateway)
    api.start('order', 'order-17', json.loads(order))
    api.deploy(pathlib.Path(SUPPORT, 'mended.yaml').read_text())
    hooks = pathlib.Path(__file__).with_name('schemathesis_hooks.py')
    environment = {**test.environment, 'PAWL_URL': gateway.url, 'PAWL_TOKEN': gateway.token,
                   'SCHEMATHESIS_HOOKS': str(hooks)}

    def run(*selection):
        result = subprocess.run(
            [SCHEMATHESIS, 'run', f'{gateway.url}/v1/openapi.json', '--checks', CHECKS, '--header',
             f'Authorization: Bearer {gateway.token}', '--generation-with-security-parameters',
             'false', '--suppress-health-check', 'all',
             '--request-timeout', '120', '--max-redirects', '0', '--no-color', *options,
             *selection], cwd=test.directory, env=environment, capture_output=True, text=True,
            check=False)
        print(result.stdout)
        assert result.returncode == 0, result.stderr

    # Revocations come last, because they can hit the token of the test.
    run('--exclude-operation-id-regex', '^revoke')
    api.whoami()
    run('--include-operation-id-regex', '^revoke')
    assert gateway.is_running() and 'unknown field' not in gateway.log()


@pytest.mark.slow
def test_schemathesis_briefly(test):
    run_schemathesis(test, '--phases', 'examples,fuzzing', '--max-examples', '1',
                     '--generation-deterministic')


@pytest.mark.integration
@pytest.mark.timeout(3600)
def test_schemathesis_thoroughly(test):
    run_schemathesis(test, '--phases', 'examples,coverage,fuzzing', '--max-examples', '25',
                     '--seed', str(test.seed))


@pytest.mark.integration
@pytest.mark.timeout(1800)
def test_a_generated_java_client_runs_an_order(test):
    gateway, order = open_shop(test)
    document = test.write('openapi.json', gateway.get('/v1/openapi.json').body.decode())
    environment = {**test.environment, 'PAWL_URL': gateway.url, 'PAWL_TOKEN': gateway.token,
                   'DEFINITION': f'{ORDER}/order.yaml', 'ORDER': order}
    result = subprocess.run(
        ['mvn', '--quiet', '--batch-mode', '--file', pathlib.Path(__file__).with_name('java'),
         f'-Ddocument={document}', f'-Doutput={test.path("java")}', 'compile', 'exec:java'],
        env=environment, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stdout + result.stderr
    assert ('deployed order\noutput shipped\nstatus completed\nlast workflow-completed\n'
            'found java/order 1\npublished payment-1\nmissing 404\n') in result.stdout
