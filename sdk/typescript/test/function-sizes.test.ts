// Functions at the limits of a turn, at zero, and after long histories.
import { createHash } from 'node:crypto';

import { expect, onTestFinished, test } from 'vitest';

import {
  child,
  type Context,
  event,
  human,
  signal,
  type Step,
  step,
  StepError,
  workflow,
} from '../dist/index.js';
import { problemOf } from '../dist/functions/errors.js';
import { FunctionHost } from '../dist/functions/host.js';
import { type Command, type Input, isInput, type Turn } from '../dist/functions/protocol.js';
import { checked, copied } from '../dist/functions/values.js';
import { Sandbox } from '../dist/testing.js';

type Body = (ctx: Context) => Promise<unknown>;
type Recorded = Turn & { state?: unknown; signals?: string[] };

const work = step('work', ({ input }: Step<unknown>) => input);
const hold = step('hold', () => null, { compensate: step('undo', () => null) });
const go = signal('go');
const START: Input = { input: 'start', at: 1000, value: null, run: 'run', workflowId: 'id' };

const range = (count: number) => Array.from({ length: count }, (_, index) => index);
const commandsOf = ({ events }: Turn) => events.filter((each): each is Command => !isInput(each));
const idOf = (each: Input) => ('id' in each ? each.id : 0);

function result(id: number, value: unknown = null, at = 1000): Input {
  return { input: 'result', id, value, at };
}

function chooser(seed: number) {
  return (limit: number) => (seed = (seed * 48_271) % 2_147_483_647) % limit;
}

function hostOf(body: Body, cacheSize = 10) {
  const quiet = { ...console, warn: () => undefined };
  return new FunctionHost([workflow('flow', '1.0.0', body)], cacheSize, quiet);
}

/** Records the turns of one run as the cluster does, and returns them in pages of three. */
class Run {
  readonly turns: Recorded[] = [];
  /** The position of each page that was read. */
  readonly reads: number[] = [];

  constructor(readonly id = 'run') {}

  async take(host: FunctionHost, inputs: Input[], isAccepted = true): Promise<Recorded> {
    const { id, turns } = this;
    const fence = `${id}-${turns.length + 1}`;
    const input = { turn: turns.length, fence: turns.at(-1)?.fence ?? '', inputs };
    const assigned = { fence, run: id, step: 1, type: 'flow:1.0.0', input };
    const report = await host.turn(assigned, async (_, after) => {
      this.reads.push(after);
      return { turns: turns.slice(after, after + 3), count: turns.length };
    });
    if (!report.turn) throw new Error(report.members);
    host.settle(fence, isAccepted);

    const turn = JSON.parse(report.turn) as Recorded;
    expect(Buffer.byteLength(report.turn)).toBeLessThan(1 << 20);
    expect(turn).toMatchObject({ number: turns.length + 1, previous: input.fence });
    const events = turn.events.map((each) =>
      isInput(each) ? (inputs.find((given) => idOf(given) === idOf(each)) as Input) : each,
    );
    if (isAccepted) turns.push({ ...turn, fence, events });
    return turn;
  }
}

const firstCommands = async (body: Body) => commandsOf(await new Run().take(hostOf(body), [START]));

async function start(body: Body) {
  const flow = workflow('flow', '1.0.0', body);
  const box = new Sandbox({ workflows: [flow], steps: [work, hold] });
  onTestFinished(() => box.close());
  return { box, run: await box.start(flow, null) };
}

