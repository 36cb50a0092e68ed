/** What a client needs from its runtime. Only the folders node/ and worker/ import Node.js. */
import { messageOf, PawlError } from './errors.js';

export type HeaderMap = Record<string, string>;

export const STREAM_TYPE = 'application/x-ndjson';

export const EVENTS_TYPE = 'text/event-stream';

/** A larger report travels alone, and many proxies reject it. */
export const LARGE_BODY_BYTES = 1 << 20;

/** Each piece that is sent or received restarts the timeout. */
export const PIECE_BYTES = 64 << 10;

/** The slowest transfer of a file, or of a body whose progress is invisible. */
export const BYTES_PER_MS_MIN = 128;

/** A gateway stores a large body before it answers. */
const STORED_BYTES_PER_MS_MIN = 1000;

/** The open body of a response with server-sent events. */
export interface EventBody {
  /** Resolves to nothing at the end. */
  read: () => Promise<Uint8Array | undefined>;
  /** Also ends a `read` that waits. */
  close: () => void;
}

/** Whether the body of a response has the events that were requested. */
export function hasEvents(
  { headers }: HttpRequest,
  status: number | undefined,
  type: string | undefined,
): boolean {
  return headers.Accept === EVENTS_TYPE && status === 200 && Boolean(type?.startsWith(EVENTS_TYPE));
}

/** The upload or the download of a file. */
export interface Transfer {
  /** Both are missing for a download. */
  content?: Uint8Array;
  type?: string;
  /** The time that it may take in addition to an ordinary request. */
  durationMs: number;
}

/** Whether the body of a response is the file that was requested. */
export function isFile(
  { transfer }: HttpRequest,
  status: number | undefined,
  mark: unknown,
): boolean {
  return transfer !== undefined && !transfer.content && status === 200 && Boolean(mark);
}

/** The part of a `Buffer` of Node.js that does not need its declarations. */
export interface Utf8 {
  indexOf(text: string): number;
  subarray(start: number, end?: number): Utf8;
  toString(): string;
}

export interface HttpRequest {
  method: string;
  /** Starts with a slash, and is relative to the URL of the gateway. */
  path: string;
  headers: HeaderMap;
  /** JSON or YAML. Bytes are UTF-8. */
  body: string | Uint8Array | undefined;
  transfer?: Transfer | undefined;
  /** The longest time in which no piece of the request or of the response moves. */
  timeoutMs: number;
  /** It times out even while its response is arriving. */
  isHeartbeat?: boolean;
  signal: AbortSignal | undefined;
  /** Takes the lines of a successful response of `STREAM_TYPE`. Throwing fails the request. */
  onLine?: (line: Utf8) => void;
}

export interface HttpResponse {
  status: number;
  readonly text: string;
  /** The same body, if the transport has it. `text` is then decoded each time that it is read. */
  bytes?: Utf8;
  /** Takes the place of `text`. */
  file?: Uint8Array;
  /** Likewise. */
  events?: EventBody;
  /** Takes a name in lower case. */
  header: (name: string) => string | undefined;
  /** The HTTP client may have sent the request more than once. */
  mayBeResent: boolean;
}

/** A response whose body is decoded only if it is needed as text. */
export class UndecodedResponse implements HttpResponse {
  readonly mayBeResent = false;

  constructor(
    readonly status: number,
    readonly bytes: Utf8,
    readonly header: HttpResponse['header'],
  ) {}

  get text(): string {
    return this.bytes.toString();
  }
}

/** The way to one gateway. */
export interface Transport {
  /** Otherwise the pool of the caller or of the runtime limits them. */
  readonly ownsConnections?: boolean;
  /** It supports `onLine`, and nothing below it depends on the context of a call. */
  readonly canCombine?: boolean;
  /** Equal for transports that can carry each other's requests. */
  readonly identity?: string;
  /** Rejects with the result of `noResponse`. */
  send(request: HttpRequest): Promise<HttpResponse>;
  /** Closes the idle connections. */
  close(): void;
}

