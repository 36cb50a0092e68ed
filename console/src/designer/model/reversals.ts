// What "Send back" and a refused change restore in a record.
import { isAsked, isRead, type Block, type Branch, type Field, type Process } from './process';
import { sendersTo, stageAt } from './stages';
import {
  allBlocks,
  changesSystem,
  hasAnswer,
  isApproval,
  ownBlocks,
  placesOf,
  writtenBy,
  type Place,
  type Records,
} from './tree';

/** A part of a record. */
export interface Part {
  keys: string[];
  /** Those of the keys that no earlier block fills. */
  empty: string[];
  /** By the key of a list that stays, the part of each of its items. */
  lists: Record<string, Part>;
}

/** Returns a part of the record to what it was before the block `since`. */
export interface Reversal extends Part {
  since: string;
}

export interface Reversals {
  byBranch: Map<Branch, Reversal>;
  /** The IDs of the tasks that "Send back" can open again, and the keys of their fields. */
  repeated: Set<string>;
  prefilled: Set<string>;
}

const unique = (keys: string[]) => [...new Set(keys)];
const replacedBy = (block: Block) => (block.kind === 'each' ? [] : writtenBy(block));
const staysDone = (block: Block) => block.kind === 'step' && !block.undo && !isRead(block.action);

const itemBlocks = (blocks: Block[], list: string) =>
  blocks.flatMap((block) =>
    block.kind === 'each' && block.list === list ? ownBlocks(block.branches[0]?.blocks ?? []) : [],
  );

/** Returns what `blocks` write. Both lists are flat, and `earlier` precedes `blocks`. */
function partOf(blocks: Block[], earlier: Block[], fields: Field[], keeps: string[] = []): Part {
  const staying = [...keeps, ...blocks.filter(staysDone).flatMap(writtenBy)];
  const keys = unique(blocks.flatMap(replacedBy)).filter((key) => !staying.includes(key));
  const filled = [...fields.filter(isAsked).map(({ key }) => key), ...earlier.flatMap(writtenBy)];

  const lists: Part['lists'] = {};
  for (const { key, columns } of fields) {
    const loops = (block: Block) => block.kind === 'each' && block.list === key;
    if (!columns || keys.includes(key) || keeps.includes(key) || !blocks.some(loops)) continue;

    const inner = itemBlocks(blocks, key);
    const item = partOf(inner, itemBlocks(earlier, key), columns);
    const answers = inner.filter(hasAnswer).map(({ id }) => id);
    const ending = ['outcome', 'is_stopped'];
    item.keys.push(...answers, ...ending);
    item.empty.push(...answers, ...(earlier.some(loops) ? [] : ending));
    lists[key] = item;
  }
  return { keys, empty: keys.filter((key) => !filled.includes(key)), lists };
}

/**
 * Returns the blocks that make the change on which an approval decides, as a flat list. A change
 * starts at the last form or event, or else at an Update, and no system has received it yet.
 */
export function changeBefore({ block, targets }: Place): Block[] {
  const enters = (each: Block) =>
    (each.kind === 'wait' || (each.kind === 'ask' && !isApproval(each))) &&
    writtenBy(each).length > 0;

  let passed: Block[] = [];
  let change: Block[] = [];
  for (const target of targets.slice(0, -1).reverse()) {
    const inner = ownBlocks([target]);
    const isAround = inner.includes(block);
    const ran = isAround ? [target] : inner;

    // Another branch of a Parallel may be using the values.
    if (isAround && target.kind === 'parallel') break;
    if (ran.some((each) => each.kind === 'each' || changesSystem(each))) break;

    passed = [...ran, ...passed];
    if (enters(target)) return passed;

    // An entry on only some paths is not what the approval is for.
    if (ran.some(enters)) break;
    if (target.kind === 'set') change = passed;
  }
  return change;
}

/** After a Stop, the record still shows what was refused. "Send back" restores by its own rule. */
const restoresChange = (branch: Branch) =>
  branch.on === 'answer' && branch.refuses && (!branch.exit || branch.exit.kind === 'finish');

export function reversalsOf(process: Process, records: Records): Reversals {
  const found: Reversals = { byBranch: new Map(), repeated: new Set(), prefilled: new Set() };
  if (process.format === 1) return found;

  const places = placesOf(process);
  const all = [...places.values()].map(({ block }) => block);
  const exits = all.flatMap(({ branches }) => branches.map(({ exit }) => exit));
  const targets = new Set(exits.map((exit) => exit?.kind === 'back' && exit.to));
  const before = (block: Block) => all.slice(0, all.indexOf(block));

  for (const place of places.values()) {
    const { block } = place;
    const fields = records.get(place.records.at(-1) ?? '') ?? [];

    for (const branch of isApproval(block) ? block.branches.filter(restoresChange) : []) {
      const change = changeBefore(place);
      if (!change[0]) continue;

      // A first entry has no value to return to.
      const part = partOf(change, before(change[0]), fields);
      const keys = part.keys.filter((key) => !part.empty.includes(key));
      if (keys.length > 0)
        found.byBranch.set(branch, { since: change[0].id, keys, empty: [], lists: {} });
    }
    if (!targets.has(block.id)) continue;

    const stage = stageAt(block.id, process, places);
    for (const { branch } of sendersTo(block, stage)) {
      const keeps = branch.exit?.kind === 'back' ? branch.exit.keeps : [];
      const part = partOf(ownBlocks(stage), before(block), fields, keeps);
      if (keysOf(part).length > 0) found.byBranch.set(branch, { since: block.id, ...part });
    }
    for (const task of allBlocks(stage).filter((each) => each.kind === 'ask')) {
      found.repeated.add(task.id);
      for (const key of task.fields) found.prefilled.add(key);
    }
  }
  return found;
}

/** Returns the members of the record that change when the part is restored. */
export const keysOf = ({ keys, lists }: Part) => [...keys, ...Object.keys(lists)];
