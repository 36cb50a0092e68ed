"""The histograms, the alert rules and the dashboards, against a real Prometheus."""
import datetime
import glob
import itertools
import json
import os
import re
import subprocess
import sys
import threading
import time
import urllib.parse

import pytest
import yaml

from alerts import certificate_options, hooks_start, outbox_start, serve_start
from bridge import Bridge, kafka_start
from cluster import ROOT, Cluster, listens, wait_until
from contract import Api
from gateway import Gateway
from http_worker import Worker
from sso import Provider, Sso
from stats import Stats
from traces import Receiver, Traces, get

PROMTOOL = os.path.join(ROOT, 'build', 'tools', 'promtool')
RULES = os.path.join(ROOT, 'packaging', 'prometheus', 'alerts.yaml')
ORDER = '''document: { dsl: '1.0.3', namespace: shop, name: order, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do: [pay: { call: pay, with: { ok: '${ .ok }' } }]
'''
STUCK = ORDER.replace('order', 'stuck').replace('pay', 'ship')
HOLDING_WORKER = '''import os, sys, time, pawl
def hold(step):
    while os.path.exists(sys.argv[1]):
        time.sleep(0.2)
worker = pawl.Worker(concurrency=2)
for name in ('pay', 'ship'):
    worker.step(name)(hold)
worker.run()
'''


def read(*path):
    with open(os.path.join(ROOT, *path)) as file:
        return file.read()


def metric(node, series):
    return float(re.search(rf'^{re.escape(series)} (\S+)$', node.metrics(), re.MULTILINE)[1])


def rules():
    return [rule for group in yaml.safe_load(read(RULES))['groups'] for rule in group['rules']
            if 'alert' in rule]


@pytest.mark.quick
def test_every_alert_is_tested_and_has_a_runbook_entry():
    tests = [RULES.replace('.yaml', suffix) for suffix in ('_test.yaml', '_week_test.yaml')]
    subprocess.run([PROMTOOL, 'test', 'rules', tests[1]], check=True)  # the quicker of the two
    names = [rule['alert'] for rule in rules()]
    assert re.findall(r'^### (.*)', read('docs/operating/alerts.md'), re.MULTILINE) == names
    assert set(re.findall(r'alertname="(\w+)"', ''.join(map(read, tests)))) == set(names)
    for rule in rules():
        assert rule['annotations']['runbook'].endswith('#' + rule['alert'].lower())


def test_the_alerts_fire_at_their_thresholds():
    subprocess.run([PROMTOOL, 'test', 'rules', RULES.replace('.yaml', '_test.yaml')], check=True)


def case_durations_span_a_failover(test):
    """The new leader measures a step that the old one queued, and one that it assigned."""
    cluster = test.watched(3).form()
    for name, text in (('order', ORDER), ('stuck', STUCK)):
        test.pawl_ok('def', 'deploy', test.write(f'{name}.yaml', text))
        test.pawl_ok('wf', 'start', name, '--id', name, namespace='shop')
    hold = test.write('hold', '')
    script = 'touch "$0.begun"; while [ -e "$0" ]; do sleep 0.05; done; cat'
    test.spawn('pay', test.words('run', '--type', 'pay', '--', 'sh', '-c', script, hold,
                                 namespace='shop'))
    wait_until('the step to start', lambda: os.path.exists(f'{hold}.begun'))
    cluster.wait_level()
    old = cluster.leader()
    series = 'pawl_definition_workflows_total{namespace="shop",definition="order",event="started"}'
    assert metric(old, series) == 1
    assert metric(old, 'pawl_workflows_total{event="started"}') == 2
    old.kill()
    leader = cluster.leader()
    os.remove(hold)
    test.spawn('ship', test.words('run', '--type', 'ship', '--', 'cat', namespace='shop'))

    def between(workflow, first, last):
        test.pawl_ok('wf', 'result', workflow, namespace='shop')
        history = test.pawl_ok('-o', 'json', 'wf', 'history', workflow, namespace='shop').json
        times = test.pawl_ok('-o', 'json', 'wf', 'show', workflow, namespace='shop').json
        times.update((event['event'], event['time']) for event in history['events'])
        begin, end = (datetime.datetime.fromisoformat(times[name]) for name in (first, last))
        return (end - begin).total_seconds()
    for name, labels, seconds in (
            ('step_work', 'type="pay"', between('order', 'step-dispatched', 'step-completed')),
            ('step_queue', 'type="ship"', between('stuck', 'step-scheduled', 'step-dispatched')),
            ('workflow_duration', 'definition="order",status="completed"',
             between('order', 'startedAt', 'finishedAt'))):
        histogram, labels = f'pawl_{name}_seconds', f'namespace="shop",{labels}'
        assert metric(leader, f'{histogram}_count{{{labels}}}') == 1
        measured = metric(leader, f'{histogram}_sum{{{labels}}}')
        assert measured == pytest.approx(seconds, abs=0.002)
        buckets = re.findall(rf'{histogram}_bucket{{{labels},le="(.*)"}} (\d+)', leader.metrics())
        assert len(buckets) == 22
        assert all(int(count) == (measured <= float(bound)) for bound, count in buckets)


