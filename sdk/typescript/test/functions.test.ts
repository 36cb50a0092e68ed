// The promises of functions, on the engine in virtual time.
import { setTimeout as nativeSleep } from 'node:timers/promises';

import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';

import {
  CancelledError,
  child,
  type Context,
  event,
  human,
  signal,
  type Step,
  step,
  StepError,
  StepFailedError,
  update,
  workflow,
  type WorkflowOptions,
} from '../dist/index.js';
import { Sandbox, type SandboxOptions } from '../dist/testing.js';

const DAY = 86_400_000;
const echo = step('echo', ({ input }: Step<unknown>) => input);
const undo = step('undo', () => undefined);
const hold = step('hold', ({ input }: Step<unknown>) => input, { compensate: undo });
const refuse = step('refuse', () => {
  throw new StepError('no funds', { status: 402 });
});
const go = signal('go');
let warnings: string[];

beforeEach(() => {
  warnings = [];
  const spy = vi
    .spyOn(console, 'warn')
    .mockImplementation((...parts) => warnings.push(parts.join()));
  return () => spy.mockRestore();
});

async function start(
  body: (ctx: Context, input: unknown) => Promise<unknown>,
  options: Partial<SandboxOptions> & WorkflowOptions = {},
) {
  const flow = workflow('flow', '1.0.0', body, options);
  const workflows = [flow, ...(options.workflows ?? [])];
  const box = new Sandbox({ steps: [echo, hold, refuse], ...options, workflows });
  onTestFinished(() => box.close());
  const names = () => box.calls.map(([name]) => name);
  return { box, names, run: await box.start(flow, null, { id: 'flow' }) };
}

const incident = (text: string | RegExp) => ({
  code: 'INCIDENT_OPEN',
  message: typeof text === 'string' ? expect.stringContaining(text) : expect.stringMatching(text),
});

describe.each([0, 10])('with a cache of %d', (cacheSize) => {
  test('the combinators of Promise work', async () => {
    const { run } = await start(
      async (ctx) => {
        const after = (ms: number) => ctx.sleep(ms).then(() => echo(ms));
        return [
          await Promise.all([after(30), after(10), after(20)]),
          await Promise.race([after(3000), after(1000), after(2000)]),
          await Promise.any([refuse(), after(5)]),
          (await Promise.allSettled([after(1), refuse(), after(2)])).map(({ status }) => status[0]),
        ];
      },
      { cacheSize },
    );
    expect(await run.result()).toEqual([[30, 10, 20], 1000, 5, ['f', 'r', 'f']]);
  });

  test('a result has the same members in the same order after a replay', async () => {
    const { run } = await start(
      async (ctx) => {
        const keys = Object.keys(await ctx.step('map', () => ({ b: 1, a: 2.5, c: null })));
        await echo(keys);
        await refuse().catch(() => undefined);
        return keys;
      },
      { cacheSize },
    );
    expect(await run.result()).toEqual(['b', 'a', 'c']);
  });

  test('an uncaught error of a step can be retried or skipped', async () => {
    let isBroken = true;
    const { run, names } = await start(
      async (ctx) => {
        const first = ctx.step('first', () => {
          if (isBroken) throw new StepError('closed', { status: 403 });
          return 'repaired';
        });
        return [...(await Promise.all([echo(1), first])), await refuse()];
      },
      { cacheSize },
    );
    await expect(run.result()).rejects.toMatchObject(incident('closed'));
    isBroken = false;
    await run.retry();
    await expect(run.result()).rejects.toMatchObject(incident('no funds'));
    await run.skip('given');
    expect(await run.result()).toEqual([1, 'repaired', 'given']);
    expect(names().sort()).toEqual(['echo', 'first', 'first', 'refuse']);
  });

  test('a cancellation reaches finally, and then the cluster compensates', async () => {
    const { run, names } = await start(
      async (ctx) => {
        await hold(1);
        try {
          await Promise.all([go(), ctx.sleep(DAY), ctx.until(() => false)]);
        } finally {
          await ctx.step('tidy', () => undefined);
          await echo('bye');
        }
      },
      { cacheSize },
    );
    await run.cancel();
    await expect(run.result()).rejects.toThrow('is cancelled');
    expect(names()).toEqual(['hold', 'tidy', 'echo', 'undo']);
  });

  test('a branch finishes its clean-up after Promise.all has rejected', async () => {
    const { run, names } = await start(
      async (ctx) => {
        const branch = async () => {
          try {
            await go();
          } finally {
            await ctx.step('tidy', () => undefined);
            await echo('bye');
          }
        };
        await hold(1);
        await Promise.all([branch(), ctx.sleep(DAY)]);
      },
      { cacheSize },
    );
    await run.cancel();
    await expect(run.result()).rejects.toThrow('is cancelled');
    expect(names()).toEqual(['hold', 'tidy', 'echo', 'undo']);
  });
});

