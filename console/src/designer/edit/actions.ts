// What the user does to tasks, as changes to the document. Flow directives name tasks, so an action
// also updates those that would otherwise break.
import {
  contains,
  DIRECTIVES,
  pointerOf,
  stringAt,
  valueAt,
  type Graph,
  type Members,
  type Path,
  type Slot,
  type Task,
  type TaskList,
} from '../../diagram/graph';
import { isObject } from '../../lib/json';
import type { Change } from './changes';
import { EditError } from './source';

export interface Action {
  changes: Change[];
  /** The task to select afterwards; null for none, undefined to keep the selection. */
  select?: string | null;
}

export const DEFAULT_RETRY = {
  delay: 'PT1S',
  backoff: { exponential: {} },
  limit: { attempt: { count: 3 } },
};

interface Directive {
  task: Task;
  path: Path;
  target: string;
  isCase: boolean;
}

function directivesOf(task: Task): Directive[] {
  const cases = task.cases.map(({ path }) => [...path.slice(task.path.length), 'then']);
  return [['then'], ['catch', 'then'], ...cases].flatMap((path) => {
    const target = stringAt(task.body, path);
    if (target === undefined) return [];
    return { task, path: [...task.path, ...path], target, isCase: path[0] === 'switch' };
  });
}

function directivesTo({ list, name }: Task): Directive[] {
  return DIRECTIVES.includes(name)
    ? []
    : list.tasks.flatMap(directivesOf).filter(({ target }) => target === name);
}

const redirect = (directives: Directive[], value: string) =>
  directives.map(({ path }): Change => ({ op: 'set', path, value }));

export const setValue = (path: Path, value: unknown): Action => ({
  changes: [{ op: 'set', path, value }],
});

export function uniqueName(base: string, taken: Iterable<{ name: string }>): string {
  const names = new Set([...DIRECTIVES, ...[...taken].map(({ name }) => name)]);
  let name = base;
  for (let number = 2; names.has(name); number++) name = `${base}${number}`;
  return name;
}

/** Redirects the jumps to a task that leaves its list to where that task would have led. */
function bypass(task: Task): Change[] {
  const own = stringAt(task.body, ['then']) ?? 'continue';
  const next = task.list.tasks[task.index + 1]?.name ?? 'exit';
  const jumps = directivesTo(task).filter((directive) => directive.task !== task);
  return redirect(jumps, own === 'continue' || own === task.name ? next : own);
}

/** A catch with an empty `do` would ignore the error once its retries run out. */
function dropIfEmptied(list: TaskList, path = list.path): Change[] {
  return list.role === 'catch' && list.tasks.length === 1 ? [{ op: 'remove', path }] : [];
}

export function addTask(graph: Graph, { list, index }: Slot, base: string, body: Members): Action {
  const name = uniqueName(base, graph.tasks.values());
  const [before, after] = [list.tasks[index - 1], list.tasks[index]];
  // The slot lies on the edge between its neighbours, so that edge now leads to the new task.
  const edges = after ? directivesTo(after).filter(({ task }) => task === before) : [];
  return {
    changes: [
      ...redirect(edges, name),
      { op: 'insert', path: list.path, index, value: { [name]: body } },
    ],
    select: pointerOf([...list.path, index, name]),
  };
}

export function removeTask(task: Task): Action {
  const { list, index } = task;
  const [before, after] = [list.tasks[index - 1], list.tasks[index + 1]];
  return {
    changes: [
      ...bypass(task),
      { op: 'remove', path: [...list.path, index] },
      ...dropIfEmptied(list),
    ],
    select: after
      ? pointerOf([...list.path, index, after.name])
      : ((before ?? list.owner)?.pointer ?? null),
  };
}

/** Returns `path` after the items of `list` from `index` on have moved by `step`. */
export function shifted(path: Path, list: Path, index: number, step: number): Path {
  const position = path[list.length];
  const isInside = list.every((key, depth) => key === path[depth]);
  if (!isInside || typeof position !== 'number' || position < index) return path;
  return path.with(list.length, position + step);
}

function rename(task: Task, name: string, directives: Directive[]): Change[] {
  return name === task.name
    ? []
    : [...redirect(directives, name), { op: 'rename', path: task.path, name }];
}

export function moveTask(task: Task, { list, index }: Slot): Action {
  if (contains(task, list)) throw new EditError('A task cannot be moved into itself.');
  const path = [...task.list.path, task.index];
  if (list.pointer === task.list.pointer) {
    const to = index > task.index ? index - 1 : index;
    return {
      changes: to === task.index ? [] : [{ op: 'move', path, to: list.path, index: to }],
      select: pointerOf([...list.path, to, task.name]),
    };
  }
  const name = uniqueName(task.name, list.tasks);
  const to = shifted(list.path, task.list.path, task.index + 1, -1);
  const jumps = directivesOf(task).filter(({ target }) => !DIRECTIVES.includes(target));
  const loops = list.role === 'branches' ? [] : jumps.filter(({ target }) => target === task.name);
  const cut = jumps
    .filter((jump) => !loops.includes(jump))
    .map(({ path, isCase }): Change =>
      isCase ? { op: 'set', path, value: 'continue' } : { op: 'remove', path },
    );
  return {
    changes: [
      ...bypass(task),
      ...cut,
      ...rename(task, name, loops),
      { op: 'move', path, to, index },
      ...dropIfEmptied(task.list, shifted(task.list.path, to, index, 1)),
    ],
    select: pointerOf([...to, index, name]),
  };
}

