// Effects that stay although the requester withdraws or corrects what they were for.
import type { Mistake } from '../check';
import type { Block } from '../process';
import { allBlocks, changesSystem, fieldAt, isClosing, type Place } from '../tree';
import { sentBy, type Subject } from './approvals';
import { cellsOf } from './cells';

export function keptAfterWithdrawal({ process: { request }, places }: Subject): Mistake[] {
  if (!request?.mayWithdraw) return [];

  // Withdrawal cannot end inside a loop, so the outermost loop stands for its steps.
  const inRequest = (place: Place) => places.get(place.records[1] ?? '') ?? place;
  const exposed = [...places.values()].find((place) => {
    const { block } = place;
    const stays = block.kind === 'step' && changesSystem(block) && !block.undo && !block.harmless;
    return (
      stays &&
      !isClosing(block) &&
      !inRequest(place).targets.some(({ id }) => id === request.withdrawUntil)
    );
  });
  if (!exposed) return [];

  const message =
    'Its effect stays if the requester withdraws. Give it an undo, or under Start, set ' +
    `"Withdrawal ends" to "${inRequest(exposed).block.title}" or an earlier block.`;
  return [{ block: exposed.block.id, message }];
}

function blocksBefore({ block, targets }: Place): Block[] {
  return targets.slice(0, -1).flatMap((target) => {
    const inner = allBlocks([target]);
    return inner.includes(block) ? target : inner;
  });
}

export function outdatedByCorrection({ process, places, records }: Subject): Mistake[] {
  const cells = cellsOf(process, places);

  return [...places.values()].flatMap(({ block, records: names }) =>
    block.branches.flatMap(({ exit }) => {
      const target = exit?.kind === 'back' && places.get(exit.to);
      if (!target || !exit.correct) return [];

      const corrected = exit.correct
        .flatMap((key) => cells.written(`${names.at(-1)}.${key}`))
        .map(({ stored }) => stored);
      for (const step of blocksBefore(target)) {
        const sent = step.kind === 'step' && changesSystem(step) ? sentBy(step.action) : [];
        const ref = sent.find((each) =>
          cells.sent(each).some(({ stored }) => corrected.includes(stored)),
        );
        if (!ref) continue;

        const message =
          `A correction can change ${fieldAt(records, ref)?.label}, which "${step.title}" has ` +
          'already sent. Send back far enough to repeat that step, or allow fewer corrections.';
        return { block: block.id, message };
      }
      return [];
    }),
  );
}
