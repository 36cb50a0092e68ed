/** Requests through `node:http`. */
import { createHash, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import type { Socket } from 'node:net';

import { invalid, messageOf } from '../errors.js';
import {
  type EventBody,
  hasEvents,
  type HeaderMap,
  type HttpRequest,
  type HttpResponse,
  type Interruption,
  isFile,
  noResponse,
  PIECE_BYTES,
  type Platform,
  STREAM_TYPE,
  type Transport,
  UndecodedResponse,
  watch,
} from '../platform.js';
import type { ConnectionOptions } from './options.js';
import {
  CONNECT_TIMEOUT_MS,
  hostOf,
  portOf,
  proxyAddress,
  proxyFor,
  proxyHeaders,
  TunnelAgent,
} from './proxy.js';

/** The idle limit is shorter than that of gateways and common proxies. */
const POOL = { keepAlive: true, maxFreeSockets: 4096, timeout: 15_000 };
/** More than any response of a gateway, and less than the longest string. */
const RESPONSE_BYTES_MAX = 500 << 20;
const NEWLINE = 0x0a;

type Options = Pick<ConnectionOptions, 'tls' | 'agent'>;

function whenConnected(socket: Socket, connected: () => void): void {
  if (!socket.connecting) return connected();
  const timer = setTimeout(() => {
    socket.destroy(new Error('connecting timed out'));
  }, CONNECT_TIMEOUT_MS).unref();
  socket.once('encrypted' in socket ? 'secureConnect' : 'connect', () => {
    clearTimeout(timer);
    connected();
  });
}

function responseOf(message: http.IncomingMessage, chunks: Buffer[]): HttpResponse {
  const bytes = chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks);
  const header = (name: string): string | undefined => message.headers[name] as string | undefined;
  return new UndecodedResponse(message.statusCode ?? 0, bytes, header);
}

function eventBodyOf(message: http.IncomingMessage): EventBody {
  const chunks = message[Symbol.asyncIterator]();
  return {
    read: async () => (await chunks.next()).value as Buffer | undefined,
    close: () => void message.destroy(),
  };
}

/** Passes on the lines that the last chunk completes, and leaves the rest in `chunks`. */
function takeLines(chunks: Buffer[], onLine: (line: Buffer) => void): void {
  const last = chunks.pop() as Buffer;
  let start = 0;
  for (let end; (end = last.indexOf(NEWLINE, start)) >= 0; start = end + 1) {
    const tail = last.subarray(start, end);
    onLine(chunks.length === 0 ? tail : Buffer.concat([...chunks.splice(0), tail]));
  }
  if (start < last.length) chunks.push(last.subarray(start));
}

/** Writes a large body piece by piece, so that the caller sees it move. */
function writeBody(
  outgoing: http.ClientRequest,
  body: string | Uint8Array | undefined,
  onSent: (bytes: number) => void,
): void {
  if (body === undefined || body.length <= PIECE_BYTES) return void outgoing.end(body);

  const bytes = typeof body === 'string' ? Buffer.from(body) : body;
  const writeFrom = (start: number): void => {
    const end = start + 4 * PIECE_BYTES;
    if (end >= bytes.length) return void outgoing.end(bytes.subarray(start));
    outgoing.write(bytes.subarray(start, end), (error) => {
      if (error || outgoing.destroyed) return;
      onSent(end - start);
      writeFrom(end);
    });
  };
  writeFrom(0);
}

/** TLS options other than texts cannot be compared, so they make a transport unique. */
function identityOf(url: string, proxy: URL | undefined, tls: Options['tls']): string {
  const options = Object.entries(tls ?? {}).filter(([, value]) => value !== undefined);
  if (options.some(([, value]) => typeof value !== 'string')) return randomUUID();

  const text = JSON.stringify([url, proxy?.href, options]);
  return createHash('sha256').update(text).digest('base64');
}

class NodeTransport implements Transport {
  readonly identity: string;
  readonly #url: string;
  /** Its `request` is looked up for each request, because tracers and test doubles replace it. */
  readonly #module: Pick<typeof https, 'request'>;
  readonly #address: https.RequestOptions;
  readonly #prefix: string;
  readonly #headers: HeaderMap;
  readonly #ownAgent: http.Agent | undefined;

