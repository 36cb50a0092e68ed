// What a program does for each of its customers, and a release, on a cluster.
import { expect, onTestFinished, test, vi } from 'vitest';

import { update, Worker, type WorkerOptions, workflow } from '../dist/index.js';
import { type TestNamespace, testNamespace } from '../dist/testing.js';

const LONG = { timeout: 100_000, interval: 20 };
const add = update<number, number>('add');

async function serve(space: TestNamespace, options: WorkerOptions) {
  const worker = new Worker({ ...space, ...options });
  onTestFinished(() => worker.stop());
  await Promise.race([worker.run(), vi.waitUntil(() => worker.state === 'serving', LONG)]);
  return worker;
}

test('a program creates, speeds up and pauses a schedule', async () => {
  const space = await testNamespace();
  const { client } = space;
  const sent = new Set<string>();
  const remind = workflow('remind', '1.0.0', async (ctx, name: string) => {
    await ctx.step('send', () => void sent.add(name));
    return `reminded ${name}`;
  });
  async function keys() {
    const found = [];
    for await (const { key } of client.schedules(remind, { pageSize: 1 })) found.push(key);
    return found;
  }
  await serve(space, { workflows: [remind] });

  for (const name of ['ada', 'bo']) {
    await client.schedule(remind, name).set({ everyMs: 86_400_000, input: name });
  }
  expect(await keys()).toEqual(['ada', 'bo']);

  const schedule = client.schedule(remind, 'bo');
  await schedule.set({ everyMs: 1000, input: 'bo' });
  await vi.waitFor(() => expect([...sent]).toEqual(['bo']), LONG);

  const { started, missed } = await schedule.pause();
  await vi.waitUntil(async () => (await schedule.show()).missed > missed, LONG);
  expect(await schedule.resume()).toMatchObject({ started, paused: false });

  await schedule.delete();
  expect(await keys()).toEqual(['ada']);
  expect(await (await client.schedule(remind, 'ada').trigger()).result()).toBe('reminded ada');
});

test('a repeated checkout does not reserve again', async () => {
  const space = await testNamespace();
  const checkout = workflow('checkout', '1.0.0', async (ctx) => {
    let reserved = 0;
    ctx.on(add, (count) => (reserved += count));
    await ctx.until(() => reserved > 0);
  });
  await serve(space, { workflows: [checkout] });

  const cart = space.client.workflow('cart');
  const send = () => cart.updateWithStart(add, 2, { definition: checkout, onReuse: 'reject' });
  expect(await send()).toBe(2);
  await cart.result();
  await expect(send()).rejects.toMatchObject({ reason: 'workflow-exists' });
});

test('an entity returns from a version whose worker has gone', async () => {
  const space = await testNamespace();
  const release = (version: string) =>
    workflow('account', version, async (ctx, total: number) => {
      const before = total;
      ctx.on(add, (amount) => (total += amount));
      await ctx.until(() => total !== before);
      return ctx.continueWith(total);
    });
  await serve(space, { workflows: [release('1.0.0')] });
  await (await serve(space, { workflows: [release('1.1.0')] })).stop();

  const entity = await space.client.start(release('1.0.0'), { input: 0 });
  expect(await entity.update(add, 1)).toBe(1);
  await vi.waitUntil(async () => (await entity.show()).version === '1.1.0', LONG);

  await space.client.request('POST', 'definitions/account/versions/1.1.0/withdraw');
  await entity.migrate({ version: '1.0.0' });
  expect([await entity.update(add, 1), await entity.update(add, 1)]).toEqual([2, 3]);
});
