// A Temporal.Duration equals its milliseconds, wherever it is accepted.
import 'temporal-polyfill/global'; // Some builds of Node.js 26, such as conda-forge's, lack Temporal.

import { expect, test, vi } from 'vitest';

import { Client as FetchClient } from '../dist/fetch.js';
import {
  child,
  type Duration,
  human,
  signal,
  step,
  StepError,
  Worker,
  workflow,
} from '../dist/index.js';
import { Simulator } from '../dist/functions/simulator.js';
import { Sandbox } from '../dist/testing.js';

const HOUR = 3_600_000;
const hour = Temporal.Duration.from({ hours: 1 });

function declare(time: Duration) {
  const retry = { delayMs: time, maxDelayMs: time, jitterMs: time, totalMs: time, retries: 2 };
  const limits = { retry, timeoutMs: time, attemptTimeoutMs: time, waitForStopMs: time };
  const undo = step('undo', () => null, { retry });
  const listed = step('listed', () => null, { ...limits, compensate: undo });
  const direct = step('direct', () => null, limits);
  const inner = workflow('inner', '1.0.0', async () => null);

  const outer = workflow(
    'outer',
    '1.0.0',
    async (ctx) => {
      await Promise.all([listed(), direct(), ctx.step('inline', () => null, limits)]);
      await child(inner, { timeoutMs: time })(null);
      await ctx.sleep(time);
      await signal('never')({ timeoutMs: time });
      await human('review')('Review', { users: ['ada'], timeoutMs: time });
      await ctx.until(() => false, { timeoutMs: time });
      await ctx.scope(() => ctx.sleep(2 * HOUR), { timeoutMs: time }).catch(() => null);
    },
    { calls: [listed], cleanUpMs: time },
  );
  return { outer, workflows: [outer, inner], steps: [direct] };
}

test('a function sends the same definition and commands', async () => {
  async function record(time: Duration) {
    using send = vi.spyOn(Simulator.prototype, 'send');
    const { outer, ...options } = declare(time);
    await using box = new Sandbox(options);
    await (await box.start(outer, null)).result();

    expect(box.elapsedMs).toBe(5 * HOUR);
    return send.mock.calls.flat();
  }

  const expected = await record(HOUR);
  expect(expected.join()).toContain(`"attemptTimeoutMs":${HOUR}`);
  expect(await record(hour)).toEqual(expected);
});

test('a schedule has the same definition', () => {
  const definition = (time: Duration) =>
    workflow('tick', '1.0.0', async () => null, {
      schedule: { everyMs: time, catchUpMs: time },
    }).definition();

  expect(definition(hour)).toBe(definition(HOUR));
});

test('a client sends milliseconds', async () => {
  const sent: string[] = [];
  const fetch = async (url: string, { body }: RequestInit) => {
    sent.push(`${url} ${body as string}`);
    return Response.json({ code: 'INVALID', outcome: 'none', retryable: false }, { status: 400 });
  };
  using client = new FetchClient({ url: 'http://a.example', token: 't', timeoutMs: hour, fetch });

  for (const call of [
    () => client.publish('news', null, { ttlMs: hour }),
    () => client.workflow('a').followToken({ ttlMs: hour }),
    () => client.schedule('tick', 'a').set({ everyMs: hour, catchUpMs: hour }),
    () => client.failStep('key', new StepError('busy', { retryAfterMs: hour })),
    () => client.workflow('a').state({ fresh: true, timeoutMs: hour }),
  ]) {
    await expect(call()).rejects.toMatchObject({ code: 'INVALID' });
  }

  expect(sent.flatMap((each) => each.match(/\w+Ms\W+\w+/g) ?? [])).toEqual([
    `ttlMs=${HOUR}`,
    ...['ttlMs', 'everyMs', 'catchUpMs', 'retryAfterMs'].map((name) => `${name}":${HOUR}`),
  ]);
});

test.each([
  ['P1W2D', 9 * 24 * HOUR],
  ['PT0.0001S', 1],
])('%s lasts %d ms', async (text, expected) => {
  await using box = new Sandbox({ workflows: declare(HOUR).workflows });
  await box.skip(Temporal.Duration.from(text));

  expect(box.elapsedMs).toBe(expected);
});

test('the limits of an option apply, and a month has no length', () => {
  const month = Temporal.Duration.from({ months: 1 });

  expect(() => new Worker({ drainTimeoutMs: hour, turnTimeoutMs: hour })).not.toThrow();
  expect(() => new Worker({ drainTimeoutMs: hour.negated() })).toThrow('must not be negative');
  expect(() => step('a', { retry: { delayMs: hour.negated() } })).toThrow('retry.delayMs');
  expect(() => step('a', { timeoutMs: month })).toThrow('P1M has no fixed length');
});
