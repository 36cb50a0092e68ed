// A deadline ends the wait for a step, but the other system may still do the work. A fallback, such
// as a payment by another provider, then does it a second time.
import { isRead, type Block, type Branch } from './process';
import { allBlocks, type Place } from './tree';

const changesSystem = (block: Block) =>
  block.kind === 'step' && block.action.type !== 'mail' && !isRead(block.action);

/** Returns a step whose effect can remain when a deadline ends the block. */
function abandonedBy(block: Block): Block | undefined {
  if (block.kind !== 'group') return changesSystem(block) ? block : undefined;

  // A group waits for the steps that have an undo, and undoes them.
  const body = block.branches.flatMap(({ on, blocks }) => (on === 'body' ? blocks : []));
  return allBlocks(body).find((each) => each.kind === 'step' && !each.undo && changesSystem(each));
}

/** Returns the blocks that follow a block, up to the end of a branch that has an exit. */
function blocksAfter({ slot }: Place, places: Map<string, Place>, top: Block[]): Block[] {
  const owner = places.get(slot.block ?? '');
  const branch = owner?.block.branches[slot.branch];
  const rest = (branch?.blocks ?? top).slice(slot.index + 1);

  return owner && !branch?.exit ? [...rest, ...blocksAfter(owner, places, top)] : rest;
}

/** Returns the first write in or after the branch, unless a person checks before it. */
function nextChange({ blocks, exit }: Branch, later: Block[]): Block | undefined {
  const askedAt = blocks.findIndex(({ kind }) => kind === 'ask');
  const unchecked = askedAt >= 0 ? blocks.slice(0, askedAt) : [...blocks, ...(exit ? [] : later)];

  return allBlocks(unchecked).find(changesSystem);
}

/** Returns the warnings for the block at `place`. `top` has the blocks of the process. */
export function deadlineWarnings(place: Place, places: Map<string, Place>, top: Block[]): string[] {
  const { block } = place;
  const abandoned = abandonedBy(block);
  if (!abandoned || block.custom) return [];

  const remedy = block === abandoned ? 'Stop there instead' : `Give "${abandoned.title}" an undo`;
  const deadlines = block.branches.filter(({ on }) => on === 'time');
  return deadlines.flatMap((branch) => {
    const next = nextChange(branch, blocksAfter(place, places, top));
    if (!next) return [];
    return (
      `After "${branch.label}", "${next.title}" runs although "${abandoned.title}" may have ` +
      `taken effect. ${remedy}, or first let a person check in an approval at the deadline.`
    );
  });
}
