"""Runs the generated programs in the Python sandbox. README.md describes them."""
import asyncio
import contextlib
import datetime
import json
import sys

import pawl
from pawl.testing import Sandbox, SandboxWorkflow

START = datetime.datetime(2026, 1, 1, tzinfo=datetime.UTC)
RESULTS = {'ok': 'ok', 'large': 'x' * 1_100_000, 'cut': 'cut \ud83d'}
go = pawl.signal('go')


@pawl.step('work')
def work(step):
    if step.input['result'] == 'fail':
        raise pawl.StepError('declined', type='validation', effect='none')
    return RESULTS[step.input['result']]


@pawl.step('undo')
def undo(step):
    return None


KINDS = {'book': {'compensate': undo}, 'commit': {'commit': 'workflow'},
         'payout': {'at_most_once': True}, 'render': {'harmless': True, 'wait_for_stop': 60}}


async def start(ctx, it):
    if it['op'] == 'child':
        commit = 'workflow' if it['link'] == 'commit' else None
        await pawl.child(it['function'], name=it['label'], id=it['id'], commit=commit,
                         wait=it['link'] != 'detach')(it['input'])
    else:
        timeout = it['timeoutMs'] / 1000 if 'timeoutMs' in it else None
        step = pawl.step('work', name=it['label'], timeout=timeout, **KINDS.get(it['kind'], {}))
        await step({key: it[key] for key in ('label', 'kind', 'result')} | {'version': ctx.version})


async def cancel_after(ctx, it):
    task = asyncio.create_task(start(ctx, it))
    try:
        await asyncio.wait([task], timeout=it['cancelMs'] / 1000)
        task.cancel()
        await asyncio.wait([task])
    except asyncio.CancelledError:  # The run's cancel has reached the task too.
        await asyncio.wait([task])
        raise
    if not task.cancelled():
        task.result()


async def operate(ctx, it):
    try:
        if 'cancelMs' in it:
            await cancel_after(ctx, it)
        elif 'withinMs' in it:
            with contextlib.suppress(TimeoutError):
                await asyncio.wait_for(start(ctx, it), it['withinMs'] / 1000)
        else:
            await start(ctx, it)
    finally:
        if 'cleanUp' in it:
            await ctx.shield(start(ctx, it['cleanUp']))


async def program(ctx, input):
    for it in input['do']:
        match it['op']:
            case 'step' | 'child':
                await operate(ctx, it)
            case 'receive':
                await start(ctx, it['heard' if await go(timeout=it['waitMs'] / 1000) else 'missed'])
            case 'send':
                await ctx.signal(it['id'], go)
            case 'commit':
                await ctx.commit()
            case 'compensate':
                await ctx.compensate()
            case 'continue':
                ctx.continue_with(it['input'])


def declare(it):
    limit = None
    if 'key' in it:
        limit = pawl.RunLimit(key=it['key'], each_running_from=it.get('limitFrom'),
                              each_running=None if 'limitFrom' in it else 1)
    declared = pawl.function(it['name'], it['version'], may_fail=it['mayFail'], run_limit=limit)
    return declared(program)


def perform(box, act):
    match act['act']:
        case 'start':
            due = act.get('startAt') and START + datetime.timedelta(milliseconds=act['startAt'])
            box.start(act['function'], act['input'], id=act['id'], version=act['version'],
                      start_at=due)
        case 'cancel':
            SandboxWorkflow(box, act['id'], object).cancel()
        case 'signal':
            SandboxWorkflow(box, act['id'], object).signal(go)


def play(batch):
    """The books have the rejections, and the incidents that the sandbox raises."""
    with Sandbox(*map(declare, batch['functions']), steps=[work, undo]) as box:
        for act in batch['acts']:
            while left := datetime.timedelta(milliseconds=act['at']) - box.elapsed:
                with contextlib.suppress(pawl.WorkflowCodeError):
                    box.skip(left)
            with contextlib.suppress(pawl.PawlError, pawl.WorkflowCodeError):
                perform(box, act)


for line in sys.stdin:
    play(json.loads(line))
    print('"done"', flush=True)
