"""Credentials, rights, tokens and the audit trail, by their commands and over sealed links."""
import os
import resource
import signal
import stat
import subprocess

import pytest

from cluster import ROOT, wait_until

HELLO = os.path.join(ROOT, 'examples', 'hello', 'hello.yaml')
DENIED = 6


def _one(test):
    """A cluster of one node, on which the tests are somebody who can open its socket."""
    cluster = test.cluster(1).form()
    test.pawl_ok('def', 'deploy', HELLO, at=cluster.nodes[0])
    return cluster.nodes[0]


def _create(test, node, name, *words, **named):
    path = test.path(f'{name}.pawl')
    test.pawl_ok('auth', 'create', name, '--out', path, *words, at=node, **named)
    return path


def _by(test, path, *words, **named):
    return test.pawl('--connection', path, *words, **named)


@pytest.mark.quick
def case_a_credential_opens_what_it_says_and_nothing_else(test):
    node = _one(test)
    path = _create(test, node, 'till', '--can', 'start,serve:payment.*')
    test.check('only its owner can read it', stat.S_IMODE(os.stat(path).st_mode) == 0o600)
    started = _by(test, path, 'wf', 'start', 'hello', '-i', '{"name": "Ada"}')
    test.check('what it may do is done', started.code == 0, started)
    run = _by(test, path, '-o', 'json', 'wf', 'start', 'hello', '--id', 'one').json['run']
    boss = _create(test, node, 'boss', '--can', 'control')
    _by(test, boss, 'wf', 'pause', run, '--by', 'run')
    history = test.pawl_ok('-o', 'json', 'wf', 'history', run, at=node).json['events']
    test.check('who has paused a workflow is on its record, by the name of his credential',
               any(event.get('actor', '').startswith('boss (') for event in history), history)
    refused = _by(test, path, 'def', 'deploy', HELLO)
    test.check('what it may not do is refused, and the right is named',
               refused.code == DENIED and 'deploy' in refused.err, refused)
    refused = _by(test, path, 'wf', 'start', 'hello', namespace='other')
    test.check('its rights end with its namespace',
               refused.code == DENIED and 'other' in refused.err, refused)
    who = _by(test, path, '-o', 'json', 'auth', 'whoami').json
    test.check('it knows who it is', who['name'] == 'till' and
               who['permissions'] == ['default/start', 'default/serve:payment.*'], who)
    answers = [_by(test, path, 'auth', 'can-i', right).code
               for right in ('start', 'serve:payment.charge', 'read', 'serve:mail')]
    test.check('and what it may do', answers == [0, 0, DENIED, DENIED], answers)
    shop = _create(test, node, 'shop', '--can', 'start', namespace='shop')
    answers = [_by(test, shop, 'auth', 'can-i', right).code for right in ('start', 'default/start')]
    test.check('a credential for a namespace connects to it', answers == [0, DENIED], answers)
    again = test.pawl('auth', 'create', 'till-2', '--can', 'read', '--out', path, at=node)
    test.check('a file that is there is left alone', again.code != 0, again)
    names = [one['name'] for one in
             test.pawl_ok('-o', 'json', 'auth', 'ls', at=node).json['credentials']]
    test.check('and nothing was made for it', 'till' in names and 'till-2' not in names, names)
    os.chmod(path, 0o644)
    test.check('a file that others can read is refused',
               _by(test, path, 'auth', 'whoami').code != 0)


def case_a_deleted_credential_opens_nothing(test):
    node = _one(test)
    path = _create(test, node, 'worker', '--can', 'serve:*')
    worker = test.spawn('worker', test.words('--connection', path, 'run', '--type', 'a', '--',
                                             'cat'))
    wait_until('the worker to serve', lambda: 'serving a' in worker.log())
    test.pawl_ok('auth', 'delete', 'worker', at=node)
    refused = _by(test, path, 'auth', 'whoami')
    test.check('it is not known any more', refused.code == DENIED, refused)
    test.check('its worker ends, and says why', worker.wait() == DENIED, worker.log())
    again = test.pawl('auth', 'delete', 'worker', at=node)
    test.check('there is nothing to delete a second time', again.code == 3, again)


def case_what_was_done_is_on_record(test):
    node = _one(test)
    boss = _create(test, node, 'boss', '--can', 'admin')
    _by(test, boss, 'auth', 'create', 'till', '--can', 'start', '--out', test.path('t.pawl'))
    _by(test, boss, 'auth', 'delete', 'till')
    _by(test, boss, 'backup', 'create', test.path('backup'))
    acts = _by(test, boss, '-o', 'json', 'audit', '--limit', 5).json['records']
    told = [(act['operation'], act['actor']) for act in acts]
    test.check('who has done what, the newest first', told == [
        ('backup-created', 'boss'), ('credential-deleted', 'boss'), ('credential-created', 'boss'),
        ('credential-created', 'local'), ('definition-deployed', 'local')], told)


