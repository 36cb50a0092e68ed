"""A connector would ignore newer arguments for files, so it must fail such a step."""

import json
from pathlib import Path

import pytest
from cluster import Test
from releases import RELEASES, WITH_SERVICES, Programs, Release
from stub import Stub

OUTDATED = [release for release in WITH_SERVICES if release in RELEASES[:6]]  # up to 0.6.0


@pytest.mark.parametrize('release', OUTDATED, ids=str)
def test_a_released_connector_sends_nothing(test: Test, today: Programs, release: Release) -> None:
    stub, marker = Stub({'/': lambda _: (200, {}, {})}), Path(test.path('ran'))
    test.defer(stub.close)
    request = {'method': 'post', 'endpoint': stub.at('/')}
    tasks = [*({'call': 'http', 'with': {**request, **more}}
               for more in ({'file': {'text': 'a'}}, {'files': {'a': {'text': 'a'}}},
                            {'output': 'file'}, {'output': 'xml'})),
             *({'run': {'shell': {'command': f'touch {marker}'}, **more}}
               for more in ({'inputs': {'a': {'text': 'a'}}}, {'outputs': ['a']}))]
    types = ['http', 'shell']
    if release.has_files:
        file, types = {'file': {'text': '[]'}}, ['http', 'openapi', 'pawl.file.read']
        tasks = [*({'call': 'http', 'with': {**request, **more}}
                   for more in ({'store': '.'}, {'embedFiles': True, 'body': {}},
                                {'output': 'xml', 'localNames': True})),
                 {'call': 'openapi',
                  'with': {'document': {'endpoint': stub.at('/')}, 'operationId': 'a', **file}},
                 *({'call': 'pawl.file.read', 'with': {**file, **more}}
                   for more in ({'format': 'base64'}, {'format': 'json', 'store': '.'}))]
    if release.has_keyed_schedules:
        types.append('shell')
        tasks = [{'call': 'http', 'with': {**request, 'sensitive': True}, 'output': {'as': '.a'}},
                 {'run': {'shell': {'command': f'touch {marker}'}, 'sensitive': True}},
                 {'call': 'pawl.file.read', 'with': {**file, 'sensitive': True}}]
    test.cluster(1).form()
    release.programs().use(test)
    test.spawn('connector', test.words('connect', *types, '--allow', '127.0.0.1'))
    today.use(test)

    for number, task in enumerate(tasks):
        head = {'dsl': '1.0.3', 'namespace': 'default', 'name': f'd{number}', 'version': '1.0.0'}
        text = json.dumps({'document': head, 'do': [{'only': task}]})
        test.pawl_ok('def', 'deploy', test.write('step.json', text))
        outcome = test.pawl('-o', 'json', 'wf', 'start', head['name'], '--wait')
        assert 'so upgrade its connector' in outcome.json['detail'], outcome
    assert stub.asked == []
    assert not marker.exists()
