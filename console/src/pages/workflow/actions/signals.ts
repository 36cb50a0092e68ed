/** Works out the events that a waiting `listen` task would accept. */

import { defaultsOf, fieldsOf } from '../../../forms/schema';
import { isObject, stringifyJson, valueAt } from '../../../lib/json';

export interface ExpectedEvent {
  /** Empty if the filter accepts any type. */
  type: string;
  data: Record<string, unknown>;
  /** Other attributes that the filter compares, such as `subject`. */
  attributes: Record<string, unknown>;
}

/** A filter that is not met yet, as `why` lists it. */
interface OpenFilter {
  type: string;
  expected: { from: string; value?: unknown }[];
}

const PLAIN_PATH = /^(?:\.?\["[^"\\]*"\]|\.\w+)+$/;

function withValue(target: unknown, [key, ...rest]: string[], value: unknown): unknown {
  if (key === undefined) return value;
  return { ...(isObject(target) && target), [key]: withValue(valueAt(target, key), rest, value) };
}

const isLiteral = (value: unknown) => !(typeof value === 'string' && value.trim().startsWith('${'));

function filtersOf(task: unknown): unknown[] {
  const to = valueAt(task, 'listen', 'to');
  return ['one', 'any', 'all'].flatMap((strategy) => valueAt(to, strategy) ?? []);
}

const typeOf = (given: unknown) => {
  const type = valueAt(given, 'type');
  return typeof type === 'string' && isLiteral(type) ? type : '';
};

/**
 * Returns one event for each filter that is not met yet. `wait` has the values that the run
 * expects, and `task` the constants. A correlation that is not a plain path is left to the user.
 */
export function expectedEvents(task: unknown, wait?: { values?: unknown }): ExpectedEvent[] {
  if (!wait) return [];
  const written = filtersOf(task).map((filter) => valueAt(filter, 'with'));
  // If the wait lists no filters, every filter of the task counts as open.
  const open =
    (valueAt(wait.values, 'events') as OpenFilter[] | undefined) ??
    written.map((given): OpenFilter => ({ type: typeOf(given), expected: [] }));

  const events = open.map(({ type, expected }) => {
    const given = written.find((item) => typeOf(item) === type);
    const constants = Object.entries(isObject(given) ? given : {}).filter(([, item]) =>
      isLiteral(item),
    );
    let event: unknown = { ...Object.fromEntries(constants), type };
    for (const { from, value } of expected) {
      if (value === undefined || value === null || !PLAIN_PATH.test(from.trim())) continue;
      const keys = [...from.matchAll(/\["(.*?)"\]|\w+/g)].map(([word, quoted]) => quoted ?? word);
      event = withValue(event, keys, value);
    }
    return event;
  });
  return events.filter(isObject).map(({ type, data, ...attributes }) => ({
    type: typeof type === 'string' ? type : '',
    data: isObject(data) ? data : {},
    attributes,
  }));
}

/** Returns the schema of an event's data, if the task's `output.schema` implies one. */
export function dataSchemaOf(task: unknown): unknown {
  const schema = valueAt(task, 'output', 'schema', 'document');
  const as = valueAt(task, 'output', 'as');
  if ((valueAt(task, 'listen', 'read') ?? 'data') !== 'data') return undefined;
  if (as === undefined) return valueAt(schema, 'items');
  return typeof as === 'string' && /^(\$\{)?\s*(\.\[0\]|first)\s*\}?$/.test(as)
    ? schema
    : undefined;
}

/**
 * Returns the JSON text that a signal's data starts with. It is empty unless a schema or a filter
 * asks for data, because a function that tests the signal's truth would take `{}` for a timeout.
 */
export function initialData(schema: unknown, expected: ExpectedEvent['data']): string {
  if (schema === undefined && Object.keys(expected).length === 0) return '';
  return stringifyJson({ ...defaultsOf(fieldsOf(schema)), ...expected }, 2);
}