  constructor(url: string, { tls, agent }: Options) {
    const gateway = new URL(url);
    const isSecure = gateway.protocol === 'https:';
    const proxy = agent ? undefined : proxyFor(gateway);
    this.identity = identityOf(url, proxy, tls);
    this.#url = url;
    this.#headers = { Host: gateway.host, 'Accept-Encoding': 'identity' };
    this.#module = isSecure ? https : http;
    this.#address = { host: hostOf(gateway), port: portOf(gateway), ...(isSecure && tls) };
    this.#prefix = gateway.pathname.replace(/\/$/, '');
    if (proxy && isSecure) {
      this.#ownAgent = new TunnelAgent(POOL, proxy, gateway);
    } else if (proxy) {
      this.#module = proxy.protocol === 'https:' ? https : http;
      this.#address = proxyAddress(proxy);
      this.#prefix = url;
      Object.assign(this.#headers, proxyHeaders(proxy));
    }
    if (!agent) this.#ownAgent ??= new (this.#module === https ? https : http).Agent(POOL);
    this.#address.agent = this.#ownAgent ?? (agent as http.Agent);
  }

  get ownsConnections(): boolean {
    return this.#ownAgent !== undefined;
  }

  /** A tracer that has wrapped `request` adds the context of each call. */
  get canCombine(): boolean {
    return this.ownsConnections && !('__wrapped' in this.#module.request);
  }

  close(): void {
    const idle = Object.values(this.#ownAgent?.freeSockets ?? {}).flat();
    for (const socket of idle) socket?.destroy();
  }

  send(request: HttpRequest): Promise<HttpResponse> {
    const outgoing = this.#open(request);
    return new Promise((resolve, reject) => {
      let [isConnected, isSettled] = [false, false];
      const fail = (reason: Interruption, cause: Error): void => {
        if (isSettled) return;
        isSettled = true;
        unwatch();
        outgoing.destroy();
        // The idle connections probably lead to the same failed process or firewall.
        if (reason !== 'CANCELLED') this.close();
        reject(noResponse(this.#url, reason, cause, isConnected));
      };
      const onError = (error: Error): void => fail('NETWORK', error);
      const unwatch = watch(request, fail, request.body?.length);
      outgoing.on('error', onError);
      outgoing.on('socket', (socket) => whenConnected(socket, () => (isConnected = true)));
      outgoing.on('response', (message) => {
        const chunks: Buffer[] = [];
        const isStream =
          message.statusCode === 200 && message.headers['content-type']?.startsWith(STREAM_TYPE);
        let size = 0;
        isConnected = true;
        message.on('error', onError);
        if (hasEvents(request, message.statusCode, message.headers['content-type'])) {
          isSettled = true;
          unwatch();
          return resolve(Object.assign(responseOf(message, []), { events: eventBodyOf(message) }));
        }
        message.on('data', (chunk: Buffer) => {
          chunks.push(chunk);
          unwatch.moved(chunk.length);
          if ((size += chunk.length) > RESPONSE_BYTES_MAX) onError(new Error('endless response'));
          try {
            if (isStream && request.onLine) takeLines(chunks, request.onLine);
          } catch (cause) {
            onError(new Error('a line of the response is malformed', { cause }));
          }
        });
        message.on('end', () => {
          isSettled = true;
          unwatch();
          if (!outgoing.writableEnded) outgoing.destroy(); // The body was rejected early.
          if (isFile(request, message.statusCode, message.headers['pawl-api'])) {
            resolve(Object.assign(responseOf(message, []), { file: Buffer.concat(chunks) }));
          } else {
            resolve(responseOf(message, chunks));
          }
        });
      });
      writeBody(outgoing, request.transfer?.content ?? request.body, (bytes) =>
        unwatch.moved(bytes),
      );
    });
  }

  #open(request: HttpRequest): http.ClientRequest {
    const { method, path, headers } = request;
    const body = request.transfer?.content ?? request.body;
    // Adding members to a copy that the spread syntax made is twenty times slower in V8.
    const all: http.OutgoingHttpHeaders = Object.assign({}, this.#headers, headers);
    // Node.js would send the body of a DELETE without a length.
    if (body !== undefined) all['Content-Length'] = Buffer.byteLength(body);
    try {
      const options = { method, path: this.#prefix + path, headers: all };
      return this.#module.request(Object.assign(options, this.#address));
    } catch (error) {
      // Such as an agent for the wrong protocol, or a malformed key
      throw invalid(`cannot send a request to ${this.#url}: ${messageOf(error)}`, error);
    }
  }
}

export function nodePlatform(options: Options): Platform {
  return {
    transport: (url) => new NodeTransport(url, options),
    randomUUID,
    variable: (name) => process.env[name],
    readFile: (path) => readFileSync(path, 'utf8'),
  };
}