test('more commands and bytes than one turn holds', async () => {
  const { run } = await start(
    async () => {
      const many = await Promise.all(Array.from({ length: 530 }, (_, i) => echo(i)));
      const large = await Promise.all([...'abc'].map((each) => echo(each.repeat(400_000))));
      return [many.at(-1), large.map((each) => (each as string).length)];
    },
    { cacheSize: 1 },
  );
  expect(await run.result()).toEqual([529, [400_000, 400_000, 400_000]]);
});

test('a retry policy sets the delays and the number of attempts', async () => {
  const times: number[] = [];
  const { run, box } = await start(async (ctx) => {
    await go();
    const retry = { retries: 3, delayMs: 1000, factor: 3, maxDelayMs: 5000 };
    const flaky = () => {
      times.push(box.elapsedMs);
      throw new Error('down');
    };
    return ctx.step('flaky', flaky, { retry }).catch((error: StepFailedError) => error.step);
  });
  await run.signal(go);
  expect([await run.result(), times]).toEqual(['flaky', [0, 1000, 4000, 9000]]);
});

test.each([
  [{}, [expect.stringContaining('covers all attempts together')]],
  [{ retry: { retries: 0 } }, []],
  [{ atMostOnce: true }, []],
])('a timeout of all attempts is explained (%j)', async (options, expected) => {
  const slow = step('slow', { timeoutMs: 1000, ...options });
  const { run, box } = await start(
    async () => {
      await go();
      return slow(1).catch((error: StepFailedError) => error.type);
    },
    { steps: [slow], mocks: { slow: () => box.sleep(DAY) } },
  );
  await run.signal(go);
  expect([await run.result(), warnings]).toEqual(['timeout', expected]);
});

test('the definition declares a harmless call', () => {
  const flow = workflow('flow', '1.0.0', () => go(), { calls: [step('ask', { harmless: true })] });
  expect(flow.definition('default')).toContain('"metadata":{"pawl":{"harmless":true}}');
});

test('the definition declares a repeatable call', () => {
  const calls = [step('http', { atMostOnce: false })];
  const flow = workflow('flow', '1.0.0', () => go(), { calls });
  expect(flow.definition('default')).toContain('"metadata":{"pawl":{"atMostOnce":false}}');
});

test('harmless must be a boolean', () => {
  expect(() => step('book', { harmless: 'false' as never })).toThrow('must be true or false');
});

test('a step whose effect matters cannot be harmless', () => {
  const compensate = step('undo', { harmless: true });
  expect(() => step('book', { harmless: true, atMostOnce: true })).toThrow('is harmless');
  expect(() => step('book', { compensate })).toThrow('only retry and arguments');
});

test('a step that times out is compensated if its outcome is unknown', async () => {
  const slow = step('slow', { timeoutMs: 1000, compensate: undo, compensateUnknown: true });
  const { run, box, names } = await start(
    async (ctx) => {
      await go();
      try {
        await slow(1);
      } catch (error) {
        await ctx.compensate();
        throw error;
      }
    },
    { steps: [slow], mocks: { slow: () => box.sleep(DAY) } },
  );
  await run.signal(go);
  await expect(run.result()).rejects.toMatchObject({
    problem: { status: 408, type: expect.stringMatching(/timeout$/) },
  });
  expect(names()).toEqual(['slow', 'undo']);
});

