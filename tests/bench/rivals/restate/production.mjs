// The job of scripts/bench production on Restate. A workflow service stands for each namespace.
// Restate has no attributes to search by. The driver copies job.mjs next to this file.
import { Agent, request } from 'node:http';
import { createServer } from 'node:http2';
import { json } from 'node:stream/consumers';

import { createEndpointHandler, workflow } from '@restatedev/restate-sdk';

import { load, role, settings, steps } from './job.mjs';

async function run(context, order) {
  let document = order;
  for (const [name, step] of Object.entries(steps)) {
    document = await context.run(name, () => step(document));
  }
  return document;
}

if (role === 'worker') {
  const services = settings.namespaces.map((name) => workflow({ name, handlers: { run } }));
  createServer(createEndpointHandler({ services })).listen(settings.handlerPort, '127.0.0.1');
} else {
  const agent = new Agent({ keepAlive: true });
  const headers = { 'content-type': 'application/json' };
  const send = (method, url, body) =>
    new Promise((resolve, reject) => {
      request(url, { agent, method, headers }, resolve).on('error', reject).end(body);
    });

  await load(async (namespace, order) => {
    const port = settings.ports[settings.namespaces.indexOf(namespace) % settings.ports.length];
    const [origin, path] = [`http://127.0.0.1:${port}`, `${namespace}/${order.orderId}`];
    const response = await send('POST', `${origin}/${path}/run`, JSON.stringify(order));
    if (response.statusCode !== 409) return json(response);

    // A cluster that has just started can report a new workflow as already invoked.
    response.resume();
    return json(await send('GET', `${origin}/restate/workflow/${path}/attach`));
  });
}
