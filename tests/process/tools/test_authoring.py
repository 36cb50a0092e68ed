"""Help for those who write definitions: commands that ask no cluster."""
import os
import pathlib
import re
import xml.etree.ElementTree as ElementTree

import pytest

from cluster import ORDER, SUPPORT
from outcomes import expect, flow
from stub import Stub, basic


@pytest.mark.quick
def case_lint(test):
    expect(test, 'lint of a good definition', 0,
            ['def', 'lint', os.path.join(ORDER, 'order.yaml'), os.path.join(SUPPORT, 'hold.yaml')],
            r'order@1\.0\.0 is well formed.*hold@1\.0\.0 is well formed')
    for name, body in (('unknown-task', '{ frobnicate: 1 }'),
                       ('wrong-expression', "{ set: { a: '${ .b | ) }' } }"),
                       ('no-yaml', '{ set: [1, }')):
        path = flow(test, name, body)
        expect(test, f'lint of {name} says where', 1, ['def', 'lint', path], '',
                rf'{re.escape(path)}:\d+:\d+: error: ')
    path = flow(test, 'twice-wrong', "{ wait: soon, then: nowhere }")
    found = expect(test, 'lint tells every error, as JSON', 1,
                    ['def', 'lint', path, '-o', 'json']).json
    test.check('each with its place',
               [(one['file'], one['line'], one['severity']) for one in found]
               == [(path, 4, 'error')] * 2, found)
    path = flow(test, 'patient', "{ call: pawl.human, with: { title: t, groups: [g] } }")
    expect(test, 'lint warns', 0, ['def', 'lint', path], 'well formed',
            r':4:5: warning: .*timeout')
    expect(test, 'lint fails at a warning when asked to', 1, ['def', 'lint', '--strict', path],
           'fails --strict', r':4:5: warning: .*timeout')
    path = flow(test, 'uncommitted',
                "{ timeout: { after: PT1H }, for: { in: .orders }, do: [ { pay: { call: charge, "
                "metadata: { pawl: { compensate: { call: refund } } } } } ] }")
    expect(test, 'every warning fails --strict', 1, ['def', 'lint', '--strict', path], '',
            r'warning: .*pawl\.commit')
    expect(test, 'the removed option', 2, ['def', 'lint', '--pedantic', path], '', 'use --strict')
    path = flow(test, 'foreign',
                "{ run: { workflow: { namespace: a, name: b, version: latest }, return: all } }")
    expect(test, 'lint of what pawl does not run', 1, ['def', 'lint', path], '',
            r':\d+:\d+: error: ')
    expect(test, 'lint of a file that is not there', 1, ['def', 'lint', test.path('nowhere.yaml')],
            '', r'nowhere\.yaml')


def case_folders(test):
    root = pathlib.Path(test.path('my project'))
    for name in ('package.json', 'pawl.yaml', 'a.schema.json', 'a.test.ts', '.a.yaml',
                 '.git/a.yaml', 'node_modules/a.test.json', 'deep/notes.txt'):
        (root / name).parent.mkdir(exist_ok=True)
        (root / name).write_text('[')
    single = flow(test, 'one', '{ set: { a: 1 } }')
    for verb, kind in (('lint', 'definitions'), ('deploy', 'definitions'), ('test', 'scenarios')):
        outcome = test.pawl('def', verb, single, root, '--connection', test.path('unused.sock'))
        assert (outcome.code, outcome.out) == (1, '') and f'has no {kind}' in outcome.err, outcome
    for name in ('z.yaml', 'deep/a.yml'):
        (root / name).write_text(pathlib.Path(single).read_text())
    (root / 'deep/a.test.yaml').write_text('{ definition: a.yml, scenarios: { runs: {} } }')
    linted = test.pawl_ok('def', 'lint', f'{root}/', single).out
    assert re.findall('(.*): one@', linted) == [f'{root}/deep/a.yml', f'{root}/z.yaml', single]
    assert '1 scenario, 0 failed' in test.pawl_ok('def', 'test', root).out
    (root / 'link.yaml').symlink_to('nowhere')
    expect(test, 'a broken link', 1, ['def', 'lint', root], '', 'cannot read .*link.yaml')


