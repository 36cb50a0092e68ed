import { isObject, parseJson, stringifyJson } from '../lib/json';

/** A problem that the gateway returned, or a failure to reach it (status 0). */
export class ApiError extends Error {
  constructor(
    message: string,
    readonly status: number,
    readonly code: string,
    /** "unknown" if a change may have been applied. */
    readonly outcome: string,
    readonly retryable: boolean,
    /** Refines the code. Decide by this and by `values`, never by the message. */
    readonly reason?: string,
    readonly values: Record<string, unknown> = {},
  ) {
    super(message);
  }
}

export interface RequestOptions {
  path?: Record<string, string | number>;
  query?: Record<string, string | number | boolean | undefined>;
  body?: unknown;
  /** A text that is sent unchanged, instead of `body`. */
  yaml?: string;
  /** Is sent with its own media type, instead of `body`. */
  file?: Blob;
  /** Makes a repeated change apply at most once; see `newRequestId`. */
  requestId?: string;
  signal?: AbortSignal;
  /** Lets a read take longer than `READ_TIMEOUT_MS`. */
  slow?: boolean;
  /** Asks the gateway to hold the response until there is a result. */
  waitSeconds?: number;
}

/** Without a quorum the gateway holds requests, and the page would look current meanwhile. */
const READ_TIMEOUT_MS = 8000;

/** Returns a UUID. `crypto.randomUUID` is missing on pages that are served without TLS. */
export function newRequestId(): string {
  const hex = Array.from(crypto.getRandomValues(new Uint8Array(32)), (n) => (n % 16).toString(16));
  return hex.join('').replace(/(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-');
}

/** Browsers drop the path segments . and .., so the gateway reads them after a semicolon. */
export function pathSegment(value: string | number): string {
  return value === '.' || value === '..' ? `;${value}` : encodeURIComponent(value);
}

export function urlOf(template: string, { path = {}, query = {} }: RequestOptions): string {
  const url = template.replace(/\{(\w+)\}/g, (_, name: string) => pathSegment(path[name] ?? ''));
  const search = Object.entries(query)
    .flatMap(([name, value]) => (value === undefined ? [] : `${name}=${encodeURIComponent(value)}`))
    .join('&');
  return search ? `${url}?${search}` : url;
}

function errorOf(response: Response, text: string, outcome: string): ApiError {
  const { status } = response;
  const isProblem = response.headers.get('Content-Type')?.includes('problem+json');
  const problem = isProblem ? parseJson(text) : undefined;
  if (!isObject(problem)) {
    // A proxy answered in place of the gateway.
    const message = `The server answered with HTTP status ${status}.`;
    return new ApiError(message, status, 'HTTP', outcome, status >= 500);
  }
  return new ApiError(
    String(problem.detail ?? problem.title),
    status,
    String(problem.code),
    String(problem.outcome),
    problem.retryable === true,
    typeof problem.reason === 'string' ? problem.reason : undefined,
    isObject(problem.values) ? problem.values : {},
  );
}

/** Sends one request and returns the parsed body. Use the typed `api` instead where possible. */
export async function request(
  method: string,
  template: string,
  options: RequestOptions = {},
): Promise<unknown> {
  const { body, yaml, requestId, signal } = options;
  const outcome = method === 'GET' ? 'none' : 'unknown';
  const headers: Record<string, string> = { Accept: 'application/json' };
  if (body !== undefined) headers['Content-Type'] = 'application/json';
  if (yaml !== undefined) headers['Content-Type'] = 'application/yaml';
  if (requestId) headers['Idempotency-Key'] = requestId;
  if (options.waitSeconds) headers.Prefer = `wait=${options.waitSeconds}`;
  let response: Response;
  let text: string;
  const abort = new AbortController();
  signal?.addEventListener('abort', () => abort.abort());
  const hasTimeout = method === 'GET' && !options.slow;
  const timer = hasTimeout ? setTimeout(() => abort.abort(), READ_TIMEOUT_MS) : undefined;
  try {
    signal?.throwIfAborted();
    response = await fetch(urlOf(template, options), {
      method,
      headers,
      signal: abort.signal,
      body: body === undefined ? (options.file ?? yaml) : stringifyJson(body),
    }).finally(() => clearTimeout(timer));
    text = await response.text();
  } catch (error) {
    if (signal?.aborted) throw error;
    const message = abort.signal.aborted
      ? 'The cluster does not answer.'
      : 'The gateway cannot be reached.';
    throw new ApiError(message, 0, 'UNREACHABLE', outcome, true);
  }
  if (!response.ok) throw errorOf(response, text, outcome);
  return text ? parseJson(text) : undefined;
}
