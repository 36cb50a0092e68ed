// Compares the runtime of functions with simple models, over many short sequences.
//
// `Run` stands for the cluster. It gives each turn to one of two hosts, and rejects some turns, so
// every case also checks that caches and replays arrive at the same state.
import assert from 'node:assert/strict';
import { test } from 'vitest';

import { type Context, signal, step, update, workflow } from '../dist/index.js';
import { FunctionHost } from '../dist/functions/host.js';
import { type Json, RULES, type TurnPage } from '../dist/functions/protocol.js';
import { isCompatible } from '../dist/values.js';

type Event = Json & { id?: number };
type Turn = Json & { events: Event[] };
type Body = (ctx: Context) => Promise<unknown>;

const work = step('work');
const stoppable = step('work', { waitForStopMs: 5000 });
const pausing = step('work', { pauseOnError: true });
const validate = (value: unknown) =>
  typeof value === 'number' ? { value } : { issues: [{ message: 'no number' }] };
const numeric = (type: string) => signal<number>(type, { schema: { '~standard': { validate } } });

const range = (length: number) => Array.from({ length }, (_, i) => i);
const result = (id = 0, at = 0): Event => ({ input: 'result', id, value: id, at });
const error = (id: number, at = 0): Event => ({ input: 'error', id, error: { status: 500 }, at });
const message = (type: string, number: number, value: unknown = number): Event => ({
  input: 'signal',
  type,
  signal: `m${number}`,
  value,
  at: 0,
});

const SEEDS = range(60);
const ORDERS = sequences([1, 2, 3], 3).filter((order) => new Set(order).size === 3);
const CANCEL = { input: 'cancel', at: 0 };
const QUIET = { ...console, warn: () => undefined };

function sequences<Item>(items: Item[], length: number): Item[][] {
  if (length === 0) return [[]];
  return sequences(items, length - 1).flatMap((rest) => items.map((item) => [...rest, item]));
}

/** Returns a function that picks items in an order that follows from the seed. */
function picker(seed: number) {
  let state = Math.imul(seed + 1, 0x9e3779b1);
  return <Item>(items: Item[]): Item => {
    state = Math.imul(state, 1664525) + 1013904223;
    return items[(state >>> 16) % items.length];
  };
}

class Run {
  turns: Turn[] = [];
  pending: Event[] = [];
  commands: Event[] = [];
  signals: unknown[] = [];
  open = new Map<unknown, Event>();
  hosts: FunctionHost[];

  constructor(
    body: Body,
    readonly pick = picker(0),
  ) {
    const flow = workflow('flow', '1.0.0', body);
    this.hosts = range(2).map(() => new FunctionHost([flow], 1, QUIET));
  }

  static async start(seed: number, body: Body): Promise<Run> {
    const run = new Run(body, picker(-seed));
    await run.give({ input: 'start', value: null, run: 'r', workflowId: 'w', at: 0 });
    return run;
  }

  async give(...given: Event[]): Promise<void> {
    this.pending.push(...given);
    while (!this.turns.at(-1)?.uncaught) {
      const inputs = this.pending.filter(({ type }) => !type || this.signals.includes(type));
      if (inputs.length === 0 && !this.turns.at(-1)?.more) return;

      const host = this.pick(this.hosts);
      const { outcome, members, turn } = await this.offer(host, inputs);
      assert.equal(outcome, 'completed', members);
      if (!turn) return;

      const isAccepted = this.pick(range(8)) > 0;
      host.settle(`f${this.turns.length + 1}`, isAccepted);
      if (isAccepted) this.record(JSON.parse(turn));
    }
  }

  offer(host: FunctionHost, inputs: Event[]) {
    const count = this.turns.length;
    const input = { turn: count, fence: count ? `f${count}` : '', inputs };
    return host.turn(
      { fence: `f${count + 1}`, run: 'r', step: 1, type: 'flow:1.0.0', input, rules: RULES },
      async (_, after) => ({ turns: this.turns.slice(after, after + 2), count }) as Json & TurnPage,
    );
  }

