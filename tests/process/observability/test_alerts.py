"""P21: from a real event to the firing rule."""
import datetime
import json
import os
import re
import signal
import time
from pathlib import Path
from typing import Any

import pytest
import yaml

from alerts import (
    RULES,
    certificate_options,
    check_alert,
    hooks_start,
    outbox_start,
    scrape,
    scrape_when,
    serve_start,
)
from cluster import ROOT, Test, wait_until
from gateway import Gateway
from traces import get

DAY_S = 86400
HEAD = '''# Alert rules

An alert fires once its condition has held for the given time. For example, a node that restarts
within a minute does not raise `PawlNodeDown`, which waits for two. Each name links to the remedy.

`scripts/generate` writes this page from `packaging/prometheus/alerts.yaml`.

| Alert | Severity | For | Summary | Condition |
|---|---|---|---|---|
'''
RECORDED_HEAD = '''
| Recording rule | Expression |
|---|---|
'''


@pytest.mark.quick
def test_the_table_of_alerts_is_current() -> None:
    page, text = Path(ROOT, 'docs/reference/alerts.md'), HEAD
    recorded = RECORDED_HEAD
    for group in yaml.safe_load(RULES.read_text())['groups']:
        for rule in group['rules']:
            condition = ' '.join(rule['expr'].split()).replace('|', r'\|')
            if 'record' in rule:
                recorded += f'| `{rule["record"]}` | `{condition}` |\n'
                continue
            notes = rule['annotations']
            summary = re.sub(r'{{ with .*{{ end }}', '', notes['summary'])
            summary = re.sub(r'{{ \$(?:labels\.)?(\w+).*?}}', r'`\1`', summary)
            text += (f'| [{rule["alert"]}]({notes["runbook"].replace("docs", "..", 1)}) | '
                     f'{rule["labels"]["severity"]} | {rule.get("for", "")} | {summary} | '
                     f'`{condition}` |\n')
    text += recorded
    if os.environ.get('PAWL_REWRITE'):
        page.write_text(text)
    assert page.read_text() == text, 'run scripts/generate'


def deploy(test: Test, name: str, task: object, when: object, **options: str) -> None:
    test.pawl_ok('def', 'deploy', '-', stdin=json.dumps({
        'document': {'dsl': '1.0.3', 'namespace': 'default', 'name': name, 'version': '1.0.0',
                     'metadata': {'pawl': {'defaults': 'standard', 'schedule': options}}},
        'schedule': when, 'do': [{'only': task}]}))


def counter(family: str, definition: str, event: str) -> str:
    return f'pawl_{family}_total{{namespace="default",definition="{definition}",event="{event}"}}'


def case_one_failed_nightly_job_raises_an_alert(test: Test) -> None:
    [node] = test.watched(1).form().nodes
    deploy(test, 'nightly', {'set': {'x': '${ 1 / . }'}}, {'every': 'P1D'})
    faulted = counter('definition_workflows', 'nightly', 'faulted')
    before = scrape_when(node.http, faulted, 0)
    test.pawl_ok('schedule', 'trigger', 'nightly')
    after = scrape_when(node.http, faulted)
    check_alert(test, 'PawlWorkflowsFailing', {}, after, definition='nightly')
    check_alert(test, 'PawlWorkflowsFailing', before, after | {'pawl_uptime_seconds': DAY_S},
                definition='nightly')


