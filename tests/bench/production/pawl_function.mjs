// The job as a workflow function with declared steps, in one namespace and on one gateway.
import process from 'node:process';

import { load, role, settings, steps } from './job.mjs';

const sdk = process.env.BENCH_TYPESCRIPT_SDK;
const { Client, step, Worker, workflow } = await import(`${sdk}/functions.js`);

const connection = { namespace: settings.namespaces[0], url: settings.urls[0] };
const declared = Object.entries(steps).map(([type, each]) =>
  step(type, ({ input }) => each(input)),
);

const fulfil = workflow('fulfil', '1.0.0', async (ctx, order) => {
  let document = order;
  for (const each of declared) document = await each(document);
  return document;
});

if (role === 'worker') {
  const { concurrency } = settings;
  await new Worker({ ...connection, concurrency, workflows: [fulfil], steps: declared }).run();
} else {
  const client = new Client(connection);
  await load((_, input) => client.execute(fulfil, { id: input.orderId, input }));
}
