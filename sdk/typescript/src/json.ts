/** JSON that keeps 64-bit integers, and rejects the values that `JSON.stringify` would alter. */

// TypeScript does not declare the access to the source text of JSON yet.
const SourceJson = JSON as unknown as {
  parse(text: string, reviver: typeof revive): unknown;
  rawJSON(text: string): unknown;
};

// V8 skips through a text for this pattern, but not for `\d{16}`.
const LONG_DIGITS = new RegExp(`${'\\d'.repeat(16)}+`, 'g');
// An integer from 9e15 on. It must not match the digits in a traceparent, which every step has.
const LONG_NUMBER = /(?:^|[\s:,[])-?(?:9|\d\d)\d{15}/;
const PLAIN_DEPTH_MAX = 32;
const LONE_SURROGATE = /\p{Surrogate}/u;
// `JSON.stringify` escapes only the surrogates that are alone.
const ESCAPED_SURROGATE = /\\\\|(\\ud[89a-f][\da-f]{2})/g;

type ErrorKind = new (message: string) => TypeError;

function revive(_: string, value: unknown, context: { source: string }): unknown {
  const isUnsafe = typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER;
  return isUnsafe && /^-?\d{16,20}$/.test(context.source) ? BigInt(context.source) : value;
}

function hasLongNumber(text: string): boolean {
  LONG_DIGITS.lastIndex = 0;
  for (let found; (found = LONG_DIGITS.exec(text));) {
    // The two characters before the digits can be a separator and a sign.
    if (LONG_NUMBER.test(text.slice(Math.max(found.index - 2, 0), found.index + 17))) return true;
  }
  return false;
}

/** Like `JSON.parse`, but an integer beyond `Number.MAX_SAFE_INTEGER` becomes a `bigint`. */
export function parse(text: string): unknown {
  // A reviver makes the parser several times slower.
  return hasLongNumber(text) ? SourceJson.parse(text, revive) : JSON.parse(text);
}

function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice(8, -1);
}

/** Returns what to write for an object or null. `toJSON` has already replaced a Buffer or a Date. */
function replacement(holder: Record<string, unknown>, key: string, value: object | null): unknown {
  const isConverted = value === null || (value as { type?: unknown }).type === 'Buffer';
  const original = isConverted ? holder[key] : value;
  switch (kindOf(original)) {
    case 'Uint8Array':
    case 'ArrayBuffer':
      return new Uint8Array(original as ArrayBuffer).toBase64();
    case 'Date':
      throw unrepresentable('an invalid date', key);
    default:
      return value;
  }
}

/** A string has half of a character, as after a `slice` inside an emoji. */
export class CutTextError extends TypeError {}

function unrepresentable(what: string, key: string, Kind = TypeError as ErrorKind): TypeError {
  return new Kind(`JSON cannot represent ${what}${key && ` (at "${key}")`}`);
}

function isCut(value: unknown): boolean {
  return typeof value === 'string' && LONE_SURROGATE.test(value);
}

function objection(value: unknown): string | undefined {
  switch (typeof value) {
    case 'number':
      return Number.isFinite(value) ? undefined : String(value);
    case 'bigint':
      return BigInt.asIntN(64, value) === value ? undefined : 'an integer beyond 64 bits';
    case 'function':
    case 'symbol':
      return `a ${typeof value}`;
    case 'object': {
      const kind = kindOf(value);
      return ['Object', 'Array', 'Null'].includes(kind) ? undefined : `an object of type ${kind}`;
    }
    default:
      return undefined;
  }
}

function isPlainScalar(value: unknown): boolean {
  if (typeof value === 'number') return Number.isFinite(value);
  return typeof value === 'string' || typeof value === 'boolean' || value === undefined;
}

/** Whether the value needs no replacement and, apart from its strings, no check. */
function isPlain(value: unknown, depth: number): boolean {
  if (typeof value !== 'object') return isPlainScalar(value);
  return value === null || isPlainContainer(value, depth);
}

function isPlainContainer(value: object, depth: number): boolean {
  if (depth === PLAIN_DEPTH_MAX || (value as { toJSON?: unknown }).toJSON) return false;
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) if (!isPlain(value[i], depth + 1)) return false;
    return true;
  }

  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  // These mark another kind of object, such as `arguments`. `kindOf` is much slower.
  if (Symbol.toStringTag in value || Symbol.iterator in value) return false;
  for (const key in value) {
    if (!isPlain((value as Record<string, unknown>)[key], depth + 1)) return false;
  }
  return true;
}

/** Like `JSON.stringify`, but a `bigint` is a number, bytes are base64 and `undefined` is `null`. */
export function stringify(root: unknown): string {
  return write(root, false);
}

/** The same for a value that is only displayed: half of a character becomes U+FFFD. */
export function stringifyRepaired(root: unknown): string {
  return write(root, true).replace(ESCAPED_SURROGATE, (all, half) => (half ? '\uFFFD' : all));
}

function write(root: unknown, allowsCuts: boolean): string {
  if (isPlain(root, 0)) {
    const plain = JSON.stringify(root ?? null); // much faster without a replacer
    if (!plain.includes('\\ud')) return plain; // the escape of a lone surrogate
  }
  function replace(this: Record<string, unknown>, key: string, given: unknown): unknown {
    const value = typeof given === 'object' ? replacement(this, key, given) : given;
    const found = objection(value);
    if (found) throw unrepresentable(found, key);
    if (!allowsCuts && (isCut(value) || isCut(key))) {
      throw unrepresentable('a string with a lone surrogate', key, CutTextError);
    }
    return typeof value === 'bigint' ? SourceJson.rawJSON(String(value)) : value;
  }
  return JSON.stringify(root ?? null, replace);
}
