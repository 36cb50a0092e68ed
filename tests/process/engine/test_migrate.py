"""Workflows go on under a version of their definition that has been mended, while nodes die."""
import os
import uuid

import pytest

from cluster import wait_until

WRONG = """
document: { dsl: '1.0.3', namespace: shop, name: order, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - reserve: { call: stock.reserve, with: {} }
  - charge: { call: payment.chrage, with: {} }
  - total: { set: { paid: '${ .amount | error }' } }
"""
RIGHT = """
document: { dsl: '1.0.3', namespace: shop, name: order, version: '1.1.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - weigh: { call: stock.weigh, with: {} }
  - reserve: { call: stock.reserve, with: {} }
  - pay:
      try: [ { charge: { call: payment.charge, with: {} } } ]
      catch: { retry: { delay: PT0.1S, limit: { attempt: { count: 9 } } } }
  - total: { set: { paid: '${ .amount }' } }
"""


def _serve(test, kind, script):
    notes = test.path(f'{kind}.notes')
    test.spawn(kind, test.words('run', '--type', kind, '--', 'sh', '-c',
                                f'cat >/dev/null; echo "$PAWL_WORKFLOW_ID" >>{notes}; {script}',
                                namespace=test.shop))
    return notes


def _lines(path):
    if not os.path.exists(path):
        return []
    with open(path) as file:
        return file.read().split()


def _shop(test, nodes=3):
    cluster = test.cluster(nodes).form()
    test.pawl_ok('def', 'deploy', test.write('wrong.yaml', WRONG))
    reserved = _serve(test, 'stock.reserve', 'echo {}')
    test.pawl_ok('wf', 'start', 'order', '--id', 'o-1', namespace=test.shop)
    return cluster, reserved


def _shown(test, name):
    return test.pawl_ok('-o', 'json', 'wf', 'show', name, namespace=test.shop).json


def _goes_on(test, *words, **named):
    return test.pawl('wf', 'migrate', 'o-1', '--to', '1.1.0', *words, namespace=test.shop, **named)


def case_a_function_that_nobody_serves(test):
    cluster, reserved = _shop(test)
    wait_until('nobody serves the function',
               lambda: _shown(test, 'o-1')['position'] == '/do/1/charge')
    early = _goes_on(test)
    test.check('there must be such a version', early.code == 3 and '1.1.0' in early.err, early)
    test.pawl_ok('def', 'deploy', test.write('right.yaml', RIGHT))
    charged = _serve(test, 'payment.charge', 'echo \'{"amount":7}\'')
    refused = _goes_on(test)
    test.check('what is in the way is told', refused.code == 4 and '/do/1/charge' in refused.err
               and '--map' in refused.err, refused)
    words = ['--map', 'charge=charge', '--input', '{}']
    dry = _goes_on(test, *words, '--dry-run')
    test.check('a dry run shows where it would be', dry.code == 0 and
               '/do/1/charge starts as /do/2/pay/try/0/charge\n' in dry.out, dry)
    test.check('and changes nothing', _shown(test, 'o-1')['version'] == '1.0.0', dry)
    cluster.leader().kill()
    words += ['--reason', 'mended', '--request', str(uuid.uuid4())]
    first, again = _goes_on(test, *words), _goes_on(test, *words)
    test.check('the same request is answered the same',
               first.code == 0 and '1.1.0' in first.out and first.out == again.out, (first, again))
    result = test.pawl_ok('wf', 'result', 'o-1', namespace=test.shop).json
    test.check('it ends as the other version says', result == {'paid': 7}, result)
    test.check('each step was done once', _lines(charged) == _lines(reserved) == ['o-1'], charged)
    history = test.pawl_ok('-o', 'json', 'wf', 'history', 'o-1', namespace=test.shop).json['events']
    asked = [event for event in history if event['event'] == 'operator-request']
    test.check('it is on the record, with who and why', len(asked) == 1 and
               asked[0]['detail'] == 'mended' and asked[0]['actor'], asked)
    found = test.pawl_ok('wf', 'ls', 'version = "1.1.0"', namespace=test.shop).out
    test.check('it is found by its version', 'o-1' in found, found)


