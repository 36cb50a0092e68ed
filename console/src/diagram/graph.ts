// The tasks and transitions of a definition. The document may be invalid, because the designer
// draws it while it is being typed.
import { isObject, valueAt as memberAt } from '../lib/json';

export type Path = readonly (string | number)[];
export type Members = Readonly<Record<string, unknown>>;

// `do` is last because a `for` task has that key too.
const KINDS = [
  'call',
  'set',
  'switch',
  'wait',
  'try',
  'raise',
  'for',
  'fork',
  'run',
  'listen',
  'emit',
  'do',
] as const;

export type Kind = (typeof KINDS)[number] | 'compensate' | 'unknown';
export type ListRole = 'do' | 'try' | 'catch' | 'branches' | 'foreach';

export interface TaskList {
  pointer: string;
  path: Path;
  role: ListRole;
  owner?: Task;
  tasks: Task[];
}

export interface Task {
  pointer: string;
  /** The path of `body` in the document. */
  path: Path;
  name: string;
  index: number;
  kind: Kind;
  body: Members;
  list: TaskList;
  lists: TaskList[];
  cases: SwitchCase[];
  transitions: Transition[];
}

export interface SwitchCase {
  name: string;
  path: Path;
  when?: string;
  then: string;
}

export interface Transition {
  from: Task;
  /** `exit` leaves the list; `missing` is a name that no task of the list has. */
  to: Task | 'exit' | 'end' | 'missing';
  cause: 'then' | 'case' | 'skipped' | 'caught';
  caseIndex?: number;
}

export interface Graph {
  root: TaskList;
  /** In document order, by pointer. */
  tasks: ReadonlyMap<string, Task>;
  lists: readonly TaskList[];
}

/** The position before the task at `index`, or the end of the list. */
export interface Slot {
  list: TaskList;
  index: number;
}

export const DIRECTIVES: readonly string[] = ['continue', 'exit', 'end'];

export function valueAt(value: unknown, path: Path): unknown {
  return memberAt(value, ...path);
}

export function stringAt(value: unknown, path: Path): string | undefined {
  const found = valueAt(value, path);
  return typeof found === 'string' ? found : undefined;
}

export function pointerOf(path: Path): string {
  return `/${path.join('/')}`;
}

/** Returns the elements of a list such as `do` or `switch`, each a map with one name. */
function namedElements(list: unknown): [string, Members][] {
  if (!Array.isArray(list)) return [];
  return list.map((element: unknown) => {
    const [name, body] = (isObject(element) ? Object.entries(element)[0] : undefined) ?? ['', {}];
    return [name, isObject(body) ? body : {}];
  });
}

function kindOf(body: Members): Kind {
  if (body.call === 'pawl.compensate') return 'compensate';
  return KINDS.find((kind) => kind in body) ?? 'unknown';
}

function listsOf(kind: Kind, body: Members): [ListRole, Path][] {
  if (kind === 'do' || kind === 'for') return [['do', ['do']]];
  if (kind === 'fork') return [['branches', ['fork', 'branches']]];
  if (kind === 'try') {
    return [
      ['try', ['try']],
      ['catch', ['catch', 'do']],
    ];
  }
  const foreach = kind === 'listen' ? ['foreach', 'do'] : ['with', 'subscription', 'foreach', 'do'];
  const canIterate = kind === 'listen' || body.call === 'asyncapi';
  return canIterate && valueAt(body, foreach) !== undefined ? [['foreach', foreach]] : [];
}

function targetOf(task: Task, directive: string | undefined): Transition['to'] {
  if (directive === 'end' || directive === 'exit') return directive;
  const siblings = task.list.role === 'branches' ? [] : task.list.tasks;
  if (directive === undefined || directive === 'continue') {
    return siblings[task.index + 1] ?? 'exit';
  }
  return siblings.find(({ name }) => name === directive) ?? 'missing';
}

function transitionsOf(task: Task): Transition[] {
  const transitions: Transition[] = [];
  const add = (cause: Transition['cause'], directive?: string, caseIndex?: number) =>
    transitions.push({ from: task, to: targetOf(task, directive), cause, caseIndex });
  if ('if' in task.body) add('skipped');
  task.cases.forEach((switchCase, index) => add('case', switchCase.then, index));
  const hasDefault = task.cases.some(({ when }) => when === undefined);
  if (task.kind !== 'raise' && !hasDefault) add('then', stringAt(task.body, ['then']));
  const caught = task.kind === 'try' ? stringAt(task.body, ['catch', 'then']) : undefined;
  if (caught !== undefined) add('caught', caught);
  return transitions;
}

function casesOf(body: Members, path: Path): SwitchCase[] {
  return namedElements(body.switch).map(([name, members], index) => ({
    name,
    path: [...path, 'switch', index, name],
    when: 'when' in members ? (stringAt(members, ['when']) ?? '') : undefined,
    then: stringAt(members, ['then']) ?? 'continue',
  }));
}

export function buildGraph(document: unknown): Graph {
  const tasks = new Map<string, Task>();
  const lists: TaskList[] = [];
  const readList = (role: ListRole, path: Path, value: unknown, owner?: Task): TaskList => {
    const list: TaskList = { pointer: pointerOf(path), path, role, owner, tasks: [] };
    lists.push(list);
    namedElements(value).forEach(([name, body], index) => {
      const taskPath = [...path, index, name];
      const kind = kindOf(body);
      const task: Task = {
        pointer: pointerOf(taskPath),
        path: taskPath,
        name,
        index,
        kind,
        body,
        list,
        lists: [],
        cases: kind === 'switch' ? casesOf(body, taskPath) : [],
        transitions: [],
      };
      tasks.set(task.pointer, task);
      list.tasks.push(task);
      task.lists = listsOf(kind, body).map(([innerRole, inner]) =>
        readList(innerRole, [...taskPath, ...inner], valueAt(body, inner), task),
      );
    });
    for (const task of list.tasks) task.transitions = transitionsOf(task);
    return list;
  };
  return { root: readList('do', ['do'], valueAt(document, ['do'])), tasks, lists };
}

/** Returns the task at `pointer`, or the task around a pointer into a function or an extension. */
export function nearestTask(graph: Graph, pointer: string): Task | undefined {
  for (let end = pointer.length; end > 0; end = pointer.lastIndexOf('/', end - 1)) {
    const task = graph.tasks.get(pointer.slice(0, end));
    if (task) return task;
  }
  return undefined;
}

/** Returns the task and the tasks around it, innermost first. */
export function lineage(task: Task | undefined): Task[] {
  return task ? [task, ...lineage(task.list.owner)] : [];
}

/** Reports whether `list` is inside `task`. */
export function contains(task: Task, list: TaskList): boolean {
  return list.pointer.startsWith(`${task.pointer}/`);
}
