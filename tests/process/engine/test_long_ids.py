"""A workflow ID of the greatest length, through the command line."""
import pytest
from outcomes import flow

LONG = '語' * 85


@pytest.mark.shared
def test_a_long_id_names_its_runs_everywhere(test):
    test.use_node()
    listen = '{ listen: { to: { one: { with: { type: go }, correlate: {} } } } }'
    test.pawl_ok('def', 'deploy', flow(test, 'long', listen))
    start = ['wf', 'start', 'long', '--id']
    assert 'the limit is 255' in test.pawl(*start, LONG + 'x').err

    test.pawl_ok(*start, LONG)
    test.pawl_ok(*start, LONG, '--on-conflict', 'queue')
    test.pawl_ok('wf', 'signal', LONG, 'go')
    assert test.pawl_ok('-o', 'json', 'wf', 'why', LONG).json['workflowId'] == LONG
    test.pawl_ok('wf', 'cancel', LONG)

    listed = test.pawl_ok('-o', 'json', 'wf', 'ls', f'@workflowId = "{LONG}"').json
    assert [run['workflowId'] for run in listed['workflows']] == [LONG, LONG]