function requireName(name: string, taken: readonly { name: string }[], what: string): void {
  if (name === '' || name.includes('/'))
    throw new EditError('A name cannot be empty or contain "/".');
  if (taken.some((other) => other.name === name)) {
    throw new EditError(`Another ${what} is already named "${name}".`);
  }
}

export function renameTask(task: Task, name: string): Action {
  requireName(
    name,
    task.list.tasks.filter((other) => other !== task),
    'task in this list',
  );
  if (DIRECTIVES.includes(name))
    throw new EditError(`"${name}" is a flow directive. Choose another name.`);
  const scopes = (list: TaskList): Change[] =>
    list.tasks.flatMap((inner) => {
      const hasScope = inner.kind === 'compensate' || inner.body.call === 'pawl.commit';
      const isScope = hasScope && valueAt(inner.body, ['with', 'scope']) === task.name;
      if (isScope) return { op: 'set', path: [...inner.path, 'with', 'scope'], value: name };
      return inner.name === task.name ? [] : inner.lists.flatMap(scopes);
    });
  return {
    changes: [...task.lists.flatMap(scopes), ...rename(task, name, directivesTo(task))],
    select: pointerOf(task.path.with(-1, name)),
  };
}

export function renameCase(task: Task, index: number, name: string): Action {
  requireName(name, task.cases.toSpliced(index, 1), 'case');
  const path = task.cases[index]?.path;
  return { changes: path ? [{ op: 'rename', path, name }] : [] };
}

/** Adds a case before the default. Its condition is false until the user writes one. */
export function addCase(task: Task): Action {
  const fallback = task.cases.findIndex(({ when }) => when === undefined);
  const index = fallback < 0 ? task.cases.length : fallback;
  const name = uniqueName('case', task.cases);
  const value = { [name]: { when: 'false', then: 'continue' } };
  return {
    changes: [{ op: 'insert', path: [...task.path, 'switch'], index, value }],
    select: task.pointer,
  };
}

export function addRetries(graph: Graph, task: Task): Action {
  const name = uniqueName(`${task.name}WithRetries`, graph.tasks.values());
  // `if` also skips the task's `then`, so the two move together.
  return wrap(
    task,
    name,
    { try: [], catch: { retry: DEFAULT_RETRY } },
    ['try'],
    'then' in task.body ? ['if', 'then'] : [],
  );
}

/**
 * Puts a task at the start of the list `within` of a new task, which takes over its place in the
 * flow and its members `keys`.
 */
export function wrap(
  task: Task,
  name: string,
  wrapper: Members,
  within: Path,
  keys: string[],
): Action {
  const { list, index, body } = task;
  const moved = keys.filter((key) => key in body);
  const outer = Object.fromEntries(
    moved.map((key) => [key, key === 'then' && body.then === task.name ? name : body[key]]),
  );
  const inner = [...list.path, index, name, ...within];
  return {
    changes: [
      ...redirect(directivesTo(task), name),
      ...moved.map((key): Change => ({ op: 'remove', path: [...task.path, key] })),
      {
        op: 'insert',
        path: list.path,
        index,
        value: { [name]: { ...wrapper, ...outer } },
      },
      { op: 'move', path: [...list.path, index + 1], to: inner, index: 0 },
    ],
    select: pointerOf([...inner, 0, task.name]),
  };
}

/** Replaces a `try` or a `fork` with its first task, which takes over its other members. */
export function unwrap(wrapper: Task): Action {
  const { list, index, body } = wrapper;
  const first = wrapper.lists[0]?.tasks[0] as Task;
  const outer = Object.keys(body).filter((key) => !['try', 'catch', 'fork'].includes(key));
  if (
    outer.some((key) => key in first.body) ||
    list.tasks.some((task) => task !== wrapper && task.name === first.name)
  ) {
    throw new EditError(
      `"${first.name}" cannot replace "${wrapper.name}". Move it out of that task instead.`,
    );
  }
  return {
    changes: [
      ...redirect(directivesTo(wrapper), first.name),
      ...outer.map((key): Change => ({
        op: 'set',
        path: [...first.path, key],
        value: key === 'then' && body.then === wrapper.name ? first.name : body[key],
      })),
      { op: 'move', path: first.path.slice(0, -1), to: list.path, index },
      { op: 'remove', path: [...list.path, index + 1] },
    ],
    select: pointerOf([...list.path, index, first.name]),
  };
}

/** Removes a member, and the maps that this empties below the first `keep` keys of its path. */
export function clearValue(document: unknown, path: Path, keep: number): Change[] {
  if (valueAt(document, path) === undefined) return [];
  const parent = valueAt(document, path.slice(0, -1));
  const isLast = path.length - 1 > keep && isObject(parent) && Object.keys(parent).length === 1;
  return isLast ? clearValue(document, path.slice(0, -1), keep) : [{ op: 'remove', path }];
}
