"""The Python SDK behind the driver contract. Its commands alternate between the two clients."""
import asyncio
import atexit
import contextlib
import contextvars
import datetime
import http.client
import inspect
import itertools
import json
import os
import pathlib
import sys
import threading
import time
import urllib.parse
from dataclasses import dataclass

import pawl

OPTIONS = {'headers': json.loads(os.environ.get('DRIVER_HEADERS', '{}'))}
if 'DRIVER_TOKEN_FROM' in os.environ:
    OPTIONS['token'] = pathlib.Path(os.environ['DRIVER_TOKEN_FROM']).read_text
TENANT = contextvars.ContextVar('tenant', default=None)
CYCLE = []
CYCLE.append(CYCLE)
UNSERIALISABLE = {'nan': float('nan'), 'set': {1}, 'cycle': CYCLE, 'date': datetime.timedelta(1)}


@dataclass
class Binary:
    data: bytes


def post(address, key):
    url = urllib.parse.urlsplit(address)
    with contextlib.closing(http.client.HTTPConnection(url.netloc)) as connection:
        connection.request('POST', url._replace(scheme='', netloc='').geturl(),
                           headers={'Idempotency-Key': key, 'Connection': 'close'})
        response = connection.getresponse()
        response.read()
    match status := response.status:
        case 201:
            return {}
        case 202:
            return CYCLE
        case 203:
            raise pawl.StepError('unreadable', effect='done')
        case 402:
            raise pawl.StepError('declined', status=status, effect='none', retryable=False)
        case 403 | 409:
            effect = 'none' if status == 403 else 'unknown'
            raise pawl.StepError('later', status=status, effect=effect, temporary=True)
    raise RuntimeError(f'status {status}')


def wrapping(name):
    def middleware(step):
        output = yield
        return {name: output} if step.type == 'wrapped' else output
    return middleware


def name_operation(call):
    call.headers['X-Operation'] = call.operation
    yield


def watch_states(worker, path):
    states, lock = [], threading.Lock()

    def look():
        with lock:
            if (state := worker.state) not in states[-1:]:
                states.append(state)
                with open(path, 'a') as file:
                    print(state, file=file)

    def watch():
        while True:
            look()
            time.sleep(0.01)
    threading.Thread(target=watch, daemon=True).start()
    atexit.register(look)


def resume(step, write):
    if step.attempt == 1:
        asyncio.run(step.save_async(step.input['value']))
        raise pawl.StepError('again')
    step.log(step.input['text'])
    for report in (step.progress, step.save):
        try:
            report('x' * 20_000)
        except pawl.PawlError as error:
            step.log(str(error))
    step.progress(step.checkpoint)
    while not os.path.exists(step.input['until']):
        time.sleep(0.01)
    try:
        step.save(2)
        write(event='saved', code='OK')
    except pawl.PawlError as error:
        write(event='saved', code=error.code)


def stream(step, write):
    for chunk in step.input['value']:
        step.stream(chunk)
    for chunk in ('é' * 35_000, ['x' * 70_000], '\ud83c', '\udf89!', {'cut': '\ud83c'}):
        step.stream(chunk)

    while not os.path.exists(step.input['until']):
        time.sleep(0.01)
    for chunk in step.input['value']:
        step.stream(chunk)
    write(event='streamed')
    if 'message' in step.input:
        raise RuntimeError(step.input['message'])


def ledger_writer(path):
    descriptor = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    return lambda **line: os.write(descriptor, json.dumps(line).encode() + b'\n')


def failure(step, write):
    options = dict(step.input)
    if options.pop('late', False):
        while not step.cancelled:
            time.sleep(0.01)
        write(event='cancelled', fence=step.fence)
    return pawl.StepError(**options)


def add_copies(worker, begin, write):
    def rows(step):
        while not os.path.exists(step.input['until']):
            yield
        write(event='copied', workflowId=step.workflow_id)

    @worker.step('copy.polling')
    def polling(step):
        begin(step)
        for _ in rows(step):
            if step.cancelled:
                return
            time.sleep(0.01)

    @worker.step('copy.waiting')
    async def waiting(step):
        begin(step)
        with contextlib.suppress(asyncio.CancelledError):
            for _ in rows(step):
                await asyncio.sleep(0.01)

    @worker.step('copy.saving')
    def saving(step):
        begin(step)
        with contextlib.suppress(pawl.PawlError):
            for _ in rows(step):
                step.save(1)
                time.sleep(0.2)


