"""Maintenance through the node's socket. The bank's own books show whether a call was cut off."""
import os
import re
import threading
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from cluster import ROOT, wait_until
from machines import Machine, Site
from stub import Stub

SLOTS = 1  # of each connector
CONFLICT = 4


class Bank:
    """Holds each payout until the test releases it."""

    def __init__(self, test: Any) -> None:
        self.gates: dict[str, threading.Event] = defaultdict(threading.Event)
        self.received: list[str] = []
        self.stub = Stub({'/pay': lambda request: self.pay(request.headers['x-payout'])})
        test.defer(self.stub.close)
        test.defer(self.release)

    def pay(self, name: str) -> tuple[int, dict[str, str], dict[str, str]]:
        self.received.append(name)
        self.gates[name].wait()
        return 200, {}, {'paid': name}

    def order(self, machine: Machine, count: int) -> None:
        for _ in range(count):
            name = f'payout-{len(self.gates)}'
            self.gates[name].clear()
            machine.pawl('-n', 'shop', 'wf', 'start', 'pay', '--id', name, '-i', f'"{name}"')

    def wait_received(self) -> None:
        wait_until('the calls', lambda: len(self.received) >= len(self.gates))

    def release(self) -> None:
        for gate in self.gates.values():
            gate.set()

    def check_books(self, machine: Machine) -> None:
        """Each payout arrived once, and its workflow got the bank's answer."""
        self.release()
        for name in self.gates:
            assert machine.result('shop', name) == {'paid': name}
        assert sorted(self.received) == sorted(self.gates)


def open_site(test: Any, count: int, **settings: Any) -> tuple[Bank, list[Machine]]:
    bank = Bank(test)
    shop = {'connect': {'allow': ['127.0.0.1'], 'concurrency': SLOTS}}
    machines = Site(test, count, namespaces={'shop': shop}, **settings).start()
    machines[0].deploy('shop', 'pay', {
        'call': 'http', 'metadata': {'pawl': {'atMostOnce': True}},
        'with': {'method': 'post', 'endpoint': bank.stub.at('/pay'),
                 'headers': {'x-payout': '${ . }'}}})
    wait_until('a healthy cluster', lambda: not status(machines[0])['problems'])
    return bank, machines


def status(machine: Machine) -> Any:
    return machine.pawl('cluster', 'status')


def attempt(machine: Machine, *words: str) -> Any:
    return machine.test.pawl('--connection', machine.data / 'pawl.sock', *words)


def begin_waiting(machine: Machine, *words: str) -> Any:
    test = machine.test
    command = test.spawn(f'maintain-{len(test.programs)}',
                         test.words('--connection', machine.data / 'pawl.sock', *words))
    wait_until('the command to wait', lambda: 'finishing its running steps' in command.log())
    return command


def manual_commands(machine: Machine) -> list[list[str]]:
    page = Path(ROOT, 'docs/operating/production.md').read_text()
    return [line.replace('n1', machine.name).split()
            for line in re.findall(r'^pawl (node [^#]+)#', page, re.M)]


@pytest.mark.parametrize('duration_s', [0, pytest.param(35, marks=pytest.mark.slow)])
def test_a_rolling_maintenance_interrupts_no_step(test: Any, duration_s: int) -> None:
    bank, machines = open_site(test, 3, node={'workerLease': '2m', 'maxClusterVersion': 16})
    admin = machines[0]
    for machine in machines:
        before, after = manual_commands(machine)
        bank.order(admin, 3 * SLOTS)  # every slot of every machine
        bank.wait_received()
        wait_until('the transfer', partial(admin.pawl, 'cluster', 'transfer', machine.name))

        command = begin_waiting(admin, *before)
        assert machine.request('monitor', '/readyz/gateway') == (503, 'in maintenance\n')
        assert status(admin)['restartNext'] is None
        time.sleep(duration_s)  # beyond the grace period of a shutdown
        assert command.is_running()
        bank.release()
        bank.order(admin, 2 * SLOTS)  # these are running when the machine fails
        assert command.wait() == 0, command.log()
        assert status(admin)['leader'] != machine.name
        wait_until('restartNext', lambda name=machine.name: status(admin)['restartNext'] == name)

        bank.wait_received()
        machine.program.kill()
        machine.start().expect(200, 'monitor', '/readyz/node')
        assert machine.pawl('node', 'status')['drained'] and 'connect/shop' not in machine.parts()

        admin.pawl(*after)
        assert machine.request('monitor', '/readyz/gateway')[0] == 200
        assert machine.parts()['connect/shop']['state'] == 'ready'
        bank.release()

    bank.check_books(admin)
    assert status(admin)['clusterVersion'] == 16
    assert admin.pawl('node', 'defragment', 'n2')['name'] == 'n2'


