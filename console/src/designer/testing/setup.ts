// What the user enters for a test run, and the scenario that it becomes.
import {
  buildGraph,
  pointerOf,
  stringAt,
  valueAt,
  type Members,
  type Task,
} from '../../diagram/graph';
import { formOf } from '../../forms/schema';
import { isObject, stringifyJson } from '../../lib/json';
import { compensationOf } from '../../diagram/describe';
import { resultSchema } from '../data/resources';
import { exampleOf } from '../data/schemas';
import type { Change } from '../edit/changes';
import { parseSource } from '../edit/source';

export const OUTCOMES = {
  succeed: 'Succeeds',
  flaky: 'Fails once',
  fail: 'Fails',
  lost: 'Loses its worker once',
  hang: 'Never answers',
};

export interface Mock {
  outcome: keyof typeof OUTCOMES;
  /** YAML or JSON. If it is empty, the step returns an example of its schema, or its arguments. */
  output: string;
  error: string;
  /** For an event: the time from the start of its `listen` until it arrives. */
  after?: string;
  /** For an approval: the rejection in `output` is followed by an approval. */
  thenApproves?: boolean;
}

export interface TestSetup {
  mode: 'mocks' | 'file';
  /** YAML or JSON, as are `events`. */
  input: string;
  events: string;
  /** When the run starts, in RFC 3339. It is empty while its control is. */
  now?: string;
  /** By step type. */
  mocks: Record<string, Mock>;
  /** By the `key` of a `MockedTask`. A task without an entry has the mock of its type. */
  tasks?: Record<string, Mock>;
  /** By the ID of a block: the answer or exit that it takes, and its fields as JSON. */
  turns?: Record<string, { turn?: string; data?: string }>;
  /** The text of a scenario file. */
  file: string;
}

export interface MockedTask {
  task: Task;
  type: string;
  /** The task's name, numbered if others have it too. Unlike its path, it outlasts an insertion. */
  key: string;
  mock: Mock;
  schema: unknown;
}

export const START_FORM = ['input', 'schema', 'document'];

export const DEFAULT_MOCK: Mock = { outcome: 'succeed', output: '', error: 'communication' };
export const EMPTY_SETUP: TestSetup = {
  mode: 'mocks',
  input: '{}',
  events: '',
  mocks: {},
  file: '',
};

/** Returns when the test run starts: by default today at 09:00 in the browser's zone. */
export function startOf({ now }: TestSetup): string {
  return now || new Date(new Date().setHours(9, 0, 0, 0)).toISOString();
}

export function mockOf({ mocks }: TestSetup, type: string): Mock {
  return (Object.hasOwn(mocks, type) && mocks[type]) || DEFAULT_MOCK;
}

/** The engine answers these calls itself, so a scenario has no response for them. */
const ENGINE_CALLS = [
  'pawl.attributes',
  'pawl.commit',
  'pawl.compensate',
  'pawl.people',
  'pawl.reply',
];

function stepTypeOf({ kind, body }: Task): string | undefined {
  if (ENGINE_CALLS.some((call) => call === body.call)) return undefined;
  if (kind === 'call') return stringAt(body, ['call']);
  if (kind !== 'run') return undefined;
  const program = ['shell', 'script', 'container'].find((key) => valueAt(body, ['run', key]));
  return program ?? stringAt(body, ['run', 'workflow', 'name']);
}

/** Lists the tasks that are steps. A call of a function is mocked by the types of its steps. */
export function mockedTasks(document: unknown, setup: TestSetup): MockedTask[] {
  const counts = new Map<string, number>();
  return [...buildGraph(document).tasks.values()].flatMap((task) => {
    const type = stepTypeOf(task);
    if (!type || valueAt(document, ['use', 'functions', type]) !== undefined) return [];
    const count = (counts.get(task.name) ?? 0) + 1;
    counts.set(task.name, count);
    const key = count > 1 ? `${task.name}/${count}` : task.name;
    const mock =
      (valueAt(setup.tasks, [key]) as Mock | undefined) ??
      mockOf(setup, type.replace(/@default$/, ''));
    return { task, type, key, mock, schema: resultSchema(document, task.body) };
  });
}

