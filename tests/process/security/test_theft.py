"""What a stolen credential and an expired one open, by every command there is; and a deleted one,
by whatever it has begun."""
import base64
import os
import re

from cluster import SUPPORT, Failed, wait_until
from seals import CLIENT, Seal
from stranger import STATUS, Stranger

HOLD = os.path.join(SUPPORT, 'hold.yaml')
DENIED = 6

SOME_BATCH = '018c0d6e-2f60-7a31-9d2b-5a0c6d1f7e42'
# Command -> what follows it; the right that it needs.
ASKING = {
    'cluster remove': ('n3', 'admin'), 'cluster voters': ('1', 'admin'),
    'cluster transfer': ('', 'admin'), 'cluster token': ('create', 'admin'),
    'cluster unblock': ('', 'admin'), 'cluster standby': ('n3', 'admin'),
    'cluster resume': ('', 'admin'),
    'auth create': ('thief --can admin --out {directory}/thief', 'admin'),
    'auth ls': ('', 'admin'), 'auth delete': ('guest', 'admin'), 'auth whoami': ('', 'known'),
    'auth issued': ('', 'admin'), 'auth unblock': ('sso:ada', 'admin'),
    'auth can-i': ('start', 'known'), 'audit': ('', 'admin'), 'node drain': ('n1', 'admin'),
    'node resume': ('n1', 'admin'), 'node status': ('', 'known'),
    'backup create': ('{directory}/stolen', 'admin'), 'def deploy': (HOLD, 'deploy'),
    'def delete': ('hold@1.0.0', 'deploy'),
    'def withdraw': ('hold@1.0.0', 'deploy'),
    'def restore': ('hold@1.0.0', 'deploy'),
    'def stats': ('hold', 'read'), 'node maintain': ('n1', 'admin'),
    'def ls': ('', 'read'), 'def show': ('hold', 'read'), 'wf start': ('hold', 'start'),
    'wf show': ('kept', 'read'), 'wf result': ('kept --timeout 5s', 'read'), 'wf ls': ('', 'read'),
    'wf follow': ('kept --timeout 5s', 'read'), 'wf value': (f'kept {"0" * 64}', 'read'),
    'wf history': ('kept', 'read'), 'wf why': ('kept', 'read'),
    'events': ('', 'read'), 'archive': ('{directory}/stolen-runs --older-than 1s', 'read'),
    'wf cancel': ('kept --by id', 'control'), 'wf terminate': ('kept --by id', 'control'),
    'wf pause': ('kept --by id', 'control'), 'wf resume': ('kept --by id', 'control'),
    'wf retry': ('kept --by id', 'control'), 'wf skip': ('kept --by id', 'control'),
    'wf settle': ('kept --by id --effect none', 'control'),
    'wf set': ('kept --by id --variables {{"a":1}}', 'control'),
    'wf signal': ('kept approved --by id', 'signal'), 'event publish': ('order.paid', 'signal'),
    'step complete': (f'{SOME_BATCH}/do/0/a/0', 'serve'),
    'step fail': (f'{SOME_BATCH}/do/0/a/0', 'serve'),
    'task ls': ('', 'work'), 'task show': ('any', 'work'), 'task claim': ('any', 'work'),
    'task complete': ('any', 'work'),
    'task release': ('any', 'control'), 'task reassign': ('any --to bob', 'control'),
    'request forms': ('', 'request'), 'request submit': ('hold', 'request'),
    'request ls': ('', 'request'), 'request show': ('any', 'request'),
    'request complete': ('any', 'request'), 'request withdraw': ('any', 'request'),
    'wf move': ('kept --by id --to approve', 'control'), 'wf count': ('', 'read'),
    'wf migrate': ('kept --by id --to 2.0.0', 'control'),
    'wf fork': ('kept --by id --from charge', 'control'),
    'wf delete': ('kept --by id', 'control'), 'incident ls': ('', 'read'),
    'incident show': ('step-failed', 'read'),
    'incident resolve': ('step-failed retry', 'control'), 'retention set': ('1h', 'control'),
    'retention unset': ('', 'control'), 'retention ls': ('', 'read'),
    'retention suspend': ('', 'control'), 'retention resume': ('', 'control'),
    'schedule pause': ('kept', 'control'), 'schedule resume': ('kept', 'control'),
    'schedule trigger': ('kept', 'control'), 'schedule ls': ('', 'read'),
    'schedule backfill': ('kept 2026-01-01T00:00:00Z 2026-01-02T00:00:00Z', 'control'),
    'schedule set': ('kept:a --every 1h', 'control'), 'schedule rm': ('kept:a', 'control'),
    'schedule stop-backfill': ('kept', 'control'),
    'limit set': ('charge running=1', 'control'), 'limit rm': ('charge', 'control'),
    'limit pause': ('charge', 'control'), 'limit resume': ('charge', 'control'),
    'limit ls': ('', 'read'), 'limit show': ('charge', 'read'),
    'quota set': ('open=1', 'admin'), 'quota rm': ('', 'admin'),
    'quota ls': ('', 'read'), 'quota show': ('', 'read'), 'event usage': ('', 'read'),
    'batch cancel': ('--query status=running --yes', 'control'),
    'batch terminate': ('--query status=running --yes', 'control'),
    'batch pause': ('--query status=running --yes', 'control'),
    'batch resume': (SOME_BATCH, 'control'), 'batch stop': (SOME_BATCH, 'control'),
    'batch retry': ('--query status=faulted --yes', 'control'),
    'batch skip': ('--query status=faulted --evaluate', 'control'), 'wf keys': ('', 'read'),
    'batch settle': ('--query status=faulted --effect none --yes', 'control'),
    'batch migrate': ('--query status=running --to 2.0.0 --yes', 'control'),
    'batch signal': ('approved --query status=running --yes', 'control'),
    'batch delete': ('--query status=faulted --yes --only-these', 'control'),
    'batch ls': ('', 'read'), 'batch show': (SOME_BATCH, 'read'),
    'top': ('', 'read'), 'worker ls': ('', 'read'), 'worker show': ('honest', 'read'),
    'worker drain': ('honest', 'control'), 'worker resume': ('honest', 'control'),
    'node defragment': ('n1', 'admin'),
    'run': ('--type payment.charge -- cat', 'serve'), 'connect': ('http', 'serve')}
