"""The faults and the verdict of pawl dev --chaos, judged by the books of a libpawl worker."""
import pathlib
import re
import select
import socket

import pytest

from cluster import ROOT
from dev_command import chaos, dev_words, lines_of, project
from machines import Site

ONCE = {'pawl': {'atMostOnce': True}}
REFUNDED = {'pawl': {'compensate': {'call': 'refund'}}}
ORDER = [{name: {'call': name}} for name in ('reserve', 'charge', 'ship')]


def worker(handler='echo {}'):
    """It has one slot, which a discarded report must free."""
    return f'''pawl run --type reserve,charge,ship,refund -- sh -c '
        echo $PAWL_TYPE $PAWL_ATTEMPT >>books; {handler}' &
    '''


@pytest.mark.quick
def test_every_fault_strikes_one_order(test):
    project(test, {'order': ORDER})
    script = worker() + 'pawl wf start order --wait --timeout 5m >&2'
    outcome = test.pawl_ok(*dev_words(test, script, '--chaos'), deadline_s=400)

    # On a slow machine, a handler runs long enough for an overlap, which repeats its attempt.
    assert list(dict.fromkeys(lines_of(test, 'books'))) == [
        f'{name} {attempt}' for name in ('reserve', 'charge', 'ship') for attempt in (1, 2)]
    seed = re.search(r'--seed \d+', outcome.err)[0]
    verdict = re.sub(r', \d+ overlaps?|.* had no free slot .*\n', '', outcome.out)
    assert verdict.replace(seed, '--seed 7') in pathlib.Path(ROOT, 'README.md').read_text()


@pytest.mark.slow
def test_a_seed_repeats_the_faults(test):
    project(test, {'order': ORDER})
    first, again, other = (
        chaos(test, worker() + 'pawl wf start order --wait', '--seed', seed)['sequence']
        for seed in (1, 1, 2))
    assert first == again != other


@pytest.mark.parametrize('fault', ['partition', *(
    pytest.param(each, marks=pytest.mark.slow) for each in ('kill', 'freeze', 'gateway'))])
def test_a_fault_has_its_effect(test, fault):
    project(test, {'order': [{'a': {'set': {'a': 1}}}]})
    probe = {'kill': 'cat "$data"/n?.pid', 'gateway': 'grep -c listening "$data/gateway.log"'}.get(
        fault, 'cat "$data"/n?.log | grep -o "term=[0-9]*" | sort -u')
    verdict = chaos(test, f'''probe() {{ {probe}; }}; before=$(probe)
        until_true 'pawl wf start order; [ "$(probe)" != "$before" ]' ''', '--faults', fault)

    assert verdict['passed']
    assert [name for name, count in verdict['faults'].items() if count] == [fault]


def test_a_repetition_comes_in_another_second(test):
    """The loop uses up the delays of its own task, but not those of the others."""
    charge = {'call': 'charge', 'metadata': {'pawl': {'compensate': {'call': 'charge'}}}}
    loop = {'for': {'in': '${ [range(20)] }'}, 'metadata': {'pawl': {'concurrency': 20}},
            'do': [{'item': {'call': 'charge'}}]}
    project(test, {'order': [{'each': loop}, {'fee': charge}, {'rest': {'wait': 'P1D'}}]})
    verdict = chaos(test, '''pawl run --type charge --concurrency 20 -- sh -c '
            echo >>books; date +%s' &
        touch books; pawl wf start order --id a; until_true '[ $(wc -l <books) -ge 42 ]'
        pawl wf cancel a
        until_true '[ "$(pawl wf count status = cancelled)" = 1 ]' ''', '--faults', 'repeat')

    assert len(verdict['differing']) == verdict['faults']['repeat'] == 22


def test_the_text_names_each_finding(test):
    project(test, {'once': [{'a': {'call': 'charge', 'metadata': ONCE}}],
                   'twice': [{'a': {'call': 'ship'}}]})
    outcome = test.pawl(*dev_words(test, worker('echo [$PAWL_ATTEMPT,$(seq -s, 99)]') + '''
        pawl wf start twice --id b --wait >&2
        pawl wf start once --id a --wait >&2''', '--chaos', '--faults', 'repeat,lost-report'))

    assert 'Newly stuck: workflow a of definition once: ' in outcome.out
    assert 'Unsettled:   workflow a of definition once has an unknown outcome\n' in outcome.out
    assert re.search(r'ship returned \[1,.*\.{3}, then \[2,.*\.{3}\n +in workflow b,', outcome.out)


def test_differing_shows_the_difference_and_omits_harmless_steps(test):
    project(test, {'twice': [{'a': {'call': 'charge', 'metadata': {'pawl': {'harmless': True}}}},
                             {'b': {'call': 'ship'}}]})
    verdict = chaos(test, worker('echo [$(seq -s, 99),$PAWL_ATTEMPT]') + """
        pawl wf start twice --wait""", '--faults', 'repeat')

    (step,) = verdict['differing']
    assert (step['type'], step['first'][-6:], step['second'][-6:]) == ('ship', ',99,1]', ',99,2]')


def test_a_command_that_runs_no_workflow_fails(test):
    project(test)
    assert chaos(test, 'true')['failures'] == ['no-fault']


