// Runs the TypeScript SDK for the conformance suite; tests/sdk/README.md has the contract.
import { AsyncLocalStorage } from 'node:async_hooks';
import { Buffer } from 'node:buffer';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { setInterval } from 'node:timers';
import { setTimeout as sleep } from 'node:timers/promises';

import * as pawl from '../../../../sdk/typescript/dist/index.js';

const { DRIVER_HEADERS = '{}', DRIVER_TOKEN_FROM, DRIVER_STATES } = process.env;
const connection = { headers: JSON.parse(DRIVER_HEADERS) };
if (DRIVER_TOKEN_FROM) connection.token = async () => readFileSync(DRIVER_TOKEN_FROM, 'utf8');

const relayed = process.env.DRIVER_RELAY === 'changed' ? 'other' : 'rows';
const relay = pawl.workflow('relay', '1.0.0', async (ctx, input) => {
  if (input.isLast) return ctx.step('copy', () => input.rows);
  const echoed = await pawl.step('echo')(input[relayed]);
  await pawl.signal('go')();
  const rows = await pawl.child('relay')({ rows: echoed, isLast: true });
  return ctx.continueWith({ rows, isLast: true });
});

function explode({ message, cause }) {
  throw new Error(message, cause ? { cause: new Error(cause) } : {});
}

function unserialisable(kind = 'nan') {
  const cycle = {};
  cycle.self = cycle;
  return { nan: NaN, set: new Set([1]), cycle, date: new Date('never') }[kind];
}

function recordStates(worker) {
  let last;
  const record = () => {
    if (worker.state !== last) appendFileSync(DRIVER_STATES, `${(last = worker.state)}\n`);
  };
  setInterval(record, 10);
  process.on('exit', record);
}

async function work(ledger, concurrency, drainTimeoutMs) {
  const write = (line) => appendFileSync(ledger, `${JSON.stringify(line)}\n`);
  const tenant = new AsyncLocalStorage();
  async function copy({ input, workflowId }, copyRow) {
    try {
      while (!existsSync(input.until)) await copyRow();
    } catch {
      return;
    }
    write({ event: 'copied', workflowId });
  }
  const handlers = {
    'copy.polling': (step) => copy(step, () => sleep(10).then(() => step.signal.throwIfAborted())),
    'copy.waiting': (step) => copy(step, () => sleep(10, undefined, { signal: step.signal })),
    'copy.saving': (step) => copy(step, () => step.save(1).then(() => sleep(200))),
    async record({ input, fence }) {
      if (input.sleepMs) await sleep(input.sleepMs);
      return { fence };
    },
    async resume({ input, attempt, checkpoint, progress, log, save }) {
      if (attempt === 1) {
        await save(input.value);
        throw new pawl.StepError('again');
      }
      log(input.text);
      for (const report of [progress, save]) {
        try {
          await report('x'.repeat(20_000));
        } catch (error) {
          log(error.message);
        }
      }
      progress(checkpoint);
      while (!existsSync(input.until)) await sleep(10);
      const error = await save(2).catch((thrown) => thrown);
      write({ event: 'saved', code: error?.code ?? 'OK' });
    },
    async stream({ input, stream }) {
      for (const chunk of input.value) stream(chunk);
      const [start, rest] = ['🎉!'.slice(0, 1), '🎉!'.slice(1)];
      for (const chunk of ['é'.repeat(35_000), ['x'.repeat(70_000)], start, rest, { cut: start }]) {
        stream(chunk);
      }

      while (!existsSync(input.until)) await sleep(10);
      for (const chunk of input.value) stream(chunk);
      write({ event: 'streamed' });
      if (input.message) explode(input);
    },
    'ledger.post': post,
    echo: ({ input }) => input,
    detach(step) {
      step.detach();
      return 'ignored';
    },
    async fail({ input: { detail, late, ...options }, fence, signal }) {
      if (late) {
        while (!signal.aborted) await sleep(10);
        write({ event: 'cancelled', fence });
      }
      throw new pawl.StepError(detail, options);
    },
    throw: ({ input }) => explode(input),
    async hold({ input, fence, signal }) {
      signal.addEventListener('abort', () => write({ event: 'cancelled', fence }));
      while (!existsSync(input.until)) await sleep(10, undefined, { signal });
      return { fence };
    },
    busy({ input, fence }) {
      const cell = new Int32Array(new SharedArrayBuffer(4));
      while (!existsSync(input.until)) Atomics.wait(cell, 0, 0, 10);
      return { fence };
    },
    unserialisable: ({ input }) => ({ value: unserialisable(input.kind) }),
    bytes: ({ input }) => ({ data: Buffer.from(input.data, 'base64').reverse() }),
    context({ input }) {
      const before = tenant.getStore() ?? null;
      tenant.enterWith(input.tenant);
      return { before };
    },
    wrapped: () => pawl.logFields(),
    large: ({ input }) => 'x'.repeat(input.bytes),
  };
  const workflows = process.env.DRIVER_RELAY ? [relay] : [];
  const worker = new pawl.Worker({ ...connection, concurrency, drainTimeoutMs, workflows });
  for (const name of ['outer', 'inner']) {
    worker.use(async (step, next) => (step.type === 'wrapped' ? { [name]: await next() } : next()));
  }
  const validate = (value) =>
    typeof value.data === 'string' ? { value } : { issues: [{ message: 'data is no string' }] };
  for (const [type, handler] of Object.entries(handlers)) {
    const schemas = type === 'bytes' ? [{ '~standard': { validate } }] : [];
    worker.step(type, ...schemas, (step) => {
      const { workflowId, run, attempt, fence, idempotencyKey, traceparent } = step;
      const deadlineMs = step.deadline?.getTime() ?? null;
      const identity = { type, workflowId, run, attempt, fence, idempotencyKey };
      write({ event: 'begin', ...identity, deadlineMs, traceparent });
      return handler(step);
    });
  }
  if (DRIVER_STATES) recordStates(worker);
  await worker.run();
}

