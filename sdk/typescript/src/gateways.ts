/** Single HTTP attempts. `node:http` costs a fraction of `fetch` per request. */
import http from 'node:http';
import https from 'node:https';
import type { Socket } from 'node:net';
import { urlToHttpOptions } from 'node:url';

import type { Connection } from './connection.js';
import { messageOf, PawlError, type Problem, WorkflowFailedError } from './errors.js';
import { parse } from './json.js';

const CONNECT_TIMEOUT_MS = 5000;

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
  prefix: string;
  secure: boolean;
  options: http.RequestOptions;
}

interface Reply {
  status: number;
  retryAfter: string | undefined;
  text: string;
}

function errorOf(url: string, reply: Reply, body: unknown): PawlError {
  const response = body as Problem | null | undefined;
  const retryAfterMs = Number(reply.retryAfter) * 1000 || undefined;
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
  return new Failure(response.detail ?? response.title ?? '', {
    code: response.code,
    outcome: response.outcome === 'none' ? 'none' : 'unknown',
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

/** The gateways of one client or worker. Requests go to one of them until it fails. */
export class Gateways {
  readonly #gateways: Gateway[];
  readonly #authorization: string;
  #current = 0;

  constructor({ urls, token, tls }: Connection) {
    this.#authorization = `Bearer ${token}`;
    const pooling = { keepAlive: true, maxFreeSockets: 1024 };
    this.#gateways = urls.map((url) => {
      const { protocol, hostname, port, path } = urlToHttpOptions(new URL(url));
      const secure = protocol === 'https:';
      const agent = secure ? new https.Agent({ ...pooling, ...tls }) : new http.Agent(pooling);
      const prefix = path?.replace(/\/$/, '') ?? '';
      return { url, prefix, secure, options: { hostname, port, agent } };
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

  /** Closes all connections. */
  close(): void {
    for (const { options } of this.#gateways) (options.agent as http.Agent).destroy();
  }

  #exchange(gateway: Gateway, attempt: Attempt): Promise<Reply> {
    const { method, body, signal, timeoutMs } = attempt;
    return new Promise((resolve, reject) => {
      const request = (gateway.secure ? https : http).request({
        ...gateway.options,
        method,
        path: gateway.prefix + attempt.path,
        headers: {
          Authorization: this.#authorization,
          ...(body === undefined ? undefined : { 'Content-Type': 'application/json' }),
          ...attempt.headers,
        },
      });
      let connected = false;
      let connectTimer: NodeJS.Timeout | undefined;
      const settle = (): void => {
        clearTimeout(timer);
        clearTimeout(connectTimer);
        signal?.removeEventListener('abort', onAbort);
      };
      const fail = (code: string, reason: string, cause?: unknown): void => {
        settle();
        request.destroy();
        const outcome = connected ? 'unknown' : 'none';
        const details = { code, outcome, retryable: true, cause } as const;
        reject(new PawlError(`${gateway.url}: ${reason}`, details));
      };
      const onError = (error: Error): void => {
        fail('NETWORK', messageOf(error), error);
      };
      const onAbort = (): void => {
        fail('CANCELLED', 'the call was aborted', signal?.reason);
      };
      const onTimeout = (): void => {
        if (connected) fail('TIMEOUT', `no response within ${Math.round(timeoutMs)} ms`);
        else fail('NETWORK', 'connecting timed out');
      };
      const timer = setTimeout(onTimeout, timeoutMs);
      signal?.addEventListener('abort', onAbort);
      request.on('error', onError);
      request.on('socket', (socket: Socket) => {
        connected = request.reusedSocket;
        if (connected) return;
        connectTimer = setTimeout(onTimeout, CONNECT_TIMEOUT_MS);
        socket.once(gateway.secure ? 'secureConnect' : 'connect', () => {
          connected = true;
          clearTimeout(connectTimer);
        });
      });
      request.on('response', (response) => {
        const chunks: Buffer[] = [];
        response.on('error', onError);
        response.on('data', (chunk: Buffer) => chunks.push(chunk));
        response.on('end', () => {
          settle();
          const status = response.statusCode ?? 0;
          const retryAfter = status < 300 ? undefined : response.headers['retry-after'];
          resolve({ status, retryAfter, text: Buffer.concat(chunks).toString() });
        });
      });
      request.end(body);
    });
  }
}
