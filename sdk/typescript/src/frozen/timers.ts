/** Makes timers count from `ctx.now`, although the cluster starts them when a worker reports. */
import { partsOf, type Request } from './operations.js';

function durationOf({ name, use, arguments: input }: Request): number | undefined {
  if (use?.kind === 'signal' || use?.kind === 'human') {
    return (input as { timeoutMs?: number }).timeoutMs;
  }
  return name === 'sleep' ? (input as number) : undefined;
}

/** Returns the milliseconds of the sleeps and timeouts that an operation starts. */
export function durations(request: Request): number[] {
  return partsOf(request).flatMap((part) => durationOf(part) ?? []);
}

/** Returns the arguments of an operation that starts `lateMs` after `ctx.now`. */
export function shortened(request: Request, lateMs: number): unknown {
  const { name, parts, arguments: input } = request;
  if (parts.length > 0) {
    // Of two timers that have expired, the earlier must still win a race.
    const shiftMs = name === 'race' ? Math.min(lateMs, ...durations(request)) : lateMs;
    return parts.map((part) => ({ operation: part.name, arguments: shortened(part, shiftMs) }));
  }

  const duration = durationOf(request);
  if (duration === undefined) return input;
  if (name === 'sleep') return Math.max(duration - lateMs, 0);
  return { ...(input as object), timeoutMs: Math.max(duration - lateMs, 1) };
}