def case_every_start_that_an_outage_omits_is_counted(test: Test) -> None:
    [node] = test.watched(1).form().nodes
    for name in ('tick', 'paused'):
        deploy(test, name, {'set': {'x': 1}}, {'every': 'PT1S'}, catchUp='PT1S')
    test.pawl_ok('schedule', 'pause', 'paused')

    def origin_s() -> float:
        """Is constant if each second adds one to either count."""
        schedules = test.pawl_ok('-o', 'json', 'schedule', 'ls').json['schedules']
        [tick] = (each for each in schedules if each['definition'] == 'tick')
        return float(datetime.datetime.fromisoformat(tick['nextAt']).timestamp()
                     - tick['started'] - tick['missed'])
    first_s = origin_s()
    node.kill()
    time.sleep(4)  # the outage
    node.start()
    wait_until('the log line', lambda: 'scheduled starts were missed' in node.log())
    wait_until('the metrics', node.metrics)
    after = scrape_when(node.http, counter('schedule_omitted', 'tick', 'missed'), 2)
    assert origin_s() == pytest.approx(first_s, abs=0.01)
    check_alert(test, 'PawlScheduleMissed', {}, after, definition='tick')


def case_an_independent_child_that_cannot_start_raises_an_alert(test: Test) -> None:
    [node] = test.watched(1).form().nodes
    child = {'namespace': 'default', 'name': 'child', 'version': '1.0.0'}
    test.pawl_ok('def', 'deploy', '-', stdin=json.dumps({
        'document': {'dsl': '1.0.3', **child},
        'do': [{'only': {'set': {'x': 1}}}]}))
    detached = {'first': {'run': {'workflow': child, 'await': False}}}
    deploy(test, 'parent', {'do': [detached, {'stay': {'wait': 'P1D'}}]}, {'every': 'P1D'})
    test.pawl_ok('quota', 'set', 'open=1')
    before = scrape(node.http)

    test.pawl_ok('schedule', 'trigger', 'parent')
    wait_until('the log line', lambda: 'child workflows could not start' in node.log())
    after = scrape_when(node.http, 'pawl_child_starts_rejected_total')
    check_alert(test, 'PawlChildStartsRejected', before, after)


def case_a_run_that_blocks_its_schedule_raises_an_alert(test: Test) -> None:
    [node] = test.watched(1).form().nodes
    deploy(test, 'stuck', {'call': 'unserved'}, {'every': 'PT1S'}, overlap='skip', catchUp='PT1H')
    after = scrape_when(node.http, counter('schedule_omitted', 'stuck', 'skipped'))
    assert after[counter('schedule_omitted', 'stuck', 'missed')] == 0
    wait_until('the log line', lambda: 'scheduled starts were skipped' in node.log())
    check_alert(test, 'PawlScheduleBlocked', {}, after, definition='stuck')


def case_runs_without_an_incident_raise_alerts_until_they_are_repaired(test: Test) -> None:
    [node] = test.watched(1).form().nodes
    tasks = {
        'owing': [{'call': 'reserve', 'metadata': {'pawl': {'compensate': {'call': 'release'}}}},
                  {'raise': {'error': {'type': 'validation', 'status': 400}}}],
        'doubtful': [{'call': 'hang'}], 'hung': [{'call': 'hang'}], 'late': [{'call': 'later'}],
    }
    for name, steps in tasks.items():
        test.pawl_ok('def', 'deploy', '-', stdin=json.dumps({
            'document': {'dsl': '1.0.3', 'namespace': 'default', 'name': name, 'version': '1.0.0',
                         'metadata': {'pawl': {'defaults': 'safe'}}},
            'use': {'functions': {'reserve': {'set': {'seat': 1}}}},
            'do': [{f'task{number}': step} for number, step in enumerate(steps)]}))
        test.pawl('wf', 'start', name, '--id', name)
    later = json.dumps({'type': 'communication', 'status': 429, 'retryAfterMs': 46_000 * DAY_S})
    for step_type, script in (('hang', 'exec sleep 600'), ('later', f"echo '{later}'; exit 1")):
        test.spawn(step_type, test.words('-n', 'default', 'run', '--type', step_type,
                                         '--concurrency', '2', '--', 'sh', '-c', script))
    wait_until('both assignments', lambda: test.pawl_ok(
        'wf', 'count', '@assignedAt > 1h ago and definition != late').out.strip() == '2')
    test.pawl_ok('wf', 'terminate', 'doubtful')

    for alert, metric in (('CompensationsPending', 'unsettled_compensation'),
                          ('OutcomesUnsettled', 'unsettled_outcome'),
                          ('RetriesPostponed', 'postponed')):
        after = scrape_when(node.http, f'pawl_{metric}_runs{{namespace="default"}}')
        check_alert(test, f'Pawl{alert}', {}, after, namespace='default')
    age = 'pawl_running_step_age_seconds{namespace="default",type="hang"}'
    before = scrape_when(node.http, age)
    check_alert(test, 'PawlStepRunningLong', before, {age: before[age] + 3600}, type='hang')

    for words in ('cancel owing', 'delete doubtful', 'skip hung', 'skip late'):
        test.pawl_ok('wf', *words.split())
    wait_until('the series to end', lambda: not re.search(
        r'^pawl_(unsettled_comp|postponed|running_step)\S+ [1-9]', node.metrics(), re.M))


