// Workflow functions. tests/sdk/test_code.py covers what Python and TypeScript share.
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';

import { expect, onTestFinished, test, vi } from 'vitest';

import type { Entry } from '../dist/code/execution.js';
import { Host } from '../dist/code/host.js';
import { copied } from '../dist/code/operations.js';
import { Client, type Context, signal, step, StepError, Worker, workflow } from '../dist/index.js';
import { parse, stringify } from '../dist/json.js';
import { makeStep, replay, run, startDevCluster } from '../dist/testing.js';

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

test('a wrong declaration is rejected', () => {
  expect(() => step('sleep')).toThrow('cannot be named');
  expect(() => step('a', (() => 1) as never)).toThrow('options before the handler');
  expect(() => workflow('w', '1.0.0', { uses: [a, signal('a')] }, a)).toThrow('two items');
  expect(() => a(1)).toThrow('only by a workflow function');
});
