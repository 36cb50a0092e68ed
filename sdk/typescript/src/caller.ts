/** Calls: attempts on the gateways in turn, under one idempotency key, until a deadline. */
import type { Recogniser } from './answers.js';
import {
  type BaseConnectionOptions,
  checkHeaders,
  type Connection,
  hasSettings,
  resolveConnection,
  segment,
} from './connection.js';
import { invalid, messageOf, PawlError } from './errors.js';
import { type Attempt, Gateways, Retries } from './gateways.js';
import { stringify } from './json.js';
import { EVENTS_TYPE, type HeaderMap, type Platform, sleep, type Transfer } from './platform.js';

const ATTEMPT_MS = 10_000;
/** A shorter attempt would only turn an error without effect into an unknown outcome. */
const ATTEMPT_MS_MIN = 2000;
/** How long a signal waits for a run to take a burst from its full mailbox. */
const MAILBOX_WAIT_MS = 5000;

const TIMED_KEY_PREFIX = 'pawl.timed.';

/** A new idempotency key for a start. The cluster stores such keys in time order. */
function timedKey(id: string): string {
  return `${TIMED_KEY_PREFIX}${Date.now().toString(16).padStart(12, '0')}-${id}`;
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

/** Describes a call of a client to its middleware. */
export interface Call {
  /** The name of the method in lower case with hyphens, such as `start` or `give-up`. */
  readonly operation: string;
  readonly namespace: string;
  readonly method: string;
  /** Relative to the namespace unless it starts with a slash. */
  readonly path: string;
  /** Middleware can change the members. */
  readonly headers: Record<string, string>;
}

/** Runs once around a call, including its retries, and returns the result of `next`. */
export type ClientMiddleware = <Answer>(call: Call, next: () => Promise<Answer>) => Promise<Answer>;

export type Logger = Pick<Console, 'warn'>;

export interface Route {
  operation: string;
  method: string;
  /** Without this, the headers of the response identify the answer. */
  isAnswer?: Recogniser;
  /** The answer is an `EventBody`. */
  wantsEvents?: boolean;
}

export interface CallOptions extends RequestOptions {
  /** A body that is not JSON. */
  yaml?: string;
  transfer?: Transfer;
  traceparent?: string | undefined;
  /** Selects this run or its continuation among the runs of a workflow ID. */
  startedRun?: string | undefined;
  waitS?: number;
  /** Retry without a deadline. */
  persistent?: boolean;
  /** The program has not asked for this call, so it has no middleware and no retry. */
  isInternal?: boolean;
}

/** A call that is ready for its attempts. */
interface Prepared {
  route: Route;
  options: CallOptions;
  target: string;
  body: string | undefined;
  key: string | undefined;
}

function queryText(query: RequestOptions['query'] = {}): string {
  let text = '';
  for (const [name, value] of Object.entries(query)) {
    if (value === undefined || value === '') continue;
    text += `${text ? '&' : '?'}${segment(name)}=${encodeURIComponent(value)}`;
  }
  return text;
}

function bodyText({ yaml, body }: CallOptions): string | undefined {
  try {
    return body === undefined ? yaml : stringify(body);
  } catch (error) {
    throw invalid(`the request cannot be serialised: ${messageOf(error)}`, error);
  }
}

function finalError(error: PawlError, key: string | undefined, isUnknown: boolean): PawlError {
  if (error.outcome !== 'accepted') error.outcome = isUnknown ? 'unknown' : 'none';
  error.idempotencyKey = key;
  return error;
}

/** What follows from the settings of a client. */
interface Destination {
  connection: Connection;
  gateways: Gateways;
  base: string;
}

export class Caller {
  readonly middleware: ClientMiddleware[] = [];
  readonly #options: BaseConnectionOptions;
  readonly #platform: Platform;
  #destination: Destination | undefined;
  readonly #timeoutMs: number;
  readonly #logger: Logger;

  constructor(
    options: BaseConnectionOptions,
    platform: Platform,
    timeoutMs: number,
    logger: Logger,
  ) {
    this.#options = options;
    this.#platform = platform;
    this.#timeoutMs = timeoutMs;
    this.#logger = logger;

    // A web framework loads every module while it builds, usually without any settings.
    if (hasSettings(options, platform)) this.#resolve();
  }

  get gateways(): Gateways {
    return this.#resolve().gateways;
  }

  close(): void {
    this.#destination?.gateways.close();
  }

  #resolve(): Destination {
    if (this.#destination) return this.#destination;

    const connection = resolveConnection(this.#options, this.#platform);
    return (this.#destination = {
      connection,
      gateways: new Gateways(connection.urls, this.#platform),
      base: `/v1/namespaces/${segment(connection.namespace)}/`,
    });
  }

  /** `path` is relative to the namespace unless it starts with a slash. */
  async call<Answer>(route: Route, path: string, options: CallOptions = {}): Promise<Answer> {
    const prepared = this.#prepare(route, path, options);
    const { traceparent } = options;
    const { namespace, headers: extra } = this.#resolve().connection;
    if ((this.middleware.length === 0 || options.isInternal) && !traceparent) {
      return (await this.#retry(prepared, extra)) as Answer;
    }
    const headers = traceparent ? checkHeaders({ ...extra, traceparent }) : { ...extra };
    const call = { operation: route.operation, namespace, method: route.method, path, headers };
    const enter = async (index: number): Promise<unknown> => {
      const middleware = this.middleware[index];
      if (middleware) return middleware(call, () => enter(index + 1));
      return this.#retry(prepared, checkHeaders(call.headers));
    };
    return (await enter(0)) as Answer;
  }

  /** Generates an idempotency key that several calls share. */
  newKey(): string {
    return this.#platform.randomUUID();
  }

  #prepare(route: Route, path: string, options: CallOptions): Prepared {
    const { method } = route;
    const isStart = method === 'POST' && path === 'workflows';
    let key = method === 'GET' ? undefined : options.idempotencyKey;
    if (method !== 'GET') {
      key ??= isStart ? timedKey(this.#platform.randomUUID()) : this.#platform.randomUUID();
      if (!/^[ -~]+$/.test(key)) throw invalid('an idempotency key must be printable ASCII');
    }
    const isTimed = isStart && key?.startsWith(TIMED_KEY_PREFIX);
    const query = isTimed ? Object.assign({}, options.query, { timedKey: true }) : options.query;
    const target = (path.startsWith('/') ? path : this.#resolve().base + path) + queryText(query);
    if (!/^[A-Z]+$/.test(method) || !/^[!-~]+$/.test(target)) {
      throw invalid('the method must be in upper case, and the path must be percent-encoded');
    }
    return { route, options, target, body: bodyText(options), key };
  }

  #attempt(call: Prepared, extra: HeaderMap, token: string, leftMs: number): Attempt {
    const { route, options, target: path, body, key } = call;
    const headers: HeaderMap = Object.assign({}, extra, { Authorization: `Bearer ${token}` });
    if (key !== undefined) headers['Idempotency-Key'] = key;
    if (options.startedRun !== undefined) headers['Pawl-Started-Run'] = options.startedRun;
    if (body) headers['Content-Type'] = options.yaml ? 'application/yaml' : 'application/json';
    if (route.wantsEvents) headers.Accept = EVENTS_TYPE;
    const { transfer } = options;
    if (transfer?.type) headers['Content-Type'] = transfer.type;
    let waitMs = 0;
    if (options.waitS) {
      const waitS = Math.floor(this.gateways.allowedWaitMs(options.waitS * 1000) / 1000) || 1;
      headers.Prefer = `wait=${waitS}`;
      waitMs = waitS * 1000;
    }
    const timeoutMs =
      Math.min(ATTEMPT_MS, this.#timeoutMs / 3, leftMs) + waitMs + (transfer?.durationMs ?? 0);
    const { method, isAnswer } = route;
    return {
      method,
      path,
      headers,
      body,
      transfer,
      timeoutMs,
      signal: options.signal,
      waitMs,
      isAnswer,
    };
  }

  async #retry(call: Prepared, extra: HeaderMap): Promise<unknown> {
    const { key, options } = call;
    const { signal, persistent } = options;
    const source = this.#resolve().connection.token;
    let token = typeof source === 'string' ? source : await source();
    let deadline = performance.now() + this.#timeoutMs;
    const burstEnd = performance.now() + MAILBOX_WAIT_MS;
    let freeWaitMs = (options.waitS ?? 0) * 1000;
    let [isUnknown, hasRenewed, hasWarned] = [false, false, false];
    for (let retries: Retries | undefined; ;) {
      const sentAt = performance.now();
      try {
        if (signal?.aborted) {
          throw new PawlError('the call was aborted', { code: 'CANCELLED', cause: signal.reason });
        }
        const leftMs = persistent ? Infinity : deadline - sentAt;
        return await this.gateways.send(this.#attempt(call, extra, token, leftMs));
      } catch (error) {
        if (!(error instanceof PawlError)) throw error;
        // The timeout does not count one wait, so that a call can follow up on a wait that broke.
        const waitedMs = Math.min(performance.now() - sentAt, freeWaitMs);
        [deadline, freeWaitMs] = [deadline + waitedMs, freeWaitMs - waitedMs];
        isUnknown ||= key !== undefined && error.outcome === 'unknown';
        // An idempotency key belongs to a credential. Under another, the call could act twice.
        const mayRenew = error.code === 'UNAUTHENTICATED' && !isUnknown && !hasRenewed;
        if (mayRenew && typeof source !== 'string') {
          const rejected = token;
          [token, hasRenewed] = [await source().catch(() => rejected), true];
          if (token !== rejected) continue;
        }
        const pauseMs = (retries ??= new Retries(this.gateways)).pauseAfter(error);
        const leftMs = deadline - performance.now();
        const hasTime = leftMs - pauseMs > Math.min(this.#timeoutMs / 4, ATTEMPT_MS_MIN);
        const isBurst = error.reason === 'mailbox-full' && performance.now() + pauseMs < burstEnd;
        const isTransient =
          error.retryable && (error.code !== 'QUOTA' || isBurst) && !retries.isUntrusted;
        if (!isTransient || options.isInternal || signal?.aborted || !(hasTime || persistent)) {
          throw finalError(error, key, isUnknown);
        }
        if (leftMs < 0 && !hasWarned) {
          const format = 'pawl: %s keeps waiting for a gateway: %s';
          this.#logger.warn(format, call.route.operation, error.message);
          hasWarned = true;
        }
        await sleep(pauseMs, signal);
      }
    }
  }
}
