// Attempt timeouts, accepted arguments, fresh reads, baggage and errors' data, on a cluster.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

import { expect, onTestFinished, test, vi } from 'vitest';

import { readBaggage } from '../dist/baggage.js';
import {
  child,
  RejectedError,
  signal,
  type Step,
  step,
  StepError,
  StepFailedError,
  update,
  Worker,
  type WorkerOptions,
  workflow,
} from '../dist/index.js';
import { replayOpenRuns, Sandbox, testNamespace } from '../dist/testing.js';

const [go, ask] = [signal('go'), update('ask')];
const baggage = { tenant: 'acme', user: ' Zoë, a=b;c+100% ', empty: '' };

async function serve(options: WorkerOptions) {
  const space = await testNamespace();
  const worker = new Worker({ ...space, drainTimeoutMs: 0, ...options });
  onTestFinished(() => worker.stop());
  const serving = vi.waitFor(() => expect(worker.state).toBe('serving'), { timeout: 100_000 });
  await Promise.race([worker.run(), serving]);
  return { client: space.client, worker };
}

test('an attempt that hangs is retried, and the wait for a worker is no part of it', async () => {
  const options = { attemptTimeoutMs: 50, retry: { retries: 1, delayMs: 10 } };
  const hang = async ({ signal }: Step) => {
    if (!signal.aborted) await once(signal, 'abort');
    throw signal.reason;
  };
  const [declared, listed] = [step('hang1', hang, options), step('hang2', hang, options)];
  const flow = workflow(
    'flow',
    '1.0.0',
    async (ctx) => {
      const unserved = step('unserved', options)(null);
      const calls = [declared(null), listed(null), ctx.step('hang3', hang, options)];
      ctx.on(ask, () => Promise.all(calls.map((each) => each.catch((error) => error.type))));
      await unserved;
    },
    { calls: [listed] },
  );
  const { client } = await serve({ workflows: [flow], steps: [declared] });

  const handle = await client.start(flow, {});
  expect(await handle.update(ask)).toEqual(['timeout', 'timeout', 'timeout']);
  const dispatches = (await handle.history()).filter(({ event }) => event === 'step-dispatched');
  expect(dispatches.filter(({ task }) => task?.includes('hang'))).toHaveLength(6);
  await sleep(200);
  expect((await handle.why()).waits.map(({ reason }) => reason)).toContain('no-worker');

  expect(() => step('work', { attemptTimeoutMs: 0 })).toThrow('must be positive');
  expect(() => step('work', { compensate: declared })).toThrow('the compensation');
});

test('an operator accepts exactly the reported arguments, from all pages of turns', async () => {
  let [subject, sent] = ['Helo', 0];
  const flow = workflow('flow', '1.0.0', async (ctx) => {
    for (let i = 0; i < 5; i++) {
      await ctx.step('mail', () => (sent++, 'x'.repeat(400_000)), { input: { subject } });
    }
    ctx.on(ask, () => null);
    await go();
  });
  const { client } = await serve({ workflows: [flow], cacheSize: 0 });
  const handle = await client.start(flow, {});
  await handle.update(ask);

  for (subject of ['Hello', 'Hi']) {
    await handle.signal('ask');
    const message = `the field subject is now "${subject}", but was "Helo"; 5 operations differ`;
    await expect(handle.result()).rejects.toThrow(message);
    await expect(replayOpenRuns(client, flow)).rejects.toThrow(message);

    await handle.retry({ acceptArguments: true });
    await handle.update(ask);
    expect(await replayOpenRuns(client, flow)).toBe(1);
  }
  expect(sent).toBe(5);
});

test('more changes than one incident holds are accepted in parts', async () => {
  let value = 1;
  const flow = workflow('flow', '1.0.0', async (ctx) => {
    const input = { ['€'.repeat(100)]: value };
    await Promise.all(Array.from({ length: 70 }, () => step('mail')(input)));
    await (value === 2 ? ctx.sleep(1) : go());
  });
  const box = new Sandbox({ workflows: [flow], mocks: { mail: () => null } });
  onTestFinished(() => box.close());
  const run = await box.start(flow);
  const accept = () => run.retry({ acceptArguments: true });

  value = 2;
  await run.signal(go);
  await expect(accept()).rejects.toMatchObject({ reason: 'no-changed-arguments' });

  value = 3;
  await run.retry();
  await accept();
  await expect(run.result()).rejects.toMatchObject({ code: 'INCIDENT_OPEN' });
  await accept();
  expect([await run.result(), box.calls.length]).toEqual([null, 70]);
});

