// Workflow functions. tests/sdk/test_code.py covers what Python and TypeScript share.
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { format } from 'node:util';

import { expect, onTestFinished, test, vi } from 'vitest';

import { type Entry, Execution } from '../dist/frozen/execution.js';
import { Host } from '../dist/frozen/host.js';
import { copied } from '../dist/functions/values.js';
import { Client, type Context, signal, step, StepError, Worker, workflow } from '../dist/index.js';
import { parse, stringify } from '../dist/json.js';
import { makeStep, replay, run, startDevCluster } from '../dist/testing.js';
import { isCompatible } from '../dist/values.js';

vi.setConfig({ testTimeout: 120_000 });

type Body = (ctx: Context, input: never) => PromiseLike<unknown>;

const [a, b, go] = [step('a'), step('b', { compensate: 'undo' }), signal('go')];
const mocks = { a: (value: unknown) => value, b: (value: unknown) => value };
const declared = (body: Body) => workflow('flow', '1.0.0', { uses: [a, b, go] }, body);
const lines = readFileSync(new URL(import.meta.url), 'utf8').split('\n');

const defects: Body[] = [
  async () => [a(1), await b(2)], // a is not awaited
  async () => void (async () => await a(1))(), // a is not awaited
  () => Promise.all([a(1), b(2)]), // use ctx.all
  async () => [await a(1), await new Promise(() => 0)], // other than an operation
  (ctx) => ctx.all(...Array(2).fill(a(1))), // a is awaited twice
  () => step('a', { retries: 1 })(1), // not in the workflow's uses
  (ctx) => ctx.all(a(1), go()), // cannot contain signal
  (ctx) => ctx.all([a(1)] as never), // takes single operations
  (ctx) => ctx.sleep('1d' as never), // no number of milliseconds
  () => a(randomUUID()), // operation 1 is now a(
  () => a(new Set()), // JSON cannot represent
  () => go(), // never finishes
];

test.each(defects)('defect %# is reported at the line whose comment quotes it', async (body) => {
  const { name, message } = await run(declared(body), null, mocks).catch((error) => error);
  const line = lines[Number(/^code\.test\.ts:(\d+): /.exec(message)?.[1]) - 1];
  expect(name).toBe('WorkflowCodeError');
  expect(message).toContain(line?.split('// ')[1] ?? 'a line with a comment');
});

test('every error of all must be caught, also under fake timers', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const flow = declared(async (ctx, statuses: number[]) => {
    try {
      await ctx.all(b(0), ctx.sleep(60_000), ...statuses.map(a));
    } catch (error) {
      if (error.status === 400) throw error;
      await ctx.compensate();
      return error.status;
    }
  });
  const failing = {
    ...mocks,
    a: (status: number) => Promise.reject(new StepError('', { status })),
  };
  const { output, elapsedMs, calls } = await run(flow, [402, 409], failing);
  expect([output, elapsedMs, calls[3]]).toEqual([402, 60_000, ['undo', { input: 0, output: 0 }]]);
  await expect(run(flow, [402, 400], failing)).rejects.toThrow('a failed');
});

test('an unhandled rejection outside a running function still ends the process', () => {
  const script = `
    import { workflow } from '../dist/index.js';
    import { run } from '../dist/testing.js';
    run(workflow('flow', '1.0.0', {}, async () => 1), null);
    Promise.reject(new Error('outside'));`;
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], {
    cwd: new URL('.', import.meta.url),
  });
  expect([status, String(stderr)]).toEqual([1, expect.stringContaining('Error: outside')]);
});

test('a copy equals the value that a replay reads', () => {
  const objects = [{ a: undefined }, { [Symbol()]: 1 }, parse('{"__proto__": {}}'), new Date(0)];
  for (const value of [-0, 0.5, 1e18, 5n, '😀', Array(1), Buffer.from('a'), ...objects]) {
    expect(copied({ in: [value] })).toStrictEqual(parse(stringify({ in: [value] })));
  }
  for (const value of [NaN, '\ud800', new Map()]) expect(() => copied([value])).toThrow('JSON');
});

const adding = declared(async (_, total: number) => {
  for (;;) total += (await a(total)) as number;
});

/** Delivers the code steps of one run to hosts, and serves its history in pages of two. */
class Cluster {
  entries: Entry[] = [];
  read = 0;
  hosts: Host[];

  constructor(cacheSizes: number[]) {
    this.hosts = cacheSizes.map((size) => new Host([adding], size, () => this as never, console));
  }

