// Finds the data that an expression would see. The test run is repeated on a copy of the definition
// in which two extra steps, before and after the task, receive that data as their arguments.
import { api } from '../../api/client';
import { lineage, stringAt, valueAt, type Members, type Task } from '../../diagram/graph';
import { isObject, stringifyJson } from '../../lib/json';
import { applyToValue, type Change } from '../edit/changes';
import { STANDARD_ERRORS } from '../templates';
import { scenarioWithEvents } from '../testing/events';
import type { TestSetup } from '../testing/setup';

/** Where an expression is evaluated: before `input.from`, after it, or on the task's result. */
export type Place = 'start' | 'task' | 'error' | 'output' | 'export' | 'compensation';

export interface Sample {
  input: unknown;
  variables: Members;
}

const BEFORE = 'designer.before';
const AFTER = 'designer.after';

const SAMPLE_ERROR = {
  type: `${STANDARD_ERRORS}communication`,
  status: 500,
  title: 'Sample error',
};

const without = (members: Members, keys: string[]) =>
  Object.fromEntries(Object.entries(members).filter(([key]) => !keys.includes(key)));

function variablesAround(task: Task): string[] {
  return lineage(task).flatMap(({ list: { role, owner } }) => {
    if (role === 'catch') return stringAt(owner?.body, ['catch', 'as']) ?? 'error';
    if (!owner || (role !== 'foreach' && owner.kind !== 'for')) return [];
    const loop =
      owner.body.for ??
      owner.body.foreach ??
      valueAt(owner.body, ['with', 'subscription', 'foreach']);
    return [
      stringAt(loop, ['each']) ?? stringAt(loop, ['item']) ?? 'item',
      stringAt(loop, ['at']) ?? 'index',
    ];
  });
}

function instrumented(document: unknown, task: Task, place: Place): unknown {
  const names = ['context', 'runtime', 'task', 'workflow', ...variablesAround(task)];
  const variables = Object.fromEntries(names.map((name) => [name, `\${ $${name} }`]));
  const probe = (call: string) => ({
    call,
    with: { input: '${ . }', variables },
    output: { as: '$task.input' },
  });
  const needsResult = place === 'output' || place === 'export' || place === 'compensation';
  const before = {
    ...probe(BEFORE),
    ...(place !== 'start' && 'input' in task.body && { input: task.body.input }),
  };
  // The task's own expressions may be half written, so only those that are needed remain.
  const dropped = ['if', 'then', 'export', 'metadata', ...(place === 'output' ? ['output'] : [])];
  const runs = needsResult && task.kind !== 'switch';
  const inner: Record<string, unknown> = runs ? without(task.body, dropped) : { set: '${ . }' };
  if (isObject(inner.catch)) inner.catch = without(inner.catch, ['then']);
  const steps = [{ [BEFORE]: before }, { [task.name]: inner }, { [AFTER]: probe(AFTER) }];
  const change: Change = { op: 'set', path: task.path, value: { do: steps, then: 'end' } };
  return applyToValue(document, change);
}

/** Returns undefined if the test run does not get as far as that place. */
export async function findSample(
  document: unknown,
  task: Task,
  place: Place,
  setup: TestSetup,
  signal: AbortSignal,
): Promise<Sample | undefined> {
  const copy = instrumented(document, task, place);
  const body = {
    source: stringifyJson(copy),
    scenario: await scenarioWithEvents(copy, setup, signal),
    echoUnmocked: true,
  };
  const { results } = await api.post('/v1/authoring/test', { body, signal });
  const [before, after] = [BEFORE, AFTER].map(
    (probe) => results[0]?.steps.find(({ type }) => type === probe)?.input as Sample | undefined,
  );
  if (!before) return undefined;
  const own = {
    ...(before.variables.task as Members),
    name: task.name,
    reference: task.pointer,
    definition: task.body,
  };
  const workflow = { ...(before.variables.workflow as Members), definition: document };
  const known = { ...before.variables, task: own, workflow };
  if (place === 'start') return { input: before.input, variables: known };
  const variables = { ...known, input: before.input };
  if (place === 'task') return { input: before.input, variables };
  if (place === 'error') {
    const name = stringAt(task.body, ['catch', 'as']) ?? 'error';
    return { input: SAMPLE_ERROR, variables: { ...variables, [name]: SAMPLE_ERROR } };
  }
  if (!after) return undefined;
  if (place === 'output') return { input: after.input, variables };
  return {
    input: place === 'export' ? after.input : before.input,
    variables: { ...variables, output: after.input },
  };
}
