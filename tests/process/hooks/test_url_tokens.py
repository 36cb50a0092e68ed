"""Webhooks whose sender knows only a URL, with the token as its password or in its query."""

import base64
import json
import pathlib
import re
import urllib.parse
import urllib.request

import pytest
import yaml
from cluster import DEADLINE_S, ROOT
from hooks import Hooks
from traces import Receiver, Traces

MARK = 'Zx81mQ0v'
TOKEN = f'{MARK}+w/k:7='
ESCAPED = urllib.parse.quote(TOKEN, safe='')
SECRET = {'env': 'NOTICE_TOKEN'}
GUIDE = pathlib.Path(ROOT, 'docs/guides/webhooks.md')
NOTICE = """document: { dsl: '1.0.3', namespace: default, name: notice, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do: [ { same: { set: '${ . }' } } ]
"""


def login(password, user='shop'):
    return base64.b64encode(f'{user}:{password}'.encode()).decode()


def basic(password, user='shop'):
    return {'Authorization': f'Basic {login(password, user)}'}


def rule(path, start=None, **verify):
    return {
        'path': path,
        'verify': {'scheme': 'token', 'secret': SECRET, **verify},
        'start': {'definition': 'notice', 'requestId': '${ $delivery.id }', **(start or {})},
    }


def serve(test, rules, *options):
    test.pawl_ok('def', 'deploy', test.write('notice.yaml', test.localized(NOTICE)))
    path = test.write('hooks.yaml', json.dumps({'in': rules}))
    return Hooks(test, path, *options, environment={'NOTICE_TOKEN': TOKEN}).start()


def started(test):
    listed = test.pawl_ok('wf', 'ls', '-o', 'json').json['workflows']
    return [workflow['workflowId'] for workflow in listed]


@pytest.mark.shared
def test_the_guides_rule_takes_the_token_only_from_its_parameter(test):
    [block] = re.findall('only a URL\n.*?```yaml\n(.*?)```', GUIDE.read_text(), re.DOTALL)
    test.use_node()
    hooks = serve(test, yaml.safe_load(block))

    for query in ('', 'code', 'code=', f'code={MARK}', f'code={ESCAPED}x', f'zipcode={ESCAPED}'):
        assert hooks.post(f'/notices?{query}', '1') == 401, query
    for headers in (basic(TOKEN), {'Authorization': f'Bearer {TOKEN}'}):
        assert hooks.post('/notices', '1', headers) == 401
    assert started(test) == []

    for spelling in (ESCAPED, TOKEN):
        assert hooks.post(f'/notices?code={spelling}', '1') == 200
    assert len(started(test)) == 1

    assert hooks.post(f'/notices?order=7&code={ESCAPED}', '2') == 200


@pytest.mark.shared
def test_a_password_is_a_token(test):
    test.use_node()
    hooks = serve(test, [rule('/any'), rule('/own', header='X-Token')])

    broken = [{'Authorization': f'Basic {digits}'} for digits in ('%%%', 'c2hvcA==', TOKEN)]
    for headers in (basic(''), basic(MARK), basic('', TOKEN), *broken):
        assert hooks.post('/any', '1', headers) == 401, headers
    assert hooks.post('/own', '1', basic(TOKEN)) == 401
    assert hooks.post(f'/any?code={ESCAPED}', '1') == 401
    assert started(test) == []

    for headers in (basic(TOKEN), basic(TOKEN, ''), {'Authorization': f'Bearer {TOKEN}'}):
        assert hooks.post('/any', '1', headers) == 200

    # This client sends its password only after a challenge.
    url, passwords = f'http://{hooks.address}/any', urllib.request.HTTPPasswordMgrWithDefaultRealm()
    passwords.add_password(None, url, 'shop', TOKEN)
    opener = urllib.request.build_opener(
        urllib.request.ProxyHandler({}), urllib.request.HTTPBasicAuthHandler(passwords)
    )
    with opener.open(url, b'2', DEADLINE_S) as response:
        assert response.status == 200
    assert len(started(test)) == 2


def test_the_token_is_in_no_log_history_or_trace(test):
    test.cluster(1).form()
    receiver = Receiver(test).start()
    everything = {'input': '${ if .fail then error([., $delivery]) else [., $delivery] end }'}
    rules = [rule('/query', everything, query='code') | {'query': ['from']}]
    hooks = serve(test, [*rules, rule('/login', everything)], '--payloads')

    for target, url, headers in (
        (f'/query?code={ESCAPED}', f'https://seen.example/query?code={ESCAPED}', {}),
        (f'/query?code={ESCAPED}', f'https://seen.example/query?code={TOKEN}', {}),
        ('/login?', f'https://shop:{TOKEN}@seen.example/login', basic(TOKEN)),
        ('/login?', f'https://shop:{ESCAPED}@seen.example/login', basic(TOKEN)),
    ):
        target += '&' + urllib.parse.urlencode({'from': url})
        headers |= {'X-Original-URI': url, 'Referer': url}
        body = json.dumps({'hook': {'url': url}, 'size': len(url)})
        assert hooks.post(target, body, headers) == 200
        assert hooks.post(target, json.dumps({'fail': url}), headers) == 422
        assert hooks.post(target, '{', headers) == 400
        assert hooks.post(target, body, headers, method='PUT') == 405
    assert hooks.post(f'/query?code={ESCAPED}x', '1') == 401
    assert hooks.post('/login', '1', basic(f'{TOKEN}x')) == 401
    assert hooks.post(f'/typo?code={ESCAPED}', '1') == 404

    Traces(test, receiver.url, '--payloads').start().catch_up()
    metrics = hooks.get('/metrics').text
    assert hooks.stop() == 0
    histories = [test.pawl_ok('-o', 'json', 'wf', 'history', name).out for name in started(test)]
    assert len(histories) == 4
    for text in (*histories, json.dumps(receiver.spans()), hooks.log()):
        assert 'seen.example' in text

    logs = [program.log() for program in test.programs]
    for text in (*histories, *logs, json.dumps(receiver.requests()), metrics):
        assert MARK not in text
        assert login(TOKEN) not in text


@pytest.mark.parametrize(
    ('entry', 'message'),
    [
        (rule('/a', query='code') | {'query': ['order', 'code']}, "'code' has the secret"),
        (rule('/a', query='code') | {'challenge': 'code'}, "'code' has the secret"),
        (rule('/a', query='code', header='X-Token'), "in place of 'header'"),
        (rule('/a', query='code', scheme='github'), "only the scheme 'token'"),
        (rule('/a', query='?code'), 'the name of a parameter'),
        (rule('/a', query=['code']), "'query' must be"),
        (rule('/a', query=''), "'query'"),
    ],
)
def test_a_rule_that_would_show_or_miss_the_token_is_rejected(test, entry, message):
    test.environment['NOTICE_TOKEN'] = TOKEN
    outcome = test.pawl('hooks', test.write('hooks.yaml', json.dumps({'in': [entry]})), '--check')

    assert outcome.code == 2
    assert message in outcome.err