  request(_method: string, _path: string, { query: { after = 0, before = this.entries.length } }) {
    const start = Math.max(after, before - 2);
    this.read += before - start;
    const event = { event: 'step-completed', task: '/pawl-code' };
    const events = this.entries.slice(start, before).map((value) => ({ ...event, value }));
    return { events, next: before, previous: start > after ? start : null };
  }

  async deliver(host: number, value: number, isLost = false) {
    const input = { context: { ...this.entries.at(-1), completed: 'a' }, value, time: 1 };
    const [[, serve]] = this.hosts[host].handlers();
    const entry = (await serve(makeStep(input, { run: 'run', fence: randomUUID() }))) as Entry;
    if (!isLost) this.entries.push(entry);
    return entry.arguments;
  }
}

test.each([
  [[1], 0],
  [[1, 1, 1], 84],
  [[0], 435],
])('workers with caches of %j read only the history that they missed', async (sizes, read) => {
  const cluster = new Cluster(sizes);
  for (let i = 0; i < 30; i++) expect(await cluster.deliver(i % sizes.length, 1)).toBe(i + 1);
  expect(cluster.read).toBe(read);
});

test.each([0, 1, 2])('a state that was not accepted is discarded (%i)', async (others) => {
  const cluster = new Cluster([1, 1]);
  await cluster.deliver(0, 1);
  await cluster.deliver(0, 100, true);
  for (let i = 0; i < others; i++) await cluster.deliver(1, 1);
  expect(await cluster.deliver(0, 1)).toBe(others + 2);
});

test('a worker checks the deployed version, and a history is replayed', async () => {
  const cluster = await startDevCluster();
  onTestFinished(cluster.stop);
  const client = new Client(cluster);
  const double = step<number, number>('double', {}, ({ input }) => 2 * input);
  const flow = workflow('flow', '1.0.0', { uses: [double] }, (_, n: number) => double(n));
  await client.deploy(flow.definition());
  const worker = new Worker({ ...cluster, workflows: [flow] });
  const seen = new Set();
  worker.use(({ type }, next) => seen.add(type) && next());
  await Promise.all([worker.run(), worker.stop()]);
  const running = worker.run();
  const handle = await client.start(flow, { input: 2 });
  expect(await handle.result()).toBe(4);
  expect([...seen]).toEqual(['double']);
  await Promise.all([running, worker.stop()]);

  const history = await handle.history();
  await replay(flow, history);
  await expect(replay(adding, history)).rejects.toThrow('now a(2), but the history has double(2)');
  await expect(replay(flow, [])).rejects.toThrow('no code step');
  await expect(new Worker({ ...cluster, workflows: [adding] }).run()).rejects.toThrow('other uses');
});

function warnings(): () => string {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  return () => warn.mock.calls.map((call) => format(...call)).join('\n');
}

test.each([
  [{ id: 1, expires: new Date(0) }, 'value.expires is a Date, but arrives as a string'],
  [[1, undefined, 2], 'value[1] is undefined, but arrives as null'],
  [{ sums: [5n] }, 'value.sums[0] is a bigint, but arrives as a number'],
  [2 ** 60, 'value is a number beyond 2^53'],
  [Buffer.from('a'), 'value is binary data'],
  [new URL('http://localhost'), 'value is an object with toJSON'],
  [new (class Money {})(), 'value is an instance of Money'],
])('value %# is reported once wherever it changes', async (value, message) => {
  const logged = warnings();
  const flow = declared(async () => (await a(value), await a(value), value));
  await run(flow, value as never, { a: () => value });
  const subjects = ['input of flow', 'input of a', 'result of a', 'output of flow'];
  expect(logged().split('\n')).toEqual(
    subjects.map((subject) => expect.stringContaining(`the ${subject}: ${message}`)),
  );
});

test('JSON data and void are not reported, but a result that can be undefined is', async () => {
  const logged = warnings();
  const flow = declared(async () => void [await a({ id: 2n ** 60n, note: undefined }), await a(1)]);
  await run(flow, null, { a: () => undefined });
  expect(logged()).toBe('');
  await run(flow, null, { a: (input: unknown) => (input === 1 ? undefined : 'found') });
  expect(logged()).toContain('the result of a: value is sometimes undefined');
});

test.each([
  [{ id: 1, note: null }, { id: 1 }, true],
  [[{ id: 1 }], [{ note: null, id: 1 }], true],
  [{ id: 1, note: 0 }, { id: 1 }, false],
  [{ id: 1 }, { id: 1, note: '' }, false],
  [{ id: 1 }, { id: '1' }, false],
  [[1, null], [1], false],
  [{}, [], false],
  [{}, null, false],
])('the arguments %j repeat %j: %j', (now, recorded, expected) => {
  expect(isCompatible(now, recorded)).toBe(expected);
});

