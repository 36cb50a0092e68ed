"""Every SDK reports what a failed attempt did, and whether another one can help."""
import json

import pytest
from cluster import wait_until

ERROR = {'type': 'https://example.com/no', 'title': 'Not now', 'detail': 'no', 'retryable': True}


def deploy_safe(client, step_type):
    document = {'dsl': '1.0.3', 'namespace': client.namespace, 'name': 'safe', 'version': '1.0.0',
                'metadata': {'pawl': {'defaults': 'safe'}}}
    client.call('deploy', source=json.dumps(
        {'document': document, 'do': [{'only': {'call': step_type}}]}))


def first_failure(client, workflow):
    """Return the stated effect of the first failed attempt, and whether it is retried."""
    def look():
        events = client.call('history', workflowId=workflow)
        return any(event['event'] == 'step-failed' for event in events) and events
    events = wait_until(f'a failure of {workflow}', look)
    failure = next(event for event in events if event['event'] == 'step-failed')
    return (None if failure.get('inferred') else failure['effect'],
            any(event['event'] == 'retry-scheduled' for event in events))


@pytest.mark.shared
def test_failures_state_their_effect(sdk):
    client = sdk.client()
    for name in ('throw', 'unserialisable', 'bytes', 'detach'):
        client.deploy_task(name)
    deploy_safe(client, 'fail')
    cases = [  # definition, input, stated effect, is retried
        ('throw', {'message': 'no luck'}, 'unknown', False),
        ('throw', {'message': 'no luck', 'panic': True}, 'unknown', False),
        ('unserialisable', {}, 'done', False),
        ('bytes', {'data': {'not': 'base64'}}, 'none', False),
        ('safe', {**ERROR, 'status': 402}, None, False),
        ('safe', {**ERROR, 'status': 503}, None, True),
        ('safe', {**ERROR, 'status': 402, 'effect': 'none'}, 'none', False),
        ('safe', {**ERROR, 'status': 503, 'effect': 'none'}, 'none', True),
        ('safe', {**ERROR, 'status': 503, 'effect': 'done'}, 'done', False),
        ('safe', {**ERROR, 'status': 403, 'effect': 'none', 'temporary': True}, 'none', True),
        ('safe', {**ERROR, 'status': 409, 'temporary': True}, 'unknown', True),
        ('safe', {**ERROR, 'status': 503, 'temporary': True, 'retryable': False}, 'unknown', False),
        ('safe', {**ERROR, 'status': 503, 'effect': 'nothing'}, 'unknown', True),
    ]
    for number, (definition, value, _, _) in enumerate(cases):
        client.start(definition, f'case-{number}', value)
    client.start('detach', 'detached')
    sdk.worker()

    for number, (definition, value, effect, is_retried) in enumerate(cases):
        assert first_failure(client, f'case-{number}') == (effect, is_retried), (definition, value)

    key = sdk.wait_begin('detached')['idempotencyKey']
    client.call('failStep', key=key, type='communication', detail='never submitted')
    assert first_failure(client, 'detached') == ('none', False)
    assert 'unknownSteps' not in client.call('show', workflowId='detached')

    (step,) = client.call('show', workflowId='case-0')['unknownSteps']
    assert 'case-0' in client.call('search', query='@unsettled = true', pageSize=50)
    client.call('settle', workflowId='case-0', key=step['key'])
    assert 'case-0' not in client.call('search', query='@unsettled = true', pageSize=50)