def case_counters_exist_at_zero_on_every_node(test):
    """P21: otherwise increase() misses the first events, also after each change of the leader."""
    cluster = test.watched(3).form()
    gateway = Gateway(test).start()
    for labels in ('startWorkflow",status="202', 'whoami",status="503', 'other",status="404'):
        assert f'_total{{operation="{labels}"}} 0\n' in gateway.get('/metrics', token=None).text
    saga = ORDER.replace('1.0.0', '1.1.0').replace(
        'call: pay', 'metadata: { pawl: { compensate: { call: refund } } }, call: pay')
    shop = '{namespace="shop",'

    def wait_zeros(node, *names):
        for name in names:
            wait_until(f'{name} on {node.name}', lambda n=name: f'pawl_{n} 0\n' in node.metrics())
    for text, step_type in ((ORDER, 'pay'), (saga, 'refund')):
        test.pawl_ok('def', 'deploy', '-', stdin=text)
        zeros = (f'definition_workflows_total{shop}definition="order",event="faulted"}}',
                 f'steps_total{shop}type="{step_type}",event="failed"}}',
                 'requests_refused_total{error="DISK_FULL"}')
        for node in cluster.nodes:
            wait_zeros(node, *zeros)
    test.pawl_ok('wf', 'start', 'order', namespace='shop')
    leader = cluster.leader()
    scheduled = f'pawl_steps_total{shop}type="pay",event="scheduled"}}'
    wait_until('the step', lambda: metric(leader, scheduled) == 1)
    wait_zeros(leader, *zeros, f'steps_total{shop}type="pay",event="failed"}}')
    series = re.findall(r'^(pawl_.*) \S+$', leader.metrics(), re.MULTILINE)
    assert len(series) == len(set(series))
    follower = next(node for node in cluster.nodes if node is not leader)
    follower.kill()
    follower.start()
    wait_zeros(follower, *zeros)


def case_unused_definitions_do_not_use_up_the_labels(test):
    [node] = test.watched(1).form().nodes
    names = [f'd{number:03}' for number in range(501)]
    test.pawl_ok('def', 'deploy', *(
        test.write(f'{name}.yaml', ORDER.replace('order', name)) for name in reversed(names)))

    def starts():
        return dict(re.findall(r'definition="(d\d+)",event="started"} (\d+)', node.metrics()))
    wait_until('the first 500 names', lambda: starts() == dict.fromkeys(names[:500], '0'))
    test.pawl_ok('wf', 'start', 'd500', namespace='shop')
    wait_until('the start', lambda: starts() == {**dict.fromkeys(names, '0'), 'd500': '1'})


