// The TypeScript worker and client of scripts/bench sdk. Without arguments it is the worker.
// Usage of the client: node load.mjs CONCURRENCY WARM_UP_SECONDS SECONDS < DOCUMENTS
import { performance } from 'node:perf_hooks';
import process from 'node:process';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

import { Client, Worker } from '../../../sdk/typescript/dist/index.js';

const [concurrency, warmUp, seconds] = process.argv.slice(2).map(Number);

/** The time in which JSON alone writes and reads one document, in the fastest of 50 passes. */
function codecMicroseconds(documents) {
  const passes = Array.from({ length: 50 }, () => {
    const start = performance.now();
    for (const document of documents) JSON.parse(JSON.stringify(document));
    return performance.now() - start;
  });
  return (Math.min(...passes) * 1000) / documents.length;
}

if (concurrency === undefined) {
  const worker = new Worker({ concurrency: 256 });
  const advance = ({ input: { data } }) => ({ data: { ...data, stage: data.stage + 1 } });
  for (const type of ['bench.a', 'bench.b', 'bench.c']) worker.step(type, advance);
  await worker.run();
} else {
  const client = new Client();
  const documents = await json(process.stdin);
  const codec = codecMicroseconds(documents.slice(0, 256));
  let workflows = 0;
  const repeat = async () => {
    for (; ; workflows++) {
      const input = documents[workflows % documents.length];
      const { data } = await client.execute('steps', { input });
      if (data.id !== input.data.id || data.stage !== 3) throw new Error(JSON.stringify(data));
    }
  };
  for (let i = 0; i < concurrency; i++) void repeat();
  await sleep(warmUp * 1000);
  process.stdout.write('\n'); // the driver starts to count CPU time
  const [before, start] = [workflows, performance.now()];
  await sleep(seconds * 1000);
  const rate = (3000 * (workflows - before)) / (performance.now() - start);
  process.stdout.write(`{"steps_per_s":${Math.round(rate)},"codec_us_per_document":${codec}}\n`);
  process.exit(0);
}
