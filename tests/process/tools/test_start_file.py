"""`pawl wf start --from` starts one workflow for each line, however often it runs."""
import json
import os
from typing import Any

import pytest
from cluster import wait_until

DEFINITION = '''document: {dsl: 1.0.3, namespace: default, name: row, version: 1.0.0}
input: {schema: {document: {type: object}}}
do: [{rest: {if: '${ .rests }', wait: PT1H}},
     {fail: {if: '${ .fails }', raise: {error: {type: validation, status: 400}}}}]
'''
START = ('wf', 'start', 'row', '--from')


def deploy(test: Any) -> None:
    test.use_node()
    test.deploy(DEFINITION)


def count(test: Any) -> int:
    return int(json.loads(test.pawl_ok('wf', 'count', '-o', 'json').out)['count'])


def start(test: Any, text: str, *options: str) -> list[Any]:
    out = test.pawl_ok(*START, '-', '-o', 'json', *options, stdin=text).out
    return [json.loads(line) for line in out.splitlines()]


@pytest.mark.shared
def test_a_changed_file_starts_only_its_new_lines(test: Any) -> None:
    deploy(test)
    assert start(test, '') == []
    first = start(test, '\ufeff{"n":"é"}\r\n\r\n{"rests":true}\r\n{"n":"é"}')
    assert [(row['line'], row['result']) for row in first] == [(n, 'started') for n in (1, 3, 4)]
    # With another ID, a later release would start the lines of an old file again.
    assert first[0]['workflowId'] == 'row-2710e02fad0285671735c427'
    assert json.loads(test.pawl_ok('wf', 'result', first[2]['workflowId']).out) == {'n': 'é'}
    again = start(test, '{"n":2}\n{ "rests": true }\n{"n":"\\u00e9"}\n{"n":"é"}\n')
    assert [row['result'] for row in again] == ['started', 'existing', 'existing', 'existing']
    assert start(test, '{"n":2}', '--id', 'may')[0]['workflowId'].startswith('may-')
    assert count(test) == 5


@pytest.mark.shared
def test_options_apply_to_every_line(test: Any) -> None:
    deploy(test)
    test.deploy(DEFINITION.replace('1.0.0', '2.0.0'))
    options = ('--version', '1.0.0', '--priority', '1', '--attributes', '{"month":"may"}')
    rows = start(test, '{"rests":1}\n{"rests":2}\n', *options)
    shown = [test.pawl_ok('-o', 'json', 'wf', 'show', row['workflowId']).json for row in rows]
    assert [(run['version'], run['priority'], run['attributes']) for run in shown] == [
        ('1.0.0', 1, {'month': 'may'})] * 2


@pytest.mark.shared
def test_a_killed_command_can_be_repeated(test: Any) -> None:
    deploy(test)
    test.write('rows', ''.join(f'{{"n":{n}}}\n' for n in range(600)))
    test.pawl_ok('quota', 'set', 'starts=5/h')
    first = test.spawn('first', test.words(*START, test.path('rows')), test.environment)
    wait_until('the quota to defer starts', lambda: 'waiting for the quota' in first.log())
    first.kill()
    second = test.spawn('second', test.words(*START, test.path('rows')), test.environment)
    wait_until('the quota to defer starts', lambda: 'waiting for the quota' in second.log())
    before = count(test)
    test.pawl_ok('quota', 'rm')
    assert second.wait() == 0
    assert f'600 of 600 lines: {600 - before} started, {before} existing' in second.log()
    assert 0 < before < count(test) == 600


@pytest.mark.shared
def test_failures_name_their_line(test: Any) -> None:
    deploy(test)
    for text, options, message in (('{}\n\n{"n":}\n', [], 'standard input:3:'),
                                   ('{}\n\0{}\n', [], 'standard input:2:'),
                                   ('{}', ['--wait'], '--wait cannot be used'),
                                   ('{}', ['--id', 'x' * 218], 'shorter --id'),
                                   ('7', [], 'standard input:1: the input does not fit'),
                                   ('{}', ['--version', '9.0.0'], 'standard input:1:')):
        outcome = test.pawl(*START, '-', *options, stdin=text)
        assert outcome.code != 0
        assert message in outcome.err
    assert count(test) == 0
    outcome = test.pawl(*START, '-', stdin='{}\n{"fails": true}\n')
    assert (outcome.code, count(test)) == (7, 2)
    assert 'line 2: faulted row-' in outcome.out


@pytest.mark.shared
@pytest.mark.parametrize('size', [70 << 20, pytest.param(1 << 30, marks=pytest.mark.slow)])
def test_a_file_can_have_a_gibibyte(test: Any, size: int) -> None:
    deploy(test)
    path, line_bytes = test.path('rows.jsonl'), 1 << 20
    test.defer(lambda: os.remove(path))
    with open(path, 'w') as file:
        file.writelines(f'{{"n":{n}}}'.ljust(line_bytes - 1) + '\n'
                        for n in range(size // line_bytes))
    assert os.path.getsize(path) == size
    test.pawl_ok(*START, path)
    assert count(test) == size // line_bytes

    os.truncate(path, (1 << 30) + 1)
    assert 'is larger than 1073741824 bytes' in test.pawl(*START, path).err


@pytest.mark.slow
@pytest.mark.shared
def test_an_endless_input_is_rejected(test: Any) -> None:
    deploy(test)
    assert 'is larger than 1073741824 bytes' in test.pawl(*START, '/dev/zero').err
    assert count(test) == 0
