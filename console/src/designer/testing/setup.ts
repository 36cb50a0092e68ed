// What the user enters for a test run, and the scenario that it becomes.
import { buildGraph, stringAt, valueAt, type Members, type Task } from '../../diagram/graph';
import { isObject } from '../../lib/json';
import { compensationOf } from '../../diagram/describe';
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
  /** YAML or JSON. If it is empty, the step returns its arguments. */
  output: string;
  error: string;
}

export interface TestSetup {
  mode: 'mocks' | 'file';
  /** YAML or JSON, as are `events`. */
  input: string;
  events: string;
  /** By step type. */
  mocks: Record<string, Mock>;
  /** The text of a scenario file. */
  file: string;
}

export const DEFAULT_MOCK: Mock = { outcome: 'succeed', output: '', error: 'communication' };
export const EMPTY_SETUP: TestSetup = {
  mode: 'mocks',
  input: '{}',
  events: '',
  mocks: {},
  file: '',
};

export function mockOf({ mocks }: TestSetup, type: string): Mock {
  return (Object.hasOwn(mocks, type) && mocks[type]) || DEFAULT_MOCK;
}

function stepTypeOf({ kind, body }: Task): string | undefined {
  if (body.call === 'pawl.commit' || body.call === 'pawl.attributes') return undefined;
  if (body.call === 'pawl.reply') return undefined;
  if (kind === 'call') return stringAt(body, ['call']);
  if (kind !== 'run') return undefined;
  const program = ['shell', 'script', 'container'].find((key) => valueAt(body, ['run', key]));
  return program ?? stringAt(body, ['run', 'workflow', 'name']);
}

/** Lists the step types that a definition uses, also through its functions. */
export function mockableTypes(document: unknown): string[] {
  const types = new Set<string>();
  const entered = new Set<string>();
  const collect = (tasks: unknown, callers: string[]) => {
    for (const task of buildGraph({ do: tasks }).tasks.values()) {
      for (const type of [stepTypeOf(task), compensationOf(task)]) {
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

function valueOf(text: string, what: string): unknown {
  const { value, error } = parseSource(text);
  if (error) throw new Error(`${what} is not valid YAML or JSON. ${error.message}.`);
  return value;
}

function responseOf({ outcome, output, error }: Mock, type: string): unknown {
  const success = {
    output: output.trim() === '' ? '${ . }' : valueOf(output, `The output of ${type}`),
  };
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
  const steps = mockableTypes(document).map(
    (type) => [type, responseOf(mockOf(setup, type), type)] as const,
  );
  const events = valueOf(setup.events, 'The list of events');
  return {
    input: valueOf(setup.input, 'The input'),
    steps: Object.fromEntries(steps),
    ...(events !== null && { events: isObject(events) ? [events] : events }),
  };
}
