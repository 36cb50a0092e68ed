/** Works out the events that a waiting `listen` task would accept. */

import { isObject, parseJson, valueAt } from '../../../lib/json';

export interface ExpectedEvent {
  /** Empty if the filter accepts any type. */
  type: string;
  data: Record<string, unknown>;
  /** Other attributes that the filter compares, such as `subject`. */
  attributes: Record<string, unknown>;
}

// `why` describes a filter as: 'order.paid' with .data.order "o-1" and .["subject"] "x"
const VALUE = String.raw`"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*|true|false`;
const PATH = String.raw`(?:\.?\["[^"\\]*"\]|\.\w+)+`;
const PARTS = new RegExp(
  String.raw`(?:^|, or )(?:'([^']*)'|any type)| (?:with|and) (${PATH}) (${VALUE})|${VALUE}`,
  'g',
);

function withValue(target: unknown, [key, ...rest]: string[], value: unknown): unknown {
  if (key === undefined) return value;
  return { ...(isObject(target) && target), [key]: withValue(valueAt(target, key), rest, value) };
}

const isLiteral = (value: unknown) => !(typeof value === 'string' && value.trim().startsWith('${'));

function filtersOf(task: unknown): unknown[] {
  const to = valueAt(task, 'listen', 'to');
  return ['one', 'any', 'all'].flatMap((strategy) => valueAt(to, strategy) ?? []);
}

/**
 * Returns one event for each filter that is not met yet. `detail` has the values that the run
 * expects, and `task` the constants. A correlation that is not a plain path is left to the user.
 */
export function expectedEvents(task: unknown, detail: string): ExpectedEvent[] {
  const events: unknown[] = [];
  for (const [text, type, path, value] of detail.matchAll(PARTS)) {
    if (path && value) {
      const keys = [...path.matchAll(/\["(.*?)"\]|\w+/g)].map(([word, quoted]) => quoted ?? word);
      events.push(withValue(events.pop(), keys, parseJson(value)));
    } else if (type !== undefined || text.endsWith('any type')) {
      const given = filtersOf(task)
        .map((filter) => valueAt(filter, 'with'))
        .find((item) => valueAt(item, 'type') === type);
      const constants = Object.entries(isObject(given) ? given : {}).filter(([, item]) =>
        isLiteral(item),
      );
      events.push({ ...Object.fromEntries(constants), type });
    }
  }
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
