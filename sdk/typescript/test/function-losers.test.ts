// A return names the work that a function has cancelled or left running.
import { expect, onTestFinished, test, vi } from 'vitest';

import { child, type Context, signal, step, workflow } from '../dist/index.js';
import { Simulator } from '../dist/functions/simulator.js';
import { Sandbox } from '../dist/testing.js';

type Use = (promises: Promise<unknown>[]) => unknown;

const hold = step<number, unknown>('hold', { compensate: step('undo', () => undefined) });
const go = signal('go');
const shared = (): void => undefined;
const uses = {
  race: (promises) => Promise.race(promises),
  all: (promises) => Promise.all(promises),
  allSettled: (promises) => Promise.allSettled(promises),
  callbacks: (promises) => promises.map((each) => each.then(shared)),
  ignore: () => undefined,
  await: async (promises) => {
    for (const each of promises) await each;
  },
} satisfies Record<string, Use>;

/** Returns the IDs of the operations that the finished run lists. */
async function listed(body: (ctx: Context) => Promise<unknown>): Promise<number[]> {
  const send = vi.spyOn(Simulator.prototype, 'send');
  const flow = workflow('flow', '1.0.0', body);
  const box: Sandbox = new Sandbox({
    workflows: [flow],
    mocks: { hold: (durationMs: number) => box.sleep(durationMs) },
  });
  onTestFinished(() => box.close());

  const run = await box.start(flow, null);
  await run.signal(go);
  await run.result();
  const simulator = send.mock.contexts[0] as Simulator;
  send.mockRestore();

  const shown = await simulator.send(JSON.stringify({ request: 'show', workflowId: run.id }));
  const { unknownSteps = [] } = shown as { unknownSteps?: { items: number[] }[] };
  return unknownSteps.flatMap(({ items }) => items);
}

test.each([
  ['race', 'ignore', []],
  ['race', 'await', []],
  ['race', 'all', []],
  ['all', 'ignore', []],
  ['allSettled', 'ignore', []],
  ['callbacks', 'ignore', []],
  ['ignore', 'ignore', []],
  ['ignore', 'await', []],
] as const)('%s and then %s lists %j', async (before, after, expected) => {
  const ids = await listed(async (ctx) => {
    const promises = [hold(2000), hold(1000), ctx.scope(async () => await hold(3000))];
    await uses[before](promises);
    await ctx.sleep(60_000);
    await uses[after](promises);
  });
  expect(ids).toEqual(expected);
});

test('the loser of a race stops the run if it still runs at the return', async () => {
  const race = () => Promise.race([hold(2000), hold(1000)]);
  await expect(listed(race)).rejects.toThrow('without the outcome of work');
});

/** Starts a second step after `firstMs`, which takes `secondMs`. */
async function holdTwice(firstMs: number, secondMs: number): Promise<unknown> {
  await hold(firstMs);
  return hold(secondMs);
}

test.each([
  { before: 'race', catches: false, after: 'ignore', ids: [2, 3] },
  { before: 'race', catches: false, after: 'allSettled', ids: [2, 3] },
  { before: 'race', catches: true, after: 'allSettled', ids: [] },
  { before: 'race', catches: true, after: 'ignore', ids: [] },
  { before: 'ignore', catches: false, after: 'allSettled', ids: [2, 4] },
] as const)('a cancelled scope: %j', async ({ before, catches, after, ids }) => {
  const found = await listed(async (ctx) => {
    async function slow() {
      await hold(100);
      await ctx.scope(() => hold(100));
      await ctx.sleep(60_000);
    }

    const scopes = [
      ctx.scope(() => hold(1000)),
      ctx.scope(() => (catches ? slow().catch(shared) : slow())),
    ];
    await uses[before](scopes);
    await ctx.sleep(2000);
    for (const scope of scopes) scope.cancel();
    await uses[after](scopes);
  });
  expect(found).toEqual(ids);
});

const expire = (ctx: Context) => ctx.sleep(1500).then(() => Promise.reject(new Error('expired')));

