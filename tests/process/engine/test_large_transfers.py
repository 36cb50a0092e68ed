"""The chunks of large values, when something fails on their way. Each case keeps its own hash."""
import contextlib
import json
import os
import resource
import socket
import time
from pathlib import Path

import pytest
from cluster import SHIPPED, free_ports, wait_until
from contract import Api
from failpoints import Failpoints
from gateway import Gateway
from large import MIB, LargeWorker, definition, digest, rows
from relay import Relay

VALUE = {'rows': rows(2)}
SWAPPED = json.loads(json.dumps(VALUE).translate(str.maketrans('ab', 'ba')))
SWAP = {'call': 'swap', 'with': {'rows': '${ .rows }'}}
WAIT = {'Prefer': 'wait=30'}


def failpoints_of(test, name, pause_at=None):
    failpoints = Failpoints(test.path('failpoints', name), test.options.pawl)
    if pause_at:
        failpoints.pause_at(pause_at)
    return failpoints


class Service:
    """A run of tests/client/large_service.c."""

    def __init__(self, test, name, *words, pause_at=None):
        self.failpoints, self.pause_at = failpoints_of(test, name, pause_at), pause_at
        path = os.path.join(test.options.build, 'tests', 'client', 'client_large_service')
        self.program = test.spawn(name, [path, *words],
                                  test.environment | self.failpoints.environment)

    def wait_paused(self):
        wait_until(self.pause_at, lambda: self.failpoints.is_reached(self.pause_at))

    def resume(self):
        self.failpoints.resume(self.pause_at)

    def attempts(self):
        return [line for line in self.program.log().splitlines() if line.startswith('started')]


class Caller(Service):
    def __init__(self, test, workflow, name='swap', value=VALUE, pause_at=None):
        self.path = test.write(f'{workflow}.json', json.dumps(value))
        super().__init__(test, f'caller-{workflow}', 'run', name, workflow, self.path,
                         pause_at=pause_at)

    def result(self):
        assert self.program.wait() == 0, self.program.log()
        return digest(json.loads(Path(self.path).read_text()))


def deploy(test):
    for text in (definition('swap', {'swap': SWAP}),
                 definition('once', {'swap': SWAP | {'metadata': {'pawl': {'atMostOnce': True}}}}),
                 definition('nap', {'nap': {'wait': 'PT0.05S'}}),
                 definition('pass', {'keep': {'set': '${ . }'}})):
        test.pawl_ok('def', 'deploy', '-', stdin=text)


def open_shop(test, count=1, worker_lease='10m'):
    cluster = test.cluster(count, worker_lease=worker_lease).form()
    deploy(test)
    return cluster


@pytest.mark.tsan
@pytest.mark.parametrize('mode', ['threads', 'inline'])
def test_a_c_program_sees_whole_values(test, mode):
    open_shop(test)
    worker = Service(test, 'worker', mode)
    assert Caller(test, 'a').result() == digest(SWAPPED)
    assert worker.attempts() == ['started 1']
    worker.program.terminate()
    assert worker.program.wait() == 0


@pytest.mark.parametrize(('who', 'failpoint'), [
    ('caller', 'chunk-uploaded'),
    ('worker', 'upload-ended'),
    pytest.param('caller', 'upload-ended', marks=pytest.mark.slow),
    pytest.param('worker', 'chunk-downloaded', marks=pytest.mark.slow),
    pytest.param('worker', 'chunk-uploaded', marks=pytest.mark.slow),
    pytest.param('caller', 'chunk-downloaded', marks=pytest.mark.slow),
])
def test_a_transfer_outlives_its_leader(test, who, failpoint):
    cluster = open_shop(test, 3)
    pause_at = {who: failpoint}
    worker = Service(test, 'worker', 'threads', pause_at=pause_at.get('worker'))
    caller = Caller(test, 'a', pause_at=pause_at.get('caller'))
    paused = caller if who == 'caller' else worker

    paused.wait_paused()
    cluster.leader().kill()
    paused.resume()
    assert caller.result() == digest(SWAPPED)
    assert worker.attempts() == ['started 1']


