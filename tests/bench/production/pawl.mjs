// The job on pawl. The namespaces are spread over the gateways, as a balancer would spread them.
import process from 'node:process';

import { below, load, role, settings, steps } from './job.mjs';

const { Client, Worker } = await import(`${process.env.BENCH_TYPESCRIPT_SDK}/index.js`);

const connections = settings.namespaces.map((namespace, index) => ({
  namespace,
  url: settings.urls[index % settings.urls.length],
}));

if (role === 'worker') {
  const workers = connections.map((connection) => {
    const worker = new Worker({ ...connection, concurrency: settings.concurrency });
    for (const [type, step] of Object.entries(steps)) worker.step(type, ({ input }) => step(input));
    return worker;
  });
  const { signal } = new globalThis.AbortController(); // instead of signal handlers for each
  await Promise.all(workers.map((worker) => worker.run({ signal })));
} else {
  const clients = new Map(connections.map((each) => [each.namespace, new Client(each)]));
  await load((namespace, input) => {
    const version = settings.versions && `1.${below(settings.versions)}.0`;
    const client = clients.get(namespace);
    return client.execute(settings.definition, { id: input.orderId, input, version });
  });
}
