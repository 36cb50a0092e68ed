// Lists the fields that an expression can read, from inferred shapes and the data of a test run.
import { stringAt, valueAt, type Members } from '../../diagram/graph';
import { RUN_FIELDS } from '../../diagram/words';
import { sentence } from '../../lib/format';
import { isObject, valueAtPointer } from '../../lib/json';
import type { Change } from '../edit/changes';
import { shownName, waitingOf } from '../edit/waiting';
import type { Sample } from '../inspector/sample';
import { childPath } from './literals';
import type { KeptResult } from './results';

export interface DataField {
  /** The jq that reads it. */
  path: string;
  group: string;
  label: string;
  /** The name of the member that it is, or that it is in. */
  name: string;
  /** A JSON Schema type, with integers as `number`; undefined if it is unknown. */
  type?: string;
  format?: string;
  choices?: unknown[];
  choiceLabels?: (string | undefined)[];
  isOptional?: boolean;
  /** A schema states that it is optional. Of a field that only an example has, nothing is known. */
  needsMark?: boolean;
  example?: unknown;
  /** The definition needs these before the path can be read. */
  changes: Change[];
}

export interface Scope {
  /** Schemas by the jq that reads them. Their references point into `root`. */
  shapes: Members;
  root: unknown;
  sample?: Sample;
  results: KeptResult[];
  /** `.` is the task's own result or error, which no other path reads. */
  isOwnData: boolean;
  /** `.` is a mail receipt or an answer that `$context` has, which would only lengthen the list. */
  hidesData?: boolean;
}

const DEPTH_MAX = 6;
const GROUP_FIELDS_MAX = 500;

function typeOf(schema: unknown, example: unknown): string | undefined {
  const types = [valueAt(schema, ['type']) ?? []].flat().filter((type) => type !== 'null');
  if (types.length > 1) return undefined;
  if (typeof types[0] === 'string') return types[0].replace('integer', 'number');
  if (example === undefined || example === null) return undefined;
  return Array.isArray(example) ? 'array' : (typeof example).replace('bigint', 'number');
}

function resolve(root: unknown, shape: unknown): unknown {
  const reference = stringAt(shape, ['$ref']);
  return reference === undefined ? shape : valueAtPointer(root, reference);
}

const listAt = (schema: unknown, key: string): unknown[] => [valueAt(schema, [key]) ?? []].flat();

function childrenOf(schema: unknown, { type, example }: DataField): [string | number, unknown][] {
  if (type === 'array') {
    const positions = listAt(schema, 'prefixItems');
    return positions.length > 0 ? [...positions.entries()] : [[0, valueAt(schema, ['items'])]];
  }
  const declared = valueAt(schema, ['properties']) ?? (isObject(example) ? example : {});
  return Object.keys(declared).map((key) => [key, valueAt(schema, ['properties', key])]);
}

/** Lists the parts of a value, and then the value itself. */
function fieldsIn(root: unknown, shape: unknown, whole: DataField): DataField[] {
  const fields: DataField[] = [];
  const visit = (schema: unknown, place: DataField, labels: string[]) => {
    const choices = listAt(schema, 'enum').filter((choice) => choice !== null);
    const field = {
      ...place,
      label: labels.join(' › ') || whole.label,
      type: typeOf(schema, place.example),
      format: stringAt(schema, ['format']),
      choices: choices.length > 0 ? choices : undefined,
    };
    fields.push(field);
    for (const [key, reference] of labels.length < DEPTH_MAX ? childrenOf(schema, field) : []) {
      if (fields.length > GROUP_FIELDS_MAX) return;
      const child = resolve(root, reference);
      const isItem = typeof key === 'number';
      const inner = {
        ...place,
        path: childPath(place.path, key),
        name: isItem ? place.name : key,
        example: valueAt(place.example, [key]),
        isOptional: place.isOptional || !listAt(schema, 'required').includes(key),
        needsMark:
          place.needsMark ||
          (!isItem && reference !== undefined && !listAt(schema, 'required').includes(key)),
      };
      const label = isItem ? `Item ${key + 1}` : (stringAt(child, ['title']) ?? sentence(key));
      visit(child, inner, [...labels, label]);
    }
  };
  visit(resolve(root, shape), whole, []);
  return [...fields.slice(1), ...fields.slice(0, 1)];
}

/** Names the fields of a decision or an event without the envelope around them. */
function asAnswer(field: DataField): DataField {
  const names: Record<string, string> = {
    By: 'Decided by',
    At: 'Decided at',
    Value: 'Whole form',
    'Item 1': 'Whole event',
  };
  const label = names[field.label] ?? field.label.replace(/^(Value|Item 1) › /, '');
  return { ...field, label, format: field.label === 'At' ? 'date-time' : field.format };
}

/**
 * Prefers the paths that stay right when a task is inserted: `.` is offered only if it is neither
 * the workflow's input nor a result that `$context` can keep.
 */
export function availableFields({
  shapes,
  root,
  sample,
  results,
  isOwnData,
  hidesData,
}: Scope): DataField[] {
  const seen = (...path: string[]) => valueAt(sample?.variables, path);
  const group = (title: string, path: string, shape: unknown, rest: Partial<DataField>) =>
    fieldsIn(root, shape, {
      group: title,
      path,
      label: 'Whole value',
      name: 'data',
      changes: [],
      ...rest,
    });
  const context = resolve(root, shapes.$context);
  const saved = (key: string) => valueAt(context, ['properties', key]);
  const fromContext = (title: string, key: string, changes: Change[] = []) =>
    group(title, childPath('$context', key), saved(key), {
      name: key,
      example: seen('context', key),
      isOptional: !listAt(context, 'required').includes(key),
      needsMark: saved(key) !== undefined && !listAt(context, 'required').includes(key),
      changes,
    });
  const kept = results.filter(({ key }) => saved(key) ?? seen('context', key));
  const others = Object.keys(valueAt(context, ['properties']) ?? seen('context') ?? {}).filter(
    (key) => !results.some((result) => result.key === key),
  );
  const dot = stringAt(shapes['.'], ['$ref']);
  const stable = [shapes['$workflow.input'], ...kept.map(({ key }) => saved(key))];
  const hasDot =
    isOwnData || (!hidesData && !stable.some((shape) => stringAt(shape, ['$ref']) === dot));
  const variables = Object.keys(shapes).filter((name) => /^\$(?!(context|input)$)\w+$/.test(name));
  const current = hasDot ? group('Current data', '.', shapes['.'], { example: sample?.input }) : [];
  const ofRun = Object.entries(RUN_FIELDS).flatMap(([path, label]) => {
    const keys = path.slice(1).split('.');
    const shape = { type: 'string', format: path.endsWith('iso8601') ? 'date-time' : undefined };
    return group('This run', path, shape, { label, name: keys[1], example: seen(...keys) });
  });
  return [
    ...(isOwnData ? current : []),
    ...variables.flatMap((path) => {
      const name = path.slice(1);
      return group(name === 'output' ? 'Result of this task' : sentence(name), path, shapes[path], {
        name,
        example: seen(name),
      });
    }),
    ...group('Start form', '$workflow.input', shapes['$workflow.input'], {
      example: seen('workflow', 'input'),
    }),
    ...kept.flatMap(({ task, key, changes }) =>
      fromContext(`Result of ${shownName(task)}`, key, changes).flatMap((field) =>
        waitingOf(task) ? asAnswer(field) : field,
      ),
    ),
    ...others.flatMap((key) => fromContext(`Saved as ${key}`, key)),
    ...(isOwnData ? [] : current),
    ...ofRun,
  ];
}
