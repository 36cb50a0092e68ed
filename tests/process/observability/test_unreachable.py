"""A connector that cannot reach its resource leaves the steps to those that can."""
import json
import re
from typing import Any

import pytest

from alerts import scrape, scrape_when
from cluster import wait_until
from databases import SqlService, server_start
from stub import Stub


class Steps:
    def __init__(self, test: Any, step_type: str, arguments: Any) -> None:
        self.test, self.count = test, 0
        test.pawl_ok('def', 'deploy', '-', stdin=json.dumps({
            'document': {'dsl': '1.0.3', 'namespace': 'default', 'name': 'd', 'version': '1.0.0',
                         'metadata': {'pawl': {'defaults': 'standard'}}},
            'do': [{'only': {'call': step_type, 'with': arguments}}]}))

    def succeeds(self) -> bool:
        """Starts a run, and returns whether its first attempt succeeds."""
        self.count += 1
        self.test.pawl_ok('wf', 'start', 'd', '--id', self.count)
        [outcome, *_] = wait_until('the attempt', lambda: re.findall(
            '"step-(completed|failed)"',
            self.test.pawl_ok('-o', 'json', 'wf', 'history', self.count).out))
        self.test.pawl('wf', 'terminate', self.count)  # or it would be retried
        return bool(outcome == 'completed')


def connector(test: Any, resources: Any) -> tuple[Any, str]:
    name, address = f'connector-{len(test.programs)}', test.unused_address()
    path = test.write(f'{name}.yaml', json.dumps(resources))
    program = test.spawn(name, test.words('connect', '--resources', path, '--listen', address))
    wait_until('the connector', lambda: 'serving' in program.log())
    return program, address


def wait_workers(test: Any, count: int) -> None:
    wait_until(f'{count} workers', lambda: count == sum(
        bool(each['types']) for each in test.pawl_ok('-o', 'json', 'worker', 'ls').json['workers']))


def test_a_named_service(test: Any) -> None:
    test.cluster(1).form()
    steps = Steps(test, 'api.crm', {'method': 'get', 'path': '/ok'})
    closed = test.unused_address()
    program, cut_off = connector(test, {'api': {'crm': {'url': f'http://{closed}'}}})
    up = 'pawl_connect_resource_up{type="api.crm"}'
    assert not steps.succeeds() and scrape(cut_off)[up] == 0
    wait_until('the log line', lambda: 'api.crm is unreachable' in program.log())
    assert not steps.succeeds()  # no other connector can take it

    answers = {'/ok': lambda _: (200, {}, {})}
    test.defer((reached := Stub(answers)).close)
    connector(test, {'api': {'crm': {'url': reached.at('')}}})
    wait_workers(test, 2)
    assert all(steps.succeeds() for _ in range(6)) and len(reached.asked) == 6

    test.defer((repaired := Stub(answers, port=int(closed.split(':')[1]))).close)
    scrape_when(cut_off, up)
    assert not repaired.asked  # a probe sends nothing
    wait_until('the connector to take steps again', lambda: steps.succeeds() and repaired.asked)


def test_a_mail_server(test: Any) -> None:
    test.cluster(1).form()
    closed = test.unused_address()
    steps = Steps(test, 'mail.shop', {'to': 'ada@example.com', 'subject': 'a', 'text': 'b'})
    _, address = connector(test, {'mail': {'shop': {
        'url': f'smtp://{closed}', 'from': 'shop@example.com', 'tls': False}}})
    up = 'pawl_connect_resource_up{type="mail.shop"}'
    assert not steps.succeeds() and scrape(address)[up] == 0

    test.defer(Stub({}, port=int(closed.split(':')[1])).close)
    scrape_when(address, up)


@pytest.mark.slow
def test_a_database(test: Any) -> None:
    test.cluster(1).form()
    server = server_start(test, 'postgresql')
    server.create_schema()
    steps = Steps(test, 'sql.shop', {'statements': [{'sql': 'select 1'}]})
    connector(test, {'sql': {'shop': {'url': f'postgresql://shop@{test.unused_address()}/shop'}}})
    wait_workers(test, 1)
    assert not steps.succeeds()

    SqlService(test, {'shop': {'url': server.url()}}).start()
    wait_workers(test, 2)
    assert all(steps.succeeds() for _ in range(6))
