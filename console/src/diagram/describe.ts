// The short texts that the diagram shows for tasks, lists and slots.
import { stringAt, valueAt, type Slot, type Task, type TaskList } from './graph';
import { isObject } from '../lib/json';

function durationText(value: unknown): string {
  if (!isObject(value)) return typeof value === 'string' ? value : '';
  return Object.entries(value)
    .map(([unit, amount]) => `${String(amount)} ${unit}`)
    .join(' ');
}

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
  return `${gathers ? 'gather' : 'listen'} ${types.join(', ')}`;
}

function tryText({ body }: Task): string {
  const retry = valueAt(body, ['catch', 'retry']);
  const count = valueAt(retry, ['limit', 'attempt', 'count']);
  if (retry === undefined) return 'try';
  if (typeof retry === 'string') return `try, retry ${retry}`;
  return typeof count === 'number' ? `try, retry ${count}×` : 'try, retry';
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

export function describeTask(task: Task): string {
  const { body } = task;
  const text = (...path: string[]) => stringAt(body, path) ?? '';
  switch (task.kind) {
    case 'call':
      if (roleOf(task) === 'human') return `ask ${namesText(task, 'users', 'groups')}`;
      if (roleOf(task) === 'mail' && namesText(task, 'to'))
        return `${text('call')} to ${namesText(task, 'to')}`;
      if (body.call !== 'http') return text('call');
      return [
        text('with', 'method').toUpperCase(),
        text('with', 'endpoint') || text('with', 'endpoint', 'uri'),
      ].join(' ');
    case 'set':
      return `set ${isObject(body.set) ? Object.keys(body.set).join(', ') : text('set')}`;
    case 'wait':
      return `wait ${durationText(body.wait)}`;
    case 'raise':
      return `raise ${lastSegment(text('raise', 'error') || text('raise', 'error', 'type'))}`;
    case 'emit':
      return `emit ${text('emit', 'event', 'with', 'type')}`;
    case 'for':
      return `for each ${text('for', 'each') || 'item'} in ${text('for', 'in') || 'a list'}`;
    case 'fork':
      return valueAt(body, ['fork', 'compete']) === true ? 'fork, first wins' : 'fork';
    case 'run':
      return runText(task);
    case 'listen':
      return listenText(task);
    case 'try':
      return tryText(task);
    case 'unknown':
      return 'unknown kind of task';
    case 'compensate':
    case 'switch':
    case 'do':
      return task.kind;
  }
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
