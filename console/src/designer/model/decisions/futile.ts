// Work that an exit always takes back.
import { doubtful } from '../acceptance';
import type { Mistake } from '../check';
import { inputsOf } from '../formula';
import { REQUEST, type Block, type Branch, type Field } from '../process';
import { changeBefore } from '../reversals';
import { stageAt } from '../stages';
import { allBlocks, isApproval, isRefusal, ownBlocks, writtenBy, type Place } from '../tree';
import { refsIn } from '../values';
import type { Subject } from './approvals';

/** Returns the branch whose exit follows the block, unless a Finish can come first. */
function exitAfter({ slot }: Place, places: Subject['places']): Branch | undefined {
  const outer = places.get(slot.block ?? '');
  const branch = outer?.block.branches[slot.branch];
  if (!outer || !branch || outer.block.kind === 'each') return undefined;

  const rest = allBlocks(branch.blocks.slice(slot.index + 1));
  if (rest.some(({ branches }) => branches.some(({ exit }) => exit?.kind === 'finish')))
    return undefined;
  return branch.exit ? branch : exitAfter(outer, places);
}

export function alwaysUndone({ places }: Subject): Mistake[] {
  return [...places.values()].flatMap((place) => {
    const { block } = place;
    const kind = block.kind === 'step' && block.undo && exitAfter(place, places)?.exit?.kind;
    if (kind !== 'stop' && kind !== 'back') return [];

    const message =
      kind === 'stop'
        ? 'The Stop after it always undoes it. Remove its undo, or choose Finish.'
        : '"Send back" always undoes it. Remove its undo, and allow it to repeat.';
    return { block: block.id, message };
  });
}

/** Returns the fields that an Update computes from their own values, such as a count of rounds. */
function countersOf(block: Block, record: string, fields: Field[]): string[] {
  if (block.kind !== 'set') return [];

  return Object.entries(block.values).flatMap(([key, value]) => {
    const sources = new Set(refsIn(value).map((ref) => ref.replace(`${record}.`, '')));
    for (const source of sources) {
      const field = fields.find((each) => each.key === source);
      for (const input of field ? inputsOf(field, fields) : []) sources.add(input);
    }
    return sources.has(key) ? key : [];
  });
}

/** Returns the fields that are written for the next round, but which this "Send back" restores. */
export function lostBy(place: Place, branch: Branch, subject: Subject): Field[] {
  const { process, places, records, reversals } = subject;
  const reversal = reversals.byBranch.get(branch);
  if (!reversal || branch.exit?.kind !== 'back') return [];

  const { block } = place;
  const record = place.records.at(-1) ?? REQUEST;
  const fields = records.get(record) ?? [];
  const stage = ownBlocks(stageAt(reversal.since, process, places));
  const held = ownBlocks(branch.blocks);

  // An answer that sends back accepts a change if it refuses nothing and has blocks to apply it.
  const accepts = branch.on === 'answer' && !isRefusal(branch);
  const granted = accepts && isApproval(block) && held.length > 0 ? changeBefore(place) : [];
  const own =
    branch.on === 'signal' || (accepts && (held.length > 0 || !isApproval(block))) ? [block] : [];
  const entries = [...granted, ...own, ...held.filter(({ kind }) => kind !== 'step')];

  // An earlier task of the round can show a later entry only in the next round.
  const shown = stage.flatMap((task, at) => {
    const filled = stage.slice(0, at + 1).flatMap(writtenBy);
    const refs = task.kind === 'ask' ? task.show : [];
    return reversal.empty.filter(
      (key) => refs.includes(`${record}.${key}`) && !filled.includes(key),
    );
  });

  const counters = stage.flatMap((each) => countersOf(each, record, fields));
  const meant = [...entries.flatMap(writtenBy), ...shown, ...counters];
  return fields.filter(({ key }) => meant.includes(key) && reversal.keys.includes(key));
}

export function lostEntries(subject: Subject): Mistake[] {
  return [...subject.places.values()].flatMap((place) =>
    place.block.branches.flatMap((branch) =>
      lostBy(place, branch, subject).map(({ key, label }) => {
        const message = `"Send back" discards the new value of ${label}. Check "Keep ${label}".`;
        return doubtful(place.block.id, 'discarded', [key], message);
      }),
    ),
  );
}
