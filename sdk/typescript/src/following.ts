/** Reads the server-sent events of a workflow, across connections. */
import type { Caller, ReadOptions, WriteOptions } from './caller.js';
import type { Duration } from './duration.js';
import { PawlError, type Problem } from './errors.js';
import { parse } from './json.js';
import { Pacer } from './pacer.js';
import type { EventBody } from './platform.js';
import type { Schemas } from './types.js';

/** A gateway sends a comment every 15 seconds. */
const SILENCE_MS_MAX = 45_000;
const FOLLOW = { operation: 'follow', method: 'GET', wantsEvents: true };

export interface FollowTokenOptions extends WriteOptions {
  /** The token expires after this time. Default: an hour. */
  ttlMs?: Duration | undefined;
  /** Whether the token also shows the progress of steps. */
  progress?: boolean | undefined;
  /** Whether the token also shows the chunks of awaited descendants. */
  children?: boolean | undefined;
}

export interface FollowOptions extends ReadOptions {
  /** Whether the events include the progress and the chunks of awaited descendants. */
  children?: boolean | undefined;
}

type Fields = Partial<Record<string, string>>;

/** Returns nothing once the body has ended, broken, or become silent. */
async function read(body: EventBody): Promise<Uint8Array | undefined> {
  const timer = setTimeout(body.close, SILENCE_MS_MAX);
  try {
    return await body.read();
  } catch {
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}

/** Yields the complete events of one connection. */
async function* eventsOf(body: EventBody, signal?: AbortSignal): AsyncGenerator<Fields> {
  const decoder = new TextDecoder();
  let fields: Fields = {};
  let rest = '';
  signal?.addEventListener('abort', body.close);

  try {
    for (let chunk; !signal?.aborted && (chunk = await read(body));) {
      const lines = (rest + decoder.decode(chunk, { stream: true })).split(/\r?\n/);
      rest = lines.pop() as string;
      for (const line of lines) {
        const [, name, value] = /^(event|id|data): ?(.*)$/s.exec(line) ?? [];
        if (name) fields[name] = value;
        if (line !== '') continue;

        yield fields;
        fields = {};
      }
    }
  } finally {
    signal?.removeEventListener('abort', body.close);
    body.close();
  }
}

/** After the other problems, the next connection can succeed, perhaps with a newer token. */
function check(problem: Problem & { code: string }): void {
  if (problem.retryable === true || problem.code === 'UNAUTHENTICATED') return;
  throw new PawlError(problem.detail ?? '', { code: problem.code, response: problem });
}

export async function* follow(
  caller: Caller,
  path: string,
  { signal, children }: FollowOptions,
): AsyncGenerator<Schemas['FollowEvent'], void> {
  const pacer = new Pacer();
  let after: string | undefined;

  // Only the first connection has the client's timeout.
  for (let persistent = false; ; persistent = true) {
    await pacer.pause(signal);
    const body = await caller.call<EventBody>(FOLLOW, path, {
      signal,
      query: { after, children: children || undefined },
      persistent,
    });

    for await (const { event, id, data } of eventsOf(body, signal)) {
      if (event === 'problem' && data) check(parse(data) as Problem & { code: string });
      if (!id || !data) continue;

      after = id;
      yield parse(data) as Schemas['FollowEvent'];
      if (event === 'result') return;
    }
  }
}
