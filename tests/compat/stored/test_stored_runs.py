"""Open runs of YAML definitions: behind a limit, committed, with a deferred cancel, and without
`defaults`. The workers keep one ledger through both releases."""

import json
from pathlib import Path
from typing import Any

from answers import lost_values, with_standard_names
from cluster import wait_until
from contract import Api
from gateway import Gateway
from http_worker import Worker
from machines import Machine, Site
from releases import WITH_RUN_LIMITS, Release
from scenario import ask, serve, wait_for_event, write_definitions
from stored.sample import NODE_FILES, Kind, Sample, each_sample, stored_node
from stub import Stub

LIMITED = ('a1', 'a2', 'a3', 'b1', 'b2', 'b3')  # the letter is the key
DEFERRED = {'succeeds': 'sale', 'fails': 'sale', 'parent-succeeds': 'order',
            'parent-fails': 'order'}
FAILURE = json.dumps({'type': 'runtime', 'status': 500, 'effect': 'none'})


def _serve_books(test: Any) -> None:
    serve(test, 'book', f'echo "$(cat)" >>{test.path("ledger")}; echo null')


def _books(test: Any) -> dict[str, list[str]]:
    """Returns the entries of each account, in order."""
    books: dict[str, list[str]] = {}
    for line in map(json.loads, Path(test.path('ledger')).read_text().splitlines()):
        books.setdefault(line['account'], []).append(line['entry'])
    return books


def _shown(test: Any, *names: str) -> dict[str, Any]:
    runs = {name: ask(test, f'wf show {name}') for name in names}
    return {name: {key: run[key] for key in run.keys() - {'index'}} for name, run in runs.items()}


def _lost(test: Any, stored: dict[str, Any]) -> Any:
    runs = {name: with_standard_names('wf show', run) for name, run in stored.items()}
    return lost_values(runs, _shown(test, *stored))


def _ending(test: Any, name: str) -> str:
    test.pawl('wf', 'result', name, namespace='shop')
    return str(ask(test, f'wf show {name}')['status'])


def _deploy(test: Any, file: str) -> None:
    test.cluster(1, worker_lease='10m').form()
    test.pawl_ok('def', 'deploy', *write_definitions(test, file))


def _start_limited(test: Any, name: str) -> None:
    ask(test, f"""wf start convert --id {name} -i '{{"team": "{name[0]}"}}'""")


def _record_limits(test: Any, _: Release) -> Any:
    _deploy(test, 'limited.yaml')
    _serve_books(test)
    for name in LIMITED:
        _start_limited(test, name)
    for name in ('a1', 'b1'):
        wait_for_event(test, name, 'listen-started')
    ask(test, 'wf signal a2 go')
    return _shown(test, *LIMITED)


def _record_committed(test: Any, _: Release) -> Any:
    _deploy(test, 'committing.yaml')
    _serve_books(test)
    serve(test, 'ship', 'echo null')
    for name in ('sale', 'basket'):
        ask(test, f"""wf start {name} --id {name} -i '"{name}"'""")
        wait_for_event(test, name, 'listen-started')
    return _shown(test, 'sale', 'basket')


def _record_deferred(test: Any, _: Release) -> Any:
    _deploy(test, 'committing.yaml')
    _serve_books(test)
    carrier, keys = Worker(Api(Gateway(test).start()), 'ship'), {}
    for name, definition in DEFERRED.items():
        ask(test, f"""wf start {definition} --id {name} -i '"{name}"'""")
        keys[name] = carrier.detach()
        ask(test, f'wf cancel {name}')
    carrier.leave()
    return {'keys': keys, 'runs': _shown(test, *DEFERRED)}


def _plain_machine(test: Any) -> Machine:
    (machine,) = Site(test, namespaces={'shop': {'connect': {'allow': ['127.0.0.1']}}}).start()
    test.environment['PAWL_CONNECTION'] = str(machine.data / 'pawl.sock')
    return machine


def _record_plain(test: Any, _: Release) -> None:
    machine = _plain_machine(test)
    test.pawl_ok('def', 'deploy', *write_definitions(test, 'plain.yaml'))
    ask(test, 'wf start pay --id pay')
    for name in ('refund', 'retry', 'job'):
        ask(test, f"""wf start {name} --id {name} -i '"{name}"'""")
    for name in ('job', 'refund', 'retry'):  # the step of each job waits for a worker
        wait_for_event(test, name, 'step-scheduled')
    machine.stop()