def test_correct_workflows_pass(test):
    once_more = {'errors': {'with': {'type': 'communication'}},
                 'retry': {'delay': 'PT0.01S', 'limit': {'attempt': {'count': 1}}}}
    project(test, {
        'once': [{'a': {'call': 'charge', 'metadata': ONCE}}],
        'limited': [{'t': {'try': ORDER, 'catch': once_more}}],
        'cancelled': [{'a': {'call': 'charge', 'metadata': REFUNDED}}],
        'declined': ORDER,
        'waiting': [{'a': {'wait': 'P1D'}}]})
    verdict = chaos(test, worker('''case $PAWL_WORKFLOW_ID-$PAWL_TYPE in
        declined-charge) exit 65;;
        cancelled-charge) touch held; until [ -e released ]; do sleep 0.1; done;;
        limited-ship) echo $$; exit;;
        esac; echo {}''') + '''
        pawl limit set ship breaker.failures=1 breaker.wait=1h
        pawl wf start once --id once --wait; mv books once; pawl wf delete once
        for again in 1 2; do pawl wf start limited --id limited --on-reuse allow --wait; done
        pawl wf start declined --id declined --wait || true; rm books
        for queued in 1 2; do pawl wf start waiting --id waiting --on-conflict queue; done
        pawl wf start cancelled --id cancelled; until_true '[ -e held ]'
        pawl wf cancel cancelled; touch released
        until_true '[ "$(pawl wf count status = cancelled)" = 1 ]' ''', '--faults', 'repeat')

    assert verdict['passed'], verdict
    assert lines_of(test, 'once') == ['charge 1']
    assert lines_of(test, 'books') == ['charge 1', 'refund 1', 'refund 2']
    assert (verdict['runs'], verdict['open'], verdict['faults']['repeat']) == (6, 3, 8)
    assert [(run['workflowId'], run['new']) for run in verdict['stuck']] == [('declined', False)]
    assert [step['type'] for step in verdict['differing']] == ['ship', 'ship']


def test_a_fault_that_leaves_a_run_stuck_fails(test):
    project(test, {'once': [{'a': {'call': 'charge', 'metadata': ONCE}}],
                   'twice': [{'a': {'call': 'ship'}}]})
    verdict = chaos(test, worker('mkdir $PAWL_WORKFLOW_ID || exit 65; echo {}') + '''
        pawl wf start once --id once --wait || true
        pawl wf start twice --id twice --wait || true
        pawl wf start once --id settled --wait || pawl wf settle settled --effect done --result {}
        ''', '--faults', 'repeat,lost-report')

    assert verdict['failures'] == ['stuck']
    assert lines_of(test, 'books') == ['charge 1', 'ship 1', 'ship 2', 'charge 1']
    assert {run['workflowId']: run['new'] for run in verdict['stuck']} == {
        'once': True, 'twice': True}
    assert 'once' in [run['workflowId'] for run in verdict['unsettled']]
    assert 'mkdir' in verdict['differing'][0]['error']


def test_a_lost_run_fails(test):
    """The command rolls the disks of all nodes back."""
    project(test, {'order': ORDER})
    verdict = chaos(test, worker() + '''
        nodes=$(cat "$data"/n?.pid)
        stop() {
            kill -STOP $nodes
            for pid in $nodes; do
                until_true "! grep -q '^State:.[^T]' /proc/$pid/task/*/status"
            done
        }
        pawl wf start order --id kept --wait
        mkdir earlier later; stop; cp -a "$data"/n[123] earlier; kill -CONT $nodes
        pawl wf start order --id gone --wait
        stop; mv "$data"/n[123] later; mv earlier/* "$data"; kill -KILL $nodes $!
        for pid in $nodes; do until_true "[ ! -e /proc/$pid ]"; done''', '--faults', 'repeat')

    assert verdict['failures'] == ['lost']
    assert [run['workflowId'] for run in verdict['lost']] == ['gone']


@pytest.mark.slow
def test_thousands_of_runs(test):
    project(test, {'many': [{'each': {
        'for': {'in': '${ [range(2500)] }'}, 'metadata': {'pawl': {'concurrency': 50}},
        'do': [{'child': {'run': {'workflow': {
            'namespace': 'default', 'name': 'sample', 'version': '1.0.0', 'input': {}}}}}]}}]})
    verdict = chaos(test, 'pawl wf start many --wait >/dev/null')

    assert verdict['passed']
    assert (verdict['runs'], verdict['faults']['repeat']) == (2501, 2500)


def test_no_variable_enables_faults_in_another_cluster(test, monkeypatch):
    listener = socket.create_server(test.path('chaos.sock'), family=socket.AF_UNIX)
    test.defer(listener.close)
    test.environment['PAWL_CHAOS_SOCKET'] = test.path('chaos.sock')

    Site(test).start()
    assert not select.select([listener], [], [], 0)[0]

    # This node gets the variable, but its parent is a shell, and so it hangs up.
    monkeypatch.setenv('PAWL_CHAOS_SOCKET', test.path('chaos.sock'))
    cluster = test.cluster(1)
    cluster.nodes[0].within = ['sh', '-c', 'setpriv --pdeathsig KILL "$@"; exit', 'sh']
    cluster.nodes[0].data += '-alone'
    cluster.form()
    with listener.accept()[0] as link:
        assert link.recv(1) == b''
