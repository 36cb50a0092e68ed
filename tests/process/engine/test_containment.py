"""A defect in the engine fails one request or quarantines one run; the cluster serves the rest.

The defects are planted (node/daemon/planted_defects.h): an assertion, which a node contains, and
crashes, after which a supervisor restarts it.
"""
import contextlib
import json
import os
import re
import signal

import pytest
from cluster import Failed, wait_until
from failpoints import has_failpoints

DEFINITIONS = {
    'good': '{ fine: { set: { ok: true } } }',
    'at-start': '{ poison: { set: { ok: true } } }',
    'at-timer': '{ nap: { wait: PT0.2S } }, { poison: { set: { ok: true } } }',
    'at-resume': '{ work: { call: a.work } }, { poison: { set: { ok: true } } }',
    'works': '{ work: { call: a.work } }',
    'heavy': "{ heavy: { set: '${ last(range(100001)) }' } }",
    'scheduled': '{ poison: { set: { ok: true } } }',
}
BOTH_KINDS = pytest.mark.parametrize('action', ['assert', 'segv'])


class Supervised:
    """A cluster whose nodes are restarted whenever a wait finds them dead."""

    def __init__(self, test, count):
        if not has_failpoints(test.pawld):
            pytest.skip('needs a build with failpoints')
        self.test, self.deaths, self.command_count = test, [], 0
        self.cluster = test.watched(count)
        for node in self.cluster.nodes:
            node.environment = dict(os.environ, PAWL_PLANTED_DEFECT=test.path('defect'),
                                    ASAN_OPTIONS='handle_segv=0', TSAN_OPTIONS='handle_segv=0')
            node.within = ['prlimit', '--core=0']
        self.cluster.form()

    def deploy(self, *names, version='1.0.0', tasks=None):
        for name in names:
            head = f"{{ dsl: '1.0.3', namespace: default, name: {name}, version: '{version}', " \
                   f"metadata: {{pawl: {{defaults: standard}}}}}}"
            text = f'document: {head}\ndo: [ {tasks or DEFINITIONS[name]} ]\n'
            if name == 'scheduled':
                text += 'schedule: { every: PT1S }\n'
            self.pawl_ok('def', 'deploy', self.test.write(f'{name}.yaml', text))

    def plant(self, site, action, text):
        self.test.write('defect', f'{site} {action} {text}\n')

    def repair(self):
        os.remove(self.test.path('defect'))

    def wait_until(self, what, look):
        def supervise():
            for node in self.cluster.nodes:
                if not node.is_running():
                    self.deaths.append(node.process.returncode)
                    node.start(wait=False)
            return look()
        return wait_until(what, supervise)

    def pawl(self, *words):
        """Returns the exit code and the output of a command."""
        self.command_count += 1
        command = self.test.spawn(f'command-{self.command_count}',
                                  self.test.words('--timeout', '50s', *words))
        self.wait_until(f'{words} to finish', lambda: not command.is_running())
        return command.process.returncode, command.log()

    def pawl_ok(self, *words):
        code, output = self.pawl(*words)
        assert code == 0, output
        return output

    def pawl_fails(self, *words):
        code, output = self.pawl(*words)
        assert code != 0 and 'PAWL_INTERNAL' in output and 'a defect in pawl' in output, output

    def wait_quarantine(self, workflow):
        self.wait_until('the quarantine',
                        lambda: 'is quarantined' in self.pawl('wf', 'why', workflow)[1])

    def metric(self, name):
        """Returns its value on each node."""
        def look():
            with contextlib.suppress(OSError, StopIteration):
                return [int(next(line.split()[1] for line in node.metrics().splitlines()
                                 if line.startswith(f'pawl_{name} ')))
                        for node in self.cluster.nodes]
            raise Failed('a node has no metrics yet')
        return self.wait_until('the metrics', look)

    def check_serves(self, action):
        """Other work completes. An assertion has killed no node, a crash each node at most once."""
        self.pawl_ok('wf', 'start', 'good', '--id', 'other')
        self.pawl_ok('wf', 'result', 'other')
        if action == 'assert':
            assert not self.deaths
            assert sum(self.metric('defects_contained_total')) > 0
        else:
            assert set(self.deaths) == {-signal.SIGABRT if action == 'abort' else -signal.SIGSEGV}
            assert len(self.deaths) <= len(self.cluster.nodes)
            self.wait_until('all nodes to know', lambda: min(self.metric('defects_crashes')) > 0)


