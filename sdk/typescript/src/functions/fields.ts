/**
 * Finds where the arguments of a replayed operation differ from the recorded ones.
 *
 * A release may add a field to a type, or remove one, while runs are open. Types do not exist at run
 * time, so only a schema can tell that from a changed value. It can excuse only a member that one
 * side lacks. With the properties `sku` and `gift`, `{ sku: 'a', gift: true }` repeats
 * `{ sku: 'a', size: 4 }`. Without a schema, the two differ.
 */
import { invalid } from '../errors.js';
import type { Check } from '../shapes.js';
import { isRecord } from '../values.js';
import type { Json } from './protocol.js';

/** A JSON Schema, or a schema that implements Standard JSON Schema, as those of Zod 4.2 do. */
export type Fields = object;

interface Standard {
  '~standard'?: { jsonSchema?: { input(options: { target: string }): unknown } };
}

/** `undefined` stands for an absent member. */
export interface Difference {
  path: string;
  now: unknown;
  recorded: unknown;
}

const converted = new WeakMap<object, unknown>();

/** Throws if the schema's library cannot describe it. */
export function jsonSchemaOf(fields: Fields): unknown {
  const standard = (fields as Standard)['~standard'];
  if (!standard) return fields;

  if (!converted.has(fields)) {
    converted.set(fields, standard.jsonSchema?.input({ target: 'draft-2020-12' }));
  }
  return converted.get(fields);
}

/** Throws a `PawlError` now, rather than letting a replay after the next release fail. */
export function checkFields(name: string, fields: Fields | undefined): void {
  if (fields === undefined) return;

  let cause;
  try {
    const schema = jsonSchemaOf(fields);
    if (choicesOf([schema], schema).some((each) => each.type ?? each.properties)) return;
  } catch (error) {
    cause = error;
  }
  throw invalid(`fields of ${name} must be a JSON Schema, or a schema that converts to one`, cause);
}

/** Returns the JSON Schema of a message's validator, if its library can give one. */
export function fieldsOfValidator(schema: object | undefined): Fields | undefined {
  try {
    return schema && (jsonSchemaOf(schema) as Fields | undefined);
  } catch {
    return undefined;
  }
}

/** Returns the JSON Schema of a type from `pawl def types`, as far as it declares fields. */
export function fieldsOfCheck({ shape, records }: Check): Fields {
  const schemaOf = (text: string): Json => {
    if (text.startsWith('?')) return schemaOf(text.slice(1));
    if (text.startsWith('[]')) return { items: schemaOf(text.slice(2)) };
    if (text.startsWith('{}')) return { additionalProperties: schemaOf(text.slice(2)) };
    return Object.hasOwn(records, text) ? { $ref: `#/$defs/${text}` } : {};
  };
  const definitions = Object.entries(records).map(([name, members]): [string, Json] => [
    name,
    { properties: Object.fromEntries(members.map(([key, , inner]) => [key, schemaOf(inner)])) },
  ]);
  return { ...schemaOf(shape), $defs: Object.fromEntries(definitions) };
}

export function memberOf(value: unknown, key: string): unknown {
  return isRecord(value) && Object.hasOwn(value, key) ? value[key] : undefined;
}

/** Returns the schemas with those that they refer to or combine. */
export function choicesOf(schemas: unknown[], root: unknown): Json[] {
  const found = new Set(schemas.filter(isRecord));
  for (const { $ref, anyOf, oneOf, allOf } of found) {
    const isLocal = typeof $ref === 'string' && /^#(\/|$)/.test($ref);
    const target = isLocal && $ref.split('/').slice(1).reduce(memberOf, root);
    for (const each of [target, anyOf, oneOf, allOf].flat()) if (isRecord(each)) found.add(each);
  }
  return [...found];
}

function* walk(
  { path, now, recorded }: Difference,
  schemas: unknown[],
  root: unknown,
): Generator<Difference> {
  if (now === recorded) return;
  const choices = choicesOf(schemas, root);

  if (Array.isArray(now) && Array.isArray(recorded) && now.length === recorded.length) {
    for (const i of now.keys()) {
      const inner = choices.map((each) => (each.prefixItems as unknown[])?.[i] ?? each.items);
      yield* walk({ path: `${path}[${i}]`, now: now[i], recorded: recorded[i] }, inner, root);
    }
    return;
  }
  if (!isRecord(now) || !isRecord(recorded)) {
    yield { path, now, recorded };
    return;
  }

  const extras = choices.map((each) => each.additionalProperties).filter(Boolean);
  const isClosed = extras.length === 0 && choices.some((each) => each.properties);
  for (const key of Object.keys({ ...now, ...recorded }).sort()) {
    const declared = choices.map((each) => memberOf(each.properties, key)).filter(Boolean);
    const isDeclared = declared.length > 0;
    const member = {
      path: path ? `${path}.${key}` : key,
      now: memberOf(now, key),
      recorded: memberOf(recorded, key),
    };

    if (member.recorded === undefined) {
      if (member.now !== null && !isDeclared) yield member;
    } else if (member.now === undefined) {
      if (member.recorded !== null && (isDeclared || !isClosed)) yield member;
    } else {
      yield* walk(member, isDeclared ? declared : extras, root);
    }
  }
}

/** Returns the differences between two JSON values, by name. Null equals an absent member. */
export function differences(now: unknown, recorded: unknown, fields?: Fields): Difference[] {
  const schema = fields && jsonSchemaOf(fields);
  return [...walk({ path: '', now, recorded }, [schema], schema)];
}
