// The connections that `once` rejects. tests/sdk/transactions covers real databases.
import { expect, test, vi } from 'vitest';

import { once } from '../dist/index.js';
import { makeStep } from '../dist/testing.js';

test('an open connection or transaction is rejected before any statement', async () => {
  const query = vi.fn();
  const transactions = [{ query }, { execute: query, transaction: query, rollback: query }];

  for (const each of transactions)
    await expect(once(each as never, makeStep(1), () => 1)).rejects.toThrow('pass the pool');
  const sqlite = { inTransaction: true, exec: query, prepare: query };
  expect(() => once(sqlite, makeStep(1), () => 1)).toThrow('call it outside yours');
  expect(query).not.toHaveBeenCalled();
});

test('two steps cannot share the single connection of Drizzle', async () => {
  const transaction = () => new Promise<never>(() => undefined);
  const database = { session: { client: { connect: vi.fn() } }, execute: vi.fn(), transaction };
  void once(database, makeStep(1), () => 1);

  await expect(once(database, makeStep(2), () => 2)).rejects.toThrow('give Drizzle a pool');
});

test('work in SQLite cannot be async', () => {
  const database = { inTransaction: false, exec: vi.fn(), prepare: vi.fn() };
  expect(() => once(database, makeStep(1), async () => 1)).toThrow('remove async');
  expect(database.exec).not.toHaveBeenCalled();
});
