// What a random process means. It knows records, a clock and an undo stack, but no YAML or jq, and
// shares no code with the compiler. It rolls dice for the outside world, and notes the results as a
// scenario for the engine.
import { setMaxListeners } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import type { Block, Branch, Exit, Process } from '../../src/designer/model/process';
import { LIST_DEPTH, NUMBERS, type Dice } from './random';

type Data = Record<string, unknown>;

class Leaving extends Error {
  constructor(
    readonly exit: Exit,
    /** The outcome, or the name of the correction. */
    readonly text: string,
  ) {
    super(exit.kind);
  }
}
class Cancelled extends Error {}

/** The run is too long, or two things happen at one instant, in an order that nobody promises. */
class Unusable extends Error {}

interface Race {
  signal: AbortSignal;
  settle: (result: { error: unknown }) => void;
}

/** An exit ends at once everything that runs beside it, up to the request, item or stage. */
function leave(exit: Exit, text: string, { races, outside }: Thread): never {
  const error = new Leaving(exit, text);
  for (const race of races.slice(outside[exit.kind === 'back' ? exit.to : 'record']))
    race.settle({ error });
  throw error;
}

interface Thread {
  records: Record<string, Data>;
  own: Data;
  /** The requests, items, rounds and groups that can undo its steps. */
  scopes: object[];
  /** The kinds of the blocks around it. */
  around: string[];
  races: Race[];
  /** For its own record and each stage around it, how many of the races are outside that. */
  outside: Record<string, number>;
}

export interface Story {
  scenario: Data;
  /** The names of the tasks that were called. */
  calls: string[];
  /** Each exit that was taken, with the two containers around it. */
  exits: string[];
}

const ACTIONS_MAX = 120;

const inside = (blocks: Block[]): Block[] =>
  blocks.flatMap((block) => [
    block,
    ...(block.kind === 'each' ? [] : inside(block.branches.flatMap((each) => each.blocks))),
  ]);

const sendsBack = (block: Block, to: string) =>
  inside([block]).some(({ branches }) =>
    branches.some(({ exit }) => exit?.kind === 'back' && exit.to === to),
  );

/** Returns the members of a record that "Send back" changes, given the blocks of its round. */
function restored(now: Data, old: Data, blocks: Block[]): Data {
  const members: Data = {};
  const keysOf = (block: Block) => {
    if (block.kind === 'ask') return block.fields;
    return Object.keys(
      block.kind === 'step' ? block.results : block.kind === 'set' ? block.values : {},
    );
  };
  const lasting = blocks.filter((block) => block.kind === 'step' && !block.undo).flatMap(keysOf);
  for (const key of blocks.flatMap(keysOf)) if (!lasting.includes(key)) members[key] = old[key];

  const loops = blocks.filter(({ kind }) => kind === 'each');
  const held = inside(loops.flatMap(({ branches }) => branches[0]?.blocks ?? []));
  if (loops.length > 0)
    members.items = (now.items as Data[]).map((item, at) => {
      const before = (old.items as Data[])[at] ?? {};
      const next = { ...item, ...restored(item, before, held) };
      for (const key of ['outcome', 'is_stopped', ...answering(held)])
        next[key] = before[key] ?? null;
      return { ...next, total: Number(next.a) + Number(next.b) };
    });
  return members;
}

const answering = (blocks: Block[]) =>
  blocks
    .filter(({ kind, branches }) => !/choice|parallel|each/.test(kind) && branches.length > 0)
    .map(({ id }) => id);

