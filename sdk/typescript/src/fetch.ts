/** The entry point `pawl-sdk/fetch`: a client for any runtime that has `fetch`. */
import { BaseClient, type BaseClientOptions } from './client.js';
import {
  BYTES_PER_MS_MIN,
  codesOf,
  hasEvents,
  type HttpRequest,
  type HttpResponse,
  type Interruption,
  isFile,
  noResponse,
  randomId,
  type Watch,
  watch,
} from './platform.js';

export * from './common.js';

/** The codes with which Node.js reports that it obtained no connection. */
const UNSENT = ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'UND_ERR_CONNECT_TIMEOUT'];

type Fetch = (url: string, init: RequestInit) => Promise<Response>;

export interface ClientOptions extends BaseClientOptions {
  /** Sends the requests, with its own settings for TLS and proxies. Default: the global `fetch`. */
  fetch?: Fetch;
}

async function textOf({ body }: Response, watched: Watch): Promise<string> {
  const reader = (body as ReadableStream<Uint8Array> | null)?.getReader();
  const decoder = new TextDecoder();
  let text = '';
  for (let piece; (piece = (await reader?.read())?.value);) {
    text += decoder.decode(piece, { stream: true });
    watched.moved(piece.length);
  }
  return text + decoder.decode();
}

async function send(
  url: string,
  request: HttpRequest,
  custom: Fetch | undefined,
): Promise<HttpResponse> {
  const { method, path, headers } = request;
  const body = (request.transfer?.content ?? request.body ?? null) as
    string | Uint8Array<ArrayBuffer> | null;
  const controller = new AbortController();
  let interruption: [Interruption, Error] | undefined;
  // `fetch` does not show how far an upload has got.
  const uploadMs = (request.body?.length ?? 0) / BYTES_PER_MS_MIN;
  const timeoutMs = request.timeoutMs + Math.floor(uploadMs);
  const unwatch = watch({ ...request, timeoutMs }, (reason, cause) => {
    interruption = [reason, cause];
    controller.abort(cause);
  });
  try {
    const init = { method, headers, body, redirect: 'manual', signal: controller.signal } as const;
    const response = await (custom ?? fetch)(url + path, init);
    const header = (name: string): string | undefined => response.headers.get(name) ?? undefined;
    if (response.body && hasEvents(request, response.status, header('content-type'))) {
      const reader = (response.body as ReadableStream<Uint8Array>).getReader();
      const events = {
        read: async () => (await reader.read()).value,
        close: () => void reader.cancel().catch(() => undefined),
      };
      return { status: response.status, text: '', events, header, mayBeResent: true };
    }
    if (isFile(request, response.status, header('pawl-api'))) {
      const file = new Uint8Array(await response.arrayBuffer());
      return { status: response.status, text: '', file, header, mayBeResent: true };
    }
    const text = await textOf(response, unwatch);
    return { status: response.status, text, header, mayBeResent: true };
  } catch (error) {
    const [reason, cause] = interruption ?? ['NETWORK', error];
    // The caller's function may have made an earlier attempt.
    const isUnsent = !custom && codesOf(error).some((code) => UNSENT.includes(code));
    throw noResponse(url, reason, cause, !isUnsent);
  } finally {
    unwatch();
  }
}

/** Starts, inspects and repairs the workflows of one namespace. */
export class Client extends BaseClient {
  constructor(options: ClientOptions = {}) {
    super(options, {
      transport: (url) => ({
        send: (request) => send(url, request, options.fetch),
        close: () => undefined,
      }),
      randomUUID: randomId,
      variable: (name) => (globalThis as Partial<typeof globalThis>).process?.env[name],
      readFile: () => {
        throw new Error('pawl-sdk/fetch reads no files; pass a function as the option token');
      },
    });
  }
}
