// Recognises the control flow that releases 0.3.0 and 0.4.0 wrote around a task that waits:
//
//   - with reminders:            a competing fork; its second branch never finishes
//       - with deadline:         a try, which turns the timeout into the result null
//           - the task, or a try with the task and its escalation
//       - reminders: [interval, remind]
//   - deadline passed:           a group that runs if the result is null
//   - rejected:                  a group that runs unless the result approves
//
// Every part is optional, and the outermost one exports the result. The exits are not in the
// `catch`, because a compensation there would cover only its `try`.
import { lineage, stringAt, valueAt, type Task } from '../../diagram/graph';
import { keptKey } from '../data/kept';

export type Exit = 'overdue' | 'rejected';

export interface Escalation {
  wrapper: Task;
  first: Task;
  second: Task;
}

export interface Waiting extends Partial<Record<Exit, Task>> {
  task: Task;
  escalation?: Escalation;
  deadline?: Task;
  reminders?: { race: Task; branch: Task; interval: Task; remind: Task };
  /** The task, or the outermost wrapper. */
  outer: Task;
  /** The member of `$context` with the result. */
  key?: string;
  /** A switch with the cases Approved and Rejected, which release 0.3.0 wrote. */
  decision?: Task;
  /** `outer` and the exits below it. */
  row: [Task, ...Task[]];
}

const NO_ANSWER = '${ null }';

const exitCondition = (exit: Exit, key = '') =>
  exit === 'overdue' ? `$context.${key} == null` : `$context.${key}.value.approved != true`;

export const isApproval = ({ body }: Task) =>
  valueAt(body, ['with', 'form', 'properties', 'approved', 'type']) === 'boolean';

const isHuman = (task?: Task) => task?.body.call === 'pawl.human';

export const catchesTimeouts = (task?: Task) =>
  stringAt(task?.body, ['catch', 'errors', 'with', 'type'])?.endsWith('timeout') === true;

export const isAsking = (task: Task) => task.kind === 'listen' || isHuman(task);

/** Returns the only task of a `try` and the only task of its `catch` for timeouts. */
function timeoutPair(wrapper?: Task): (Task | undefined)[] {
  if (!catchesTimeouts(wrapper)) return [];
  return wrapper?.lists.map(({ tasks }) => (tasks.length === 1 ? tasks[0] : undefined)) ?? [];
}

export function escalationOf(wrapper: Task | undefined): Escalation | undefined {
  const [first, second] = timeoutPair(wrapper).filter(isHuman);
  return wrapper && first && second && { wrapper, first, second };
}

function remindersAround(inner: Task): Waiting['reminders'] {
  const { owner: race, tasks } = inner.list;
  const [first, branch] = tasks;
  const [interval, remind, extra] = branch?.kind === 'do' ? (branch.lists[0]?.tasks ?? []) : [];
  const isRace = valueAt(race?.body, ['fork', 'compete']) === true && tasks.length === 2;
  if (!race || !branch || !isRace || first !== inner || extra) return undefined;
  const repeats = interval?.kind === 'wait' && remind?.kind === 'do';
  return repeats && remind.body.then === interval.name
    ? { race, branch, interval, remind }
    : undefined;
}

function waitingAround(task: Task): Waiting {
  const escalation = escalationOf(task.list.owner);
  const asking = escalation?.wrapper ?? task;
  const [tried, caught] = timeoutPair(asking.list.owner);
  const deadline =
    tried === asking && caught?.body.set === NO_ANSWER ? asking.list.owner : undefined;
  const reminders = remindersAround(deadline ?? asking);
  const outer = reminders?.race ?? deadline ?? asking;
  const key = keptKey(outer) ?? keptKey(task);
  const row: Waiting['row'] = [outer];
  const take = (test: (next: Task) => boolean) => {
    const next = outer.list.tasks[outer.index + row.length];
    if (!next || outer.list.role === 'branches' || !test(next)) return undefined;
    row.push(next);
    return next;
  };
  const [overdue, rejected] = (['overdue', 'rejected'] as const).map((exit) =>
    take(({ kind, body }) => kind === 'do' && body.if === exitCondition(exit, key)),
  );
  const decision = take(
    ({ cases }) => isHuman(task) && cases.map(({ name }) => name).join() === 'Approved,Rejected',
  );
  const first = escalation?.first ?? task;
  return {
    task: first,
    escalation,
    deadline,
    reminders,
    outer,
    key,
    overdue,
    rejected,
    decision,
    row,
  };
}

function firstAsking(task: Task | undefined): Task | undefined {
  if (!task || isAsking(task)) return task;
  return ['try', 'fork'].includes(task.kind) ? firstAsking(task.lists[0]?.tasks[0]) : undefined;
}

export function partsOf({ task, escalation, deadline, reminders, row }: Waiting): Task[] {
  const wrappers = Object.values({ ...escalation, ...reminders });
  const parts = [task, ...wrappers, deadline, deadline?.lists[1]?.tasks[0], ...row];
  return parts.filter((part) => part !== undefined);
}

/** Returns the whole that a task is a part of. The tasks in an exit or a reminder are not. */
export function waitingOf(part: Task | undefined): Waiting | undefined {
  if (!part) return undefined;
  const above = part.list.tasks.slice(Math.max(0, part.index - 3), part.index);
  return [...lineage(part).slice(0, 3), ...above]
    .flatMap((near) => firstAsking(near) ?? [])
    .map(waitingAround)
    .find((waiting) => partsOf(waiting).includes(part));
}

export function exitOf(group: Task | undefined): Exit | undefined {
  const waiting = waitingOf(group);
  return waiting && (['overdue', 'rejected'] as const).find((exit) => waiting[exit] === group);
}

/** The name by which the user knows a task or its wrapper. */
export function shownName(task: Task): string {
  const waiting = waitingOf(task);
  return waiting?.outer === task ? waiting.task.name : task.name;
}

/** Reports whether a task sets the result of the workflow. */
export const isOutcome = (task?: Task) => valueAt(task?.body, ['set', 'outcome']) !== undefined;
