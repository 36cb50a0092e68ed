/** Single HTTP attempts. */
import type { Connection, TlsOptions } from './connection.js';
import { messageOf, PawlError, type Problem, WorkflowFailedError } from './errors.js';
import { parse } from './json.js';
import { Link, type Reply } from './link.js';

const CONNECT_TIMEOUT_MS = 5000;

/** The caller ensures that no member but `body` contains a control character. */
export interface Attempt {
  method: string;
  path: string;
  headers?: Record<string, string>;
  body?: string | undefined;
  timeoutMs: number;
  signal?: AbortSignal | undefined;
}

interface Gateway {
  url: string;
  address: URL;
  prefix: string;
  /** The end of the request line, and the headers that all requests have. */
  head: string;
  idle: Link[];
}

function errorOf(url: string, reply: Reply, body: unknown): PawlError {
  const response = body as Problem | null | undefined;
  const retryAfterMs = Number(/\nretry-after: *(\d+)/i.exec(reply.head)?.[1]) * 1000 || undefined;
  if (typeof response?.code !== 'string') {
    // A proxy answered, or a server that is not a gateway.
    const transient = reply.status >= 500 || [408, 429].includes(reply.status);
    return new PawlError(`${url} answered HTTP ${reply.status}, which is not a pawl response`, {
      code: reply.status === 413 ? 'LIMIT' : 'NETWORK',
      outcome: reply.status >= 500 || reply.status < 300 ? 'unknown' : 'none',
      retryable: transient,
      retryAfterMs,
    });
  }
  const Failure = response.code === 'WORKFLOW_FAILED' ? WorkflowFailedError : PawlError;
  const { outcome } = response;
  return new Failure(response.detail ?? response.title ?? '', {
    code: response.code,
    outcome: outcome === 'none' || outcome === 'accepted' ? outcome : 'unknown',
    retryable: response.retryable === true,
    retryAfterMs,
    response,
  });
}

function bodyOf(url: string, reply: Reply): unknown {
  let body: unknown;
  try {
    body = reply.text ? parse(reply.text) : undefined;
  } catch {
    throw errorOf(url, reply, undefined);
  }
  if (reply.status >= 300) throw errorOf(url, reply, body);
  return body;
}

function requestText(gateway: Gateway, { method, path, headers = {}, body = '' }: Attempt): string {
  let text = `${method} ${gateway.prefix}${path}${gateway.head}`;
  for (const name in headers) text += `${name}: ${headers[name]}\r\n`;
  if (body && !headers['Content-Type']) text += 'Content-Type: application/json\r\n';
  if (body || method !== 'GET') text += `Content-Length: ${Buffer.byteLength(body)}\r\n`;
  return `${text}\r\n${body}`;
}

/** The gateways of one client or worker. Requests go to one of them until it fails. */
export class Gateways {
  readonly #gateways: Gateway[];
  readonly #tls: TlsOptions;
  #current = 0;

  constructor({ urls, token, tls }: Connection) {
    this.#tls = tls;
    this.#gateways = urls.map((url) => {
      const address = new URL(url);
      const head = ` HTTP/1.1\r\nHost: ${address.host}\r\nAuthorization: Bearer ${token}\r\n`;
      return { url, address, prefix: address.pathname.replace(/\/$/, ''), head, idle: [] };
    });
  }

  /** Returns the JSON body of a successful response. Throws a `PawlError` otherwise. */
  async send(attempt: Attempt): Promise<unknown> {
    const index = this.#current;
    const gateway = this.#gateways[index] as Gateway;
    try {
      return bodyOf(gateway.url, await this.#exchange(gateway, attempt));
    } catch (error) {
      if (error instanceof PawlError && error.retryable && error.code !== 'CANCELLED') {
        if (this.#current === index) this.#current = (index + 1) % this.#gateways.length;
      }
      throw error;
    }
  }

  /** The pause after this many consecutive failures. Each gateway is tried once without one. */
  backoffMs(failures: number): number {
    const rounds = Math.floor(failures / this.#gateways.length);
    if (failures % this.#gateways.length !== 0) return 0;
    return Math.min(25 * 2 ** rounds, 1000) * (0.5 + Math.random() / 2);
  }

  /** Closes the idle connections. */
  close(): void {
    for (const { idle } of this.#gateways) for (const link of idle.splice(0)) link.close();
  }

  #link(gateway: Gateway): Link {
    for (let link; (link = gateway.idle.pop());) if (link.open) return link;
    return new Link(gateway.address, this.#tls, CONNECT_TIMEOUT_MS);
  }

  #exchange(gateway: Gateway, attempt: Attempt): Promise<Reply> {
    const { signal, timeoutMs } = attempt;
    const link = this.#link(gateway);
    return new Promise((resolve, reject) => {
      let code = 'NETWORK';
      const timer = setTimeout(() => {
        if (link.connected) code = 'TIMEOUT';
        link.close(new Error(`no response within ${Math.round(timeoutMs)} ms`));
      }, timeoutMs);
      const abort = (): void => {
        code = 'CANCELLED';
        link.close(new Error('the call was aborted', { cause: signal?.reason }));
      };
      signal?.addEventListener('abort', abort);
      link.send(requestText(gateway, attempt), (result) => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', abort);
        if (link.open) gateway.idle.push(link);
        if (!(result instanceof Error)) return resolve(result);
        const outcome = link.connected ? 'unknown' : 'none';
        const details = { code, outcome, retryable: true, cause: result } as const;
        reject(new PawlError(`${gateway.url}: ${messageOf(result)}`, details));
      });
    });
  }
}
