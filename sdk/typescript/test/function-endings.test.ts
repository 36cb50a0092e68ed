// What a cancellation, a continuation and a return do to work that is still owed.
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';

import {
  child,
  type Context,
  signal,
  type Step,
  step,
  StepError,
  workflow,
} from '../dist/index.js';
import { Execution } from '../dist/functions/execution.js';
import { Journal } from '../dist/functions/journal.js';
import { Simulator } from '../dist/functions/simulator.js';
import { Sandbox } from '../dist/testing.js';
import { Warnings } from '../dist/values.js';

type Body = (ctx: Context, input: unknown) => Promise<unknown>;

const [STEP_MS, DAY] = [1000, 86_400_000];
const work = step<string>('work');
const go = signal('go');
const nap = workflow('nap', '1.0.0', (ctx) => ctx.sleep(DAY).then(() => ctx.workflowId));
let warnings: string[];

beforeEach(() => {
  warnings = [];
  vi.spyOn(console, 'warn').mockImplementation((_, text) => warnings.push(text));
  return () => void vi.restoreAllMocks();
});

/** `done` has the steps that were not revoked. The step `bad` fails. */
async function start(body: Body) {
  const send = vi.spyOn(Simulator.prototype, 'send');
  const done: string[] = [];
  async function mock(label: string, own: Step) {
    await box.sleep(STEP_MS);
    if (label === 'bad') throw new StepError('forbidden', { status: 403, effect: 'none' });
    if (!own.signal.aborted) done.push(label);
  }

  const flow = workflow('flow', '1.0.0', body);
  const box = new Sandbox({ workflows: [flow, nap], mocks: { work: mock } });
  onTestFinished(() => box.close());
  const run = await box.start(flow, null, { id: 'flow' });

  /** Returns whether the cancelled run is settled. */
  async function cancel(): Promise<boolean> {
    await run.cancel();
    await box.skip(DAY);
    const simulator = send.mock.contexts[0] as Simulator;
    const shown = await simulator.send('{"request":"show","workflowId":"flow"}');
    expect(shown).toMatchObject({ status: 'cancelled' });
    return !(shown as { unknownSteps?: unknown[] }).unknownSteps?.length;
  }
  return { box, run, done, cancel };
}

const transfer = (ctx: Context) => ctx.shield(() => work('debit').then(() => work('credit')));
const guarded = (ctx: Context, label: string) => go().finally(() => ctx.shield(() => work(label)));

function race(ctx: Context, ...branches: (() => Promise<unknown>)[]) {
  const scopes = branches.map((branch) => ctx.scope(branch));
  return Promise.race(scopes).finally(() => scopes.forEach((scope) => scope.cancel()));
}

test.each<[string, string[], Body]>([
  [
    'a shield',
    ['debit', 'credit', 'tidy'],
    (ctx) =>
      transfer(ctx)
        .then(() => work('next'))
        .finally(() => work('tidy')),
  ],
  ['a shield in Promise.all', ['debit', 'credit'], (ctx) => Promise.all([transfer(ctx), go()])],
  ['Promise.any', ['tidy'], (ctx) => Promise.any([guarded(ctx, 'tidy'), go()])],
  ['a race', ['tidy'], (ctx) => race(ctx, go, () => go().finally(() => work('tidy')))],
  [
    'a clean-up that catches its error',
    [],
    () => go().finally(() => work('bad').catch(() => null)),
  ],
])('a cancel settles %s after %j', async (_, steps, body) => {
  const { done, cancel } = await start(body);
  expect([await cancel(), done]).toEqual([true, steps]);
});

test.each<[string, Body]>([
  ['fails', (ctx) => guarded(ctx, 'bad')],
  ['throws', () => go().finally(() => Promise.reject(new Error('typo')))],
  ['takes too long', (ctx) => go().finally(() => ctx.sleep(DAY))],
  ['cannot resume', (ctx) => go().finally(() => ctx.until(() => false))],
  ['fails behind Promise.all', (ctx) => Promise.all([guarded(ctx, 'bad'), go()])],
  [
    'fails during another',
    (ctx) => Promise.all([guarded(ctx, 'bad'), go()]).finally(() => ctx.sleep(2 * STEP_MS)),
  ],
])('a clean-up that %s leaves the run unsettled', async (_, body) => {
  expect(await (await start(body)).cancel()).toBe(false);
});

