/**
 * The inputs of steps pass through the session thread as text. Parsing them there and cloning the
 * objects for the main thread costs several times as much as parsing them once.
 */
import { parse } from '../json.js';
import type { Schemas } from '../types.js';

/** It has either its `input` or the JSON of it. */
export type PolledStep = Schemas['AssignedStep'] & { inputText?: string };

const INPUT_KEY = '"input":';
/** The response, its array `steps`, and a step. */
const STEP_DEPTH = 3;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

/** Returns the position of the quote that ends a string, or one after the end of the text. */
function endOfString(text: string, start: number): number {
  let at = start + 1;
  for (let code; at < text.length && (code = text.charCodeAt(at)) !== QUOTE; at++) {
    if (code === BACKSLASH) at++;
  }
  return at;
}

/** Replaces each input that is an object or an array with the member `inputText` and its index. */
function extractInputs(text: string): [rest: string, inputs: string[]] {
  const inputs: string[] = [];
  let rest = '';
  let [depth, copied, inputStart] = [0, 0, -1];

  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) {
      const isInput = depth === STEP_DEPTH && text.startsWith(INPUT_KEY, at);
      if (depth <= STEP_DEPTH) inputStart = isInput ? at + INPUT_KEY.length : -1;
      at = endOfString(text, at);
    } else if (code === OPEN_BRACE || code === OPEN_BRACKET) {
      depth++;
    } else if (code === CLOSE_BRACE || code === CLOSE_BRACKET) {
      if (--depth !== STEP_DEPTH || inputStart < 0) continue;
      rest += `${text.slice(copied, inputStart - INPUT_KEY.length)}"inputText":${inputs.length}`;
      copied = at + 1;
      inputs.push(text.slice(inputStart, copied));
    }
  }
  return [rest + text.slice(copied), inputs];
}

/** Parses the response to a poll, apart from the inputs. Throws if it is malformed. */
export function parsePoll(text: string): unknown {
  const [rest, inputs] = extractInputs(text);
  const response = parse(rest) as { steps?: { inputText?: unknown }[] };
  for (const step of response.steps ?? []) {
    if (typeof step.inputText === 'number') step.inputText = inputs[step.inputText];
  }
  return response;
}

const FETCHED_START = '{"input":';

/** Likewise returns the response with an omitted input as text. Throws if it is another. */
export function parseFetched(text: string): unknown {
  const isCompact = text.startsWith(FETCHED_START);
  return { input: isCompact || 'input' in (parse(text) as object) ? text : undefined };
}

/** Throws if the input is malformed. */
export function withInput({ inputText, ...step }: PolledStep): Schemas['AssignedStep'] {
  if (inputText !== undefined) step.input = parse(inputText);
  return step;
}