test.each([0, 1])('with a cache of %d, full turns lose no command', async (cacheSize) => {
  const bursts = [511, 1, 512, 513].map((count) => range(count).map(() => 0));
  bursts.splice(1 + cacheSize, 0, [200_000], [200_000, 1], [1, 320_000, 1]);
  const branch = async (burst: number[]) => {
    await work('first');
    await Promise.all(burst.map((size) => work('€'.repeat(size))));
  };
  const [host, run] = [hostOf(() => Promise.all(bursts.map(branch)), cacheSize), new Run()];

  let turn = await run.take(host, [START]);
  const pending = bursts.map((_, index) => result(index + 1));
  const sent = [];
  while (pending.length > 0 || turn.more) {
    turn = await run.take(host, pending);
    const consumed = turn.events.filter(isInput).map(idOf);
    expect(consumed).toEqual(pending.splice(0, consumed.length).map(idOf));
    expect(commandsOf(turn).length).toBeLessThanOrEqual(512);
    sent.push(...commandsOf(turn).map((each) => (each.arguments as string).length));
  }
  expect(sent).toEqual(bursts.flat());
});

test('a run under rules 1 is not replayed', async () => {
  const [host, run] = [hostOf(() => work('first'), 0), new Run()];
  await run.take(host, [START]);
  expect(run.turns[0]?.rules).toBe(2);

  delete run.turns[0]?.rules;
  await expect(run.take(host, [result(1)])).rejects.toThrow('the SDK of 0.8.0');
});

test.each([0, 1, 3])('two workers that cache %d runs read only what they miss', async (size) => {
  const body: Body = async (ctx) => {
    let state: unknown = 'first';
    ctx.expose(() => state);
    for (;;) state = await work(state);
  };
  const choose = chooser(size + 1);
  const runs = range(5).map((index) => new Run(`run${index}`));
  // The model of a cache has the number of turns of each run, least recently used first.
  const workers = range(2).map(() => ({ host: hostOf(body, size), cache: new Map<Run, number>() }));

  for (let round = 0; round < 150; round++) {
    const run = runs[choose(1 + choose(5))] as Run;
    const { host, cache } = workers[choose(2)] as (typeof workers)[number];
    const [count, known] = [run.turns.length, cache.get(run) ?? 0];
    const value = count > 0 ? [0, false, null][choose(3)] : 'first';
    const isAccepted = choose(10) > 0;

    await run.take(host, [count > 0 ? result(count, value) : START], isAccepted);
    const pages = range(Math.ceil((count - known) / 3)).map((page) => known + 3 * page);
    expect(run.reads.splice(0)).toEqual(pages);

    cache.delete(run);
    if (!isAccepted) continue;
    expect(run.turns.filter((turn) => 'state' in turn).at(-1)?.state).toBe(value);
    cache.set(run, count + 1);
    if (cache.size > size) cache.delete([...cache.keys()][0] as Run);
  }
});

test('a cached function of another history is replayed', async () => {
  const body = async () => [await work(1), await work(2)];
  const [host, other, lost, kept] = [hostOf(body), hostOf(body), new Run(), new Run()];
  for (const input of [START, result(1, 'lost')]) await lost.take(host, [input]);
  for (const input of [START, result(1, 'kept')]) await kept.take(other, [input]);
  (kept.turns[1] as Turn).fence = 'after-a-restore';

  expect(commandsOf(await kept.take(host, [result(2)]))).toMatchObject([{ value: ['kept', null] }]);
});

test('a replay notices each change of a target, and shows it inside a long value', async () => {
  const bodies: ((word: string) => Body)[] = [
    (word) => () => step(word, { name: 'same' })(0),
    (word) => () => step('same', { name: word })(0),
    (word) => () => child(word, { name: 'same' })(0),
    (word) => () => event('paid')({ subject: 'same', 'data.id': word }),
    (word) => (ctx) => ctx.signal(word, 'go', 0),
    (word) => () => work(`${'x'.repeat(5000)}${word}${'y'.repeat(5000)}`),
  ];

  for (const body of bodies) {
    const run = new Run();
    await run.take(hostOf(body('old')), [START]);
    await expect(run.take(hostOf(body('new')), [result(1)])).rejects.toThrow(
      body === bodies.at(-1) ? /xnewy.{1,300}xoldy/ : 'in turn 1',
    );
  }
});

