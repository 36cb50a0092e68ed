// Random processes. Every record has the numbers a to d, their computed `total`, and `items`.
import * as fc from 'fast-check';
import { mistakesOf } from '../../src/designer/model/check';
import type { Block, Branch, Exit, Field, Process, Time } from '../../src/designer/model/process';
import { definitionOf, findingsOf } from '../support/engine';

/** Returns a whole number below `limit`. */
export type Dice = (limit: number) => number;

export async function diceOf(count: number, seed: number): Promise<Dice[]> {
  const endless = fc.iterator(fc.noBias(fc.nat()), { minLength: Infinity });
  const streams = await fc.sample(endless, { numRuns: count, seed });
  return streams.map((stream) => (limit) => (stream.next().value as number) % limit);
}

export const NUMBERS = ['a', 'b', 'c', 'd'];
export const LIST_DEPTH = 2;

function fieldsOf(depth: number): Field[] {
  const number = (key: string): Field => ({ key, label: key, type: 'integer' });
  const list: Field = { key: 'items', label: 'items', type: 'list' };
  return [
    ...['n', ...NUMBERS].map(number),
    { ...number('total'), formula: 'a + b' },
    { ...number('receipt'), later: true, optional: true },
    ...(depth < LIST_DEPTH ? [{ ...list, columns: fieldsOf(depth + 1) }] : []),
  ];
}

interface Room {
  records: string[];
  /** The keys in the own record that no concurrent branch uses. */
  writable: string[];
  readable: string[];
  targets: string[];
  depth: number;
  /** The kinds of the blocks that have to be nested here, outermost first. */
  spine: string[];
}