describe('a branch that outlives the compensation', () => {
  type Pause = (ctx: Context, isCompensated: () => boolean) => Promise<unknown>;
  const pauses = {
    timer: (ctx) => ctx.sleep(1000),
    signal: () => go(),
    result: (ctx) => ctx.sleep(1000).then(() => echo(0)),
    error: (ctx) => ctx.sleep(1000).then(() => refuse().catch(() => null)),
    condition: (ctx, isCompensated) => ctx.until(isCompensated),
  } satisfies Record<string, Pause>;

  async function outlive(ctx: Context, pause: Pause): Promise<void> {
    let isCompensated = false;
    const work = () => pause(ctx, () => isCompensated).then(() => hold(1));
    const branch = ctx.scope(work);
    await Promise.all([branch, refuse()]).catch(() => ctx.compensate());
    isCompensated = true;
    await ctx.sleep(DAY);
  }

  test.each(Object.entries(pauses))('stops the return after its %s', async (_, pause) => {
    const { run, names } = await start((ctx) => outlive(ctx, pause));
    await run.signal(go);
    await expect(run.result()).rejects.toMatchObject(incident(/outlived.*has started hold/));

    await run.cancel();
    expect(names().slice(-2)).toEqual(['hold', 'undo']);
  });

  test.each([
    ['compensate', 'undo'],
    ['commit', 'hold'],
  ] as const)('is settled by %s', async (remedy, last) => {
    const { run, names } = await start(async (ctx) => {
      await outlive(ctx, pauses.timer);
      await ctx[remedy]();
    });
    await run.result();
    expect(names().at(-1)).toBe(last);
  });

  test('is not confused with a timeout around the compensation', async () => {
    const { run } = await start(async (ctx) => {
      async function attempt(): Promise<void> {
        await hold(1);
        await ctx.compensate();
        await go();
      }

      await ctx.scope(attempt, { timeoutMs: DAY }).catch(() => null);
      return hold(2);
    });
    expect(await run.result()).toBe(2);
  });

  async function awaitOlder(ctx: Context, older: Promise<unknown>): Promise<unknown> {
    await ctx.compensate();
    await older;
    return hold(2);
  }

  test.each([
    ['operation', (ctx: Context) => ctx.sleep(DAY)],
    ['scope', (ctx: Context) => ctx.scope(() => pauses.result(ctx))],
    ['async function', async (ctx: Context) => await pauses.result(ctx)],
    ['combination', (ctx: Context) => Promise.all([ctx.sleep(DAY), pauses.result(ctx)])],
  ])('is not confused with code that awaits an older %s', async (_, older) => {
    const { run } = await start((ctx) => awaitOlder(ctx, older(ctx)));
    expect(await run.result()).toBe(2);
  });

  test('stops the return even if the function awaits it', async () => {
    const { run } = await start((ctx) => {
      const branch = ctx.scope(() => ctx.sleep(DAY).then(() => hold(1)));
      return awaitOlder(ctx, branch);
    });
    await expect(run.result()).rejects.toMatchObject(incident('outlived'));
  });

  test.each(['started', 'finished'])('with a handler whose compensation has %s', async (stage) => {
    const { run } = await start(async (ctx) => {
      const stages: string[] = [];
      await hold(1);
      ctx.on(go, async () => {
        stages.push('started');
        await ctx.compensate();
        stages.push('finished');
      });

      await ctx.until(() => stages.includes(stage));
      return hold(2);
    });

    await run.signal(go);
    if (stage === 'finished') expect(await run.result()).toBe(2);
    else await expect(run.result()).rejects.toMatchObject(incident('outlived'));
  });

  test('does not affect an alternative that follows the compensation', async () => {
    const { run, names } = await start(async (ctx) => {
      await Promise.all([refuse(), hold(1), ctx.sleep(1000)]).catch(() => ctx.compensate());
      await ctx.sleep(DAY);
      return hold(2);
    });
    expect(await run.result()).toBe(2);
    expect(names()).toEqual(['refuse', 'hold', 'undo', 'hold']);
  });
});

test('commit discards the compensations', async () => {
  const { run, box } = await start(async (ctx) => {
    await hold(1);
    ctx.commit();
    await hold(2);
    await ctx.compensate();
  });
  await run.result();
  expect(box.calls.slice(2)).toEqual([['undo', { input: 2, output: 2 }]]);
});

test('calls describe templates, and compensations with a retry policy', async () => {
  let attempts = 0;
  const flaky = () => {
    if (++attempts < 3) throw new Error('down');
  };
  const back = step('back', flaky, { retry: { retries: 5, delayMs: 60_000, factor: 1 } });
  const wrap = step('echo', { name: 'wrap', arguments: { inner: '${ . }' }, compensate: back });
  const body = async (ctx: Context) => {
    const result = await wrap(7);
    await ctx.compensate();
    return result;
  };

  const listed = await start(body, { calls: [wrap] });
  expect([await listed.run.result(), listed.box.elapsedMs]).toEqual([{ inner: 7 }, 120_000]);
  await expect((await start(body)).run.result()).rejects.toMatchObject(incident('option calls'));
});

