// Workers and clients of functions, on a cluster.
import { AsyncLocalStorage } from 'node:async_hooks';
import { spawn } from 'node:child_process';
import { once } from 'node:events';

import { expect, onTestFinished, test, vi } from 'vitest';

import {
  Client,
  type Context,
  RejectedError,
  signal,
  type Step,
  step,
  update,
  Worker,
  type WorkerOptions,
  workflow,
} from '../dist/index.js';
import { replayOpenRuns, type TestNamespace, testNamespace } from '../dist/testing.js';

const LONG = { timeout: 100_000, interval: 20 };
const double = step('double', ({ input }: Step<number>) => 2 * input);
const go = signal('go');

async function serve(space: TestNamespace, options: WorkerOptions, prepare?: (w: Worker) => void) {
  const worker = new Worker({ ...space, drainTimeoutMs: 0, ...options });
  prepare?.(worker);
  onTestFinished(() => worker.stop());
  const serving = vi.waitFor(() => expect(worker.state).toBe('serving'), LONG);
  await Promise.race([worker.run(), serving]);
  return worker;
}

test('a function gets the reported result, although a middleware changes it later', async () => {
  const space = await testNamespace();
  const results: { n: number }[] = [];
  const wrap = step('wrap', ({ input }: Step<number>) => ({ n: input }));
  const twice = workflow('twice', '1.0.0', async () => [await wrap(1), await wrap(2)]);
  await serve(space, { workflows: [twice], steps: [wrap] }, (worker) =>
    worker.use(async (_, next) => {
      for (const earlier of results) earlier.n = 0;
      results.push((await next()) as { n: number });
      return results.at(-1);
    }),
  );

  expect(await space.client.execute(twice, {})).toEqual([{ n: 1 }, { n: 2 }]);
});

test('the workers of a process keep their own context, and stop one by one', async () => {
  const storage = new AsyncLocalStorage<string>();
  const seen = new Set<string>();
  const tenants = [];
  for (const name of ['first', 'second']) {
    const space = await testNamespace();
    const own = step('own', () => storage.getStore() ?? '');
    const flow = workflow('flow', '1.0.0', () => own());
    const token = () => (seen.add(`${name} in ${storage.getStore()}`), space.token);
    const options = { workflows: [flow], steps: [own], token };
    const worker = await storage.run(name, () => serve(space, options));
    tenants.push({ name, worker, execute: () => space.client.execute(flow, {}) });
  }

  for (const { name, worker, execute } of tenants) {
    expect(await execute()).toBe(name);
    await worker.stop();
  }
  expect([...seen]).toEqual(['first in first', 'second in second']);
});

test('the report of a step carries the next turn, and middleware sees inline steps', async () => {
  const space = await testNamespace();
  let calls = 0;
  const chain = workflow('chain', '1.0.0', async (ctx, n: number) => {
    calls++;
    ctx.setAttributes({ size: 'small' });
    const doubled = await double(n);
    return double(await ctx.step('add', () => doubled + 1));
  });
  const seen: string[] = [];
  await serve(space, { workflows: [chain], steps: [double] }, (worker) =>
    worker.use((each, next) => (seen.push(each.type), next())),
  );

  const handle = await space.client.start(chain, { input: 1 });
  expect([await handle.result(), calls, seen]).toEqual([6, 1, ['double', 'add', 'double']]);
  const history = await handle.history();
  expect(history.filter(({ event }) => event === 'step-scheduled')).toHaveLength(4);
  expect((await handle.show()).attributes).toEqual({ size: 'small' });
  await expect(space.client.start(chain, { input: new Date() as never })).rejects.toThrow('a Date');
});

test('a start warns of an input in the place of its options', async () => {
  const space = await testNamespace();
  const echo = workflow('echo', '1.0.0', async (_ctx, n: number | null) => n);
  await serve(space, { workflows: [echo] });
  const warn = vi.fn();
  const client = new Client({ ...space, logger: { ...console, warn } });

  expect([await client.execute(echo, { input: 20 }), warn.mock.calls]).toEqual([20, []]);
  await expect(client.start(echo, { cents: 20 } as never)).rejects.toThrow('cents');
  expect(await client.execute(echo, 20 as never)).toBeNull();
  expect(warn.mock.calls.join()).toContain('the run has no input; pass { input }');
});

