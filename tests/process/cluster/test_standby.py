"""A standby at a second site. The first case runs the manual's commands for separate nodes."""
import collections
import pathlib
import re
import shlex
import shutil
import subprocess
import threading
import time

import pytest

from cluster import ROOT, wait_until
from network import CUT, TEST, Link, machines
from stranger import START, Gone, Stranger

PAGES = ('docs/reference/standby.md', 'docs/reference/separate-parts.md')
DISTANT = Link(delay_s=0.08)
DEFINITION = """
document: { dsl: '1.0.3', namespace: default, name: %s, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do: [ { only: { call: %s, metadata: { pawl: { atMostOnce: true } } } } ]
"""
TICKER = """
document: { dsl: '1.0.3', namespace: default, name: ticker, version: '1.0.0' }
do: [ { tick: { wait: { milliseconds: 40 }, then: tick } } ]
"""


def status(test, node):
    return test.pawl_ok('-o', 'json', 'cluster', 'status', at=node).json


def roles(node):
    return {member['name']: member['role'] for member in node.status()['members']}


def workflows(test, node):
    listed = test.pawl_ok('-o', 'json', 'wf', 'ls', '--limit', 1000, at=node)
    return {each['workflowId'] for each in listed.json['workflows']}


def deploy(test):
    for name in ('idle', 'charge'):
        test.pawl_ok('def', 'deploy', '-', stdin=DEFINITION % (name, name))


def charge_at(test, node):
    """Starts a worker that knows only this node, and books its charges in a shared file."""
    script = f'echo "$PAWL_WORKFLOW_ID" >>{test.path("books")}'
    test.spawn(f'worker-{node.name}',
               test.words('run', '--type', 'charge', '--', 'sh', '-c', script, at=node))


def wait_stopped(nodes):
    for node in nodes:
        wait_until(f'{node.name} to stop',
                   lambda node=node: 'was abandoned' in node.status().get('stoppedBecause', ''))


def promote(test, node):
    old = node.status()['cluster']
    node.kill()
    test.pawl_ok('offline', 'recover', '--resume', '--data', node.data, '--abandon', old)
    node.start()


def add_standby(test, cluster):
    """Forms the cluster without its last node, which becomes the standby."""
    far = cluster.nodes.pop()
    cluster.form()
    test.pawl_ok('cluster', 'join', cluster.nodes[0].token(), at=far.start())
    test.pawl_ok('cluster', 'standby', far.name)
    deploy(test)
    return far


def two_sites(test, count, near_count):
    if not test.is_isolated:
        pytest.skip('needs the permission to create namespaces')
    network, cluster = machines(test, count)
    hosts = [node.host for node in cluster.nodes]
    network.set_both(DISTANT, hosts[:near_count], hosts[near_count:])
    return network, cluster


class Runbook:
    """Runs the pages' blocks in the order in which a case asks for them."""

    def __init__(self, test, network, nodes):
        self.test, self.network, self.values = test, network, {}
        self.nodes = {node.name: node for node in nodes}

    def run(self, heading, block=0):
        text = ''.join(pathlib.Path(ROOT, page).read_text() for page in PAGES)
        section = text.split(f'\n## {heading}\n')[1].split('\n## ')[0]
        for line in re.findall(r'```sh\n(.*?)```', section, re.S)[block].splitlines():
            command, names = line.split('# on ')
            for name in names.split(', '):
                output = self.command(self.nodes[name], command)
        return output

    def command(self, node, text):
        text = text.replace('/var/lib/pawl', node.data).replace('/var/tmp', self.test.directory)
        words = [self.values.get(word, word) for word in shlex.split(text)]
        if words[0] == 'systemctl':
            return {'stop': node.stop, 'start': node.start}[words[1]]()
        if words[-1] == '&':
            copy = self.test.spawn('drill', self.network.words(node.host, words[:-1]))
            return wait_until('the copy to serve', lambda: 'role=leader' in copy.log())
        if 'remove' in words:
            return wait_until('the learners to catch up',
                              lambda: self.test.pawl_ok(*words[1:], at=node), every_s=0.5)
        ended = subprocess.run(self.network.words(node.host, words), capture_output=True, text=True,
                               env={**self.test.environment, 'PAWL_CONNECTION': node.socket},
                               check=False)
        is_plan = words[1:] == ['offline', 'recover', '--data', node.data]
        assert ended.returncode == int(is_plan), ended
        if is_plan:
            assert 'asOf' in ended.stdout
            self.values['CLUSTER'] = re.search(r'--abandon (\S+)', ended.stdout)[1]
        if 'token' in words:
            self.values['TOKEN'] = ended.stdout.strip()
        return ended.stdout