async function post({ input, idempotencyKey }) {
  const status = await new Promise((resolve, reject) => {
    const options = {
      method: 'POST',
      agent: false,
      headers: { 'Idempotency-Key': idempotencyKey },
    };
    const read = (response) =>
      response
        .on('error', reject)
        .on('end', () => resolve(response.statusCode))
        .resume();
    request(input.url, options, read).on('error', reject).end();
  });
  if (status === 201) return {};
  if (status === 202) return NaN;
  const stated = {
    203: { effect: 'done' },
    402: { status, effect: 'none', retryable: false },
    403: { status, effect: 'none', temporary: true },
    409: { status, effect: 'unknown', temporary: true },
  }[status];
  throw stated ? new pawl.StepError(`status ${status}`, stated) : new Error(`status ${status}`);
}

async function execute(client, command) {
  const { op, workflowId: id, inputJson, dataJson } = command;
  const data = dataJson && pawl.parseJson(dataJson);
  switch (op) {
    case 'deploy':
      return client.deploy(command.source);
    case 'start': {
      const input = inputJson && pawl.parseJson(inputJson);
      const { idempotencyKey, onConflict } = command;
      const startAt = command.startAt && new Date(command.startAt);
      const options = { id, input, idempotencyKey, onConflict, startAt };
      const {
        id: workflowId,
        run,
        status,
        existing,
        error = null,
      } = await client.start(command.definition, options);
      return { workflowId, run, status, existing, error };
    }
    case 'result':
      return { outputJson: pawl.stringifyJson(await client.workflow(id).result()) };
    case 'signal':
      return client.workflow(id).signal(command.type, data);
    case 'signal-with-start': {
      const { type, definition } = command;
      return client.workflow(id).signalWithStart(type, data, { definition });
    }
    case 'signal-and-wait':
      return { reply: await client.workflow(id).signalAndWait(command.type, data) };
    case 'publish':
      return client.publish(command.type, data);
    case 'completeStep':
      return client.completeStep(command.key, data);
    case 'humanTasks': {
      const ids = [];
      const options = { workflowId: id, pageSize: command.pageSize };
      for await (const task of client.humanTasks(options)) ids.push(task.id);
      return ids;
    }
    case 'humanTask':
      return client.humanTask(command.key);
    case 'completeHumanTask':
      return client.completeHumanTask(command.key, data, { revision: command.revision });
    case 'upload':
      return client.upload(readFileSync(command.path), { name: command.key, type: command.type });
    case 'download':
      return writeFileSync(command.path, await client.download(data));
    case 'failStep': {
      const options = { type: command.type, retryable: false, effect: 'none', data: 'data' };
      return client.failStep(command.key, new pawl.StepError(command.detail, options));
    }
    case 'delete':
      return client.workflow(id).delete({ children: command.children });
    case 'settle':
      return client.workflow(id).settle({ effect: 'none', key: command.key });
    case 'request':
      return client.request(command.method, command.path);
    case 'search': {
      const ids = [];
      for await (const found of client.search(command.query, command)) ids.push(found.workflowId);
      return ids;
    }
    case 'follow':
      for await (const event of client.workflow(id).follow({ children: command.children })) {
        appendFileSync(command.path, `${pawl.stringifyJson(event)}\n`);
      }
      return null;
    case 'followToken':
      return client
        .workflow(id, command.key)
        .followToken({ ttlMs: command.count, progress: true, children: command.children });
    case 'events': {
      const feed = client.events({ after: command.after, types: command.types });
      const events = [];
      for await (const event of feed) if (events.push(event) === command.count) break;
      return { events, cursor: feed.cursor };
    }
    default:
      return client.workflow(id)[op]();
  }
}

async function serveCommands(timeoutMs) {
  const client = new pawl.Client({ ...connection, timeoutMs });
  client.use((call, next) => {
    call.headers['X-Operation'] = call.operation;
    return next();
  });
  const print = (line) => process.stdout.write(`${pawl.stringifyJson(line)}\n`);
  for await (const line of createInterface(process.stdin)) {
    const command = JSON.parse(line);
    execute(client, command).then(
      (ok) => print({ id: command.id, ok: ok ?? null }),
      ({ code = 'LOCAL', outcome = 'none', message, reason, values, problem = null, cause }) =>
        print({
          id: command.id,
          error: {
            code,
            outcome,
            message,
            reason,
            values,
            problem,
            cause: cause ? String(cause) : null,
          },
        }),
    );
  }
}

const [mode, ...words] = process.argv.slice(2);
if (mode === 'worker') await work(words[0], Number(words[1]), Number(words[2]));
else await serveCommands(Number(words[0]));
process.exit(0); // a handler that ignores its cancellation would keep the process alive