test('each of several workers executes a function about once', async () => {
  const space = await testNamespace();
  const page = [1, 2, 3, 4, 5, 6]; // It needs the slots of all workers.
  const waiting: (() => void)[] = [];
  const send = () =>
    new Promise<void>((resolve) => {
      if (waiting.push(resolve) === page.length) waiting.splice(0).forEach((wake) => wake());
    });
  let executions = 0;
  const pages = workflow('pages', '1.0.0', async (ctx, count: number) => {
    executions++;
    while (count--) await Promise.all(page.map((input) => ctx.step('send', send, { input })));
  });
  for (let i = 0; i < 3; i++) await serve(space, { workflows: [pages], concurrency: 2 });

  await space.client.execute(pages, { input: 20 });
  expect(executions).toBeLessThanOrEqual(9);
});

test('an oversized state fails only its reader', async () => {
  const space = await testNamespace();
  const resize = update<number, void>('resize');
  const chat = workflow('chat', '1.0.0', async (ctx) => {
    ctx.on(resize, (size) => ctx.expose(() => 'x'.repeat(size)));
    await ctx.until(() => false);
  });
  await serve(space, { workflows: [chat] });

  const handle = await space.client.start(chat, { input: null });
  await handle.update(resize, 20_000);
  const message = expect.stringContaining('has 20002 bytes');
  await expect(handle.state()).rejects.toMatchObject({ code: 'LIMIT', message });

  await handle.update(resize, 2);
  expect(await handle.state()).toBe('xx');
});

test('concurrent callers of an entity get one reply each, across continuations', async () => {
  const space = await testNamespace();
  const add = update<number, number>('add');
  const counter = workflow('counter', '1.0.0', async (ctx, total: number) => {
    const limit = total + 4;
    ctx.expose(() => ({ total }));
    ctx.on(add, (amount) => {
      if (amount !== 1) throw new RejectedError('one at a time');
      return ++total;
    });
    await ctx.until(() => total >= limit);
    return total >= 32 ? total : ctx.continueWith(total);
  });
  const worker = await serve(space, { workflows: [counter] });

  const entity = space.client.workflow('key');
  const call = (n: number) => entity.updateWithStart(add, n, { definition: counter, input: 0 });
  const replies = await Promise.all(Array.from({ length: 30 }, () => call(1)));
  expect(replies.sort((a, b) => a - b)).toEqual(Array.from({ length: 30 }, (_, i) => i + 1));
  await expect(call(2)).rejects.toMatchObject({ name: 'RejectedError', message: 'one at a time' });

  const started = await space.client.start(counter, { input: 24 });
  for (let total = 25; total <= 32; total++) expect(await started.update(add, 1)).toBe(total);
  expect(await started.result()).toBe(32);
  await worker.stop();
  expect(await entity.state()).toEqual({ total: 30 });
});

test('a worker serves 100 functions, while slow handlers fill its slots', async () => {
  const space = await testNamespace();
  const quick = Array.from({ length: 100 }, (_, i) => workflow(`f${i}`, '1.0.0', async () => i));
  let [running, release] = [0, () => {}];
  const gate = new Promise<void>((resolve) => (release = resolve));
  const wait = () => (running++, gate);
  const slow = step('slow', wait);
  const busy = workflow('busy', '1.0.0', async (ctx) => {
    await Promise.all([1, 2, 3].flatMap(() => [slow(), ctx.step('inline', wait)]));
  });
  await serve(space, { workflows: [busy, ...quick], steps: [slow], concurrency: 2 });

  const blocked = await space.client.start(busy, {});
  await vi.waitFor(() => expect(running).toBe(2), LONG);
  for (const i of [0, 50, 99]) expect(await space.client.execute(quick[i], {})).toBe(i);
  expect(running).toBe(2);
  release();
  await blocked.result();
});

test('the cache is bounded, and keeps the most recent runs', async () => {
  const space = await testNamespace();
  const calls: string[] = [];
  const idle = workflow('idle', '1.0.0', async (ctx) => {
    calls.push(ctx.workflowId);
    ctx.expose(() => 'waiting');
    await go({ timeoutMs: 86_400_000 });
  });
  await serve(space, { workflows: [idle], cacheSize: 1 });

  for (const id of ['old', 'new']) {
    const handle = await space.client.start(idle, { id });
    await vi.waitFor(async () => expect(await handle.state()).toBe('waiting'), LONG);
  }
  for (const id of ['new', 'old']) {
    await space.client.workflow(id).signal(go);
    await space.client.workflow(id).result();
  }
  expect(calls).toEqual(['old', 'new', 'old']);
  const history = JSON.stringify(await space.client.workflow('old').history());
  expect(history).toMatch(/"source":"function-workers.test.ts:\d+"/);
});

