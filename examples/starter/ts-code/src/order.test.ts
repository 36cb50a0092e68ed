import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Sandbox } from 'pawl-sdk/testing';

import { approved, order, steps } from './order.js';

// A sandbox runs the engine of the `pawl` program, and skips the waiting.
const cart = { item: 'sofa', amount: 900, address: '1 Main St' };

await test('an approved order ships', async (context) => {
  const box = new Sandbox({ workflows: [order], steps, mocks: { charge: () => 'p-1' } });
  context.after(() => box.close());
  const run = await box.start(order, cart);
  await run.signal(approved);
  assert.deepEqual(await run.result(), { shippedTo: '1 Main St' });
});

await test('an order that is never approved is refunded', async (context) => {
  const box = new Sandbox({ workflows: [order], steps });
  context.after(() => box.close());
  const run = await box.start(order, cart);
  assert.deepEqual(await run.result(), { expired: true });
  assert.deepEqual(
    box.calls.map(([name]) => name),
    ['reserve', 'charge', 'refund', 'release'],
  );
});
