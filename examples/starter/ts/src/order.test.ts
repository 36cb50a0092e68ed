import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';

import { makeStep, testNamespace } from 'pawl-sdk/testing';

import { createWorker, payments, ship } from './order.ts';

await test('shipping needs an address', () => {
  assert.throws(() => ship(makeStep({ address: null })), /no address/);
});

await test('an order ships and is charged once', async () => {
  payments.clear();
  const { client, deploy, ...connection } = await testNamespace();
  await deploy(await readFile('workflows/order.yaml', 'utf8'));
  await using worker = createWorker(connection);
  void worker.run();
  const input = { item: 'book', amount: 20, address: '1 Main St' };
  assert.deepEqual(await client.execute('order', { input }), { shippedTo: '1 Main St' });
  assert.deepEqual([...payments.values()], [20]);
});