test('an edit needs no version, and the replay check tells which edits are safe', async () => {
  const space = await testNamespace();
  const { client } = space;
  const declare = (version: string, first: (ctx: Context, n: number) => number, last = 0) =>
    workflow(
      'edited',
      version,
      async (ctx, n: number) => {
        const result = await double(first(ctx, n));
        ctx.expose(() => 'waiting');
        await go();
        return last ? await ctx.step('added', () => result + last) : result;
      },
      { also: version === '1.0.0' ? [] : ['1.0.0'] },
    );
  const original = declare('1.0.0', (ctx, n) => n);
  const worker = await serve(space, { workflows: [original], steps: [double] });
  for (const n of [1, 2, 3]) {
    const handle = await client.start(original, { id: `n${n}`, input: n });
    await vi.waitFor(async () => expect(await handle.state()).toBe('waiting'), LONG);
  }
  await worker.stop();
  const finish = async (id: string) => {
    await client.workflow(id).signal(go);
    return client.workflow(id).result();
  };

  for (const changed of [1, 2, 3]) {
    const unsafe = declare('1.0.0', (ctx, n) => (n === changed ? 0 : n));
    await expect(replayOpenRuns(client, unsafe)).rejects.toThrow(
      new RegExp(
        `n${changed}: .*now does double\\(0\\), but the history has double\\(${changed}\\)`,
      ),
    );
  }
  const appended = declare('1.0.0', (ctx, n) => n, 100);
  expect(await replayOpenRuns(client, appended)).toBe(3);
  const second = await serve(space, { workflows: [appended], steps: [double] });
  expect(await finish('n1')).toBe(102);
  await second.stop();

  const alone = workflow('edited', '2.0.0', (ctx, n: number) => double(n));
  await expect(replayOpenRuns(client, alone)).rejects.toThrow('no function serves edited 1.0.0');
  expect(await replayOpenRuns(client, alone, appended)).toBe(2);

  const next = declare('2.0.0', (ctx, n) => (ctx.version === '1.0.0' ? n : -n));
  expect(await replayOpenRuns(client, next)).toBe(2);
  await serve(space, { workflows: [next], steps: [double] });
  await client.start(next, { id: 'new', input: 5 });
  expect([await finish('n2'), await finish('new')]).toEqual([4, -10]);
});

test('a declared signal starts its function', async () => {
  const space = await testNamespace();
  const add = signal<number>('add');
  const sum = workflow('sum', '1.0.0', async (ctx, n: number) => n + (await add()) + (await add()));
  await serve(space, { workflows: [sum] });

  const handle = space.client.workflow('sum');
  for (const n of [1, 2]) await handle.signalWithStart(add, n, { definition: sum, input: 10 });
  expect(await handle.result()).toBe(13);
});

test('a step resumes from its checkpoint, and the clean-up waits until it has stopped', async () => {
  const space = await testNamespace();
  const seen: unknown[] = [];
  const copy = step(
    'copy',
    async (own) => {
      seen.push(own.checkpoint ?? 'start');
      if (own.attempt === 1) await own.save('half').then(() => Promise.reject(new Error('lost')));

      await once(own.signal, 'abort');
      await space.client.execute(other, {}); // An early clean-up would overtake this run.
      seen.push('stopped');
      own.signal.throwIfAborted();
    },
    { waitForStopMs: 200_000, retry: { delayMs: 1 } },
  );
  const other = workflow('other', '1.0.0', () => double(1));
  const flow = workflow('flow', '1.0.0', (ctx) =>
    copy().finally(() =>
      ctx.shield(() => ctx.step('tidy', ({ input }) => seen.push(input), { input: 'tidy' })),
    ),
  );
  await serve(space, { workflows: [flow, other], steps: [copy, double] });

  const handle = await space.client.start(flow, {});
  await vi.waitFor(() => expect(seen).toContain('half'), LONG);
  await handle.cancel();
  await expect(handle.result()).rejects.toMatchObject({ code: 'WORKFLOW_FAILED' });
  expect(seen).toEqual(['start', 'half', 'stopped', 'tidy']);
  expect((await handle.show()).unknownOutcomes ?? 0).toBe(0);
});

/** Serves the function `flow` in a process that exits on an unhandled rejection, and starts it. */
async function startHosted(body: string, turnTimeoutMs: number, ...flags: string[]) {
  const { url, token, namespace, client } = await testNamespace();
  const program = `
    import { StepError, Worker, workflow } from '${new URL('../dist/index.js', import.meta.url)}';
    process.on('unhandledRejection', () => process.exit(9));
    const workflows = [workflow('flow', '1.0.0', async (ctx) => { ${body} })];
    await new Worker({ workflows, turnTimeoutMs: ${turnTimeoutMs} }).run();`;
  const env = { PAWL_URL: url, PAWL_TOKEN: token, PAWL_NAMESPACE: namespace };
  const host = spawn(process.execPath, [...flags, '--input-type=module', '-e', program], { env });
  onTestFinished(() => void host.kill('SIGKILL'));

  let log = '';
  host.stderr.on('data', (chunk) => (log += chunk));
  return { host, log: () => log, handle: await vi.waitFor(() => client.start('flow'), LONG) };
}

