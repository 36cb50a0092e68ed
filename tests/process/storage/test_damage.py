"""What a node does about a disk that has lost or changed what was on it: it notices, and nothing
acknowledged is lost."""
import contextlib
import glob
import os
import pathlib
import re
import shutil

import pytest

from cluster import SUPPORT, Failed, wait_until

WITHHELD = 'the log or the store has lost data; this node is non-voting until it has caught up'


class Record:
    """Runs whose start was acknowledged."""

    def __init__(self, test):
        self.test, self.ids = test, []
        test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))

    def add(self, count=5, *options):
        for _ in range(count):
            workflow = f'kept-{len(self.ids)}'
            self.test.pawl_ok('wf', 'start', 'hold', '--id', workflow, *options, namespace='shop')
            self.ids.append(workflow)

    def missing(self):
        listed = self.test.pawl_ok('-o', 'json', '--timeout', '30s', 'wf', 'ls', '--limit', 1000,
                                   namespace='shop').json['workflows']
        return set(self.ids) - {instance['workflowId'] for instance in listed}


def _formed(test):
    """Return three nodes whose stores list all voters. Before that, the founder without its log
    knows only itself, and refuses to start."""
    cluster = test.cluster(3).form()
    cluster.wait_level()
    return cluster


def _written_bytes(path):
    """How much of a segment holds records; zeros follow."""
    with open(path, 'rb') as file:
        return len(file.read().rstrip(b'\0'))


def _recorded_offsets(path):
    """Of a segment: every offset at which a byte means something. Padding behind a record's body
    does not (docs/internals/log-format.md)."""
    with open(path, 'rb') as file:
        content = file.read()
    salt, offsets, at = content[32:40], [], 1024
    while any(content[at:at + 48]):
        body_bytes = int.from_bytes(content[at + 8:at + 12], 'little') ^ int.from_bytes(salt[:4],
                                                                                        'little')
        offsets += range(at, at + 48 + body_bytes)
        at += (48 + body_bytes + 7) & ~7
    return offsets


def _flip(path, offset, test):
    with open(path, 'r+b') as file:
        file.seek(offset)
        byte = file.read(1)[0]
        file.seek(offset)
        file.write(bytes([byte ^ (1 << test.random.choice((0, 1, 2, 3, 4, 6, 7)))]))


def _only_two(cluster, one):
    """Leave one running with one other node, so that nothing commits without it."""
    other = next(node for node in cluster.nodes if node is not one)
    for node in cluster.nodes:
        if node is not one and node is not other:
            node.stop()
    return other


def _check_withheld_and_filled(test, cluster, record, node, what, damage):
    """Damage the node while it is down, and let it back: first with one peer alone, then with
    both."""
    node.kill()
    record.add(3)
    damage()
    peers = [peer for peer in cluster.nodes if peer is not node]
    absent = test.random.choice(peers)
    absent.kill()
    node.start()
    wait_until('the node to say that it is damaged', lambda: WITHHELD in node.said())
    test.note(f'{what}: it says so')
    test.check(f'{what}: its vote is withheld',
               wait_until('its status', node.status)['voteWithheld'])
    early = test.pawl('--timeout', '2s', 'wf', 'start', 'hold', '--id', f'early-{len(record.ids)}',
                      namespace='shop')
    test.check(f'{what}: it makes no quorum before it is filled',
               early.code == 5 and node.status()['voteWithheld'], early)
    absent.start()
    cluster.wait_level()
    test.check(f'{what}: its vote is back when it is filled', not node.status()['voteWithheld'])
    cluster.leader()
    missing = record.missing()
    test.check(f'{what}: nothing acknowledged is lost', not missing, missing)
    first = test.random.choice(peers)
    first.kill()
    cluster.leader()
    record.add(1)
    missing = record.missing()
    test.check(f'{what}: it votes and acknowledges again', not missing, missing)
    first.start()
    cluster.wait_level()


@pytest.mark.random
@pytest.mark.slow
def case_truncated_log(test):
    cluster = _formed(test)
    record = Record(test)
    record.add(12)
    for kind in ('in the records', 'behind the records', 'before the records'):
        node = test.random.choice(cluster.nodes)
        node_segment = []

        def damage():
            path = node.newest_segment()
            written, size = _written_bytes(path), os.path.getsize(path)
            if kind == 'in the records':
                length = test.random.randrange(1024, written)
            elif kind == 'behind the records':
                length = test.random.randrange(written, size)
            else:
                length = 1024
            os.truncate(path, length)
            node_segment.append(length)

        _check_withheld_and_filled(test, cluster, record, node, f'log cut {kind}', damage)
        test.note(f'log cut {kind}: {node.name} at {node_segment[0]} bytes')


