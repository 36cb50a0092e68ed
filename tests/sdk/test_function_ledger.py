"""Random functions keep their books while workers and leaders are killed."""
import collections
import json

import pytest

from cluster import ROOT, SHIPPED, wait_until
from code_programs import HERE, Programs
from drivers import COMMANDS, JAVA

# Each takes the path of the ledger and the size of its cache. test_functions.py covers Python.
WORKERS = {
    'java': [*JAVA, '-ea', '-cp', COMMANDS['java'][-1], 'driver.RandomFunction'],
    'typescript': ['node', HERE / 'random_function.mjs'],
    'go': [f'{ROOT}/build/sdk/go-functions'],
}


def violations(lines, seeds, outputs):
    """Compare the handlers' ledger with the outputs, which lack the runs that were cancelled."""
    keys, effects, found = collections.defaultdict(set), collections.defaultdict(set), []
    for line in lines:
        keys[line['workflow'], line['kind'], line['number']].add(line['key'])
        effects[line['workflow'], line['kind']].add(line['number'])
    found += [f'{effect} has two keys' for effect, own in keys.items() if len(own) > 1]
    if len(set.union(*keys.values())) < len(keys):
        found.append('two effects share a key')

    for name, seed in seeds.items():
        debited, credited = effects[name, 'debit'], effects[name, 'credit']
        output = outputs.get(name, {'kept': [], 'noted': []})
        if set(output['noted']) - effects[name, 'note'] - effects[name, 'gate']:
            found.append(f'{name} has a result without an effect')
        if seed % 2 or name not in outputs:
            found += [f'{name} has not compensated {number}' for number in debited - credited]
        elif credited or set(output['kept']) - debited:
            found.append(f'{name} has not kept its debits')
    return found


@pytest.mark.slow
@pytest.mark.random
@pytest.mark.parametrize('rounds', [1, pytest.param(12, marks=pytest.mark.integration)])
@pytest.mark.parametrize('language', WORKERS)
def test_random_functions_survive_killed_workers_and_leaders(test, language, rounds):
    cluster = test.cluster(3, worker_lease='5s', **SHIPPED).form()
    programs, seeds, outputs = Programs(test), {}, {}

    def start_workers():
        words = [*WORKERS[language], test.path('ledger')]
        return [test.spawn(f'worker-{next(programs.numbers)}', [*words, cache_size],
                           programs.environment) for cache_size in (0, 1, 100)]

    def is_held(name):
        return any((line['workflow'], line['kind']) == (name, 'gate') for line in programs.ledger())

    workers = start_workers()
    wait_until('the definition', lambda: 'version' in programs.get('definitions/concurrent'))
    for number in range(rounds):
        names = [f'{number}-{n}' for n in range(12)]
        for name in names:
            seeds[name] = test.random.randrange(1 << 30)
            programs.post('workflows', definition='concurrent', workflowId=name, input=seeds[name])
            programs.post(f'workflows/{name}/signals', type='poke', data=0)
        wait_until('a held step', lambda name=names[-1]: is_held(name), 180)

        leader = cluster.leader()
        for program in (leader, *workers):
            assert program.is_running(), program.log()
            program.kill()
        test.write(f'ledger.{number}', '')
        workers = start_workers()
        leader.start()

        for name in names[:2]:
            programs.post(f'workflows/{name}/cancel')
        for name in names[2:]:
            programs.post(f'workflows/{name}/signals', type='poke', data=1)
            programs.post(f'workflows/{name}/signals', type='finish')
        outputs |= {name: programs.output(name, accepts=True) for name in names[2:]}
        for name in names[:2]:
            answer = programs.ending(name, accepts=True)
            assert programs.get(f'workflows/{name}')['status'] == 'cancelled', answer

    lines = programs.ledger()
    assert violations(lines, seeds, outputs) == []
    assert len(lines) > len({line['key'] for line in lines}), 'the faults interrupted no step'
    for name in seeds:
        history = json.dumps(programs.history(name))
        assert 'Error in workflow code' not in history, f'a replay of {name} has differed'

    stray = {'key': 'other', 'workflow': names[0], 'kind': 'debit', 'number': -1}
    assert violations([*lines, stray], seeds, outputs) == [f'{names[0]} has not compensated -1']
