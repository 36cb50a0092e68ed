"""The CLI, statistics and traces show a function's steps and lines, not the generated loop."""
import re

import pytest

from cluster import ROOT, wait_until
from gateway import Gateway
from stats import Stats
from traces import Receiver, Traces, assert_trees

FIRST, ALL, SIGNAL, DIVISION = (f'code_worker.py:{line}' for line in range(24, 28))


def await_why(test, workflow, text):
    wait_until(text, lambda: re.match(text, test.pawl_ok('wf', 'why', workflow).out))


def check_incidents(test):
    causes = test.pawl_ok('incident', 'ls').out
    assert re.search(rf' pay +charge \({FIRST}\) +\S+ +declined ', causes)
    assert re.search(rf' pay +code +\S+ +defect +{DIVISION}: ZeroDivisionError', causes)
    assert '"task":"/do/0/pawl-code"' in test.pawl_ok('incident', 'ls', '--output=json').out
    assert f'position: charge ({FIRST})\n' in test.pawl_ok('wf', 'show', 'declined').out
    assert shown_steps(test, 'declined') == [('charge', f'charge ({FIRST})')]


def shown_steps(test, workflow):
    shown = test.pawl_ok('wf', 'show', workflow).out
    assert '/do/' not in shown and 'pawl-' not in shown
    return re.findall(r'(?m)^\d+ +(\S+) .* task=(.*) compensation=', shown)


def check_show(test):
    steps = [('charge', f'charge ({line})') for line in (FIRST, ALL, ALL)]
    assert shown_steps(test, 'good') == steps
    assert shown_steps(test, 'defect') == [
        *steps, ('pay:1.0.0', 'code'), *[('refund', 'charge')] * 3]
    assert '"task":"/do/0/pawl-code"' in test.pawl_ok('wf', 'show', 'good', '--output=json').out


def run_fork(test):
    forked = test.pawl_ok('wf', 'fork', 'declined', '--from', 'charge', '--id', 'fork').out
    assert forked.startswith('fork continues from charge, as run')
    await_why(test, 'fork', rf'charge \({FIRST}\): an operator')
    skipped = test.pawl_ok('wf', 'skip', 'fork', '--result=1').out
    assert skipped.endswith(f'\ncharge ({FIRST}) is skipped\nit continues at code ({FIRST})\n')
    await_why(test, 'fork', 'approved')
    test.pawl_ok('wf', 'terminate', 'fork')


def run_three(test):
    for workflow, amount in (('good', 1), ('declined', -1), ('defect', 0)):
        test.pawl_ok('wf', 'start', 'pay', '--id', workflow, f'--input={amount}')
    await_why(test, 'declined', rf'charge \({FIRST}\): an operator .*declined')
    for workflow in ('good', 'defect'):
        await_why(test, workflow, rf'approved \({SIGNAL}\): it waits for an event')
        test.pawl_ok('wf', 'signal', workflow, 'approved')
    test.pawl_ok('wf', 'result', 'good')
    await_why(test, 'defect', f'(?s)code .*incident 1: {DIVISION}.*after correcting the code')
    check_incidents(test)
    test.pawl_ok('wf', 'cancel', 'defect')
    assert test.pawl('wf', 'result', 'defect').code == 7


def check_history(test):
    history = test.pawl_ok('wf', 'history', 'defect').out
    assert re.findall(r'(?:step-scheduled|listen-started) +(.*)', history) == [
        f'charge ({FIRST}) value=0', f'charge ({ALL}) items=[0] value=21',
        f'charge ({ALL}) items=[1] value=22', f'approved ({SIGNAL})',
        *re.findall(r'charge (?:items=... )?type=refund detail=compensation', history)]
    assert 'incident-raised' in history and '/do/' not in history and 'pay:1' not in history
    for option in ('--wide', '--output=json'):
        assert '/do/0/pawl-code' in test.pawl_ok('wf', 'history', 'defect', option).out


@pytest.mark.sanitized
def test_tools_name_steps_and_lines(test):
    test.cluster(1, worker_lease='10m').form()
    stats, receiver = Stats(test).start(), Receiver(test).start()
    gateway = Gateway(test, *stats.gateway_options).start()
    exporter = Traces(test, f'{receiver.url}/live').start()
    test.spawn('worker', [f'{ROOT}/build/tools/venv/bin/python',
                          f'{ROOT}/tests/process/observability/code_worker.py'],
               dict(test.environment, PAWL_URL=gateway.url, PAWL_TOKEN=gateway.token,
                    PYTHONPATH=f'{ROOT}/sdk/python/src'))
    wait_until('the worker', lambda: 'charge' in test.pawl_ok('worker', 'ls').out)
    source = test.write('pay.json', test.pawl_ok('def', 'show', 'pay', '--source').out)
    assert test.pawl_ok('def', 'lint', '--strict', source).err == ''
    test.pawl_ok('wf', 'start', 'race', '--wait')
    run_three(test)
    check_history(test)
    check_show(test)
    run_fork(test)

    def counts():
        report = gateway.get('/v1/namespaces/default/statistics/pay').json
        return report.get('runs', {}).get('terminated') and {
            task['task']: (task['count'], task['failures'], task['compensations'])
            for task in report['tasks']}
    assert wait_until('the statistics', counts) == {
        f'charge ({FIRST})': (4, 2, 0), f'charge ({ALL})': (6, 0, 0),
        f'approved ({SIGNAL})': (3, 0, 0), 'charge (compensation)': (3, 0, 3)}
    raced = gateway.get('/v1/namespaces/default/statistics/race').json
    assert sorted(task['task'] for task in raced['tasks']) == [
        'charge (code_worker.py:37)', 'charge (code_worker.py:38)', 'sleep (code_worker.py:37)']

    test.pawl_ok('wf', 'terminate', 'declined')
    exporter.catch_up()
    spans = receiver.spans('/live')
    assert_trees(spans)
    assert sorted((span['name'], span['attributes'].get('code.line.number', 0)) for span in spans
                  if span['attributes']['pawl.workflow.id'] == 'good'
                  and not span['name'].startswith('queue charge')) == [
        ('charge', 24), ('charge', 25), ('charge', 25), ('listen approved', 26), ('run pay', 0),
        ('start pay', 0)]
    assert [span['attributes']['pawl.workflow.id'] for span in spans
            if span['name'] == 'pay:1.0.0'] == ['defect']
    assert sorted(span['attributes'].get('code.line.number', 0) for span in spans
                  if span['attributes']['pawl.workflow.id'] == 'fork'
                  and span['name'] == 'charge') == [24, 25, 25]

    test.pawl_ok('wf', 'start', 'stuck', '--id', 'stuck')
    wait_until('the code step', lambda: 'step-dispatched' in
               test.pawl_ok('wf', 'history', 'stuck', '--wide').out)
    test.pawl_ok('wf', 'cancel', 'stuck')
    assert test.pawl_ok('wf', 'why', 'stuck').out == 'stuck is not waiting: it is cancelled\n'
