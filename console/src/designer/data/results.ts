// A task's result replaces the data, so later tasks can read it only if it is kept in `$context`.
import { contains, stringAt, valueAt, type Graph, type Task } from '../../diagram/graph';
import { stringifyJson } from '../../lib/json';
import type { Change } from '../edit/changes';
import { isOutcome, waitingOf } from '../edit/waiting';
import { keepAs, keptKey } from './kept';
import { memberName } from './literals';
import { resourceOf } from './resources';

export interface KeptResult {
  task: Task;
  /** Its member of `$context`. */
  key: string;
  /** Makes the task keep its result; empty if it already does. */
  changes: Change[];
}

const RESULTS_MAX = 20;

const exportsOf = (graph: Graph) =>
  [...graph.tasks.values()].flatMap(({ body }) => valueAt(body, ['export', 'as']) ?? []);

/** Returns a member of `$context` that no task exports. */
export function freeKey(graph: Graph, name: string, taken: readonly string[] = []): string {
  const words = new Set([...stringifyJson(exportsOf(graph)).split(/\W+/), ...taken]);
  return memberName(name, (key) => words.has(key));
}

/** A task with an escalation, a deadline or reminders has one result, which its wrapper keeps. */
function hasResult(task: Task): boolean {
  const waiting = waitingOf(task);
  if (waiting) return task === waiting.outer && !waiting.key;
  if (isOutcome(task) || resourceOf(task.body) === 'mail') return false;
  if (task.kind === 'call') return !/^pawl\./.test(stringAt(task.body, ['call']) ?? '');
  return ['run', 'set', 'listen'].includes(task.kind);
}

/** Lists the results of the tasks above `reader` that are kept or can be, the nearest first. */
export function resultsBefore(graph: Graph, reader: Task): KeptResult[] {
  const tasks = [...graph.tasks.values()];
  const canAdd = exportsOf(graph).every(
    (as) => typeof as === 'string' && /^(\$\{)?\s*\$context\s*[+*]/.test(as),
  );
  const results: KeptResult[] = [];
  for (const task of tasks.slice(0, tasks.indexOf(reader)).reverse()) {
    if (contains(task, reader.list)) continue;
    const kept = keptKey(task);
    if (kept) results.push({ task, key: kept, changes: [] });
    else if (canAdd && results.length < RESULTS_MAX && hasResult(task) && !task.body.export) {
      const key = freeKey(
        graph,
        task.name,
        results.map((each) => each.key),
      );
      const changes: Change[] = [{ op: 'set', path: [...task.path, 'export'], value: keepAs(key) }];
      results.push({ task, key, changes });
    }
  }
  return results.filter(
    ({ key }, index) => index === results.findLastIndex((each) => each.key === key),
  );
}
