"""pawl dev -- COMMAND, and what a restart of pawl dev means for other terminals."""
import glob
import json
import os
import signal
import socket
import sys

import pytest

from cluster import wait_until
from dev_command import dev_words, lines_of, processes_of, project

ANSWER = {'answer': [{'a': {'set': {'answer': 42}}}]}


def test_the_command_gets_only_the_new_cluster(test):
    project(test, ANSWER)
    other = test.unused_address()
    for name in ('URL', 'TOKEN', 'TOKEN_FILE', 'CONNECTION', 'NODES', 'FILES', 'TEST_URL',
                 'TEST_TOKEN', 'TEST_CONNECTION', 'RUN_CONNECTION', 'SQL_NODES'):
        test.environment[f'PAWL_{name}'] = other

    outcome = test.pawl(*dev_words(test, '''env >environment; cat
        pawl -o json context ls; pawl -o json wf start answer --wait; exit 42'''), stdin='typed\n')

    assert (outcome.code, outcome.out) == (42, 'typed\n[]\n{"answer":42}\n'), outcome
    given = dict(line.split('=', 1) for line in lines_of(test, 'environment') if '=' in line)
    assert other not in given.values()
    assert all(given[f'PAWL_{name}'] == given[f'PAWL_TEST_{name}']
               for name in ('URL', 'TOKEN', 'CONNECTION'))
    assert not glob.glob(test.path('pawl-dev.*'))


def test_a_command_that_cannot_run(test):
    file = project(test)
    assert test.pawl('dev', file, '--', test.path('missing')).code == 127

    project(test, {'wrong': [{'a': {'cal': 'x'}}]})
    outcome = test.pawl(*dev_words(test, 'echo ran'))
    assert outcome.code != 0 and outcome.out == '' and 'wrong.json was not deployed' in outcome.err


@pytest.mark.parametrize(('options', 'named'), [
    ('--chaos', 'needs a command'), ('--chaos --', 'needs a command'),
    ('--chaos --data /dev/null -- true', '--data'), ('--chaos --demo -- true', '--demo'),
    ('--chaos --nodes 1 -- true', '3 nodes'), ('--seed 1 -- true', '--chaos'),
    ('--chaos --faults kill,frieze -- true', 'frieze'), ('--chaos --faults kill, -- true', '""'),
    ('--strict -- true', '--chaos'), ('--worker true --no-workers', 'omit --no-workers'),
    *((f'--chaos --allow {text} -- true', text)
      for text in ('private', 'localhost:80', '127.0.0.1/33', '127.0.0.1/', 'http://localhost'))])
def test_wrong_options(test, options, named):
    outcome = test.pawl('dev', *options.split())
    assert outcome.code == 2 and named in outcome.err, outcome


@pytest.mark.parametrize('ending', ['exit', 'SIGTERM', 'SIGKILL'])
def test_no_process_is_left(test, ending):
    project(test, ANSWER)
    dev = test.spawn('dev', test.words(*dev_words(test, '''
        trap 'echo cleaned up; exit 0' TERM
        pawl wf start answer --wait
        (setsid sh -c 'trap "" TERM; sleep 900 & echo >ready; wait' &)
        until_true '[ -e finish ]' ''', '--chaos', '--faults', 'freeze')))
    wait_until('the daemon', lambda: lines_of(test, 'ready'))
    assert len(processes_of(test)) >= 8

    if ending == 'SIGKILL':
        dev.kill()
        wait_until('every process to exit', lambda: not processes_of(test))
    elif ending == 'SIGTERM':
        dev.terminate()
        assert dev.wait() == 128 + signal.SIGTERM
        assert 'cleaned up' in dev.log() and 'INCOMPLETE with --seed' in dev.log()
        assert 'the command was interrupted' in dev.log()
    else:
        test.write('finish', '')
        assert dev.wait() == 0, dev.log()
    assert not processes_of(test) and not glob.glob(test.path('pawl-dev.*'))


def test_the_timeout_stops_the_command(test):
    project(test, ANSWER)
    outcome = test.pawl('-o', 'json', *dev_words(test, 'sleep 900', '--chaos', '--timeout', '1ms'))

    assert (outcome.code, outcome.json['failures']) == (124, ['timeout', 'no-fault']), outcome
    assert not processes_of(test)
    test.pawl_ok(*dev_words(test, 'sleep 0.3', '--timeout', '1h'))


def test_the_command_can_use_the_terminal(test):
    project(test)
    terminal, device = os.openpty()
    test.defer(os.close, terminal)
    test.defer(os.close, device)
    login = ('import os, sys; os.login_tty(os.open(sys.argv[1], os.O_RDWR));'
             'os.execv(sys.argv[2], sys.argv[2:])')
    dev = test.spawn('dev', [sys.executable, '-c', login, os.ttyname(device), *test.words(
        *dev_words(test, 'read -r line; echo "$line" >typed; read -r line'))])

    os.write(terminal, b'hello\n')
    wait_until('the input', lambda: lines_of(test, 'typed') == ['hello'])
    os.write(terminal, b'\x03')
    assert dev.wait() == 128 + signal.SIGINT


@pytest.mark.parametrize('has_file', [True, False])
def test_exported_variables_survive_a_restart(test, has_file):
    if not test.is_isolated:
        pytest.skip('needs a private network, because it occupies the default port')
    test.defer(socket.create_server(('127.0.0.1', 4780)).close)
    file = project(test, ANSWER)

    def start():
        dev = test.spawn(f'dev-{len(test.programs)}',
                         test.words('-o', 'json', 'dev', *(['--', file] if has_file else [])))
        wait_until('the banner', lambda: dev.log().endswith('}\n'))
        banner = json.loads(dev.log().splitlines()[-1])
        return dev, [banner[name] for name in ('connection', 'url', 'token')]

    dev, exported = start()
    for stop in ('terminate', 'kill'):
        getattr(dev, stop)()
        dev.wait()
        wait_until('its parts to exit', lambda: not processes_of(test))
        dev, again = start()
        assert again == exported

    _, of_second = start()
    assert not set(of_second) & set(exported)
    test.pawl_ok('--connection', exported[0], 'wf', 'start', 'answer' if has_file else 'sample',
                 '-i', '{}', '--wait')
