"""The life of the workers that pawl dev runs, and the faults that strike them."""

import json
import os
import shlex
import signal
from pathlib import Path
from typing import Any

import pytest

from cluster import wait_until
from dev_command import chaos, dev_words, lines_of, processes_of, project
from machines import Site

CHARGE = {'order': [{'a': {'call': 'charge'}}]}
ORDER = 'pawl wf start order --wait --timeout 5m'


def set_workers(test: Any, **workers: Any) -> None:
    file = Path(test.path('pawl.yaml'))
    settings = json.loads(file.read_text()) | {'dev': {'workers': workers}}
    Path(test.write('next.json', json.dumps(settings))).replace(file)


def serve(handler: str, types: str = 'charge', slots: int = 4) -> str:
    """Return a command whose serving process is a grandchild, in another session."""
    script = shlex.quote(f'{handler}; echo {{}}')
    return f'setsid -fw pawl run --type {types} --concurrency {slots} -- sh -c {script}; exit'


def start_dev(test: Any) -> Any:
    return test.spawn('dev', test.words('dev', test.path('pawl.yaml'), '--listen', '127.0.0.1:0'))


def test_the_command_waits_for_the_workers(test: Any) -> None:
    project(test, CHARGE)
    set_workers(test, bank='cat; echo out; echo err >&2; sleep 0.5; ' + serve('touch charged'))
    script = f'pawl worker ls | grep -q charge; {ORDER} -o json; cat'
    outcome = test.pawl_ok(*dev_words(test, script), stdin='typed')

    assert outcome.out == '{}\ntyped'
    assert 'bank | out\nbank | err\n' in outcome.err
    assert Path(test.path('charged')).exists()
    assert not processes_of(test)


def test_options_replace_the_workers_of_the_file(test: Any) -> None:
    project(test)
    set_workers(test, broken='no-such-program')
    failed = test.pawl(*dev_words(test, 'echo ran'))
    assert (failed.code, failed.out) == (1, '')
    assert 'the worker broken has exited with code 127' in failed.err
    assert 'not found' in failed.err

    test.pawl_ok(*dev_words(test, 'true', '--no-workers'))
    two = ['--worker', serve(':', 'first'), '--worker', serve(':', 'second')]
    listed = test.pawl_ok(*dev_words(test, 'pawl worker ls', *two)).out
    assert 'first' in listed
    assert 'second' in listed

    unstruck = test.pawl(*dev_words(test, ':', '--no-workers', '--chaos', '--faults=worker-kill'))
    assert '--worker COMMAND' in unstruck.err


@pytest.mark.parametrize(
    'workers', [{'a': ''}, {'a': ['x']}, {'a b': 'x'}, {f'w{n}': 'x' for n in range(65)}]
)
def test_wrong_workers(test: Any, workers: dict[str, Any]) -> None:
    project(test)
    set_workers(test, **workers)
    outcome = test.pawl(*dev_words(test, 'echo ran'))
    assert outcome.out == ''
    assert 'pawl.yaml:1:' in outcome.err


def test_an_exit_or_a_save_restarts_a_worker(test: Any) -> None:
    file = project(test)
    set_workers(test, a='echo start >>log; mkdir once && exit; sleep 900')
    dev = start_dev(test)
    wait_until('the restart', lambda: lines_of(test, 'log') == ['start'] * 2)
    assert 'the worker a has exited with code 0' in dev.log()

    Path(file).touch()
    wait_until('the second restart', lambda: lines_of(test, 'log') == ['start'] * 3)
    set_workers(test, b='echo other >>log; sleep 900')
    wait_until('the new worker', lambda: lines_of(test, 'log') == ['start'] * 3 + ['other'])


@pytest.mark.parametrize('ending', [signal.SIGINT, signal.SIGKILL])
def test_a_frozen_worker_is_not_left_behind(test: Any, ending: int) -> None:
    project(test)
    frozen = 'trap "echo drained; exit" TERM; echo $$ >pid; kill -STOP $$; sleep 900'
    set_workers(test, a=f"setsid -fw sh -c '{frozen}'; exit")
    dev = start_dev(test)
    (pid,) = wait_until('the worker', lambda: lines_of(test, 'pid'))
    wait_until('the freeze', lambda: ') T ' in Path(f'/proc/{pid}/stat').read_text())

    os.kill(dev.pid, ending)
    dev.wait()
    wait_until('every process to exit', lambda: not processes_of(test))
    assert ('a | drained' in dev.log()) == (ending == signal.SIGINT)


def test_serve_runs_no_worker(test: Any) -> None:
    Site(test, dev={'workers': {'a': f'touch {test.path("ran")}'}}).start()
    assert not Path(test.path('ran')).exists()


def test_only_its_own_workers_are_struck(test: Any) -> None:
    project(test, {'order': [{'a': {'call': 'charge'}}, {'b': {'call': 'ship'}}]})
    set_workers(test, bank=serve('echo $PPID >>charges; sleep 0.1'), idle=serve(':', 'other'))
    script = f'({serve("echo $PPID >>parcels", "ship")}) & {ORDER}'
    verdict = chaos(test, script, '--strict', '--faults', 'worker-kill,worker-freeze')

    assert verdict['passed']
    assert verdict['faults']['worker-kill'] >= 1
    assert verdict['faults']['worker-freeze'] == 1
    assert verdict['undisturbed'] == ['idle']
    assert len(set(lines_of(test, 'charges'))) > 1
    assert len(set(lines_of(test, 'parcels'))) == 1
    assert not processes_of(test)


