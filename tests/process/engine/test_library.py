"""What a server built on libpawl relies on: loops, scopes, source texts and summaries of runs."""
import json
import os
import re
import signal
import subprocess
from pathlib import Path

import pytest

from cluster import ROOT, SUPPORT, wait_until

pytestmark = pytest.mark.first

SOURCE = """\
# Grüße, with a trailing space\x20
document: { dsl: '1.0.3', namespace: default, name: noted, version: '%s' }   # why
do:
  - work: { call: traced.work }

"""
COUNT = """\
document: { dsl: '1.0.3', namespace: default, name: count, version: '1.0.0' }
do:
  - first: { call: increment, with: { n: '${ .n }' } }
  - second: { call: increment, with: { n: '${ .n }' } }
  - third: { call: increment, with: { n: '${ .n }' } }
"""


@pytest.mark.tsan
def case_loops_and_scopes(test):
    program = os.path.join(test.options.build, 'tests', 'client', 'client_live_cases')
    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
    cases = test.spawn('cases', [program])
    test.check('all cases pass', cases.wait(deadline_s=240) == 0, cases.log())


def case_source_attributes_and_trace_context(test):
    node = test.cluster(1).form().nodes[0]
    source = SOURCE % '1.0.0'
    test.pawl_ok('def', 'deploy', test.write('noted.yaml', source))
    again = test.write('again.yaml', source.replace('why', 'other'))
    assert test.pawl_ok('-o', 'json', 'def', 'deploy', again).json['existing']
    node.stop()
    node.start()
    assert test.pawl_ok('def', 'show', '--source', 'noted').out == source
    assert test.pawl_ok('-o', 'json', 'def', 'show', 'noted@1.0.0').json['source'] == source
    assert 'why' not in test.pawl_ok('def', 'show', 'noted').out

    run = test.pawl_ok('-o', 'json', 'wf', 'start', 'noted', '--id', 'one', '--baggage', 'a=1',
                       '--attributes', '{"customer": "ada"}').json['run']
    test.pawl_ok('def', 'deploy', test.write('next.yaml', SOURCE % '1.1.0'))
    test.pawl_ok('wf', 'migrate', 'one', '--to', '1.1.0')
    script = 'printf \'["%s", "%s", "%s"]\' "$TRACEPARENT" "$PAWL_TRACEPARENT" "$PAWL_BAGGAGE"'
    test.spawn('worker', test.words('run', '--type', 'traced.work', '--', 'sh', '-c', script),
               dict(test.environment, TRACEPARENT='inherited'))
    traceparent = f'00-{run.replace("-", "")}-0000000100000001-01'
    assert test.pawl_ok('-o', 'json', 'wf', 'result', 'one').json == [traceparent] * 2 + ['a=1']

    [listed] = test.pawl_ok('-o', 'json', 'wf', 'ls').json['workflows']
    feed = test.pawl_ok('-o', 'json', 'events', '--type', 'workflow-started,workflow-completed')
    started, completed = map(json.loads, feed.out.splitlines()[:2])
    assert (started['version'], completed['version']) == ('1.0.0', '1.1.0')
    assert completed['startedAt'] == listed['startedAt']
    for item in (listed, started, completed):
        assert item['attributes'] == {'customer': 'ada'}


def _program(test, name):
    return os.path.join(test.options.build, 'tests', 'client', name)


@pytest.mark.tsan
@pytest.mark.sanitized
def case_a_worker_in_a_loop_passes_a_leader_kill(test):
    cluster = test.cluster(3).form()
    test.pawl_ok('def', 'deploy', test.write('count.yaml', COUNT))
    service = test.spawn('service', [_program(test, 'client_loop_service')])
    wait_until('a running step in every slot', lambda: service.log().count('holding') >= 16)

    cluster.leader().kill()
    service.process.send_signal(signal.SIGUSR1)  # their reports have to find the next leader
    assert service.wait(deadline_s=300) == 0, service.log()
    results = re.findall(r'^result \{"n":(\d+)\}$', service.log(), re.M)
    assert sorted(map(int, results)) == list(range(3, 103))


@pytest.mark.sanitized
def case_the_examples_for_epoll_and_libuv(test):
    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', os.path.join(ROOT, 'examples/hello/hello.yaml'))
    for loop in ('epoll', 'libuv'):
        service = test.spawn(loop, [_program(test, f'client_example_{loop}'), 'Ada', '"Zoë" %s'])
        wait_until('both greetings', lambda s=service: s.log().count('\n') >= 2)
        service.terminate()
        assert service.wait() == 0, service.log()
        assert sorted(service.log().splitlines()) == ['hello "Zoë" %s', 'hello Ada']
        wait_until('the worker to leave',
                   lambda: not test.pawl_ok('-o', 'json', 'worker', 'ls').json['workers'])


