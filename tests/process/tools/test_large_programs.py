"""The command line, scripts, connectors and archives take and give whole values."""
import json
import os
import re
import subprocess
from pathlib import Path

import pytest

from cluster import wait_until
from connector import Shop, echo, http, only
from large import digest, rows

SIZES = [3, pytest.param(48, marks=pytest.mark.slow)]  # MiB


def value_of(mebibytes):
    return {'team': 'north', 'rows': rows(mebibytes)}


def start(test, name, value, *words):
    path = test.write('input.json', json.dumps(value))
    return test.pawl_ok('-o', 'json', 'wf', 'start', name, '--id', 'one', '-i', f'@{path}', *words)


def deploy(test, tasks):
    head = {'dsl': '1.0.3', 'namespace': test.namespace, 'name': 'flow', 'version': '1.0.0'}
    test.pawl_ok('def', 'deploy', '-', stdin=json.dumps({'document': head, 'do': tasks}))
    return 'flow'


@pytest.mark.shared
@pytest.mark.parametrize('size', SIZES)
def test_a_value_passes_through_a_program_and_is_summarised(test, size):
    test.use_node()
    value, name = value_of(size), deploy(test, only({'call': 'copy'}))
    test.spawn('worker', test.words('run', '--type', 'copy', '--', 'cat'))
    assert digest(start(test, name, value, '--wait').json) == digest(value)

    shown = test.pawl_ok('wf', 'show', 'one')
    summary = rf'"rows":<array of {len(value["rows"]):,} items, [\d.]+ MiB, ID (\w{{64}})>'
    id = re.search(f'^output: {{"team":"north",{summary}}}$', shown.out, re.MULTILINE)[1]
    assert 'pawl wf value' in shown.err
    assert re.search(summary, test.pawl_ok('wf', 'history', 'one', '--wide').out)
    assert digest(test.pawl_ok('wf', 'value', 'one', id).json) == digest(value['rows'])
    assert [test.pawl('wf', 'value', 'one', each).code for each in ('0' * 64, 'rows')] == [3, 2]
    assert 'searched in namespace' in test.pawl('wf', 'value', 'oen', id).err

    summarised = test.pawl_ok('-o', 'json', 'wf', 'show', 'one').json['input']
    rejected = test.pawl('wf', 'start', name, '-i', json.dumps(summarised))
    assert rejected.code != 0 and f'download {id}, and replace the object' in rejected.err


@pytest.mark.shared
def test_a_value_beyond_the_limit_is_explained(test):
    test.use_node()
    name, size = deploy(test, only({'call': 'unserved'})), (64 << 20) + 1
    path = test.write('over.json', json.dumps('x' * (size - 5)))
    huge = test.write('huge.json', '')
    os.truncate(huge, 300_000_000)

    for words, told in ((('-i', f'@{path}'), f'over.json has {size} bytes'),
                        (('--from', path), f'over.json:1:0: the value in this line has {size} '),
                        (('-i', f'@{huge}'), 'huge.json has 300000000 bytes'),
                        (('-i', '@/dev/zero'), 'has more than 192 MiB')):
        rejected = test.pawl('wf', 'start', name, *words)
        assert rejected.code == 2 and told in rejected.err and '64 MiB' in rejected.err
        assert 'nothing was changed; store the data with pawl file put' in rejected.err
    assert test.pawl_ok('-o', 'json', 'wf', 'ls').json['workflows'] == []


@pytest.mark.shared
def test_an_operator_gives_a_large_result(test):
    test.use_node()
    value = value_of(SIZES[0])
    start(test, deploy(test, only({'call': 'unserved'})), {})

    test.pawl_ok('wf', 'skip', 'one', '--result', '-', stdin=json.dumps(value))
    assert digest(test.pawl_ok('wf', 'result', 'one').json) == digest(value)


@pytest.mark.shared
@pytest.mark.parametrize('size', SIZES)
def test_a_request_and_a_script_take_and_give_whole_values(test, size):
    value = value_of(size)
    shop = Shop(test, {'/': echo}, types=('http', 'shell'))
    name = shop.deploy([
        {'post': {**http('post', shop.stub.at('/'), body='${ . }'), 'output': {'as': '.body'}}},
        {'copy': {'run': {'shell': {'command': 'cat', 'stdin': '${ . }'}}}}])

    assert digest(json.loads(start(test, name, value, '--wait').json)) == digest(value)


@pytest.mark.parametrize('size', [17, SIZES[1]])  # Both exceed a JSON document.
def test_an_archive_has_each_large_value_once(test, size):
    test.cluster(1).form()
    value, folder = value_of(size), Path(test.path('archive'))
    start(test, deploy(test, [{name: {'set': '${ . }'}} for name in 'abc']), value, '--wait')
    id = test.pawl_ok('-o', 'json', 'wf', 'show', 'one').json['input']['rows']['$large']['id']

    def is_archived():
        test.pawl_ok('archive', folder, '--older-than', '1s', '-n', test.namespace)
        return test.pawl('wf', 'show', 'one').code == 3

    wait_until('the run to be archived', is_archived)
    (file,) = folder.glob('*.jsonl.zst')
    line = json.loads(subprocess.run(['zstdcat', file], capture_output=True, check=True).stdout)
    assert line['isWhole'] and digest(line['values']) == digest({id: value['rows']})

    archive = '--archive', folder
    assert f'ID {id}>' in test.pawl_ok('wf', 'show', 'one', *archive).out
    assert digest(test.pawl_ok('wf', 'value', 'one', id, *archive).json) == digest(value['rows'])
    assert test.pawl('wf', 'value', 'one', '0' * 64, *archive).code == 3

    test.pawl_ok('batch', 'delete', '--query', 'definition = flow', '--yes', '-n', test.namespace,
                 *archive)
    assert not list(folder.glob('*.jsonl.zst'))