# These ask no cluster, or a node that has none; and what a status shows says each node for itself.
OTHERS = {'cluster prepare', 'sql serve', 'sql schema', 'backup ls',
          'cluster init', 'cluster join', 'cluster status', 'backup inspect', 'backup verify',
          'backup restore', 'offline check', 'offline recover', 'def lint', 'def test', 'def graph',
          'def diff', 'def schema', 'context add', 'context use', 'context ls', 'context show',
          'context rm', 'expr', 'version', 'dev', 'offline import', 'auth token', 'gateway',
          'chaos wait',
          'def types', 'health', 'sso', 'stats', 'traces', 'kafka', 'hooks', 'init', 'serve',
          'secret create', 'secret rotate', 'file put', 'file get', 'file rm', 'def simulate'}


def _create(test, name, *words, namespace):
    path = test.path(f'{name}.pawl')
    test.pawl_ok('auth', 'create', name, '--out', path, *words, namespace=namespace)
    return path


def _by(test, path, command, namespace):
    words = ASKING[command][0].format(directory=test.directory).split()
    return test.pawl('--connection', path, *command.split(), *words, namespace=namespace)


def _what_is_there(test):
    return [test.pawl_ok('-o', 'json', *words, namespace='shop').json
            for words in (('wf', 'history', 'kept'), ('def', 'ls'), ('audit',),
                          ('retention', 'ls'))]


def case_every_command_with_what_is_not_yours(test):
    test.cluster(1).form()
    offered = test.commands()
    test.check('every command is tried', offered == set(ASKING) | OTHERS,
               offered ^ (set(ASKING) | OTHERS))
    test.pawl_ok('def', 'deploy', HOLD)
    test.pawl_ok('wf', 'start', 'hold', '--id', 'kept', namespace='shop')
    stolen = _create(test, 'stolen', '--can',
                     'start,signal,read,deploy,control,work,request,serve:*', namespace='guest')
    expired = _create(test, 'expired', '--can', 'admin', '--ttl', '1s', namespace='shop')
    wait_until('a credential to expire',
               lambda: _by(test, expired, 'auth whoami', 'shop').code == DENIED)
    before = _what_is_there(test)
    for command, (_, right) in ASKING.items():
        outcome = _by(test, expired, command, 'shop')
        test.check(f'{command}: not with an expired credential', outcome.code == DENIED, outcome)
        if right != 'known':
            outcome = _by(test, stolen, command, 'shop')
            test.check(f'{command}: not in a namespace of others', outcome.code == DENIED, outcome)
    test.check('nothing has changed', _what_is_there(test) == before)


def _connect(node, path):
    """Somebody who holds it, at this node."""
    with open(path) as file:
        secret = re.search(r'secret=([\w-]+)', file.read())[1]
    stranger = Stranger(node.client, seal=Seal(CLIENT, base64.urlsafe_b64decode(secret + '=')))
    if stranger.greet().ask(STATUS, {}).get(2, 0) != 0:
        raise Failed('a credential is not known')
    return stranger


def case_deleted_while_it_is_used(test):
    """On every node, with a step at hand and a result awaited."""
    cluster = test.cluster(3).form()
    test.pawl_ok('def', 'deploy', HOLD)
    path = _create(test, 'till', '--can', 'start,read,serve:*', namespace='shop')
    test.pawl_ok('--connection', path, 'wf', 'start', 'hold', '--id', 'one')
    serve = ('run', '--type', 'payment.charge', '--grace', '1s', '--')
    begun = test.path('begun')
    worker = test.spawn('worker', test.words('--connection', path, *serve, 'sh', '-c',
                                             f'touch {begun}; sleep 600'))
    awaited = test.spawn('awaited', test.words('--connection', path, 'wf', 'result', 'one'))
    wait_until('the step to run', lambda: os.path.exists(begun))
    connections = [wait_until(f'{node.name} to know it', lambda: _connect(node, path))
                   for node in cluster.nodes]
    test.pawl_ok('auth', 'delete', 'till')
    for node, connection in zip(cluster.nodes, connections):
        test.check(f'{node.name} closes its connection', connection.is_closed_by_node())
        outcome = test.pawl('--connection', path, 'auth', 'whoami', nodes=node.client)
        test.check(f'{node.name} lets it in no more', outcome.code == DENIED, outcome)
    test.check('who awaits a result is told', awaited.wait() == DENIED, awaited.log())
    test.check('its worker ends', worker.wait() == DENIED, worker.log())
    test.spawn('honest', test.words(*serve, 'echo', '"honest"', namespace='shop'))
    result = test.pawl_ok('wf', 'result', 'one', namespace='shop')
    test.check('somebody else ends its step', 'honest' in result.out, result)