  record(turn: Turn): void {
    const count = this.turns.length;
    assert.deepEqual([turn.number, turn.previous], [count + 1, count ? `f${count}` : '']);
    assert.equal(turn.rules, count ? undefined : RULES);
    this.turns.push({ ...turn, fence: `f${count + 1}` });
    this.signals = (turn.signals as string[]) ?? this.signals;

    for (const event of turn.events) {
      if (event.input) {
        const index = this.pending.findIndex((each) =>
          ['input', 'id', 'signal'].every((key) => each[key] === event[key]),
        );
        assert(index >= 0);
        Object.assign(event, ...this.pending.splice(index, 1));
      } else {
        this.commands.push(event);
      }

      if (event.command === 'stop') assert(this.open.delete(event.operation));
      if (!event.id) continue;
      if (event.input || event.command === 'cancel') assert(this.open.delete(event.id));
      else this.open.set(event.id, event);
    }
  }

  /** The inputs of the open steps, and `stop` for a stop. */
  get steps(): unknown[] {
    return [...this.open.values()].filter(({ until }) => !until).map(labelOf);
  }

  get timers(): unknown[] {
    return [...this.open.values()].filter(({ until }) => until).map(labelOf);
  }

  /** Completes an operation. Its report carries the turn if the host has the current function. */
  async finish(label: unknown): Promise<void> {
    const operation = [...this.open.values()].find((each) => labelOf(each) === label);
    assert(operation, `${label} is not open`);
    this.pending.push(result(operation.id));

    const [host, fence] = [this.pick(this.hosts), `f${this.turns.length + 1}`];
    const assigned = { fence, run: 'r', step: 1, type: 'work', input: 0, operation: operation.id };
    const report = await host.carry(
      assigned,
      { outcome: 'completed', members: '' },
      operation.id,
      0,
    );
    const turn = JSON.parse(report.turn ?? '{}');
    const isCurrent = turn.number === this.turns.length + 1;
    host.settle(fence, isCurrent);
    if (isCurrent) this.record(turn);
    await this.give();
  }

  get output(): unknown {
    assert.deepEqual([this.commands.at(-1)?.command, this.signals], ['return', []]);
    return this.commands.at(-1)?.value;
  }
}

function labelOf(command: Event): unknown {
  return command.until ?? command.arguments ?? command.command;
}

test('a turn has as many commands as fit', async () => {
  const cases = [range(512), range(513), [950_000, 0], ...sequences([290_000, 600_000], 3)];
  for (const [seed, sizes] of cases.entries()) {
    const expected: number[][] = [];
    for (const size of sizes) {
      const last = expected.at(-1);
      if (last && last.length < 512 && last.reduce((a, b) => a + b) + size < 900_000)
        last.push(size);
      else expected.push([size]);
    }

    const run = await Run.start(seed, () =>
      Promise.all(sizes.map((size) => work('x'.repeat(size)))),
    );
    const sent = run.turns.map(({ events }) =>
      events.filter((each) => each.command).map((each) => String(each.arguments).length),
    );
    assert.deepEqual(sent, expected);
    assert.equal(run.turns.at(-1)?.more, undefined);
  }
});

test('an input waits for the commands of the previous one', async () => {
  const run = await Run.start(0, async () => {
    const other = work('other');
    await work('first');
    await Promise.all([other, ...range(3).map(() => work('x'.repeat(500_000)))]);
  });
  await run.give(result(2), result(1));
  const kinds = run.turns.map(({ events }) => events.map((each) => each.input ?? 'step').join());
  assert.deepEqual(kinds.slice(1), ['result,step', 'step', 'step,result']);
});