test('a shield holds against a timeout', async () => {
  const { run, done } = await start((ctx) =>
    ctx.scope(() => transfer(ctx), { timeoutMs: 1 }).catch((error) => error.reason),
  );
  expect([await run.result(), done]).toEqual(['timeout', ['debit', 'credit']]);
});

test.each([
  ['tidy', null],
  ['bad', 'INCIDENT_OPEN'],
])('a return waits for the shielded step %s of a loser', async (label, ending) => {
  const { run, box } = await start((ctx) =>
    race(
      ctx,
      () => ctx.sleep(1),
      () => guarded(ctx, label),
    ),
  );
  expect([await run.result().catch(({ code }) => code), box.elapsedMs]).toEqual([
    ending,
    STEP_MS + 1,
  ]);
});

test.each([
  [DAY, STEP_MS],
  [10, 11],
])('waitForStopMs of %d ends after %d ms', async (waitForStopMs, elapsedMs) => {
  const { run, box } = await start((ctx) =>
    ctx
      .scope(() => step('work', { waitForStopMs })('slow'), { timeoutMs: 1 })
      .catch((error) => error.reason),
  );
  expect([await run.result(), box.elapsedMs]).toEqual(['timeout', elapsedMs]);
});

describe('a cancel that arrives while a timeout is held back', () => {
  const stoppable = () => step('work', { waitForStopMs: DAY })('slow');
  const goesOn =
    (held: (ctx: Context) => Promise<unknown>): Body =>
    async (ctx) => {
      await ctx
        .scope(() => held(ctx), { timeoutMs: 1 })
        .catch((error) => (error.reason === 'timeout' ? null : Promise.reject(error)));
      await work('next');
    };

  test.each([
    ['a step that stops', stoppable],
    ['a shield', (ctx: Context) => ctx.shield(() => work('slow'))],
  ])('by %s is not lost', async (_, held) => {
    const { box, done, cancel } = await start(goesOn(held));
    await box.skip(2);
    await cancel();
    expect(done).not.toContain('next');
  });

  test('stays lost in the replay of a turn of 0.8.0', async () => {
    const flow = workflow('flow', '1.0.0', goesOn(stoppable));
    const call = { command: 'step', name: 'work', type: 'work' };
    const events = [
      { input: 'start', at: 0, workflowId: 'flow', run: 'run' },
      { command: 'sleep', id: 1, name: 'timeout', until: 1 },
      { ...call, id: 2, arguments: 'slow' },
      { input: 'result', id: 1, at: 1 },
      { command: 'stop', id: 3, operation: 2 },
      { input: 'cancel', at: 2 },
      { input: 'result', id: 3, at: 3, value: true },
      { ...call, id: 4, arguments: 'next' },
    ];
    const replay = (memo?: object) =>
      new Journal(new Execution(flow, '1.0.0', new Warnings(console))).replay([
        { number: 1, fence: 'fence', rules: 2, events, memo } as never,
      ]);
    await replay();
    await expect(replay({ runtime: 'Node.js 26' })).rejects.toThrow('the history has');
  });
});

test('pauseOnError keeps a lock until the step is repaired', async () => {
  const { run, done } = await start(() =>
    step('work', { pauseOnError: true })('bad').finally(() => work('unlock')),
  );
  await expect(run.result()).rejects.toThrow('forbidden');
  expect(done).toEqual([]);
  await run.skip('by hand');
  expect([await run.result(), done]).toEqual(['by hand', ['unlock']]);
});

test.each<[string, (ctx: Context) => Promise<unknown>]>([
  ['step', () => work('a')],
  ['failed step', () => work('bad')],
  ['scope', (ctx) => ctx.scope(() => work('a'))],
  ['shield', transfer],
])('a settled %s wins a race against a native promise', async (_, begin) => {
  const { run } = await start(async (ctx) => {
    const operation = begin(ctx);
    const isOpen = async () =>
      (await Promise.race([operation, Promise.resolve('open')]).catch(() => null)) === 'open';
    return [await isOpen(), await ctx.sleep(DAY).then(isOpen)];
  });
  expect(await run.result()).toEqual([true, false]);
});

