// A loop that ends early while other items run stops them wherever they are.
import { doubtful } from '../acceptance';
import type { Mistake } from '../check';
import { isRead, type Block } from '../process';
import { allBlocks } from '../tree';
import type { Subject } from './approvals';

const changesSystem = (block: Block) =>
  block.kind === 'step' && block.action.type !== 'mail' && !isRead(block.action);

export function interruptedSteps({ places }: Subject): Mistake[] {
  return [...places.values()].flatMap(({ block: loop }) => {
    if (loop.kind !== 'each' || !loop.until || (loop.atATime ?? 1) === 1) return [];

    const message =
      `It can take effect for an item that is not needed when "${loop.title}" ends early. ` +
      'Move it to a later loop, or run one item at a time.';
    return allBlocks([loop])
      .filter(changesSystem)
      .map(({ id }) => doubtful(id, 'interrupted', [loop.id], message));
  });
}