KINDS = LIMITS, COMMITTED, DEFERRED_CANCELS, PLAIN = (
    Kind('run-limits', WITH_RUN_LIMITS, _record_limits, (*NODE_FILES, 'ledger')),
    Kind('committed', WITH_RUN_LIMITS, _record_committed, (*NODE_FILES, 'ledger')),
    Kind('deferred-cancels', WITH_RUN_LIMITS, _record_deferred, (*NODE_FILES, 'ledger')),
    Kind('plain', WITH_RUN_LIMITS, _record_plain, ('n1',)))


@each_sample(LIMITS)
def test_waiting_runs_begin_one_at_a_time_and_in_order(test: Any, sample: Sample) -> None:
    stored = sample.unpack(test)
    stored_node(test).start()
    _serve_books(test)
    assert _lost(test, stored) == []

    _start_limited(test, 'a4')
    ask(test, 'wf cancel b2')
    for name in ('a4', 'a3', 'b3', 'a1', 'b1'):  # a2 has collected its signal
        ask(test, f'wf signal {name} go')

    assert [_ending(test, name) for name in ('a4', 'b3', 'b2')] == [
        'completed', 'completed', 'cancelled']
    assert _books(test) == {
        team: [f'{verb} {team}{number}' for number in numbers for verb in ('open', 'close')]
        for team, numbers in (('a', (1, 2, 3, 4)), ('b', (1, 3)))}


@each_sample(COMMITTED)
def test_committed_work_is_not_compensated(test: Any, sample: Sample) -> None:
    stored = sample.unpack(test)
    stored_node(test).start()
    _serve_books(test)
    assert _lost(test, stored) == []

    rejected = test.pawl('wf', 'cancel', 'sale', '-o', 'json', namespace='shop')
    assert rejected.code == 4 and 'cancel-too-late' in rejected.out + rejected.err
    ask(test, 'wf signal sale go')
    ask(test, 'wf cancel basket')

    assert [_ending(test, name) for name in ('sale', 'basket')] == ['completed', 'cancelled']
    assert _books(test) == {'sale': ['charge', 'invoice'], 'basket': ['charge', 'wrap', 'unwrap']}


@each_sample(DEFERRED_CANCELS)
def test_a_deferred_cancel_follows_the_outcome_of_its_step(test: Any, sample: Sample) -> None:
    stored = sample.unpack(test)
    stored_node(test).start()
    _serve_books(test)
    assert _lost(test, stored['runs']) == []

    for name, key in stored['keys'].items():
        if name.endswith('succeeds'):
            ask(test, f"step complete '{key}'")
        else:
            ask(test, f"step fail '{key}' --effect none --type validation --final")
    ask(test, 'wf signal succeeds go')

    assert {name: _ending(test, name) for name in DEFERRED} == {
        'succeeds': 'completed', 'fails': 'cancelled',
        'parent-succeeds': 'completed', 'parent-fails': 'cancelled'}
    assert _books(test) == {
        'succeeds': ['charge', 'invoice'], 'fails': ['charge', 'refund'],
        'parent-succeeds': ['charge', 'invoice'], 'parent-fails': ['charge', 'refund']}


@each_sample(PLAIN)
def test_runs_without_defaults_neither_repeat_nor_pause(test: Any, sample: Sample) -> None:
    """Under safe defaults, the payment would be sent again, and the other runs would pause."""
    sample.unpack(test)
    _plain_machine(test)
    bank = Stub({'/pay': lambda _: (502, {}, 'paid, but the proxy failed')})
    test.defer(bank.close)
    _serve_books(test)
    serve(test, 'work', f"""echo "$(cat)" >>{test.path('ledger')}; echo '{FAILURE}'; exit 1""")
    ask(test, f"""wf signal pay go --data '"{bank.at('/pay')}"'""")

    assert {name: _ending(test, name) for name in ('pay', 'refund', 'retry', 'job')} == {
        'pay': 'faulted', 'refund': 'completed', 'retry': 'faulted', 'job': 'faulted'}
    assert len(bank.of('/pay')) == 1
    assert _books(test) == {'refund': ['work', 'refund'], 'retry': 3 * ['work'], 'job': ['work']}

    ask(test, """wf start job --id job --on-reuse allow -i '"job"'""")
    wait_until('the second job', lambda: _books(test)['job'] == ['work', 'work'])