RELAYED = 'other' if os.environ.get('DRIVER_RELAY') == 'changed' else 'rows'


@pawl.function('relay', '1.0.0')
async def relay(ctx, input):
    if input['isLast']:
        return await ctx.step('copy', lambda: input['rows'])
    rows = await pawl.step('echo')(input[RELAYED])
    await pawl.signal('go')()
    rows = await pawl.child('relay')({'rows': rows, 'isLast': True})
    ctx.continue_with({'rows': rows, 'isLast': True})


WORKER_OPTIONS = OPTIONS | {'workflows': [relay] if 'DRIVER_RELAY' in os.environ else []}


def make_worker(ledger, concurrency, drain_ms):
    worker = pawl.Worker(concurrency=concurrency, drain_timeout=drain_ms / 1000, **WORKER_OPTIONS)
    worker.use(wrapping('outer'))
    worker.use(wrapping('inner'))
    if 'DRIVER_STATES' in os.environ:
        watch_states(worker, os.environ['DRIVER_STATES'])
    write = ledger_writer(ledger)

    def begin(step):
        write(event='begin', type=step.type, workflowId=step.workflow_id, run=step.run,
              attempt=step.attempt, fence=step.fence, idempotencyKey=step.idempotency_key,
              deadlineMs=step.deadline and step.deadline.timestamp() * 1000,
              traceparent=step.traceparent)
        return step.input

    @worker.step('record')
    def record(step):
        time.sleep(begin(step).get('sleepMs', 0) / 1000)
        return {'fence': step.fence}

    @worker.step('fail')
    def fail(step):
        begin(step)
        raise failure(step, write)

    @worker.step('throw')
    def explode(step):
        cause = begin(step).get('cause')
        raise RuntimeError(step.input['message']) from (OSError(cause) if cause else None)

    @worker.step('bytes')
    def reverse(step: pawl.Step[Binary]):
        return Binary(begin(step).data[::-1])

    @worker.step('context')
    def context(step):
        before = TENANT.get()
        TENANT.set(begin(step)['tenant'])
        return {'before': before}

    @worker.step('hold')
    def hold(step):
        begin(step)
        try:
            while not os.path.exists(step.input['until']):
                step.sleep(0.01)
        except pawl.StepCancelled:
            write(event='cancelled', fence=step.fence)
            raise
        return {'fence': step.fence}

    @worker.step('busy')
    async def busy(step):
        """Occupies both the interpreter and the event loop."""
        begin(step)
        while not os.path.exists(step.input['until']):
            sum(i * i for i in range(200_000))
        return {'fence': step.fence}

    add_copies(worker, begin, write)
    worker.step('echo')(begin)
    worker.step('detach')(lambda step: (begin(step), step.detach(), 'ignored')[2])
    worker.step('resume')(lambda step: (begin(step), resume(step, write))[1])
    worker.step('stream')(lambda step: (begin(step), stream(step, write))[1])
    worker.step('unserialisable')(
        lambda step: {'value': UNSERIALISABLE[begin(step).get('kind', 'nan')]})
    worker.step('wrapped')(lambda step: (begin(step), pawl.log_fields())[1])
    worker.step('large')(lambda step: 'x' * begin(step)['bytes'])
    worker.step('ledger.post')(lambda step: post(begin(step)['url'], step.idempotency_key))
    return worker


async def call(function, *arguments, **named):
    if inspect.iscoroutinefunction(function):
        return await function(*arguments, **named)
    future = asyncio.get_running_loop().create_future()

    def run():
        try:
            settle, value = future.set_result, function(*arguments, **named)
        except Exception as error:
            settle, value = future.set_exception, error
        future.get_loop().call_soon_threadsafe(settle, value)
    threading.Thread(target=run, daemon=True).start()
    return await future


async def collect(items, count=None):
    if not hasattr(items, '__aiter__'):
        return await call(lambda: list(itertools.islice(items, count)))
    found = []
    async for item in items:
        found.append(item)
        if len(found) == count:
            break
    return found


async def follow(events, path):
    with open(path, 'a', buffering=1) as file:
        if hasattr(events, '__aiter__'):
            async for event in events:
                print(json.dumps(event), file=file)
        else:
            await call(lambda: [print(json.dumps(event), file=file) for event in events])


