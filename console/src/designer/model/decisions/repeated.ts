import type { Block } from '../process';
import { allBlocks } from '../tree';

const sendsBack = (blocks: Block[]) =>
  allBlocks(blocks).some(({ branches }) => branches.some(({ exit }) => exit?.kind === 'back'));

/**
 * Returns the blocks of a stage whose effects a "Send back" can follow. `isFollowed` is about its
 * end.
 */
export function repeatedIn(blocks: Block[], isFollowed = false): Block[] {
  return blocks.flatMap((block, at) => {
    const isLater = isFollowed || sendsBack(blocks.slice(at + 1));
    if (!isLater && !sendsBack([block])) return [];

    // A body or a reminder runs beside other branches or items, which take their own paths.
    const inner = block.branches.flatMap(({ on, blocks: held, exit }) =>
      on === 'body' || on === 'reminder'
        ? allBlocks(held)
        : repeatedIn(held, exit ? exit.kind === 'back' : isLater),
    );

    // A step that takes one of its own error exits has been refused, and has had no effect.
    const branches = block.branches.filter(({ on }) => on !== 'error');
    return isLater || sendsBack([{ ...block, branches }]) ? [block, ...inner] : inner;
  });
}
