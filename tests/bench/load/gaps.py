"""Not a test: how long nothing is acknowledged while a cluster grows from one node to three and to
five, and shrinks to three, beside the same load without changes.

    build/tools/python/bin/pytest tests/bench/load/gaps.py -s --build build/release [--seconds 20]
"""
import time

from cluster import wait_until
from shop import Shop


def _acknowledged_us(shop):
    """When steps were, in order."""
    return sorted(int(line[1]) for ledger in shop.ledgers for line in ledger.lines()
                  if line[0] == 'ack')


def _longest(times, begin_us, end_us):
    """The longest gap, in milliseconds, and when it began, in seconds."""
    within = [at for at in times if begin_us <= at <= end_us]
    gap, at = max((after - before, before) for before, after in zip(within, within[1:]))
    return gap / 1000, (at - begin_us) / 1e6


def _now_us():
    return time.time_ns() // 1000


def _let_work(seconds):
    end = time.monotonic() + seconds
    wait_until('work to go on', lambda: time.monotonic() > end, deadline_s=seconds + 60)


def _voters(test, count):
    def look():
        report = test.pawl('-o', 'json', '--timeout', '3s', 'cluster', 'status').json
        return len([node for node in report.get('nodes', [])
                    if node['role'] in ('leader', 'follower') and node['up']]) == count
    wait_until(f'{count} voters', look)


def _grow_to(test, cluster, count, running):
    test.pawl_ok('cluster', 'voters', count)
    for node in cluster.nodes[running:count]:
        test.pawl_ok('cluster', 'join', cluster.nodes[0].token(), at=node)
    _voters(test, count)


def _shrink_to_three(test, cluster):
    leader = cluster.leader()
    other = next(node for node in cluster.nodes if node is not leader)
    wait_until('two to leave, the leader with them', lambda: test.pawl(
        'cluster', 'remove', leader.name, other.name, '--voters', 3).code == 0)
    _voters(test, 3)


def case_gaps(test):
    cluster = test.cluster(5).start()
    test.pawl_ok('cluster', 'init', '--voters', 1, at=cluster.nodes[0])
    cluster.enter(cluster.nodes[0])
    shop = Shop(test, cluster, open_max=30, delay_ms=5).open().start_feed()
    shop.wait_ended(100)
    marks = [('one node', _now_us())]
    _let_work(test.options.seconds)
    for what, change in (('1 -> 3', lambda: _grow_to(test, cluster, 3, 1)), ('three nodes', None),
                         ('3 -> 5', lambda: _grow_to(test, cluster, 5, 3)), ('five nodes', None),
                         ('5 -> 3', lambda: _shrink_to_three(test, cluster)),
                         ('three again', None)):
        marks.append((what, _now_us()))
        change() if change else _let_work(test.options.seconds)
        _let_work(1)
    marks.append(('', _now_us()))
    times = _acknowledged_us(shop)
    for (what, begin_us), (_, end_us) in zip(marks, marks[1:]):
        gap_ms, at_s = _longest(times, begin_us, end_us)
        test.note(f'{what}: {(end_us - begin_us) / 1e6:.1f} s, longest gap {gap_ms:.0f} ms '
                  f'after {at_s:.1f} s')
    shop.orders.end()
    test.check('every order ended', shop.feed.wait(180) == 0, shop.feed.log())