def test_attempts_overlap_without_using_a_retry(test: Any) -> None:
    """Neither attempt returns before the other one has started."""
    project(test, CHARGE)
    meet = 'echo $PAWL_ATTEMPT >>books; until [ $(wc -l <books) = 2 ]; do sleep 0.1; done'
    verdict = chaos(test, f'({serve(meet)}) & {ORDER}', '--faults', 'overlap')

    assert verdict['passed']
    assert lines_of(test, 'books') == ['1', '1']
    assert verdict['noOverlap'] == []


@pytest.mark.parametrize(('faults', 'at'), [('partition', 1), ('partition,overlap', 2)])
def test_a_partition_leaves_the_first_step_to_its_overlap(test: Any, faults: str, at: int) -> None:
    project(test, CHARGE)
    verdict = chaos(test, f'({serve(":")}) & {ORDER}', '--faults', faults)

    assert verdict['sequence'][0] == {'fault': 'partition', 'at': at}


def test_an_overlap_that_a_kill_ends_is_repeated(test: Any) -> None:
    """The step of `a` overlaps, and that of `b` then gets the worker killed."""
    project(test, CHARGE)
    hold = 'echo >>$PAWL_WORKFLOW_ID; until [ -e released ]; do sleep 0.1; done'
    set_workers(test, bank=serve(hold))
    script = """touch a; pawl wf start order --id a; until_true '[ $(wc -l <a) = 2 ]'
        pawl wf start order --id b; until_true '[ $(wc -l <a) = 4 ]'"""
    verdict = chaos(test, script, '--faults', 'overlap,worker-kill', '--timeout', '1m')

    assert (verdict['faults']['overlap'], verdict['faults']['worker-kill']) == (2, 1)


def test_a_step_that_trips_over_its_interrupted_attempt_fails_the_test(test: Any) -> None:
    project(test, CHARGE)
    set_workers(test, bank=serve('mkdir row || exit 75; sleep 900'))
    script = """pawl wf start order --id a
        until_true 'pawl wf history a | grep -q step-failed'"""
    verdict = chaos(test, script, '--faults', 'overlap')

    assert (verdict['failures'], verdict['excused']) == (['failing'], [])
    assert 'mkdir' in verdict['failing'][0]['error']


def test_the_verdict_names_a_step_without_room_to_overlap(test: Any) -> None:
    project(test, CHARGE)
    until_revoked = '[ -e started ] || { touch started; sleep 300; }'
    script = f'({serve(until_revoked, slots=1)}) & {ORDER}'
    verdict = chaos(test, script, '--faults', 'overlap')

    assert verdict['passed']
    assert verdict['noOverlap'] == ['charge']


def test_a_declined_step_is_still_caught_after_an_overlap(test: Any) -> None:
    charge = {'call': 'charge', 'metadata': {'pawl': {'compensate': {'call': 'refund'}}}}
    undo = {'do': [{'undo': {'call': 'pawl.compensate'}}]}
    project(test, {'order': [{'t': {'try': [{'a': charge}], 'catch': undo}}]})
    set_workers(test, bank=serve('sleep 0.5; exit 65'))
    verdict = chaos(test, ORDER, '--faults', 'overlap')

    assert verdict['passed']
    assert [step['type'] for step in verdict['excused']] == ['charge']


def test_a_doubt_that_a_kill_causes_is_no_failure(test: Any) -> None:
    """The script polls in the worker's name, so a step can be assigned just after the kill."""
    once = {'call': 'ship', 'metadata': {'pawl': {'atMostOnce': True}}}
    project(test, CHARGE | {'once': [{'a': once}]})
    set_workers(test, bank='echo $$ >>pids; ' + serve(':', 'other'))
    script = r"""pid=$(head -1 pids) n=0
        worker=${PAWL_URL%%,*}/v1/namespaces/default/workers/11111111-1111-4111-8111-111111111111
        poll() {
            printf '{"sequence":%d,"types":["%s"],"slots":9,"waitMs":200,"pid":%d,"held":[%s]}' \
                $n $1 $pid "$2" | curl -s --oauth2-bearer "$PAWL_TOKEN" --json @- $worker/poll |
                grep -oP '"fence": *\K"[^"]*"'
        }
        pawl wf start order; pawl wf start order
        until_true 'n=$((n+1)); held=$(echo $held $(poll charge $held) | tr " " ,)
            [ ! -e /proc/$pid ]'
        pawl wf start once --id once
        until_true 'n=$((n+1)); poll ship $held'
        until_true 'pawl wf ls "incident = true" | grep -q once'"""
    verdict = chaos(test, script, '--faults', 'worker-kill')

    assert verdict['passed']
    assert [(run['workerKilled'], run['new']) for run in verdict['stuck']] == [(True, False)]


@pytest.mark.slow
def test_an_at_most_once_step_protects_its_worker(test: Any) -> None:
    once = {'call': 'ship', 'metadata': {'pawl': {'atMostOnce': True}}}
    project(test, CHARGE | {'once': [{'a': once}]})
    hold = 'echo >>books; until [ $PAWL_TYPE = charge -o -e released ]; do sleep 0.1; done'
    set_workers(test, both=serve(hold, 'charge,ship'))
    script = f"""pawl wf start once --id once; until_true '[ -e books ]'
        {ORDER}; touch released; pawl wf result once"""
    verdict = chaos(test, script, '--faults', 'overlap,worker-kill,worker-freeze')

    assert verdict['passed']
    assert (verdict['faults']['worker-kill'], verdict['unrepeated']) == (0, ['ship'])


def test_a_connector_is_not_interrupted(test: Any) -> None:
    slow = {'run': {'shell': {'command': 'sleep 0.5'}}, 'metadata': {'pawl': {'atMostOnce': False}}}
    project(test, {'order': [{'a': slow}]}, scripts=True)
    assert chaos(test, ORDER, '--faults', 'overlap')['failures'] == ['no-fault']