export async function interpret(process: Process, dice: Dice): Promise<Story | undefined> {
  let [now, actions, serial] = [0, 0, 0];
  let timers: { at: number; fire: () => void }[] = [];
  let undos: { call: string; seen: string; scopes: object[] }[] = [];
  const steps: Record<string, Data[]> = {};
  const events: Data[] = [];
  const blocksOfRecord = new Map<Data, Block[]>();
  const [calls, compensations, exits]: [string[], string[], string[]] = [[], [], []];

  const duration = (ms: number) => `PT${ms / 1000}S`;
  const numbers = (keys: string[]) => Object.fromEntries(keys.map((key) => [key, dice(100)]));
  const store = (record: Data, values: Data) =>
    (Object.assign(record, values).total = Number(record.a) + Number(record.b));
  const valueOf = (ref: string, { records }: Thread) => {
    const [record = '', key = ''] = ref.split('.');
    return records[record]?.[key] as number;
  };
  const fill = (text: string, thread: Thread) =>
    text.replace(/\{(.*?)\}/g, (_, ref: string) => String(valueOf(ref, thread)));
  const proceed = ({ races }: Thread) => {
    if (races.some(({ signal }) => signal.aborted)) throw new Cancelled();
    if (++actions > ACTIONS_MAX) throw new Unusable();
  };

  const sleep = (ms: number, races: Race[]) =>
    new Promise<void>((resolve, reject) => {
      const timer = { at: now + ms, fire: resolve };
      if (ms < Infinity) timers.push(timer);
      for (const race of races)
        race.signal.addEventListener('abort', () => {
          timers = timers.filter((each) => each !== timer);
          reject(new Cancelled());
        });
    });

  /** The first error, or the first result of a race, ends the others and waits for them. */
  async function together<T>(thread: Thread, runs: ((t: Thread) => Promise<T>)[], isRace = false) {
    const end = new AbortController();
    setMaxListeners(0, end.signal);
    let first: { value: T } | { error: unknown } | undefined;
    const settle = (result: typeof first) => {
      first ??= result;
      end.abort();
    };
    const inner = { ...thread, races: [...thread.races, { signal: end.signal, settle }] };
    await Promise.all(
      runs.map((run) =>
        run(inner).then(
          (value) => isRace && settle({ value }),
          (error: unknown) => settle({ error }),
        ),
      ),
    );
    proceed(thread);
    if (first && 'error' in first) throw first.error;
    return first?.value;
  }

  function undo(scope: object, isCommit = false) {
    const due = undos.filter(({ scopes }) => scopes.includes(scope)).reverse();
    undos = undos.filter((each) => !due.includes(each));
    for (const { call, seen } of isCommit ? [] : due) {
      compensations.push(call);
      (steps[call] ??= []).push({ with: { seen }, output: {}, times: 1 });
    }
  }

  /** Returns the branch that the call takes, with what it writes. */
  async function call(block: Block, thread: Thread): Promise<[Branch | undefined, Data]> {
    const { id, branches } = block;
    const takes = 1 + dice(500_000);
    const deadline = branches.find((each) => each.on === 'time');
    const limit = deadline?.time.amount ?? Infinity;
    const choices = branches.filter(({ on }) => on === 'answer' || on === 'error');
    const chosen = choices[dice(choices.length + Number(block.kind === 'step'))];
    const respond = (response: Data) => {
      calls.push(id);
      (steps[id] ??= []).push({ ...response, after: duration(takes), times: 1 });
    };

    let written: Data = { [id]: { answer: chosen?.label ?? 'Done' } };
    let reversal: (typeof undos)[number] | undefined;
    if (block.kind === 'ask') {
      const entered = numbers(block.fields);
      const title = fill(block.subject, thread);
      respond({ with: { title }, output: { ...entered, answer: chosen?.label } });
      written = { ...entered, [id]: { answer: chosen?.label, by: 'approver' } };
    } else if (block.kind === 'step' && block.action.type === 'service') {
      const template = block.action.values.seen ?? '';
      const seen = fill(template, thread);
      const output = numbers(Object.keys(block.results));
      const error = { type: 'communication', status: 404 };
      respond({ with: { body: { seen } }, ...(chosen ? { error } : { output }) });
      if (!chosen) written = { ...output, ...(branches.length > 0 && written) };

      // An undo reads the result of its step, but nothing that is computed from it.
      const records = Object.entries(thread.records).map(
        ([name, data]) => [name, data === thread.own ? { ...data, ...output } : data] as const,
      );
      const later = fill(template, { ...thread, records: Object.fromEntries(records) });
      if (block.undo) reversal = { call: block.undo.call, seen: later, scopes: thread.scopes };
    }

    // A step that has an undo is never abandoned.
    await sleep(Math.min(takes, limit * 60_000), reversal ? [] : thread.races);
    if (reversal && !chosen) undos.push(reversal);
    proceed(thread);
    if (takes > limit * 60_000) return [deadline, { [id]: { answer: deadline?.label } }];
    return [chosen, written];
  }

  function correctionOf(branch: Branch): string {
    const sender = [...blocksOfRecord.values()]
      .flatMap(inside)
      .find(({ branches }) => branches.includes(branch));
    return `${sender?.id}_correction${sender?.branches.indexOf(branch)}`;
  }

  async function take(branch: Branch | undefined, thread: Thread): Promise<void> {
    if (!branch) return;
    await list(branch.blocks, thread);
    const { exit } = branch;
    if (!exit) return;
    exits.push([exit.kind, ...thread.around.slice(-2)].join(' '));
    leave(exit, exit.kind === 'back' ? correctionOf(branch) : fill(exit.outcome, thread), thread);
  }

  async function wait(block: Block, thread: Thread): Promise<void> {
    const group = {};
    const rival = (branch: Branch) => async (inner: Thread) => {
      if (branch.on === 'body') {
        const around = [...inner.around, 'group'];
        await list(branch.blocks, { ...inner, around });
      } else if (branch.on === 'signal') {
        await sleep(dice(2) ? 1 + dice(500_000) : Infinity, inner.races);
        events.push({ after: duration(now), with: { type: branch.signal } });
      } else if ('time' in branch) {
        do await sleep(branch.time.amount * 60_000, inner.races);
        while (branch.on === 'reminder' && (await take(branch, inner), true));
      }
      const taken = branch.on === 'body' ? undefined : branch;
      return [taken, { [block.id]: { answer: taken?.label ?? 'Done' } }] as [Branch, Data];
    };
    const grouped = { ...thread, scopes: [...thread.scopes, group] };
    const isCall = block.kind === 'ask' || block.kind === 'step';
    const rivals = block.branches.filter(({ on }) => !isCall || on === 'reminder').map(rival);
    const own = isCall ? [(inner: Thread) => call(block, inner)] : [];
    const [taken, written = {}] = (await together(grouped, [...own, ...rivals], true)) ?? [];
    store(thread.own, written);
    if (taken && block.kind === 'group') undo(group);
    await take(taken, thread);
  }

  async function scope(name: string, own: Data, blocks: Block[], outer: Thread, isFinal = false) {
    const records = { ...outer.records, [name]: own };
    const outside = { record: outer.races.length };
    const thread = { ...outer, records, own, outside, scopes: [...outer.scopes, own] };
    let isStopped = false;
    try {
      await list(blocks, thread, blocks);
      own.outcome = 'Done';
    } catch (error) {
      if (!(error instanceof Leaving)) throw error;
      own.outcome = error.text;
      if (error.exit.kind === 'stop') undo(own);
      isStopped = error.exit.kind !== 'finish';
    }
    if (name !== 'request') own.is_stopped = isStopped;
    if (isFinal) undo(own, true);
  }

  async function run(block: Block, thread: Thread): Promise<void> {
    proceed(thread);
    const held = { ...thread, around: [...thread.around, block.kind] };
    if (block.kind === 'set') {
      for (const [key, value] of Object.entries(block.values))
        store(thread.own, { [key]: Number(fill(value, thread)) });
    } else if (block.kind === 'choice') {
      const holds = (branch: Branch) =>
        branch.on !== 'case' || valueOf(branch.when.tests[0]?.field ?? '', thread) > 50;
      await take(block.branches.find(holds), thread);
    } else if (block.kind === 'parallel') {
      const runs = block.branches.map((branch) => (inner: Thread) => take(branch, inner));
      await together(held, runs);
    } else if (block.kind === 'each') {
      const items = (thread.own.items as Data[]).map((item) => ({ ...item }));
      const queue = items.filter((item) => !item.is_stopped);
      const worker = async (inner: Thread) => {
        for (let item; (item = queue.shift());)
          await scope(block.id, item, block.branches[0]?.blocks ?? [], inner, block.final);
      };
      await together(held, Array<typeof worker>(block.atATime ?? 1).fill(worker));
      thread.own.items = items;
    } else await wait(block, thread);
  }

  /** Returns the position of the last block that repeats with the first. */
  function extent(blocks: Block[]): number {
    const reach = (at: number) =>
      blocks.findLastIndex((each, index) => index >= at && sendsBack(each, blocks[at]?.id ?? ''));
    let last = reach(0);
    for (let at = 1; at <= last; at++) last = Math.max(last, reach(at));
    return last;
  }

  async function correct(name: string, keys: string[], thread: Thread): Promise<void> {
    const [takes, entered] = [1 + dice(500_000), numbers(keys)];
    const answer = dice(5) > 0 ? 'Submit again' : 'Give up';
    calls.push(name);
    const response = { output: { ...entered, answer }, after: duration(takes), times: 1 };
    (steps[name] ??= []).push(response);
    await sleep(takes, thread.races);
    store(thread.own, { ...entered, [name]: { answer, by: 'approver' } });
    if (answer === 'Give up') leave({ kind: 'stop', outcome: '' }, 'Withdrawn', thread);
  }

  async function stage([first, ...rest]: Block[], thread: Thread): Promise<void> {
    if (!first) return;
    const repeated = inside([first, ...rest]);
    for (;;) {
      const round = { ...thread.own };
      const outside = { ...thread.outside, [first.id]: thread.races.length };
      const inner = { ...thread, outside, scopes: [...thread.scopes, round] };
      try {
        await run(first, inner);
        return await list(rest, inner);
      } catch (error) {
        const exit = error instanceof Leaving ? error.exit : undefined;
        if (exit?.kind !== 'back' || exit.to !== first.id) throw error;
        undo(round);
        store(thread.own, restored(thread.own, round, repeated));
        if (exit.correct) await correct((error as Leaving).text, exit.correct, thread);
      }
      for (const id of answering(repeated)) thread.own[id] = null;
    }
  }

  async function list(blocks: Block[], thread: Thread, whole?: Block[]): Promise<void> {
    if (whole) blocksOfRecord.set(thread.own, whole);
    for (let rest = blocks; rest[0];) {
      const last = extent(rest);
      await (last < 0 ? run(rest[0], thread) : stage(rest.slice(0, last + 1), thread));
      rest = rest.slice(Math.max(last, 0) + 1);
    }
  }

  const entered = (depth: number): Data => ({
    n: serial++,
    ...numbers(NUMBERS),
    ...(depth < LIST_DEPTH && {
      items: Array.from({ length: 3 - depth }, () => entered(depth + 1)),
    }),
  });
  const recordOf = (form: Data): Data => {
    const items = (form.items as Data[] | undefined)?.map(recordOf);
    const record = { ...form, receipt: null, ...(items && { items }) };
    store(record, {});
    return record;
  };
  const input = entered(0);
  const output = recordOf(input);

  let end: { error?: unknown } | undefined;
  const root = { records: {}, own: output, scopes: [], around: [], races: [], outside: {} };
  scope('request', output, process.blocks, root).then(
    () => (end = {}),
    (error: unknown) => (end = { error }),
  );
  for (await setImmediate(); !end; await setImmediate()) {
    const [next, second] = timers.sort((a, b) => a.at - b.at);
    if (!next) throw new Error('the interpreter waits for nothing');
    if (next.at === second?.at) return undefined;
    now = next.at;
    timers.shift()?.fire();
  }
  if (end.error instanceof Unusable) return undefined;
  if (end.error) throw end.error as Error;

  // An undo for which no response fits would succeed.
  for (const call of new Set(compensations))
    steps[call]?.push({ error: { type: 'validation', final: true } });
  const expect = { output, compensations, took: duration(now) };
  return { scenario: { input, steps, events, expect }, calls, exits };
}
