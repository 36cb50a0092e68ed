// These tests run the real engine in virtual time. They need neither a cluster nor a database.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';

import { StepError } from 'pawl-sdk';
import { Sandbox, type SandboxOptions } from 'pawl-sdk/testing';

import { convert, DAY, digest, QUIET_MS, trial, uploaded, workflows } from './jobs.js';
import { steps } from './steps.js';

function sandbox(t: TestContext, mocks: SandboxOptions['mocks'] = {}) {
  const idle = Object.fromEntries(steps.map(({ type }) => [type, () => null]));
  const box = new Sandbox({ workflows, mocks: { ...idle, ...mocks } });
  t.after(() => box.close());

  const inputsOf = (type: string) =>
    box.calls.flatMap(([name, input]) => (name === type ? [input] : []));
  return { box, inputsOf };
}

await test('the plan limits the conversions of each team', async (t) => {
  const { box, inputsOf } = sandbox(t, {
    'document.count': () => 1,
    'document.convert': (): Promise<void> => box.sleep(10_000),
  });
  for (const plan of ['free', 'pro'] as const) {
    for (const number of [1, 2, 3]) {
      await box.start(convert, { documentId: `${plan}-${number}`, teamId: plan, plan });
    }
  }

  assert.deepEqual(inputsOf('document.count'), ['free-1', 'pro-1', 'pro-2']);
  await box.skip(31_000);
  assert.equal(inputsOf('document.publish').length, 6);
});

await test('a corrupt upload fails its job, and the page shows that', async (t) => {
  const { box } = sandbox(t, {
    'document.count': () => Promise.reject(new StepError('corrupt', { status: 422 })),
  });
  const run = await box.start(convert, { documentId: 'a', teamId: 'acme', plan: 'free' });

  await assert.rejects(run.result(), { code: 'WORKFLOW_FAILED' });
  assert.deepEqual(await run.state(), { done: 0, error: 'The document was not converted.' });
});

await test('a burst of uploads makes one mail', async (t) => {
  const { box, inputsOf } = sandbox(t);
  const run = await box.start(digest, 'acme');
  for (const id of ['a', 'b', 'c']) {
    await run.signal(uploaded, id);
    await box.skip(QUIET_MS - 1);
  }

  assert.deepEqual(inputsOf('mail.send'), []);
  await run.result();
  assert.deepEqual(inputsOf('mail.send'), [{ teamId: 'acme', subject: 'New documents: 3' }]);
});

await test('a trial gets its mails until the team pays', async (t) => {
  const days: Record<string, number[]> = { stays: [], pays: [] };
  const { box } = sandbox(t, {
    'mail.send': ({ teamId }: { teamId: string }): number => days[teamId].push(box.elapsedMs / DAY),
  });
  const [stays, pays] = [await box.start(trial, 'stays'), await box.start(trial, 'pays')];

  await box.skip(2 * DAY);
  await pays.cancel();
  await stays.result();
  assert.deepEqual(days, { stays: [1, 6, 7], pays: [1] });
});

await test('each night deletes what a week has not converted', async (t) => {
  const { box, inputsOf } = sandbox(t);
  await box.skip(2 * DAY); // The clock starts on 1 January 2026.
  assert.deepEqual(inputsOf('document.purge'), [
    '2025-12-25T03:00:00.000Z',
    '2025-12-26T03:00:00.000Z',
  ]);
});
