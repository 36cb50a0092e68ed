"""Who sees payloads, as docs/operating/personal-data.md states it."""
import json
import os
import re
import signal
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from cluster import pause_process, wait_until
from contract import Api
from gateway import Gateway, token_of
from marked import Marked, markers_in
from mcp_client import Mcp
from traces import Receiver, Traces

Call = tuple[str, Any, dict[str, Any]]

HIDDEN = '(hidden)'
REST = '''document: {dsl: 1.0.3, namespace: shop, name: rest, version: 1.0.0}
do: [rest: {wait: PT1H}]'''
REPAIRS = [
    ('setRunData', {'variables': {'room': 1}}), ('setRunData', {'input': {'b': 1}}),
    ('retryRun', {}), ('skipRunTask', {}), ('cancelRun', {}), ('terminateRun', {}),
    ('pauseRun', {}), ('resumeRun', {}), ('giveUpRun', {}), ('moveRun', {'task': 'sum'}),
    ('settleRunStep', {'effect': 'done'}), ('migrateRun', {'version': '2.0.0'}),
    ('migrateRun', {'version': '2.0.0', 'renewCompensations': True})]
NEED_READ = {'getWorkflowResult', 'getRunResult', 'getWorkflowState', 'getRunState', 'downloadFile',
             'getNamespaceStatistics', 'getDefinitionStatistics', 'getLargeValue'}
# A new field is hidden until workflow/privacy/allowed.c lists it. If it is a payload, add it here.
OMITTED = {
    '.attributes', '.baggage', '.request', '.variables', 'compensations.input', 'error.data',
    'error.instance', 'error.message', 'error.title', 'errors.title', 'events.attributes',
    'events.detail', 'events.value', 'expected.value', 'steps.input', 'value.data',
    'value.instance', 'value.message', 'value.title', 'value.variables', 'waits.log',
    'waits.progress', 'waits.task', 'workflows.attributes', 'workflows.requestOutcome',
    'workflows.requestTitle', 'workflows.requestedBy', '.files', 'errors.messages'}


def calls_of(marked: Marked) -> Iterator[Call]:
    """Yields every read of the API, and the commands that leave the runs as they are."""
    api = marked.api
    known = {'workflowId': ['stopped', 'cart'], 'run': marked.runs.values(),
             'cause': [each['cause'] for each in api.listIncidentCauses()['causes']],
             'name': ['order', 'plain:1'], 'batchId': [marked.batch], 'taskId': [marked.task],
             'id': [marked.request], 'version': ['1.0.0'], 'type': ['pay'], 'valueId': [64 * '0'],
             'fileId': [marked.file['$file'].partition('/')[2]]}
    for operation in api.document.operations.values():
        if operation.method != 'GET' or '{namespace}' not in operation.path:
            continue
        if operation.path.endswith('/follow'):  # never ends; see test_follow.py
            continue
        cases: list[dict[str, Any]] = [{}]
        for name in (each['name'] for each in operation.parameters if each['in'] == 'path'):
            if name != 'namespace':
                cases = [{**case, name: value} for case in cases for value in known[name]]
        yield from ((operation.id, None, case) for case in cases)

    yield 'listWorkflows', None, {'details': True}
    yield 'countWorkflows', None, {'details': True}
    yield 'listOpenTasks', None, {'namespace': '-'}
    yield 'getDefinitionStatistics', None, {'name': 'order', 'attribute': 'customer'}
    for run in marked.runs.values():
        yield from ((name, {**body, 'dryRun': True}, {'run': run}) for name, body in REPAIRS)
        yield 'deleteRun', None, {'run': run, 'dryRun': True}
    yield 'retryWorkflow', {}, {'workflowId': 'broken'}
    for batch in ({'operation': 'retry'}, {'operation': 'migrate', 'version': '2.0.0'}):
        yield 'evaluateBatch', {**batch, 'query': '@startedAt > 1d ago'}, {}
    for name in ('pauseSchedule', 'resumeSchedule', 'triggerSchedule'):
        yield name, None, {'name': 'plain:1'}


def omitted(full: Any, reduced: Any, parent: str = '') -> set[str]:
    """Returns the fields that an answer lacks, as PARENT.NAME."""
    found: set[str] = set()
    if isinstance(full, list) and isinstance(reduced, list):
        for pair in zip(full, reduced, strict=True):
            found |= omitted(*pair, parent)
    elif isinstance(full, dict) and isinstance(reduced, dict):
        for name, value in full.items():
            if name in reduced:
                found |= omitted(value, reduced[name], name)
            else:
                found.add(f'{parent}.{name}')
    return found


