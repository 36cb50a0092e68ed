// Adds what a run is waiting for to the error of a wait that times out.
//
// An abort must end the wait immediately, and a signal does not reveal its deadline. A wait
// therefore asks in the background whenever its age has doubled, and keeps the last answer. With
// AbortSignal.timeout(5000), it asks after 1.5 and 3 seconds.
import type { Caller, CallOptions } from './caller.js';
import { PawlError } from './errors.js';
import type { Schemas } from './types.js';

const FIRST_MS = 1500; // A program with shorter waits is polling.
const AGE_MS_MAX = 2 ** 31; // the limit of a timer
const CALLS_PER_SECOND_MAX = 4;
const SHOWN_WAITS_MAX = 3;
const WAIT_CHARACTERS_MAX = 300;

const callTimes = new WeakMap<Caller, number[]>();

/** Most waits succeed, so thousands of them must not become thousands of further requests. */
function admit(caller: Caller): boolean {
  const now = performance.now();
  const recent = (callTimes.get(caller) ?? []).filter((time) => now - time < 1000);
  if (recent.length >= CALLS_PER_SECOND_MAX) return false;

  callTimes.set(caller, [...recent, now]);
  return true;
}

function describeWaits({ workflowId, status, waits }: Schemas['Explanation']): string {
  const lines = waits.map(({ message }) => message.slice(0, WAIT_CHARACTERS_MAX).split('\n')[0]);
  const shown = [...new Set(lines)];
  const omitted = shown.splice(SHOWN_WAITS_MAX).length;
  if (omitted > 0) shown.push(`and ${omitted} more`);

  const summary = `workflow ${JSON.stringify(workflowId)} was ${status}`;
  return shown.length > 0 ? `${summary}: ${shown.join('; ')}` : summary;
}

/** Settles when `wait` does. `signal` is the one that can abort it. */
export async function explained<Result>(
  caller: Caller,
  why: (options: CallOptions) => Promise<Schemas['Explanation']>,
  signal: AbortSignal | undefined,
  wait: Promise<Result>,
): Promise<Result> {
  if (!signal) return wait;

  let clause = '';
  let request: AbortController | undefined;
  const ask = (ageMs: number): void => {
    if (ageMs < AGE_MS_MAX) timer = setTimeout(() => ask(2 * ageMs), ageMs);
    if (!admit(caller)) return;

    request?.abort();
    request = new AbortController();
    why({ signal: request.signal, isInternal: true })
      .then((answer) => (clause = `; after ${ageMs / 1000} s, ${describeWaits(answer)}`))
      .catch(() => undefined);
  };
  let timer = setTimeout(() => ask(FIRST_MS), FIRST_MS);

  try {
    return await wait;
  } catch (error) {
    const isTimeout = (signal.reason as Error | undefined)?.name === 'TimeoutError';
    if (isTimeout && error instanceof PawlError && error.code === 'CANCELLED') {
      const { message, stack } = error;
      error.message += clause;
      if (stack) error.stack = stack.replace(message, () => error.message);
    }
    throw error;
  } finally {
    clearTimeout(timer);
    request?.abort();
  }
}