class Prometheus:
    def __init__(self, test, jobs, served=()):
        """`served` lists the machines of another cluster, which run pawl serve."""
        groups = {job: [{'targets': targets}] for job, targets in jobs.items()}
        groups['pawl'].append({'targets': list(served), 'labels': {'cluster': 'served'}})
        self.address = test.unused_address()
        configuration = test.write('prometheus.yaml', yaml.safe_dump({
            'global': {'scrape_interval': '500ms', 'evaluation_interval': '3s'},
            'rule_files': [RULES],
            'scrape_configs': [{'job_name': job, 'static_configs': targets}
                               for job, targets in groups.items()]}))
        test.spawn('prometheus', [
            os.path.join(ROOT, 'build', 'tools', 'prometheus'), f'--config.file={configuration}',
            f'--storage.tsdb.path={test.path("tsdb")}', f'--web.listen-address={self.address}',
            '--scrape.discovery-reload-interval=100ms'])
        wait_until('Prometheus', lambda: listens(self.address) and
                   get(self.address, '/-/ready')[0] == 200)

    def ask(self, operation, **parameters):
        query = urllib.parse.urlencode(parameters)
        status, text = get(self.address, f'/api/v1/{operation}?{query}')
        assert status == 200, (parameters, text)
        return json.loads(text)['data']

    def now(self, query):
        return self.ask('query', query=query)['result']

    def has_numbers(self, query, since):
        """Evaluates the query over the whole time, and needs a number now."""
        # With a fixed step, each slow query would make the next one slower.
        end = time.time()
        step = max(0.5, round((end - since) / 20, 1))
        series = self.ask('query_range', query=query, start=since, end=end, step=step)
        return series['result'] and any(result['value'][1] not in ('NaN', '+Inf')
                                        for result in self.now(query))

    def alerts(self):
        return {result['metric']['alertname'] for result in self.now('ALERTS')}


def case_the_autoscaling_query_counts_waiting_and_running_steps(test):
    section = read('docs/reference/containers.md').split('\n## Autoscaling workers\n')[1]
    [manifest] = re.findall(r'```yaml\n(.*?)```', section, re.DOTALL)
    query = yaml.safe_load(manifest)['spec']['triggers'][0]['metadata']['query']
    cluster = test.watched(3).form()
    gateway = Gateway(test).start()
    prometheus = Prometheus(test, {'pawl': [node.http for node in cluster.nodes]})

    def wait_demand(steps, busy):
        """Both values come from the same scrape."""
        exact = f'({query}) == {steps} and max(pawl_queue_busy_slots) == {busy}'
        wait_until(f'{steps} steps, {busy} of them running', lambda: prometheus.now(exact))
    for text in (ORDER, STUCK, ORDER.replace('shop', 'other')):
        test.pawl_ok('def', 'deploy', '-', stdin=text)
    wait_demand(0, busy=0)
    test.pawl_ok('wf', 'start', 'order', namespace='other')
    for name in ('order', 'order', 'order', 'stuck', 'stuck'):
        test.pawl_ok('wf', 'start', name, namespace='shop')
    wait_demand(5, busy=0)

    hold = test.write('hold', '')
    script = 'while [ -e "$0" ]; do sleep 0.2; done; cat'
    test.spawn('native', test.words('run', '--type', 'pay,ship', '--concurrency', '1', '--', 'sh',
                                    '-c', script, hold, namespace='shop'))
    test.spawn('sdk', [sys.executable, '-c', HOLDING_WORKER, hold], dict(
        test.environment, PAWL_URL=gateway.url, PAWL_TOKEN=gateway.token, PAWL_NAMESPACE='shop',
        PYTHONPATH=f'{ROOT}/sdk/python/src'))
    wait_demand(5, busy=3)
    old = cluster.leader()
    old.kill()
    wait_until('the series of the old leader to end',
               lambda: not prometheus.now(f'pawl_queue_steps{{instance="{old.http}"}}'))
    wait_demand(5, busy=3)
    os.remove(hold)
    wait_demand(0, busy=0)

    cluster.leader().kill()
    [last] = cluster.running()
    wait_until('no series without a quorum', lambda: 'pawl_queue_steps{' not in last.metrics())
    wait_until('no value without a leader', lambda: not prometheus.now(query))


