/** JSON that keeps 64-bit integers, and rejects the values that `JSON.stringify` would alter. */
import { randomUUID } from 'node:crypto';

// Node.js 20 has no access to the source text of a number, so large integers travel through the
// native parser and serialiser as strings with a prefix that no input can predict.
const MARK = `${randomUUID()}:`;
const MARKED = new RegExp(`"${MARK}(-?\\d+)"`, 'g');
const LONG_NUMBER = /(?:^|[\s:,[-])\d{16}/;
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const LONE_SURROGATE = /\p{Surrogate}/u;

function isUnsafeInteger(token: string): boolean {
  return /^-?\d{16,20}$/.test(token) && !Number.isSafeInteger(Number(token));
}

/** Like `JSON.parse`, but an integer beyond `Number.MAX_SAFE_INTEGER` becomes a `bigint`. */
export function parse(text: string): unknown {
  if (!LONG_NUMBER.test(text)) return JSON.parse(text);
  const marked = text.replace(TOKEN, (token) =>
    isUnsafeInteger(token) ? `"${MARK}${token}"` : token,
  );
  return JSON.parse(marked, (_, value: unknown) =>
    typeof value === 'string' && value.startsWith(MARK) ? BigInt(value.slice(MARK.length)) : value,
  );
}

function objection(value: unknown): string | undefined {
  switch (typeof value) {
    case 'string':
      return LONE_SURROGATE.test(value) ? 'a string with a lone surrogate' : undefined;
    case 'number':
      return Number.isFinite(value) ? undefined : String(value);
    case 'bigint':
      return BigInt.asIntN(64, value) === value ? undefined : 'an integer beyond 64 bits';
    case 'function':
    case 'symbol':
      return `a ${typeof value}`;
    case 'object': {
      const kind = Object.prototype.toString.call(value).slice(8, -1);
      return ['Object', 'Array', 'Null'].includes(kind) ? undefined : `an object of type ${kind}`;
    }
    default:
      return undefined;
  }
}

/** Like `JSON.stringify`, but writes a `bigint` as a number and `undefined` as `null`. */
export function stringify(root: unknown): string {
  const large: bigint[] = [];
  const text = JSON.stringify(root ?? null, (key, value: unknown) => {
    const found = objection(value) ?? objection(key);
    if (found) throw new TypeError(`JSON cannot represent ${found}${key && ` (at "${key}")`}`);
    if (typeof value !== 'bigint') return value;
    large.push(value);
    return MARK + String(value);
  });
  return large.length > 0 ? text.replace(MARKED, '$1') : text;
}