def case_a_rejected_response_has_its_line(test):
    flow(test, 'ask', '{ call: pawl.human, with: { title: T, groups: [ a ],'
                      ' form: { type: object, required: [ approved ] } } }')
    scenarios = test.write('ask.test.yaml', """definition: ask.yaml
steps: { pawl.human: { output: {} } }
scenarios:
  form: {}
  error: { steps: { pawl.human: { error: timeout } } }
  expression: { steps: { pawl.human: { output: '${ .title + 1 }' } } }
""")
    expect(test, 'each at its mock', 1, ['def', 'test', scenarios],
           r":2:22: this response .*'approved'.*:5:33: .*cannot fail.*:6:38: .*cannot be added")


def case_scenarios(test):
    path = flow(test, 'sold', "{ call: sell, timeout: { after: PT1H } }")
    scenarios = test.write('sold.test.yaml', '''
definition: sold.yaml
steps: { sell: { output: 7 } }
scenarios:
  right: { expect: { output: 7 } }
  wrong: { expect: { output: 8 } }
''')
    junit = test.path('junit.xml')
    expect(test, 'a scenario that does not come true says where', 1,
            ['def', 'test', scenarios, '--junit', junit],
            rf'ok .*: right\nfailed .*: wrong\n +{re.escape(scenarios)}:6:30: .* 7; expected 8')
    results = expect(test, 'results as JSON', 1, ['def', 'test', scenarios, '-o', 'json']).json
    test.check('each with its failures',
               [(one['scenario'], len(one['failures'])) for one in results]
               == [('right', 0), ('wrong', 1)], results)
    cases = ElementTree.parse(junit).getroot().findall('testcase')
    test.check('results as JUnit has them',
               [(one.get('name'), len(one)) for one in cases] == [('right', 0), ('wrong', 1)],
               open(junit).read())
    flow(test, 'shop', "{ run: { workflow: { namespace: default, name: sold, version: latest } } }")
    shop = test.write('shop.test.yaml', '''
definition: shop.yaml
runs: [ sold.yaml ]
steps: { sell: { output: 7 } }
scenarios: { whole: { expect: { output: 7 } } }
''')
    expect(test, 'a workflow that another one runs', 0, ['def', 'test', shop], 'ok .*whole')
    os.remove(path)
    expect(test, 'a definition that is not there', 1, ['def', 'test', scenarios], 'sold.yaml')


def case_a_failed_scenario_prints_the_error_and_the_path(test):
    flow(test, 'many', "{ for: { in: '[range(50)]' }, do: [ { sell: { call: sell } } ] }")
    detail = 'the shelf is empty, ' * 40 + 'sorry'
    scenarios = test.write('many.test.yaml', f'''
definition: many.yaml
steps: {{ sell: [ {{ times: 44 }}, {{ error: {{ type: runtime, detail: '{detail}' }} }} ] }}
scenarios: {{ all: {{}} }}
''')
    junit = test.path('junit.xml')
    outcome = (rf'detail: {detail}\n +at: /do/0/only/do/0/sell\n'
               r' +path: \[(sell, ){20}\(5 more\)(, sell){20}\]')
    expect(test, 'as text', 1, ['def', 'test', scenarios, '--junit', junit], outcome)
    assert re.search(outcome, ElementTree.parse(junit).find('testcase/failure').text)
    [result] = expect(test, 'as JSON', 1, ['def', 'test', scenarios, '-o', 'json']).json
    assert (result['error']['detail'], result['path']) == (detail, ['sell'] * 45)


def case_versions(test):
    old = flow(test, 'old', "{ call: sell }")
    new = flow(test, 'new', "{ wait: PT1S, then: only }")
    expect(test, 'a definition that goes back is drawn', 0, ['def', 'graph', new],
            r'flowchart TD.*t1 --> t1')
    expect(test, 'what another version changes', 0, ['def', 'diff', old, new],
            r'changed +/do/0/only .*cannot migrate to 1.0.0.*/do/0/only is another kind of task')
    changes = expect(test, 'as JSON', 0, ['def', 'diff', old, new, '-o', 'json']).json
    test.check('with both lists', set(changes) == {'changes', 'migrationBlockers'}, changes)
    expect(test, 'one that is wrong is neither', 1,
            ['def', 'diff', old, flow(test, 'bad', '{ wait: soon }')], '', r'bad.yaml:4:19: error')