test('the cluster always has the current state', async () => {
  const largest = 'é'.repeat((16_384 - '""'.length) / 2);
  for (const seed of SEEDS) {
    const pick = picker(seed);
    const states = range(6).map(() => pick([1, true, largest, `${largest}x`]));
    const run = await Run.start(seed, async (ctx) => {
      let state: unknown;
      ctx.expose(() => state);
      for (state of states) await work('next');
    });

    for (const state of states) {
      const last = run.turns.filter((turn) => turn.state ?? turn.oversizedState).at(-1);
      const expected = state === `${largest}x` ? [undefined, 16_385] : [state, undefined];
      assert.deepEqual([last?.state, last?.oversizedState], expected, `seed ${seed}`);
      await run.finish('next');
    }
  }
});

test('outcomes arrive in their order, and time never goes back', async () => {
  for (const [seed, [failing, split]] of sequences(range(4), 2).entries()) {
    for (const order of ORDERS) {
      const run = await Run.start(seed, async (ctx) => {
        const seen: unknown[] = [];
        const branch = async (id: number) => seen.push([await work(id).catch(() => -id), +ctx.now]);
        await Promise.all([1, 2, 3].map(branch));
        return seen;
      });

      const inputs = order.map((id) => (id === failing ? error : result)(id, id));
      await run.give(...inputs.slice(0, split), result(99));
      await run.give(...inputs.slice(split));
      const expected = order.map((id, i) => [
        id === failing ? -id : id,
        Math.max(...order.slice(0, i + 1)),
      ]);
      assert.deepEqual([run.output, run.pending], [expected, [result(99)]]);
    }
  }
});

test('a turn ends before an uncaught error', async () => {
  for (const order of ORDERS) {
    for (const seed of range(6)) {
      const position = seed % 3;
      const run = await Run.start(seed, () =>
        seed < 3 ? Promise.all(range(3).map(work)) : Promise.allSettled(range(3).map(pausing)),
      );
      const inputs = order.map((id, i) => (i === position ? error(id) : result(id)));
      await run.give(...inputs);
      assert.equal(run.turns.at(-1)?.uncaught, order[position]);
      assert.deepEqual(run.pending, inputs.slice(position));
    }
  }
});

test('only a new type of message ends a turn early', async () => {
  for (const [seed, types] of sequences(['a', 'b'], 3).entries()) {
    const run = await Run.start(seed, async (ctx) => {
      for (const type of types) {
        await work('next');
        ctx.on(numeric(type), () => undefined);
      }
      await work('last');
      return ctx.isReplaying;
    });

    await run.give(result(1), result(2), result(3));
    const ends = new Set([...types.map((type) => types.indexOf(type) + 1), 3]);
    assert.deepEqual(
      run.turns.slice(1).map(({ events }) => events.at(-2)?.id),
      [...ends],
    );
    await run.finish('last');
    assert.equal(run.output, false);
  }
});

test('the cancel of a scope fails one wait in it: the open one, or else the next', async () => {
  for (const [seed, [isIdle, isNested, isRepeated]] of sequences([true, false], 3).entries()) {
    const run = await Run.start(seed, async (ctx) => {
      const gate = work('gate');
      async function branch(): Promise<unknown> {
        if (isIdle) await gate;
        return work('cancelled').catch(() => work('clean-up'));
      }

      const scope = ctx.scope(isNested ? () => ctx.scope(branch) : branch);
      scope.cancel();
      await gate;
      if (isRepeated) scope.cancel();
      await scope;
    });

    await run.finish('gate');
    await run.finish('clean-up');
    assert.deepEqual(run.commands.map(labelOf), ['gate', 'clean-up', 'return']);
  }
});

