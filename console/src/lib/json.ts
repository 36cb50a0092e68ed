/** JSON that keeps 64-bit integers: those beyond 2^53 are bigints, and are written unchanged. */

import { roundingError } from './numbers';

export type Json = null | boolean | number | bigint | string | Json[] | { [key: string]: Json };

const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

// TypeScript does not declare the access to the source text of JSON yet.
const SourceJson = JSON as unknown as {
  parse(text: string, reviver: typeof revive): unknown;
  rawJSON(text: string): unknown;
};

function revive(_: string, value: unknown, context: { source: string }): unknown {
  const isUnsafe = typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER;
  return isUnsafe && /^-?\d+$/.test(context.source) ? BigInt(context.source) : value;
}

export function parseJson(text: string): unknown {
  // A reviver makes the parser several times slower.
  return /(^|[:,[\s])-?\d{16}/.test(text) ? SourceJson.parse(text, revive) : JSON.parse(text);
}

export function stringifyJson(value: unknown, indent?: number): string {
  const replace = (_: string, item: unknown) =>
    typeof item === 'bigint' ? SourceJson.rawJSON(`${item}`) : item;
  return JSON.stringify(value ?? null, replace, indent);
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns a string as it is, and any other value as JSON. */
export function displayValue(value: unknown): string {
  return typeof value === 'string' ? value : stringifyJson(value);
}

/** Returns the value at a path of keys and indexes, or undefined. */
export function valueAt(value: unknown, ...path: (string | number)[]): unknown {
  return path.reduce<unknown>(
    (parent, key) =>
      typeof parent === 'object' && parent !== null && Object.hasOwn(parent, key)
        ? (parent as Record<string, unknown>)[key]
        : undefined,
    value,
  );
}

export function valueAtPointer(value: unknown, pointer: string): unknown {
  const keys = pointer.split('/').slice(1);
  return valueAt(value, ...keys.map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~')));
}

/** Parses what a user typed. Blank text has the value undefined. A rounded one has an error. */
export function tryParseJson(text: string): { value?: unknown; error?: string } {
  try {
    const value = text.trim() ? parseJson(text) : undefined;
    const numbers = (text.match(TOKENS) ?? []).filter((token) => !token.startsWith('"'));
    const error = numbers.map(roundingError).find(Boolean);
    return { value, error: error && `${error} Put it in quotes to send it as text.` };
  } catch (error) {
    return { error: `This is not valid JSON. ${(error as Error).message}` };
  }
}
