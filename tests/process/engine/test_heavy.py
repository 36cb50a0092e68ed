"""Large data goes through expressions and schemas, whoever leads, and nobody else waits for it."""
import json

from cluster import wait_until

RUNS = 8
PRICES = {f'article-{i * 7919 % 65537}': i for i in range(32000)}
DOUBLED = 'with_entries(.value *= 2)'
SUMMED = 'to_entries | sort_by(.key) | map(.value) | add'
TOTAL = 2 * sum(PRICES.values())

# A start, a worker's report and a timer each meet something heavy.
HEAVY = f'''
document: {{ dsl: '1.0.3', namespace: default, name: prices, version: '1.0.0' }}
input: {{ schema: {{ document: {{ additionalProperties: {{ type: integer, minimum: 0 }} }} }} }}
do:
  - look: {{ call: look, with: {{ n: 1 }}, output: {{ as: '$input | {DOUBLED}' }} }}
  - rest: {{ wait: PT0.1S }}
  - sum: {{ set: '${{ {SUMMED} }}' }}
'''
ENDLESS = '''
document: { dsl: '1.0.3', namespace: default, name: endless, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - again:
      try: [ { count: { set: '${ last(repeat(1)) }' } } ]
      catch: { as: stopped }
      then: again
'''
LIGHT = '''
document: { dsl: '1.0.3', namespace: default, name: light, version: '1.0.0' }
do: [ { rest: { wait: PT0.01S } } ]
'''


def _metric(node, name):
    return float(node.metrics().split(f'\npawl_{name} ')[1].split()[0])


def _computed(nodes):
    return sum(_metric(node, 'computations_total') for node in nodes)


def _term(cluster):
    return cluster.leader().status()['term']


def case_large_data_passes_while_the_leader_dies(test):
    cluster = test.watched(3).form()
    test.pawl_ok('def', 'deploy', test.write('prices.yaml', HEAVY))
    prices = test.write('prices.json', json.dumps(PRICES))
    for i in range(RUNS):
        test.pawl_ok('wf', 'start', 'prices', '--id', f'p-{i}', '-i', f'@{prices}')
    leader = cluster.leader()
    leader.failpoints.pause_at('computing')
    test.spawn('worker', test.words('run', '--type', 'look', '--', 'cat'))
    wait_until('some to be under way', lambda: leader.failpoints.is_reached('computing')
               and _metric(leader, 'commands_computing') > 0)
    longest_s = _metric(leader, 'turn_longest_seconds')
    leader.kill()
    totals = [test.pawl_ok('wf', 'result', f'p-{i}').json for i in range(RUNS)]
    test.check('all come to the right sum', totals == [TOTAL] * RUNS, totals)
    test.check('the others have computed the rest',
               any(_metric(node, 'computations_total') > 0 for node in cluster.running()))
    test.check_soon('and nothing waits',
                    lambda: _metric(cluster.leader(), 'commands_computing') == 0)
    test.note(f'the longest turn of the first leader: {longest_s * 1000:.0f} ms')


def case_work_without_end_hinders_nobody(test):
    node = test.watched(1).form().nodes[0]
    for name, text in (('endless', ENDLESS), ('light', LIGHT)):
        test.pawl_ok('def', 'deploy', test.write(f'{name}.yaml', text))
    for _ in range(3):
        test.pawl_ok('wf', 'start', 'endless')
    wait_until('some rounds', lambda: _metric(node, 'computations_total') > 12)
    light = test.pawl('wf', 'start', 'light', '--wait')
    test.check('the timer of another workflow fires', light.code == 0, light)
    test.check_soon('while they wait in line', lambda: _metric(node, 'commands_computing') >= 2)
    test.note(f'the longest turn: {_metric(node, "turn_longest_seconds") * 1000:.0f} ms')
    node.terminate()
    test.check('the node stops in good order', node.wait() == 0)


def case_largest_definition_is_compiled_beside_the_loop(test):
    """Whoever comes to lead meanwhile compiles it once more."""
    cluster = test.watched(3).form()
    fields = ', '.join(f"{name}: '${{ .a + {n} | abs }}'" for n, name in enumerate('abcde'))
    tasks = ''.join(f'  - t{i}: {{ set: {{ {fields} }} }}\n' for i in range(990))
    text = LIGHT.replace('light', 'large').split('do:')[0] + 'do:\n  - look: { call: look }\n'
    term = _term(cluster)
    test.pawl_ok('def', 'deploy', test.write('large.yaml', text + tasks))
    test.pawl_ok('wf', 'start', 'large', '--id', 'w', '-i', '{"a": 1}')
    count, elections = _computed(cluster.nodes), _term(cluster) - term
    test.check('for its deployment, its lint and its first run', 3 <= count <= 3 + elections,
               (count, elections))
    first = cluster.leader()
    longest_s = _metric(first, 'turn_longest_seconds')
    first.kill()
    before = _computed(cluster.running())
    test.check('the next leader shows the run', test.pawl('wf', 'show', 'w').code == 0)
    test.spawn('worker', test.words('run', '--type', 'look', '--', 'echo', '{"a": 1}'))
    test.check('and ends it', test.pawl_ok('wf', 'result', 'w').json['e'] == 5)
    # A node tells the same figures for a tenth of a second, and all this may take less.
    count = wait_until('newer figures', lambda: _computed(cluster.running()))
    elections = _term(cluster) - term
    test.check('having compiled it once', 1 <= count <= before + elections,
               (count, before, elections))
    longest_s = max(longest_s, _metric(cluster.leader(), 'turn_longest_seconds'))
    test.note(f'the longest turn of both leaders: {longest_s * 1000:.0f} ms')


def case_tools_agree_with_a_cluster(test):
    told = test.pawl('expr', f'{DOUBLED} | {SUMMED}', stdin=json.dumps(PRICES))
    test.check('pawl expr comes to that sum', told.code == 0 and told.json == TOTAL, told)
    told = test.pawl('expr', 'last(repeat(1))', stdin='null')
    test.check('and stops what has no end', 'more work' in told.err, told)
    test.write('prices.yaml', HEAVY)
    some = dict(list(PRICES.items())[:9000])  # as many as fit into a file of scenarios
    scenario = {'input': some, 'steps': {'look': {'output': 1}},
                'expect': {'output': 2 * sum(some.values())}}
    scenarios = json.dumps({'definition': 'prices.yaml', 'scenarios': {'all': scenario}})
    told = test.pawl('def', 'test', test.write('prices.test.yaml', scenarios))
    test.check('so does pawl def test', told.code == 0, told)