def case_an_uncounted_queue_is_not_reported_as_empty(test):
    """The scan stops after 1,000 types, before it reaches `pay`."""
    [node] = test.watched(1).form().nodes
    test.pawl_ok('def', 'deploy', '-', stdin=ORDER)
    series = 'pawl_queue_steps{namespace="shop",type="pay"}'
    wait_until('the empty queue', lambda: f'{series} 0\n' in node.metrics())
    for name in (f'wide{number}' for number in range(20)):
        branches = [{f'b{number}': {'call': f'a.{name}.b{number}'}} for number in range(50)]
        wide = yaml.safe_load(ORDER.replace('order', name))
        wide['do'] = [{'all': {'fork': {'branches': branches}}}]
        test.pawl_ok('def', 'deploy', '-', stdin=json.dumps(wide))
        test.pawl_ok('wf', 'start', name, namespace='shop')
    test.pawl_ok('wf', 'start', 'order', namespace='shop')
    wait_until('the series to end', lambda: series not in node.metrics())
    assert metric(node, 'pawl_queue_busy_slots{namespace="shop",type="pay"}') == 0


def panel_queries(prometheus, variables):
    """Yields the title of each panel with its queries, as Grafana would send them."""
    paths = glob.glob(os.path.join(ROOT, 'packaging', 'grafana', '*.json'))
    assert len(paths) == 5
    for dashboard in map(json.loads, map(read, paths)):
        values = {'__rate_interval': '10s', '__range': '1h'}

        def expand(query, values=values):
            return re.sub(r'\$(\w+)', lambda found: values[found[1]], query)
        for variable in dashboard['templating']['list'][1:]:
            name = variable['name']
            selector, label = re.fullmatch(r'label_values\((.*), (\w+)\)',
                                           expand(variable['query'])).groups()
            offered = prometheus.ask(f'label/{label}/values', **{'match[]': selector})
            assert name not in variables or variables[name] in offered, (name, offered)
            values[name] = variables.get(name, variable['allValue'])
        for panel in dashboard['panels']:
            assert panel['targets'], panel['title']
            for target in panel['targets']:
                yield panel['title'], expand(target['expr'])


def load(gateway, stop):
    for number in itertools.count():
        if stop.wait(0.05):
            return
        gateway.post('/v1/namespaces/shop/workflows',
                     {'definition': 'order', 'input': {'ok': number % 4 != 0}})
        if number % 5 == 0:
            gateway.get('/v1/namespaces/shop/workflows/missing')
            gateway.get('/v1/namespaces/shop/workflows', token='wrong')


def check_alerts_of_losses(test, cluster, gateway, prometheus):
    api = Api(gateway)
    api.deploy("document: {dsl: 1.0.3, namespace: shop, name: lost, version: 1.0.0, "
               "metadata: {pawl: {defaults: standard}}}\n"
               'do: [lost: {call: lost}]')
    api.start('lost', 'lost')
    Worker(api, 'lost').take()
    api.terminateWorkflow({}, workflowId='lost')
    api.start('lost', 'hung')
    Worker(api, 'lost').take()  # only a running step has an age
    wait_until('an alert for the step', lambda: 'PawlUnknownOutcomes' in prometheus.alerts())
    standby = Cluster(test, 1).start().nodes[0]
    test.pawl_ok('cluster', 'join', cluster.leader().token(), at=standby)
    test.pawl_ok('cluster', 'standby', standby.name)
    standby.kill()
    wait_until('an alert for the standby', lambda: 'PawlStandbyLagging' in prometheus.alerts())


def check_the_metrics_of_all_alerts_exist(prometheus):
    wait_until('the parts of pawl serve', lambda: prometheus.now(
        'count(pawl_raft_has_leader{part="node"} or pawl_service_info{cluster="served"}) >= 3'))
    for name in {name for rule in rules() for name in re.findall(r'\bpawl_\w+', rule['expr'])}:
        wait_until(f'{name} to be scraped',
                   lambda n=name: n in prometheus.ask('label/__name__/values'))