def case_every_node_reports_incidents_and_pauses_until_they_end(test: Test) -> None:
    cluster = test.watched(3).form()
    deploy(test, 'nightly', {'wait': 'PT1H'}, {'every': 'P1D'})
    test.pawl_ok('def', 'deploy', '-', stdin=json.dumps({
        'document': {'dsl': '1.0.3', 'namespace': 'default', 'name': 'total', 'version': '1.0.0',
                     'metadata': {'pawl': {'defaults': 'safe'}}},
        'do': [{'only': {'set': {'x': '${ .amount | tonumber }'}}}]}))
    test.spawn('worker', test.words('-n', 'default', 'run', '--type', 'pay', '--', 'cat'))
    [worker] = wait_until('the worker',
                          lambda: test.pawl_ok('-o', 'json', 'worker', 'ls').json['workers'])
    for words in ('start total --id stuck', 'start nightly --id held', 'start nightly'):
        test.pawl_ok('wf', *words.split())
    batch = test.pawl_ok('-o', 'json', 'batch', 'signal', 'ping', '--query', 'definition = nightly',
                         '--rate', '1/h', '--yes').json['batchId']
    paused = {'limit': 'pay', 'schedule': 'nightly', 'wf': 'held', 'batch': batch}
    for kind, name in paused.items():
        test.pawl_ok(kind, 'pause', name)
    test.pawl_ok('-n', 'default', 'worker', 'drain', worker['sessionId'])

    def pauses(node: Any) -> set[tuple[str, str]]:
        return set(re.findall(r'^pawl_paused{namespace="default",kind="(.*)",name="(.*)"} 1$',
                              node.metrics(), re.M))
    stored = {('limit', 'pay'), ('schedule', 'nightly'), ('wf', 'nightly'), ('batch', '')}
    leader = cluster.leader()
    for node in cluster.nodes:
        expected = stored | {('worker', '')} if node is leader else stored
        wait_until('the pauses', lambda n=node, e=expected: pauses(n) == e)
        after = scrape_when(node.http,
                            'pawl_definition_incidents{namespace="default",definition="total"}')
    check_alert(test, 'PawlOpenIncidents', {}, after, namespace='default', definition='total')

    for kind, name in {**paused, 'worker': worker['sessionId']}.items():
        test.pawl_ok('-n', 'default', kind, 'resume', name)
    test.pawl_ok('wf', 'skip', 'stuck')
    wait_until('the series to end', lambda: not re.search(
        r'^pawl_(paused|incidents|definition_incidents)\S* [1-9]', leader.metrics(), re.M))


def case_one_lost_webhook_raises_an_alert(test: Test) -> None:
    test.cluster(1).form()
    hooks = hooks_start(test)
    for alert, secret, body, status in (('Failing', 'wrong', '{}', 401),
                                        ('Oversized', 'right', ' ' * 2000, 413),
                                        ('Rejected', 'right', '[]', 422)):
        before = scrape(hooks.monitor)
        assert hooks.post('/paid', body, {'Authorization': f'Bearer {secret}'}) == status
        check_alert(test, f'PawlWebhooks{alert}', before, scrape(hooks.monitor), path='/paid')