def check_every_answer(marked: Marked, tokens: dict[str, str]) -> None:
    seen, leaks, missing = set(), [], set()
    for operation, body, options in calls_of(marked):
        answers = {role: marked.api.request(operation, body, token=token, **options)
                   for role, token in tokens.items()}
        full, reduced = answers.pop('reader'), answers['operator']
        seen |= markers_in(full.body)
        leaks += [(role, operation, answer.body) for role, answer in answers.items()
                  if markers_in(answer.body)]

        if operation in NEED_READ:
            assert reduced.status == 403, operation
        else:
            assert reduced.status == full.status, (operation, reduced.body)
            missing |= omitted(full.json, reduced.json)

    assert not leaks, '\n'.join(map(str, leaks))
    assert seen == marked.entrances
    assert missing == OMITTED
    assert markers_in(marked.api.triggerSchedule(name='plain:1', status=400))


def check_searches(marked: Marked, token: str) -> None:
    api = marked.api
    for query in ('customer = "zq*"', '@workflowId = a or not @error = "zq*"', '@request = zq'):
        api.listWorkflows(q=query, token=token, status=403)
        api.countWorkflows(q=query, token=token, status=403)
        api.evaluateBatch({'operation': 'pause', 'query': query}, token=token, status=403)
    assert api.countWorkflows(q='incident = true and @task = pay', token=token)['count'] == 1
    assert [each['query'] for each in api.listBatches(token=token)['batches']] == [
        '@workflowId = broken', HIDDEN]


def check_the_command_line(marked: Marked) -> None:
    def pawl(*words: str) -> Any:
        return marked.test.pawl(*words, '--connection', marked.test.path('operator.pawl'))

    commands = [('wf', 'ls'), ('incident', 'ls'), ('schedule', 'ls'), ('events',),
                ('batch', 'show', marked.batch),
                ('wf', 'set', 'stopped', '--variables', '{"a": 1}', '--dry-run')]
    commands += [('wf', verb, name) for verb in ('show', 'why', 'history')
                 for name in ('stopped', 'plain', 'hearing', 'asking', 'cart')]
    for words in commands:
        outcome = pawl(*words)
        assert (outcome.code, markers_in(outcome.out + outcome.err)) == (0, set()), str(outcome)

    why = pawl('wf', 'why', 'stopped').out
    assert 'https://example.com/declined, status 402' in why and 'pawl wf retry' in why
    assert 'would-fail' in pawl('wf', 'retry', 'broken').err
    assert 'the run has completed' in pawl('wf', 'retry', 'done').err
    assert 'files are not listed' in pawl('wf', 'delete', 'done', '--dry-run').err


def check_a_copy_without_payloads_deletes_nothing(marked: Marked, token: str) -> None:
    cursor = marked.api.getWorkflowHistory(workflowId='done', token=token)['next']
    marked.api.deleteWorkflow(workflowId='done', unchangedSince=cursor, token=token, status=403)


def check_the_tools(marked: Marked, token: str) -> None:
    mcp = Mcp(marked.api.gateway, token)
    assert 'show_workflow' in str(mcp.tools())
    answer = mcp.call('show_workflow', workflowId='done')
    assert HIDDEN in str(answer) and not markers_in(answer)


def check_the_log_of_reads(marked: Marked) -> None:
    def records() -> list[dict[str, str]]:
        lines = marked.node.said().split('\n')[:-1]
        return [json.loads(line) for line in lines if '"payloads read"' in line]

    token = token_of(marked.test, 'eve', 'work', 'shop')
    marked.api.getHumanTask(taskId=marked.task, token=token)
    [last] = wait_until('the record', lambda: [at for at in records() if at['credential'] == 'eve'])
    assert (last['operation'], last['id']) == ('tasks', marked.task)
    assert not {at['credential'] for at in records()} & {'operator', 'controller', 'other'}

    def operations(name: str) -> set[str]:
        return {at['operation'] for at in records()
                if at['credential'] == 'reader' and at.get('run') == marked.runs[name]}

    assert operations('stopped') == {'show', 'history', 'why', 'result', 'state', 'list', 'events',
                                     'incidents', 'control'}
    assert 'list' not in operations('hearing'), 'its row has no payload'