describe('scopes', () => {
  test('a timeout cancels all that a scope waits for, and nothing else', async () => {
    const { run, box } = await start(async (ctx) => {
      const outside = ctx.sleep(2 * DAY).then(() => 'outside');
      const waiting = async () => {
        try {
          await Promise.all([go(), ctx.scope(() => ctx.sleep(9 * DAY).then(() => echo('late')))]);
        } finally {
          await echo('tidy');
        }
      };
      const reason = await ctx.scope(waiting, { timeoutMs: DAY }).catch((error) => error.reason);
      return [reason, await outside, await ctx.sleep(9 * DAY).then(() => 'end')];
    });
    expect(await run.result()).toEqual(['timeout', 'outside', 'end']);
    expect(box.calls).toEqual([['echo', 'tidy']]);
  });

  test('a scope that is between two waits fails at the next', async () => {
    const { run, names } = await start(async (ctx) => {
      const shared = echo(1);
      const scope = ctx.scope(() => shared.then(() => hold(2)));
      scope.cancel();
      return scope.catch((error) => error instanceof CancelledError);
    });
    expect([await run.result(), names()]).toEqual([true, ['echo']]);
  });

  test('the cancellation of the run reaches a branch that has outlived its scope', async () => {
    const { run, names } = await start(async (ctx) => {
      const { branch } = await ctx.scope(async () => ({ branch: go().catch(() => echo('seen')) }));
      await branch;
    });
    await run.cancel();
    await expect(run.result()).rejects.toThrow('is cancelled');
    expect(names()).toEqual(['echo']);
  });
});

