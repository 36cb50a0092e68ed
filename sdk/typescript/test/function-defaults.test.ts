// The option `defaults`. function-renames.test.ts has its rule for renames.
import { expect, onTestFinished, test, vi } from 'vitest';

import { signal, Worker, workflow, type WorkflowOptions } from '../dist/functions.js';
import { testNamespace } from '../dist/testing.js';

const SAFE = { defaults: 'safe' } as const;

/** Continues once, and notes each version whose `finally` block has run. */
function release(
  version: string,
  options: WorkflowOptions<boolean>,
  closed: string[] = [],
  unwind?: boolean,
) {
  return workflow(
    'loop',
    version,
    async (ctx, isLast: boolean): Promise<string> => {
      if (isLast) return 'done';

      await signal('go')();
      try {
        return await ctx.continueWith(true, { unwind });
      } finally {
        await ctx.step('close', () => void closed.push(ctx.version));
      }
    },
    options,
  );
}

test('only the new version unwinds, unless it passes false', async () => {
  const [space, closed] = [await testNamespace(), [] as string[]];
  const old = release('1.0.0', {});
  await space.client.deploy(old.definition(space.namespace));

  const next = release('1.1.0', { ...SAFE, also: ['1.0.0'] }, closed);
  const last = release('1.2.0', SAFE, closed, false);
  const worker = new Worker({ ...space, workflows: [next, last] });
  onTestFinished(() => worker.stop());
  const serving = vi.waitFor(() => expect(worker.state).toBe('serving'), { timeout: 100_000 });
  await Promise.race([worker.run(), serving]);

  for (const each of [old, next, last]) {
    const run = await space.client.start(each, { input: false });
    await run.signal('go');
    expect(await run.result()).toBe('done');
  }
  expect(closed).toEqual(['1.1.0']);
});

test('a deployed version cannot gain the option', async () => {
  const space = await testNamespace();
  await space.client.deploy(release('1.0.0', {}).definition(space.namespace));

  const worker = new Worker({ ...space, workflows: [release('1.0.0', SAFE)] });
  await expect(worker.run()).rejects.toThrow(/without defaults: 'safe'; .* raise the version/);
});

test('another value is rejected', () => {
  expect(() => release('1.0.0', { defaults: 'save' as never })).toThrow(`'safe', not "save"`);
});
