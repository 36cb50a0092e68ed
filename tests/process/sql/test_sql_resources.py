"""The `sql` section of the resource file, `pawl connect` with it, and `pawl sql schema`."""
import json
import os
import shutil
import signal
import subprocess
from pathlib import Path

import pytest

from cluster import wait_until
from connector import only
from databases import MariaDB, SqlService, sql_task
from mail_server import make_certificate


@pytest.mark.quick
def case_an_invalid_resource_is_rejected_without_its_password(test):
    secret = {'url': {'env': 'URL'}}
    for settings, url, why in (
            ({}, '', "needs 'url'"), ({**secret, 'timeOut': 1}, '', "unknown key 'timeOut'"),
            ({'url': {'env': 'UNSET'}}, '', 'UNSET is not set'),
            ({**secret, 'connections': 0}, '', "'connections' must"),
            ({**secret, 'timeout': 30}, '', "'timeout' must"),
            ({**secret, 'timeout': '10ms'}, '', "'timeout' must"),
            ({'url': 'postgresql://u:hunter2@127.0.0.1/d'}, '', 'with a password must be'),
            ({'url': 'postgresql://127.0.0.1/d?password=hunter2'}, '', 'with a password must be'),
            (secret, 'password=hunter2', 'must start with'),
            (secret, 'postgresql://u:x@hunter2@127.0.0.1/d', 'percent-encoded'),
            (secret, 'postgresql://u:1/hunter2@127.0.0.1/d', 'percent-encoded'),
            (secret, 'postgresql://u:hunter2%@127.0.0.1/d', 'percent-encoded'),
            (secret, 'mysql://u:hunter2/d', 'malformed'),
            (secret, 'mariadb://u:hunter2@127.0.0.1/d?options=x', "unknown parameter 'options'"),
            (secret, 'mysql://u:hunter2@127.0.0.1/d?port=1&useSSL=1', "parameter 'useSSL'"),
            (secret, 'mysql://u@127.0.0.1/d?password=a&hunter2=b', 'percent-encoded'),
            ({**secret, 'timeZone': '+02:00'}, '', "'timeZone' must"),
            (secret, 'mariadb://u:hunter2@127.0.0.1/d?sslmode=verify-ca', 'sslmode must'),
            (secret, 'mariadb://u:hunter2@127.0.0.1', 'names no database')):
        test.environment['URL'] = url
        path = test.write('r.yaml', json.dumps({'sql': {'stock': settings}}))
        for command in (['connect'], ['sql', 'serve']):
            outcome = test.pawl(*command, '--resources', path)
            assert outcome.code == 2 and 'r.yaml:1:' in outcome.err and why in outcome.err, outcome
            assert 'hunter2' not in outcome.err
    for words, why in ((['sql', 'serve'], 'needs --resources'), (['sql', 'schema', 'db2'], 'mysql'),
                       (['connect', 'sql.stock'], 'in the file of --resources'),
                       (['connect', 'sql.stok', '--resources', path], "'sql.stok'")):
        outcome = test.pawl(*words)
        assert outcome.code == 2 and why in outcome.err, outcome
    assert test.pawl_ok('sql', 'schema').out == test.pawl_ok(
        '-o', 'json', 'sql', 'schema', 'postgresql').json['sql']
    assert 'InnoDB' in test.pawl_ok('sql', 'schema', 'mysql').out
    test.environment['PAWL_SQL_TYPES'] = 'sql.stok'
    assert "'sql.stok'" in test.pawl('sql', 'serve', '--resources', path).err

    for name in ('pawl', 'pawl-connect'):
        shutil.copy(Path(test.pawl_path).with_name(name), test.directory)
    alone = subprocess.run([test.path('pawl'), 'connect', '--resources', path], env={'PATH': ''},
                           capture_output=True, text=True, check=False)
    assert alone.returncode == 3 and 'need pawl-sql, which was not found' in alone.stderr


def children(program):
    return [int(pid) for pid in subprocess.run(['pgrep', '-P', str(program.pid)], text=True,
                                               capture_output=True, check=False).stdout.split()]


def case_pawl_connect_serves_databases_beside_its_own_types(test):
    trusted = Path(test.path('trusted.pem'))
    make_certificate(trusted)
    make_certificate(Path(test.path('other.pem')))
    server = MariaDB(test, certificate=trusted)
    test.cluster(1).form()
    verified = f'{server.url()}?sslmode=verify-full&sslrootcert='
    service = SqlService(test, {
        'shop': {'url': verified + str(trusted)},
        'default': {'url': server.url()},
        'required': {'url': server.url() + '?sslmode=require'},
        'clear': {'url': server.url() + '?sslmode=disable'},
        'untrusted': {'url': verified + test.path('other.pem'), 'timeout': '1s'}})

    def connect(*words):
        service.count += 1
        program = test.spawn(f'connect-{service.count}',
                             test.words('connect', '--resources', service.resources, *words))
        wait_until('the workers', lambda: program.log().count('serving ') == 1 + ('shell' in words))
        return program

    def cipher(resource):
        result = service.result(sql_task("show status like 'Ssl_cipher'", resource=resource,
                                         readOnly=True))
        return result['results'][0]['rows'][0]['Value']

    alone = connect()
    assert cipher('shop') and cipher('default') and not cipher('clear') and not children(alone)
    error = service.error(sql_task('select 1', resource='untrusted'))
    assert (error['type'], error['title']) == ('communication', 'SQLSTATE 08001'), error
    assert 'unknown' not in test.pawl_ok('wf', 'why', f'w{service.count}').out
    assert cipher('required')
    alone.terminate()
    assert alone.wait() == 0

    both = connect('shell', 'sql.shop')
    assert 'serving sql.shop in' in both.log() and cipher('shop')
    name = service.deploy(only({'run': {'shell': {'command': 'echo hi'}}}))
    assert 'hi' in test.pawl_ok('wf', 'start', name, '--wait').out
    both.terminate()
    assert both.wait() == 0

    both = connect('shell')
    os.kill(children(both)[0], signal.SIGKILL)
    assert both.wait() == 128 + signal.SIGKILL