def check_the_files_of_a_deletion(marked: Marked) -> None:
    preview = marked.api.deleteWorkflow(workflowId='done', dryRun=True, children=True)
    assert preview['files'] == [marked.file['$file']]
    assert marked.api.deleteWorkflow(workflowId='heard', dryRun=True)['files'] == []


def check_the_traces(marked: Marked) -> None:
    for run in marked.runs.values():  # a span is exported when it ends
        marked.api.request('terminateRun', {}, run=run)

    receiver = Receiver(marked.test).start()
    Traces(marked.test, f'{receiver.url}/plain').start().catch_up()
    Traces(marked.test, f'{receiver.url}/full', '--payloads').start().catch_up()
    assert len(receiver.spans('/plain')) > len(marked.runs)
    assert not markers_in(receiver.requests('/plain'))
    assert markers_in(receiver.requests('/full')) >= {'input', 'output', 'kafka', 'row', 'mail'}


@pytest.mark.parametrize('has_services', [False, pytest.param(True, marks=pytest.mark.slow)])
def test_only_read_reveals_payloads(test: Any, has_services: bool) -> None:
    marked = Marked(test, has_services)
    roles = {'reader': 'read,control', 'operator': 'observe,control,lab/read',
             'controller': 'control', 'other': 'start,signal,deploy,callback,work,request,lab/read'}
    tokens = {name: token_of(test, name, can, 'shop') for name, can in roles.items()}
    operator = tokens['operator']

    check_the_command_line(marked)
    check_searches(marked, operator)
    check_a_copy_without_payloads_deletes_nothing(marked, operator)
    check_the_tools(marked, operator)
    check_the_files_of_a_deletion(marked)
    check_every_answer(marked, tokens)
    check_the_log_of_reads(marked)

    api = marked.api
    api.getRun(run=marked.runs['done'], namespace='lab', token=operator, status=404)
    api.listWorkflows(namespace='other', token=operator, status=403)
    [cause] = (at['cause'] for at in api.listIncidentCauses(token=operator)['causes']
               if at['definition'] == 'order')
    assert api.resolveIncidents({'resolution': 'skip'}, cause=cause, token=operator)['resolved']

    if has_services:
        check_the_traces(marked)
    assert not markers_in(marked.node.get('/metrics'))
    assert not {program.name: markers_in(program.log()) for program in test.programs
                if markers_in(program.log())}
    assert marked.send_webhooks('--payloads').log().count('zqrejected') >= 2


def test_the_log_of_reads_is_optional(test: Any) -> None:
    [node] = test.cluster(1).form().nodes
    test.deploy(REST.replace('shop', 'default'))
    test.pawl_ok('wf', 'start', 'rest', '--id', 'a', '-i', '{"a": "zqinput"}')
    token_of(test, 'bob', 'control')
    change = ('wf', 'set', 'a', '--by', 'id', '--input', '{"b": 1}', '--dry-run')
    assert markers_in(test.pawl_ok(*change).out)
    assert not markers_in(test.pawl_ok(*change, '--connection', test.path('bob.pawl')).out)
    node.stop()
    assert 'payloads read' not in node.log()


def test_a_blocked_log_delays_no_read_and_counts_the_lost_lines(test: Any) -> None:
    cluster, pid_file = test.watched(1), Path(test.path('reader.pid'))
    [node] = cluster.nodes
    node.more += ['--log-reads']
    node.within = ['bash', '-c', 'exec "$@" 2> >(echo $BASHPID > "$0"; exec cat)', str(pid_file)]
    cluster.form()
    api: Any = Api(Gateway(test).start())
    api.deploy(REST)
    for number in range(50):
        api.start('rest', f'{number:0128}', attributes={'customer': number})

    reader = int(wait_until('the reader', pid_file.read_text))
    pause_process(reader)
    try:
        for _ in range(200):
            assert api.gateway.request('GET', '/v1/namespaces/shop/workflows').status == 200
    finally:
        os.kill(reader, signal.SIGCONT)

    lost = wait_until('the notice', lambda: re.findall(r'was blocked" lines=(\d+)\n', node.said()))
    written = node.said().count('msg="payloads read"')
    assert written < 50 * 200 <= written + int(lost[0])
    wait_until('the metric',
               lambda: f'pawl_log_lines_lost_total {lost[0]}' in str(node.get('/metrics')))
