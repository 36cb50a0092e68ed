"""Every repair command at every wait of a workflow function: see code/repairs.txt."""
import os

import pytest

from cluster import wait_until
from code_programs import COMMANDS, DAY_MS, HERE, Programs

REPAIRS = {
    'retry': ('retry', {}),
    'skip': ('skip', {'output': ['given']}),
    'give-up': ('give-up', {}),
    'set input': ('set', {'input': {'id': 'given'}}),
    'set variables': ('set', {'variables': {'sequence': 1}}),
    'move forward': ('move', {'task': 'note'}),
    'move to code': ('move', {'task': 'pawl-code'}),
    'move to return': ('move', {'task': 'pawl-return'}),
    'migrate': ('migrate', {'version': '1.1.0'}),
    'fork': ('fork', {'task': 'book'}),
    'pause': ('pause', {}),
    'cancel': ('cancel', {}),
    'terminate': ('terminate', {}),
}


def waits(fixed):
    """Return each instruction, the history event at which it waits, and its result."""
    return {
        'step': (['remote', {}], 'step-scheduled', '/remote', 'served'),
        'sleep': (['sleep', DAY_MS], 'wait-started', '/sleep', None),
        'signal': (['go', DAY_MS], 'listen-started', '/go', True),
        'human': (['review'], 'human-task-opened', '/review', {}),
        'child': (['nested', [['remote', {}]]], 'step-scheduled', '/nested', ['served']),
        'all': (['all', [['remote', {}]]], 'step-scheduled', '/remote', ['served']),
        'race': (['race', [['go'], ['review']]], 'human-task-opened', '/review', [0, True]),
        'error': (['twice', {'failsUntil': fixed}], 'incident-raised', '', {'id': None}),
        'failure': (['nested', [['fail']]], 'incident-raised', '', 'never'),
        'defect': (['needs', fixed], 'incident-raised', '', True),
    }


def repair(programs, name, wait, action, body):
    """Return the ID of the workflow that continues, and whether the command was accepted."""
    if action == 'fork':
        body = body | {'workflowId': f'{name}-fork'}
    elif wait == 'race' and action in ('skip', 'set') and 'variables' not in body:
        body = body | {'task': 'go'}
    response = programs.request('POST', f'workflows/{name}/{action}', body)
    if response.status >= 300:
        return name, False
    if action == 'pause':
        programs.request('POST', f'workflows/{name}/resume', {})
    elif action == 'fork':
        programs.post(f'workflows/{name}/terminate')
    return body.get('workflowId', name), True


def finish(programs, name, wait):
    """End the wait, retry an incident once, and return the run's ending."""
    def look():
        answer = programs.get(f'workflows/{name}/result')
        if 'code' in answer or answer['status'] == 'completed':
            return answer
        if wait == 'sleep':
            programs.request('POST', f'workflows/{name}/skip', {'task': 'sleep'})
        for task in programs.get(f'tasks?workflowId={name}')['tasks'] if wait == 'human' else ():
            programs.post(f'tasks/{task["id"]}/complete', data={})
    if wait in ('signal', 'race'):
        programs.request('POST', f'workflows/{name}/signals', {'type': 'go'})
    answer = wait_until(f'{name} to finish', look)
    if answer.get('code') == 'INCIDENT_OPEN':
        programs.post(f'workflows/{name}/retry')
        return programs.ending(name)
    return answer


def verdict(programs, name, current, wait, result):
    """Check the output and the ledger, and return one word."""
    answer = finish(programs, current, wait)
    effects = [kind for kind, each in programs.effects()
               if each.get('input', each).get('id') == name]
    if current != name:
        effects.remove('book')
    if 'output' in answer:
        first, middle, last = answer['output']
        assert (first, last, effects) == ({'id': name}, {'id': f'{name}!'}, ['book', 'note'])
        assert middle == result or 'given' in str(middle), name
        return 'same' if middle == result else 'given'
    assert effects == ['book'] + ['release'] * name.endswith('cancel'), name
    return 'incident' if answer['code'] == 'INCIDENT_OPEN' else 'ended'


@pytest.mark.parametrize('language', COMMANDS)
@pytest.mark.shared
def test_each_repair_works_is_rejected_or_raises_an_incident(test, language):
    test.use_node(worker_lease='1m')
    programs, kinds = Programs(test), waits(test.path('fixed'))
    programs.worker(language, 1000)
    cases = {f'{wait}-{row}'.replace(' ', '-'): (row, wait) for row in REPAIRS for wait in kinds}
    for name, (_, wait) in cases.items():
        programs.start(name, ['book', {'id': name}], kinds[wait][0], ['note', {'id': name}])
    repaired = {}
    for name, (row, wait) in cases.items():
        programs.wait_event(name, *kinds[wait][1:3])
        repaired[name] = repair(programs, name, wait, *REPAIRS[row])

    test.write('fixed', '')
    test.spawn('remote', test.words('run', '--type', 'remote', '--', 'echo', '"served"'))
    table = {'': list(kinds)}
    for name, (row, wait) in cases.items():
        current, is_accepted = repaired[name]
        word = verdict(programs, name, current, wait, kinds[wait][3])
        assert is_accepted or word == ('incident' if wait == 'failure' else 'same'), name
        table.setdefault(row, []).append(word if is_accepted else 'rejected')
    assert all(each['id'] in cases for kind, each in programs.effects() if kind == 'note')
    text = ''.join(f'{row:<16}{"".join(f"{word:<9}" for word in words).rstrip()}\n'
                   for row, words in table.items())
    if os.environ.get('PAWL_REWRITE'):
        (HERE / 'repairs.txt').write_text(text)
    assert text == (HERE / 'repairs.txt').read_text()
