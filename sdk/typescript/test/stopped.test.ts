// Handlers that return after their cancellation. tests/sdk covers the worker in all SDKs.
import { DatabaseSync } from 'node:sqlite';

import { expect, onTestFinished, test } from 'vitest';

import { once, type Step, step, workflow } from '../dist/index.js';
import { Sandbox } from '../dist/testing.js';

/** Runs a copy that outlasts its timeout, and returns the steps that the function has called. */
async function calls(finish: (own: Step) => unknown, isInline = false): Promise<string[]> {
  const work = (own: Step) => box.sleep(2000).then(() => finish(own));
  const options = { timeoutMs: 1000 };
  const [copy, purge] = [step('copy', work, options), step('purge', () => null)];
  const flow = workflow('flow', '1.0.0', async (ctx) => {
    await (isInline ? ctx.step('copy', work, options) : copy(null));
    await purge();
  });
  const box: Sandbox = new Sandbox({ workflows: [flow], steps: [copy, purge] });
  onTestFinished(() => box.close());
  await box.start(flow, null);
  await box.skip(3000);
  return box.calls.map(([name]) => name);
}

test.each([false, true])('a late result counts without the signal, inline: %s', async (inline) => {
  expect(await calls(() => 100, inline)).toEqual(['copy', 'purge']);
  expect(await calls(({ signal }) => (signal.aborted ? 20 : 100), inline)).toEqual(['copy']);
});

test('once stores no result of work that has seen its cancellation', async () => {
  using database = new DatabaseSync(':memory:');
  database.exec('create table pawl_results (step_key primary key, digest, attempt, result)');
  const stored = () => database.prepare('select result from pawl_results').all();

  await calls((own) => once(database, own, () => (own.signal.aborted ? 20 : 100)));
  expect(stored()).toEqual([]);
  await calls((own) => once(database, own, () => 100));
  expect(stored()).toEqual([{ result: '100' }]);
});
