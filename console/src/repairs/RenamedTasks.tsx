import { useGraphs } from '../api/definitions';
import { lineage, type Graph, type Task } from '../diagram/graph';
import { useSearchParam } from '../lib/hooks';
import { valueAt } from '../lib/json';
import { Field, Select } from '../ui';

export type TaskMap = Record<string, string>;

/**
 * Pairs tasks as the cluster does: by the map, or by name within the paired list. Returns the
 * outermost old tasks that no name pairs, and the new tasks that are left.
 */
function unpaired(from: Graph, to: Graph, map: TaskMap) {
  const pairs = new Map<Task, Task | undefined>();
  const left = new Set(to.tasks.values());
  const missing: Task[] = [];
  for (const task of from.tasks.values()) {
    const { owner, role } = task.list;
    if (owner && !pairs.get(owner)) continue;
    const list = owner ? pairs.get(owner)?.lists.find((each) => each.role === role) : to.root;
    const namesake = list?.tasks.find(({ name }) => name === task.name);
    if (namesake) left.delete(namesake);
    else missing.push(task);
    pairs.set(task, namesake ?? to.tasks.get(map[task.pointer] ?? ''));
  }
  return { missing, left: [...left] };
}

const labelOf = (task: Task) =>
  lineage(task)
    .map(({ name }) => name)
    .reverse()
    .join(' › ');

const hasBlocks = ({ tasks }: Graph) =>
  [...tasks.values()].some(({ body }) => valueAt(body, 'metadata', 'designer'));

interface RenamedTasksProps {
  of: { namespace: string; definition: string; version: string };
  target: string;
  value: TaskMap;
  onChange: (map: TaskMap) => void;
}

/** Asks what has become of each task that the target version does not have. */
export function RenamedTasks({ of, target, value, onChange }: RenamedTasksProps) {
  const graphs = useGraphs(of.namespace, of.definition, [of.version, target]);
  const [view] = useSearchParam('view');
  const [from, to] = [graphs.get(of.version), graphs.get(target)];
  if (!from || !to) return null;
  // The cluster matches blocks by their IDs, which renaming does not change.
  if (hasBlocks(from) && hasBlocks(to) && view !== 'tasks') return null;
  const { missing, left } = unpaired(from, to, value);
  const choose = (pointer: string, chosen: string) => {
    const others = Object.entries(value).filter(([each]) => !`${each}/`.startsWith(`${pointer}/`));
    onChange(Object.fromEntries(chosen ? [...others, [pointer, chosen]] : others));
  };
  return (left.length > 0 ? missing : []).map((task) => (
    <Field key={task.pointer} label={`${labelOf(task)} is now`}>
      <Select
        value={value[task.pointer] ?? ''}
        onChange={(event) => choose(task.pointer, event.target.value)}
      >
        <option value="">Removed</option>
        {left.map((other) => (
          <option key={other.pointer} value={other.pointer}>
            {labelOf(other)}
          </option>
        ))}
      </Select>
    </Field>
  ));
}
