"""The Python interpreter of the conformance suite. README.md describes its programs and lines.
"""
import asyncio
import contextlib
import dataclasses
import inspect
import json
import logging
import queue
import os
import sys
import time
import types

import pawl
from pawl._function import host
from pawl._function.execution import Execution
from pawl._function.registry import Registry
from pawl._handlers import completed
from pawl._held import Job


def seconds(instruction, key='timeoutMs'):
    return instruction[key] / 1000 if key in instruction else None


async def cancel_and_join(tasks):
    for task in tasks:
        task.cancel()
    await asyncio.wait(tasks)


@dataclasses.dataclass
class Frame:
    ctx: pawl.Context
    notes: list
    tasks: dict
    index: int = 0

    async def run(self, block):
        for each in block:
            named = {key: each[key].replace('#', str(self.index))
                     for key in ('label', 'name', 'type', 'id', 'key') if key in each}
            if inspect.isawaitable(result := getattr(self, f'do_{each["op"]}')(each | named)):
                await result

    def at(self, index):
        return dataclasses.replace(self, index=index)

    def do_step(self, it):
        options = {'retry': pawl.Retry(retries=2, delay=1)}
        for flag, option in (('compensate', {'compensate': 'undo'}),
                             ('harmless', {'harmless': True}),
                             ('commit', {'commit': 'workflow'}),
                             ('waitForStop', {'wait_for_stop': 60}),
                             ('pauseOnError', {'pause_on_error': True})):
            options |= option if it.get(flag) else {}

        if not it.get('inline'):
            return pawl.step('work', **options)(it['label'])
        if it.get('bare'):
            return self.ctx.step('work', lambda: it['label'], **options)
        return self.ctx.step('work', lambda step: step.input, input=it['label'], **options)

    def do_sleep(self, it):
        return asyncio.sleep(seconds(it, 'ms'))

    async def do_receive(self, it):
        self.notes.append(await pawl.signal(it['type'])(timeout=seconds(it)) or 'timeout')

    async def do_listen(self, it):
        data = await pawl.event('happened')({'subject': it['key']}, timeout=seconds(it))
        self.notes.append(data or 'timeout')

    def do_send(self, it):
        return self.ctx.signal(it['id'], it['type'], it['data'])

    def do_child(self, it):
        chosen = {'id': it['id']} if 'id' in it else {}
        chosen |= {'commit': 'workflow'} if it.get('commit') else {}
        return pawl.child('program', wait=not it.get('detach'), **chosen)(it['do'])

    def do_compensate(self, _):
        return self.ctx.compensate()

    def do_commit(self, _):
        return self.ctx.commit()

    def do_note(self, it):
        self.notes.append(it['label'])

    def do_spoil(self, it):
        self.notes.append('x' * it.get('bytes', 0) or 'cut \ud83c')

    def do_log(self, it):
        self.ctx.logger.info(it['label'])

    def do_attributes(self, it):
        self.ctx.set_attributes(it['values'])

    def do_expose(self, it):
        self.ctx.expose(lambda: 'x' * it.get('bytes', 0) or self.notes)

    def do_fail(self, _):
        raise pawl.StepError('failed')

    def do_crash(self, _):
        raise KeyError('crashed')

    def do_reject(self, _):
        raise pawl.Rejected('no')

    def do_continue(self, it):
        self.ctx.continue_with(lambda: it['do'])

    async def do_inflate(self, it):
        text = 'x' * it.get('bytes', 0) or 'cut \ud83c'
        if it['name'] == 'continue':
            self.ctx.continue_with([{'op': 'note', 'label': text}])
        await pawl.step('work')(text)

    async def do_repeat(self, it):
        for index in range(it['count']):
            await self.at(index).run(it['do'])

    async def do_try(self, it):
        try:
            await self.run(it['do'])
        except pawl.StepFailed as error:
            if 'failed' not in it:
                raise
            if 'settle' in it:
                self.ctx.settle(error, it['settle'])
            await self.run(it['failed'])
        except asyncio.CancelledError:
            await self.run(it.get('cancelled', []))
            raise
        finally:
            await self.run(it.get('finally', []))

    async def do_start(self, it):
        self.tasks[it['name']] = asyncio.create_task(self.run(it['do']))
        await asyncio.sleep(0)  # A branch starts before the next instruction.

    def do_await(self, it):
        return self.tasks[it['name']]

    def do_cancel(self, it):
        return cancel_and_join([self.tasks[it['name']]])

    def do_all(self, it):
        if 'branches' in it:
            return asyncio.gather(*map(self.run, it['branches']))
        return asyncio.gather(*(self.at(index).run(it['do']) for index in range(it['count'])))

    async def do_race(self, it):
        tasks = [asyncio.create_task(self.run(block)) for block in it['branches']]
        try:
            done, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        finally:
            await cancel_and_join(tasks)

        winner = min(map(tasks.index, done))
        await tasks[winner]
        self.notes.append(winner)

    async def do_timeout(self, it):
        try:
            async with asyncio.timeout(seconds(it, 'ms')):
                await self.run(it['do'])
        except TimeoutError:
            self.notes.append('timeout')

    def do_shield(self, it):
        return self.ctx.shield(self.run(it['do']))

    async def do_pool(self, it):
        items = asyncio.Queue()

        async def consume():
            while True:
                await self.at(await items.get()).run(it['do'])
                items.task_done()

        async with asyncio.TaskGroup() as group:
            consumers = [group.create_task(consume()) for _ in range(it['size'])]
            for index in range(it['count']):
                items.put_nowait(index)
            await items.join()
            for consumer in consumers:
                consumer.cancel()

    def do_on(self, it):
        async def handle(data):
            await self.run(it['do'])
            return data

        self.ctx.on(pawl.update(it['type']), handle)

    async def do_until(self, it):
        if not await self.ctx.until(lambda: len(self.notes) >= it['notes'], seconds(it)):
            self.notes.append('timeout')


