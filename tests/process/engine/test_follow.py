"""Whoever follows what happens sees each event once, whatever becomes of the cluster meanwhile."""
import json
import signal

WAITS = '''
document: { dsl: '1.0.3', namespace: shop, name: waits, version: '1.0.0' }
do:
  - first: { wait: PT1H }
  - second: { wait: PT1H }
  - third: { wait: PT1H }
'''


def _open(test, nodes=3):
    cluster = test.cluster(nodes).form()
    test.pawl_ok('def', 'deploy', test.write('waits.yaml', WAITS))
    return cluster


def _start(test, name):
    return test.pawl_ok('-o', 'json', 'wf', 'start', 'waits', '--id', name,
                        namespace='shop').json['run']


def _events(lines):
    """Of what was printed: events a line, among whatever was said to people."""
    return [json.loads(line) for line in lines.splitlines() if line.startswith('{"event"')]


def _history(test, name):
    return test.pawl_ok('-o', 'json', 'wf', 'history', name, namespace='shop').json['events']


def _follow(test, name, *words):
    return test.spawn(f'follow-{name}', test.words(*words, 'wf', 'history', name, '-f',
                                                   namespace='shop'))


def case_a_workflow_over_failovers(test):
    cluster = _open(test)
    run = _start(test, 'one')
    follower = _follow(test, 'one', '-o', 'json')
    for task in ('first', 'second', 'third'):
        test.check_soon(f'it is at {task}', lambda: f'/{task}"' in follower.log())
        leader = cluster.leader()
        leader.kill()
        test.pawl_ok('wf', 'skip', 'one', '--reason', f'not {task}', namespace='shop')
        leader.start()
    test.check('it ends with the workflow, and well', follower.wait() == 0, follower.log())
    told, history = _events(follower.log()), _history(test, 'one')
    test.check('each event was told once', told == history, (told, history))
    test.check('up to the end', told[-1]['event'] == 'workflow-completed', told[-1])
    again = test.pawl('-o', 'json', 'wf', 'history', run, '-f', namespace='shop')
    test.check('one that has ended is told at once', (again.code, _events(again.out)) ==
               (0, history), again)


def case_what_ends_otherwise(test):
    _open(test, 1)
    _start(test, 'two')
    table = _follow(test, 'two')
    test.check_soon('it follows', lambda: 'wait-started' in table.log())
    stopped = test.spawn('stopped', test.words('wf', 'history', 'two', '-f', namespace='shop'))
    test.check_soon('so does another one', lambda: 'wait-started' in stopped.log())
    stopped.process.send_signal(signal.SIGINT)
    test.check('Ctrl-C ends it', stopped.wait() == -signal.SIGINT)
    table.pause()
    test.pawl_ok('wf', 'terminate', 'two', namespace='shop')
    test.pawl_ok('wf', 'delete', 'two', namespace='shop')
    table.resume()
    test.check('one that was deleted meanwhile is not there', table.wait() == 3, table.log())
    test.check('and may have told more', 'its last events may be missing' in table.log(),
               table.log())
    _start(test, 'three')
    elsewhere = test.pawl('wf', 'history', 'three', '-f', namespace='other')
    test.check('one of another namespace is not there', elsewhere.code == 3 and not elsewhere.out,
               elsewhere)
    _start(test, 'four')
    lasting = _follow(test, 'four')
    test.check_soon('a table is told', lambda: 'wait-started' in lasting.log())
    test.pawl_ok('wf', 'terminate', 'four', namespace='shop')
    test.check('however it ends, following it went well', lasting.wait() == 0, lasting.log())
    rows = test.pawl_ok('wf', 'history', 'four', namespace='shop').out.splitlines()
    test.check('the table has one head', lasting.log().splitlines() == rows, lasting.log())