function randomProcess(dice: Dice, spine: string[]): Process {
  let count = 0;
  const pick = <T>(list: T[]) => list[dice(list.length)] as T;
  const some = (list: string[]) => list.filter(() => dice(3) === 0);
  const maybe = <T>(oneIn: number, make: () => T) => (dice(oneIn) === 0 ? [make()] : []);
  const time = (): Time => ({ amount: 4 + dice(25), unit: 'minutes' });
  const numbersIn = ({ writable }: Room) => writable.filter((key) => NUMBERS.includes(key));
  const reading = ({ records, readable }: Room) =>
    `{${records.at(-1)}.n} {${pick(readable)}} {${pick(readable)}}`;

  const exits = (room: Room): Exit[] => {
    const outcome = `ended ${count++} ${reading(room)}`;
    const correction = dice(2) === 0 && { correct: some(numbersIn(room)) };
    const back = { kind: 'back', to: pick(room.targets), ...correction } as const;
    return [{ kind: 'stop', outcome }, { kind: 'finish', outcome }, back];
  };
  const held = (room: Room) => {
    const chosen = exits(room)[dice(5)];
    return {
      label: `L${count++}`,
      blocks: list(room, Number(dice(3) === 0)),
      ...(chosen && { exit: chosen }),
    };
  };

  const step = (room: Room, id = `s${count++}`): Block & { kind: 'step' } => {
    const values = { seen: reading(room) };
    const written = some(room.writable.filter((key) => key !== 'items'));
    return {
      kind: 'step',
      id,
      title: id,
      action: { type: 'service', call: 'api.shop', method: 'post', path: '', values },
      results: Object.fromEntries(written.map((key) => [key, key])),
      ...(dice(3) > 0
        ? { undo: { type: 'worker', call: `undo.${id}`, values } }
        : { mayRepeat: true }),
      branches: [],
    };
  };
  const reminder = (room: Room): Branch => {
    const blocks = [step({ ...room, writable: [], readable: [`${room.records.at(-1)}.n`] })];
    return { on: 'reminder', label: 'Reminder', time: time(), blocks };
  };
  const triggers = (room: Room): Branch[] => [
    { on: 'time', time: time(), ...held(room) },
    ...maybe(2, (): Branch => ({ on: 'signal', signal: `event${count++}`, ...held(room) })),
    ...maybe(4, () => reminder(room)),
  ];

  // Whatever runs concurrently begins with a step, so that no two things happen at one instant.
  const body = (room: Room): Branch => {
    const first = step(room);
    const blocks: Block[] = [first];
    const here = () => ({ ...room, targets: [...room.targets, ...blocks.map(({ id }) => id)] });
    if (room.spine.length > 0) blocks.push(block(here()));
    return { on: 'body', label: '', blocks: [...blocks, ...list(here(), dice(2))] };
  };
  const share = (room: Room, own: string[]): Room => {
    const others = room.writable.filter((key) => !own.includes(key));
    if (others.includes('a') || others.includes('b')) others.push('total');
    const hidden = others.map((key) => `${room.records.at(-1)}.${key}`);
    const readable = room.readable.filter((ref) => !hidden.includes(ref));
    return { ...room, writable: own, readable };
  };

  const block = (outer: Room): Block => {
    const id = `b${count++}`;
    const [forced, ...spine] = outer.spine;
    const room = { ...outer, depth: outer.depth + 1, targets: [...outer.targets, id], spine };
    const containers = outer.depth < 2 ? ['parallel', 'group', 'each', 'each', 'choice'] : [];
    const kind = forced ?? pick(['ask', 'step', 'step', 'wait', 'set', 'choice', ...containers]);
    const named = { id, title: id };
    if (kind === 'step') {
      const made = step(room, id);
      const branches: Branch[] = [{ on: 'error', status: 404, ...held(room) }];
      if (!made.undo) branches.push({ on: 'time', time: time(), ...held(room) });
      return { ...made, branches: [...branches, ...maybe(4, () => reminder(room))] };
    }
    if (kind === 'wait') return { kind, ...named, branches: triggers(room) };
    if (kind === 'group') return { kind, ...named, branches: [body(room), ...triggers(room)] };
    if (kind === 'set' && numbersIn(room).length > 0) {
      const values = { [pick(numbersIn(room))]: `{${pick(room.readable)}}` };
      return { kind, ...named, values, branches: [] };
    }
    if (kind === 'choice') {
      const when = { tests: [{ field: pick(room.readable), is: '>' as const, value: '50' }] };
      const otherwise = { on: 'otherwise' as const, label: '', blocks: list(room, dice(2)) };
      return { kind, ...named, branches: [{ on: 'case', when, ...held(room) }, otherwise] };
    }
    if (kind === 'parallel') {
      const left = room.writable.filter((key) => key === 'items' || dice(2) === 0);
      const right = room.writable.filter((key) => !left.includes(key));
      const branches = [body(share(room, left)), body({ ...share(room, right), spine: [] })];
      return { kind, ...named, branches: dice(2) ? branches : branches.reverse() };
    }
    if (kind === 'each' && room.writable.includes('items')) {
      const item = body({ ...roomOf([...room.records, id], room.readable, room.depth), spine });
      const final = dice(5) === 0;
      return { kind, ...named, list: 'items', atATime: 1 + dice(2), final, branches: [item] };
    }
    const branches: Branch[] = [
      { on: 'answer', label: 'Yes', blocks: [] },
      ...(forced ? exits(room) : [undefined]).map((exit): Branch => {
        const branch = held(room);
        return { on: 'answer', ...branch, ...(exit && { blocks: [], exit }) };
      }),
      { on: 'time', time: time(), ...held(room) },
      ...maybe(4, () => reminder(room)),
    ];
    const people = { groups: ['staff'], users: [], except: [], show: [] };
    const fields = some(numbersIn(room));
    return { kind: 'ask', ...named, ...people, subject: `T ${reading(room)}`, fields, branches };
  };

  const list = (room: Room, length: number): Block[] => {
    const blocks: Block[] = [];
    while (blocks.length < length) {
      const targets = [...room.targets, ...blocks.map(({ id }) => id)];
      const here = { ...room, targets, spine: [] };
      blocks.push(room.depth > 3 || count > 50 ? step(here) : block(here));
    }
    return blocks;
  };
  const roomOf = (records: string[], outer: string[], depth: number): Room => ({
    records,
    writable: [...NUMBERS, 'receipt', ...(records.length <= LIST_DEPTH ? ['items'] : [])],
    readable: [...outer, ...['n', 'total', ...NUMBERS].map((key) => `${records.at(-1)}.${key}`)],
    targets: [],
    depth,
    spine: [],
  });

  const blocks = body({ ...roomOf(['request'], [], 0), spine }).blocks;
  return { fields: fieldsOf(0), blocks, outcome: 'Done', zone: 'UTC' };
}

/** The design errors that the generator does not avoid. Any other one is a false alarm. */
const UNAVOIDED = ['commit-in-round', 'not-in-concurrent-loop', 'unreachable-block'];

/** Returns a process without design errors, in which an approval with every exit is nested so. */
export function soundProcess(dice: Dice, containers: string[]): Process {
  for (;;) {
    const process = randomProcess(dice, [...containers, 'ask']);
    if (mistakesOf(process).length > 0) continue;

    const findings = findingsOf([definitionOf(process)]);
    if (!findings.some(({ reason }) => UNAVOIDED.includes(reason))) return process;
  }
}
