// A replay names a field that a release has probably renamed.
import { readFileSync } from 'node:fs';

import { expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';

import { signal, update, Worker, workflow } from '../dist/index.js';
import { renames } from '../dist/functions/renames.js';
import { replayOpenRuns, testNamespace } from '../dist/testing.js';

const CASES = new URL('../../../tests/sdk/functions/renames.json', import.meta.url);
const Item = z.object({ sku: z.string(), count: z.number(), gift: z.boolean() }).partial();
const SCHEMAS = {
  Item,
  Sparse: z.object({ id: z.string(), note: z.string().optional() }),
  Order: z.object({
    main: Item.nullish(),
    items: z.array(Item),
    byName: z.record(z.string(), Item),
    extra: z.unknown(),
  }),
};

function named(...given: Parameters<typeof renames>): string | null {
  const found = renames(...given)
    .filter(({ gained }) => gained.length > 0)
    .map(({ prefix, lost, gained }) =>
      [lost, gained].map((names) => names.map((name) => prefix + name).join(', ')).join(' > '),
    );
  return found.join('; ') || null;
}

test('the shared cases', () => {
  for (const each of JSON.parse(readFileSync(CASES, 'utf8'))) {
    for (const direction of ['passed', 'received'] as const) {
      const found = named(each.value, each.recorded, SCHEMAS[each.type as 'Item'], direction);
      expect(found, `${each.name}, ${direction}`).toBe(each[direction]);
    }
  }
});

test('a value that the function only passes on still has its old member', () => {
  const old = { count_total: 2 };
  expect(named(old, old, Item, 'passed')).toBe('count_total > count');
  expect(named({ size: 4, gift: false }, { size: 4 }, Item, 'passed')).toBeNull();
});

const ask = update('ask');
const OLD = { amount: 4900 };

function release(name: string, place: string) {
  const schemaAt = (each: string) =>
    z.object({ [each === place ? name : 'amount']: z.number().default(0) });
  const paid = signal('paid', { schema: schemaAt('the message paid') });
  const fields = schemaAt('the arguments of reserve');

  return workflow('order', '1.0.0', async (ctx) => {
    await paid();
    await ctx.step('reserve', () => null, { input: fields.parse(OLD), fields });
    ctx.on(ask, () => null);
    await signal('end')();
  });
}

type Space = Awaited<ReturnType<typeof testNamespace>>;
type Release = ReturnType<typeof release>;

async function serve(space: Space, flow: Release) {
  const worker = new Worker({ ...space, workflows: [flow], cacheSize: 0, logger: console });
  onTestFinished(() => worker.stop());
  const serving = vi.waitFor(() => expect(worker.state).toBe('serving'), { timeout: 100_000 });
  await Promise.race([worker.run(), serving]);
  return worker;
}

const PLACES = [
  ['the message paid', 'amountCents'],
  ['the message paid', 'cents'],
  ['the arguments of reserve', 'cents'],
];

/** Returns a run that has passed every place, and has no worker. */
async function begin(space: Space, flow: Release) {
  const worker = await serve(space, flow);
  const run = await space.client.start(flow, { input: OLD });
  await run.signal('paid', OLD);
  await run.update(ask);
  await worker.stop();
  return run;
}

test.each(PLACES)('a rename pauses at %s until an operator accepts', async (place, name) => {
  const space = await testNamespace();
  const run = await begin(space, release('amount', place));

  const next = release(name, place);
  const message = `order has probably renamed amount to ${name} in ${place}`;
  await expect(replayOpenRuns(space.client, next)).rejects.toThrow(message);
  await serve(space, next);
  await run.signal('ask');
  await expect(run.result()).rejects.toThrow(message);

  await run.retry({ acceptArguments: true });
  await run.update(ask);
  expect(await replayOpenRuns(space.client, next)).toBe(1);
});

test("a sender's extra member pauses no run of unchanged code", async () => {
  const fields = z.object({ amountCents: z.number().optional() });
  const flow = workflow('order', '1.0.0', async (ctx, input: object) => {
    await signal('paid', { schema: fields })();
    await ctx.step('reserve', () => null, { input, fields });
    ctx.on(ask, () => null);
    await signal('end')();
  });

  const space = await testNamespace();
  await begin(space, flow as Release);
  expect(await replayOpenRuns(space.client, flow)).toBe(1);
});

test('a member that was never read is not lost when a field of its type is added', async () => {
  const space = await testNamespace();
  await begin(space, release('total', 'the message paid'));
  expect(await replayOpenRuns(space.client, release('cents', 'the message paid'))).toBe(1);
});