def case_an_outbox_without_progress_raises_an_alert(test: Test) -> None:
    test.cluster(1).form()
    server, service = outbox_start(test)
    before = scrape_when(service.address, 'pawl_sql_outbox_up{resource="sql.shop"}')
    server.query('insert into pawl_outbox (topic, payload, created_at) '
                 "values ('paid', '{}', now() - interval '6 minutes')")
    scrape_when(service.address, 'pawl_sql_outbox_retries_total{resource="sql.shop"}')
    after = scrape_when(service.address, 'pawl_sql_outbox_oldest_seconds{resource="sql.shop"}')
    check_alert(test, 'PawlOutboxStalled', before, after, resource='sql.shop')


def case_an_expiring_certificate_raises_an_alert(test: Test) -> None:
    test.cluster(1).form()
    options, monitor = certificate_options(test, 15), test.unused_address()
    gateway = Gateway(test, *options, '--monitor', monitor).start()
    hooks = hooks_start(test, *options)
    before = {address: scrape(address) for address in (monitor, hooks.monitor)}
    for days_left, line in ((13, 'certificate expires in'), (-1, 'certificate has expired')):
        certificate_options(test, days_left)
        wait_until(line, lambda t=line: t in gateway.log() and t in hooks.log())
        for address, valid in before.items():
            check_alert(test, 'PawlCertificateExpiring', valid, scrape(address))


def case_an_expiring_credential_raises_an_alert(test: Test) -> None:
    [node] = test.watched(1).form().nodes
    test.pawl_ok('cluster', 'token', 'create', '--ttl', '30d')
    for name, ttl in (('build', '1h'), ('yearly', '365d'), ('billing', '30d')):
        test.pawl_ok('auth', 'create', name, '--can', 'read', '--ttl', ttl,
                     '--out', test.path(name))
    scrape_when(node.http, 'pawl_credential_lifetime_seconds{name="billing"}', 30 * DAY_S)
    check_alert(test, 'PawlCredentialExpiring', scrape(node.http, 23 * DAY_S),
                scrape(node.http, 25 * DAY_S), name='billing')
    test.pawl_ok('auth', 'delete', 'billing')
    wait_until('the series to end', lambda: 'billing' not in node.metrics())


def case_pawl_serve_reports_a_hung_part_and_a_missed_backup(test: Test) -> None:
    address, backup = serve_start(test), 'pawl_backup_success_timestamp_seconds'
    scrape_when(address, backup, -DAY_S)
    check_alert(test, 'PawlBackupMissed', scrape(address, DAY_S), scrape(address, 2 * DAY_S))

    gateway = 'pawl_part_up{part="gateway"}'
    before = scrape_when(address, gateway)
    [pid] = (part['pid'] for part in json.loads(get(address, '/parts')[1])
             if part['name'] == 'gateway')
    os.kill(pid, signal.SIGSTOP)
    after = wait_until('the gateway to hang',
                       lambda: (found := scrape(address))[gateway] == 0 and found)
    os.kill(pid, signal.SIGKILL)
    check_alert(test, 'PawlPartDown', before, {gateway: after[gateway]}, part='gateway')
    scrape_when(address, 'pawl_part_restarts_total{part="gateway"}')


def case_pawl_serve_reports_a_rejected_reload(test: Test) -> None:
    address, rejected = serve_start(test), 'pawl_serve_reload_rejected'
    before = scrape_when(address, 'pawl_part_up{part="gateway"}')
    [pid] = (part['pid'] for part in json.loads(get(address, '/parts')[1])
             if part['name'] == 'gateway')
    supervisor = re.findall(r'PPid:\s(\d+)', Path(f'/proc/{pid}/status').read_text())[0]
    test.write('served/pawl.yaml', 'misspelled: 1')
    os.kill(int(supervisor), signal.SIGHUP)
    check_alert(test, 'PawlReloadRejected', before, scrape_when(address, rejected))
