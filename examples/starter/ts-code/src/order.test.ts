import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Sandbox, testNamespace } from 'pawl-sdk/testing';

import { approved, createWorker, order, payments, steps } from './order.ts';

const cart = { item: 'sofa', amount: 900, address: '1 Main St' };

await test('an approved order ships and is charged once', async () => {
  payments.clear();
  const { client, url, token, namespace } = await testNamespace();
  await using worker = createWorker({ url, token, namespace });
  await client.deploy(order.definition(namespace));
  void worker.run();
  const run = await client.start(order, { input: cart });
  await run.signal(approved);
  assert.deepEqual(await run.result(), { shippedTo: '1 Main St' });
  assert.deepEqual([...payments.values()], [900]);
});

// A sandbox runs the engine of the `pawl` program, and skips the waiting.
await test('an order that is never approved is refunded', async () => {
  await using box = new Sandbox({ workflows: [order], steps });
  const run = await box.start(order, cart);
  assert.deepEqual(await run.result(), { expired: true });
  assert.deepEqual(
    box.calls.map(([name]) => name),
    ['reserve', 'charge', 'refund', 'release'],
  );
});