test.each<[string, number[], (ctx: Context) => unknown]>([
  [
    'a scope that is left running',
    [1],
    (ctx) =>
      Promise.race([ctx.scope(() => hold(100).then(() => ctx.until(() => false))), ctx.sleep(500)]),
  ],
  [
    'a pool that counts its results',
    [],
    () =>
      new Promise<void>((resolve) => {
        let left = 3;
        for (const ms of [300, 100, 200]) void holdTwice(ms, ms).then(() => --left || resolve());
      }),
  ],
  [
    'a cancelled consumer of an empty queue',
    [],
    async (ctx) => {
      const consumer = ctx.scope(() => hold(100).then(() => new Promise(shared)));
      await ctx.sleep(500);
      consumer.cancel();
    },
  ],
  ['Promise.all with values', [], () => Promise.all([hold(100), null, hold(300), 1, hold(200)])],
  [
    'a branch whose error is caught',
    [],
    (ctx) =>
      holdTwice(100, 100)
        .then(() => expire(ctx))
        .finally(shared)
        .catch(shared),
  ],
  [
    'a scope that times out',
    [],
    (ctx) => ctx.scope(() => hold(100).then(() => expire(ctx)), { timeoutMs: 500 }).catch(shared),
  ],
  [
    'a scope that is cancelled after it has failed',
    [],
    (ctx) => {
      const scope = ctx.scope(() => hold(100).then(() => expire(ctx)));
      return scope.catch(() => scope.cancel());
    },
  ],
  ['a handler', [], (ctx) => void ctx.on(go, () => holdTwice(100, 100))],
  [
    'a branch that fulfils a condition',
    [],
    (ctx) => {
      let isDone = false;
      void holdTwice(100, 100).then(() => (isDone = true));
      return ctx.until(() => isDone);
    },
  ],
  [
    'an async generator',
    [],
    async () => {
      async function* results() {
        for (const durationMs of [300, 100, 200]) yield hold(durationMs);
      }
      for await (const result of results()) expect(result).toBeNull();
    },
  ],
])('%s lists %j', async (_, expected, body) => {
  const ids = await listed(async (ctx) => {
    await body(ctx);
    await ctx.sleep(60_000);
  });
  expect(ids.sort()).toEqual(expected);
});

test.each([
  { pauseMs: 60_000, after: 'ignore', ids: [1, 3] },
  { pauseMs: 0, after: 'ignore', ids: [1, 3] },
  { pauseMs: 60_000, after: 'all', ids: [] },
] as const)('a commit does not hide a loser: %j', async ({ pauseMs, after, ids }) => {
  const found = await listed(async (ctx) => {
    const promises = [2000, 1000, 3000].map((durationMs) =>
      ctx.scope(async () => {
        await hold(durationMs);
        if (durationMs > 1000) await ctx.sleep(3_600_000);
      }),
    );
    await promises[1];
    await ctx.sleep(pauseMs);
    ctx.commit();
    await ctx.sleep(60_000);
    await uses[after](promises);
  });

  expect(found).toEqual(ids);
});

test('a scope that commits its own work is no loser', async () => {
  const found = await listed(async (ctx) => {
    const billing = ctx.scope(async () => {
      await hold(1000);
      ctx.commit();
      await ctx.sleep(3_600_000);
    });
    await ctx.sleep(60_000);
    billing.cancel();
  });
  expect(found).toEqual([]);
});

test.each([
  ['a branch without a scope', true, 1],
  ['an alternative', false, 0],
])('after a compensation, the work of %s is listed: %s', async (_, isLate, count) => {
  const found = await listed(async (ctx) => {
    const branch = ctx.sleep(1000).then(async () => {
      await ctx.sleep(1000);
      if (isLate) await hold(1);
    });
    await ctx.compensate();
    await ctx.sleep(60_000);
    await hold(2);
    await branch;
  });
  expect(found).toHaveLength(count);
});

test('code that compensates and then awaits an older promise lists nothing', async () => {
  const found = await listed(async (ctx) => {
    const older = ctx.sleep(1000);
    await ctx.compensate();
    await older;
    await hold(1);
  });
  expect(found).toEqual([]);
});

test.each([
  ['completed', []],
  ['cancelled', [1000]],
])('a cancelled child reverses only its own work, in a run that is %s', async (status, later) => {
  const freed: number[] = [];
  const free = step<{ input: number }>('free', ({ input }) => void freed.push(input.input));
  const book = step<number>('book', () => undefined, { compensate: free });
  const offer = workflow('offer', '1.0.0', async (ctx, durationMs: number) => {
    await book(durationMs);
    await ctx.sleep(durationMs);
  });
  const flow = workflow('flow', '1.0.0', async (ctx) => {
    const scopes = [20_000, 1000, 30_000].map((each) => ctx.scope(() => child(offer)(each)));
    await Promise.race(scopes);
    for (const scope of scopes) scope.cancel();
    await ctx.sleep(60_000);
  });

  const send = vi.spyOn(Simulator.prototype, 'send');
  onTestFinished(() => send.mockRestore());
  const box = new Sandbox({ workflows: [flow, offer], steps: [book] });
  onTestFinished(() => box.close());

  const run = await box.start(flow, null);
  await box.skip(10_000);
  expect(freed.splice(0).sort()).toEqual([20_000, 30_000]);

  if (status === 'cancelled') await run.cancel();
  await box.skip(120_000);
  expect(freed).toEqual(later);

  const simulator = send.mock.contexts[0] as Simulator;
  const shown = await simulator.send(JSON.stringify({ request: 'show', workflowId: run.id }));
  expect(shown).toMatchObject({ status });
  expect(shown).not.toHaveProperty('unknownSteps.0');
});
