// The order and the content of a worker's requests, with a scripted gateway and a stopped clock.
import { setImmediate } from 'node:timers/promises';

import { expect, onTestFinished, test, vi } from 'vitest';

import { Gateways } from '../dist/gateways.js';
import { PawlError } from '../dist/index.js';
import { Service } from '../dist/worker/service.js';
import { Ticks } from '../dist/worker/ticks.js';

interface Request {
  route: string | undefined;
  body: string | undefined;
  resolve: (answer: unknown) => void;
  reject: (error: Error) => void;
}

/** A promise callback can schedule the tick after the first immediate. */
const afterTick = () => setImmediate().then(() => setImmediate());

function start() {
  const requests: Request[] = [];
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const send = vi.spyOn(Gateways.prototype, 'send').mockImplementation(({ path, body }) => {
    const route = path.split('/').at(-1);
    return new Promise((resolve, reject) => requests.push({ route, body, resolve, reject }));
  });

  const warnings: string[] = [];
  const post = ({ message }: { message?: string }) => message && warnings.push(message);
  const options = { urls: [], namespace: 'shop', token: 'token', types: ['a'], slots: 4 };
  const service = new Service(options as never, post as never, () => false, new Ticks());
  void service.run();
  onTestFinished(() => {
    service.close();
    send.mockRestore();
    vi.useRealTimers();
  });

  return {
    requests,
    warnings,
    routes: () => requests.map(({ route }) => route),
    async assign(...fences: string[]) {
      const steps = fences.map((fence) => ({ fence, run: 'run', step: 1 }));
      requests.at(-1)?.resolve({ steps, revoked: [], leaseMs: 10_000 });
      await afterTick();
    },
    async complete(fence: string, members = '', turn?: string) {
      const ending = { outcome: 'completed', members, turn } as const;
      service.receive({ kind: 'ended', fence, ending });
      await setImmediate();
    },
  };
}

test('the report of a quick step goes ahead of the next poll', async () => {
  const { assign, complete, routes } = start();
  await assign('a', 'b', 'c');
  await complete('b');
  expect(routes()).toEqual(['poll', 'reports', 'poll']);
});

test('only the first of several slow steps holds back a poll', async () => {
  const { assign, requests } = start();
  await assign();
  await assign('a');
  expect(requests).toHaveLength(2);

  await vi.advanceTimersByTimeAsync(5);
  await afterTick();
  await assign('b');
  await assign('c');
  expect(requests).toHaveLength(5);
});

test('only a revocation after the end of the lease is logged, and once', async () => {
  const { requests, warnings } = start();
  const answer = async (fences: string[], revoked: string[], leaseMs: number) => {
    const steps = fences.map((fence) => ({ fence, type: 't', workflowId: fence }));
    requests.at(-1)?.resolve({ steps, revoked, leaseMs });
    await vi.advanceTimersByTimeAsync(5);
    await afterTick();
  };
  await answer(['a', 'b'], [], 600_000);
  for (const revoked of [['a'], ['a', 'b'], ['a', 'b']]) await answer([], revoked, 0);
  expect(warnings).toEqual([expect.stringContaining('lease on the step t of the workflow b')]);
});

test.each([
  ['a step keeps its result', ',"output":7', { outcome: 'completed', output: 7 }],
  ['a turn step fails', '', { outcome: 'failed' }],
])('if a report with a turn is rejected, %s', async (_, members, expected) => {
  const { assign, complete, requests } = start();
  await assign('a');
  await complete('a', members, '{}');

  requests[1].reject(new PawlError('too deep', { code: 'INVALID' }));
  await vi.advanceTimersByTimeAsync(1000);
  const [report] = JSON.parse(requests.at(-1)?.body ?? '').reports;
  expect(report).toMatchObject(expected);
  expect(report).not.toHaveProperty('turn');
});
