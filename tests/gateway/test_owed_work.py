"""The CLI and the HTTP API name, discard and keep the work that a run owes."""
from typing import Any

import pytest
from cluster import wait_until
from gateway import use_gateway

ACCOUNT = """
document: {dsl: 1.0.3, namespace: default, name: account, version: 1.0.0}
use: {functions: {reserve: {set: {seat: 1}}}}
do:
- reserve: {call: reserve, metadata: {pawl: {compensate: {call: release}}}}
- rest: {wait: P1D}
- fail: {raise: {error: {type: runtime, status: 500}}}
- deposit: {listen: {to: {one: {with: {type: deposited}, correlate: {}}}}}
- answer: {call: pawl.reply}
"""


def base(test: Any) -> str:
    return f'/v1/namespaces/{test.namespace}'


def check_replacements(test: Any, gateway: Any) -> None:
    def fail() -> str:
        return str(gateway.post(f'{base(test)}/workflows/a/skip', {}).json['run'])

    signal = 'wf', 'signal', 'a', 'deposited', '--start', 'account'
    assert test.pawl_ok(*signal).err == ''
    assert fail() in test.pawl_ok(*signal).err
    assert fail() in test.pawl_ok('wf', 'start', 'account', '--id', 'a', '--on-reuse', 'allow').err
    fail()
    why = test.pawl_ok('wf', 'why', 'a')
    assert 'holds 2 unconsumed signals' in why.out
    assert 'limit is fixed' not in why.out + why.err
    assert ('2 unconsumed signals are discarded\n1 pending compensation is discarded'
            in test.pawl_ok('wf', 'delete', 'a', '--dry-run').out)


def check_skipped_request(test: Any, gateway: Any) -> None:
    test.pawl_ok('wf', 'start', 'account', '--id', 'b')
    waiter = test.spawn('waiter', test.words('wf', 'signal', 'b', 'asked', '--reply'))
    skip = 'wf', 'skip', 'b', '--signals', 'asked'
    wait_until('the signal',
               lambda: 'pendingEvents' in gateway.get(f'{base(test)}/workflows/b').json)
    assert 'takes no task' in test.pawl(*skip, '--task', 'rest').err
    assert test.pawl('wf', 'skip', 'b', '--signals', '').code != 0
    skipped = gateway.post(f'{base(test)}/workflows/b/skip', {'signals': 'asked'}).json
    assert (skipped['status'], skipped['discardedSignals']) == ('running', 1)
    assert waiter.wait() != 0
    assert 'an operator has discarded it' in waiter.log()
    # The signals behind the first 256 can have 64 types.
    for name in (*256 * ['asked'], *(f'other-{n}' for n in range(64))):
        gateway.post(f'{base(test)}/workflows/b/signals', {'type': name})
    assert 'pawl wf skip ID --signals TYPE' in test.pawl('wf', 'signal', 'b', 'deposited').err
    assert test.pawl_ok(*skip).out == 'b is running\n256 unconsumed signals are discarded\n'


def check_rules(test: Any, gateway: Any) -> None:
    for period, milliseconds in (('2d', 172_800_000), ('forever', None)):
        rule = {'keepMs': 10_000, 'keepFailedMs': milliseconds}
        gateway.put(f'{base(test)}/retention', rule)
        assert f'10s {period}' in ' '.join(test.pawl_ok('retention', 'ls').out.split())
        assert f'1d {period}' in ' '.join(test.pawl_ok('retention', 'set', '1d').out.split())
        test.pawl_ok('retention', 'set', '10s', '--failed', period)
        rules = gateway.get(f'{base(test)}/retention').json['rules']
        assert rules == [{'definition': None, **rule}]


@pytest.mark.shared
def test_owed_work_is_visible_in_every_interface(test: Any) -> None:
    test.use_node()
    gateway = use_gateway(test)
    test.deploy(ACCOUNT)
    check_replacements(test, gateway)
    check_skipped_request(test, gateway)
    check_rules(test, gateway)