@pawl.function('program', '1.0.0', may_fail=bool(os.environ.get('INTERPRETER_JOB')))
async def program(ctx, block):
    frame = Frame(ctx, [], {})
    await frame.run(block)
    return frame.notes


def send(message):
    print(json.dumps(message), flush=True)


class Driver:
    """Stands in for the session of a worker, around the SDK's own host."""

    save = streams = wake = None

    def __init__(self):
        self._reports, self._undecided = queue.SimpleQueue(), {}
        self._registry = Registry([program], [], {})
        self._host = host.Host(self._registry, 10_000, self._run_closures, None)

    # Requests

    def turn(self, step):
        job = Job(self, step)
        self._host.submit([job])
        return self._report_of(job)

    inline = turn

    def carry(self, step, output, at):
        # With its own type, an inline step would run its closure again.
        job = Job(self, step | {'now': at, 'type': 'work', 'input': output})
        self._host.submit([job])
        job.on_result(job, job.encode_report('completed', output=output))
        return self._report_of(job)

    def verdict(self, fence, accepted):
        job = self._undecided.pop(fence)
        job.answer = {'turn': 'accepted' if accepted else 'stale'}
        for release in job.on_release:
            release()

    def evict(self):
        self._registry.warnings._subjects.clear()
        with self._host._lock:
            for run in self._host._runs.values():
                self._host._discard(run)

    def replay(self, turns):
        try:
            with contextlib.closing(Execution(program, '1.0.0', self._registry.warnings)) as run:
                return run.replay(turns)
        except pawl.WorkflowCodeError as error:
            return {'error': str(error)}

    def _report_of(self, job):
        report = json.loads(self._reports.get())
        self._undecided[job.step.fence] = job
        if 'turn' not in report:
            self.verdict(job.step.fence, False)
        return {'report': report}

    # Calls of the host

    def _run_closures(self, jobs):
        for job in jobs:
            if job.handler:
                self.finish(job, completed(job, job.handler, job.handler.call(job.step)))

    def begin(self, _job):
        return True

    def watch(self, job, on_release):
        job.on_release.append(on_release)

    def finish(self, _job, report):
        self._reports.put(report)

    def read_turns(self, _step, after):
        send({'read': after})
        return json.loads(sys.stdin.readline())


class Lines(logging.Handler):
    def __init__(self):
        super().__init__()
        self.found = {}

    def emit(self, record):
        kind = 'logs' if record.name == 'pawl.function' else 'warnings'
        self.found.setdefault(kind, []).append(record.getMessage())


def main():
    # The time is virtual, so none passes for a result that waits for its turn.
    for module in (host, pawl._held):
        module.time = types.SimpleNamespace(monotonic=lambda: 0, sleep=time.sleep)

    driver, lines = Driver(), Lines()
    logging.basicConfig(level=logging.INFO, handlers=[lines])
    while line := sys.stdin.readline():
        message, lines.found = json.loads(line), {}
        answer = getattr(driver, message.pop('request'))(**message)
        send((answer or {}) | lines.found)


if __name__ == '__main__':
    main()