async def execute(client, command):
    op, value = command['op'], json.loads(command.get('inputJson', command.get('dataJson', 'null')))
    if op == 'deploy':
        return await call(client.deploy, command['source'])
    if op == 'start':
        at = command.get('startAt')
        workflow = await call(client.start, command['definition'], input=value,
                              id=command.get('workflowId'), on_conflict=command.get('onConflict'),
                              start_at=at and datetime.datetime.fromisoformat(at),
                              idempotency_key=command.get('idempotencyKey'))
        return {'workflowId': workflow.id, 'run': workflow.run, 'status': workflow.status,
                'existing': workflow.existing, 'error': workflow.error}
    if op == 'request':
        return await call(client.request, command['method'], command['path'])
    if op == 'publish':
        return await call(client.publish, command['type'], value)
    if op == 'completeStep':
        return await call(client.complete_step, command['key'], value)
    if op == 'humanTasks':
        tasks = client.human_tasks(workflow_id=command.get('workflowId'),
                                   page_size=command['pageSize'])
        return [task['id'] for task in await collect(tasks)]
    if op == 'humanTask':
        return await call(client.human_task, command['key'])
    if op == 'completeHumanTask':
        return await call(client.complete_human_task, command['key'], value,
                          revision=command.get('revision'))
    if op == 'upload':
        content = pathlib.Path(command['path']).read_bytes()
        return await call(client.upload, content, name=command['key'], type=command['type'])
    if op == 'download':
        return pathlib.Path(command['path']).write_bytes(await call(client.download, value))
    if op == 'failStep':
        error = pawl.StepError(command['detail'], type=command['type'], retryable=False,
                               effect='none', data='data')
        return await call(client.fail_step, command['key'], error)
    if op == 'search':
        found = await collect(client.search(command['query'], page_size=command['pageSize']))
        return [workflow['workflowId'] for workflow in found]
    if op == 'events':
        feed = client.events(after=command.get('after'), types=command['types'])
        return {'events': await collect(feed, command['count']), 'cursor': feed.cursor}
    workflow = client.workflow(command['workflowId'])
    if op == 'result':
        return {'outputJson': json.dumps(await call(workflow.result))}
    if op == 'follow':
        return await follow(workflow.follow(children='children' in command), command['path'])
    if op == 'followToken':
        workflow = client.workflow(workflow.id, run=command.get('key'))
        return await call(workflow.follow_token, ttl=command['count'] / 1000, progress=True,
                          children='children' in command)
    if op == 'signal-with-start':
        return await call(workflow.signal_with_start, command['type'], value,
                          definition=command['definition'])
    if op == 'signal-and-wait':
        return {'reply': await call(workflow.signal_and_wait, command['type'], value)}
    if op == 'signal':
        return await call(workflow.signal, command['type'], value)
    if op == 'delete':
        return await call(workflow.delete, children=command.get('children', False))
    if op == 'settle':
        return await call(workflow.settle, 'none', key=command['key'])
    return await call(getattr(workflow, op))


async def answer(client, command):
    try:
        line = {'ok': await execute(client, command)}
    except Exception as error:
        line = {'error': {'code': getattr(error, 'code', 'LOCAL'), 'message': repr(error),
                          'outcome': getattr(error, 'outcome', 'none'),
                          'reason': getattr(error, 'reason', None),
                          'values': getattr(error, 'values', None),
                          'problem': getattr(error, 'problem', None),
                          'cause': error.__cause__ and repr(error.__cause__)}}
    print(json.dumps({'id': command['id'], **line}), flush=True)


async def serve_commands(timeout_ms):
    clients = [kind(timeout=timeout_ms / 1000, **OPTIONS)
               for kind in (pawl.Client, pawl.AsyncClient)]
    for client in clients:
        client.use(name_operation)
    async with asyncio.TaskGroup() as tasks:
        # Commands that arrive together start in one iteration of the loop, however slow it is.
        rest = b''
        while chunk := await call(sys.stdin.buffer.read1, 1 << 20):
            *lines, rest = (rest + chunk).split(b'\n')
            for command in map(json.loads, lines):
                tasks.create_task(answer(clients[command['id'] % 2], command))


if sys.argv[1] == 'worker':
    make_worker(sys.argv[2], int(sys.argv[3]), int(sys.argv[4])).run()
else:
    asyncio.run(serve_commands(int(sys.argv[2])))
