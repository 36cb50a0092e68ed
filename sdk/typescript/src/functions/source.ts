/** Finds the user's source lines in stack traces. */
import { isError } from '../errors.js';

const LIBRARY = /node:|node_modules|dist[\\/](cjs[\\/])?(functions[\\/]\w+|json)\.js/;
const LISTED_MAX = 10;

/** An operation, and the line that has started it. */
export interface Site {
  readonly name: string;
  readonly source: string | undefined;
}

/** Returns the first distinct sites, for a message. */
export function listOf(sites: readonly Site[]): string {
  const texts = new Set(sites.map(({ name, source }) => (source ? `${name} (${source})` : name)));
  const rest = texts.size > LISTED_MAX ? ` and ${texts.size - LISTED_MAX} more` : '';
  return [...texts].slice(0, LISTED_MAX).join(', ') + rest;
}

/** Returns `FILE:LINE` for one frame of a stack trace. */
function sourceLine(frame: string): string | undefined {
  const name = frame.slice(Math.max(frame.lastIndexOf('/'), frame.lastIndexOf('\\')) + 1);
  return /^(.+:\d+):\d+\)?$/.exec(name)?.[1];
}

/** Returns the line that called `callee`. */
export function callerOf(callee: (...parameters: never[]) => unknown): string {
  const holder: { stack?: unknown } = {};
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 2; // The first frame has no line in `items.map(step)`.
  Error.captureStackTrace(holder, callee);
  Error.stackTraceLimit = limit;
  return String(holder.stack).split('\n').map(sourceLine).find(Boolean) ?? 'unknown:0';
}

/** Returns the user's frames in the stack of an error, innermost first. */
export function framesOf(error: unknown): string[] {
  const frames = (isError(error) && String(error.stack).match(/^ +at .*/gm)) || [];
  return frames.filter((frame) => !LIBRARY.test(frame) && sourceLine(frame));
}

/** Returns `FILE:LINE` for each of those frames. */
export function sourcesOf(error: unknown): string[] {
  return framesOf(error).flatMap((frame) => sourceLine(frame) ?? []);
}
