/** Rewrites the task paths in a migrated run's history to those of its current version. */

import type { Graph } from '../../../diagram/graph';
import { taskName } from '../../../lib/format';
import { isObject, valueAt } from '../../../lib/json';
import { isCompensation, type HistoryEvent } from './history';

/** Prefixes the path of a task without a counterpart, so that it matches none in the diagram. */
const REMOVED = 'Removed from the definition: ';
const TASK_IN_PATH = /\/\d+(\/[^/]+)/g;

type Translate = (pointer: string) => string;

/** Returns the version that a migration, or a fork to another version, continues under. */
export function targetVersionOf({ event, type, value }: HistoryEvent): string | undefined {
  if (event !== 'operator-request' || (type !== 'migrate' && type !== 'fork')) return undefined;
  const to = valueAt(value, 'to');
  return typeof to === 'string' ? to : undefined;
}

const withoutIndexes = (pointer: string) => pointer.replace(TASK_IN_PATH, '/*$1');

/** As in the engine, a counterpart has the same name in the same list, unless `map` names one. */
function counterpartsIn(graph: Graph, migration: unknown): Translate {
  const map = valueAt(migration, 'map');
  const tasks = [...graph.tasks.values()];
  const byNames = new Map(tasks.map(({ pointer }) => [withoutIndexes(pointer), pointer]));
  const mapped = new Map(
    Object.entries(isObject(map) ? map : {}).map(([from, to]) => [
      from,
      tasks.find(({ pointer, name }) => pointer === to || name === to)?.pointer,
    ]),
  );
  const anywhere = new Map(
    valueAt(migration, 'byBlock') ? tasks.map(({ name, pointer }) => [name, pointer]) : [],
  );
  const taken = new Set(mapped.values());
  return (pointer) => {
    if (!pointer.startsWith('/do/')) return pointer;
    let [found, end] = ['' as string | undefined, 0];
    for (const match of pointer.matchAll(TASK_IN_PATH)) {
      const before = pointer.slice(0, match.index + match[0].length);
      const usual: string | undefined =
        (found === undefined
          ? undefined
          : byNames.get(withoutIndexes(found + before.slice(end)))) ??
        anywhere.get(taskName(before));
      found =
        mapped.get(before) ??
        mapped.get(taskName(before)) ??
        (taken.has(usual) ? undefined : usual);
      end = before.length;
    }
    return found === undefined ? REMOVED + pointer : found + pointer.slice(end);
  };
}

/** A compensation keeps the path that its task had when the compensation was captured. */
function withCompensations(events: readonly HistoryEvent[], aligned: HistoryEvent[]) {
  const captured = new Map<string | undefined, string | undefined>();
  const steps = new Set<number | undefined>();
  events.forEach((event, index) => {
    if (event.event === 'compensation-captured') captured.set(event.task, aligned[index]?.task);
    if (isCompensation(event)) steps.add(event.step);
    const task = captured.get(event.task);
    if (task && (steps.has(event.step) || event.event.startsWith('compensation-step-')))
      aligned[index] = { ...event, task };
  });
  return captured;
}

/** `graphs` has the target versions. `current` lists the tasks that the run is waiting at. */
export function alignHistory(
  events: readonly HistoryEvent[],
  current: readonly string[],
  graphs: ReadonlyMap<string, Graph>,
): { events: readonly HistoryEvent[]; current: readonly string[] } {
  if (graphs.size === 0) return { events, current };
  const translations: Translate[] = [];
  const known = new Map<string, string>();
  let newest: Graph | undefined;
  const aligned = [...events].reverse().map((event) => {
    const graph = graphs.get(targetVersionOf(event) ?? '');
    if (graph) {
      newest ??= graph;
      translations.unshift(counterpartsIn(graph, event.value));
      known.clear();
    }
    if (!event.task || !newest) return event;
    const task =
      known.get(event.task) ?? translations.reduce((path, next) => next(path), event.task);
    known.set(event.task, task);
    return { ...event, task };
  });
  const captured = withCompensations(events, aligned.reverse());
  return {
    events: aligned,
    current: current.map((task) => (newest?.tasks.has(task) ? task : (captured.get(task) ?? task))),
  };
}