@pytest.mark.slow
def test_maintenance_keeps_a_majority(test: Any) -> None:
    bank, (n1, n2, n3) = open_site(test, 3)
    with ThreadPoolExecutor() as pool:
        codes = list(pool.map(lambda at: attempt(at, 'node', 'maintain', at.name).code, (n1, n2)))
    assert sorted(codes) in ([0, CONFLICT], [CONFLICT, CONFLICT])
    for machine, code in zip((n1, n2), codes, strict=True):
        assert n3.pawl('node', 'status', machine.name)['drained'] == (code == 0)
        n3.pawl('node', 'resume', machine.name, '--wait')

    n1.pawl('node', 'drain', 'n3')
    bank.order(n1, 3 * SLOTS)
    bank.wait_received()  # so a plain drain leaves the connectors alone
    assert attempt(n1, 'node', 'maintain', 'n1').code == CONFLICT
    assert 'unavailable while n1' in attempt(n1, 'node', 'maintain', 'n1', '--yes').err
    n1.pawl('node', 'resume', 'n3')

    command = begin_waiting(n2, 'node', 'maintain', 'n1', '--wait')
    n3.program.kill()
    bank.release()
    wait_until('the obstacle', lambda: 'needed for a majority' in command.log())
    assert 'n3 does not answer' in attempt(n1, 'node', 'drain', 'n3', '--timeout', '2s').err
    assert command.is_running()
    n3.start()
    assert command.wait() == 0

    before = n2.pids()
    n2.site.settings['node']['workerLease'] = '3m'
    n2.site.write()
    assert 'until the cluster can spare it' in test.pawl_ok(*n2.words(), '--reload').err
    assert n2.pids() == before
    n2.pawl('node', 'resume', 'n1')
    n2.wait_replaced(before, 'node')


def test_maintenance_of_a_single_machine(test: Any) -> None:
    bank, [n1] = open_site(test, 1)
    maintain, resume = manual_commands(n1)
    bank.order(n1, 1)
    bank.wait_received()
    assert 'no member n9' in attempt(n1, 'node', 'maintain', 'n9').err

    begin_waiting(n1, *maintain).kill()
    assert status(n1)['problemReasons'] == [
        {'reason': 'node-in-maintenance', 'values': {'node': 'n1', 'isIdle': False}}]
    assert attempt(n1, *maintain, '--timeout', '300ms').code != 0
    assert 'may still run steps' in attempt(n1, 'node', 'maintain', 'n1').err
    command = begin_waiting(n1, *maintain)
    n1.pawl(*resume)
    assert command.wait() == CONFLICT and 'resumed meanwhile' in command.log()

    command = begin_waiting(n1, *maintain)  # for the connector that the first command retired
    bank.release()
    assert command.wait() == 0 and 'unavailable while n1' in command.log()
    bank.order(n1, 1)
    n1.site.settings['node']['workerLease'] = '3m'
    n1.site.write()
    test.pawl_ok(*n1.words(), '--reload')
    assert len(bank.received) == 1

    n1.pawl(*resume)
    bank.check_books(n1)


def test_statistics_need_no_key_through_the_socket(test: Any) -> None:
    bank, [n1] = open_site(test, 1, stats={})
    bank.order(n1, 1)
    words = ('-n', 'shop', 'def', 'stats', 'pay')
    wait_until('the count', lambda: n1.pawl(*words)['runs']['started'] == 1)
    assert os.stat(n1.data / 'parts/stats.key').st_mode & 0o077 == 0

    n1.site.settings['stats'] = False
    n1.site.write()
    n1.reload()
    assert "enable 'stats'" in attempt(n1, *words).err
    bank.release()


def test_resume_waits_for_the_socket_of_a_restarting_node(test: Any) -> None:
    _, (machine,) = open_site(test, 1)
    socket = machine.data / 'pawl.sock'
    words = ('--connection', socket, 'node', 'resume', machine.name, '--wait')
    machine.program.kill()
    socket.unlink(missing_ok=True)
    assert 'cannot open' in test.pawl(*words, '--timeout', '300ms').err

    command = test.spawn('resume', test.words(*words, '--timeout', '5m'))
    wait_until('the command to wait', lambda: 'socket does not exist' in command.log())
    machine.start()
    assert command.wait() == 0, command.log()


def test_the_first_label_of_a_name_is_enough_if_it_is_unique(test: Any) -> None:
    site = Site(test, 3)
    names = ('n1.example', 'n2.east.example', 'n2.west.example')
    for machine, node, name in zip(site.machines, site.settings['nodes'], names, strict=True):
        machine.name = node['name'] = name
    site.write()
    admin = site.start()[0]
    wait_until('a healthy cluster', lambda: not status(admin)['problems'])

    assert 'no member n2' in attempt(admin, 'node', 'maintain', 'n2').err
    admin.pawl('node', 'maintain', 'n1', '--wait')
    assert admin.pawl('node', 'status')['drained']
    admin.pawl('node', 'resume', 'n1', '--wait')
