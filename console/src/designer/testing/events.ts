// Turns the form of each `listen` into an event that reaches it. A run that stops at the task shows
// when the task starts to listen, and which values its filter expects.
import { api } from '../../api/client';
import { buildGraph, stringAt, valueAt, type Members, type Task } from '../../diagram/graph';
import { isObject, stringifyJson } from '../../lib/json';
import { isPath, splitPath } from '../data/conditions';
import { parseDuration } from '../data/literals';
import { applyToValue } from '../edit/changes';
import { DEFAULT_MOCK, outputText, scenarioOf, valueOf, type Mock, type TestSetup } from './setup';

const PROBE = 'designer.listen';
const FILTER = ['listen', 'to', 'one'];

export const DEFAULT_DELAY = '1 second';

export function mockedEvents(document: unknown, setup: TestSetup) {
  // A draft that lists its events as YAML gets no others until the user asks for them.
  const usual: Mock = { ...DEFAULT_MOCK, outcome: setup.events.trim() ? 'hang' : 'succeed' };
  return [...buildGraph(document).tasks.values()]
    .filter(({ body }) => stringAt(body, [...FILTER, 'with', 'type']))
    .map((task) => ({
      task,
      mock: (valueAt(setup.tasks, [task.name]) as Mock | undefined) ?? usual,
      schema: valueAt(task.body, ['output', 'schema', 'document', 'items']),
    }));
}

/** Returns the members of an event that the filter compares, by their jq paths. */
function expectedBy({ body }: Task): Members {
  const entries = (key: string) =>
    Object.entries((valueAt(body, [...FILTER, key]) ?? {}) as Members);
  const attributes = entries('with').filter(([name, value]) => name !== 'data' || isObject(value));
  const pairs = [
    ...attributes.map(([name, value]) => [`.${name}`, value] as const),
    ...entries('correlate').map(
      ([, rule]) =>
        [
          stringAt(rule, ['from'])?.replace(/^\$\{ *| *\}$/g, '') ?? '',
          valueAt(rule, ['expect']),
        ] as const,
    ),
  ];
  return Object.fromEntries(pairs.filter(([path, value]) => isPath(path) && value !== undefined));
}

export async function scenarioWithEvents(
  document: unknown,
  setup: TestSetup,
  signal?: AbortSignal,
): Promise<Members> {
  const events: unknown[] = [];
  const scenarioFor = (definition: unknown) => {
    const scenario = scenarioOf(definition, setup);
    return events.length > 0
      ? { ...scenario, events: [scenario.events ?? [], events].flat() }
      : scenario;
  };
  for (const { task, mock, schema } of mockedEvents(document, setup)) {
    if (mock.outcome === 'hang') continue;
    const delay = { wait: parseDuration(mock.after?.trim() || DEFAULT_DELAY) };
    const probe = { call: PROBE, with: expectedBy(task), then: 'end' };
    const value = { if: task.body.if, input: task.body.input, do: [{ delay }, { [PROBE]: probe }] };
    const copy = applyToValue(document, { op: 'set', path: task.path, value });
    const body = { source: stringifyJson(copy), scenario: scenarioFor(copy), echoUnmocked: true };
    const [result] = (await api.post('/v1/authoring/test', { body, signal })).results;
    const expected = result?.steps.find(({ type }) => type === PROBE)?.input;
    if (!result || !isObject(expected)) continue;
    const data = valueOf(outputText(mock, schema), `The event of ${task.name}`) ?? {};
    const event = Object.entries(expected).reduce<unknown>(
      (old, [path, value]) =>
        applyToValue(old, { op: 'set', path: splitPath(path).slice(1), value }),
      { data },
    );
    events.push({ after: `PT${result.durationMs / 1000}S`, with: event });
  }
  return scenarioFor(document);
}
