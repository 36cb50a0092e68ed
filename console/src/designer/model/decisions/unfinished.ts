// Finds the blocks that are valid as they were added or copied, but lack the edit that gives them a
// purpose.
import { isEqual } from '../../edit/changes';
import { doubtful } from '../acceptance';
import type { Mistake } from '../check';
import { isHarmless, type Block } from '../process';
import { allBlocks, blocksBefore, changesSystem, writtenBy, type Place } from '../tree';
import type { Subject } from './approvals';
import { recordOf, usedBy } from './uses';

const mayWait = ({ kind, custom, branches }: Block) =>
  kind === 'ask' ||
  custom !== undefined ||
  branches.some(({ on }) => on === 'time' || on === 'signal');

function idleChoice({ block }: Place): Mistake[] {
  const hasWork = block.branches.some(({ blocks, exit }) => blocks.length > 0 || exit);
  if (block.kind !== 'choice' || hasWork) return [];

  const message =
    'The same happens in every case. Add a block to one, or choose under "Then" how it ends.';
  return [doubtful(block.id, 'idle', [], message)];
}

function busyRounds(place: Place, { places }: Subject): Mistake[] {
  return place.block.branches.flatMap(({ on, blocks, exit }) => {
    const isImmediate = on === 'case' || on === 'otherwise' || on === 'error';
    const target = isImmediate && exit?.kind === 'back' && places.get(exit.to);

    // A kept field, such as a count of the rounds, can end them.
    if (!target || exit.correct || exit.keeps) return [];

    const outside = blocksBefore(target);
    const round = blocksBefore(place).filter((block) => !outside.includes(block));
    if ([...round, ...allBlocks(blocks)].some(mayWait)) return [];

    const message =
      `It can go back to "${target.block.title}" endlessly, without a pause. ` +
      'Choose fields to correct, go back to a form, or add a Wait.';
    return doubtful(place.block.id, 'endless', [exit.to], message);
  });
}

function repeatedCall({ block, targets }: Place): Mistake[] {
  if (block.kind !== 'step' || !changesSystem(block) || isHarmless(block)) return [];

  // After a wait or a change of the record, the same call can be meant, such as an instalment.
  for (const earlier of targets.slice(0, -1).reverse()) {
    const inner = allBlocks([earlier]);
    if (inner.includes(block)) break;

    if (earlier.kind === 'step' && isEqual(earlier.action, block.action)) {
      const message = `It repeats the call of "${earlier.title}". Change or delete one of them.`;
      return [doubtful(block.id, 'twice', [earlier.id], message)];
    }
    if (inner.some((each) => mayWait(each) || writtenBy(each).length > 0)) break;
  }
  return [];
}

function ignoredRefusals({ block }: Place, subject: Subject): Mistake[] {
  if (block.kind !== 'step' || !changesSystem(block) || isHarmless(block)) return [];

  // A refused DELETE usually means that its target is already gone.
  if (block.action.type === 'service' && block.action.method === 'delete') return [];

  const traces = [`${block.id}.answer`, ...writtenBy(block)].map(
    (key) => `${recordOf(block, subject)}.${key}`,
  );
  const isNoticed = allBlocks(subject.process.blocks).some((other) =>
    usedBy(other, subject).some((ref) => traces.includes(ref)),
  );
  return block.branches.flatMap(({ on, label, blocks, exit }) => {
    if (on !== 'error' || blocks.length > 0 || exit || isNoticed) return [];

    const message = `The same happens after "${label}" as after a success. Choose under "Then" how it ends.`;
    return doubtful(block.id, 'ignored-refusal', [`on ${label}`], message);
  });
}

export function unfinishedBlocks(subject: Subject): Mistake[] {
  return [...subject.places.values()]
    .filter(({ block }) => !block.custom)
    .flatMap((place) => [
      ...idleChoice(place),
      ...busyRounds(place, subject),
      ...repeatedCall(place),
      ...ignoredRefusals(place, subject),
    ]);
}
