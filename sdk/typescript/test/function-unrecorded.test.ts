// A function that awaits unrecorded work gets an incident, and one that awaits a handler none.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as nativeSleep } from 'node:timers/promises';
import { format } from 'node:util';
import { MessageChannel } from 'node:worker_threads';

import { afterAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';

import { type Context, signal, step, Worker, workflow } from '../dist/index.js';
import { Sandbox, testNamespace } from '../dist/testing.js';

const DAY = 86_400_000;
const mail = step('mail', () => null);
const [go, halt] = [signal('go'), signal('halt')];
const ignore = () => undefined;
let warnings: string[];

beforeEach(() => {
  warnings = [];
  const spy = vi
    .spyOn(console, 'warn')
    .mockImplementation((...parts) => void warnings.push(format(...parts)));
  return () => spy.mockRestore();
});

function sandbox(body: (ctx: Context) => Promise<unknown>) {
  const box = new Sandbox({ workflows: [workflow('flow', '1.0.0', body)], steps: [mail] });
  onTestFinished(() => box.close());
  return box;
}

const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
await once(server, 'listening');
const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

// Like the connection of a pool, this channel is open before any function runs.
const { port1, port2 } = new MessageChannel();
const answers: (() => void)[] = [];
port2.on('message', () => answers.shift()?.());

afterAll(() => {
  port1.close();
  server.close();
  server.closeAllConnections();
});

function send(answer: () => void): void {
  answers.push(answer);
  port1.postMessage(null);
}

/** Ends the work that only its test can end. */
const gates: (() => void)[] = [];
const openGates = () => gates.splice(0).forEach((open) => open());

const WORK: Record<string, () => PromiseLike<unknown>> = {
  timeout: () => new Promise((resolve) => setTimeout(resolve, 5)),
  nativeSleep: () => nativeSleep(5),
  request: () => fetch(url),
  file: () => stat('.'),
  pooled: () => new Promise<void>(send),
  lazy: () => ({ then: (...next) => new Promise<void>(send).then(...next) }),
  gated: () => new Promise<void>((resolve) => gates.push(resolve)),
  twice: () => new Promise<void>(send).then(() => nativeSleep(20)),
};

const PLACES: Record<string, (ctx: Context, work: () => Promise<unknown>) => Promise<unknown>> = {
  alone: (_, work) => work(),
  'beside a listener': (ctx, work) => (ctx.on(halt, ignore), work()),
  'beside a timer': (ctx, work) => Promise.race([ctx.sleep(DAY), work()]),
  'in a branch': (ctx, work) => Promise.all([halt(), ctx.scope(work)]),
  'in a handler': (ctx, work) => (ctx.on(go, work), halt()),
  'after a replay': async (ctx, work) => (await mail(), await go(), ctx.on(halt, ignore), work()),
};

function incidentAt(name: string) {
  const lines = readFileSync(new URL(import.meta.url), 'utf8').split('\n');
  const line = lines.findIndex((each) => each.startsWith(`  ${name}: `)) + 1;
  const message = expect.stringContaining(`unrecorded.test.ts:${line}: the function awaits`);
  return { code: 'INCIDENT_OPEN', message };
}

describe.each(Object.keys(PLACES))('%s', (place) => {
  test.each(Object.keys(WORK).filter((name) => name !== 'gated'))(
    '%s opens an incident with its line',
    async (name) => {
      const box = sandbox((ctx) => PLACES[place](ctx, async () => (await WORK[name](), mail())));
      const run = await box.start('flow');
      await run.signal(go);
      await expect(run.result()).rejects.toMatchObject(incidentAt(name));
    },
  );
});

test.each([
  ['an async', async () => await WORK.timeout()],
  ['a plain', () => WORK.timeout() as Promise<unknown>],
])('the first promise of %s function is followed', async (_, body) => {
  const run = await sandbox(body).start('flow');
  await expect(run.result()).rejects.toMatchObject(incidentAt('timeout'));
});

test('unrecorded work that makes a condition true opens an incident', async () => {
  const box = sandbox(async (ctx) => {
    let isLoaded = false;
    void WORK.twice().then(() => (isLoaded = true));
    await ctx.until(() => isLoaded);
  });
  await expect((await box.start('flow')).result()).rejects.toMatchObject(incidentAt('twice'));
});

test('the sandbox reports work that outlasts its patience', async () => {
  const box = sandbox((ctx) => PLACES['beside a timer'](ctx, async () => await WORK.gated()));
  const run = await box.start('flow');
  await box.skip(DAY / 2);
  openGates();
  await expect(run.result()).rejects.toMatchObject(incidentAt('gated'));
}, 30_000);

const CORRECT: Record<string, (ctx: Context) => Promise<unknown>> = {
  'a condition': (ctx) => {
    let hasArrived = false;
    ctx.on(go, () => (hasArrived = true));
    return ctx.until(() => hasArrived);
  },
  'async functions': async () => await Promise.all([(async () => await go())()]),
  'a promise of a handler': (ctx) => new Promise((resolve) => ctx.on(go, resolve)),
  telemetry: () => (void WORK.gated(), go()),
  'unrecorded work that loses': () => Promise.race([mail(), WORK.gated()]).then(() => go()),
};

test.each(Object.keys(CORRECT))('a function with %s completes', async (name) => {
  const run = await sandbox(async (ctx) => (await CORRECT[name](ctx), 'resumed')).start('flow');
  openGates();
  await run.signal(go);
  expect([await run.result(), warnings]).toEqual(['resumed', []]);
});

describe.each([10, 0])('a worker that caches %i runs', (cacheSize) => {
  async function incidentAfter(body: (ctx: Context) => Promise<unknown>, finish: () => void) {
    const space = await testNamespace();
    const flow = workflow('flow', '1.0.0', (ctx) => (ctx.expose(() => 'waiting'), body(ctx)));
    const worker = new Worker({ ...space, drainTimeoutMs: 0, workflows: [flow], cacheSize });
    onTestFinished(() => worker.stop());
    const isServing = () => expect(worker.state).toBe('serving');
    await Promise.race([worker.run(), vi.waitFor(isServing, 100_000)]);

    const run = await space.client.start(flow, {});
    expect(await run.state({ fresh: true })).toBe('waiting'); // Only a wake can bring a turn step.
    finish();
    return run.result().catch((error: unknown) => error);
  }

  test.each(['beside a listener', 'beside a timer'])(
    'reports slow work %s',
    async (place) => {
      const body = (ctx: Context) => PLACES[place](ctx, async () => await WORK.gated());
      expect(await incidentAfter(body, openGates)).toMatchObject(incidentAt('gated'));
    },
    120_000,
  );

  test('reports a promise that was made outside the function', async () => {
    const outside = WORK.gated();
    const body = async (ctx: Context) => (ctx.on(halt, ignore), await outside, mail());
    expect(await incidentAfter(body, openGates)).toMatchObject({ code: 'INCIDENT_OPEN' });
  }, 120_000);
});
