// The TypeScript counterpart of jobs.py.
import assert from 'node:assert';
import { Buffer } from 'node:buffer';
import process from 'node:process';
import { createInterface } from 'node:readline';

import { step, Worker, workflow } from '../../../sdk/typescript/dist/functions.js';
import { Sandbox } from '../../../sdk/typescript/dist/testing.js';

const one = step('bench.one');
const count = workflow('count', '1.0.0', async (ctx, steps) => {
  let sum = 0;
  for (let i = 0; i < steps; i++) sum += await one(i);
  return sum;
});

const advance = step('bench.advance', ({ input: { data } }) => ({
  data: { ...data, stage: data.stage + 1 },
}));
const repeat = workflow('function', '1.0.0', async (ctx, start) => {
  let document = { data: start.data };
  for (let i = 0; i < start.count; i++) document = await advance(document);
  return document;
});

const jobs = {
  codec(line) {
    const text = Buffer.from(line);
    for (let i = 0; i < 100; i++) Buffer.from(JSON.stringify(JSON.parse(text.toString())));
  },
  async sandbox(line) {
    await using box = new Sandbox({ workflows: [count], mocks: { 'bench.one': () => 1 } });
    assert.equal(await (await box.start(count, Number(line))).result(), Number(line));
  },
};

if (process.argv[2] === 'worker') await new Worker({ workflows: [repeat], steps: [advance] }).run();
for await (const line of createInterface({ input: process.stdin })) {
  await jobs[process.argv[2]](line);
  process.stdout.write('\n');
}