@pytest.mark.slow
def case_dashboards_and_alerts_in_prometheus(test):
    cluster = test.watched(3, worker_lease='10m').form()
    gateway, stats = Gateway(test).start(), Stats(test).start()
    traces = Traces(test, Receiver(test).start().url).start()
    kafka = kafka_start(test, False, {'news': 1})
    bridge = Bridge(test, kafka, 'in: [ { topic: news, event: {} } ]').start()
    sso = Sso(test, [{'url': Provider(test).start().url, 'audience': 'pawl', 'name': '${ .sub }',
                      'rules': [{'can': ['shop/read']}]}]).start()
    resources = test.write('api.yaml', f'api: {{crm: {{url: "http://{test.unused_address()}"}}}}')
    test.spawn('http', test.words('connect', 'http', '--resources', resources,
                                  '--listen', monitor := test.unused_address()))
    hooks, (_, sql) = hooks_start(test, *certificate_options(test, 80)), outbox_start(test)
    since = time.time()
    prometheus = Prometheus(test, {
        'pawl-sso': [sso.address], 'pawl-connect': [monitor], 'pawl-kafka': [bridge.address],
        'pawl': [node.http for node in cluster.nodes], 'pawl-gateway': [gateway.address],
        'pawl-hooks': [hooks.monitor], 'pawl-sql': [sql.address],
        'pawl-stats': [stats.address], 'pawl-traces': [traces.address]},
        [serve_start(test, has_files=True)])
    for name, text in (('order', ORDER), ('stuck', STUCK)):
        test.pawl_ok('def', 'deploy', test.write(f'{name}.yaml', text))
    for command in ('quota set open=100000', 'limit pause ship', 'wf start stuck',
                    'event publish ping'):
        test.pawl_ok(*command.split(), namespace='shop')
    test.pawl_ok('auth', 'create', 'ci', '--can', 'read', '--ttl', '30d', '--out', test.path('ci'))
    test.spawn('worker', test.words('run', '--type', 'pay', '--', 'grep', 'true', namespace='shop'))
    stop = threading.Event()
    loader = threading.Thread(target=load, args=(gateway, stop), daemon=True)
    loader.start()

    def is_busy(node):
        return prometheus.now(f'rate(pawl_steps_total{{instance="{node.http}"}}[10s]) > 0')
    old = cluster.leader()
    try:
        wait_until('the leader to be scraped under load', lambda: is_busy(old))
        old.kill()
        wait_until('the next leader to be scraped under load', lambda: is_busy(cluster.leader()))
        wait_until('an alert for the node', lambda: 'PawlNodeDown' in prometheus.alerts())
        for variables in ({}, {'namespace': 'shop', 'definition': 'order',
                               'instance': gateway.address, 'topic': 'news'}):
            for title, query in panel_queries(prometheus, variables):
                wait_until(f'data in "{title}": {query}',
                           lambda q=query: prometheus.has_numbers(q, since))
    finally:
        stop.set()
        loader.join()

    check_alerts_of_losses(test, cluster, gateway, prometheus)

    # A scrape that takes longer than the interval hides its target's series until the next one.
    wait_until('both feed readers to be scraped', lambda: {'stats', 'traces'} == {
        result['metric']['reader'] for result in prometheus.now('pawl_feed_events_total > 0')})
    leader, readers = cluster.leader(), (stats.address, traces.address, bridge.address)
    readers += (sso.address,)
    for address in (*readers, leader.http):
        wait_until('readiness', lambda a=address: get(a, '/readyz') == (200, 'ok\n'))
    for text in (*(get(address, '/metrics')[1] for address in readers), leader.metrics()):
        subprocess.run([PROMTOOL, 'check', 'metrics'], input=text, text=True, check=True)
    check_the_metrics_of_all_alerts_exist(prometheus)

    for node in cluster.running():
        node.kill()
    wait_until('the alert for the cluster',
               lambda: prometheus.now('ALERTS{alertname="PawlAllNodesDown", cluster=""}'))
    assert {rule['health'] for group in prometheus.ask('rules')['groups']
            for rule in group['rules']} == {'ok'}
