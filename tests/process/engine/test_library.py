"""What a server built on libpawl relies on: loops, scopes, source texts and summaries of runs."""
import json
import os

import pytest

from cluster import SUPPORT

SOURCE = """\
# Grüße, with a trailing space\x20
document: { dsl: '1.0.3', namespace: default, name: noted, version: '%s' }   # why
do:
  - work: { call: traced.work }

"""


@pytest.mark.tsan
def case_loops_and_scopes(test):
    program = os.path.join(test.options.build, 'tests', 'client', 'client_live_cases')
    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
    cases = test.spawn('cases', [program])
    test.check('all cases pass', cases.wait(deadline_s=240) == 0, cases.log())


def case_source_attributes_and_trace_context(test):
    node = test.cluster(1).form().nodes[0]
    source = SOURCE % '1.0.0'
    test.pawl_ok('def', 'deploy', test.write('noted.yaml', source))
    again = test.write('again.yaml', source.replace('why', 'other'))
    assert test.pawl_ok('-o', 'json', 'def', 'deploy', again).json['existing']
    node.stop()
    node.start()
    assert test.pawl_ok('def', 'show', '--source', 'noted').out == source
    assert test.pawl_ok('-o', 'json', 'def', 'show', 'noted@1.0.0').json['source'] == source
    assert 'why' not in test.pawl_ok('def', 'show', 'noted').out

    run = test.pawl_ok('-o', 'json', 'wf', 'start', 'noted', '--id', 'one',
                       '--attributes', '{"customer": "ada"}').json['run']
    test.pawl_ok('def', 'deploy', test.write('next.yaml', SOURCE % '1.1.0'))
    test.pawl_ok('wf', 'migrate', 'one', '--to', '1.1.0')
    script = 'printf \'["%s", "%s"]\' "$TRACEPARENT" "$PAWL_TRACEPARENT"'
    test.spawn('worker', test.words('run', '--type', 'traced.work', '--', 'sh', '-c', script),
               dict(test.environment, TRACEPARENT='inherited'))
    traceparent = f'00-{run.replace("-", "")}-0000000100000001-01'
    assert test.pawl_ok('-o', 'json', 'wf', 'result', 'one').json == [traceparent] * 2

    [listed] = test.pawl_ok('-o', 'json', 'wf', 'ls').json['instances']
    feed = test.pawl_ok('-o', 'json', 'events', '--type', 'workflow-started,workflow-completed')
    started, completed = map(json.loads, feed.out.splitlines()[:2])
    assert (started['version'], completed['version']) == ('1.0.0', '1.1.0')
    assert completed['startedAt'] == listed['startedAt']
    for item in (listed, started, completed):
        assert item['attributes'] == {'customer': 'ada'}
