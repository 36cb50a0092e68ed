"""Each connector and `pawl run` charge at a bank that misbehaves and keeps its own books."""
import json
import os
from pathlib import Path

import pytest
from cluster import SUPPORT
from connector import Stub, http
from effects import faults
from effects.bank import Server, SmtpHandler
from effects.scenario import ORDER, Scenario
from gateway import use_gateway

CHARGE = Path(SUPPORT) / 'effects/charge.sh'


def start(test, *types, has_keys=True):
    test.use_node(worker_lease='1m')
    test.spawn('connector', test.words('connect', 'http', *types, '--allow', '127.0.0.1',
                                       '--concurrency', '8'))
    return Scenario(test, use_gateway(test), has_keys=has_keys)


@pytest.mark.shared
def case_http(test):
    scenario = start(test)
    scenario.audit(http('post', scenario.url('charge'), body={'amount': 5}), faults.HTTP)


@pytest.mark.shared
def case_openapi(test):
    scenario = start(test, 'openapi')
    operation = {'operationId': 'charge', 'parameters': [{'name': 'order', 'in': 'path'}]}
    document = {'openapi': '3.0.0', 'servers': [{'url': f'http://{scenario.bank.address}'}],
                'paths': {'/charge/{order}': {'patch': operation}}}
    stub = Stub({'/': lambda _: (200, {}, document)})
    test.defer(stub.close)
    arguments = {'document': {'endpoint': stub.at('/')}, 'operationId': 'charge',
                 'parameters': {'order': ORDER}}
    scenario.audit({'call': 'openapi', 'with': arguments}, faults.OPENAPI)


@pytest.mark.shared
def case_a_named_service_without_a_key(test):
    scenario = start(test, has_keys=False)
    scenario.is_unrepeatable = True
    bank = {'url': f'http://{scenario.bank.address}'}
    resources = test.write('resources.yaml', json.dumps({'api': {'bank': bank}}))
    test.spawn('api', test.words('connect', '--resources', resources))
    arguments = {'method': 'post', 'path': f'/charge/{ORDER}'}
    scenario.audit({'call': 'api.bank', 'with': arguments}, faults.COMMON)


@pytest.mark.shared
def case_mcp(test):
    scenario = start(test, 'mcp')
    arguments = {'method': 'tools/call', 'parameters': {'name': 'charge'},
                 'transport': {'http': {'endpoint': scenario.url('mcp')}}}
    scenario.audit({'call': 'mcp', 'with': arguments}, faults.MCP)


@pytest.mark.shared
def case_mail(test):
    scenario = start(test, has_keys=False)
    server = Server(SmtpHandler, scenario.accounts)
    test.defer(server.close)
    bank = {'url': f'smtp://{server.address}', 'from': 'shop@example.com', 'tls': False}
    resources = test.write('resources.yaml', json.dumps({'mail': {'bank': bank}}))
    test.spawn('mail', test.words('connect', '--resources', resources))
    arguments = {'to': f'{ORDER}@example.com', 'subject': 'Charge', 'text': '5'}
    scenario.audit({'call': 'mail.bank', 'with': arguments}, faults.MAIL)


@pytest.mark.shared
def case_script(test):
    test.environment['PATH'] = os.defpath  # a version manager's python3 starts slowly
    scenario = start(test, 'script')
    script = {'language': 'python', 'stdin': scenario.url('charge'),
              'code': f'import os; os.execlp("bash", "bash", {str(CHARGE)!r})'}
    scenario.audit({'run': {'script': script}}, faults.SCRIPT)


@pytest.mark.shared
def case_pawl_run(test):
    scenario = start(test)
    test.spawn('worker', test.words('run', '--type', 'charge', '--concurrency', '4', '--', CHARGE))
    scenario.audit({'call': 'charge', 'with': {'url': scenario.url('charge')}}, faults.PROGRAM)