describe('messages', () => {
  test('early signals wait in order, and a timeout loses none', async () => {
    const number = signal('number', { schema: z.number() });
    const { run } = await start(async (ctx) => {
      const missed = await number({ timeoutMs: 0 });
      await ctx.sleep(DAY);
      return [missed ?? 'none', await number(), await number({ timeoutMs: 0 }), await go()];
    });
    for (const data of ['first', 1, 'middle', 2, 'last']) await run.signal('number', data);
    await run.signal(go);
    expect(await run.result()).toEqual(['none', 1, 2, true]);
  });

  test('a removed handler leaves signals waiting, and its replacement in place', async () => {
    const { run } = await start(async (ctx) => {
      const seen: unknown[] = [];
      const removeFirst = ctx.on(go, () => seen.push('replaced'));
      const removeSecond = ctx.on(go, (data) => {
        seen.push(data);
        removeSecond();
      });
      removeFirst();
      await ctx.sleep(DAY);
      return [seen, await go(), await go()];
    });
    for (const data of [1, 2, 3]) await run.signal(go, data);
    expect(await run.result()).toEqual([[1], 2, 3]);
  });

  test('polling takes every signal', async () => {
    const { run, box } = await start(async (ctx) => {
      const poll = async () => (await go({ timeoutMs: 0 })) ?? null;
      const first = await poll();
      await ctx.sleep(DAY);
      return [first, await poll(), await poll(), await poll(), await poll()];
    });
    await box.skip(1000);
    for (const data of [0, 1, 2]) await run.signal(go, data);
    expect([await run.result(), warnings]).toEqual([[null, 0, 1, 2, null], []]);
  });

  test('a wait behind one that has lost a race pauses the run', async () => {
    const { run } = await start(async (ctx) => {
      for (let i = 0; i < 2; i++) await Promise.race([go(), ctx.sleep(1)]);
    });
    await expect(run.result()).rejects.toThrow(/an earlier wait is still open.*functions.test.ts/);
    await run.retry({ accept: true });
    expect(await run.result()).toBeNull();
  });

  test('waits that no race has left behind take signals in order', async () => {
    const { run, box } = await start(async (ctx) => {
      const lost = ctx.scope(() => go());
      await Promise.race([lost, ctx.sleep(1)]);
      const kept = [go()];
      lost.cancel();
      await echo(null);
      kept.push(go());
      await echo(null);
      return Promise.all(kept);
    });
    await box.skip(1000);
    for (const data of [1, 2]) await run.signal(go, data);
    expect(await run.result()).toEqual([1, 2]);
  });

  test.each([undefined, 'any', 'run'] as const)('a used event, since %s', async (since) => {
    const approved = event<number>('approved', since && { since });
    const { run, box } = await start(
      async () => (await approved({ subject: 'trip' }, { timeoutMs: DAY })) ?? null,
    );
    await box.publish('approved', 20, { subject: 'trip' });
    expect(await run.result()).toBe(20);

    const second = await box.start('flow');
    if (!since) {
      await expect(second.result()).rejects.toThrow('has already taken the event');
      await second.retry();
    }
    expect(await second.result()).toBe(since === 'any' ? 20 : null);
  });

  test('a continuation waits for handlers, and passes on the other signals', async () => {
    const add = signal<string>('add');
    const { run, box } = await start(async (ctx, input) => {
      let text = (input ?? '') as string;
      let hasBegun = false;
      ctx.on(add, async (letter) => {
        hasBegun = true;
        await ctx.sleep(1000);
        text += letter;
      });
      if (text.length === 3) return text;
      await ctx.until(() => hasBegun);
      return ctx.continueWith(() => text);
    });
    for (const letter of 'abc') await run.signal(add, letter);
    expect(await run.result()).toBe('abc');
    expect(box.elapsedMs).toBeGreaterThan(1000);
  });

  test('conditions wake one at a time, so they can guard a lock', async () => {
    const { run } = await start(async (ctx) => {
      let [isLocked, total] = [false, 0];
      const increment = async () => {
        await ctx.until(() => !isLocked);
        isLocked = true;
        total = ((await echo(total)) as number) + 1;
        isLocked = false;
      };
      await Promise.all([increment(), increment(), increment()]);
      return total;
    });
    expect(await run.result()).toBe(3);
  });

  test('an update that can never be answered is refused when the function returns', async () => {
    const ask = update('ask');
    const { run } = await start(async (ctx) => {
      ctx.on(ask, () => ctx.until(() => false));
      await ctx.sleep(DAY);
      return 'done';
    });
    await expect(run.update(ask)).rejects.toMatchObject({ name: 'RejectedError' });
    expect(await run.result()).toBe('done');
  });

  test('a published event reaches only the wait that it correlates with', async () => {
    const paid = event<{ order: number }>('paid');
    const { run, box } = await start(() =>
      Promise.all([
        paid({ subject: 'a' }, { timeoutMs: DAY }).then((data) => data ?? 'unpaid'),
        paid({ 'data.order': 2 }),
        signal('paid')({ timeoutMs: DAY }).then((data) => data ?? 'no signal'),
      ]),
    );
    await box.publish('paid', { order: 2 }, { subject: 'b' });
    expect(await run.result()).toEqual(['unpaid', { order: 2 }, 'no signal']);
  });

  test('a function starts children, and signals another workflow', async () => {
    const double = workflow('double', '1.0.0', async (ctx, n: number) => 2 * n);
    const relay = workflow('relay', '1.0.0', async () => await go());
    const { run, box } = await start(
      async (ctx) => {
        const { workflowId } = await child(relay, { wait: false })(null);
        await ctx.sleep(1);
        await ctx.signal(workflowId, go, await child(double)(21));
        return [workflowId, await ctx.signal('nobody', go).catch((error) => error.status)];
      },
      { workflows: [double, relay] },
    );
    const [id, status] = (await run.result()) as [string, number];
    expect([await box.workflow(id).result(), status]).toEqual([42, 404]);
  });

  test('a human task is decided or expires', async () => {
    const review = human<{ ok: boolean }>('review');
    const { run, box } = await start(async () => {
      const options = { groups: ['staff'], timeoutMs: DAY };
      return [(await review('First', options))?.value, (await review('Second', options)) ?? 'late'];
    });
    await box.decide(box.tasks[0], { ok: true });
    expect(await run.result()).toEqual([{ ok: true }, 'late']);
    expect(box.tasks.map((task) => task.arguments.title)).toEqual(['First', 'Second']);
  });
});

