// The generated parts of a deadline and of reminders are not drawn. What happens at them appears on
// the card of the task that waits, or on that of its reminders.
import { waitingOf } from '../designer/edit/waiting';
import type { Task } from './graph';
import type { Heat, Overlay, Progress, RunCount } from './overlay';

/** Returns the task whose card stands for this one. */
export function drawnTask(task: Task): Task {
  const waiting = waitingOf(task);
  if (!waiting) return task;
  const { deadline, reminders, escalation } = waiting;
  if (task === reminders?.branch || task === reminders?.interval) return reminders.remind;
  const isHidden = [reminders?.race, deadline, deadline?.lists[1]?.tasks[0]].includes(task);
  return isHidden ? (escalation?.wrapper ?? waiting.task) : task;
}

/** Returns the outermost task that a card stands for. */
export function scopeOf(card: Task): Task {
  let scope = card;
  while (scope.list.owner && drawnTask(scope.list.owner) === card) scope = scope.list.owner;
  return scope;
}

/** Gives each card the state of a hidden part at which the run is open, failed or stopped. */
export function withHiddenStates(progress: Progress): Progress {
  const states = new Map(progress.states);
  for (const wanted of ['current', 'failed', 'stopped'] as const) {
    const tasks = [...progress.states.keys()].filter(
      (task) => progress.states.get(task) === wanted,
    );
    const containers = new Set(tasks.map(({ list }) => list.owner));
    for (const task of tasks) if (!containers.has(task)) states.set(drawnTask(task), wanted);
  }
  return { ...progress, states };
}

/** A run also counts in the enclosing tasks, so the counts of the parts must not be added. */
export function runsAt(card: Task, runs: Overlay['runs']): RunCount | undefined {
  const all = runs?.[scopeOf(card).pointer];
  if (!all) return undefined;
  const { race, branch } = waitingOf(card)?.reminders ?? {};
  if (!branch || scopeOf(card) !== race) return all;
  // A reminder that has failed does not keep anyone from answering.
  const own = (key: 'faulted' | 'incidents' | 'compensating') =>
    Math.max(runs[card.pointer]?.[key] ?? 0, (all[key] ?? 0) - (runs[branch.pointer]?.[key] ?? 0));
  return {
    open: all.open,
    faulted: own('faulted'),
    incidents: own('incidents'),
    compensating: own('compensating'),
  };
}

/** The card of the reminders shows the figure of the wait between them. */
export function heatAt(card: Task, heat: Overlay['heat']): Heat | undefined {
  if (!heat) return undefined;
  const reminders = waitingOf(card)?.reminders;
  const hidden = card === reminders?.remind ? reminders.interval : scopeOf(card);
  return heat[card.pointer] ?? heat[hidden.pointer];
}