test('a wait takes the oldest message of its types', async () => {
  for (const seed of SEEDS) {
    const pick = picker(seed);
    const plan = range(4).map(() => pick(['a', 'b', 'ab']));
    const sent = [...range(5).map(() => pick(['a', 'b'])), ...'abababab'];
    const expected: number[] = [];
    for (const types of plan) {
      expected.push(sent.findIndex((type, i) => types.includes(type) && !expected.includes(i)));
    }

    const run = await Run.start(seed, async (ctx) => {
      const taken = [];
      for (const types of plan) {
        const waits = [...types].map((type) => ctx.scope(() => numeric(type)()));
        taken.push(await Promise.race(waits));
        for (const each of waits) each.cancel();
      }
      return taken;
    });
    await run.give(...sent.map((type, i) => message(type, i)));
    assert.deepEqual([run.output, run.pending.length], [expected, sent.length - 4]);
  }
});

test('a message goes to the oldest open wait', async () => {
  for (const seed of SEEDS) {
    const pick = picker(seed);
    const waits = range(4).map((i) => ({ type: pick(['a', 'b']), timeoutMs: i + 1, value: -1 }));
    const run = await Run.start(seed, () =>
      Promise.all(
        waits.map(async ({ type, timeoutMs }) => (await numeric(type)({ timeoutMs })) ?? -1),
      ),
    );

    for (let number = 0, open = [...waits]; open.length > 0; number++) {
      assert.deepEqual(run.signals, [...new Set(open.map(({ type }) => type))].sort());
      assert.deepEqual(
        run.timers,
        open.map(({ timeoutMs }) => timeoutMs),
      );

      const [wait, action] = [pick(open), pick(['expire', 'malformed', 'send', 'send'])];
      if (action === 'expire') {
        await run.finish(wait.timeoutMs);
        open.splice(open.indexOf(wait), 1);
      } else if (action === 'malformed') {
        await run.give(message(wait.type, number, 'malformed'));
        const last = run.commands.at(-1);
        assert.deepEqual([last?.command, last?.signal], ['reject', `m${number}`]);
      } else {
        await run.give(message(wait.type, number));
        const oldest = open.findIndex(({ type }) => type === wait.type);
        open.splice(oldest, 1)[0].value = number;
      }
    }
    assert.deepEqual(
      run.output,
      waits.map(({ value }) => value),
    );
  }
});

test('a message goes to a wait, or else to the last handler unless that is removed', async () => {
  for (const [seed, plan] of sequences(['on', 'off first', 'off last', 'wait'], 3).entries()) {
    const run = await Run.start(seed, async (ctx) => {
      const removers = [];
      for (const [i, action] of plan.entries()) {
        if (action === 'on') removers.push(ctx.on(numeric('a'), () => work(i)));
        else if (action === 'wait') void numeric('a')().then(() => work(i));
        else removers.at(action === 'off first' ? 0 : -1)?.();
      }
      await ctx.sleep(1);
    });

    const last = plan.lastIndexOf('on');
    const removes = (action: string) =>
      action === 'off last' || (action === 'off first' && plan.indexOf('on') === last);
    const handled = last < 0 || plan.slice(last).some(removes) ? [] : [last, last, last];
    await run.give(...range(3).map((i) => message('a', i)));
    const waits = range(3).filter((i) => plan[i] === 'wait');
    assert.deepEqual(run.steps, [...waits, ...handled].slice(0, 3), plan.join());
  }
});

test('handlers pass a condition one at a time, and delay the end', async () => {
  for (const [seed, arrivals] of sequences([true, false], 5).entries()) {
    const run = await Run.start(seed, async (ctx) => {
      const holders: unknown[] = [];
      ctx.on(update('serve'), async (number) => {
        await ctx.until(() => holders.length === 0);
        holders.push(number);
        await work(number);
        return holders.pop();
      });
      await numeric('a')();
    });

    const queue: number[] = [];
    for (const [number, isArrival] of arrivals.entries()) {
      if (isArrival) {
        queue.push(number);
        await run.give(message('serve', number));
      } else if (queue.length > 0) {
        await run.finish(queue.shift());
      }
      assert.deepEqual(run.steps, queue.slice(0, 1));
    }

    await run.give(message('a', 8), message('serve', 9));
    for (const number of queue) await run.finish(number);
    const replies = run.commands.flatMap((each) => (each.signal ? [each.signal, each.value] : []));
    assert.deepEqual(
      replies,
      range(5).flatMap((i) => (arrivals[i] ? [`m${i}`, i] : [])),
    );
    assert.equal(run.output, null);
  }
});

