/** Compares a value with what arrives, and arguments with those that a history has recorded. */
import { invalid } from './errors.js';

const DEPTH_MAX = 64;
const INTEGER_DIGITS_LIMIT = 1e20; // `parse` reads longer numbers as doubles

export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function objectChange(value: object): string | undefined {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (value instanceof Date) return 'a Date, but arrives as a string';
  if (value instanceof Uint8Array || value instanceof ArrayBuffer) {
    return 'binary data, but arrives as a base64 string';
  }
  if (typeof (value as { toJSON?: unknown }).toJSON === 'function') {
    return 'an object with toJSON, but arrives as the result of that method';
  }
  // The second test also accepts a plain object of another realm, as in Jest.
  if (Array.isArray(value) || !prototype || !Object.getPrototypeOf(prototype)) return undefined;
  return `an instance of ${prototype.constructor.name}, but arrives as a plain object`;
}

function ownChange(value: unknown): string | undefined {
  switch (typeof value) {
    case 'bigint':
      return Number.isSafeInteger(Number(value)) ? 'a bigint, but arrives as a number' : undefined;
    case 'number':
      return Math.abs(value) > Number.MAX_SAFE_INTEGER && Math.abs(value) < INTEGER_DIGITS_LIMIT
        ? 'a number beyond 2^53, but can arrive as a bigint'
        : undefined;
    case 'object':
      return value === null ? undefined : objectChange(value);
    default:
      return undefined;
  }
}

/** Returns the path from `value` to its first change, and the change. */
function findChange(value: unknown, outer: unknown[]): string | undefined {
  const own = ownChange(value);
  if (own) return ` is ${own}`;
  if (typeof value !== 'object' || value === null) return undefined;
  if (outer.length === DEPTH_MAX || outer.includes(value)) return undefined; // It is rejected.
  const inner = [...outer, value];

  if (Array.isArray(value)) {
    for (const [i, item] of (value as unknown[]).entries()) {
      if (item === undefined) return `[${i}] is undefined, but arrives as null`;
      const found = findChange(item, inner);
      if (found) return `[${i}]${found}`;
    }
    return undefined;
  }
  for (const [key, member] of Object.entries(value)) {
    const found = findChange(member, inner);
    if (found) return `.${key}${found}`;
  }
  return undefined;
}

/** Describes the first part of a value that JSON changes. The text has no data, only types. */
export function changeOf(value: unknown): string | undefined {
  const found = findChange(value, []);
  return found && `value${found}`;
}

/** Throws a `PawlError` if a value would reach a function as another value. */
export function requireUnchanged(subject: string, value: unknown): void {
  const change = changeOf(value);
  if (change) throw invalid(`${subject}: ${change}; nothing was sent; send JSON data`);
}

/** Reports each subject once, so that a busy worker does not fill its log. */
export class Warnings {
  readonly #logger: Pick<Console, 'warn'>;
  readonly #reported = new Set<string>();

  constructor(logger: Pick<Console, 'warn'>) {
    this.#logger = logger;
  }

  add(subject: string, message: string): void {
    if (this.#reported.has(subject)) return;
    this.#reported.add(subject);
    this.addAlways(subject, message);
  }

  /** Does not remember the subject, of which there can be any number. */
  addAlways(subject: string, message: string): void {
    this.#logger.warn('pawl: %s', `${subject}: ${message}`);
  }
}

/** Whether the JSON `now` repeats the JSON `recorded`. Null equals a missing member. */
export function isCompatible(now: unknown, recorded: unknown): boolean {
  if (Array.isArray(now) && Array.isArray(recorded)) {
    return now.length === recorded.length && now.every((v, i) => isCompatible(v, recorded[i]));
  }
  if (!isRecord(now) || !isRecord(recorded)) return now === recorded;
  return (
    Object.keys(now).every((key) =>
      isCompatible(now[key], Object.hasOwn(recorded, key) ? recorded[key] : null),
    ) && Object.keys(recorded).every((key) => Object.hasOwn(now, key) || recorded[key] === null)
  );
}