/** Returns the setup in which a renamed task keeps its mock. The old entry stays, for an undo. */
export function afterRename(document: unknown, setup: TestSetup, change: Change): TestSetup {
  if (change.op !== 'rename') return setup;
  const task = buildGraph(document).tasks.get(pointerOf(change.path));
  const mock =
    task?.kind === 'listen'
      ? (valueAt(setup.tasks, [task.name]) as Mock | undefined)
      : mockedTasks(document, setup).find((each) => each.task.pointer === task?.pointer)?.mock;
  if (!mock || mock === DEFAULT_MOCK) return setup;
  return { ...setup, tasks: { ...setup.tasks, [change.name]: mock } };
}

/** Lists the step types that a definition uses, also through its functions, except in `omitted`. */
export function mockableTypes(document: unknown, omitted: readonly MockedTask[] = []): string[] {
  const types = new Set<string>();
  const pointers = new Set(omitted.map(({ task }) => task.pointer));
  const entered = new Set<string>();
  const collect = (tasks: unknown, callers: string[]) => {
    for (const task of buildGraph({ do: tasks }).tasks.values()) {
      const isOmitted = callers.length === 0 && pointers.has(task.pointer);
      for (const type of [isOmitted ? undefined : stepTypeOf(task), compensationOf(task)]) {
        if (!type) continue;
        const body = callers.includes(type)
          ? undefined
          : valueAt(document, ['use', 'functions', type]);
        if (body === undefined) types.add(type.replace(/@default$/, ''));
        else if (!entered.has(type)) collect([{ [type]: body }], [...callers, type]);
      }
    }
    for (const caller of callers) entered.add(caller);
  };
  collect(valueAt(document, ['do']), []);
  return [...types];
}

export function valueOf(text: string, what: string): unknown {
  const { value, error } = parseSource(text);
  if (error) throw new Error(`${what} is not valid YAML or JSON. ${error.message}.`);
  return value;
}

function exampleText(schema: unknown): string {
  const form = formOf(schema);
  return form.kind === 'json' ? '' : stringifyJson(exampleOf(form));
}

/** Until the user enters an input, the test uses an example of the start form. */
export function inputText(document: unknown, { input }: TestSetup): string {
  return (input === EMPTY_SETUP.input && exampleText(valueAt(document, START_FORM))) || input;
}

export function outputText({ output }: Mock, schema: unknown): string {
  return output.trim() === '' ? exampleText(schema) : output;
}

function responseOf({ outcome, output, error, thenApproves }: Mock, type: string): unknown {
  const success = {
    output: output.trim() === '' ? '${ . }' : valueOf(output, `The output of ${type}`),
  };
  if (thenApproves && outcome === 'succeed' && isObject(success.output))
    return [success, { output: { ...success.output, approved: true }, times: 0 }];
  const failure = { error: error.trim() || DEFAULT_MOCK.error };
  const responses = {
    succeed: success,
    flaky: [failure, { ...success, times: 0 }],
    fail: failure,
    lost: [{ lost: true }, { ...success, times: 0 }],
    hang: { after: 'never' },
  };
  return responses[outcome];
}

/** Throws an error with a message for the user if one of the texts cannot be read. */
export function scenarioOf(document: unknown, setup: TestSetup): Members & { steps: Members } {
  const tasks = mockedTasks(document, setup);
  const names = [...mockableTypes(document), ...tasks.map(({ task }) => task.name)];
  const ofTasks = tasks.map(({ task: { name, pointer }, mock, schema }) => {
    const isUnique = names.indexOf(name) === names.lastIndexOf(name);
    return [
      isUnique ? name : pointer,
      responseOf({ ...mock, output: outputText(mock, schema) }, name),
    ] as const;
  });
  const ofTypes = mockableTypes(document, tasks).map(
    (type) => [type, responseOf(mockOf(setup, type), type)] as const,
  );
  const events = valueOf(setup.events, 'The list of events');
  return {
    now: startOf(setup),
    input: valueOf(inputText(document, setup), 'The input'),
    steps: Object.fromEntries([...ofTasks, ...ofTypes]),
    ...(events !== null && { events: isObject(events) ? [events] : events }),
  };
}
