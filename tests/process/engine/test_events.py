"""The feed of what happens: in order, each event once, over failovers, deletions and restored
clusters, and honest about what is missing."""
import json

import pytest

FLOW = '''
document: { dsl: '1.0.3', namespace: NAMESPACE, name: NAME, version: '1.0.0' }
do:
  - first: { wait: PT1H }
  - second: { wait: PT1H }
'''


def _open(test, count=3):
    cluster = test.cluster(count).form()
    for space, name in (('shop', 'order'), ('shop', 'refund'), ('lab', 'trial')):
        text = FLOW.replace('NAMESPACE', space).replace('NAME', name)
        test.pawl_ok('def', 'deploy', test.write(f'{name}.yaml', text))
    return cluster


def _lines(text):
    return [json.loads(line) for line in text.splitlines() if line.startswith('{')]


def _events(lines):
    return [line for line in lines if 'event' in line]


def _ask(test, *words, namespace='shop'):
    return _lines(test.pawl_ok('-o', 'json', 'events', *words, namespace=namespace).out)


def _end(test, name, namespace='shop'):
    test.pawl_ok('wf', 'terminate', name, namespace=namespace)


def _start(test, definition, name, namespace='shop'):
    test.pawl_ok('wf', 'start', definition, '--id', name, namespace=namespace)


def _names(events):
    return [(event['workflowId'], event['event']) for event in events]


def case_what_is_followed(test):
    _open(test, 1)
    for definition, name, space in (('order', 'o', 'shop'), ('refund', 'r', 'shop'),
                                    ('trial', 't', 'lab')):
        _start(test, definition, name, space)
    everything = _ask(test, namespace=None)
    test.check('what is of no workflow is told to who follows everything',
               [event['event'] for event in _events(everything)[:3]] == ['definition-deployed'] * 3,
               everything)
    shop = _events(_ask(test))
    test.check('a namespace', {event['workflowId'] for event in shop} == {'o', 'r'}, shop)
    test.check('a definition', {event['workflowId'] for event in
                                _events(_ask(test, '--definition', 'refund'))} == {'r'})
    started = _events(_ask(test, '--type', 'workflow-started,workflow-completed'))
    test.check('types of events', _names(started) == [('o', 'workflow-started'),
                                                      ('r', 'workflow-started')], started)
    history = test.pawl_ok('-o', 'json', 'wf', 'history', 'o', namespace='shop').json['events']
    told = [{key: value for key, value in event.items() if key in history[0] or key in history[-1]}
            for event in shop if event['workflowId'] == 'o']
    test.check('an event is told as in the history', len(told) == len(history) and
               all(told[i]['event'] == history[i]['event'] and told[i]['time'] == history[i]['time']
                   for i in range(len(told))), (told, history))
    wrong = test.pawl('events', '--type', 'workflow-fauled')
    test.check('a type that is none', wrong.code == 1 and "did you mean 'workflow-faulted'" in
               wrong.err, wrong)
    late = test.pawl('events', '--after', '99999999')
    test.check('a place that is none yet', late.code == 1 and 'has not reached' in late.err, late)
    table = test.pawl_ok('events', namespace='shop')
    test.check('a table, and how to go on', table.out.startswith('TIME ') and
               '--after ' in table.err, table)
    rest = test.pawl_ok('events', '--after', table.err.split()[-1], namespace='shop')
    test.check('from there nothing is told twice', len(rest.out.splitlines()) == 1, rest)


def case_followed_over_failovers(test):
    cluster = _open(test)
    follower = test.spawn('follower', test.words('-o', 'json', 'events', '--follow',
                                                 namespace='shop'))
    for i in range(3):
        _start(test, 'order', f'w-{i}')
        test.check_soon(f'w-{i} is told of', lambda: f'"w-{i}"' in follower.log())
        leader = cluster.leader()
        leader.kill()
        _end(test, f'w-{i}')
        leader.start()
    test.check_soon('so is the end', lambda: _names(_events(_lines(follower.log())))[-1:] ==
                    [('w-2', 'workflow-terminated')])
    told, again = _events(_lines(follower.log())), _events(_ask(test))
    test.check('each event was told once, in order', told == again, (told, again))
    test.check('and goes on being so', follower.is_running())


def case_what_is_missing(test):
    _open(test, 1)
    _start(test, 'order', 'kept')
    place = _ask(test)[-1]['next']
    _start(test, 'order', 'gone')
    _start(test, 'trial', 'other', 'lab')
    _end(test, 'gone')
    test.pawl_ok('wf', 'delete', 'gone', namespace='shop')
    _start(test, 'order', 'later')
    lines = _ask(test, '--after', place)
    test.check('what is left is told', {event['workflowId'] for event in _events(lines)} ==
               {'later'}, lines)
    test.check('and that some is missing',
               int(lines[-1]['missingUpToIndex']) > int(place.split('-')[0]), lines)
    people = test.pawl_ok('events', '--after', place, namespace='shop')
    test.check('people are told, too', 'may be missing' in people.err, people)
    test.check('who was there misses nothing',
               _ask(test, '--after', lines[-1]['next'])[-1]['missingUpToIndex'] is None)
    test.check('nor does another namespace',
               _ask(test, '--after', place, namespace='lab')[-1]['missingUpToIndex'] is None)


@pytest.mark.quick
def case_a_restored_cluster(test):
    cluster = _open(test, 1)
    _start(test, 'order', 'before')
    early = _ask(test)[-1]['next']
    backup = test.path('backup.pawl')
    test.pawl_ok('backup', 'create', backup)
    _start(test, 'order', 'lost')
    late = _ask(test)[-1]['next']
    cluster.nodes[0].kill()
    node = test.cluster(1).nodes[0]
    test.pawl_ok('backup', 'restore', '--resume', backup, *node.words()[1:])
    node.start()
    test.pawl_ok('wf', 'start', 'order', '--id', 'after', at=node, namespace='shop')
    for place, is_set_back in ((early, False), (late, True)):
        lines = _lines(test.pawl_ok('-o', 'json', 'events', '--after', place, at=node,
                                    namespace='shop').out)
        test.check('the new cluster goes on from the place',
                   {event['workflowId'] for event in _events(lines)} == {'after'}, lines)
        test.check('and says what has not happened', (lines[-1]['restoredToIndex'] is not None) ==
                   is_set_back, lines)
