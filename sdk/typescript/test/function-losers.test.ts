// A return names the loser of a race, but no work that the function waits for.
import { expect, onTestFinished, test, vi } from 'vitest';

import { type Context, step, workflow } from '../dist/functions.js';
import { Simulator } from '../dist/functions/simulator.js';
import { Sandbox } from '../dist/testing.js';

type Use = (promises: Promise<unknown>[]) => unknown;

const hold = step<number, unknown>('hold', { compensate: step('undo', () => undefined) });
const shared = (): void => undefined;
const uses = {
  race: (promises) => Promise.race(promises),
  any: (promises) => Promise.any(promises),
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
  await run.result();
  const simulator = send.mock.contexts[0] as Simulator;
  send.mockRestore();

  const shown = await simulator.send(JSON.stringify({ request: 'show', workflowId: run.id }));
  const { unknownSteps = [] } = shown as { unknownSteps?: { items: number[] }[] };
  return unknownSteps.flatMap(({ items }) => items);
}

test.each([
  ['race', 'ignore', [1, 3]],
  ['any', 'ignore', [1, 3]],
  ['race', 'await', []],
  ['race', 'all', []],
  ['all', 'ignore', []],
  ['allSettled', 'ignore', []],
  ['callbacks', 'ignore', []],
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

test('a step that loses against a timer is listed, unless it wins a later race', async () => {
  const ids = await listed(async (ctx) => {
    const [forgotten, repeated] = [hold(2000), hold(3000)];
    await Promise.race([forgotten, repeated, ctx.sleep(1000)]);
    await Promise.race([repeated, ctx.sleep(60_000)]);
  });
  expect(ids).toEqual([1]);
});

test.each([
  ['race', [1, 2]],
  ['any', [2]],
  ['allSettled', []],
] as const)('%s whose first promise fails lists %j', async (use, expected) => {
  const ids = await listed(async (ctx) => {
    const promises = [hold(2000), hold(3000)];
    const failing = ctx.scope(async () => {
      await ctx.sleep(1000);
      throw new Error('declined');
    });
    await uses[use]([failing, ...promises]).catch(() => undefined);
    await ctx.sleep(60_000);
  });
  expect(ids).toEqual(expected);
});
