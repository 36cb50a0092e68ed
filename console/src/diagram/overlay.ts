// Applies what is known about a run, or about many runs, to the tasks and transitions of a graph.
import { catchesTimeouts, isAsking } from '../designer/edit/waiting';
import { valueAt } from '../lib/json';
import {
  lineage,
  nearestTask,
  type Graph,
  type Task,
  type TaskList,
  type Transition,
} from './graph';

export interface Mark {
  severity: 'error' | 'warning';
  message: string;
}

export interface Heat {
  /** From 0 to 1. */
  value: number;
  label: string;
}

export interface RunCount {
  open: number;
  faulted: number;
  incidents?: number;
  compensating?: number;
}

/** Tasks are named by their pointers, as in the history: `/do/0/order/try/1/pay`. */
export interface Overlay {
  /** The tasks in the order in which they ran. Containers and transitions follow from it. */
  path?: readonly string[];
  current?: readonly string[];
  failed?: readonly string[];
  /** Started, and not completed. Unless it is in another list, such a task was abandoned. */
  unfinished?: readonly string[];
  /** Where items of a loop last waited, which leaves that loop unfinished too. */
  waitingItems?: readonly string[];
  /** Unfinished, but its list continued. */
  skipped?: readonly string[];
  /** Containers that caught or tolerated the last error inside them. */
  caught?: readonly string[];
  /** The number of events of each `listen` that is not known to have completed. */
  consumed?: Readonly<Record<string, number>>;
  /** With an open incident. */
  stopped?: readonly string[];
  compensated?: readonly string[];
  /** For each switch of a block, the words for the branches that it chose last. */
  chosen?: Readonly<Record<string, string>>;
  marks?: Readonly<Record<string, readonly Mark[]>>;
  heat?: Readonly<Record<string, Heat>>;
  runs?: Readonly<Record<string, RunCount>>;
  /** For each switch, the share of each case from 0 to 1. */
  shares?: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

export type TaskState =
  'visited' | 'compensated' | 'failed' | 'current' | 'abandoned' | 'stopped' | 'overdue';

export interface Progress {
  states: Map<Task, TaskState>;
  visits: Map<Task, number>;
  taken: Set<Transition>;
}

/** Finds the transitions from a task to an accepted target, through tasks that `if` can skip. */
function route(from: Task, accepts: (to: Transition['to']) => boolean): Transition[] {
  const candidates = from.transitions.filter(({ cause }) => cause !== 'skipped');
  const direct = candidates.filter(({ to }) => accepts(to));
  if (direct.length > 0) return direct;
  for (const first of candidates) {
    const chain = [first];
    for (let last: Transition | undefined = first; last && typeof last.to === 'object';) {
      last = last.to.transitions.find(({ cause }) => cause === 'skipped');
      if (last) chain.push(last);
      if (last && accepts(last.to)) return chain;
    }
  }
  return [];
}

const competes = (task?: Task) => valueAt(task?.body, 'fork', 'compete') === true;

/** Returns whether nothing need follow a task, because it ends one of several branches or items. */
function joins(task: Task): boolean {
  const { owner, role, tasks } = task.list;
  if (role === 'branches') return !competes(owner) || (owner !== undefined && joins(owner));
  if (!owner || task !== tasks.at(-1)) return false;
  return valueAt(owner.body, 'metadata', 'pawl', 'concurrency') !== undefined || joins(owner);
}

function lacksEvents(task: Task, count: number): boolean {
  const to = valueAt(task.body, 'listen', 'to');
  const all = valueAt(to, 'all');
  if (Array.isArray(all)) return count < all.length;
  return valueAt(to, 'until') !== undefined && !joins(task);
}

/** Returns whether the last visit of a human task or a `listen` led to a `catch` for timeouts. */
function isOverdue(task: Task, path: readonly string[] = []): boolean {
  const guard = lineage(task).find(({ list }) => list.role === 'try')?.list.owner;
  if (!guard || !isAsking(task) || !catchesTimeouts(guard)) return false;
  const handled = path.findLastIndex((each) => each.startsWith(`${guard.pointer}/catch/`));
  return handled > path.lastIndexOf(task.pointer);
}

interface Positions {
  /** The last task that the run reached in each list. */
  latest: Map<TaskList, Task>;
  /** The last list that it entered in each container. */
  entered: Map<Task | undefined, TaskList>;
}

/** Returns whether the run went on after a task, other than by a `catch` or another branch. */
function wasPassed(task: Task, latest: Positions['latest']): boolean {
  const { owner, role, tasks } = task.list;
  if (role === 'branches') return false;
  if (tasks.indexOf(latest.get(task.list) ?? task) > tasks.indexOf(task)) return true;
  return owner?.kind === 'do' && wasPassed(owner, latest);
}

/** Takes the exits of finished lists. A container whose list did not finish gets that task's state. */
function leaveLists(
  graph: Graph,
  { skipped = [], caught = [] }: Overlay,
  { latest, entered }: Positions,
  { states, taken }: Progress,
): void {
  const ended = new Set<Task>();
  const isPassed = (task: Task) => states.get(task) === 'visited' || skipped.includes(task.pointer);
  for (const list of [...graph.lists].reverse()) {
    const { owner, role, tasks } = list;
    const isLast = entered.get(owner) === list;
    const isHandled = role === 'try' && !isLast;
    const hasWinner = role === 'branches' && competes(owner) && tasks.some(isPassed);
    const wasCaught =
      owner &&
      (caught.includes(owner.pointer) ||
        (role === 'try' && owner.list.role !== 'branches' && latest.get(owner.list) !== owner));
    for (const task of role === 'branches' ? tasks : [latest.get(list)]) {
      const state = task && states.get(task);
      if (!state || isHandled) continue;
      if (isPassed(task) && !ended.has(task))
        for (const exit of route(task, (to) => to === 'exit' || to === 'end')) taken.add(exit);
      if (!owner || !isLast) continue;
      const ends = task.transitions.length > 0 && task.transitions.every(({ to }) => to === 'end');
      if (isPassed(task) && (ends || ended.has(task))) ended.add(owner);
      if (!isPassed(task) && !hasWinner && !wasCaught && states.get(owner) === 'visited')
        states.set(owner, state);
    }
  }
}

export function traceProgress(graph: Graph, overlay: Overlay): Progress {
  const progress: Progress = { states: new Map(), visits: new Map(), taken: new Set() };
  const { states, visits, taken } = progress;
  const tasksAt = (pointers: readonly string[] = []) =>
    pointers.flatMap((pointer) => nearestTask(graph, pointer) ?? []);
  const take = (transitions: Transition[]) => transitions.forEach((each) => taken.add(each));

  const latest = new Map<TaskList, Task>();
  const entered: Positions['entered'] = new Map();
  const visit = (reached: Task) => {
    for (const task of lineage(reached)) {
      const before = latest.get(task.list);
      if (before && before !== task) take(route(before, (to) => to === task));
      if (before === reached) take(task.transitions.filter(({ to }) => to === task));
      latest.set(task.list, task);
      entered.set(task.list.owner, task.list);
      states.set(task, 'visited');
    }
  };
  for (const pointer of overlay.path ?? []) {
    const task = nearestTask(graph, pointer);
    if (!task) continue;
    visit(task);
    if (task.pointer === pointer) visits.set(task, (visits.get(task) ?? 0) + 1);
  }
  // A call completes in spite of an error that its function catches, or a race inside it.
  const isShown = (pointer: string) => {
    const call = nearestTask(graph, pointer);
    if (!call || call.pointer === pointer) return true;
    const catches = (each: string) => !graph.tasks.has(each) && pointer.startsWith(`${each}/`);
    return (
      overlay.skipped?.includes(pointer) === true ||
      !(wasPassed(call, latest) || overlay.caught?.some(catches))
    );
  };
  const [current, failed] = [tasksAt(overlay.current), tasksAt(overlay.failed?.filter(isShown))];
  for (const task of [...failed, ...current]) if (!states.has(task)) visit(task);

  for (const task of tasksAt(overlay.unfinished?.filter(isShown))) states.set(task, 'abandoned');
  for (const [pointer, count] of Object.entries(overlay.consumed ?? {})) {
    const task = graph.tasks.get(pointer);
    if (task && lacksEvents(task, count)) states.set(task, 'abandoned');
  }
  for (const tasks of tasksAt(overlay.waitingItems).map(lineage))
    for (const task of tasks.slice(0, tasks.findLastIndex(({ kind }) => kind === 'for') + 1))
      states.set(task, 'abandoned');
  for (const task of failed) states.set(task, isOverdue(task, overlay.path) ? 'overdue' : 'failed');
  for (const task of current.flatMap(lineage))
    if (!failed.includes(task)) states.set(task, 'current');
  for (const task of tasksAt(overlay.stopped).flatMap(lineage)) states.set(task, 'stopped');
  leaveLists(graph, overlay, { latest, entered }, progress);
  for (const task of tasksAt(overlay.compensated))
    if (!current.includes(task)) states.set(task, 'compensated');
  return progress;
}
