// Shapes and samples are found at a task. For an expression outside any task, a copy of the
// definition gets a task that receives the same data.
import { buildGraph, pointerOf, valueAt, type Path, type Task } from '../../diagram/graph';
import { uniqueName } from '../edit/actions';
import { applyToValue, type Change } from '../edit/changes';
import type { Place } from '../inspector/sample';

const BOUNDARIES = ['workflow-start', 'workflow-end', 'item-end'] as const;

export type Boundary = (typeof BOUNDARIES)[number];

export const isBoundary = (place: Place | Boundary): place is Boundary =>
  BOUNDARIES.some((boundary) => boundary === place);

/** A task that passes its input on. */
export const PASS = { wait: 'PT0S' };

/** The expressions that are left out, because they may be half written or change the data. */
const OMITTED: Record<Boundary, Path[]> = {
  'workflow-start': [['do'], ['input', 'from'], ['document', 'metadata', 'pawl', 'attributes']],
  'workflow-end': [['output']],
  'item-end': [['metadata', 'pawl']],
};

/** `loop` is the task that an `item-end` belongs to. */
export function withTaskAt(original: unknown, boundary: Boundary, loop?: Task) {
  const base = loop?.path ?? [];
  const stripped = OMITTED[boundary]
    .map((path): Change => ({ op: 'remove', path: [...base, ...path] }))
    .filter(({ path }) => valueAt(original, path) !== undefined)
    .reduce(applyToValue, original);
  const path = [...base, 'do'];
  const graph = buildGraph(stripped);
  const name = uniqueName('boundary', graph.tasks.values());
  const items = [valueAt(stripped, path) ?? []].flat();
  const exits: unknown[] = loop ? ['exit'] : ['exit', 'end'];
  const jumps = [...graph.tasks.values()]
    .filter(({ list }) => list.pointer === pointerOf(path))
    .flatMap((task) => [task, ...task.cases].map((each) => [...each.path, 'then']))
    .filter((then) => exits.includes(valueAt(stripped, then)))
    .map((then): Change => ({ op: 'set', path: then, value: name }));
  const append: Change = { op: 'set', path, value: [...items, { [name]: PASS }] };
  const document = [append, ...jumps].reduce(applyToValue, stripped);
  return { document, pointer: pointerOf([...path, items.length, name]) };
}