def case_lint_finds_the_mistakes_of_sql_steps(test):
    def undone(step, compensation):
        return {**step, 'metadata': {'pawl': {'compensate': compensation}}}

    def keyed(key, **options):
        return sql_task(('select $1', '${ .n }'), businessKey=key, **options)
    named = keyed(['a', '${ .id }'])
    plain, barred = sql_task(('select $1', '${ .n }')), sql_task('select 1', barrier=True)
    spliced = sql_task('select 1', 'select ${ .n }')
    functions = {'undo': barred, 'step': plain, 'splice': spliced, 'both': {'do': only(plain)}}
    computed = [({'call': 'sql.a', 'with': arguments}, warning) for text, warning in (
        ('{sql: ("select " + .x)}', 'run as SQL'), ('{"sql": "select \\(.x)"}', 'run as SQL'),
        ('{sql}', 'run as SQL'), ('{sql: "select "} | .sql += $input.x', 'run as SQL'),
        ('def f: {sql: .x}; f, {sql: "select 1"}', 'run as SQL'),
        ('.items[] | {sql: "select $1", parameters: [{sql: .x}]}', None),
        ('{sql: (if .x then "select " + "1" else "select 2" end)}', None))
        for arguments in ({'statements': f'${{ [{text}] }}'}, {'statements': [f'${{ {text} }}']})]
    for task, warning in (
            *computed, ({'call': 'sql.a', 'with': {'statements': '${ .all }'}}, 'run as SQL'),
            ({'call': 'sql.a', 'with': {'copy': '${ {query: ("table " + .x)} }'}}, 'run as SQL'),
            (undone({'call': 'card.charge'}, sql_task('select 1', barrier=False)), None),
            (undone(named, keyed(['a', '${ $input.id }'], barrier=True)), None),
            (sql_task('select 1', businessKey=7), None), (keyed('id'), 'the same in every run'),
            *((keyed(key), "'businessKey' must") for key in (None, [], ['a', ''])),
            (keyed('${ .id }', readOnly=True), "takes no 'businessKey'"),
            *((undone(*pair), 'cannot free the key') for pair in (
                (named, plain), (plain, named), (named, keyed(['b', '${ .id }'])),
                (named, {**named, 'call': 'sql.crm'}))),
            ({'call': 'splice'}, 'is run as SQL'),
            (undone(plain, barred), None), (undone({'call': 'step'}, {'call': 'undo'}), None),
            ({'call': 'sql.mine', 'with': {'query': '${ .n }', 'statements': 7}}, None),
            ({**spliced, 'call': 'sqlite.mine'}, None),
            ({'call': 'sql.a', 'with': {'copy': {'query': 'table t${ .n }'}}}, 'is run as SQL'),
            ({'call': 'sql.a', 'with': {'into': {'table': 't'}, 'copy': {
                'from': 'b', 'query': 'select ?', 'key': ['a'], 'parameters': ['${ .n }']}}}, None),
            (spliced, "'${ .n }' is run as SQL"), (undone(plain, spliced), 'is run as SQL'),
            ({**spliced, 'call': 'step'}, 'is run as SQL'), (barred, "'barrier' belongs"),
            (undone(sql_task('select 1', resource='crm'), barred), 'the same resource, sql.shop'),
            (undone({'call': 'card.charge'}, {'call': 'undo'}), 'the same resource'),
            (undone({'call': 'both'}, barred), 'the same resource'),
            (undone(sql_task('select 1', readOnly=True), barred), 'is read-only')):
        used = {name: body for name, body in functions.items() if f'"{name}"' in json.dumps(task)}
        path = test.write('d.json', json.dumps({
            'document': {'dsl': '1.0.3', 'namespace': 'shop', 'name': 'd', 'version': '1.0.0',
                         'metadata': {'pawl': {'defaults': 'safe', 'onFault': 'compensate'}}},
            **({'use': {'functions': used}} if used else {}), 'do': only(task),
            'timeout': {'after': 'PT1H'}}))
        strict = test.pawl('def', 'lint', '--strict', path)
        assert (strict.out + strict.err).count(warning or 'warning') == bool(warning), strict
        assert (strict.code != 0) == bool(warning)
