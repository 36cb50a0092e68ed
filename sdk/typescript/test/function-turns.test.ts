// An assignment can be older than the function in the worker's cache.
import { expect, test } from 'vitest';

import { signal, step, workflow } from '../dist/index.js';
import { FunctionHost } from '../dist/functions/host.js';
import { type Assignment, RULES } from '../dist/functions/protocol.js';

test('an outdated assignment overtakes no signal', async () => {
  const [approved, withdrawn] = [signal('approved'), signal('withdrawn')];
  const prepare = step<null, null>('prepare');
  const flow = workflow('flow', '1.0.0', async () => {
    const approval = approved();
    await prepare(null);
    await Promise.race([approval, withdrawn()]);
  });
  const host = new FunctionHost([flow], 1, console);
  const [type = ''] = host.types();
  const assigned: Assignment = { fence: '', run: 'r', step: 1, type, input: null, rules: RULES };

  async function offer(fence: string, input: unknown): Promise<string | undefined> {
    const read = (): Promise<never> => Promise.reject(new Error('the function is not cached'));
    const { outcome, turn } = await host.turn({ ...assigned, fence, input }, read);
    expect(outcome).toBe('completed');
    host.settle(fence, true);
    return turn;
  }

  const start = { input: 'start', at: 0, value: null, run: 'r', workflowId: 'w' };
  await offer('a', { turn: 0, fence: '', inputs: [start] });
  const report = { outcome: 'completed', members: '' } as const;
  await host.carry({ ...assigned, fence: 'b', operation: 1 }, report, null, 0);
  host.settle('b', true);

  const inputs = [{ input: 'signal', at: 0, signal: 's', type: 'approved', value: null }];
  expect(await offer('c', { turn: 1, fence: 'a', inputs })).toBeUndefined();
  expect(await offer('d', { turn: 2, fence: 'b', inputs })).toContain('"return"');
});
