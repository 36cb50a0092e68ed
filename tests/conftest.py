"""The pytest options and the `test` fixture of the process and compatibility tests."""
import contextlib
import json
import os
import re
import signal
import types

import pytest

import selection
from cluster import ROOT, Test
from namespaces import private_network
from sharing import SharedServers
from shipped import is_sanitized

DEFAULT_SEED = 1
REPORTS = pytest.StashKey[list]()


def pytest_addoption(parser):
    group = parser.getgroup('pawl')
    group.addoption('--build', metavar='DIR', default=os.path.join(ROOT, 'build', 'sim'),
                    help='build directory of the programs under test (default: build/sim)')
    group.addoption('--seed', type=int, default=DEFAULT_SEED,
                    help='seed of the random choices of each case (default: %(default)s)')
    group.addoption('--seconds', type=float, default=10,
                    help='duration of the cases that inject faults for a given time')
    group.addoption('--keep', action='store_true', help='keep the directories of passed cases too')
    group.addoption('--costs', action='store_true', help='print the time and CPU time of each case')
    group.addoption('--job', metavar='NAME', help='run only the cases of this job of scripts/test')
    group.addoption('--list-jobs', metavar='FILE', help='write the jobs of each case as JSON')


def pytest_configure():
    # A background job or nohup ignores these signals, and child processes would inherit that. They
    # inherit a handler as the default action.
    for number in (signal.SIGINT, signal.SIGQUIT, signal.SIGHUP):
        if signal.getsignal(number) == signal.SIG_IGN:
            signal.signal(number, lambda *_: None)


def pytest_report_header(config):
    return f'build: {config.option.build}, seed: {config.option.seed}'


@pytest.hookimpl(hookwrapper=True)
def pytest_collection_modifyitems(config, items):
    for item in items:
        if is_sanitized(item.nodeid) and item.get_closest_marker('unsanitized') is None:
            item.add_marker('sanitized')
    items.sort(key=_start_order)

    yield  # other folders add their markers, and -m selects by them

    if config.option.list_jobs:
        with open(config.option.list_jobs, 'w') as file:
            json.dump({item.nodeid: sorted(_jobs_of(item)) for item in items}, file)
    if config.option.job:
        items[:] = [item for item in items if config.option.job in _jobs_of(item)]


def _jobs_of(item):
    markers = frozenset(marker.name for marker in item.iter_markers())
    return selection.jobs_of(selection.Case(item.nodeid, markers))


def _start_order(item):
    """Slow cases start first. Those that share servers are adjacent, so the servers start once."""
    is_shared = item.get_closest_marker('shared') is not None
    if item.get_closest_marker('slow'):
        return 1 if is_shared else 0
    return 2 if is_shared else 3


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config, log):
    """Dispatches cases one by one. The default batches would queue the slow ones on one worker."""
    from xdist.scheduler import LoadScheduling

    class OneByOne(LoadScheduling):
        def _send_tests(self, node, num):
            # A worker starts a case only when it knows the next one.
            super()._send_tests(node, min(num, max(0, 2 - len(self.node2pending[node]))))

    return OneByOne(config, log) if config.option.dist == 'load' else None


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item):
    report = (yield).get_result()
    item.stash.setdefault(REPORTS, []).append(report)
    case = getattr(item, 'funcargs', {}).get('test')
    if report.failed and case is not None:
        # A JUnit file has the failure's text, but not the sections of a report.
        report.longrepr = (f'{report.longreprtext}\n\nseed {case.seed}; logs in {case.directory}\n'
                           f'{case.log_tails()}')


def pytest_terminal_summary(terminalreporter, config):
    if config.option.costs:
        for report in terminalreporter.getreports(''):
            if cost := dict(report.user_properties).get('cost'):
                terminalreporter.write_line(f'cost: {cost}, {report.nodeid}')


def _options(request):
    option = request.config.option
    is_release = request.node.get_closest_marker('release') is not None
    build = os.path.join(ROOT, 'build', 'release') if is_release else os.path.abspath(option.build)
    options = types.SimpleNamespace(
        build=build, pawld=os.path.join(build, 'bin', 'pawld'),
        pawl=os.path.join(build, 'bin', 'pawl'), examples=os.path.join(build, 'examples'),
        seed=option.seed, seconds=option.seconds)
    for program in (options.pawld, options.pawl):
        if not os.path.exists(program):
            pytest.fail(f'{program} does not exist; build the target "programs" in {build}',
                        pytrace=False)
    return options


@pytest.fixture(autouse=True)
def _cost(request):
    """Measures each case. Its CPU time includes the processes that it has waited for."""
    before = os.times()
    yield
    *cpu, elapsed = (end - start for start, end in zip(before, os.times(), strict=True))
    request.node.user_properties.append(('cost', f'{elapsed:.1f} s, {sum(cpu):.1f} s CPU'))
    request.node.user_properties.append(('cpu_seconds', sum(cpu)))


@pytest.fixture(scope='session')
def shared_servers():
    servers = SharedServers()
    yield servers
    servers.stop()


@pytest.fixture
def test(request, shared_servers):
    """One case: a temporary directory, a private network, and the processes started in them."""
    case = Test(_options(request), re.sub(r'\W+', '_', request.node.name.removeprefix('case_')))
    if request.node.get_closest_marker('integration'):
        network = contextlib.nullcontext(False)
    elif request.node.get_closest_marker('shared'):
        network = shared_servers.serving(case)
    else:
        shared_servers.stop()  # even idle servers take CPU time
        network = private_network()

    with network as case.is_isolated:
        yield case
        case.close()

    findings = case.sanitizer_reports() + shared_servers.exits()
    has_failed = any(report.failed for report in request.node.stash.get(REPORTS, []))
    if findings or has_failed:
        shared_servers.stop()  # so that one failure causes no others
    if findings:
        pytest.fail('\n'.join(findings), pytrace=False)
    if not has_failed and not request.config.option.keep:
        case.remove()
