"""A silent host or service takes only its share of a connector's slots."""
import threading

import pytest

from cluster import wait_until
from connector import echo, http, only
from named_services import call, connect, serve


@pytest.mark.parametrize('kind', ['host', 'service'])
@pytest.mark.shared
def case_a_silent_service_does_not_stop_the_others(test, kind):
    release = threading.Event()

    def hold(asked):
        release.wait()
        return echo(asked)

    silent, healthy = serve(test, {'/': hold}), serve(test, {'/': echo})
    test.defer(release.set)
    shop = connect(test, {'silent': {'url': silent.at('')}, 'healthy': {'url': healthy.at('')}},
                   '--allow', '127.0.0.1', '--concurrency', '4', types=('http',))
    name = shop.deploy(call('silent', 'post', '/') if kind == 'service' else
                       only(http('post', silent.at('/'))))
    workflows = [f'w{number}' for number in range(8)]
    for workflow in workflows:
        test.pawl_ok('wf', 'start', name, '--id', workflow)
    wait_until('its share', lambda: len(silent.asked) >= 3)

    shop.result(only(http('get', healthy.at('/'))))
    shop.result(call('healthy', 'get', '/'))
    assert len(silent.asked) == 3

    # The steps that wait in a connector have not begun, so another one can take them.
    test.pawl_ok('wf', 'terminate', workflows.pop(3))
    shop.connector.terminate()
    shop.connect()
    wait_until('the next connector', lambda: len(silent.asked) >= 6)
    release.set()
    for workflow in workflows:
        test.pawl_ok('wf', 'result', workflow)
    assert len(silent.asked) == len(workflows)


@pytest.mark.shared
def case_a_crash_leaves_no_unsent_step_of_a_service_in_doubt(test):
    release = threading.Event()

    def hold(asked):
        release.wait()
        return echo(asked)

    silent, healthy = serve(test, {'/': hold}), serve(test, {'/': echo})
    test.defer(release.set)
    shop = connect(test, {'silent': {'url': silent.at('')}, 'healthy': {'url': healthy.at('')}},
                   '--concurrency', '8')
    name = shop.deploy(call('silent', 'post', '/', body='${ $workflow.id }'))
    workflows = [f'w{number}' for number in range(10)]
    for workflow in workflows:
        test.pawl_ok('wf', 'start', name, '--id', workflow)
    wait_until('its share', lambda: len(silent.asked) == 6)
    shop.result(call('healthy', 'get', '/'))

    shop.connector.kill()
    release.set()
    shop.connect()
    codes = [test.pawl('wf', 'result', workflow).code for workflow in workflows]
    assert [code == 0 for code in codes] == [False] * 6 + [True] * 4
    assert len({asked.body for asked in silent.asked}) == len(silent.asked) == len(workflows)


@pytest.mark.parametrize('kind', ['host', 'service'])
@pytest.mark.shared
def case_a_burst_with_timeouts_borrows_idle_slots(test, kind):
    release = threading.Event()

    def hold(asked):
        release.wait()
        return echo(asked)

    slow, other = serve(test, {'/': hold}), serve(test, {'/': echo})
    test.defer(release.set)
    shop = connect(test, {'slow': {'url': slow.at('')}}, '--allow', '127.0.0.1', '--concurrency',
                   '8', types=('http',))
    task = ({'call': 'api.slow', 'with': {'method': 'post', 'path': '/'}} if kind == 'service' else
            http('post', slow.at('/')))
    name = shop.deploy(only({**task, 'timeout': {'after': 'PT4M'}}))
    workflows = [f'w{number}' for number in range(9)]
    for workflow in workflows:
        test.pawl_ok('wf', 'start', name, '--id', workflow)
    wait_until('more than its share of 6', lambda: len(slow.asked) >= 7)

    shop.result(only(http('get', other.at('/'))))
    assert len(slow.asked) == 7

    release.set()
    for workflow in workflows:
        test.pawl_ok('wf', 'result', workflow)
