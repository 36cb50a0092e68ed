"""What has ended is deleted, by hand or by rule; what runs stays."""
import os
import re
import shlex

from cluster import SUPPORT, wait_until


def _shop(test):
    """A cluster whose workers do all but the approval, for which every trip waits."""
    cluster = test.cluster(3).form()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'saga.yaml'))
    for kind in ('room.book', 'car.book', 'room.cancel', 'car.cancel'):
        test.spawn(kind, test.words('run', '--type', kind, '--', 'sh', '-c',
                                    'cat >/dev/null; echo {}', namespace='shop'))
    return cluster


def _start(test, name):
    test.pawl_ok('wf', 'start', 'saga', '--id', name, namespace='shop')


def _end(test, name):
    # Cancelling a running step would leave an unknown outcome, which retention keeps.
    wait_until('the approval', lambda: 'trip.approve' in test.pawl_ok(
        'wf', 'why', name, namespace='shop').out)
    test.pawl_ok('wf', 'cancel', name, namespace='shop')
    test.pawl('wf', 'result', name, namespace='shop')


def _is_there(test, name):
    return test.pawl('wf', 'show', name, namespace='shop').code == 0


def case_delete(test):
    cluster = _shop(test)
    _start(test, 'first')
    _start(test, 'second')
    early = test.pawl('wf', 'delete', 'first', namespace='shop')
    test.check('what runs is not deleted, and the hint says what to do', early.code == 4
               and 'terminate' in early.err and _is_there(test, 'first'), early)
    _end(test, 'first')
    dry = test.pawl_ok('wf', 'delete', 'first', '--dry-run', namespace='shop')
    test.check('a dry run deletes nothing', 'nothing was changed' in dry.out
               and _is_there(test, 'first'), dry)
    run = test.pawl_ok('-o', 'json', 'wf', 'show', 'first', namespace='shop').json['run']
    test.pawl_ok('wf', 'delete', 'first', namespace='shop')
    cluster.leader().kill()
    for words in (('show', 'first'), ('history', 'first'), ('result', 'first'),
                  ('show', '--by', 'run', run), ('history', '--by', 'run', run)):
        gone = test.pawl('wf', *words, namespace='shop')
        test.check(f'wf {" ".join(words[:-1])} finds nothing of it', gone.code == 3, gone)
    listed = test.pawl_ok('-o', 'json', 'wf', 'ls', namespace='shop').json['workflows']
    test.check('no list has it', [entry['workflowId'] for entry in listed] == ['second'], listed)
    _start(test, 'first')
    test.check('its id is free again', _is_there(test, 'first'))
    _end(test, 'first')
    test.pawl_ok('wf', 'start', 'saga', '--id', 'first', '--on-reuse', 'allow', namespace='shop')
    _end(test, 'first')
    newest = test.pawl('wf', 'delete', 'first', namespace='shop')
    earlier = re.search(r'(?m)^hint: pawl (batch delete .*)$', newest.err)
    test.check('an earlier run of the same id is named', newest.code == 4 and earlier, newest)
    test.pawl_ok(*shlex.split(earlier.group(1)))
    kept = test.pawl_ok('wf', 'ls', '@workflowId = first', namespace='shop').out
    test.check('and deleted by that name', 'first' not in kept, kept)


def _rules(test, namespace):
    """The table, without the line that follows it until the leader has had its next look."""
    listed = test.pawl_ok('retention', 'ls', namespace=namespace).out
    return listed.removesuffix(
        '(the rules are still being applied to workflows that finished earlier)\n')


def case_rules(test):
    cluster = _shop(test)
    for name in ('before', 'open', 'later'):
        _start(test, name)
    _end(test, 'before')
    wrong = test.pawl('retention', 'set', 'soon', namespace='shop')
    test.check('a time that is none changes nothing', wrong.code == 1 and '30d' in wrong.err
               and 'forever' in test.pawl_ok('retention', 'ls', namespace='shop').out, wrong)
    short = test.pawl('retention', 'set', '1s', namespace='shop')
    test.check('too short a time is refused', short.code == 1 and 'ten seconds' in short.err, short)
    test.pawl_ok('retention', 'set', '10s', namespace='shop')
    test.pawl_ok('retention', 'set', 'forever', '--definition', 'kept', namespace='shop')
    rules = _rules(test, 'shop')
    test.check('the rules are listed', re.search(r'(?m)^shop +\(all others\) +10s$', rules)
               and re.search(r'(?m)^shop +kept +forever$', rules), rules)
    everywhere = _rules(test, None)
    test.check('those of all namespaces, unless one is named', everywhere == rules, everywhere)
    _end(test, 'later')
    cluster.leader().kill()
    wait_until('both are gone that have ended', lambda: not _is_there(test, 'before')
               and not _is_there(test, 'later'))
    test.check('what runs stays', _is_there(test, 'open'))
    test.pawl_ok('retention', 'unset', namespace='shop')
    rules = test.pawl_ok('-o', 'json', 'retention', 'ls', namespace='shop').json
    test.check('a rule can be dropped', [rule['definition'] for rule in rules['rules']] == ['kept'],
               rules)
