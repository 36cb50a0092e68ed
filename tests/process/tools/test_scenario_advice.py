"""What the guides say about refunds and deadlines, as scenarios of `pawl def test`."""
import pytest

HEAD = "document: { dsl: '1.0.3', namespace: default, name: stay, version: '1.0.0', " \
       "metadata: {pawl: {defaults: standard}}}\ndo:\n"
CHARGE = '  - charge: { call: charge, metadata: { pawl: { compensate: { call: refund } } } }\n'
WAIT = '  - pause: { wait: PT1H }\n'
REFUND = '''  - back:
      call: refund
      metadata: { lint: { accept: { repeated-compensation: A test. } } }
'''
LISTEN = """  - arrival:
      listen: { to: { one: { with: { type: arrived }, correlate: {} } } }
      timeout: { after: '${ $workflow.input.deadline }' }
"""
CANCELLED = '{ cancel: { after: PT5M }, expect: { status: cancelled, compensations: [%s] } }'

SCENARIOS = {
    'a cancel repeats an ordinary refund': (REFUND + WAIT, CANCELLED % 'refund'),
    'a cancel after a commit refunds nothing': (
        '  - final: { call: pawl.commit }\n' + WAIT + REFUND, CANCELLED % ''),
    'a fee in its own step leaves one refund': (
        '  - fee: { call: charge }\n  - undo: { call: pawl.compensate }\n' + WAIT,
        CANCELLED % 'refund'),
    'an uncaught deadline compensates nothing': (
        LISTEN,
        '{ input: { deadline: P1D }, expect: { error: timeout, took: P1D, compensations: [] } }'),
    'a timestamp is no timeout': (
        LISTEN, "{ input: { deadline: '2099-01-01T00:00:00Z' }, expect: { error: expression } }"),
}


@pytest.mark.parametrize('name', SCENARIOS)
def case_after_a_charge(test, name):
    tasks, scenario = SCENARIOS[name]
    test.write('stay.yaml', HEAD + CHARGE + tasks)
    scenarios = test.write('stay.test.yaml', f"""definition: stay.yaml
steps: {{ charge: {{ output: {{}} }}, refund: {{ output: {{}} }} }}
scenarios: {{ {name}: {scenario} }}
""")

    assert '1 scenario, 0 failed' in test.pawl_ok('def', 'test', scenarios).out
