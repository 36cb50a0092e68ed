/** Writes and reads W3C baggage, the context that a caller gives to a run. */
import { invalid } from './errors.js';

const KEY = /^[\w!#$%&'*+.^`|~-]+$/;
const NONE: Baggage = Object.freeze({});

/** Strings that travel with a run to its steps and children, up to 2,048 bytes when encoded. */
export type Baggage = Readonly<Record<string, string>>;

export interface BaggageOption {
  baggage?: Baggage | undefined;
}

/** Throws a `PawlError`. The cluster checks the size. */
export function writeBaggage(entries: Baggage | undefined): string | undefined {
  if (Object.prototype.toString.call(entries ?? NONE) !== '[object Object]') {
    throw invalid("baggage must be an object, such as { tenant: 'acme' }");
  }

  const members = Object.entries(entries ?? NONE).map(([key, value]) => {
    if (!KEY.test(key)) {
      const remedy = 'use ASCII letters, digits, dots, hyphens and underscores';
      throw invalid(`baggage cannot have the key "${key}"; ${remedy}`);
    }
    if (typeof value !== 'string' || /\p{Surrogate}/u.test(value)) {
      throw invalid(`the baggage "${key}" must be a string of valid Unicode`);
    }
    return `${key}=${encodeURIComponent(value)}`;
  });
  return members.join() || undefined;
}

/** Unlike `decodeURIComponent`, this replaces malformed UTF-8, as the specification requires. */
function decoded(value: string): string {
  return value.replace(/(%[\da-f]{2})+/gi, (escapes) => {
    const bytes = Uint8Array.from(escapes.slice(1).split('%'), (hex) => parseInt(hex, 16));
    return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
  });
}

/** Returns the decoded values, without their properties. */
export function readBaggage(text: string | undefined): Baggage {
  if (!text) return NONE;

  const entries = [...text.matchAll(/([^,=]+)=([^,;]*)[^,]*/g)].map(
    ([, key = '', value = '']) => [key.trim(), decoded(value.trim())] as const,
  );
  return Object.freeze(Object.fromEntries(entries));
}
