"""Lint names the tasks whose results have changed for safety, until they get the manual's edit."""

import json

import pytest
from behaviour.scenarios import PROGRAM, RETRY, definition, note, request, selecting, tried

CODES = {'uncaught-outcome', 'unretried-response', 'undecided-compensation'}
POST = request('post')
ONCE = {**POST, 'metadata': {'pawl': {'atMostOnce': True}}}


def _with_status(status):
    return {'errors': {'with': {'type': 'communication', 'status': status}}}


@pytest.mark.parametrize(('task', 'policy', 'code'), [
    (POST, 'once-select', 'uncaught-outcome'),
    (note({}), 'once-select', 'uncaught-outcome'),
    (tried(ONCE, _with_status(503)), 'plain', 'uncaught-outcome'),
    (tried(ONCE, _with_status(404)), 'plain', None),
    (tried(POST, {**selecting('communication'), 'do': [{'other': ONCE}]}), 'plain', None),
    (POST, 'once-select-inquire', None),
    (POST, 'once-catch', None),
    (POST, 'select', None),
    (POST, 'retry', 'unretried-response'),
    (note({}), 'retry', 'unretried-response'),
    (tried(POST, {**_with_status(429), **RETRY}), 'plain', None),
    (POST, 'parsed-retry', None),
    (POST, 'once-retry', None),
    (request('get'), 'retry', None),
    (PROGRAM, 'safe-once-saga', 'undecided-compensation'),
    (PROGRAM, 'safe-saga', 'undecided-compensation'),
    ({'run': {**PROGRAM['run'], 'return': 'code'}}, 'safe-once-saga', None),
    (PROGRAM, 'safe-once-decided-saga', None),
    (PROGRAM, 'once-saga', 'undecided-compensation'),
])
def test_lint_names_the_task(test, task, policy, code):
    source = {**definition('d', task, policy), 'timeout': {'after': 'PT1H'}}
    path = test.write('d.json', json.dumps(source))
    findings = test.pawl('def', 'lint', path, '-o', 'json').json

    named = [(each['code'], each['values']['task']) for each in findings
             if each.get('code') in CODES]
    assert named == ([(code, 'step')] if code else [])
