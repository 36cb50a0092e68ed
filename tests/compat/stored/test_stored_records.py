"""The logins that connectors share, keyed schedules, and the late reports of workers."""

import urllib.parse
from typing import Any

import pytest
from answers import lost_values, with_standard_names
from contract import Api
from gateway import Gateway
from http_worker import Worker
from machines import Site
from releases import WITH_KEYED_SCHEDULES, Release
from scenario import ask
from stored.sample import NODE_FILES, Kind, Sample, each_sample, stored_node
from stub import Stub

HEAD = "document: { dsl: '1.0.3', namespace: shop, name: %s, version: '1.0.0' }\n"
LOGIN_PORT = 29000
LATE_RESULTS = {'charged': {'output': {'receipt': 7}},
                'failed': {'error': {'type': 'runtime', 'status': 500, 'effect': 'unknown'}}}
SCHEDULES = {'acme': "--cron '0 6 * * *' --time-zone Europe/Berlin --overlap skip",
             'zeta': '--every 36500d'}


def _call_with_login(test: Any, issued: str) -> list[str]:
    """Runs one step whose service replaces the refresh token, and returns the offered tokens."""
    def invoices(request: Any) -> Any:
        return 200 if request.headers['authorization'] == f'Bearer for-{issued}' else 401, {}, {}

    tokens = {'access_token': f'for-{issued}', 'refresh_token': issued, 'expires_in': 3600}
    service = Stub({'/token': lambda _: (200, {}, tokens), '/invoices': invoices}, port=LOGIN_PORT)
    test.defer(service.close)
    test.write('refresh', 'configured-token')
    login = {'tokenUrl': service.at('/token'), 'clientId': 'shop',
             'refreshToken': {'file': 'refresh'}}
    (machine,) = Site(test, namespaces={'shop': {'resources': {'api': {
        'books': {'url': service.at(''), 'oauth': login}}}}}).start()

    machine.deploy_plain('shop', 'bill', {'call': 'api.books',
                                    'with': {'method': 'get', 'path': '/invoices'}})
    machine.pawl('-n', 'shop', 'wf', 'start', 'bill', '--wait')
    machine.stop()
    return [dict(urllib.parse.parse_qsl(request.body))['refresh_token']
            for request in service.of('/token')]


def _record_login(test: Any, _: Release) -> str:
    assert _call_with_login(test, 'rotated-token') == ['configured-token']
    return 'rotated-token'


def _read_records(test: Any) -> Any:
    return {'schedules': ask(test, 'schedule ls')['schedules'],
            **{name: ask(test, f'wf show {name}')['unknownSteps'] for name in LATE_RESULTS}}


def _record_node(test: Any, _: Release) -> Any:
    test.cluster(1, worker_lease='10m').form()
    test.deploy(HEAD % 'report' + "do: [all: { set: '${ . }' }]")
    for key, options in SCHEDULES.items():
        ask(test, f"""schedule set report:{key} {options} -i '["{key}"]'""")
    ask(test, 'schedule pause report:acme')

    test.deploy(HEAD % 'pay' + 'do: [charge: { call: charge }]')
    worker = Worker(Api(Gateway(test).start()), 'charge')
    for name, result in LATE_RESULTS.items():
        ask(test, f'wf start pay --id {name}')
        step = worker.take()
        ask(test, f'wf terminate {name}')
        worker.report(step, **result)
    return _read_records(test)


KINDS = LOGIN, RECORDS = (Kind('login', WITH_KEYED_SCHEDULES, _record_login, ('n1',)),
                          Kind('records', WITH_KEYED_SCHEDULES, _record_node, NODE_FILES))


@each_sample(LOGIN)
def test_a_login_continues_with_its_rotated_token(test: Any, sample: Sample) -> None:
    if not test.is_isolated:
        pytest.skip('the login is bound to the recorded URL, whose port needs a network namespace')
    rotated = sample.unpack(test)
    assert _call_with_login(test, 'next-token') == [rotated]


@each_sample(RECORDS)
def test_keyed_schedules_and_late_reports_are_kept(test: Any, sample: Sample) -> None:
    stored = sample.unpack(test)
    stored = with_standard_names('schedule ls', stored)
    stored_node(test).start()

    # The sample's schedules are overdue, and the node may advance them before they are read.
    for schedule in stored['schedules']:
        schedule.pop('nextAt', None)
        schedule.pop('missed', None)
    assert lost_values(stored, _read_records(test)) == []

    for key in SCHEDULES:
        started = ask(test, f'schedule trigger report:{key}')['workflowId']
        assert ask(test, f'wf result {started}') == [key]

    def unsettled() -> set[str]:
        runs = ask(test, "wf ls '@unknownOutcomes = true'")['workflows']
        return {run['workflowId'] for run in runs}

    assert stored['charged'][0]['lateReport']['result'] == {'receipt': 7}
    assert stored['failed'][0]['lateReport']['outcome'] == 'failed'
    assert unsettled() == {'charged', 'failed'}
    ask(test, 'wf settle charged --effect done')
    assert unsettled() == {'failed'}
