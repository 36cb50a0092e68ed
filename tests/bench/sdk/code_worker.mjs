// The TypeScript counterpart of code_worker.py.
import assert from 'node:assert';
import process from 'node:process';

const sdk = process.env.BENCH_TYPESCRIPT_SDK;
const { step, StepError, Worker, workflow } = await import(`${sdk}/functions.js`);

const advance = ({ input: { data } }) => ({ data: { ...data, stage: data.stage + 1 } });
const [a, b, c] = ['a', 'b', 'c'].map((name) => step(`bench.${name}`, advance));
const decline = step('bench.decline', () => {
  throw new StepError('declined', { status: 402 });
});
let sleepers = 0;

const workflows = [
  workflow('steps', '2.0.0', async (ctx, document) => {
    const result = await c(await b(await a(document)));
    assert.equal(result.data.stage, 3);
    return result;
  }),
  workflow('long', '1.0.0', async (ctx, document) => {
    for (let i = document.count; i > 0; i--) document = await a(document);
    return document.data.stage;
  }),
  workflow('failing', '1.0.0', async (ctx, { count }) => {
    const results = await Promise.allSettled(Array.from({ length: count }, (_, i) => decline(i)));
    assert(results.every(({ status }) => status === 'rejected'));
  }),
  workflow('sleeper', '1.0.0', async (ctx, document) => {
    if (++sleepers === Number(process.argv[2])) process.stdout.write('\n');
    await ctx.sleep(86_400_000);
    return document;
  }),
];

const logger = { warn: () => undefined }; // Each declined step would print a line.
await new Worker({ workflows, logger, steps: [a, b, c, decline], concurrency: 256 }).run();
