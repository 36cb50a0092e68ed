"""The status, readiness and metrics of machines under pawl serve that have no leader."""

import re
import shutil

from cluster import copy_directory, stored_bound, wait_until
from machines import Site


def status(machine):
    done = machine.test.pawl('--connection', machine.data / 'pawl.sock', 'cluster', 'status')
    return done.out + done.err


def free_bytes(machine):
    page = machine.expect(200, 'monitor', '/metrics')
    return float(re.search(r'^pawl_disk_free_bytes\S* (\S+)', page, re.M)[1])


def test_the_node_gets_the_query(test):
    [machine] = Site(test).start()
    for path in ('/readyz', '/readyz/node'):
        checks = machine.expect(200, 'monitor', f'{path}?verbose&exclude=drain')
        assert '[+]caught_up ok' in checks
        assert '[+]drain excluded' in checks
        assert ('gateway: ready' in checks) == (path == '/readyz')
        assert machine.expect(200, 'monitor', f'{path}?exclude=verbose') == 'ok\n'


def test_a_copy_and_an_absent_node(test):
    machines = intact, copied, absent = Site(test, 3).start()
    copied.stop()
    shutil.rmtree(copied.data / 'parts')
    copy_directory(str(copied.data), test.path('copy'))
    copied.start().wait_ready()
    intact.deploy('default', 'order', {'set': {'ok': True}})
    index = max(int(machine.pawl('node', 'status')['commitIndex']) for machine in machines)
    node = int(copied.pawl('node', 'status')['nodeId'])
    wait_until('the bound', lambda: stored_bound(intact.data, node) >= index)
    for machine in (absent, copied, intact):
        machine.stop()

    intact.start().expect(200, 'monitor', '/readyz/node?exclude=leader')
    assert free_bytes(intact) > 0
    assert intact.pawl('node', 'status')['freeBytes'] > 0

    shutil.rmtree(copied.data)
    copy_directory(test.path('copy'), str(copied.data))
    copied.start().wait_log('less than it once acknowledged')
    assert free_bytes(copied) > 0
    assert '[-]replication' in copied.expect(503, 'monitor', '/readyz/node?exclude=leader')
    both = '?exclude=replication&exclude=leader'
    assert copied.expect(200, 'monitor', f'/readyz/node{both}') == 'ok\n'
    wait_until('the node', lambda: 'node:' not in copied.request('monitor', f'/readyz{both}')[1])

    advice = (
        'n2 was started from an older copy and cannot vote; start n3 with its data; '
        'only if that data is lost, stop all nodes, then recover from n1'
    )
    for machine in (intact, copied):
        text = wait_until('the advice', lambda at=machine: advice in (it := status(at)) and it)
        assert not re.search('cluster status|votes are needed', text)
    rejected = test.pawl_expiring('--connection', intact.data / 'pawl.sock', 'wf', 'start', 'order')
    assert 'votes are needed' not in rejected.err
    assert 'hint: run pawl cluster status' in rejected.err

    shutil.rmtree(absent.data)
    absent.start().wait_log('has no cluster yet')
    wait_until('the advice', lambda: advice in status(intact))