@pytest.mark.parametrize(('action', 'count'), [('assert', 1), ('abort', 3), ('overflow', 1)])
def case_a_command_fails_alone(test, action, count):
    nodes = Supervised(test, count)
    nodes.deploy('good', 'at-start')
    nodes.plant('task', action, 'poison')
    nodes.pawl_fails('wf', 'start', 'at-start', '--id', 'bad')
    nodes.check_serves(action)
    deaths = len(nodes.deaths)
    nodes.cluster.leader().kill()
    nodes.pawl_fails('wf', 'start', 'at-start', '--id', 'bad')
    assert nodes.deaths[deaths:] == [-signal.SIGKILL]
    nodes.repair()
    nodes.pawl_ok('cluster', 'unblock')
    nodes.wait_until('all nodes to know', lambda: max(nodes.metric('defects_crashes')) == 0)
    nodes.pawl_ok('wf', 'start', 'at-start', '--id', 'bad')


def case_a_schedule_is_blocked_until_an_operator_unblocks_it(test):
    nodes = Supervised(test, 1)
    nodes.deploy('good')
    nodes.plant('task', 'segv', 'poison')
    nodes.deploy('scheduled')
    node = nodes.cluster.nodes[0]
    nodes.wait_until('the crash', lambda: 'blocked until pawl cluster unblock' in node.log())
    nodes.check_serves('segv')
    nodes.repair()
    assert 'unblocked: 1' in nodes.pawl_ok('cluster', 'unblock')
    node.kill()
    nodes.wait_until('a scheduled run',
                     lambda: nodes.pawl_ok('wf', 'count', 'definition = scheduled').strip() != '0')
    assert not os.path.exists(node.path('crashes'))


@pytest.mark.parametrize(('action', 'count'), [('assert', 1), ('segv', 3)])
def case_a_timer_quarantines_its_run(test, action, count):
    nodes = Supervised(test, count)
    nodes.deploy('good', 'at-timer')
    nodes.plant('task', action, 'poison')
    nodes.pawl_ok('wf', 'start', 'at-timer', '--id', 'bad')
    nodes.wait_quarantine('bad')
    nodes.check_serves(action)
    assert 'paused' in nodes.pawl_ok('wf', 'show', 'bad')
    assert 'is quarantined' in nodes.pawl_ok('incident', 'ls')
    assert any('msg="quarantined a run' in node.log() for node in nodes.cluster.nodes)
    nodes.repair()
    nodes.pawl_ok('wf', 'retry', 'bad')
    assert 'true' in nodes.pawl_ok('wf', 'result', 'bad')


@pytest.mark.parametrize('count', [1, 3])
def case_repeated_crashes_quarantine_a_version(test, count):
    nodes = Supervised(test, count)
    hear = ('{ idle: { if: "${ .idle }", listen: { to: { one: { with: { type: more }, '
            'correlate: {} } } } } }, '
            '{ hear: { listen: { to: { one: { with: { type: go }, correlate: {} } } } } }, ')
    nodes.deploy('good')
    nodes.deploy('bad', tasks=hear + DEFINITIONS['at-start'])
    nodes.deploy('bad', version='2.0.0-fix', tasks=hear + DEFINITIONS['good'])
    for number in range(20):
        nodes.pawl_ok('wf', 'start', 'bad', '--id', f'run-{number}')
    nodes.pawl_ok('wf', 'start', 'bad', '--id', 'idle', '-i', '{"idle": true}')
    nodes.plant('task', 'segv', 'poison')
    nodes.pawl_ok('event', 'publish', 'go')
    nodes.wait_until('all runs to be quarantined',
                     lambda: nodes.pawl_ok('wf', 'count', 'status = paused').strip() == '20')
    deaths = len(nodes.deaths)
    # Different commands can reach the same run: the request that publishes, and background work.
    crashed = {run for node in nodes.cluster.nodes
               for run in re.findall(r'a node crashed in the engine.* run=(\S+)', node.log())}
    assert 3 <= len(crashed) <= 3 * count
    assert 3 <= deaths <= 3 * len(crashed) * count
    nodes.wait_until('all nodes to know',
                     lambda: nodes.metric('defects_quarantined_versions') == [1] * count)
    assert 'default/bad@1.0.0 is quarantined' in nodes.pawl('cluster', 'status')[1]
    assert 'msg="quarantined a definition version' in nodes.cluster.nodes[0].log()
    for words in (('start', 'bad'), ('retry', 'run-0')):
        assert "version 1.0.0 of 'bad' is quarantined" in nodes.pawl('wf', *words)[1]
    nodes.pawl_ok('wf', 'start', 'good', '--wait')
    nodes.pawl_ok('wf', 'terminate', 'run-0')
    nodes.pawl_ok('wf', 'migrate', 'idle', '--to', '2.0.0-fix')
    nodes.pawl_ok('wf', 'signal', 'idle', 'more')
    nodes.pawl_ok('wf', 'result', 'idle')
    assert len(nodes.deaths) == deaths

    nodes.repair()
    nodes.pawl_ok('cluster', 'unblock')
    assert 'quarantined' not in nodes.pawl('cluster', 'status')[1]
    nodes.pawl_ok('batch', 'retry', '--query', 'status = paused', '--yes')
    nodes.wait_until('the runs to complete', lambda: nodes.pawl_ok(
        'wf', 'count', 'definition = bad and status = completed').strip() == '20')


