import assert from 'node:assert/strict';
import { test } from 'node:test';

import { run } from 'pawl-sdk/testing';

import { order } from './order.js';

// These run in memory, without waiting.
const cart = { item: 'sofa', amount: 900, address: '1 Main St' };
const mocks = { reserve: () => null, charge: () => 'p-1', ship: () => ({ shippedTo: 'home' }) };

await test('an approved order ships', async () => {
  const { output } = await run(order, cart, { ...mocks, approved: () => ({}) });
  assert.deepEqual(output, { shippedTo: 'home' });
});

await test('an order that is never approved is refunded', async () => {
  const { output, calls } = await run(order, cart, mocks);
  assert.deepEqual(output, { expired: true });
  assert.deepEqual(
    calls.map(([name]) => name),
    ['reserve', 'charge', 'refund', 'release'],
  );
});
