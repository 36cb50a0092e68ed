// An escalation is a `try` around a human task, whose `catch` asks other people after a timeout.
import { valueAt, type Graph, type Members, type Task } from '../../diagram/graph';
import { EXAMPLE_GROUP } from '../templates';
import { uniqueName, unwrap, wrap, type Action } from './actions';
import { isEqual } from './changes';
import { escalationOf, type Escalation } from './waiting';

/** The arguments that both tasks have in common. */
const SHARED = ['title', 'except', 'show', 'form', 'defaults', 'choices', 'requiredToReject'];
/** The members that apply to the approval as a whole. */
const OUTER = ['if', 'input', 'then'];
/** Each task exports its own decision, so that a task added below it cannot replace that. */
const COPIED = ['output', 'export'];

export function addEscalation(graph: Graph, task: Task): Action {
  const shared = Object.entries(task.body.with ?? {}).filter(([key]) => SHARED.includes(key));
  const second: Members = {
    call: 'pawl.human',
    with: { groups: [EXAMPLE_GROUP], ...Object.fromEntries(shared) },
    timeout: { after: 'P7D' },
    ...Object.fromEntries(Object.entries(task.body).filter(([key]) => COPIED.includes(key))),
  };
  const handler = {
    errors: { with: { type: 'timeout' } },
    do: [{ [uniqueName('escalation', graph.tasks.values())]: second }],
  };
  return wrap(
    task,
    uniqueName(`${task.name}OrEscalation`, graph.tasks.values()),
    { try: [], catch: handler },
    ['try'],
    OUTER,
  );
}

export const removeEscalation = ({ wrapper }: Escalation) => unwrap(wrapper);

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