test.each(['throw', 'strict'])('only its own rejections end a host in mode %s', async (mode) => {
  const body = `
    const early = ctx.step('fail', () => { throw new StepError('no', { status: 422 }); });
    const helper = (async () => await early)();
    await early.catch(() => ctx.sleep(1));
    await helper.catch(() => ctx.logger.warn('caught'));
    await ctx.step('leak', () => void Promise.reject(new Error('of the application')));`;
  const { host, log } = await startHosted(body, 100_000, `--unhandled-rejections=${mode}`);
  await vi.waitFor(() => expect(log()).toContain('caught'), LONG);
  await vi.waitFor(() => expect(host.exitCode).toBeGreaterThan(0), LONG);
});

test('an endless loop is logged, and opens an incident', async () => {
  const { handle, log } = await startHosted('for (;;);', 20);
  await expect(handle.result()).rejects.toThrow('flow 1.0.0 has blocked the event loop');
  await vi.waitFor(() => expect(log()).toMatch(`run ${handle.run}: the function flow`), LONG);
});

test('a function that blocks after a step does not lose the result', async () => {
  const block = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)';
  const { handle, log } = await startHosted(`await ctx.step('pay', () => 'paid'); ${block};`, 1000);
  await vi.waitFor(() => expect(log()).toContain('gives up its steps'), LONG);
  await vi.waitFor(
    async () => expect(JSON.stringify(await handle.history())).toMatch('paid'),
    LONG,
  );
});

test('a schedule starts a function', async () => {
  const space = await testNamespace();
  const teams: string[] = [];
  const body = async (ctx: Context, { team }: { team: string }) => {
    await ctx.step('report', () => teams.push(team));
  };
  const daily = { cron: '30 1 * * *', timeZone: 'Europe/Berlin', catchUpMs: 60_000 };
  const workflows = [
    workflow('often', '1.0.0', body, {
      schedule: { everyMs: 1000, overlap: 'skip', input: { team: 'sales' } },
    }),
    workflow('daily', '1.0.0', body, { schedule: { ...daily, input: { team: 'night' } } }),
  ];
  await serve(space, { workflows });
  await vi.waitFor(() => expect(teams).toContain('sales'), LONG);
});

test('a plan limits the runs of a team', async () => {
  const space = await testNamespace();
  const body = async (_: Context, input: { team: string; slots: number }) => {
    await go();
    return input.team;
  };
  const runLimit = { running: 9, key: '.team', eachRunningFrom: '.slots' };
  const convert = workflow('convert', '1.0.0', body, { runLimit });
  await serve(space, { workflows: [convert] });

  const first = await space.client.start(convert, { input: { team: 'a', slots: 1 } });
  const second = await space.client.start(convert, { input: { team: 'a', slots: 1 } });
  expect((await second.why()).waits).toMatchObject([
    { reason: 'run-limit', values: { holders: [first.id] } },
  ]);
});

test('a handle spares the other starts of its ID', async () => {
  const space = await testNamespace();
  const job = workflow('job', '1.0.0', (ctx) => ctx.sleep(3_600_000));
  await space.client.deploy(job.definition(space.namespace));
  const start = () => space.client.start(job, { id: 'team', onConflict: 'queue' });
  const [first, second, third] = [await start(), await start(), await start()];

  expect(await third.cancel()).toMatchObject({ run: third.run });
  expect([await third.show(), await third.why()]).toMatchObject([
    { status: 'cancelled' },
    { status: 'cancelled' },
  ]);
  expect((await third.history()).at(-1)?.event).toBe('workflow-cancelled');
  await third.delete();

  await first.terminate();
  await expect(first.cancel()).rejects.toMatchObject({ reason: 'run-finished' });
  await expect(first.signal('note')).rejects.toMatchObject({ reason: 'run-finished' });
  expect(await second.signal('note')).toMatchObject({ run: second.run });
});

test('a worker warns about a handler that it was not given', async () => {
  const space = await testNamespace();
  const logger = { warn: vi.fn() };
  const flow = workflow('flow', '1.0.0', () => double(1));
  await serve(space, { workflows: [flow], logger });
  await space.client.start(flow, {});
  await vi.waitFor(() => expect(logger.warn.mock.calls.join()).toContain('the step double'), LONG);
});
