/** Names the branch that a block has chosen, which the history records by its position. */

import type { Block } from '../../designer/model/process';
import type { Graph } from '../../diagram/graph';
import { capitalize } from '../../lib/format';
import { valueAt } from '../../lib/json';
import { branchOf } from '../../process/names';
import type { HistoryEvent } from './history/history';
import { targetVersionOf } from './history/migrations';

const SWITCH = /\/do\/\d+\/\w+-switch$/;

/** Returns the version that a migration, or a fork to another version, has left. */
export function sourceVersionOf(event: HistoryEvent): string | undefined {
  const from = targetVersionOf(event) && valueAt(event.value, 'from');
  return typeof from === 'string' ? from : undefined;
}

function caseOf({ event, task = '', detail = '' }: HistoryEvent, graph?: Graph) {
  if (event !== 'task-completed' || !SWITCH.test(task)) return undefined;

  const owner = graph?.tasks.get(task.replace(SWITCH, ''));
  const block = valueAt(owner?.body, 'metadata', 'designer') as Block | undefined;
  const branch = Array.isArray(block?.branches) && branchOf(block, detail);
  if (!branch) return '';
  if (branch.on === 'case') return `Case ${block.branches.indexOf(branch) + 1}`;
  return branch.label || capitalize(branch.on);
}

/** A later version can have other branches, so each event is read with the version of its time. */
export function withCases(
  events: readonly HistoryEvent[],
  version: string,
  graphs: ReadonlyMap<string, Graph>,
): HistoryEvent[] {
  return events
    .toReversed()
    .map((event) => {
      version = sourceVersionOf(event) ?? version;
      const chosen = caseOf(event, graphs.get(version));
      return chosen === undefined ? event : { ...event, chosen };
    })
    .reverse();
}

/** Returns the last choice of each switch. In a loop, it counts those of the items. */
export function lastChoices(events: readonly HistoryEvent[]): Record<string, string> {
  const byTask = new Map<string, Map<string, string>>();
  for (const { task = '', items = [], chosen } of events)
    if (chosen)
      byTask.set(task, (byTask.get(task) ?? new Map<string, string>()).set(items.join(), chosen));

  const entries = [...byTask].map(([task, byItem]) => {
    const all = [...byItem.values()];
    const counted = (words: string) => `${all.filter((each) => each === words).length} × ${words}`;
    return [task, byItem.get('') ?? [...new Set(all)].map(counted).join(', ')] as const;
  });
  return Object.fromEntries(entries);
}
