"""Open functions that 0.8.0 started on Python 3.11, Go 1.19 or Java 17 meet today's runtimes.

To record the samples, put Go 1.19 and Java 17 first on PATH, and build 0.8.0 with them.
"""

import collections
import functools
import itertools
import json
import re
import subprocess
import sys
from pathlib import Path

import pytest
from cluster import wait_until
from code_programs import Programs
from releases import ROOT, WITH_RUN_LIMITS
from scenario import ask, hold_version, upgrade
from stored.sample import NODE_FILES, Kind, each_sample, stored_node
from stored.test_stored_code import _effects, _raised_worker, _worker

RELEASE = WITH_RUN_LIMITS[0]  # the last one whose SDKs state no runtime
OLD_PYTHON = ROOT / 'build/tools/python3.11'
PYTHON = f'Python {sys.version_info.major}.{sys.version_info.minor}'
PROGRAMS = {'python': 'runtimes.py', 'go': 'runtimes.go', 'java': 'Runtimes.java'}
OLD_RUNTIMES = {'go': (['go', 'version'], ' go1.19'), 'java': (['java', '--version'], ' 17.')}
DIFFERENT = {'python': ('order', 'prices', 'waiters', 'closures', 'reviews'),
             'go': ('ties',), 'java': ('doubles',)}
# The edits that give the programs safe defaults, so that today's SDKs serve the same version.
SAFE = {'python': (r"'1\.0\.0'", r"\g<0>, defaults='safe'"),
        'java': (r'bookTwice\(ctx, [\w.]+\)',
                 r'\g<0>, new example.pawl.function.FunctionOptions().defaults("safe")')}


def _old_worker(programs, release, language):
    test = programs.test
    if language != 'python':
        command, version = OLD_RUNTIMES[language]
        assert version in subprocess.check_output(command, text=True), __doc__
        return _worker(programs, release.build(), language, PROGRAMS[language], 'ledger')

    assert OLD_PYTHON.exists(), 'run scripts/install --tests'
    words = [OLD_PYTHON, '-B', test.path(PROGRAMS[language]), test.path('ledger')]
    return test.spawn(f'old-{next(programs.numbers)}', words,
                      programs.environment | {'PYTHONPATH': f'{release.build()}/sdk/python/src'})


def _new_worker(programs):
    words = [sys.executable, programs.test.path(PROGRAMS['python']), programs.test.path('ledger')]
    return programs.test.spawn(f'new-{next(programs.numbers)}', words, programs.environment)


def _stop(worker):
    worker.terminate()
    worker.wait()


def _waits(programs, name):
    return programs.get(f'workflows/{name}/why')['waits']


def _start(programs, definition, name):
    """Starts a run, and waits until it needs the signal `go` and no step."""
    wait_until(definition, lambda: 'version' in programs.get(f'definitions/{definition}'))
    programs.post('workflows', definition=definition, workflowId=name)

    def is_idle():
        reasons = {wait['reason'] for wait in _waits(programs, name)}
        return 'event' in reasons and reasons <= {'event', 'timer', 'human-task'}
    wait_until(f'{name} to wait', is_idle)


def _go(programs, *names):
    for name in names:
        programs.post(f'workflows/{name}/signals', type='go')


def _incident(programs, name):
    programs.incident(name)
    (wait,) = [wait for wait in _waits(programs, name) if wait['reason'] == 'incident']
    return wait


def _booked(test):
    booked = collections.defaultdict(list)
    for name, item in _effects(test):
        booked[name].append(item)
    return booked


def _start_all(language, test, release, is_safe):
    source = (Path(__file__).with_name('programs') / PROGRAMS[language]).read_text()
    test.write(PROGRAMS[language], re.sub(*SAFE[language], source) if is_safe else source)
    old = Programs(test)
    worker = _old_worker(old, release, language)
    for name in ('steady', *DIFFERENT[language]):
        _start(old, name, name)
    _stop(worker)
    return old


def _record(language, is_safe, test, release):
    test.cluster(1).form()
    _start_all(language, test, release, is_safe)
    return {'language': language}


def _kind(language, is_safe=False):
    return Kind(f'runtime-{language}{"-safe" * is_safe}', (RELEASE,),
                functools.partial(_record, language, is_safe),
                (*NODE_FILES, 'ledger', PROGRAMS[language]))


