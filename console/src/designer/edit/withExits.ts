// Releases 0.3.0 and 0.4.0 wrote a deadline, reminders and exits as tasks around the task that
// waits. Separating them would change what an answer means, so they are edited as one.
import {
  buildGraph,
  contains,
  pointerOf,
  valueAt,
  type Slot,
  type Task,
} from '../../diagram/graph';
import { parseJson, stringifyJson } from '../../lib/json';
import { keptKey } from '../data/kept';
import { freeKey } from '../data/results';
import {
  moveTask,
  removeTask,
  renameTask,
  shifted,
  uniqueName,
  unwrap,
  wrap,
  type Action,
} from './actions';
import { applyToValue, isEqual, type Change } from './changes';
import { EditError } from './source';
import { escalationOf, exitOf, isOutcome, waitingOf } from './waiting';

const rowOf = (task: Task): [Task, ...Task[]] => waitingOf(task)?.row ?? [task];

/** Returns the first and the last task of what moves as one. */
export function extentOf(task: Task): [Task, Task] {
  const row = rowOf(task);
  return [row[0], row.at(-1) as Task];
}

/** Returns the nearest slot in which a task does not break up generated control flow. */
export function openSlot(slot: Slot, isUpwards = false): Slot {
  const { list, index } = slot;
  const around = waitingOf(list.owner);
  const isWrapper = !exitOf(list.owner) && list.role !== 'foreach';
  if (around && isWrapper && list.owner !== around.reminders?.remind) return slotAfter(around.task);
  const before = list.role === 'branches' ? undefined : list.tasks[index - 1];
  if (!before) return slot;
  if (
    exitOf(list.owner) &&
    (isOutcome(before) || (before.kind === 'compensate' && before.body.then === 'end'))
  )
    return openSlot({ list, index: index - 1 });
  const [first, last] = extentOf(before);
  return before === last ? slot : { list, index: isUpwards ? first.index : last.index + 1 };
}

/** Returns the slot for the next task: below a task and its exits, or in a selected exit. */
export function slotAfter(task: Task): Slot {
  const [inner] = task.lists;
  if (inner && exitOf(task)) return openSlot({ list: inner, index: inner.tasks.length });
  const [, { list, index }] = extentOf(task);
  return openSlot({ list, index: index + 1 });
}

const tasksAfter = (document: unknown, changes: Change[]) =>
  buildGraph(changes.reduce(applyToValue, document)).tasks;

function removeAfter(document: unknown, { changes }: Action, { pointer }: Task): Action {
  const next = removeTask(tasksAfter(document, changes).get(pointer) as Task);
  return { ...next, changes: [...changes, ...next.changes] };
}

/** Deleting a part also deletes its wrapper, and deleting the task that waits deletes all parts. */
export function removeWithExits(document: unknown, task: Task): Action {
  const waiting = waitingOf(task);
  if (!waiting) return removeTask(task);

  const { escalation, deadline, overdue, reminders, row } = waiting;
  if (task === waiting.task || task === escalation?.wrapper)
    return row.reduceRight<Action>((done, part) => removeAfter(document, done, part), {
      changes: [],
    });
  if (task === escalation?.second) return unwrap(escalation.wrapper);
  if (reminders && Object.values(reminders).includes(task)) return unwrap(reminders.race);
  if (!deadline || task === waiting.rejected || task === waiting.decision) return removeTask(task);

  // With only the `try` left, the run would continue without an answer.
  return overdue ? removeAfter(document, unwrap(deadline), overdue) : unwrap(deadline);
}

/** A jump cannot leave its list, and "continue" in its place would approve what was rejected. */
function requireNoJumps(row: Task[]): void {
  const targets = row.flatMap(({ body, cases }) => [body, ...cases].map(({ then }) => then));
  if (targets.some((then) => typeof then === 'string' && !['continue', 'end'].includes(then)))
    throw new EditError(
      'An exit of this task leads to a place in its list. Change that exit first.',
    );
}

export function moveWithExits(document: unknown, task: Task, wanted: Slot): Action {
  const row = rowOf(task);
  const [first] = row;
  const isSameList = wanted.list.pointer === first.list.pointer;
  const slot = openSlot(wanted, isSameList && wanted.index < first.index);
  if (row.length === 1) return moveTask(first, slot);
  if (row.some((part) => contains(part, slot.list)))
    throw new EditError('A task cannot be moved into its own exit.');
  if (slot.list.role === 'branches')
    throw new EditError('Put the task into a group to make it a branch.');
  if (slot.list.pointer !== first.list.pointer) requireNoJumps(row);
  // The last part moves first, and each of the others to the place above it.
  const changes: Change[] = [];
  let paths = row.map(({ path }) => path);
  let target: Slot & { pointer?: string } = slot;
  for (let path = paths.pop(); path; path = paths.pop()) {
    const action = moveTask(tasksAfter(document, changes).get(pointerOf(path)) as Task, target);
    const move = action.changes.find((change) => change.op === 'move');
    if (move) paths = paths.map((each) => shifted(each, move.to, move.index, 1));
    changes.push(...action.changes);
    target = tasksAfter(document, changes).get(action.select ?? '') as Task;
  }
  return { changes, select: target.pointer };
}

/** Puts a task and its exits into a new group, which can have a condition. */
export function groupWithExits(document: unknown, task: Task): Action {
  const [first, ...exits] = rowOf(task);
  requireNoJumps(rowOf(task));
  const { list, index } = first;
  const name = uniqueName('group', buildGraph(document).tasks.values());
  const group = [...list.path, index, name];
  const moves = exits.map((_, at): Change => ({
    op: 'move',
    path: [...list.path, index + 1],
    to: [...group, 'do'],
    index: at + 1,
  }));
  return {
    changes: [...wrap(first, name, { do: [] }, ['do'], []).changes, ...moves],
    select: pointerOf(group),
  };
}

/** Inserts a copy below the original. The copy has its own names, and reads its own results. */
export function duplicateWithExits(document: unknown, task: Task): Action {
  const graph = buildGraph(document);
  let copy: unknown = { do: rowOf(task).map(({ name, body }) => ({ [name]: body })) };
  const copied = () => [...buildGraph(copy).tasks.values()];
  copied().forEach((_, position) => {
    const each = copied()[position] as Task;
    const name = uniqueName(each.name.replace(/(?<=\D)\d$/, ''), [
      ...graph.tasks.values(),
      ...copied(),
    ]);
    copy = renameTask(each, name).changes.reduce(applyToValue, copy);
  });
  const keys = () => copied().flatMap((each) => keptKey(each) ?? []);
  for (const key of new Set(keys())) {
    const uses = new RegExp(`(?<=\\$context(\\.| \\+ \\{ ))${key}\\b`, 'g');
    copy = parseJson(stringifyJson(copy).replace(uses, freeKey(graph, key, keys())));
  }
  const [, { list, index }] = extentOf(task);
  const changes = buildGraph(copy).root.tasks.map(({ name, body }, offset): Change => ({
    op: 'insert',
    path: list.path,
    index: index + 1 + offset,
    value: { [name]: body },
  }));
  const outer = tasksAfter(document, changes).get(
    pointerOf([...list.path, index + 1, copied()[0]?.name ?? '']),
  );
  return { changes, select: (waitingOf(outer)?.task ?? outer)?.pointer };
}

/** The arguments that an approval and its escalation have in common. */
const SHARED = ['title', 'except', 'show', 'form', 'defaults', 'choices', 'requiredToReject'];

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
