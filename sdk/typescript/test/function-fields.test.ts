// A type with a schema can gain and lose fields while runs are open.
import { readFileSync } from 'node:fs';

import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';

import { child, signal, step, workflow } from '../dist/index.js';
import { differences, fieldsOfCheck } from '../dist/functions/fields.js';
import { Sandbox } from '../dist/testing.js';

const CASES = new URL('../../../tests/sdk/functions/fields.json', import.meta.url);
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
const members = (shapes: Record<string, string>) =>
  Object.entries(shapes).map(([name, shape]) => [name, 'optional', shape] as const);
const records = {
  Item: members({ sku: 'string', count: 'integer', gift: 'boolean' }),
  Sparse: members({ id: 'string', note: 'string' }),
  Order: members({ main: '?Item', items: '[]Item', byName: '{}Item', extra: 'any' }),
};

test('the shared cases', () => {
  for (const { name, type, value, recorded, differs } of JSON.parse(readFileSync(CASES, 'utf8'))) {
    if (name === 'an empty value is now omitted') continue; // No codec omits a value here.

    for (const fields of [SCHEMAS[type as 'Item'], fieldsOfCheck({ shape: type, records })]) {
      expect(differences(value, recorded, fields)[0]?.path ?? null, name).toBe(differs);
    }
  }
});

test('extras are untyped, and a recursive schema is followed', () => {
  const paths = (...given: Parameters<typeof differences>) =>
    differences(...given).map(({ path }) => path);
  expect(paths({ gift: true, a: 1 }, { b: 1 }, Item.loose())).toEqual(['a', 'b']);
  expect(paths({ constructor: 1 }, {}, Item)).toEqual(['constructor']);

  const Tree: z.ZodType = z.object({ size: z.number(), left: z.lazy(() => Tree).optional() });
  expect(paths({ left: { size: 1, a: 1 } }, { left: { b: 1 } }, Tree)).toEqual(['left.a']);
});

test.each([[['sku']], [{ sku: z.string() }], [z.date()], [{ '~standard': {} }], [null]])(
  'fields that declare nothing are rejected (%#)',
  (fields) => {
    expect(() => step('pack', { fields: fields as object })).toThrow('must be a JSON Schema');
  },
);

test('each kind of operation can change its fields, but not its values', async () => {
  const [go, packed] = [signal('go'), signal('packed', { schema: Item })];
  const inner = workflow('inner', '1.0.0', async () => null);
  let item: object = { sku: 'a', size: 'L' };
  const flow = workflow('flow', '1.0.0', async (ctx) => {
    await step('pack', { fields: Item })(item);
    await step({ type: 'pack', '~check': { shape: 'Item', records } })(item);
    await ctx.step('inline', () => null, { input: item, fields: z.toJSONSchema(Item) });
    await child(inner, { fields: Item })(item);
    await ctx.signal(ctx.workflowId, packed, item);
    await go();
  });
  const box = new Sandbox({ workflows: [flow, inner], mocks: { pack: () => null } });
  onTestFinished(() => box.close());
  const [first, second] = [await box.start(flow), await box.start(flow)];

  item = { sku: 'a', gift: true };
  await first.signal(go);
  expect(await first.result()).toBeNull();

  item = { gift: true };
  await second.signal(go);
  await expect(second.result()).rejects.toThrow(
    'the field sku is now absent, but was "a"; 5 operations differ',
  );
});

test('without a schema, the incident recommends one, and a retry with it succeeds', async () => {
  const go = signal('go');
  let [item, options]: object[] = [{ sku: 'a' }, {}];
  const flow = workflow('flow', '1.0.0', async () => {
    await step('pack', options)(item);
    await go();
  });
  const box = new Sandbox({ workflows: [flow], mocks: { pack: () => null } });
  onTestFinished(() => box.close());
  const [added, changed] = [await box.start(flow), await box.start(flow)];
  const incidentOf = async (run: typeof added) => {
    await run.signal(go);
    return run.result().then(String, String);
  };

  item = { sku: 'b', gift: true };
  expect(await incidentOf(changed)).toMatch(/the field gift(?!.*the option fields)/s);
  item = { sku: 'a', gift: true };
  expect(await incidentOf(added)).toContain('declare its schema with the option fields');

  options = { fields: Item };
  await added.retry();
  expect(await added.result()).toBeNull();
});
