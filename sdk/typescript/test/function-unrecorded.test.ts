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

import { type Context, signal, step, workflow } from '../dist/functions.js';
import { Unrecorded } from '../dist/functions/unrecorded.js';
import { Sandbox } from '../dist/testing.js';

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
  server.close().closeAllConnections();
});

function send(answer: () => void): void {
  answers.push(answer);
  port1.postMessage(null);
}

const WORK: Record<string, () => PromiseLike<unknown>> = {
  timeout: () => new Promise((resolve) => setTimeout(resolve, 5)),
  nativeSleep: () => nativeSleep(5),
  request: () => fetch(url),
  file: () => stat('.'),
  pooled: () => new Promise<void>(send),
  lazy: () => ({ then: (...next) => new Promise<void>(send).then(...next) }),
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
  test.each(Object.keys(WORK))('%s opens an incident with its line', async (name) => {
    const box = sandbox((ctx) => PLACES[place](ctx, async () => (await WORK[name](), mail())));
    const run = await box.start('flow');
    await run.signal(go);
    await expect(run.result()).rejects.toMatchObject(incidentAt(name));
  });
});

test('unrecorded work that makes a condition true opens an incident', async () => {
  const box = sandbox(async (ctx) => {
    let isLoaded = false;
    void WORK.pooled().then(() => (isLoaded = true));
    await ctx.until(() => isLoaded);
  });
  await expect((await box.start('flow')).result()).rejects.toMatchObject(incidentAt('pooled'));
});

test('a timer that outlasts the usual wait opens an incident too', async () => {
  const box = sandbox(async (ctx) => (ctx.on(halt, ignore), await nativeSleep(1500)));
  await expect((await box.start('flow')).result()).rejects.toMatchObject({ code: 'INCIDENT_OPEN' });
}, 30_000);

const CORRECT: [string, number, (ctx: Context) => Promise<unknown>][] = [
  [
    'a condition',
    0,
    (ctx) => {
      let hasArrived = false;
      ctx.on(go, () => (hasArrived = true));
      return ctx.until(() => hasArrived);
    },
  ],
  ['async functions', 0, async () => await Promise.all([(async () => await go())()])],
  ['a promise of a handler', 1, (ctx) => new Promise((resolve) => ctx.on(go, resolve))],
  ['telemetry', 1, () => (void nativeSleep(20), go())],
  ['a native timeout that loses', 0, () => Promise.race([mail(), nativeSleep(500)])],
];

test.each(CORRECT)(
  'a function with %s completes, and delays %i turns',
  async (_, holds, wait) => {
    const hold = vi.spyOn(Unrecorded.prototype, 'hold');
    onTestFinished(() => hold.mockRestore());
    const box = sandbox(async (ctx) => (await wait(ctx), 'resumed'));

    for (const run of [await box.start('flow'), await box.start('flow')]) {
      await run.signal(go).catch(ignore); // The last function has finished.
      expect(await run.result()).toBe('resumed');
    }
    expect([hold.mock.calls.length, warnings]).toEqual([holds, []]);
  },
  30_000,
);

test('work that ends later is logged, and caught in the next run', async () => {
  let finish: () => void = ignore;
  let start = (resolve: () => void) => void (finish = resolve);
  const box = sandbox(async (ctx) => {
    ctx.on(halt, ignore);
    await new Promise<void>((resolve) => start(resolve));
    await mail();
  });

  await box.start('flow');
  finish();
  await vi.waitFor(() => expect(warnings.join()).toMatch(/test.ts:\d+: the function awaits/));

  start = send;
  await expect((await box.start('flow')).result()).rejects.toMatchObject({ code: 'INCIDENT_OPEN' });
}, 30_000);