@pytest.mark.slow
@pytest.mark.parametrize('failpoint', ['chunk-downloaded', 'chunk-uploaded', 'upload-ended'])
def test_another_worker_replaces_one_that_is_killed(test, failpoint):
    open_shop(test, worker_lease='5s')
    killed = Service(test, 'killed', 'threads', pause_at=failpoint)
    caller = Caller(test, 'a')
    killed.wait_paused()
    killed.program.kill()

    Service(test, 'worker', 'threads')
    assert caller.result() == digest(SWAPPED)


def test_a_step_that_never_got_its_input_has_no_unknown_outcome(test):
    open_shop(test)
    stopped = Service(test, 'stopped', 'threads', pause_at='chunk-downloaded')
    caller = Caller(test, 'a', 'once')
    stopped.wait_paused()
    assert Caller(test, 'small', value={'rows': [1]}).result() == digest({'rows': [1]})
    stopped.program.terminate()
    assert stopped.program.wait() == 0
    assert stopped.attempts() == ['started 1']  # the small one

    worker = Service(test, 'worker', 'threads')
    assert caller.result() == digest(SWAPPED)
    assert worker.attempts() == ['started 1']


def test_a_step_that_ends_during_its_fetch_never_starts(test):
    open_shop(test)
    worker = Service(test, 'worker', 'threads', pause_at='chunk-downloaded')
    Caller(test, 'a')
    worker.wait_paused()
    test.pawl_ok('wf', 'terminate', 'a', namespace='shop')
    worker.resume()

    assert Caller(test, 'b').result() == digest(SWAPPED)
    assert worker.attempts() == ['started 1']


@pytest.mark.unsanitized
def test_a_step_whose_input_cannot_be_fetched_fails_without_an_effect(test):
    open_shop(test)
    starved = Service(test, 'starved', 'threads')
    assert Caller(test, 'small', value={'rows': [1]}).result() == digest({'rows': [1]})
    status = Path(f'/proc/{starved.program.pid}/status').read_text()
    limit = int(status.partition('VmData:')[2].split()[0]) * 1024 + 20 * MIB
    resource.prlimit(starved.program.pid, resource.RLIMIT_DATA, (limit, limit))

    def failures():
        shown = test.pawl('-o', 'json', 'wf', 'history', 'a', namespace='shop')
        return shown.code == 0 and [at for at in shown.json['events']
                                    if at['event'] == 'step-failed']
    caller = Caller(test, 'a', 'once', {'rows': 'a' * 30 * MIB})
    failure = wait_until('the failure', failures)[0]
    assert failure['effect'] == 'none' and 'cannot fetch the input' in json.dumps(failure)
    starved.program.terminate()
    assert starved.program.wait() == 0
    assert starved.attempts() == ['started 1']  # the small one

    Service(test, 'worker', 'threads')
    assert caller.result() == digest({'rows': 'b' * 30 * MIB})


def delete_with_chunks(test, workflow):
    """The rows of deleted and expired runs go in order, and a timer then deletes the chunks."""
    test.pawl_ok('wf', 'delete', workflow, namespace='shop')
    test.pawl_ok('retention', 'set', '10s', '--definition', 'pass', namespace='shop')
    test.pawl_ok('wf', 'start', 'pass', '--id', 'expiring', namespace='shop')
    wait_until('a later run to expire',
               lambda: 'NOT_FOUND' in test.pawl('wf', 'show', 'expiring', namespace='shop').err)
    Caller(test, 'later-timer', 'nap', 0).result()


@pytest.mark.slow
@pytest.mark.parametrize('who', ['caller', 'worker'])
def test_a_member_that_goes_with_its_last_run_is_uploaded_again(test, who):
    open_shop(test)
    Caller(test, 'holder', 'pass', VALUE if who == 'caller' else SWAPPED).result()
    pause_at = {who: 'upload-ended'}
    worker = Service(test, 'worker', 'threads', pause_at=pause_at.get('worker'))
    caller = Caller(test, 'a', pause_at=pause_at.get('caller'))
    paused = caller if who == 'caller' else worker

    paused.wait_paused()
    delete_with_chunks(test, 'holder')
    paused.failpoints.pause_at('chunk-uploaded')
    paused.resume()
    paused.pause_at = 'chunk-uploaded'
    paused.wait_paused()
    paused.resume()

    assert caller.result() == digest(SWAPPED)
    assert worker.attempts() == ['started 1']


