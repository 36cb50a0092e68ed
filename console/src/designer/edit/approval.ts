// An approval is a human task and, below it, a switch with the cases Approved and Rejected.
import {
  buildGraph,
  DIRECTIVES,
  lineage,
  type Graph,
  type Members,
  type Slot,
  type Task,
} from '../../diagram/graph';
import { freeKey, keepAs } from '../data/results';
import { addTask, moveTask, removeTask, uniqueName, type Action } from './actions';
import { applyToValue } from './changes';
import { escalationOf, removeEscalation } from './escalation';
import { EditError } from './source';

export function addApproval(graph: Graph, slot: Slot, base: string, body: Members): Action {
  const { list, index } = slot;
  const name = uniqueName(base, graph.tasks.values());
  const key = freeKey(graph, name);
  const ask = { ...body, export: keepAs(key) };
  // Rejecting one item of a loop must not drop the others.
  const rejected = list.owner?.kind === 'for' ? 'exit' : 'end';
  const decision = {
    [uniqueName('decision', graph.tasks.values())]: {
      switch: [
        { Approved: { when: `$context.${key}.value.approved == true`, then: 'continue' } },
        { Rejected: { then: rejected } },
      ],
    },
  };
  if (list.role === 'branches')
    return addTask(graph, slot, 'branch', { do: [{ [name]: ask }, decision] });
  const { changes, select } = addTask(graph, slot, name, ask);
  return {
    changes: [...changes, { op: 'insert', path: list.path, index: index + 1, value: decision }],
    select,
  };
}

/** Returns the switch with the exits of the approval that `task` is a part of. */
export function exitsOf(task: Task): Task | undefined {
  const wrapper = lineage(task).find(escalationOf);
  if (!wrapper && task.body.call !== 'pawl.human') return undefined;
  const { list, index } = wrapper ?? task;
  const next = list.tasks[index + 1];
  return next?.cases.map(({ name }) => name).join() === 'Approved,Rejected' ? next : undefined;
}

/** Returns the slot below a task, which for an approval is below its exits. */
export function slotAfter(task: Task): Slot {
  const { list, index } = exitsOf(task) ?? task;
  return { list, index: index + 1 };
}

/** Returns the first and the last task of what moves as one: an approval, or any single task. */
export function extentOf(task: Task): [Task, Task] {
  const exits =
    task.list.role === 'catch' && escalationOf(task.list.owner) ? undefined : exitsOf(task);
  return exits ? [exits.list.tasks[exits.index - 1] as Task, exits] : [task, task];
}

const graphAfter = (document: unknown, { changes }: Action) =>
  buildGraph(changes.reduce(applyToValue, document));

/** Without its approval, the switch would reject every run. */
export function removeWithExits(document: unknown, task: Task): Action {
  const escalation = escalationOf(task.list.owner);
  if (escalation?.second === task) return removeEscalation(escalation);
  const [first, last] = extentOf(task);
  const action = removeTask(last);
  if (first === last) return action;
  const rest = removeTask(graphAfter(document, action).tasks.get(first.pointer) as Task);
  return { ...rest, changes: [...action.changes, ...rest.changes] };
}

export function moveWithExits(document: unknown, task: Task, slot: Slot): Action {
  const [first, last] = extentOf(task);
  if (first === last) return moveTask(task, slot);
  if (slot.list.role === 'branches')
    throw new EditError('Put the approval into a group to make it a branch.');
  // A jump cannot leave its list, and "continue" in its place would approve what was rejected.
  if (
    slot.list.pointer !== last.list.pointer &&
    last.cases.some(({ then }) => !DIRECTIVES.includes(then))
  )
    throw new EditError('An exit of this approval goes to a task of its list. Change that first.');
  const action = moveTask(first, slot);
  const { tasks } = graphAfter(document, action);
  const exits = [...tasks.values()].find(
    ({ name, cases }) => name === last.name && cases[0]?.when === last.cases[0]?.when,
  );
  const { list, index } = tasks.get(action.select ?? '') as Task;
  const rest = moveTask(exits as Task, { list, index: index + 1 });
  const changes = [...action.changes, ...rest.changes];
  const moved = graphAfter(document, { changes }).tasks.get(rest.select ?? '');
  return { changes, select: moved?.list.tasks[moved.index - 1]?.pointer };
}