@pytest.mark.quick
def case_a_failure(test):
    _, reserved = _shop(test, 1)
    charged = _serve(test, 'payment.chrage', 'echo \'{"amount":7}\'')
    result = test.pawl('wf', 'result', 'o-1', namespace=test.shop)
    test.check('it fails', result.code == 7, result)
    test.pawl_ok('def', 'deploy', test.write('right.yaml', RIGHT))
    changed = _goes_on(test)
    test.check('what to do next is told', changed.code == 0 and
               changed.out == 'o-1 is faulted, on version 1.1.0; pawl wf retry continues it\n',
               changed)
    test.check('it has failed still', _shown(test, 'o-1')['status'] == 'faulted')
    test.pawl_ok('wf', 'retry', 'o-1', namespace=test.shop)
    result = test.pawl_ok('wf', 'result', 'o-1', namespace=test.shop).json
    test.check('then it ends', result == {'paid': 7}, result)
    test.check('nothing is done again', _lines(charged) == _lines(reserved) == ['o-1'], charged)


@pytest.mark.shared
def case_one_that_is_at_no_task(test):
    """Its output could not be made, so it has failed at the document itself."""
    test.use_node()
    for version in ('1.0.0', '1.1.0'):
        test.pawl_ok('def', 'deploy', test.write(f'{version}.yaml', f"""
document: {{ dsl: '1.0.3', namespace: {test.shop}, name: order, version: '{version}',
  metadata: {{pawl: {{defaults: standard}}}}}}
do: [ {{ a: {{ set: {{ b: 1 }} }} }} ]
output: {{ as: '${{ error("no") }}' }}
"""))
    test.pawl('wf', 'start', 'order', '--id', 'o-1', '--version', '1.0.0', '--wait',
              namespace=test.shop)
    dry = _goes_on(test, '--dry-run')
    test.check('it is not called by an empty name', dry.code == 0
               and 'the workflow itself continues\n' in dry.out and ' as ' not in dry.out, dry)


def _design(namespace: str, version: str, fields: str) -> str:
    return f"""
document:
  dsl: '1.0.3'
  namespace: {namespace}
  name: order
  version: '{version}'
  metadata:
    designer: {{ fields: [ {fields} ] }}
    pawl: {{ defaults: standard, onMigrate: {{ updates: [ {{ as: . }} ] }} }}
do:
  - open: {{ set: {{ request: {{}} }}, export: {{ as: . }} }}
  - pause: {{ wait: P1D }}
  - pay: {{ call: payment.charge, with: {{ body: '${{ $context.request }}' }} }}
"""


@pytest.mark.shared
def case_a_new_required_field_is_named(test):
    test.use_node()
    added = '{ key: centre, label: Cost centre }, { key: note, label: Note, optional: true }'
    for version, fields in (('1.0.0', ''), ('1.1.0', added)):
        text = _design(test.shop, version, fields)
        test.pawl_ok('def', 'deploy', test.write(f'{version}.yaml', text))
    test.pawl_ok('wf', 'start', 'order', '--id', 'o-1', '--version', '1.0.0', namespace=test.shop)

    given = _goes_on(test, '--dry-run', '--variables', '{"request": {"centre": "A"}}')
    test.check('a given value needs no warning', given.code == 0 and 'warning' not in given.out,
               given)
    asked = _goes_on(test, '--dry-run')
    test.check('the dry run asks', asked.code != 0 and "requires 'Cost centre'" in asked.err and
               '--leave-empty' in asked.err, asked)
    for answer in (_goes_on(test, '--dry-run', '--leave-empty'), _goes_on(test, '--leave-empty')):
        test.check('the empty field is named, with the remedy', answer.code == 0 and
                   "warning: 'Cost centre' is required" in answer.out and
                   '--variables' in answer.out and 'Note' not in answer.out, answer)
