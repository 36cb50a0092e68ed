// The TypeScript counterpart of trip.py.
import { appendFileSync } from 'node:fs';
import process from 'node:process';

import * as pawl from 'pawl-sdk/functions';

const DAY = 86_400_000;

function effect(name, value) {
  appendFileSync(process.argv[2], `${JSON.stringify([name, value])}\n`);
  return value;
}

function reserve({ input }) {
  if (input !== 'full') return effect('book', input);
  throw new pawl.StepError('declined', { type: 'validation', status: 402, effect: 'none' });
}

const release = pawl.step('release', ({ input }) => effect('release', input.output));
const book = pawl.step('book', reserve, { compensate: release });
const double = pawl.workflow('double', '1.0.0', async (_, number) => 2 * number);
const [doubled, go] = [pawl.child(double), pawl.signal('go')];
const review = pawl.human('review', { form: { type: 'boolean' } });

const trip = pawl.workflow('trip', '1.0.0', async (ctx) => {
  const seen = [await book('room'), await book('car'), ctx.random(), ctx.now.toISOString()];
  try {
    await book('full');
  } catch (error) {
    seen.push(error.status);
  }
  await ctx.sleep(1);
  seen.push(await doubled(4), await go());
  await ctx.step('note', () => effect('note', seen));

  const [signal, decision] = await Promise.all([
    go({ timeoutMs: 36500 * DAY }),
    review('Travel?', { users: ['clerk'] }),
  ]);
  await ctx.compensate();
  return [seen, signal, decision.value];
});

await new pawl.Worker({ workflows: [trip, double], steps: [book] }).run();
