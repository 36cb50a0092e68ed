/** JSON that keeps 64-bit integers: those beyond 2^53 are bigints, and are written unchanged. */

export type Json = null | boolean | number | bigint | string | Json[] | { [key: string]: Json };

const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

// Big integers pass through the built-in parser as strings with a random prefix.
const MARK = `bigint-${Math.random().toString(36).slice(2)}:`;
const MARKED = new RegExp(`"${MARK}(-?\\d+)"`, 'g');

export function parseJson(text: string): unknown {
  // This also reports syntax errors at their original positions.
  const plain: unknown = JSON.parse(text);
  if (!/[:,[\s]-?\d{16}/.test(` ${text}`)) return plain;
  const marked = text.replace(TOKENS, (token) =>
    /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${MARK}${token}"` : token,
  );
  return JSON.parse(marked, (_, value: unknown) =>
    typeof value === 'string' && value.startsWith(MARK) ? BigInt(value.slice(MARK.length)) : value,
  );
}

export function stringifyJson(value: unknown, indent?: number): string {
  const mark = (_: string, item: unknown) => (typeof item === 'bigint' ? `${MARK}${item}` : item);
  return JSON.stringify(value ?? null, mark, indent).replace(MARKED, '$1');
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns a string as it is, and any other value as JSON. */
export function displayValue(value: unknown): string {
  return typeof value === 'string' ? value : stringifyJson(value);
}
