// The short texts that the diagram shows for tasks, lists and slots.
import { dateOf } from '../designer/data/moments';
import { exitOf, waitingOf } from '../designer/edit/waiting';
import { stringAt, valueAt, type Slot, type Task, type TaskList } from './graph';
import { isObject } from '../lib/json';
import { conditionWords, pathWords, textWords, timeWords } from './words';

function runText({ body }: Task): string {
  const program = ['shell', 'script', 'container'].find((key) => valueAt(body, ['run', key]));
  if (program === undefined) return `run ${stringAt(body, ['run', 'workflow', 'name']) ?? ''}`;
  const detail = ['image', 'command', 'language']
    .map((key) => stringAt(body, ['run', program, key]))
    .find(Boolean);
  return `${program} ${detail ?? ''}`;
}

function listenText({ body }: Task): string {
  const filters = ['one', 'any', 'all'].flatMap((key) => valueAt(body, ['listen', 'to', key]));
  const types = filters.flatMap((filter) => stringAt(filter, ['with', 'type']) ?? []);
  const gathers = valueAt(body, ['metadata', 'pawl', 'gather']) !== undefined;
  return `${gathers ? 'gather' : 'wait for'} ${types.join(', ')}`;
}

function tryText({ body }: Task): string {
  const retry = valueAt(body, ['catch', 'retry']);
  const count = valueAt(retry, ['limit', 'attempt', 'count']);
  const isDeadline = stringAt(body, ['catch', 'errors', 'with', 'type'])?.endsWith('timeout');
  if (retry === undefined) return isDeadline ? 'until the deadline' : 'handle errors';
  if (typeof retry === 'string') return `retry: ${retry}`;
  return typeof count === 'number' ? `retry ${count}×` : 'retry';
}

/** Distinguishes the calls that involve people. */
export function roleOf({ body }: Task): 'human' | 'mail' | undefined {
  if (body.call === 'pawl.human') return 'human';
  return stringAt(body, ['call'])?.startsWith('mail.') ? 'mail' : undefined;
}

function namesText({ body }: Task, ...keys: string[]): string {
  const names = keys.flatMap((key) => valueAt(body, ['with', key]));
  return names.filter((name) => typeof name === 'string').join(', ');
}

export function lastSegment(uri: string): string {
  return uri.slice(uri.lastIndexOf('/') + 1);
}

function setText(task: Task): string {
  const { set } = task.body;

  if (dateOf(task)) return timeWords(valueAt(set, ['date']), task);
  const fields = isObject(set) ? Object.keys(set).join(', ') : String(set);
  return stringAt(set, ['outcome']) ?? `set ${fields}`;
}

function groupText(task: Task): string {
  const [waiting, exit, condition] = [waitingOf(task), exitOf(task), stringAt(task.body, ['if'])];
  if (waiting && exit)
    return exit === 'overdue'
      ? timeWords(
          valueAt((waiting.escalation?.second ?? waiting.task).body, ['timeout', 'after']),
          task,
        )
      : `at ${waiting.task.name}`;
  if (waiting) return `every ${timeWords(waiting.reminders?.interval.body.wait, task)}`;
  return condition === undefined ? 'in order' : `if ${conditionWords(condition, task)}`;
}

function taskText(task: Task): string {
  const { body } = task;
  const text = (...path: string[]) => stringAt(body, path) ?? '';
  switch (task.kind) {
    case 'call':
      if (roleOf(task) === 'human') return `ask ${namesText(task, 'users', 'groups')}`;
      if (roleOf(task) === 'mail' && namesText(task, 'to'))
        return `mail to ${namesText(task, 'to')}`;
      if (body.call !== 'http') return text('call');
      return [
        text('with', 'method').toUpperCase(),
        (text('with', 'endpoint') || text('with', 'endpoint', 'uri')).replace(/^https?:\/\//, ''),
      ].join(' ');
    case 'set':
      return setText(task);
    case 'wait':
      return `wait ${timeWords(body.wait, task, 'until ')}`;
    case 'raise':
      return `fail with ${lastSegment(text('raise', 'error') || text('raise', 'error', 'type'))}`;
    case 'emit':
      return `publish ${text('emit', 'event', 'with', 'type')}`;
    case 'for':
      return `for each ${text('for', 'each') || 'item'} in ${pathWords(text('for', 'in'), task) || 'a list'}`;
    case 'fork':
      return valueAt(body, ['fork', 'compete']) === true
        ? 'the first to finish wins'
        : 'in parallel';
    case 'run':
      return runText(task);
    case 'listen':
      return listenText(task);
    case 'try':
      return tryText(task);
    case 'unknown':
      return 'unknown kind of task';
    case 'compensate':
      return 'undo what was done';
    case 'switch':
      return 'choose a path';
    case 'do':
      return groupText(task);
  }
}

export const describeTask = (task: Task) => textWords(taskText(task), task);

export function describeUndo(task: Task): string {
  const body = valueAt(task.body, ['metadata', 'pawl', 'compensate']);
  return isObject(body) ? describeTask({ ...task, kind: 'call', body }) : '';
}

export function compensationOf(task: Task): string | undefined {
  return stringAt(task.body, ['metadata', 'pawl', 'compensate', 'call']);
}

export function describeList({ owner, role }: TaskList): string {
  if (!owner) return 'the workflow';
  return role === 'catch' ? `the catch of ${owner.name}` : owner.name;
}

export function describeSlot({ list, index }: Slot): string {
  const before = list.tasks[index - 1];
  if (before) return `after ${before.name}`;
  return `${list.tasks.length > 0 ? 'at the start of' : 'in'} ${describeList(list)}`;
}