/** Runs two steps in each stage, next to a step in the background. */
function staged(kinds: string[]): Body {
  return async (ctx) => {
    async function stage(first: number, kind: string): Promise<void> {
      const call = kind === 'stoppable' ? stoppable : work;
      await (kind === 'nested' ? ctx.shield(() => call(first)) : call(first));
      await call(first + 1);
    }
    async function stages(): Promise<void> {
      for (const [i, kind] of kinds.entries()) {
        const isShielded = kind === 'shielded' || kind === 'nested';
        await (isShielded ? ctx.shield(() => stage(2 * i, kind)) : stage(2 * i, kind));
      }
    }

    work('background').catch(() => undefined);
    try {
      return await ctx.scope(stages, { timeoutMs: 1000 }).catch(() => 'interrupted');
    } finally {
      await ctx.shield(() => work('clean-up'));
    }
  };
}

test.each(['cancel', 'timeout'])('a %s ends all work outside shields', async (cause) => {
  const survivors = cause === 'timeout' ? ['background'] : [];
  for (const [seed, kinds] of sequences(
    ['plain', 'stoppable', 'shielded', 'nested'],
    2,
  ).entries()) {
    for (const position of range(4)) {
      const restOfStage = position % 2 ? [position] : [position, position + 1];
      const remaining = { plain: [], stoppable: ['stop'] }[kinds[position >> 1]] ?? restOfStage;

      const run = await Run.start(seed, staged(kinds));
      for (const label of range(position)) await run.finish(label);
      await (cause === 'timeout' ? run.finish(1000) : run.give(CANCEL));
      for (const label of [...remaining, 'clean-up']) {
        assert.deepEqual(run.steps, [...survivors, label], `${kinds} at ${position}`);
        await run.finish(label);
      }
      assert.deepEqual([run.output, run.timers], [cause === 'timeout' ? 'interrupted' : null, []]);
    }
  }
});

test('a replay notices each missing, repeated or changed event', async () => {
  const body = staged(['plain', 'stoppable']);
  const run = await Run.start(0, body);
  for (const label of range(2)) await run.finish(label);
  await run.give(CANCEL);

  const compared = 'command id name type call workflow workflowId operation arguments correlate';
  const free = 'source until timeoutMs retry version value';
  for (const [number, turn] of run.turns.entries()) {
    for (const [index, event] of turn.events.entries()) {
      async function isNoticed(...instead: Event[]): Promise<boolean> {
        const other = new Run(body);
        const events = turn.events.flatMap((each, i) => (i === index ? instead : [each]));
        other.turns = [...run.turns.slice(0, number), { ...turn, events }];
        return (await other.offer(other.hosts[0], [])).members.includes(`in turn ${number + 1},`);
      }

      assert((await isNoticed()) && (await isNoticed(event, event)), JSON.stringify(event));
      for (const key of event.command ? `${compared} ${free}`.split(' ') : []) {
        assert.equal(await isNoticed({ ...event, [key]: 'other' }), compared.includes(key), key);
      }
    }
  }
});

test('arguments are equal apart from null members', () => {
  const wrap = (x: unknown) => [x, [x], [x, 2], [2, x], { a: x }, { valueOf: x, a: 2 }];
  const values = [null, 0, 2, false, '', '2', [], {}].flatMap(wrap).flatMap(wrap);
  // An undefined member is omitted, but an undefined item is written as null.
  const texts = values.map((value) => JSON.stringify([value], (_, part) => part ?? undefined));

  for (const [i, j] of sequences(range(values.length), 2)) {
    if (isCompatible(values[i], values[j]) !== (texts[i] === texts[j])) {
      assert.fail(JSON.stringify([values[i], values[j]]));
    }
  }
});
