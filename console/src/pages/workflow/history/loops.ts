import type { Schemas } from '../../../api/client';
import { formatBytes, formatNumber, plural, taskSelector } from '../../../lib/format';
import { titleOf } from '../../../process/names';

const LOOPS_SHOWN = 4;

/** Returns the name of a task with its loop items, such as "charge[3]". */
export function itemName(at: { task?: string; items?: number[] }, blocks?: unknown): string {
  return titleOf(blocks, taskSelector(at) ?? '');
}

/** Describes the progress of a run's outermost loops. */
export function loopFacts(
  loops: Schemas['LoopProgress'][] = [],
  blocks?: unknown,
): [string, string][] {
  return [...loops]
    .sort((a, b) => a.items.length - b.items.length)
    .slice(0, LOOPS_SHOWN)
    .map((loop) => [
      `Loop ${itemName(loop, blocks)}`,
      `${formatNumber(loop.finished)} of ${plural(loop.total, 'item')} finished`,
    ]);
}

/** Describes how much more each loop can collect after a migration. */
export function collectedFacts(
  loops: Schemas['CollectedResults'][] = [],
  blocks?: unknown,
): [string, string][] {
  return loops.map((loop) => [
    `Results of ${itemName(loop, blocks)}`,
    `${formatNumber(loop.results)} kept; room for ${formatBytes(loop.remainingBytes)}`,
  ]);
}