@pytest.mark.random
def case_changed_log(test):
    cluster = _formed(test)
    record = Record(test)
    record.add(12)
    for _ in range(2):
        node = test.random.choice(cluster.nodes)
        offsets = []

        def damage():
            path = node.newest_segment()
            recorded = _recorded_offsets(path)
            offsets.append(test.random.choice(recorded[:len(recorded) // 2]))
            _flip(path, offsets[0], test)

        _check_withheld_and_filled(test, cluster, record, node, 'changed byte in the log', damage)
        test.note(f'changed byte {offsets[0]} of the log of {node.name}')


@pytest.mark.random
def case_truncated_leader_of_all(test):
    """Everything stops at once, and the log of one node, whichever it was, is shorter
    afterwards."""
    cluster = _formed(test)
    record = Record(test)
    record.add(8)
    for _ in range(2):
        victim = cluster.leader()
        for node in cluster.nodes:
            node.kill()
        path = victim.newest_segment()
        os.truncate(path, test.random.randrange(1024, _written_bytes(path)))
        for node in cluster.nodes:
            node.start(wait=False)
        cluster.wait_level()
        missing = record.missing()
        test.check('the log of the leader cut while all are down: nothing acknowledged is lost',
                   not missing, missing)
        record.add(2)


def _refuses(test, node, what, words):
    node.start(wait=False)
    code = node.wait()
    said = node.said().splitlines()[-1]
    test.check(f'{what} is refused', code == 1 and re.search(words, said), f'{code}: {said}')


@pytest.mark.slow
def case_several_segments(test):
    """A log of several files: catching up over them, also when the older ones are damaged."""
    cluster = _formed(test)
    record = Record(test)
    large = test.write('large.json', '{"card":"4000","note":"%s"}' % ('x' * 900000))
    record.add(20, '-i', f'@{large}')
    late = cluster.followers()[0]
    late.kill()
    newest_before = os.path.basename(late.newest_segment())
    record.add(20, '-i', f'@{large}')
    late.start()
    cluster.wait_level()
    # Older ones may be cut by now: that it went on in a newer one tells.
    newest = os.path.basename(late.newest_segment())
    test.check('a node catches up over several segments',
               newest > newest_before and not record.missing(), (newest_before, newest))
    late.kill()
    record.add(20, '-i', f'@{large}')
    others = [node for node in cluster.nodes if node is not late]
    cluster.wait_level(others)  # an entry is old only when the store has it
    for node in others:
        node.kill()
        newest = node.newest_segment()
        for path in glob.glob(node.path('log', 'segment-*')):
            if path != newest:
                # A recycled segment ends with old content, whose loss would damage no entry.
                end = min(_written_bytes(path), os.path.getsize(path) * 3 // 4)
                os.truncate(path, test.random.randrange(1024, end))
    late.start().status()  # a new leader that has not heard it cuts the log without reading it
    for node in others:
        node.start(wait=False)
    cluster.wait_level()
    test.check('old entries that are damaged cost nobody his vote',
               not any(WITHHELD in node.said() for node in others))
    test.check_soon('who lacks them is filled',
                    lambda: any('old log entries are corrupt' in node.said() for node in others)
                    and 'snapshot received' in late.said())
    test.check('with all that was acknowledged', not record.missing())
    node = test.random.choice(cluster.nodes)
    node.stop()
    shutil.rmtree(node.path('store'))
    node.start()
    cluster.wait_level()
    test.check('nothing acknowledged is lost', not record.missing())


def case_unreadable_log(test):
    """The others rebuild a node whose segment has lost its header, and the file is kept."""
    cluster = _formed(test)
    record = Record(test)
    record.add(5)
    node = cluster.followers()[0]
    path = pathlib.Path(node.newest_segment())
    damaged = bytes(4096) + path.read_bytes()[4096:]
    _check_withheld_and_filled(test, cluster, record, node, 'a zeroed header',
                               lambda: path.write_bytes(damaged))
    kept = path.with_name(path.name.replace('segment', 'corrupt'))
    test.check('the file is kept', kept.read_bytes() == damaged and path.name in node.said())


def case_empty_segment_of_the_only_node(test):
    """The node changes nothing, and the command that it suggests works."""
    cluster = test.cluster(1).form()
    record = Record(test)
    record.add(3)
    node = cluster.nodes[0]
    node.flush()
    node.stop()
    os.truncate(node.newest_segment(), 0)
    files = sorted(glob.glob(node.path('log', 'segment-*')))

    _refuses(test, node, 'an empty segment', 'pawl offline recover')
    test.check('the log is unchanged', sorted(glob.glob(node.path('log', 'segment-*'))) == files)

    plan = test.pawl('offline', 'recover', '--data', node.data)
    abandoned = re.search(r'--abandon ([0-9a-f-]{36})', plan.err)[1]
    test.pawl_ok('offline', 'recover', '--resume', '--data', node.data, '--abandon', abandoned)
    node.start()
    cluster.leader()
    test.check('the runs of the store are recovered', not record.missing())


def case_missing_log(test):
    """A node without its log is filled like one whose log is damaged, also when its store is gone
    as well."""
    cluster = _formed(test)
    record = Record(test)
    record.add(5)
    node = cluster.followers()[0]
    _check_withheld_and_filled(test, cluster, record, node, 'no log',
                               lambda: shutil.rmtree(node.path('log')))

    def damage():
        for name in os.listdir(node.path('log')):
            os.remove(node.path('log', name))
        shutil.rmtree(node.path('store'))

    _check_withheld_and_filled(test, cluster, record, node, 'empty log and no store', damage)


def case_missing_store(test):
    """The store is made again from the log."""
    cluster = _formed(test)
    record = Record(test)
    record.add(12)
    before = test.pawl_ok('-o', 'json', 'wf', 'history', 'kept-3', namespace='shop').json
    for node in cluster.nodes:
        node.stop()
        shutil.rmtree(node.path('store'))
        node.start()
        cluster.wait_level()
    cluster.leader()
    missing = record.missing()
    test.check('every store is made again from the log', not missing, missing)
    after = test.pawl_ok('-o', 'json', 'wf', 'history', 'kept-3', namespace='shop').json
    test.check('and tells the same', before['events'] == after['events'])
    record.add(1)


@pytest.mark.random
def case_changed_identity(test):
    """Every byte of it matters."""
    cluster = test.cluster(1).form()
    node = cluster.nodes[0]
    node.stop()
    path = node.path('identity.json')
    with open(path, 'rb') as file:
        whole = file.read()
    number = whole.index(b'pawl-identity-') + len(b'pawl-identity-')  # it says how to read the rest
    for offset in sorted({number, *test.random.sample(range(len(whole)), 24)}):
        _flip(path, offset, test)
        with open(path, 'rb') as file:
            changed = file.read()
        node.start(wait=False)
        code = node.wait()
        said = node.said().splitlines()[-1]
        other = 'PAWL_VERSION' if offset == number else 'PAWL_WRONG_CLUSTER'
        if code != 1 or not re.search(f'PAWL_CORRUPT|{other}', said):
            raise Failed(f'byte {offset} changed from {whole[offset]:#x} to '
                         f'{changed[offset]:#x}: exit status {code}, {said}')
        with open(path, 'wb') as file:
            file.write(whole)
    test.note('a changed identity is refused, whichever byte it is')
    for length in (0, test.random.randrange(1, len(whole.rstrip()))):
        with open(path, 'wb') as file:
            file.write(whole[:length])
        _refuses(test, node, f'an identity cut to {length} bytes', 'PAWL_CORRUPT')
    os.remove(path)
    _refuses(test, node, 'a log without an identity', 'PAWL_CORRUPT.*identity is missing')
    with open(path, 'wb') as file:
        file.write(whole)
    node.start()
    cluster.leader()
    test.note('the right identity is taken')


def _rot(path, test, bit_count):
    """Bits of the file change, wherever they are: in keys, in values, in LMDB's own pages."""
    size = os.path.getsize(path)
    for _ in range(bit_count):
        _flip(path, test.random.randrange(size), test)


@pytest.mark.random
def case_changed_store(test):
    """Damaged rows are never served, and none is said to be absent that was acknowledged."""
    cluster = _formed(test)
    record = Record(test)
    record.add(24)
    for bit_count in (12, 12, 12, 400):
        cluster.wait_level()
        node, other = test.random.sample(cluster.nodes, 2)
        node.stop()
        _rot(node.path('store', 'data.mdb'), test, bit_count)
        node.start(wait=False)
        wait_until('the node to run', lambda: 'msg="running"' in node.said())
        other.stop()
        for workflow in test.random.sample(record.ids, 6):
            answer = test.pawl('--timeout', '4s', 'wf', 'show', workflow, namespace='shop')
            if answer.code not in (0, 5):
                raise Failed(f'{bit_count} bits of the store of {node.name} changed: {answer}')
            if answer.code == 5:  # its words are in its log
                break
        other.start()
        wait_until('its store to be sound, or replaced', node.has_sound_store)
    cluster.wait_level()
    missing = record.missing()
    test.check('what a damaged store holds is never served, and nothing is lost', not missing,
               missing)


def _change_key(node, workflow):
    """In the store of a node that is down: nothing stands under the workflow's id any more."""
    path = node.path('store', 'data.mdb')
    with open(path, 'rb') as file:
        content = file.read()
    with open(path, 'wb') as file:
        file.write(content.replace(workflow.encode(), workflow[:-1].encode() + b'#'))


@pytest.mark.quick
def case_damaged_node_is_filled(test):
    """One of three finds that its store is damaged, and the others give it another one."""
    cluster = _formed(test)
    record = Record(test)
    record.add(12)
    cluster.wait_level()
    node = cluster.followers()[0]
    node.stop()
    _change_key(node, 'kept-3')
    node.start()
    wait_until('the node to have another store',
               lambda: 'snapshot received' in node.said())
    test.check('it has said what was wrong', 'the store of this node is corrupt' in node.said())
    cluster.wait_level()
    test.check('it is in quarantine no more', 'quarantinedBecause' not in node.status())
    wait_until('its leader to know that, and to hand over',
               lambda: test.pawl('cluster', 'transfer', node.name).code == 0)
    test.check('it leads, and has everything',
               cluster.leader() is node and not record.missing(), record.missing())
    test.pawl_ok('wf', 'show', 'kept-3', namespace='shop')


def case_changed_store_of_the_only_node(test):
    """A workflow's key has changed, so that nothing stands under its id. Nobody is told that there
    is none; and as long as the log has everything, the store is made again from it."""
    cluster = test.cluster(1).form()
    record = Record(test)
    record.add(12)
    cluster.wait_level()
    node = cluster.nodes[0]
    node.stop()
    _change_key(node, 'kept-3')
    node.start()
    why = wait_until('it to say so', lambda: node.status().get('quarantinedBecause'))
    test.check('it says what to do', 'restore a backup' in why, why)
    answer = test.pawl('--timeout', '2s', 'wf', 'show', 'kept-3', namespace='shop')
    test.check('it does not answer from a damaged store', answer.code == 5, answer)
    problems = test.pawl('cluster', 'status')
    test.check('the status of the cluster says so', 'has a corrupt store' in problems.out, problems)
    node.stop()
    node.start()
    test.check('it remembers', node.status().get('quarantinedBecause') == why)
    node.stop()
    shutil.rmtree(node.path('store'))
    node.start()
    cluster.leader()
    missing = record.missing()
    test.check('a new store is made from the log', not missing, missing)


def _open_files(node):
    paths = []
    for link in glob.glob(f'/proc/{node.pid}/fd/*'):
        with contextlib.suppress(FileNotFoundError):
            paths.append(os.readlink(link))
    return paths


def case_shrunk_store(test):
    """A node that runs cannot read its store any more: it says so and begins again without it, as
    the same process, and the others fill it."""
    cluster = _formed(test)
    record = Record(test)
    record.add(12)
    cluster.wait_level()
    node = cluster.followers()[0]
    os.truncate(node.path('store', 'data.mdb'), 2 * 4096)
    while 'the store file is unreadable or corrupt' not in node.said():
        record.add(1)  # until it has touched a page that is gone
    wait_until('the node to have another store',
               lambda: 'snapshot received' in node.said())
    cluster.wait_level()
    test.check('it goes on with another store', node.is_running()
               and 'quarantinedBecause' not in node.status())
    missing = record.missing()
    test.check('nothing acknowledged is lost', not missing, missing)
    stores = [path for path in _open_files(node) if 'data.mdb' in path]
    test.check('the deleted store is closed',
               stores and not any(path.endswith('(deleted)') for path in stores), stores)
