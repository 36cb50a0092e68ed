"""What an operator does about a function: a retry that `why` offers, and a restore."""
import sys

from cluster import wait_until
from code_programs import SDK
from gateway import Gateway

WORKER = '''
import pawl

@pawl.step("deposit", retry=pawl.Retry(retries=0))
def deposit(step: pawl.Step[str]) -> str:
    if step.attempt == 1:
        raise pawl.StepError("it is locked", type=step.input, status=503, effect="unknown")
    return "booked"

@pawl.function("pay", "1.0.0")
async def pay(ctx: pawl.Context, error_type: str) -> str:
    return await deposit(error_type)

word = pawl.signal("word", str)

@pawl.function("sentence", "1.0.0")
async def sentence(ctx: pawl.Context, _: None) -> list[str]:
    return [await word(), await word()]

@pawl.step("reverse")
def reverse(step: pawl.Step[object]) -> None:
    pass

@pawl.step("charge", compensate=reverse)
def charge(step: pawl.Step[None]) -> None:
    pass

@pawl.step("ship", commit="workflow", at_most_once=True)
def ship(step: pawl.Step[bool]) -> None:
    if step.input:
        raise pawl.StepError("no answer", status=504, effect="unknown")

@pawl.function("sale", "1.0.0")
async def sale(ctx: pawl.Context, is_lost: bool) -> None:
    await charge(None)
    await ship(is_lost)

@pawl.function("order", "1.0.0")
async def order(ctx: pawl.Context, is_lost: bool) -> None:
    await charge(None)
    await pawl.child(sale, id=f"sale-{is_lost}")(is_lost)
    await deposit("runtime")

@pawl.function("job", "1.0.0", may_fail=True)
async def job(ctx: pawl.Context, is_charged: bool) -> None:
    if is_charged:
        await charge(None)
    await deposit("runtime")

pawl.Worker(workflows=[pay, sentence, sale, order, job], steps=[deposit, charge, ship]).run()
'''


def serve(test, name):
    gateway = Gateway(test).start()
    variables = {'PAWL_URL': gateway.url, 'PAWL_TOKEN': gateway.token}
    worker = test.spawn(name, [sys.executable, test.write('worker.py', WORKER)],
                        test.environment | SDK | variables)
    wait_until('the worker', lambda: test.pawl_ok('-o', 'json', 'worker', 'ls').json['workers'])
    return gateway, worker


def test_why_offers_to_retry_a_step_whose_outcome_is_unknown(test):
    test.cluster(1).form()
    serve(test, 'worker')

    # With the second type, the worker has ruled out another attempt.
    for name, is_offered in (('runtime', True), ('outcome-unknown', False)):
        workflow = f'pay-{is_offered}'
        test.pawl_ok('wf', 'start', 'pay', '--id', workflow, '-i', f'"{name}"')
        assert test.pawl('wf', 'result', workflow).code != 0
        advice = test.pawl_ok('wf', 'why', workflow).out
        assert 'pawl wf settle' in advice and ('pawl wf retry' in advice) == is_offered, advice

    test.pawl_ok('wf', 'retry', 'pay-True')
    assert test.pawl_ok('wf', 'result', 'pay-True').json == 'booked'


def start_until_stopped(test, function, workflow, value):
    test.pawl_ok('wf', 'start', function, '--id', workflow, '-i', value)
    assert test.pawl('wf', 'result', workflow).code != 0
    return test.pawl_ok('wf', 'why', workflow).out


def wait_for_status(test, workflow, status):
    def has_status():
        shown = test.pawl('-o', 'json', 'wf', 'show', workflow)
        return shown.code == 0 and shown.json['status'] == status
    wait_until(f'{workflow} to be {status}', has_status)


def test_why_offers_no_cancel_of_a_failed_job_which_compensates_by_itself(test):
    test.cluster(1).form()
    serve(test, 'worker')

    assert 'cancel' not in start_until_stopped(test, 'job', 'plain', 'false')
    assert 'pawl wf cancel' not in start_until_stopped(test, 'job', 'charged', 'true')
    assert 'compensation-step-completed' in test.pawl_ok(
        '-o', 'json', 'wf', 'history', 'charged').out


def test_a_cancel_waits_for_the_settlement_of_a_committing_step(test):
    test.cluster(1).form()
    gateway, _ = serve(test, 'worker')
    advice = start_until_stopped(test, 'sale', 's', 'true')
    assert 'pawl wf settle' in advice and 'pawl wf cancel' not in advice, advice

    workflow = '/v1/namespaces/default/workflows/s'
    assert gateway.post(f'{workflow}/cancel', {}).json['kept'] is True
    assert gateway.get(workflow).json['cancelKept'] is True
    answer = test.pawl_ok('wf', 'settle', 's', '--effect', 'none').out
    assert answer == 'settled; s continues by itself\n'
    wait_for_status(test, 's', 'cancelled')

    # Without a cancel, the run does need another repair.
    start_until_stopped(test, 'sale', 'kept', 'true')
    assert 'next repair' in test.pawl_ok('wf', 'settle', 'kept', '--effect', 'none').out


def test_a_refund_before_a_committed_child_needs_an_operator(test):
    test.cluster(1).form()
    serve(test, 'worker')
    start_until_stopped(test, 'order', 'after', 'false')
    test.pawl_ok('wf', 'cancel', 'after')

    test.pawl_ok('wf', 'start', 'order', '--id', 'during', '-i', 'true')
    wait_for_status(test, 'sale-True', 'paused')
    test.pawl_ok('wf', 'cancel', 'during')
    wait_until('the cancel of the child', lambda: 'has received a cancel' in test.pawl_ok(
        'wf', 'why', 'sale-True').out)
    test.pawl_ok('wf', 'settle', 'sale-True', '--effect', 'done', '--result', 'null')

    for workflow in 'after', 'during':
        wait_until('the incident', lambda workflow=workflow: 'skip keeps all such work' in ' '.join(
            test.pawl_ok('wf', 'why', workflow).out.split()))
        test.pawl_ok('wf', 'skip', workflow)
        wait_for_status(test, workflow, 'cancelled')


def test_a_worker_that_was_stopped_for_a_restore_continues_from_the_backup(test):
    [node] = test.cluster(1).form().nodes
    gateway, worker = serve(test, 'before')
    test.pawl_ok('wf', 'start', 'sentence', '--id', 's')
    test.pawl_ok('wf', 'signal', 's', 'word', '--data', '"kept"')
    test.pawl_ok('backup', 'create', test.path('backup'))
    test.pawl_ok('wf', 'signal', 's', 'word', '--data', '"lost"')
    assert test.pawl_ok('wf', 'result', 's').json == ['kept', 'lost']

    worker.kill()
    gateway.stop()
    node.kill()
    node.data = test.path('restored')
    test.pawl_ok('backup', 'restore', '--resume', test.path('backup'), *node.words()[1:])
    node.start()
    wait_until('its cluster', lambda: node.status().get('cluster'))

    serve(test, 'after')
    test.pawl_ok('wf', 'signal', 's', 'word', '--data', '"new"')
    assert test.pawl_ok('wf', 'result', 's').json == ['kept', 'new']