class Load(threading.Thread):
    """Starts up to 200 workflows a second at one node, until that node is gone."""

    def __init__(self, node):
        super().__init__(daemon=True)
        self.node, self.acknowledged = node, {}
        self.start()

    def run(self):
        try:
            with Stranger(self.node.socket, 60) as client:
                client.greet().attach()
                for number in range(900):
                    name = f'load-{number}'
                    if client.ask(START, {1: 'default', 2: 'idle', 4: name}).get(2, 0) == 0:
                        self.acknowledged[name] = time.monotonic()
                    time.sleep(0.005)
        except (Gone, OSError):
            pass


def lose_under_load(test, network, cluster, far):
    """Returns the acknowledged starts, and those that the standby is known to have."""
    leader = cluster.leader()
    load = Load(leader)
    wait_until('starts', lambda: len(load.acknowledged) > 200)
    safe, index = set(load.acknowledged), leader.status()['commitIndex']
    wait_until('the standby', lambda: far.status()['syncedIndex'] >= index)
    network.set_both(CUT, [node.host for node in cluster.nodes], [far.host])
    network.switch.drop_waiting()
    for node in sorted(cluster.nodes, key=lambda node: node is not leader):
        node.kill()
    load.join()
    return load.acknowledged, safe


@pytest.mark.slow
def case_the_runbook(test):
    network, cluster = two_sites(test, 6, 3)
    near, distant = cluster.nodes[:3], cluster.nodes[3:]
    for node, name in zip(distant, ('far', 'far2', 'far3'), strict=True):
        node.name = name
        node.start()
    far, runbook = distant[0], Runbook(test, network, cluster.nodes)
    cluster.nodes = near
    cluster.form()
    runbook.run('A standby among separate nodes')
    deploy(test)
    test.pawl_ok('wf', 'start', 'charge', '--id', 'open')
    cluster.wait_level([*near, far])
    assert 'open' in runbook.run('Drill')
    assert all('stoppedBecause' not in node.status() for node in near)

    acknowledged, safe = lose_under_load(test, network, cluster, far)
    lost_at = time.monotonic()
    runbook.run('A standby among separate nodes', 1)
    kept = workflows(test, far)
    lost = [name for name in acknowledged if name not in kept]
    times = list(acknowledged.values())
    test.note(f'{len(lost)} of {len(times)} starts at {len(times) / (times[-1] - times[0]):.0f}/s '
              f'were lost, the last {times[-1] - times[-len(lost) - 1]:.3f} s; service returned '
              f'after {time.monotonic() - lost_at:.1f} s')
    assert safe <= kept and lost == list(acknowledged)[len(acknowledged) - len(lost):]
    runbook.run('A standby among separate nodes', 2)
    charge_at(test, far)
    test.pawl_ok('wf', 'result', 'open', at=far)
    cluster.nodes = distant
    cluster.wait_voters(3)

    network.heal()
    for node in near:
        node.start()
    wait_stopped(near)
    assert 'still has its old data' in test.pawl('cluster', 'join', far.token(), at=near[0]).err
    assert 'permanently lost' not in str(status(test, near[0]))
    test.pawl_ok('def', 'deploy', '-', stdin=TICKER, at=far)
    test.pawl_ok('wf', 'start', 'ticker', '--id', 'ticker', at=far)
    runbook.run('A standby among separate nodes', 3)
    test.pawl_ok('wf', 'terminate', 'ticker', at=near[0])
    cluster.nodes = near
    cluster.wait_voters(3)
    assert set(roles(cluster.leader())) == {'n1', 'n2', 'n3'}
    assert workflows(test, near[0]) == kept | {'ticker'}
    assert pathlib.Path(test.path('books')).read_text() == 'open\n'