def case_functions(test):
    """Functions that stand elsewhere are fetched, as far as that is allowed."""
    key = basic('ada', 'secret')
    stub = Stub({
        '/functions/log/1.0.0/function.yaml': lambda asked: (
            (200, {}, "do: [ { a: { call: 'http://HOST/deep.yaml' } } ]".replace('HOST', host))
            if asked.headers.get('authorization') == key else (401, {}, 'who?')),
        '/deep.yaml': lambda asked: (200, {}, 'set: { deep: true }'),
        '/wrong.yaml': lambda asked: (200, {}, 'cal: nobody'),
        '/large.yaml': lambda asked: (200, {}, 'set: ' + 'a' * (300 << 10))})
    host = stub.at('')[len('http://'):]
    path = test.write('far.yaml', f'''
document: {{ dsl: '1.0.3', namespace: default, name: far, version: '1.0.0' }}
use:
  secrets: [ account ]
  catalogs:
    ours:
      endpoint: {{ uri: '{stub.at("")}', authentication: {{ basic: {{ use: account }} }} }}
do:
  - log: {{ call: 'log:1.0.0@ours', timeout: {{ after: PT1M }} }}
''')
    scenarios = test.write('far.test.yaml', '''
definition: far.yaml
scenarios: { deep: { expect: { output: { deep: true } } } }
''')
    expect(test, 'a secret that is not there', 1, ['def', 'lint', path, '--allow', 'private'], '',
           r'far.yaml:9:18: error: .*account')
    test.environment['PAWL_SECRET_ACCOUNT'] = '{"username": "ada", "password": "secret"}'
    expect(test, 'without TLS nobody is asked by himself', 1, ['def', 'lint', path], '',
           r'far.yaml:9:18: error: .* --allow')
    test.check('nor was anybody', not stub.asked, stub.asked)
    expect(test, 'what is allowed is fetched', 0, ['def', 'lint', path, '--allow', '127.0.0.1'],
           'well formed')
    expect(test, 'and played', 0, ['def', 'test', scenarios, '--allow', 'private'], 'ok .*deep')
    for name, said in (('wrong', r"error: in 'http://.*/wrong.yaml': .* mean 'call'"),
                       ('large', 'bytes with the reusable tasks that it calls'),
                       ('none', r':4:19: error: .*404')):
        path = flow(test, name, f"{{ call: '{stub.at(f'/{name}.yaml')}' }}")
        expect(test, f'one that is {name}', 1, ['def', 'lint', path, '--allow', 'private'], '',
               said)
    stub.close()


def case_lint_rejects_a_parent_of_the_committing_child_among_its_files(test):
    def write(name, version, *tasks):
        head = (f"document: {{ dsl: '1.0.3', namespace: shop, name: {name}, version: '{version}', "
                'metadata: { pawl: { defaults: safe } } }\ndo:\n')
        return test.write(f'{name}-{version}.yaml', head + ''.join(f'  - {t}\n' for t in tasks))

    def parent(version, wanted, more=''):
        child = f'workflow: {{ namespace: shop, name: delivery, version: {wanted} }}'
        return write('order', version, charge, f'send: {{ run: {{ {child} }}{more} }}')

    def warnings(*files):
        findings = test.pawl('def', 'lint', *files, '-o', 'json').json
        return [(each['line'], each['values']['task'], each['values']['otherTask'])
                for each in findings if each['reason'] == 'commit-too-narrow']

    charge = 'charge: { call: charge, metadata: { pawl: { compensate: { call: refund } } } }'
    commit = ', metadata: { pawl: { commit: workflow } }'
    accept = ', metadata: { lint: { accept: { commit-too-narrow: the refund is meant } } }'
    old = write('delivery', '1.0.0', 'ship: { call: ship }')
    new = write('delivery', '2.0.0', f'ship: {{ call: ship{commit} }}')
    order = parent('1.0.0', 'latest')

    assert warnings(order, new, old) == warnings(old, new, order) == [(4, 'send', 'charge')]
    assert test.pawl('def', 'lint', order, new).code == 1
    assert warnings(order) == warnings(order, old) == []
    assert warnings(parent('2.0.0', '1.0.0'), old, new) == []
    assert warnings(parent('3.0.0', 'latest', commit), new) == []
    assert warnings(parent('4.0.0', 'latest', accept), new) == []
