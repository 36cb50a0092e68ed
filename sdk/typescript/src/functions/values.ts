/** The values that pass between a function, its steps and its callers. */
import { type Duration, toMs } from '../duration.js';
import { parse, stringify } from '../json.js';
import { changeOf, Warnings } from '../values.js';
import { type Schema, validated } from '../worker/step.js';
import type { Json } from './protocol.js';

const PLAIN_DEPTH_MAX = 32;

/** A handler is declared before its worker, whose logger is therefore not known here. */
const warnings = new Warnings(console);

type Scalar = string | number | boolean | null | undefined | void;
type Opaque =
  | ((...parameters: never[]) => unknown)
  | bigint
  | symbol
  | Date
  | RegExp
  | ReadonlyMap<unknown, unknown>
  | ReadonlySet<unknown>
  | ArrayBuffer
  | ArrayBufferView
  | PromiseLike<unknown>;

/** The parts of a type, to a depth of eight, that would arrive as something else. */
type Changed<Type, Path extends unknown[] = []> = unknown extends Type
  ? never
  : Path['length'] extends 8
    ? never
    : Type extends Scalar
      ? never
      : Type extends Opaque
        ? Type
        : Type extends readonly (infer Item)[]
          ? Lost<Item> | Changed<Item, [...Path, 0]>
          : { [Key in keyof Type]-?: Changed<Type[Key], [...Path, 0]> }[keyof Type];

/** Only a member of an object can be undefined. Any other value would arrive as null. */
type Lost<Type> = unknown extends Type
  ? never
  : [Type] extends [void]
    ? never
    : undefined extends Type
      ? 'undefined'
      : never;

/** The parts of a type that JSON cannot carry, or `never`. */
export type Unsupported<Type> = Lost<Type> | Changed<Type>;

/** Makes a declaration fail to compile, and names the types in the compiler's message. */
export type Reject<Types> = [Types] extends [never] ? unknown : { 'JSON cannot carry': Types };

/** Whether an array has more than its items, as the rows of some database drivers do. */
function hasExtras(items: unknown[]): boolean {
  // Only `Array.prototype` is an array itself, in any realm.
  return !Array.isArray(Object.getPrototypeOf(items)) || Object.keys(items).length > items.length;
}

/** The value must have no cycle. */
function containsExtras(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return (Array.isArray(value) && hasExtras(value)) || Object.values(value).some(containsExtras);
}

/** Returns a copy, or undefined if JSON could change or reject any part of the value. */
function plainCopy(value: unknown, depth: number): unknown {
  if (typeof value === 'string') return value.isWellFormed() ? value : undefined;
  if (typeof value === 'number') {
    return Math.abs(value) <= Number.MAX_SAFE_INTEGER ? value + 0 : undefined; // -0 + 0 is 0
  }
  if (value === null || typeof value === 'boolean') return value;
  return typeof value === 'object' ? containerCopy(value, depth) : undefined;
}

function containerCopy(value: object, depth: number): unknown {
  if (depth === PLAIN_DEPTH_MAX || 'toJSON' in value) return undefined;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Array.prototype && !hasExtras(value as unknown[])) {
    const items = (value as unknown[]).map((item) => plainCopy(item, depth + 1));
    return items.includes(undefined) ? undefined : items;
  }
  if (prototype !== Object.prototype) return undefined;

  // V8 clones an object twice as fast as it builds one member by member.
  const copy: Json = { ...value };
  if (Object.getOwnPropertySymbols(copy).length > 0) return undefined;
  for (const key in copy) {
    const given = copy[key];
    const member = plainCopy(given, depth + 1);
    if (member === undefined) return undefined;
    if (Object.is(member, given)) continue;
    if (!Object.hasOwn(copy, key)) return undefined;
    copy[key] = member;
  }
  return copy;
}

/** Returns a value as JSON data that shares nothing with it. */
export function copied(value: unknown): unknown {
  return plainCopy(value, 0) ?? parse(stringify(value)); // The first is several times faster.
}

export function milliseconds(given: Duration, minimum = 0): number {
  const duration = toMs(given);
  if (!Number.isFinite(duration)) throw new TypeError(`${duration} is no number of milliseconds`);
  return Math.max(Math.ceil(duration), minimum);
}

/** Like `copied`, but throws a `TypeError` if the value would arrive as another. */
export function checked(subject: string, value: unknown, write = stringify): unknown {
  const plain = plainCopy(value ?? null, 0);
  if (plain !== undefined) return plain;

  const change = changeOf(value);
  if (change) throw new TypeError(`${subject}: ${change}; send JSON data`);

  const copy = parse(write(value));
  if (containsExtras(value)) {
    warnings.add(subject, 'an array arrives without its class and its named members; send [...it]');
  }
  return copy;
}

/** Returns the data of a message, or the reasons why its schema rejects it. */
export function parsed(
  schema: Schema<unknown> | undefined,
  data: unknown,
): { value: unknown } | { problem: string } {
  if (!schema) return { value: data };
  const verdict = schema['~standard'].validate(data);
  if ('then' in verdict) throw new TypeError('the schema of a message must be synchronous');
  return validated(verdict, 'data');
}
