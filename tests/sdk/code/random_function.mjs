// A worker whose function is a random concurrent program. Arguments: ledger, cache size.
//
// The input is the program's seed. Each effect has a number, and a digest of all that the function
// has seen before, so a replay in any other order differs from the history.
import assert from 'node:assert';
import { appendFileSync, existsSync } from 'node:fs';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';

import {
  CancelledError,
  signal,
  step,
  StepError,
  StepFailedError,
  update,
  Worker,
  workflow,
} from '../../../sdk/typescript/dist/index.js';

const [ledger, cacheSize] = process.argv.slice(2);
const [poke, finish] = [update('poke'), signal('finish')];

async function record({ idempotencyKey: key, workflowId }, kind, number) {
  appendFileSync(ledger, `${JSON.stringify({ key, workflow: workflowId, kind, number })}\n`);
  while (kind === 'gate' && !existsSync(`${ledger}.${workflowId.split('-')[0]}`)) await sleep(20);
  return number;
}

const credit = step('credit', (own) => record(own, 'credit', own.input.input.number));
const debit = step('debit', (own) => record(own, 'debit', own.input.number), {
  compensate: credit,
  compensateUnknown: true,
});
const decline = step('decline', () => {
  throw new StepError('declined', { status: 402 });
});

const concurrent = workflow('concurrent', '1.0.0', async (ctx, seed) => {
  let [state, digest, count, running, isOver] = [seed + 1, 0, 0, 0, false];
  const [kept, noted] = [[], []];
  const below = (limit) => (state = (state * 48271) % 2147483647) % limit;
  const see = (number) => (digest = (digest * 31 + number) % 1_000_003);

  async function note(kind = 'note') {
    const number = ++count;
    const result = await ctx.step(`${kind} ${digest}`, (own) => record(own, kind, number));
    assert.equal(result, number);
    noted.push(number);
  }

  const leaves = [
    async () => isOver || kept.push(await debit({ number: ++count, digest })),
    () => note(),
    () => decline({ digest }),
    () => ctx.sleep(below(50)),
    () => ctx.until(() => digest % 3 === 0, { timeoutMs: below(50) }),
  ];
  const groups = [
    (parts) => Promise.all(parts.map((part) => part())),
    (parts) => Promise.race(parts.map((part) => part())),
    (parts) => Promise.any(parts.map((part) => part())),
    (parts) => Promise.allSettled(parts.map((part) => part())),
    ([first, second]) => first().then(second),
    ([first]) => first().finally(note),
    ([first]) => ctx.scope(first, { timeoutMs: below(200) }),
    (parts) => {
      const scopes = parts.map((part) => ctx.scope(part));
      return Promise.race(scopes).finally(() => scopes.forEach((scope) => scope.cancel()));
    },
  ];

  async function node(depth) {
    const choices = depth > 0 ? groups : leaves;
    const kind = below(choices.length);
    running++;
    try {
      await choices[kind](Array(2 + below(2)).fill(() => node(depth - 1)));
    } finally {
      running--;
      see(10 * depth + kind);
    }
  }

  const tree = () =>
    node(2).catch((error) => {
      const isExpected = [StepFailedError, CancelledError, AggregateError].some(
        (type) => error instanceof type,
      );
      if (!isExpected || error.reason === 'run') throw error;
    });

  ctx.on(poke, async (number) => {
    await note();
    return see(number);
  });
  await Promise.all([tree(), note('gate'), tree()]);
  await Promise.all([tree(), finish()]);
  isOver = true; // The losers of races are still running.
  await ctx.until(() => running === 0);
  if (seed % 2) await ctx.compensate();
  return { kept: seed % 2 ? [] : kept, noted };
});

const steps = [debit, decline];
await new Worker({ workflows: [concurrent], steps, cacheSize: +cacheSize, concurrency: 64 }).run();
