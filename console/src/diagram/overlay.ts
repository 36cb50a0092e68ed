// Applies what is known about a run, or about many runs, to the tasks and transitions of a graph.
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
  /** With an open incident. */
  stopped?: readonly string[];
  compensated?: readonly string[];
  marks?: Readonly<Record<string, readonly Mark[]>>;
  heat?: Readonly<Record<string, Heat>>;
  runs?: Readonly<Record<string, RunCount>>;
  /** For each switch, the share of each case from 0 to 1. */
  shares?: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

export type TaskState = 'visited' | 'compensated' | 'failed' | 'current' | 'abandoned' | 'stopped';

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

/** Takes the exits of finished lists. A container whose list did not finish gets that task's state. */
function leaveLists(graph: Graph, latest: Map<TaskList, Task>, { states, taken }: Progress): void {
  const ended = new Set<Task>();
  for (const list of [...graph.lists].reverse()) {
    const { owner, role, tasks } = list;
    const isHandled =
      role === 'try' && owner?.lists.some((other) => other !== list && latest.has(other));
    const hasWinner =
      role === 'branches' &&
      valueAt(owner?.body, 'fork', 'compete') === true &&
      tasks.some((task) => states.get(task) === 'visited');
    const wasCaught =
      role === 'try' &&
      owner?.list.role !== 'branches' &&
      owner &&
      latest.get(owner.list) !== owner;
    for (const task of role === 'branches' ? tasks : [latest.get(list)]) {
      const state = task && states.get(task);
      if (!state || isHandled) continue;
      if (state === 'visited' && !ended.has(task))
        for (const exit of route(task, (to) => to === 'exit' || to === 'end')) taken.add(exit);
      if (!owner) continue;
      const ends = task.transitions.length > 0 && task.transitions.every(({ to }) => to === 'end');
      if (state === 'visited' && (ends || ended.has(task))) ended.add(owner);
      if (!hasWinner && !wasCaught && states.get(owner) === 'visited') states.set(owner, state);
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
  const visit = (reached: Task) => {
    for (const task of lineage(reached)) {
      const before = latest.get(task.list);
      if (before && before !== task) take(route(before, (to) => to === task));
      if (before === reached) take(task.transitions.filter(({ to }) => to === task));
      latest.set(task.list, task);
      states.set(task, 'visited');
    }
  };
  for (const pointer of overlay.path ?? []) {
    const task = nearestTask(graph, pointer);
    if (!task) continue;
    visit(task);
    if (task.pointer === pointer) visits.set(task, (visits.get(task) ?? 0) + 1);
  }
  const [current, failed] = [tasksAt(overlay.current), tasksAt(overlay.failed)];
  for (const task of [...failed, ...current]) if (!states.has(task)) visit(task);

  for (const task of tasksAt(overlay.unfinished)) states.set(task, 'abandoned');
  for (const task of failed) states.set(task, 'failed');
  for (const task of current.flatMap(lineage))
    if (!failed.includes(task)) states.set(task, 'current');
  for (const task of tasksAt(overlay.stopped).flatMap(lineage)) states.set(task, 'stopped');
  leaveLists(graph, latest, progress);
  for (const task of tasksAt(overlay.compensated))
    if (!current.includes(task)) states.set(task, 'compensated');
  return progress;
}
