// Finds the blocks whose work a later entry outdates.
//
// "Send back" repeats what was derived from a corrected field, but a form or an event in the middle
// of a process repeats nothing. Each limit, lookup or booking that has used the old value therefore
// needs a counterpart after the entry, or else the analyst gets a warning.
//
// For example, a Choice stops amounts above 1,000, and the approver may change the amount. Unless
// another Choice follows, the payment can receive 250,000.
import { doubtful } from '../acceptance';
import type { Mistake } from '../check';
import { isHarmless, type Block, type Ref } from '../process';
import {
  allBlocks,
  blocksBefore,
  changesSystem,
  fieldAt,
  isApproval,
  writtenBy,
  type Place,
} from '../tree';
import type { Subject } from './approvals';
import { cellsOf, type Cells } from './cells';
import { usesBefore } from './corrections';
import { recordOf, releasedBy, testedBy, usedBy } from './uses';

/** Returns the keys of the fields that a person or an event enters before the next block runs. */
function enteredIn(block: Block): string[] {
  if (block.kind === 'ask') return block.fields;

  return block.branches.flatMap((branch) =>
    branch.on === 'signal' && !branch.exit ? Object.keys(branch.results ?? {}) : [],
  );
}

function blocksAfter(block: Block, { places }: Subject): Block[] {
  const follows = (place: Place) =>
    [place, ...place.records.flatMap((loop) => places.get(loop) ?? [])].some((each) =>
      blocksBefore(each).includes(block),
    );
  return [...places.values()].filter(follows).map((place) => place.block);
}

/** Returns the fields by whose values a Choice takes an exit, or asks for an approval. */
function limitedBy(block: Block): Ref[] {
  const decides = ({ exit, blocks }: Block['branches'][number]) =>
    exit !== undefined || allBlocks(blocks).some(isApproval);
  if (block.kind !== 'choice' || !block.branches.some(decides)) return [];

  const tests = block.branches.flatMap((branch) => (branch.on === 'case' ? branch.when.tests : []));
  return testedBy({ tests: tests.filter(({ is }) => is !== 'empty' && is !== 'filled') });
}

function outdatedBy(place: Place, key: string, cells: Cells, subject: Subject): Mistake[] {
  const { block } = place;

  // A case or an error exit that holds the entry has asked for the new value.
  const users = usesBefore(place, [key], subject)
    .map((use) => use.block)
    .filter((user) => !allBlocks([user]).includes(block));
  if (users.length === 0) return [];

  const ref = `${recordOf(block, subject)}.${key}`;
  const changed = cells.written(ref).map(({ stored }) => stored);
  const hasChange = (refs: Ref[]) =>
    refs.flatMap(cells.sent).some(({ stored }) => changed.includes(stored));
  const later = blocksAfter(block, subject).filter((each) => hasChange(usedBy(each, subject)));
  const receivers = later.filter((each) => hasChange(releasedBy(each, subject)));

  const adviceFor = (user: Block): string | undefined => {
    if (user.kind === 'step' && changesSystem(user) && !isHarmless(user))
      return receivers.some(changesSystem)
        ? undefined
        : 'has sent it. Send the new value in a later step, or use "Send back".';
    if (!receivers[0]) return undefined;

    const inTime = later.slice(0, later.indexOf(receivers[0]) + 1);
    const remedy = `Move or copy "${user.title}" below this block.`;
    if (hasChange(limitedBy(user)) && !inTime.some((each) => hasChange(limitedBy(each))))
      return `has checked it, and "${receivers[0].title}" can receive the new value. ${remedy}`;

    const renewed = [block, ...later].flatMap(writtenBy);
    const isStale = user.kind === 'step' && writtenBy(user).some((each) => !renewed.includes(each));
    return isStale ? `has used it to fill a field. ${remedy}` : undefined;
  };

  const label = fieldAt(subject.records, ref)?.label;
  return [...new Set(users)].flatMap((user) => {
    const advice = adviceFor(user);
    const message = `It can change ${label} after "${user.title}" ${advice}`;
    return advice ? doubtful(block.id, 'late-entry', [user.id, ref], message) : [];
  });
}

export function outdatedByEntry(subject: Subject): Mistake[] {
  const cells = cellsOf(subject.process, subject.places);
  return [...subject.places.values()].flatMap((place) =>
    enteredIn(place.block).flatMap((key) => outdatedBy(place, key, cells, subject)),
  );
}
