// The TypeScript worker and client of scripts/bench sdk. Without arguments it is the worker.
// Usage of the client: node load.mjs CONCURRENCY WARM_UP_SECONDS SECONDS PAYLOAD_BYTES
import { performance } from 'node:perf_hooks';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';

import { Client, Worker } from '../../../sdk/typescript/dist/index.js';

const [concurrency, warmUp, seconds, payload] = process.argv.slice(2).map(Number);

if (concurrency === undefined) {
  const worker = new Worker({ concurrency: 256 });
  for (const type of ['bench.a', 'bench.b', 'bench.c']) worker.step(type, ({ input }) => input);
  await worker.run();
} else {
  const client = new Client();
  const input = { data: 'x'.repeat(payload) };
  let workflows = 0;
  const repeat = async () => {
    for (; ; workflows++) {
      const { data } = await client.execute('steps', { input });
      if (data !== input.data) throw new Error(`got ${data}`);
    }
  };
  for (let i = 0; i < concurrency; i++) void repeat();
  await sleep(warmUp * 1000);
  const [before, start] = [workflows, performance.now()];
  await sleep(seconds * 1000);
  const rate = (3000 * (workflows - before)) / (performance.now() - start);
  process.stdout.write(`{"steps_per_s":${Math.round(rate)}}\n`);
  process.exit(0);
}