@pytest.mark.parametrize('failpoint', ['chunk-uploaded', 'upload-ended'])
def test_a_start_is_repeated_after_its_gateway_is_killed(test, failpoint):
    open_shop(test)
    failpoints = failpoints_of(test, 'gateway', failpoint)
    gateway = Gateway(test, environment=failpoints.environment).start()
    api, start = Api(gateway), {'definition': 'pass', 'workflowId': 'a', 'input': VALUE}
    headers = WAIT | {'Idempotency-Key': 'once'}
    pending = gateway.send('POST', f'{gateway.shop}/workflows', start, headers=headers)
    wait_until(failpoint, lambda: failpoints.is_reached(failpoint))

    assert api.startWorkflow({'definition': 'pass', 'input': 7}, headers=WAIT)['output'] == 7
    gateway.kill()
    pending.hang_up()
    gateway.start()
    api.getWorkflow(workflowId='a', status=404)
    assert digest(api.startWorkflow(start, headers=headers)['output']) == digest(VALUE)


def test_a_client_that_hangs_up_during_an_upload_starts_nothing(test):
    open_shop(test)
    failpoints = failpoints_of(test, 'gateway', 'chunk-uploaded')
    gateway = Gateway(test, environment=failpoints.environment).start()
    api, start = Api(gateway), {'definition': 'pass', 'workflowId': 'a', 'input': VALUE}
    pending = gateway.send('POST', f'{gateway.shop}/workflows', start)
    wait_until('a chunk', lambda: failpoints.is_reached('chunk-uploaded'))

    pending.hang_up()
    gateway.wait_parked(0)
    failpoints.resume('chunk-uploaded')
    assert digest(api.startWorkflow(start, headers=WAIT)['output']) == digest(VALUE)
    assert gateway.stop() == 0


def test_an_older_cluster_rejects_a_start_and_fails_a_step(test):
    cluster = test.cluster(1, worker_lease='10m')
    cluster.nodes[0].more = ['--max-cluster-version', '16']
    cluster.form()
    deploy(test)
    api = Api(Gateway(test).start())
    rejected = api.startWorkflow({'definition': 'pass', 'input': VALUE}, status=426)
    assert (rejected['reason'], rejected['outcome']) == ('cluster-version-too-low', 'none')

    run = api.start('swap', 'a', {'rows': []})
    worker = LargeWorker(api, 'swap')
    assert worker.report(worker.take(), output=VALUE) == 'OK'
    shown = json.dumps(api.getRun(run=run))
    assert 'cannot be stored' in shown and 'cluster version 17' in shown


def test_a_result_over_the_quota_fails_its_step(test):
    open_shop(test)
    api = Api(Gateway(test).start())
    run = api.start('swap', 'a', VALUE)
    test.pawl_ok('quota', 'set', 'payload=1MiB', namespace='shop')
    assert api.startWorkflow({'definition': 'pass', 'input': SWAPPED},
                             status=413)['code'] == 'QUOTA_PAYLOAD'

    worker = Service(test, 'worker', 'threads')
    wait_until('the failure', lambda: api.getRun(run=run)['status'] in ('paused', 'faulted'))
    assert worker.attempts() == ['started 1']


class SlowRelay(Relay):
    def _forward(self, source, target):
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 14):
                target.sendall(data)
                time.sleep(len(data) / 400_000)
            target.shutdown(socket.SHUT_RDWR)


@pytest.mark.slow
def test_a_link_can_be_slower_than_a_lease(test):
    cluster = test.cluster(1, worker_lease='5s', **SHIPPED)
    [node] = cluster.nodes
    relay = SlowRelay(free_ports(1)[0], node.client)
    test.defer(relay.close)
    node.listen, node.client = [node.peer, node.client], relay.address
    cluster.form()
    deploy(test)

    value = {'rows': rows(5)}  # seven seconds each way
    worker = Service(test, 'worker', 'threads')
    caller = Caller(test, 'a', 'once', value)
    assert caller.program.wait(deadline_s=120) == 0, caller.program.log()
    assert caller.result() == digest(
        json.loads(json.dumps(value).translate(str.maketrans('ab', 'ba'))))
    assert worker.attempts() == ['started 1']
    assert 'lease has expired' not in node.log()
