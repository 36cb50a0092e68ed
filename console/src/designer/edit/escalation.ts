// An escalation is a `try` around a human task, whose `catch` asks other people after a timeout.
import {
  pointerOf,
  stringAt,
  valueAt,
  type Graph,
  type Members,
  type Task,
} from '../../diagram/graph';
import { redirectJumps, uniqueName, wrapInTry, type Action } from './actions';
import { isEqual, type Change } from './changes';
import { EditError } from './source';

export interface Escalation {
  wrapper: Task;
  first: Task;
  second: Task;
}

/** The arguments that both tasks have in common. */
const SHARED = ['title', 'except', 'show', 'form'];
/** The members that apply to the approval as a whole. */
const OUTER = ['if', 'input', 'then'];
/** Each task exports its own decision, so that a task added below it cannot replace that. */
const COPIED = ['output', 'export'];

export function escalationOf(wrapper: Task | undefined): Escalation | undefined {
  if (!wrapper || !stringAt(wrapper.body, ['catch', 'errors', 'with', 'type'])?.endsWith('timeout'))
    return undefined;
  const [first, second] = wrapper.lists.map(({ tasks }) =>
    tasks.length === 1 && tasks[0]?.body.call === 'pawl.human' ? tasks[0] : undefined,
  );
  return first && second && { wrapper, first, second };
}

export function addEscalation(graph: Graph, task: Task): Action {
  const shared = Object.entries(task.body.with ?? {}).filter(([key]) => SHARED.includes(key));
  const second: Members = {
    call: 'pawl.human',
    with: { groups: ['managers'], ...Object.fromEntries(shared) },
    timeout: { after: 'P7D' },
    ...Object.fromEntries(Object.entries(task.body).filter(([key]) => COPIED.includes(key))),
  };
  const handler = {
    errors: { with: { type: 'timeout' } },
    do: [{ [uniqueName('escalation', graph.tasks.values())]: second }],
  };
  return wrapInTry(
    task,
    uniqueName(`${task.name}OrEscalation`, graph.tasks.values()),
    handler,
    OUTER,
  );
}

export function removeEscalation({ wrapper, first }: Escalation): Action {
  const { list, index, body } = wrapper;
  const outer = Object.keys(body).filter((key) => key !== 'try' && key !== 'catch');
  if (
    outer.some((key) => key in first.body) ||
    list.tasks.some((task) => task !== wrapper && task.name === first.name)
  ) {
    throw new EditError(
      `"${first.name}" cannot replace "${wrapper.name}". Move it out of that task instead.`,
    );
  }
  return {
    changes: [
      ...redirectJumps(wrapper, first.name),
      ...outer.map((key): Change => ({
        op: 'set',
        path: [...first.path, key],
        value: key === 'then' && body.then === wrapper.name ? first.name : body[key],
      })),
      { op: 'move', path: first.path.slice(0, -1), to: list.path, index },
      { op: 'remove', path: [...list.path, index + 1] },
    ],
    select: pointerOf([...list.path, index, first.name]),
  };
}

/** Repeats the changes to an approval's shared arguments in its escalation, unless they differ. */
export function withEscalation(task: Task | undefined, action: Action): Action {
  const { first, second } = escalationOf(task?.list.owner) ?? {};
  if (!first || !second) return action;
  const shared = SHARED.filter((key) =>
    isEqual(valueAt(first.body, ['with', key]), valueAt(second.body, ['with', key])),
  );
  const depth = first.path.length;
  const repeated = action.changes
    .filter(({ path }) =>
      shared.some((key) => isEqual(path.slice(0, depth + 2), [...first.path, 'with', key])),
    )
    .map((change) => ({ ...change, path: [...second.path, ...change.path.slice(depth)] }));
  return { ...action, changes: [...action.changes, ...repeated] };
}
