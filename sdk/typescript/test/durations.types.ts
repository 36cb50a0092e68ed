// Compiled by types.test.ts.
import { Client, signal, step, Worker, workflow } from '../dist/index.js';
import { Sandbox, startDevCluster } from '../dist/testing.js';

const hour = Temporal.Duration.from({ hours: 1 });
const approved = signal('approved');

step('charge', { attemptTimeoutMs: hour, retry: { delayMs: 500, totalMs: hour } });
// @ts-expect-error A time is no duration.
step('charge', { timeoutMs: Temporal.Now.instant() });

const order = workflow('order', '1.0.0', async (ctx) => {
  await ctx.sleep(hour);
  // @ts-expect-error The members of a duration are not one.
  await ctx.sleep({ hours: 1 });
  await approved({ timeoutMs: hour });
});

await using cluster = await startDevCluster();
await using worker = new Worker({ ...cluster, drainTimeoutMs: hour });
await using box = new Sandbox({ workflows: [order] });
using client = new Client({ ...cluster, timeoutMs: hour });

await Promise.all([
  worker.run(),
  box.skip(hour),
  client.schedule('order', 'a').set({ everyMs: hour }),
]);