@pytest.mark.quick
def case_a_token_lets_one_node_in(test):
    cluster = test.cluster(3).start()
    first, second, third = cluster.nodes
    test.pawl_ok('cluster', 'init', '--voters', 1, at=first)
    token = test.pawl_ok('cluster', 'token', 'create', at=first).out.strip()
    joined = test.pawl('cluster', 'join', token, at=second)
    test.check('a node joins with it', joined.code == 0, joined)
    joined = test.pawl('cluster', 'join', token, at=second)
    test.check('the same node may ask again', joined.code == 0, joined)
    refused = test.pawl('cluster', 'join', token, at=third)
    test.check('another one is refused', refused.code != 0 and 'token' in refused.err, refused)
    bound = test.pawl_ok('cluster', 'token', 'create', 'n9', '--name', 'spare', at=first)
    refused = test.pawl('cluster', 'join', bound.out.strip(), at=third)
    test.check('a token for names is for these names', refused.code != 0, refused)
    test.pawl_ok('cluster', 'token', 'delete', 'spare', at=first)
    bound = test.pawl_ok('cluster', 'token', 'create', 'n3', at=first).out.strip()
    joined = test.pawl('cluster', 'join', bound, at=third)
    test.check('and lets them in', joined.code == 0, joined)


def _names(test, node):
    return {one['name'] for one in
            test.pawl_ok('-o', 'json', 'auth', 'ls', at=node).json['credentials']}


def _run(test, node, *words, **named):
    return subprocess.run(test.words(*words, at=node), capture_output='stdout' not in named,
                          text=True, env=test.environment, check=False, **named)


def _no_room():
    """For any file of this process."""
    signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    resource.setrlimit(resource.RLIMIT_FSIZE, (0, resource.RLIM_INFINITY))


def case_full_disks(test):
    node = _one(test)
    path = test.path('till.pawl')
    # what it says goes to a pipe, which has room
    failed = _run(test, node, 'auth', 'create', 'till', '--can', 'start', '--out', path,
                  preexec_fn=_no_room)
    test.check('a credential that cannot be written is not made',
               failed.returncode == 1 and 'cannot write' in failed.stderr and
               not os.path.exists(path) and 'till' not in _names(test, node), failed)
    with open('/dev/full', 'w') as full:
        failed = _run(test, node, 'cluster', 'token', 'create', '--name', 'lost', stdout=full,
                      stderr=subprocess.PIPE)
    test.check('an answer that cannot be written is an error, and says what was done',
               failed.returncode == 1 and 'is done' in failed.stderr and
               'lost' in _names(test, node), failed)


def case_killed(test):
    """Whenever it is, there is no credential without its file, and no file that is half one."""
    node = _one(test)
    for failpoint, is_known in (('credential-file-written', False), ('credential-created', True)):
        path = test.path(f'{failpoint}.pawl')
        test.pawl_killed_at(failpoint, 'auth', 'create', failpoint, '--can', 'start', '--out', path,
                            at=node)
        outcome = _by(test, path, 'auth', 'whoami')
        test.check(f'killed at {failpoint}, its file is whole',
                   outcome.code == (0 if is_known else DENIED), outcome)
        test.check('and works if the cluster has it', (failpoint in _names(test, node)) == is_known)


def case_twice_at_once(test):
    node = _one(test)
    paths = [test.path(f'{number}.pawl') for number in range(4)]
    commands = [test.spawn(path, test.words('auth', 'create', 'till', '--can', 'start', '--out',
                                            path, at=node)) for path in paths]
    codes = sorted(command.wait() for command in commands)
    test.check('one of them makes it', codes == [0, 4, 4, 4], codes)
    left = [path for path in paths if os.path.exists(path)]
    test.check('and its file is the one that is left, and works',
               len(left) == 1 and _by(test, left[0], 'auth', 'whoami').code == 0, left)


def case_no_home(test):
    """The cluster is there, and the command says what is missing."""
    for what, home in (('without a home', None), ('in one that is none', test.write('file', ''))):
        node = test.cluster(1).start().nodes[0]
        test.environment.pop('HOME', None)
        test.environment.pop('XDG_CONFIG_HOME', None)
        if home:
            test.environment['HOME'] = home
        outcome = test.pawl_ok('cluster', 'init', '--voters', 1, at=node)
        test.check(f'{what} nobody is administrator', 'auth create --can admin' in outcome.err and
                   not _names(test, node), outcome)
        for words in (('add', 'node', node.socket), ('use', 'node'), ('ls',), ('show', 'node'),
                      ('rm', 'node')):
            outcome = test.pawl('context', *words)
            test.check(f'{what}: context {words[0]}', outcome.code != 0 and 'error' in outcome.err,
                       outcome)