@pytest.mark.slow
def case_a_slow_link_is_reported_and_an_unfenced_site_stops(test):
    network, cluster = two_sites(test, 2, 1)
    old = cluster.nodes[0]
    old.http = old.client.replace('4770', '4772')
    old.more = ['--http', old.http]
    far = add_standby(test, cluster)
    test.pawl_ok('wf', 'start', 'charge', '--id', 'twice')
    network.set(Link(delay_s=0.08, bytes_per_s=8000), [old.host], [far.host])
    large = test.write('large.json', f'"{test.random.randbytes(450_000).hex()}"')
    test.pawl_ok('wf', 'start', 'idle', '--id', 'large', '-i', f'@{large}')
    wait_until('the problem', lambda: any(
        f'standby {far.name} is' in each for each in status(test, old)['problems']))
    lag = re.compile(rf'^pawl_standby_lag_seconds{{standby="{far.name}"}} (\S+)', re.M)
    wait_until('the metric', lambda: float(lag.search(old.metrics())[1]) > 5)
    network.heal()
    cluster.wait_level([old, far])
    wait_until('the lag to end', lambda: status(test, old)['nodes'][1]['lagMs'] < 5000)

    network.set_both(CUT, [old.host], [far.host, TEST])
    test.pawl_ok('wf', 'start', 'idle', '--id', 'lost', at=old)
    charge_at(test, old)
    test.pawl_ok('wf', 'result', 'twice', at=old)
    promote(test, far)
    charge_at(test, far)
    test.pawl_ok('wf', 'result', 'twice', at=far)
    books = pathlib.Path(test.path('books')).read_text().split()
    assert collections.Counter(books) == {'twice': 2} and old.status()['role'] == 'leader'
    network.heal()
    wait_stopped([old])
    wait_until('the node to be unready', lambda: old.get('/readyz')[0] == 503)
    assert '\npawl_node_stopped 1' in old.metrics()
    assert workflows(test, far) == {'twice', 'large'}
    old.kill()
    test.pawl_ok('offline', 'recover', '--resume', '--data', old.data,
                 '--rehearsal', test.path('copy'))
    old.data = test.path('copy')
    assert 'lost' in workflows(test, old.start())


def case_a_restarted_old_node_dispatches_nothing_and_workers_follow(test):
    cluster = test.cluster(2)
    far, [old] = add_standby(test, cluster), cluster.nodes
    test.spawn('worker', test.words('run', '--type', 'charge', '--', 'true', nodes=old.client))
    test.pawl_ok('wf', 'start', 'charge', '--wait')
    cluster.wait_level([old, far])
    old.kill()
    promote(test, far)
    test.pawl_ok('wf', 'start', 'charge', '--wait', at=far)
    for _ in range(2):
        wait_stopped([old.start()])
        assert 'role=leader' not in old.said()
        assert 'was abandoned' in test.pawl_expiring('wf', 'ls', nodes=old.client).err
        old.kill()
        far.kill()  # the old node remembers


