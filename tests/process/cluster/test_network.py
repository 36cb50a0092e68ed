"""A shop over networks that are slow, lose, cut one way, flap and swallow: a leader that is heard
goes on to lead, and a node whose only fault is its link catches up."""
import time

import pytest

from cluster import wait_until
from network import BAD, BLACK_HOLE, CUT, FLAPPING, TEST, machines
from shop import Shop

ORDERS = 10  # that a trouble lasts, at least
ELECTION_TIMEOUT_S = 2

pytestmark = pytest.mark.slow


class Troubled:
    """A shop on three machines. One trouble of its links follows the other."""

    def __init__(self, test):
        if not test.is_isolated:
            pytest.skip('needs the permission to create namespaces')
        self.test = test
        self.network, self.cluster = machines(test, 3, election_timeout=f'{ELECTION_TIMEOUT_S}s')
        self.cluster.form()
        self.shop = Shop(test, self.cluster, open_max=10, delay_ms=100).open().start_feed()
        self.shop.wait_ended(10)

    def begin(self, what, link, sources, targets):
        """All links are well but those from each of these to each of those: leader, follower, other
        and test."""
        self.network.heal()
        self.cluster.wait_level()
        self.leader = self.cluster.leader()
        self.follower, self.other = [node for node in self.cluster.nodes if node is not self.leader]
        hosts = {'leader': self.leader.host, 'follower': self.follower.host,
                 'other': self.other.host, 'test': TEST}
        self.what, self.term = what, self.leader.status()['term']
        self.network.set(link, *[[hosts[name] for name in names.split()]
                                 for names in (sources, targets)])

    def wait_replaced(self):
        self.leader, self.follower = self.cluster.leader([self.follower, self.other]), self.leader
        self.term = self.leader.status()['term']

    def check_one_leads(self):
        """For longer than any node waits before it campaigns."""
        end = time.monotonic() + 2 * ELECTION_TIMEOUT_S
        wait_until('every election timeout to pass', lambda: time.monotonic() > end)
        self.shop.wait_more(ORDERS)
        status = self.leader.status()
        self.test.check(f'{self.what}: orders go on under one leader',
                        (status['role'], status['term']) == ('leader', self.term), status)

    def check_catches_up(self, node):
        """With what is committed now, while more is."""
        wanted = self.cluster.leader().status()['commitIndex']
        self.test.check_soon(f'{self.what}: who was troubled catches up',
                             lambda: node.status()['commitIndex'] >= wanted)

    def finish(self):
        self.network.heal()
        self.shop.finish()
        self.cluster.wait_level()
        self.test.note('every node is level again')


def case_slow_links(test):
    """20 Mbit/s, 80 ms and 2 % of the packets lost, one way only; who hears late keeps up."""
    shop = Troubled(test)
    for what, sources, targets in (
            ('a follower is heard late', 'follower', 'leader other'),
            ('a follower hears its leader late', 'leader', 'follower'),
            ('everybody hears the leader late', 'leader', 'follower other test')):
        shop.begin(what, BAD, sources, targets)
        shop.check_one_leads()
        shop.check_catches_up(shop.follower)
    shop.finish()


def case_cuts_of_a_follower(test):
    """The leader stays, and when all is well again nobody is left behind."""
    shop = Troubled(test)
    for what, link, sources, targets in (
            ('a follower does not hear its leader', CUT, 'leader', 'follower'),
            ('a leader does not hear a follower', CUT, 'follower', 'leader'),
            ('large packets to a follower vanish', BLACK_HOLE, 'leader', 'follower')):
        shop.begin(what, link, sources, targets)
        shop.check_one_leads()
        shop.network.heal()
        shop.check_catches_up(shop.follower)
    shop.finish()


def case_cuts_of_the_leader(test):
    """Each costs one election. The former leader does not disturb the next one."""
    shop = Troubled(test)
    others = 'follower other test'
    for what, sources, targets, later in (
            ('nobody hears the leader', 'leader', others, CUT),
            ('the leader hears nobody', others, 'leader', CUT),
            ('the leader is heard every other second', 'leader', others, FLAPPING)):
        shop.begin(what, CUT, sources, targets)
        shop.wait_replaced()
        shop.network.replace(CUT, later)
        shop.check_one_leads()
        shop.network.heal()
        shop.check_catches_up(shop.follower)
    shop.finish()