export interface Platform {
  transport(url: string): Transport;
  randomUUID(): string;
  variable(name: string): string | undefined;
  readFile(path: string): string;
}

const UNTRUSTED = /CERT|^UNABLE_TO_VERIFY_LEAF_SIGNATURE$|^INVALID_CA$/;

/** Returns the `code` of each error in a chain of causes. */
export function codesOf(error: unknown): string[] {
  const codes = [];
  for (let depth = 0; error && depth < 8; depth++) {
    const { code, cause } = error as { code?: unknown; cause?: unknown };
    if (typeof code === 'string') codes.push(code);
    error = cause;
  }
  return codes;
}

/** Whether this side rejected the server's certificate. `ERR_SSL_` marks the server's alerts. */
export function isUntrusted(error: unknown): boolean {
  return codesOf(error).some((code) => UNTRUSTED.test(code) && !code.startsWith('ERR_SSL_'));
}

export type Interruption = 'NETWORK' | 'TIMEOUT' | 'CANCELLED';

export function noResponse(
  url: string,
  reason: Interruption,
  cause: unknown,
  mayBeSent: boolean,
): PawlError {
  const inner = reason === 'NETWORK' && (cause as Error | undefined)?.cause;
  return new PawlError(`${url}: ${messageOf(cause)}${inner ? `: ${messageOf(inner)}` : ''}`, {
    code: reason === 'TIMEOUT' && !mayBeSent ? 'NETWORK' : reason,
    outcome: mayBeSent && !isUntrusted(cause) ? 'unknown' : 'none',
    retryable: true,
    cause,
  });
}

export interface Watch {
  /** Ends the watch. */
  (): void;
  /** Counts bytes that were sent or received. */
  moved(bytes: number): void;
}

const ignore = (): void => undefined;

/** Calls `stop` when the request times out or is aborted. */
export function watch(
  { timeoutMs, signal, isHeartbeat }: HttpRequest,
  stop: (reason: Interruption, cause: Error) => void,
  bodyBytes = 0,
): Watch {
  const silenceMs = Math.ceil(timeoutMs) + Math.floor(bodyBytes / STORED_BYTES_PER_MS_MIN);
  const expire = (): void => stop('TIMEOUT', new Error(`no response within ${silenceMs} ms`));
  let timer: ReturnType<typeof setTimeout> | undefined = setTimeout(expire, silenceMs);
  let movedBytes = 0;
  const unsubscribe =
    signal &&
    onAbort(signal, () => {
      stop('CANCELLED', new Error('the call was aborted', { cause: signal.reason }));
    });

  const end = (): void => {
    clearTimeout(timer);
    timer = undefined;
    unsubscribe?.();
    // The signal's set retains its former callbacks for a while, and `stop` refers to a body.
    stop = ignore;
  };
  end.moved = (bytes: number): void => {
    if ((movedBytes += bytes) < PIECE_BYTES || isHeartbeat || timer === undefined) return;
    clearTimeout(timer);
    [timer, movedBytes] = [setTimeout(expire, silenceMs), 0];
  };
  return end;
}

// Node.js warns of a leak if many calls add a listener to one signal.
const subscribers = new WeakMap<AbortSignal, Set<() => void>>();

function onAbort(signal: AbortSignal, callback: () => void): () => void {
  const callbacks = subscribers.get(signal) ?? new Set();
  if (!subscribers.has(signal)) {
    subscribers.set(signal, callbacks);
    signal.addEventListener('abort', () => callbacks.forEach((each) => each()));
  }
  callbacks.add(callback);
  return () => callbacks.delete(callback);
}

/** Resolves early if the signal is aborted. */
export function sleep(durationMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted) return resolve();
    const wake = (): void => {
      clearTimeout(timer);
      unsubscribe?.();
      resolve();
    };
    const timer = setTimeout(wake, durationMs);
    const unsubscribe = signal && onAbort(signal, wake);
  });
}

/** Returns 128 random bits in hexadecimal. A page without TLS has no `crypto.randomUUID`. */
export function randomId(): string {
  return crypto.getRandomValues(new Uint8Array(16)).toHex();
}
