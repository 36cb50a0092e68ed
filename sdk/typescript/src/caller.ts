/** Calls: attempts on the gateways in turn, under one idempotency key, until a deadline. */
import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

import { type Connection, segment } from './connection.js';
import { invalid, messageOf, PawlError } from './errors.js';
import { type Attempt, Gateways } from './gateways.js';
import { stringify } from './json.js';

const ATTEMPT_MS = 10_000;
/** A shorter attempt would only turn an error without effect into an unknown outcome. */
const ATTEMPT_MS_MIN = 2000;

const TIMED_KEY_PREFIX = 'pawl.timed.';

/** A new idempotency key for a start. The cluster stores such keys in time order. */
function timedKey(): string {
  return `${TIMED_KEY_PREFIX}${Date.now().toString(16).padStart(12, '0')}-${randomUUID()}`;
}

/** The duration of one long poll, in seconds. */
export const WAIT_S = 20;

export interface ReadOptions {
  /** Aborting rejects the call with the code `CANCELLED`. */
  signal?: AbortSignal | undefined;
}

export interface WriteOptions extends ReadOptions {
  /** Calls with the same key take effect at most once in 24 hours. Default: generated. */
  idempotencyKey?: string | undefined;
}

export interface RequestOptions extends WriteOptions {
  query?: Record<string, string | number | boolean | undefined>;
  /** A JSON value. */
  body?: unknown;
}

export interface Call extends RequestOptions {
  /** A body that is not JSON; `headers` has its type. */
  text?: string;
  headers?: Record<string, string>;
  waitS?: number;
  /** Retry without a deadline. */
  persistent?: boolean;
}

function queryText(query: RequestOptions['query'] = {}): string {
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    value === undefined || value === '' ? [] : `${segment(name)}=${encodeURIComponent(value)}`,
  );
  return pairs.length > 0 ? `?${pairs.join('&')}` : '';
}

function bodyText({ text, body }: Call): string | undefined {
  try {
    return body === undefined ? text : stringify(body);
  } catch (error) {
    throw invalid(`the request cannot be serialised: ${messageOf(error)}`, error);
  }
}

export class Caller {
  readonly gateways: Gateways;
  readonly #base: string;
  readonly #timeoutMs: number;

  constructor(connection: Connection, timeoutMs: number) {
    this.gateways = new Gateways(connection);
    this.#base = `/v1/namespaces/${segment(connection.namespace)}/`;
    this.#timeoutMs = timeoutMs;
  }

  /** `path` is relative to the namespace unless it starts with a slash. */
  async call<Response>(method: string, path: string, call: Call = {}): Promise<Response> {
    const { signal, waitS = 0 } = call;
    const isStart = method === 'POST' && path === 'workflows';
    const newKey = isStart ? timedKey : randomUUID;
    const key = method === 'GET' ? undefined : (call.idempotencyKey ?? newKey());
    const isTimed = isStart && key?.startsWith(TIMED_KEY_PREFIX);
    const query = isTimed ? { ...call.query, timedKey: true } : call.query;
    const headers = { ...call.headers };
    if (key !== undefined) headers['Idempotency-Key'] = key;
    if (waitS > 0) headers.Prefer = `wait=${waitS}`;
    if (!Object.values(headers).every((value) => /^[ -~]+$/.test(value))) {
      throw invalid('an idempotency key or a traceparent must be printable ASCII');
    }
    if (signal) setMaxListeners(0, signal);
    const target = (path.startsWith('/') ? path : this.#base + path) + queryText(query);
    if (!/^[A-Z]+$/.test(method) || !/^[!-~]+$/.test(target)) {
      throw invalid('the method must be in upper case, and the path must be percent-encoded');
    }
    const attempt = { method, path: target, headers, body: bodyText(call), signal, timeoutMs: 0 };
    return (await this.#retry(attempt, call, key)) as Response;
  }

  async #retry(attempt: Attempt, call: Call, key: string | undefined): Promise<unknown> {
    const { signal } = call;
    const waitMs = (call.waitS ?? 0) * 1000;
    const deadline = performance.now() + (call.persistent ? Infinity : this.#timeoutMs);
    let unknown = false;
    for (let failures = 1; ; failures++) {
      try {
        if (signal?.aborted) {
          throw new PawlError('the call was aborted', { code: 'CANCELLED', cause: signal.reason });
        }
        attempt.timeoutMs = Math.min(ATTEMPT_MS, deadline - performance.now()) + waitMs;
        return await this.gateways.send(attempt);
      } catch (error) {
        if (!(error instanceof PawlError)) throw error;
        unknown ||= key !== undefined && error.outcome === 'unknown';
        const pauseMs = Math.max(this.gateways.backoffMs(failures), error.retryAfterMs ?? 0);
        const leftMs = deadline - performance.now() - pauseMs;
        const hasTime = leftMs > Math.min(this.#timeoutMs / 2, ATTEMPT_MS_MIN);
        if (!error.retryable || error.code === 'QUOTA' || signal?.aborted || !hasTime) {
          // A gateway of release 0.2.0 reports no effect for a start whose run failed.
          if (key !== undefined && error.code === 'WORKFLOW_FAILED') error.outcome = 'accepted';
          if (error.outcome !== 'accepted') error.outcome = unknown ? 'unknown' : 'none';
          error.idempotencyKey = key;
          throw error;
        }
        await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
      }
    }
  }
}
