"""Runs the commands of the recipes for deletion in docs/reference/retention.md."""
import json
import re
import shlex
from pathlib import Path
from typing import Any

from cluster import ROOT, wait_until
from machines import Site

ORDER = """
document: {dsl: 1.0.3, namespace: default, name: order, version: 1.0.0,
           metadata: {pawl: {attributes: {customer: '${ .customer }'}}}}
do:
- check: {run: {workflow: {namespace: default, name: check, version: 1.0.0, input: {}}}}
"""


def recipe(title: str) -> list[list[str]]:
    page = Path(ROOT, 'docs/reference/retention.md').read_text()
    section = page.partition(f'## {title}')[2].partition('\n## ')[0]
    script = ''.join(re.findall(r'```sh\n(.*?)```', section, re.S)).replace('\\\n', '')
    return [shlex.split(line, comments=True)[1:] for line in script.splitlines() if line.strip()]


def test_the_recipe_erases_runs_schedules_and_files(test: Any) -> None:
    [machine] = Site(test, node={'logReads': True}).start()

    def pawl(*words: str) -> Any:
        return test.pawl('--connection', machine.data / 'pawl.sock', *words)

    def runs(query: str) -> Any:
        return machine.pawl('wf', 'ls', query)['instances']

    scan, photo, draft, foreign = (machine.pawl('file', 'put', test.write('upload', text))
                                   for text in ('scan', 'photo', 'draft', 'foreign'))
    hear = {'listen': {'to': {'one': {'with': {'type': 'photo'}}}}}
    machine.deploy('default', 'check', hear, output={'as': '{}'})
    machine.pawl('def', 'deploy', test.write('order.yaml', ORDER))
    for name, customer, file in ('a', 4711, scan), ('b" x=y', 4711, draft), ('c', 1, foreign):
        value = json.dumps({'customer': customer, 'file': file})
        machine.pawl('wf', 'start', 'order', '--id', name, '-i', value)
        machine.pawl('schedule', 'set', f'order:{customer}', '--every', '24h', '--input', value)

    # Only the history of a child refers to the photo.
    [child] = wait_until('the child', lambda: runs('@parent = a'))
    machine.pawl('wf', 'signal', child['workflowId'], 'photo', '--data', json.dumps(photo))
    machine.result('default', 'a')
    assert machine.pawl('wf', 'delete', 'a', '--dry-run')['files'] == [scan['$file']]
    assert photo['$file'] in pawl('wf', 'delete', 'a', '--dry-run', '--children').out
    machine.pawl('wf', 'show', 'b" x=y')
    machine.wait_log(r'workflow="b\" x=y"')

    listed: list[str] = []
    for words in recipe("Erasing one person's data"):
        if '--dry-run' in words:
            wait_until('the cancel', lambda: len(runs('status = cancelled')) == 2)
        for file in listed if 'FILE' in words else ['']:
            outcome = pawl(*(file if word == 'FILE' else word for word in words))
            assert outcome.code == 0, str(outcome)
        listed += re.findall(r'^file (\S+)$', outcome.out, re.M)

    assert listed == sorted(file['$file'] for file in (scan, photo, draft))
    assert all(pawl('file', 'get', file, '-').code != 0 for file in listed)
    assert pawl('file', 'get', foreign['$file'], '-').out == 'foreign'
    assert [each['key'] for each in machine.pawl('schedule', 'ls')['schedules']] == ['1']
    wait_until("only the other customer's runs", lambda: len(runs('started > 1d ago')) == 2)


def test_the_recipe_empties_only_its_namespace(test: Any) -> None:
    [machine] = Site(test).start()
    for space in 'shop', 'default':
        machine.deploy(space, 'order', {'wait': 'P1D'})
        machine.pawl('wf', 'start', 'order', '-n', space)

    def statuses(space: str) -> list[str]:
        return [run['status'] for run in machine.pawl('wf', 'ls', '-n', space)['instances']]

    cancel, *deletions = recipe('Deleting a namespace')
    machine.pawl(*cancel)
    wait_until('the cancel', lambda: statuses('shop') == ['cancelled'])
    for words in deletions:
        machine.pawl(*words)

    assert statuses('shop') == [] and statuses('default') == ['waiting']
    assert machine.pawl('def', 'ls', '-n', 'shop')['definitions'] == []
