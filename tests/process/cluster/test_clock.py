"""The cluster's clock over restarts and failovers: a wait lasts as long as it says, whoever
leads."""
import datetime
import time

from cluster import wait_until

WAIT_S = 6  # longer than all that is done meanwhile
DOWN_S = 4
NEAR_S = 0.5

NAP = f"""
document: {{ dsl: '1.0.3', namespace: default, name: nap, version: '1.0.0' }}
do:
  - rest: {{ wait: {{ seconds: {WAIT_S} }} }}
"""


def _is_clock_right(node):
    """As far as it can be seen from here: its answer was given between two looks at this machine's
    clock."""
    before = time.time()
    clock = node.status()['clockUs'] / 1e6
    return before - NEAR_S <= clock <= time.time() + NEAR_S


def case_lead_after_a_while_away(test):
    """Two nodes were down and lead; the third, which stayed up, knows better and leads after
    them."""
    cluster = test.cluster().form()
    test.pawl_ok('def', 'deploy', test.write('nap.yaml', NAP))
    cluster.wait_level()
    stayed = cluster.followers()[0]
    away = [node for node in cluster.nodes if node is not stayed]
    killed_us = stayed.status()['clockUs']
    for node in away:
        node.kill()
    wait_until('some seconds to pass',
               lambda: stayed.status()['clockUs'] > killed_us + DOWN_S * 1e6)
    stayed.pause()
    for node in away:
        node.start()
    leader = cluster.leader(among=away)
    test.check('who was down leads with the right time', _is_clock_right(leader))
    test.pawl_ok('wf', 'start', 'nap', '--id', 'nap-1')
    stayed.resume()
    cluster.wait_level()
    leader.kill()
    next_leader = cluster.leader()
    test.check('and so does who leads next', _is_clock_right(next_leader))
    test.pawl_ok('wf', 'result', 'nap-1')
    events = test.pawl_ok('-o', 'json', 'wf', 'history', 'nap-1').json['events']
    begun, ended = (datetime.datetime.fromisoformat(events[i]['time'].rstrip('Z')) for i in (0, -1))
    test.check("the wait lasted as long as it says, by the cluster's clock",
               (ended - begun).total_seconds() >= WAIT_S, events)
    test.check('which has not run ahead', _is_clock_right(next_leader))
    test.check('nobody was told to set a clock',
               all('clock of this node' not in node.log() for node in cluster.nodes))
