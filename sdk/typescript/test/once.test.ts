// The connections that `once` rejects. tests/sdk/transactions covers real databases.
import { expect, test, vi } from 'vitest';

import { once } from '../dist/index.js';
import { makeStep } from '../dist/testing.js';

test('a pool or a shared client is rejected before any statement', async () => {
  const query = vi.fn(() => new Promise<never>(() => undefined));
  const [client, pool] = [{ query }, { query, idleCount: 0 }];
  void once(client, makeStep(1), () => 1);

  await expect(once(client, makeStep(2), () => 2)).rejects.toThrow('give each step its own');
  await expect(once(pool, makeStep(3), () => 3)).rejects.toThrow('take a client from the pool');
  expect(query).toHaveBeenCalledOnce();
});

test('work in SQLite cannot be async', () => {
  const database = { inTransaction: true, exec: vi.fn(), prepare: vi.fn() };
  expect(() => once(database, makeStep(1), async () => 1)).toThrow('remove async');
  expect(database.exec).not.toHaveBeenCalled();
});
