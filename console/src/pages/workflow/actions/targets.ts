import { lineage, type Graph } from '../../../diagram/graph';

/** Lists the tasks that a run at `positions` can move to: those of the lists that it is in. */
export function moveTargets(graph: Graph, positions: readonly string[]): string[] {
  const all = [...graph.tasks.values()];
  const at = positions.flatMap((pointer) => graph.tasks.get(pointer) ?? []);
  // A position in a function or an extension does not show which task has called it.
  if (at.length === 0 || at.length < positions.length) return all.map(({ pointer }) => pointer);
  const around = new Set(at.flatMap(lineage));
  const lists = new Set([
    ...[...around].map(({ list }) => list).filter(({ role }) => role !== 'branches'),
    ...at.flatMap(({ lists }) => lists).filter(({ role }) => role === 'try'),
  ]);
  return all
    .filter((task) => around.has(task) || lists.has(task.list))
    .map(({ pointer }) => pointer);
}