describe('a continuation', () => {
  test('enters no catch block if the function returns it', async () => {
    const { run, done } = await start(async (ctx, input) => {
      while (!input) {
        try {
          await work('charge');
          return ctx.continueWith('next');
        } catch {
          await work('refund');
        }
      }
      return input;
    });
    expect([await run.result(), done, warnings]).toEqual(['next', ['charge'], []]);
  });

  test('waits for a function that ignores its result', async () => {
    const { run, done } = await start(async (ctx, input) => {
      if (input) return input;
      void ctx.continueWith('next');
      await ctx.sleep(DAY);
      return work('late');
    });
    expect([await run.result(), done]).toEqual(['next', ['late']]);
  });

  test.each([false, true])('runs finally (awaited: %s)', async (isAwaited) => {
    const { run, done } = await start(async (ctx, input) => {
      if (input) return input;
      try {
        return isAwaited ? await ctx.continueWith('next') : ctx.continueWith('next');
      } finally {
        await work('flush');
        await work('unlock');
      }
    });
    expect([await run.result(), done, warnings]).toEqual(['next', ['flush', 'unlock'], []]);
  });

  test.each<[string, (ctx: Context) => Promise<unknown>]>([
    [
      'from a background branch',
      async (ctx) => {
        void ctx.sleep(1).then(() => ctx.continueWith('next'));
        for (;;) await ctx.sleep(DAY);
      },
    ],
    ['if the function catches it', (ctx) => ctx.continueWith('next').catch(() => go())],
    [
      'in a loop that ignores it',
      async (ctx) => {
        for (; ; await ctx.sleep(1)) void ctx.continueWith('next');
      },
    ],
  ])('also happens %s', async (_, body) => {
    const { run } = await start(async (ctx, input) => input ?? body(ctx));
    expect(await run.result()).toBe('next');
  });
});

test.each<[string, RegExp, Body]>([
  [
    'equal inline steps',
    /step pay .* pass \{ input/,
    (ctx) => Promise.all([1, 2, 3].map((n) => ctx.step('pay', () => n))),
  ],
  [
    'rows with a count',
    /result of query: an array/,
    (ctx) => ctx.step('query', () => ({ rows: Object.assign([1], { count: 1 }) })),
  ],
  [
    'the logger',
    /^workflowId="flow" run=\S+: 1 of 2$/,
    async (ctx) => {
      ctx.logger.warn('%d of', 1, 2);
      for (const n of [1, 2]) await ctx.step('pay', () => n);
    },
  ],
])('%s logs one line', async (_, line, body) => {
  await (await start(body)).run.result();
  expect(warnings).toEqual([expect.stringMatching(line)]);
});

test('forEach stops the run before any step, and corrected code continues it', async () => {
  let isCorrected = false;
  const { run } = await start(async () => {
    if (isCorrected) return await Promise.all(['a', 'b'].map((each) => work(each)));
    return ['a', 'b'].forEach(async (each) => await work(each));
  });
  await expect(run.result()).rejects.toThrow(/without the outcome .*function-endings.*'work'/);

  isCorrected = true;
  await run.retry();
  expect(await run.result()).toHaveLength(2);
});

test('a replay notices inline steps that have swapped their inputs', async () => {
  const sellers = ['a', 'b'];
  const { run } = await start((ctx) =>
    Promise.all(sellers.reverse().map((input) => ctx.step('pay', () => null, { input }))),
  );
  await expect(run.result()).rejects.toThrow('now does pay("a"), but the history has pay("b")');
});

test('a child gets the ID that is chosen, unless it is taken', async () => {
  const named = () => child(nap, { id: 'chosen' })(null).catch((error) => error.status);
  const { run } = await start((ctx) => Promise.all([named(), ctx.sleep(1).then(named)]));
  expect(await run.result()).toEqual(['chosen', 409]);
});