test('a fresh read waits for signals, but not for steps', async () => {
  const flow = workflow('flow', '1.0.0', async (ctx) => {
    let count = 0;
    ctx.on(go, () => count++);
    ctx.expose(() => count);
    await step('unserved')(null);
  });
  const { client, worker } = await serve({ workflows: [flow] });
  const handle = await client.start(flow, {});
  for (let count = 1; count < 20; count++) {
    await handle.signal(go);
    expect(await handle.state({ fresh: true })).toBe(count);
  }

  await worker.stop();
  await handle.signal(go);
  const stale = { code: 'TIMEOUT', reason: 'no-worker' };
  await expect(handle.state({ fresh: true, timeoutMs: 100 })).rejects.toMatchObject(stale);
  expect(await handle.state()).toBe(19);
});

test('baggage reaches functions, children and steps', async () => {
  const flow = workflow('flow', '1.0.0', async (ctx, isParent: boolean) => {
    ctx.on(ask, () => null);
    const own = [ctx.parentId ?? null, ctx.baggage, await ctx.step('read', (s) => s.baggage ?? 0)];
    return isParent ? [own, await child('flow')(false)].flat() : own;
  });
  const { client } = await serve({ workflows: [flow], cacheSize: 0 });
  const options = { definition: flow, input: true, baggage };
  await client.start(flow, { id: 'a', input: true, baggage });
  await client.workflow('b').signalWithStart('ask', null, options);
  await client.workflow('c').updateWithStart(ask, null, options);
  for (const id of 'abc') {
    expect(await client.workflow(id).result()).toEqual([
      null,
      baggage,
      baggage,
      id,
      baggage,
      baggage,
    ]);
  }
  expect(await client.execute(flow, { input: false })).toEqual([null, {}, {}]);

  const box = new Sandbox({ workflows: [flow] });
  onTestFinished(() => box.close());
  const run = await box.start(flow, false, { baggage });
  expect(await run.result()).toEqual([null, baggage, baggage]);
  expect(readBaggage('a = 1=2 ;p=3, b=%ff')).toEqual({ a: '1=2', b: '\ufffd' });

  for (const wrong of [{ a: 'x'.repeat(2047) }, { 'a,b': '1' }, { a: 1 }, 'a=1', new Map()]) {
    const start = client.start('flow', { baggage: wrong as never });
    await expect(start).rejects.toThrow(/INVALID.*baggage/);
  }
});

test.each([
  [new StepError('no', { data: { id: 2n ** 60n } }), { id: 2n ** 60n }, undefined],
  [new StepError('no', { data: 0 }), 0, undefined],
  [new StepError('no', { data: 'x'.repeat(16_384) }), undefined, true],
  [new StepError('no', { data: NaN }), undefined, true],
  [Object.assign(new StepError('no'), { data: 'of a subclass' }), undefined, undefined],
  [new Error('no', { cause: new Error('inner') }), undefined, undefined],
])('an error carries its data and its message (%#)', async (thrown, data, isOmitted) => {
  const options = { retry: { retries: 0 }, harmless: true };
  const fail = step('fail', () => Promise.reject(thrown), options);
  const flow = workflow(
    'flow',
    '1.0.0',
    async (ctx) => {
      ctx.on(ask, (isCaught) =>
        fail().catch((error: StepFailedError) => {
          throw isCaught ? new RejectedError(error.summary, { data: error.data }) : error;
        }),
      );
      await go();
    },
    { failOn: [StepFailedError] },
  );
  const { client } = await serve({ workflows: [flow], steps: [fail] });
  const handle = await client.start(flow, {});

  for (const [isCaught, message] of [
    [true, 'no'],
    [false, 'fail failed: no'],
  ]) {
    const rejected = (await handle.update(ask, isCaught).catch((error) => error)) as RejectedError;
    expect([rejected.message, rejected.data]).toEqual([message, data]);
  }
  const ended = await handle.result().catch((error) => error);
  expect([ended.summary, ended.data, ended.problem.dataOmitted]).toEqual(['no', data, isOmitted]);
});

test('a sandbox delays a start', async () => {
  const flow = workflow('flow', '1.0.0', () => Promise.resolve(null));
  const box = new Sandbox({ workflows: [flow] });
  onTestFinished(() => box.close());
  const at = new Date('2026-01-03T00:00:00Z');

  await (await box.start(flow, undefined, { startAt: at })).result();
  expect(box.now).toEqual(at);
  const instant = { epochMilliseconds: at.getTime() + 1000 };
  await (await box.start(flow, undefined, { startAt: instant })).result();
  expect(box.now.getTime()).toBe(instant.epochMilliseconds);

  for (const startAt of [new Date('no date'), '2026-01-04T09:00', null] as never[]) {
    await expect(box.start(flow, undefined, { startAt })).rejects.toThrow('startAt must be');
  }
});
