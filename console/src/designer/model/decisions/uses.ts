// The fields that a block reads.
import {
  REQUEST,
  type Action,
  type Ask,
  type Block,
  type Condition,
  type Process,
  type Ref,
} from '../process';
import { goesOutside } from '../recipients';
import { changesSystem, type Place, type Records } from '../tree';
import { refsIn } from '../values';

interface Surroundings {
  process: Process;
  records: Records;
  places: Map<string, Place>;
}

export const recordOf = ({ id }: Block, { places }: Surroundings) =>
  places.get(id)?.records.at(-1) ?? REQUEST;

export function sentBy(action: Action): Ref[] {
  if (action.type === 'mail') {
    const { to, groups = [], subject, text, table, attachments = [] } = action;
    const inTexts = [to, ...groups, subject, text].flatMap(refsIn);
    return [...inTexts, ...attachments, ...(table ? [table] : [])];
  }
  if (action.type === 'sql') return action.parameters.flatMap(refsIn);

  const path = action.type === 'service' ? action.path : '';
  return [path, ...Object.values(action.values)].flatMap(refsIn);
}

/** Returns what the block gives to a system that acts on it, or mails to an outsider. */
export function releasedBy(block: Block, { records, places }: Surroundings): Ref[] {
  if (block.kind !== 'step') return [];
  if (block.action.type !== 'mail') return changesSystem(block) ? sentBy(block.action) : [];

  // The reminder of a task is for the people who have that task.
  const { block: id = '', branch = 0 } = places.get(block.id)?.slot ?? {};
  const owner = places.get(id)?.block;
  const reminds = owner?.kind === 'ask' && owner.branches[branch]?.on === 'reminder';
  return !reminds && goesOutside(block.action, records) ? sentBy(block.action) : [];
}

export const seenIn = (block: Block & Ask, around: Surroundings): Ref[] => [
  ...block.show,
  ...refsIn(block.subject),
  ...block.fields.map((key) => `${recordOf(block, around)}.${key}`),
  ...(around.process.request?.sees ?? []).map((key) => `${REQUEST}.${key}`),
];

export const testedBy = ({ tests }: Condition) =>
  tests.flatMap(({ field, value }) => [field, ...refsIn(value)]);

/** Returns the fields on which the block's path, results or effect depend. */
export function usedBy(block: Block, around: Surroundings): Ref[] {
  switch (block.kind) {
    case 'ask':
      return [...seenIn(block, around), ...[...block.users, ...block.groups].flatMap(refsIn)];
    case 'step':
      return block.action.type === 'mail' ? releasedBy(block, around) : sentBy(block.action);
    case 'choice':
      return block.branches.flatMap((each) => (each.on === 'case' ? testedBy(each.when) : []));
    case 'wait':
      return block.branches.flatMap((each) =>
        each.on === 'time' && !each.exit ? [each.time.from ?? [], each.time.at ?? []].flat() : [],
      );
    case 'set':
      return Object.values(block.values).flatMap(refsIn);
    case 'each':
      return [
        `${recordOf(block, around)}.${block.list}`,
        ...(block.until ? testedBy(block.until) : []),
      ];
    default:
      return [];
  }
}