test('a failure that 0.6.0 has recorded is replayed', async () => {
  const flow = declared(() => Promise.reject(new StepError('gave up', { status: 409, data: 1 })));
  const entry = await new Execution(flow, '1.0.0').advance({ time: 0 }, '1');
  expect(Object.keys(entry.arguments as object)).toEqual(['type', 'status', 'detail']);
  await new Execution(flow, '1.0.0').replay([entry]);
});

const timeOut = () => Promise.reject(new StepError('', { type: 'timeout' }));

test('the stack of a caught error can be passed to a step', async () => {
  const flow = declared(() => b(1).then(undefined, (error) => a(error.stack)));
  expect((await run(flow, null, { ...mocks, b: timeOut })).output).toContain('b failed');
});

test.each<[string, Body, object]>([
  ['b may have taken effect', (ctx) => b(1).then(undefined, ctx.compensate), { b: timeOut }],
  ['a cluster starts the loser b', (ctx) => ctx.race(a(1), b(2)), {}],
  ['exceed the 1 MiB', (ctx) => ctx.all(a(1), a(2)), { a: () => 'x'.repeat(600_000) }],
  ['throw a StepError', () => a(1), { a: () => JSON.parse('') }],
])('a test warns where a cluster behaves differently: %s', async (message, body, others) => {
  const logged = warnings();
  await run(declared(body), null, { ...mocks, ...others }).catch(() => undefined);
  expect(logged()).toContain(message);
});

test('a worker warns of a changed result and of a large all', async () => {
  const logged = warnings();
  const echo = step('echo', {}, ({ input }) => input);
  const flow = workflow('flow', '1.0.0', { uses: [echo] }, (ctx) =>
    ctx.all(...Array.from({ length: 100 }, (_, i) => echo(i))).then(undefined, () => 'caught'),
  );
  const [serve, handle] = new Host([flow], 1, () => null as never, console)
    .handlers()
    .map((registration) => (input: unknown) => registration[1](makeStep(input, { run: 'run' })));
  const entry = (await serve({ context: {}, value: null, time: 1 })) as Entry;
  await handle('x'.repeat(10_000));
  expect(logged()).toBe('');

  await handle('x'.repeat(11_000));
  await handle(new Date(0));
  await serve({ context: { ...entry, completed: 'echo', error: { status: 404 } }, time: 1 });
  expect(logged()).toMatch(/exceed the 1 MiB.*\n.*is a Date.*\n.*each failed part replays/);
});

test('an application is rolled back', async () => {
  const logged = warnings();
  const cluster = await startDevCluster();
  onTestFinished(cluster.stop);
  const client = new Client(cluster);
  const thank = step('thank', {}, () => null);
  const old = workflow('contract', '1.0.0', { uses: [go] }, (ctx) => go().then(() => ctx.version));
  const options = { uses: [go, thank], also: ['1.0.0'] };
  const newer = workflow('contract', '1.1.0', options, async (ctx) => {
    await go();
    await ctx.all(ctx.sleep(0), thank(1));
  });

  await client.deploy(old.definition());
  const early = { idempotencyKey: 'early' };
  const open = await client.start(newer, early);
  let worker = new Worker({ ...cluster, workflows: [newer] });
  let running = worker.run();
  await open.signal('go');
  await expect(open.result()).rejects.toThrow('thank is not in the uses of version 1.0.0');
  expect((await client.start(newer, early)).run).toBe(open.run);
  expect(logged()).toContain('also serves 1.0.0, whose runs cannot await thank');
  expect(logged()).not.toContain('does not serve');
  await Promise.all([running, worker.stop()]);

  worker = new Worker({ ...cluster, workflows: [old] });
  running = worker.run();
  await open.retry();
  const started = await client.start(old, {});
  await started.signal('go');
  expect([await open.result(), await started.result()]).toEqual(['1.0.0', '1.0.0']);
  expect(logged()).toContain('run `pawl def withdraw contract@1.1.0`');
  await Promise.all([running, worker.stop()]);
});

test('a wrong declaration is rejected', () => {
  expect(() => step('sleep')).toThrow('cannot be named');
  expect(() => step('a', (() => 1) as never)).toThrow('options before the handler');
  expect(() => workflow('w', '1.0.0', { uses: [a, signal('a')] }, a)).toThrow('two items');
  expect(() => a(1)).toThrow('only by a workflow function');
});
