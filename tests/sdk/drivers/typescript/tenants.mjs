// One process with a worker and a client for each tenant, which run the definition `chain` until
// the file STOP exists. A tenant is a client's options, and the number of its `open` workflows.
// Usage: tenants.mjs LEDGER STOP TENANTS_AS_JSON
import { appendFileSync, existsSync } from 'node:fs';
import process from 'node:process';

import { Client, Worker } from '../../../../sdk/typescript/dist/index.js';

const [ledger, stop, text] = process.argv.slice(2);
const tenants = JSON.parse(text);
const write = (line) => appendFileSync(ledger, `${JSON.stringify(line)}\n`);

function noteFailure(role, { namespace }) {
  return ({ code }) => write({ event: 'failed', role, namespace, code });
}

function handle({ workflowId, attempt, fence, idempotencyKey }) {
  write({ event: 'begin', workflowId, attempt, fence, idempotencyKey });
  return { fence };
}

async function repeat(client, { namespace }) {
  while (!existsSync(stop)) {
    const workflow = await client.start('chain', { input: {} });
    write({ event: 'result', namespace, workflowId: workflow.id, output: await workflow.result() });
  }
}

const workers = tenants.map((tenant) => {
  const worker = new Worker(tenant);
  for (const type of ['hold', 'record']) worker.step(type, handle);
  worker.run().catch(noteFailure('worker', tenant));
  return worker;
});

const loops = tenants.flatMap((tenant) => {
  const client = new Client({ ...tenant, timeoutMs: 120_000 });
  const loop = () => repeat(client, tenant).catch(noteFailure('client', tenant));
  return Array.from({ length: tenant.open }, loop);
});

// The process must exit by itself once its last worker has stopped.
await Promise.all(loops);
await Promise.all(workers.map((worker) => worker.stop()));
