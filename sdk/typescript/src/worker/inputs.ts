/**
 * The inputs of steps pass through the session thread as bytes. Parsing them there and cloning the
 * objects for the main thread costs several times as much as parsing them once.
 */
import { parse } from '../json.js';
import type { HttpResponse } from '../platform.js';
import type { Schemas } from '../types.js';

/** The response to a poll, in which each object or array inside a step is empty, and its bytes. */
export type Outline = Schemas['PollResponse'] & { bytes: Uint8Array };

/** The response, its array `steps`, and a step. */
const STEP_DEPTH = 3;
const VALUE_DEPTH = STEP_DEPTH + 1;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

/** Returns the position at which the depth of the nesting becomes `target`, or else the end. */
function seek(bytes: Uint8Array, start: number, depth: number, target: number): number {
  const { length } = bytes;
  for (let at = start; at < length; at++) {
    const code = bytes[at];
    if (code === QUOTE) {
      for (let inner; ++at < length && (inner = bytes[at]) !== QUOTE;) {
        if (inner === BACKSLASH) at++;
      }
    } else if (code === OPEN_BRACE || code === OPEN_BRACKET) {
      if (++depth === target) return at;
    } else if (code === CLOSE_BRACE || code === CLOSE_BRACKET) {
      if (--depth === target) return at;
    }
  }
  return length;
}

/** Parses the response to a poll, apart from the values in its steps. Throws if it is malformed. */
export function parsePoll(response: HttpResponse): unknown {
  const bytes = response.bytes as Buffer;
  let text = '';
  let start = 0;
  for (let open = seek(bytes, 0, 0, VALUE_DEPTH); open < bytes.length;) {
    text += bytes.toString('utf8', start, open + 1);
    start = seek(bytes, open + 1, VALUE_DEPTH, STEP_DEPTH);
    open = seek(bytes, start + 1, STEP_DEPTH, VALUE_DEPTH);
  }
  text += bytes.toString('utf8', start);
  return Object.assign(JSON.parse(text) as object, { bytes });
}

/** Returns the steps of a poll's response with their values. Throws if one is malformed. */
export function stepsOf({ buffer, byteOffset, length }: Uint8Array): Schemas['AssignedStep'][] {
  const text = Buffer.from(buffer, byteOffset, length).toString();
  return (parse(text) as Schemas['PollResponse']).steps;
}

const FETCHED_START = '{"input":';

/** Returns the response with an omitted input as text. Throws if it is another. */
export function parseFetched({ text }: HttpResponse): unknown {
  const isCompact = text.startsWith(FETCHED_START);
  return { input: isCompact || 'input' in (parse(text) as object) ? text : undefined };
}
