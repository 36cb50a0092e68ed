// How often each case of a switch, and each exit of a task that waits, was taken.
import type { Schemas } from '../api/client';
import { designOf, namedFields } from '../designer/blocks/context';
import { branchWords } from '../designer/blocks/words';
import { isApproval, waitingOf, type Waiting } from '../designer/edit/waiting';
import { DONE } from '../designer/model/process';
import { read } from '../designer/model/read';
import { partName } from '../designer/model/taskNames';
import { buildGraph, type Task } from '../diagram/graph';
import { taskName } from '../lib/format';
import { branchOf, ownerOf } from '../process/names';

type Figures = Schemas['TaskStatistics'];
type FiguresOf = (task?: Task) => Figures | undefined;

export interface Branch {
  task: string;
  name: string;
  count: number;
  share: number;
  /** The group with the tasks of an exit. */
  exit?: string;
}

/** Groups are not counted, so this takes the tasks that run once each time, if there are any. */
function entriesOf(group: Task, of: FiguresOf): number | undefined {
  const tasks = group.lists[0]?.tasks ?? [];
  const jumps = tasks.some(({ transitions, index }) =>
    transitions.some(({ to }) => typeof to === 'object' && to.index !== index + 1),
  );
  const counts = tasks
    .filter(({ body }) => body.if === undefined)
    .map((task) => waitingOf(task)?.task ?? task)
    .filter(({ kind }) => ['set', 'call', 'wait', 'listen'].includes(kind))
    .map((task) => (of(task)?.count ?? 0) - (waitingOf(task) ? 0 : (of(task)?.failures ?? 0)));
  return counts.length > 0 && !jumps ? Math.max(0, ...counts) : undefined;
}

function exitsOf(waiting: Waiting, of: FiguresOf): Branch[] {
  const { task, escalation, deadline, overdue, rejected, decision } = waiting;
  const entries = rejected ? entriesOf(rejected, of) : 0;
  if (decision || !(overdue ?? rejected) || entries === undefined) return [];
  const [first, second] = [of(task), of(escalation?.second)];
  const stillEscalated = (second?.count ?? 0) - (second?.waitTime?.count ?? 0);
  const ended = (first?.waitTime?.count ?? 0) - stillEscalated;
  const late =
    (deadline
      ? of(deadline.lists[1]?.tasks[0])?.count
      : of(escalation?.second ?? task)?.failures) ?? 0;
  const lateIsRejected = deadline && (overdue?.body.then ?? 'continue') === 'continue';
  const refused = Math.max(0, entries - (lateIsRejected ? late : 0));
  const total = Math.max(ended, late + refused);
  // The figures do not tell an answer from a wait that was cancelled.
  const rest = `${rejected && isApproval(task) ? 'Approved' : 'Answered'} or abandoned`;
  return [
    { name: rest, count: total - late - refused },
    { name: 'Rejected', count: refused, exit: rejected?.pointer },
    { name: deadline ? 'Deadline passed' : 'Failed', count: late, exit: overdue?.pointer },
  ]
    .filter(({ count }) => count > 0)
    .map((branch) => ({ ...branch, task: task.pointer, share: branch.count / total }));
}

export function branchesOf(document: unknown, tasks: Figures[]): Branch[] {
  const graph = buildGraph(document);
  const of: FiguresOf = (wanted) => tasks.find(({ task }) => task === wanted?.pointer);
  return tasks.flatMap(({ task, count: total, branches }) => {
    const waiting = waitingOf(graph.tasks.get(task));
    if (waiting?.task.pointer === task) return exitsOf(waiting, of);
    return branches.map(({ name, count }) => ({ task, name, count, share: count / total }));
  });
}

/** Names the cases of a designed process by the answers and conditions of its blocks. */
export function answersOf(document: unknown, tasks: Figures[]): Branch[] {
  const process = read(document);
  const fields = process ? namedFields(designOf(process)) : [];
  return tasks.flatMap(({ task, count: total, branches }) => {
    const block = ownerOf(document, task);
    if (block && taskName(task) !== partName(block.id, 'switch')) return [];

    return branches.map(({ name, count }) => {
      const branch = process && branchOf(block, name);
      const rest = block?.kind === 'choice' ? 'Otherwise' : DONE;
      const words = branch ? branchWords(branch, fields) : rest;
      return { task, name: block && process ? words : name, count, share: count / total };
    });
  });
}
