// Connects the conditions of a definition with the schemas that declare their fields.
import { lineage, stringAt, valueAt, type Graph, type Path, type Task } from '../../diagram/graph';
import { isEqual, type Change } from '../edit/changes';
import { waitingOf } from '../edit/waiting';
import { conditionText, parseCondition, splitPath } from './conditions';
import { keptKey } from './kept';

function below(schema: Path | undefined, keys: Path): Path | undefined {
  const inner = keys.flatMap((key) => (typeof key === 'number' ? 'items' : ['properties', key]));
  return schema && [...schema, ...inner];
}

function inResult(owner: Task | undefined, keys: Path): Path | undefined {
  const task = waitingOf(owner)?.task ?? owner;
  const member = ['form', 'schema'].find((key) => valueAt(task?.body, ['with', key]));
  if (task && member && keys[0] === 'value')
    return below([...task.path, 'with', member], keys.slice(1));
  return below(task && [...task.path, 'output', 'schema', 'document'], keys);
}

/** Returns where the schema of a field that `reader` reads would be, if that is certain. */
export function declarationOf(graph: Graph, reader: Task, field: string): Path | undefined {
  const [root, ...keys] = splitPath(field);
  const [first, ...rest] = keys;
  if (root === '$workflow' && first === 'input')
    return below(['input', 'schema', 'document'], rest);
  if (root === '$context')
    return inResult(
      [...graph.tasks.values()].find((task) => keptKey(task) === first),
      rest,
    );
  const loop = lineage(reader.list.owner).find(
    ({ kind, body }) => kind === 'for' && root === `$${stringAt(body, ['for', 'each']) ?? 'item'}`,
  );
  const list = loop && declarationOf(graph, loop, stringAt(loop.body, ['for', 'in']) ?? '');
  return below(list, [0, ...keys]);
}

/** Lists the conditions of a task that the builder can show. */
export function conditionsOf(task: Task) {
  const cases = task.cases.map(({ path }) => [...path.slice(task.path.length), 'when']);
  return [['if'], ['while'], ['catch', 'when'], ...cases].flatMap((path) => {
    const condition = parseCondition(stringAt(task.body, path) ?? '');
    return condition ? { ...condition, path: [...task.path, ...path] } : [];
  });
}

/** Updates the conditions that compare the field at `schema` with a renamed option. */
export function renameChoice(graph: Graph, schema: Path, from: unknown, to: unknown): Change[] {
  return [...graph.tasks.values()].flatMap((task) =>
    conditionsOf(task).flatMap(({ path, join, clauses: old }): Change[] => {
      const clauses = old.map((clause) =>
        clause.value === JSON.stringify(from) &&
        isEqual(declarationOf(graph, task, clause.field), schema)
          ? { ...clause, value: JSON.stringify(to) }
          : clause,
      );
      return isEqual(clauses, old)
        ? []
        : [{ op: 'set', path, value: conditionText({ join, clauses }) }];
    }),
  );
}