@pytest.mark.sanitized
def case_the_client_and_the_worker_of_the_guide(test):
    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', os.path.join(ROOT, 'examples/tutorial/order.yaml'))

    def order(name):
        return test.spawn(name, [_program(test, 'client_example_order'), 'o-1', '1 "Main" St'])

    # One client dies after its signal, one finds the run open, and one finds it finished.
    killed = order('killed')
    wait_until('the signal', lambda: 'approved' in test.pawl('wf', 'history', 'o-1').out)
    killed.kill()
    waiting = order('waiting')
    worker = test.spawn('worker', [_program(test, 'client_example_worker')])
    assert (waiting.wait(), waiting.log()) == (0, 'o-1: shipped to 1 "Main" St\n')
    late = order('late')
    assert (late.wait(), late.log()) == (0, 'o-1: shipped to 1 "Main" St\n')
    assert re.findall(r'^o-1: (.*)', worker.log(), re.M) == ['reserve', 'charge', 'ship']

    wrong = test.pawl('wf', 'start', 'order', '-i', '{"item": "book", "amount": false}', '--wait')
    assert 'the argument "amount" is a boolean; expected a number' in wrong.err, wrong
    worker.terminate()
    assert worker.wait() == 0, worker.log()


def case_the_starter_reports_an_unreachable_cluster_and_a_rejection(test):
    [node] = test.cluster(1).form().nodes
    program, credential = _program(test, 'client_example_worker'), test.path('few.pawl')
    test.pawl_ok('auth', 'create', 'few', '--can', 'serve:reserve', '--out', credential,
                 namespace='default')
    rejected = test.spawn('rejected', [program], dict(test.environment, PAWL_CONNECTION=credential))
    assert rejected.wait() == 1
    assert re.search('has rejected the worker: .*release', rejected.log())

    node.kill()
    worker = test.spawn('worker', [program])
    wait_until('the reason',
               lambda: f'is starting: cannot reach the cluster: {node.client}' in worker.log())
    node.start()
    wait_until('the recovery', lambda: 'the worker is serving' in worker.log())
    node.kill()
    wait_until('the outage', lambda: 'is reconnecting: cannot reach the cluster' in worker.log())


def case_the_guide_turns_an_exception_into_a_failure(test):
    guide = Path(ROOT, 'docs/reference/c.md').read_text()
    [guard] = re.findall(r'^```cpp\n(.*?)^```$', guide, re.S | re.M)
    hello = Path(ROOT, 'examples/hello/hello.c').read_text()
    hello = hello.replace('(void)user;', 'throw std::bad_exception();')
    source = test.write('hello.cc', guard + hello.replace(', greet,', ', guarded<greet>,'))
    library = os.path.abspath(os.path.join(test.options.build, 'client'))
    subprocess.run(['c++', source, '-o', test.path('hello'), f'-I{library}/installed',
                    f'-L{library}', f'-Wl,-rpath,{library}', '-lpawl'], check=True)

    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', os.path.join(ROOT, 'examples/hello/hello.yaml'))
    worker = test.spawn('worker', [test.path('hello')])
    test.pawl_ok('wf', 'start', 'hello', '--id', 'one', '-i', '{"name": "Ada"}')
    wait_until('the failure', lambda: 'bad_exception' in test.pawl_ok('-o', 'json', 'wf', 'history',
                                                                      'one').out)
    assert worker.is_running()


def test_the_cli_encodes_the_values_of_baggage(test):
    test.cluster(1).form()
    document = {'dsl': '1.0.3', 'namespace': 'default', 'name': 'noted', 'version': '1.0.0'}
    tasks = [{'a': {'listen': {'to': {'one': {'with': {'type': 'go'}, 'correlate': {}}}}}}]
    test.pawl_ok('def', 'deploy', '-', stdin=json.dumps({'document': document, 'do': tasks}))
    typed = r'user=Zoë L, rate = 5% ;p=a b,path="a\b",kept=a%2Cb==,empty='
    encoded = 'user=Zo%C3%AB%20L, rate = 5%25 ;p=a%20b,path=%22a%5Cb%22,kept=a%2Cb==,empty='

    test.pawl_ok('wf', 'start', 'noted', '--id', 'typed', '--baggage', typed)
    test.pawl_ok('wf', 'start', 'noted', '--id', 'encoded', '--baggage', encoded)
    test.pawl_ok('wf', 'signal', 'signalled', 'go', '--start', 'noted', '--baggage', typed)
    for name in ('typed', 'encoded', 'signalled'):
        assert test.pawl_ok('-o', 'json', 'wf', 'show', name).json['baggage'] == encoded

    longest = 'a=' + 'x' * 2046
    test.pawl_ok('wf', 'start', 'noted', '--baggage', longest)
    for wrong in ('tenant', 'a b=1', 'user=L, Ada', longest + 'x', longest + 'é' * 5000):
        rejected = test.pawl('wf', 'start', 'noted', '--baggage', wrong)
        assert rejected.code != 0
        assert 'baggage' in rejected.err
