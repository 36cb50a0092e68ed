// Converts a process of format 1, and says what will behave differently.
import { isEqual } from '../edit/changes';
import { hasBody, hasFile, sentField } from './bodies';
import { lostBy } from './decisions/futile';
import { BRANCHES } from './palette';
import type { Action, Block, Branch, Process } from './process';
import { keysOf, reversalsOf } from './reversals';
import { allBlocks, fieldAt, mapBlocks, ownBlocks, placesOf, recordsOf, type Place } from './tree';
import { refsIn } from './values';
import type { Subject } from './decisions/approvals';

const { time: DEFAULT_TIME, exit: DEFAULT_EXIT } = BRANCHES.deadline;

const isOldDefault = (branch: Branch) =>
  branch.on === 'time' &&
  isEqual(branch.time, DEFAULT_TIME) &&
  isEqual(branch.exit, { ...DEFAULT_EXIT, kind: 'stop' });

function adoptBranch(branch: Branch, at: number): Branch {
  if (isOldDefault(branch)) return { ...branch, exit: DEFAULT_EXIT };

  // The palette's "Reject" and "Send back" were the answers that needed a reason.
  const refuses = branch.on === 'answer' && branch.needsReason && at > 0;
  return refuses ? { ...branch, refuses } : branch;
}

/** A dot in a name did not nest, and a service may rely on that. */
function adoptAction(action: Action): Action {
  if (action.type !== 'service' || !hasBody(action)) return action;

  const values = Object.entries(action.values).map(
    ([name, value]) => [name.replaceAll('.', '\\.'), value] as const,
  );
  return { ...action, values: Object.fromEntries(values) };
}

function adoptBlock(block: Block): Block {
  if (block.custom) return block;

  const branches = block.branches.map(adoptBranch);
  if (block.kind !== 'step') return { ...block, branches };

  const undo = block.undo && { undo: adoptAction(block.undo) };
  return { ...block, branches, action: adoptAction(block.action), ...undo };
}

function subjectOf(process: Process): Subject {
  const records = recordsOf(process);
  return { process, records, places: placesOf(process), reversals: reversalsOf(process, records) };
}

/** Returns a process of the current format as it is. */
export function adopt(old: Process): Process {
  const { format, ...rest } = old;
  if (format === undefined) return old;

  const subject = subjectOf(mapBlocks(rest, adoptBlock));
  return mapBlocks(subject.process, (block) => {
    const place = subject.places.get(block.id);
    if (!place || block.custom) return block;

    const lost = place.block.branches.map((branch) => lostBy(place, branch, subject));
    const branches = block.branches.map((branch, at) => {
      const keeps = lost[at]?.map(({ key }) => key) ?? [];
      return branch.exit && keeps.length > 0
        ? { ...branch, exit: { ...branch.exit, keeps } }
        : branch;
    });
    return { ...block, branches };
  });
}

function changesAt({ block, records }: Place, subject: Subject, hasUndo: boolean): string[] {
  if (block.custom) return ['It was written in YAML, and stays as it is.'];

  const labelOf = (key: string) =>
    fieldAt(subject.records, `${records.at(-1)}.${key}`)?.label ?? key;
  const changes: string[] = [];
  for (const branch of block.branches) {
    const { exit, label } = branch;
    const reversal = subject.reversals.byBranch.get(branch);
    if (reversal)
      changes.push(
        `"${label || 'Send back'}" restores ${keysOf(reversal).map(labelOf).join(', ')}.`,
      );
    if (hasUndo && exit?.kind === 'expire') changes.push('Its deadline no longer undoes anything.');
    if (hasUndo && exit?.kind === 'back' && exit.correct)
      changes.push('A correction that is not made in time no longer undoes earlier steps.');
  }

  if (block.kind === 'each') {
    const exits = ownBlocks(block.branches[0]?.blocks ?? []).flatMap(({ branches }) => branches);
    if (exits.some(({ exit }) => exit && exit.kind !== 'finish'))
      changes.push(
        `A stopped item of ${labelOf(block.list)} no longer counts in sums, lists or later loops.`,
      );
  }
  for (const action of block.kind === 'step' ? [block.action, block.undo] : []) {
    if (action?.type !== 'service') continue;

    if (refsIn(action.path.replace(/\?.*/, '')).length > 0)
      changes.push('An empty field in its path opens an incident, and nothing is sent.');
    for (const value of Object.values(action.values)) {
      const field = sentField(value, subject.records);
      if (hasFile(field))
        changes.push(`It sends the contents of ${field?.label}, not a reference.`);
    }
  }
  return changes;
}

export function adoptionNotes(old: Process): string[] {
  if (old.format === undefined) return [];

  const subject = subjectOf(adopt(old));
  const blocks = allBlocks(old.blocks);
  const hasUndo = blocks.some((block) => block.kind === 'step' && block.undo);
  const notes = [...subject.places.values()].flatMap((place) =>
    changesAt(place, subject, hasUndo).map((change) => `${place.block.title}: ${change}`),
  );
  if (blocks.some((block) => block.kind === 'ask' && block.subject === ''))
    notes.push('A task without a title of its own also names its request or item in the inbox.');
  return [...new Set(notes)];
}