UNSAFE_JAVA = _kind('java')
SERVED_TODAY = [_kind('python'), _kind('go'), _kind('java', is_safe=True)]
KINDS = [*SERVED_TODAY, UNSAFE_JAVA]


@each_sample(UNSAFE_JAVA)
def test_an_unsafe_java_function_needs_the_released_sdk(test, sample):
    sample.unpack(test)
    stored_node(test).start()
    new = Programs(test, itertools.count(1000))
    _go(new, 'steady')

    worker = _worker(new, ROOT, 'java', PROGRAMS['java'], 'ledger')
    assert worker.wait(120) != 0 and 'without safe defaults' in worker.log()
    _worker(new, RELEASE.build(), 'java', PROGRAMS['java'], 'ledger')
    assert new.output('steady') == '0.5'


@each_sample(*SERVED_TODAY)
def test_a_different_replay_pauses_before_any_effect(test, sample):
    language = sample.unpack(test)['language']
    before = _booked(test)
    stored_node(test).start()
    new = Programs(test, itertools.count(1000))
    if language == 'java':
        _worker(new, ROOT, language, PROGRAMS[language], 'ledger')
    else:
        _raised_worker(new, language, PROGRAMS[language], 'ledger')
    _go(new, 'steady', *DIFFERENT[language])

    for name in DIFFERENT[language]:
        (failed,) = _incident(new, name)['runtimeChange'].items()
        assert failed[0] == 'failed' and failed[1].startswith(f'{language.title()} ')
        assert _booked(test)[name] == before[name]

    new.output('steady')
    steady = _booked(test)['steady']
    assert len(set(steady)) == len(steady) > len(before['steady'])
    (*_, turn) = [event for event in new.history('steady') if event['event'] == 'turn-accepted']
    assert turn['value']['memo']['runtime'] == failed[1]


def _decide(test):
    """Approves the review `a`, and rejects `b`."""
    test.pawl_ok('auth', 'create', 'clerk', '--can', 'default/work', '--out', test.path('clerk'))
    clerk = f'--connection {test.path("clerk")}'
    for task in ask(test, f'{clerk} task ls', 'default')['tasks']:
        decision = json.dumps(task['title'] == 'a')
        ask(test, f'{clerk} task complete {task["id"]} --data {decision}', 'default')


@pytest.mark.parametrize('release', [RELEASE], ids=str)
def test_a_released_worker_finishes_them_beside_new_ones(test, today, release):
    release.programs().use(test)
    nodes = test.cluster(3).form().nodes
    old = _start_all('python', test, release, is_safe=True)
    before = _booked(test)

    # The released gateway and nodes accept the new SDK's turns and errors.
    worker = _new_worker(old)
    _go(old, 'steady', 'order')
    assert old.output('steady') == ['a', 'b']
    assert 'book' in old.incident('order')
    _start(old, 'order', 'newer')
    _stop(worker)
    old.gateway.kill()

    for node in nodes:
        hold_version(node, release.programs().cluster_version)
        upgrade(test, node, today)
    new = Programs(test, old.numbers)
    for _ in range(3):
        _new_worker(new)
    _go(new, *DIFFERENT['python'][1:])
    for name in DIFFERENT['python']:
        wait = _incident(new, name)
        assert wait['runtimeChange'] == {'failed': PYTHON}
        assert wait['choices'][0]['when'] == 'earlier-runtime'
        assert _booked(test)[name] == before[name]
    why = test.pawl_ok('wf', 'why', 'order').out
    assert f'has failed on {PYTHON}' in why
    assert 'with a worker on the earlier runtime: pawl wf retry' in why

    _old_worker(new, release, 'python')
    wait_until('all workers', lambda: len([
        each for each in ask(test, 'worker ls', 'default')['workers']
        if 'order:1.0.0' in each['types']]) == 4)
    for name in DIFFERENT['python']:
        new.post(f'workflows/{name}/retry')
    _decide(test)
    _go(new, 'newer')  # which the old worker cannot replay

    assert new.output('reviews') == [True, False]
    assert new.output('prices') == [0.6000000000000001]
    assert _booked(test)['prices'] == [0.6000000000000001, 'last']
    for name in ('order', 'waiters', 'closures', 'newer'):
        assert new.output(name) == ['a', 'b']
        assert sorted(_booked(test)[name]) == ['a', 'b', 'last']