describe('mistakes', () => {
  let count = 0;
  const cases: [string, (ctx: Context) => Promise<unknown>, string | RegExp][] = [
    ['an exception', async () => (null as never)['x'], /functions.test.ts:\d+: TypeError.*\n +at /],
    ['a changed argument', async () => [await echo(++count), await echo(0)], 'history has echo('],
    ['a native timer', () => nativeSleep(1), 'awaits something that is not recorded'],
    ['a missing await', async () => void echo(1), /functions.test.ts:\d+: echo is not awaited/],
    ['a lost error that blocks', (ctx) => (refuse(), ctx.until(() => false)), 'nothing awaits'],
    [
      'a Date as a result',
      (ctx) => ctx.step('d', () => ({ at: new Date() })),
      'value.at is a Date',
    ],
    ['a Date as an input', () => echo([new Date()]), 'value[0] is a Date'],
    ['a Map as the output', async () => new Map(), 'an instance of Map'],
    [
      'a random number in a step',
      (ctx) => ctx.step('a', () => ctx.uuid(), { retry: { retries: 0 } }),
      'inside a step',
    ],
    [
      'a handler for each of too many types',
      (ctx) => {
        for (let i = 0; i < 64; i++) ctx.on(signal(`reply-${i}`), () => undefined);
        return go();
      },
      /65 types.*that ctx.on returns/,
    ],
    ['no correlation', () => event('paid')({}), 'needs a correlation'],
    [
      'an error after finally',
      () => refuse().finally(() => echo(1)),
      'retry does not repeat refuse',
    ],
    [
      'a step in a step',
      (ctx) => ctx.step('a', () => echo(1), { retry: { retries: 0 } }),
      'inside a step',
    ],
    [
      'a state that a handler could still change',
      async (ctx) => (ctx.on(go, async () => undefined), ctx.continueWith(1)),
      'pass a function',
    ],
  ];
  test.each(cases)('%s opens an incident', async (_, body, text) => {
    await expect((await start(body)).run.result()).rejects.toMatchObject(incident(text));
  });

  test("the sandbox warns once of the system's date in an argument", async () => {
    const today = new Date().toDateString();
    const { run, box } = await start(
      async (ctx) => {
        await undo(ctx.now.toDateString());
        await undo(today);
      },
      { steps: [undo] },
    );
    await run.result();
    await (await box.start('flow')).result();
    expect(warnings).toEqual([expect.stringMatching(/functions.test.ts:\d+: .* system's date/)]);
  });

  test('a branch can fail before it is awaited', async () => {
    const { run } = await start(async (ctx) => {
      const branch = (async () => await refuse())();
      await ctx.sleep(DAY);
      return branch.catch((error: StepFailedError) => error.status);
    });
    expect(await run.result()).toBe(402);
  });

  test('a branch can throw its own error before it is awaited', async () => {
    const listener = vi.fn();
    process.on('unhandledRejection', listener);
    onTestFinished(() => void process.off('unhandledRejection', listener));

    const { run } = await start(async (ctx) => {
      const branch = refuse().catch(() => Promise.reject(new Error('declined')));
      await ctx.sleep(DAY);
      return branch.catch((error: Error) => error.message);
    });
    expect([await run.result(), listener.mock.calls]).toEqual(['declined', []]);
  });

  test('corrected code continues the run, and repeats no step', async () => {
    let isBroken = true;
    const { run, names } = await start(async () => {
      await echo(1);
      if (isBroken) throw new RangeError('typo');
      return await echo(2);
    });
    await expect(run.result()).rejects.toMatchObject(incident('RangeError: typo'));
    isBroken = false;
    await run.retry();
    expect([await run.result(), names()]).toEqual([2, ['echo', 'echo']]);
  });

  test('a schema that is added later drops the signal that has stopped a run', async () => {
    let shout = signal<string>('shout');
    const { run } = await start(async () => (await shout()).toUpperCase());
    await run.signal('shout', 1);
    await expect(run.result()).rejects.toMatchObject(incident('declare its schema'));
    shout = signal('shout', { schema: z.string() });
    await run.retry();
    await run.signal(shout, 'hey');
    expect(await run.result()).toBe('HEY');
  });

  test('only listed exceptions fail the run', async () => {
    const { run } = await start(() => Promise.reject(new RangeError('too far')), {
      failOn: [SyntaxError, RangeError],
    });
    const problem = { title: 'RangeError', detail: 'too far' };
    await expect(run.result()).rejects.toMatchObject({ code: 'WORKFLOW_FAILED', problem });
  });

  test('a sandbox names a missing handler, and a wait that never ends', async () => {
    await expect(start(() => step('absent')(1))).rejects.toThrow('absent has no handler');
    await expect((await start(() => go())).run.result()).rejects.toMatchObject({ code: 'TIMEOUT' });
  });

  test('invalid declarations are rejected', () => {
    expect(() => step('a', { retries: 3 } as never)).toThrow('pass retry');
    expect(() => step('a', { retry: { delayMs: -1 } })).toThrow('retry.delayMs');
    expect(() => step('a', { compensateUnknown: true })).toThrow('no compensate');
    expect(() => step('a', { compensate: hold })).toThrow('only retry and arguments');
    expect(() => step('a', {}, (() => 1) as never)).toThrow('before its options');
    expect(() => step('a/b')).toThrow('cannot be named');
    expect(() => workflow('a', '1.0.0', {} as never)).toThrow('and then its options');
  });
});