def case_crashing_starts_quarantine_a_version_with_its_idle_runs(test):
    nodes = Supervised(test, 1)
    heavy = "{ heavy: { if: '${ .heavy }', set: '${ last(range(100001)) }' } }, "
    nodes.deploy('bad', tasks=heavy + DEFINITIONS['works'])
    for workflow in ('ended', 'paused', 'dispatched'):
        nodes.pawl_ok('wf', 'start', 'bad', '--id', workflow)
    nodes.plant('compute', 'segv', '100001')
    for number in range(5):
        assert nodes.pawl('wf', 'start', 'bad', '--id', f'{number}', '-i', '{"heavy": true}')[0]
    assert len(nodes.deaths) == 3
    assert nodes.cluster.nodes[0].status()['quarantinedVersions'] == ['default/bad@1.0.0']
    nodes.plant('compile', 'segv', 'heavy')  # the node has not compiled it since its restart
    assert 'is terminated' in nodes.pawl_ok('wf', 'terminate', 'ended')
    nodes.pawl_ok('wf', 'pause', 'paused')
    test.spawn('worker', test.words('run', '--type', 'a.work', '--', 'cat'))
    nodes.wait_until('two incidents', lambda: nodes.cluster.nodes[0].status()[
        'incidentsWaiting'] == 2)
    assert len(nodes.deaths) == 3


@BOTH_KINDS
def case_a_dispatch_quarantines_one_run(test, action):
    nodes = Supervised(test, 1)
    nodes.deploy('good', 'works')
    for workflow in ('first', 'bad', 'last'):
        nodes.pawl_ok('wf', 'start', 'works', '--id', workflow)
    nodes.plant('dispatch', action, 'bad')
    test.spawn('worker', test.words('run', '--type', 'a.work', '--concurrency', 4, '--', 'cat'))
    nodes.pawl_ok('wf', 'result', 'first')
    nodes.pawl_ok('wf', 'result', 'last')
    nodes.wait_quarantine('bad')
    nodes.check_serves(action)
    nodes.pawl_ok('wf', 'terminate', 'bad')
    nodes.pawl_ok('wf', 'delete', 'bad')


@BOTH_KINDS
def case_a_batch_passes_over_one_run(test, action):
    nodes = Supervised(test, 1)
    nodes.deploy('good', 'at-resume', 'works')
    for workflow, definition in (('first', 'works'), ('bad', 'at-resume'), ('last', 'works')):
        nodes.pawl_ok('wf', 'start', definition, '--id', workflow)
        nodes.pawl_ok('wf', 'pause', workflow)
    nodes.pawl_ok('wf', 'skip', 'bad')
    nodes.plant('task', action, 'poison')
    nodes.pawl_ok('batch', 'resume', '--query', 'status = paused', '--yes')  # may crash the node
    batch = json.loads(nodes.pawl_ok('-o', 'json', 'batch', 'ls'))['batches'][0]['batchId']
    show = ('-o', 'json', 'batch', 'show', batch)
    nodes.wait_until('the batch to finish',
                     lambda: '"state":"completed"' in nodes.pawl_ok(*show))
    shown = test.pawl_ok(*show).json['batches'][0]
    assert (shown['applied'], shown['rejected']) == (2, 1)
    nodes.check_serves(action)


@BOTH_KINDS
def case_a_query_fails_alone(test, action):
    nodes = Supervised(test, 1)
    nodes.deploy('good')
    nodes.plant('query', action, 'poison')
    nodes.pawl_fails('wf', 'count', 'definition = poison')
    assert nodes.pawl_ok('wf', 'count', 'definition = good').strip() == '0'
    nodes.check_serves(action)


@pytest.mark.parametrize('action', ['assert', 'overflow'])
def case_a_heavy_expression_fails_alone(test, action):
    nodes = Supervised(test, 1)
    nodes.deploy('good', 'heavy')
    nodes.plant('compute', action, '100001')
    nodes.pawl_fails('wf', 'start', 'heavy')
    nodes.check_serves(action)


@pytest.mark.parametrize('number', [signal.SIGKILL, signal.SIGABRT])
def case_a_signal_from_outside_blames_nothing(test, number):
    nodes = Supervised(test, 1)
    nodes.deploy('good')
    node = nodes.cluster.nodes[0]
    os.mkfifo(test.path('defect'))  # the engine blocks on it, in the middle of a decision
    start = test.spawn('start', test.words('--timeout', '50s', 'wf', 'start', 'good'))
    with open(test.path('defect'), 'w'):
        nodes.repair()
        node.process.send_signal(number)
        assert node.wait() == -number
    assert not os.path.exists(node.path('crashes'))
    node.start()
    assert start.wait() == 0