test('names, correlations and types of signals are accepted up to their limits', async () => {
  const paths = (count: number) => Object.fromEntries(range(count).map((n) => [`data.a${n}`, n]));
  const bodies: ((excess: number) => Body)[] = [
    (excess) => (ctx) => ctx.step('é'.repeat(64) + 'x'.repeat(excess), () => 1),
    (excess) => () => event('paid')(paths(4 + excess)),
    (excess) => () => Promise.all(range(64 + excess).map((n) => signal(`s${n}`)())),
    (excess) => () => step('a', { retry: { retries: 0, factor: 1, delayMs: 0 - excess } })(0),
  ];

  for (const body of bodies) {
    await firstCommands(body(0));
    await expect(firstCommands(body(1))).rejects.toThrow('Error in workflow code');
  }
});

test('the clock never runs backwards, and random values keep their formula', async () => {
  const host = hostOf(async (ctx) => {
    await Promise.all([work(1), work(2)]);
    return [+ctx.now, ...range(300).map(() => ctx.random())];
  });
  const run = new Run();
  await run.take(host, [START]);

  const turn = await run.take(host, [result(1, null, 5000), result(2, null, 3000)]);
  const digests = range(300).map((n) =>
    createHash('sha256')
      .update(`run:${n + 1}`)
      .digest(),
  );
  const values = digests.map((digest) => digest.readUIntBE(0, 6) / 2 ** 48);
  expect(commandsOf(turn)).toMatchObject([{ value: [5000, ...values] }]);
});

test('a timeout of zero expires, and a sleep is never too short', async () => {
  const now = { timeoutMs: 0 };
  const { box, run } = await start(async (ctx) => {
    const seen = [
      await ctx.until(() => false, now),
      await ctx.until(() => true, now),
      await go(now),
      await event('paid')({ subject: 'a' }, now),
      await human('review')('t', { users: ['u'], ...now }),
      await ctx.scope(() => go(), now).catch((error: Error) => error.name),
    ];
    for (const duration of [0, -5, new Date(0), 0.1, 2 ** 40]) await ctx.sleep(duration);
    return seen.map(String).join();
  });

  expect(await run.result()).toBe('false,true,undefined,undefined,undefined,CancelledError');
  expect(box.elapsedMs).toBe(2 ** 40 + 1);
});

test('zero is an option like any other', async () => {
  const options = { timeoutMs: 0, retry: { retries: 0, delayMs: 0, maxDelayMs: 0 } };
  expect(
    await firstCommands(() => Promise.all([step('a', options)(0), child('b', options)(false)])),
  ).toMatchObject([
    { timeoutMs: 1, retry: options.retry, arguments: 0 },
    { timeoutMs: 1, arguments: false },
  ]);

  const calls = [step('a', { compensate: step('undo', { retry: options.retry }) })];
  const schedule = { everyMs: 1000, catchUpMs: 0 };
  const text = workflow('flow', '1.0.0', async () => 1, { calls, schedule }).definition();
  expect(text).toContain('"attempt":{"count":0}');
  for (const key of ['delay', 'maxDelay', 'catchUp']) {
    expect(text).toContain(`"${key}":{"milliseconds":0}`);
  }
});

test('waiters get falsy data in order, after some of them have left', async () => {
  const { box, run } = await start(async () => {
    const waits = range(6).map((n) => (n % 3 === 1 ? go({ timeoutMs: 5 }) : go()));
    const all = await Promise.all([...waits, event('paid')({ subject: 'a' })]);
    return all.map((each) => each ?? 'left');
  });

  await box.skip(5);
  for (const data of [0, '', false, null]) await run.signal(go, data);
  await box.publish('paid', 0, { subject: 'a' });
  expect(await run.result()).toEqual([0, 'left', '', false, 'left', true, 0]);
});