def case_a_standby_never_votes(test):
    cluster = test.cluster(4)
    far = add_standby(test, cluster)
    first, _, third = cluster.nodes
    assert 'is a voter' in test.pawl('cluster', 'standby', third.name).err
    assert test.pawl('cluster', 'standby', 'nowhere').code == 3
    identity = pathlib.Path(far.path('identity.json')).read_bytes()
    far.kill()
    shutil.rmtree(far.data)
    pathlib.Path(far.data).mkdir()
    pathlib.Path(far.path('identity.json')).write_bytes(identity)
    far.start()
    wait_until('the standby', lambda: status(test, first)['nodes'][3].get('lag') == 0)
    assert test.pawl('cluster', 'remove', third.name).code == 4
    assert test.pawl('cluster', 'transfer', far.name).code == 4
    assert roles(cluster.leader())[far.name] == 'standby'
    for node in cluster.nodes:
        node.stop()
        node.start()
        cluster.wait_level()
    wait_until('its turn to restart', lambda: status(test, first)['restartNext'] == far.name)
    test.pawl_ok('cluster', 'standby', far.name, '--off')
    wait_until('the removal', lambda: test.pawl('cluster', 'remove', third.name).code == 0)
    wait_until('the vote', lambda: roles(first)[far.name] == 'voter')
    audit = test.pawl_ok('audit').out
    assert 'standby-started' in audit and 'standby-ended' in audit


@pytest.mark.slow
def case_a_replacement_is_a_standby(test):
    cluster = test.cluster(2)
    far, [old] = add_standby(test, cluster), cluster.nodes
    far.kill()
    shutil.rmtree(far.data)
    test.pawl_ok('wf', 'start', 'idle', '--id', 'meanwhile')
    far.join = old.token()
    far.start()
    wait_until('the replacement', lambda: far.status().get('node') == 3, deadline_s=120, every_s=1)
    cluster.wait_level([old, far])
    assert roles(old) == {old.name: 'voter', far.name: 'standby'}
    old.kill()
    promote(test, far)
    assert workflows(test, far) == {'meanwhile'}


def case_a_loss_during_a_snapshot_leaves_the_older_data(test):
    cluster = test.cluster(2)
    far, [old] = add_standby(test, cluster), cluster.nodes
    test.pawl_ok('wf', 'start', 'idle', '--id', 'before')
    cluster.wait_level([old, far])
    far.kill()
    large = test.write('large.json', f'"{"x" * 900_000}"')
    names = ['before', *(f'large-{i}' for i in range(16))]
    for name in names[1:]:
        test.pawl_ok('wf', 'start', 'idle', '--id', name, '-i', f'@{large}')
    cluster.compact_logs(lambda: test.pawl_ok('wf', 'start', 'idle'))
    far.failpoints.pause_at('snapshot-between-chunks')
    far.start()
    wait_until('the transfer', lambda: far.failpoints.is_reached('snapshot-between-chunks'))
    old.kill()
    promote(test, far)
    kept = workflows(test, far)  # with the entries that the leader had queued for it
    assert kept == set(names[:len(kept)]) and 0 < len(kept) < len(names)


def case_a_rehearsal_shares_no_key(test):
    cluster = test.cluster(2)
    far, [old] = add_standby(test, cluster), cluster.nodes
    cluster.wait_level([old, far])
    far.kill()
    identity = pathlib.Path(far.path('identity.json')).read_bytes()
    recover = ('offline', 'recover', '--data', far.data, '--rehearsal', test.path('copy'))
    assert 'either' in test.pawl(*recover, '--abandon', old.status()['cluster']).err
    test.pawl_ok(*recover)
    assert test.pawl(*recover).code == 4
    assert pathlib.Path(far.path('identity.json')).read_bytes() == identity
    far.data = test.path('copy')
    assert far.start().status()['clusterKey'] != old.status()['clusterKey']
    old.kill()
    old.start()  # calls the standby's address, where the copy runs
    test.pawl_ok('wf', 'start', 'idle', '--id', 'real', nodes=f'{far.client},{old.client}')
    assert workflows(test, old) == {'real'} and not workflows(test, far)