test('one input wakes a whole chain of conditions', async () => {
  const commands = await firstCommands(async (ctx) => {
    const order: number[] = [];
    const link = (n: number) => ctx.until(() => order.length === n).then(() => order.push(n));
    await Promise.all(range(150).reverse().map(link));
    return order;
  });
  expect(commands).toMatchObject([{ value: range(150) }]);
});

test.each([true, false])('a cancel reaches a whole tree of scopes (open: %s)', async (isOpen) => {
  const { run } = await start(async (ctx) => {
    let cancelled = 0;
    const leaf = () => ctx.sleep(1).then(() => ctx.sleep(1000));
    const grow = async (depth: number): Promise<unknown> => {
      const parts = [
        ...[leaf(), ctx.sleep(1000)].map((wait) => wait.catch(() => cancelled++)),
        ...range(depth > 0 ? 2 : 0).map(() => ctx.scope(() => grow(depth - 1))),
      ];
      return isOpen || depth === 3 ? Promise.all(parts) : null;
    };

    await ctx.scope(() => grow(3), { timeoutMs: 10 });
    await ctx.sleep(1);
    return cancelled;
  });
  expect(await run.result()).toBe(30);
});

test.each([0, 1, 2])('the error at position %d is not lost among handled ones', async (lost) => {
  const host = hostOf(async () => {
    const steps = range(3).map((n) => step(`work${n}`)(n));
    await work('last');
    await Promise.allSettled(steps.filter((_, index) => index !== lost));
  });
  const run = new Run();
  await run.take(host, [START]);
  for (const n of range(3)) {
    await run.take(host, [{ input: 'error', id: n + 1, at: 1000, error: { detail: `no ${n}` } }]);
  }
  const last = await run.take(host, [result(4)]);
  expect(commandsOf(last)).toMatchObject([{ command: 'return', unread: `work${lost}` }]);
});

test.each([false, true])('the last of many compensations decides (late: %s)', async (isLate) => {
  const { run } = await start(async (ctx) => {
    const branch = () => ctx.sleep(5).then(() => hold());
    let late;
    for (const round of range(4)) {
      await hold();
      if (isLate && round === 3) late = ctx.scope(branch);
      await ctx.compensate();
    }
    return late ?? branch();
  });
  const ending = await run.result().catch((error: { code: string }) => error.code);
  expect(ending).toBe(isLate ? 'INCIDENT_OPEN' : null);
});

test('a copy has only what JSON carries', () => {
  const given = JSON.parse('{"__proto__":{"a":[-0]},"zero":-0,"text":"😀"}');
  const expected = JSON.parse('{"__proto__":{"a":[0]},"zero":0,"text":"😀"}');
  for (const extra of [{}, { [Symbol('hidden')]: {} }, { absent: undefined }]) {
    const copy = copied({ ...given, ...extra }) as object;
    expect(Reflect.ownKeys(copy)).toEqual(Object.keys(expected));
    expect(Object.values(copy)).toEqual(Object.values(expected));
    expect(Object.values(copy)[0]).not.toBe(Object.values(given)[0]);
  }
});

test.each([0, 1, 31, 32, 33, 50])('a value at depth %d is copied and checked', (depth) => {
  const nested = (leaf: unknown) =>
    range(depth).reduce((inner, n) => (n % 2 ? { a: 0, inner } : [0, inner]), leaf);

  for (const copy of [copied, (value: unknown) => checked('it', value)]) {
    const leaf = [-0, '', false, null, Number.MAX_SAFE_INTEGER];
    const made = copy(nested(leaf));
    leaf.push('changed');
    expect(made).toEqual(nested([0, '', false, null, Number.MAX_SAFE_INTEGER]));
  }
  for (const wrong of [NaN, -Infinity, new Date(0), new Map(), [undefined]]) {
    expect(() => checked('it', nested(wrong))).toThrow(TypeError);
  }
});

test('a long error is cut between characters', () => {
  expect(problemOf(new StepError(`x${'😀'.repeat(3000)}`)).detail).toBe(`x${'😀'.repeat(2047)}`);
});
