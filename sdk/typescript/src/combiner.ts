/** Sends concurrent attempts of starts, signals and waits in one request to the route `calls`. */
import { answerOf } from './answers.js';
import { PawlError } from './errors.js';
import {
  type HeaderMap,
  type HttpRequest,
  type HttpResponse,
  noResponse,
  STREAM_TYPE,
  type Transport,
  watch,
} from './platform.js';

/** In flight, before further ones are combined. */
const SINGLE_CALLS_MAX = 8;
const BODY_BYTES_MAX = 32 << 10;
const GROUP_CALLS_MAX = 128;
const GROUP_LENGTH_MAX = 512 << 10;
const GROUP_DELAY_MS = 1;
const FIRST_LINE_MS = 2000;
const PAUSE_MS = 60_000;

const BASE = /^\/v1\/namespaces\/[^/]+\//;
const WRITE = /^(workflows|(workflows|runs)\/[^/]+\/(signals|signal-with-start))(\?|$)/;
const READ = /^(workflows|runs)\/[^/]+\/result(\?|$)/;
const PER_CALL = ['idempotency-key', 'traceparent', 'prefer', 'content-type', 'accept'];
const BODY_MEMBER = ',"body":';

type Call = HttpRequest & { waitMs: number };

interface Member {
  item: string;
  timeoutMs: number;
  /** Without a result, the attempt was not made. */
  settle: (result?: HttpResponse | PawlError) => void;
}

interface Group {
  base: string;
  headers: HeaderMap;
  length: number;
  waiting: Set<Member>;
  /** Set once the group is sent. Ends its request unless that is about to end. */
  release?: () => void;
}

/** A UTF-16 code unit takes one to three bytes. */
function isSmall(body = ''): boolean {
  if (3 * body.length <= BODY_BYTES_MAX) return true;
  return body.length <= BODY_BYTES_MAX && new TextEncoder().encode(body).length <= BODY_BYTES_MAX;
}

/** Returns the call as JSON, and the headers that its group must share. */
function split({ method, headers, body, waitMs }: Call, path: string): [string, HeaderMap] {
  const [shared, own]: [HeaderMap, HeaderMap] = [{}, {}];
  for (const [name, value] of Object.entries(headers)) {
    const lower = name.toLowerCase();
    (PER_CALL.includes(lower) ? own : shared)[lower] = value;
  }
  const { 'idempotency-key': idempotencyKey, traceparent } = own;
  const head = JSON.stringify({ method, path, idempotencyKey, traceparent, waitMs });
  return [body ? `${head.slice(0, -1)}${BODY_MEMBER}${body}}` : head, shared];
}

/** The body is the last member of a line. It stays text, so that it is parsed like any other. */
function responseOf(line: string): [number, HttpResponse] {
  const at = line.indexOf(BODY_MEMBER);
  const head = JSON.parse(`${line.slice(0, at)}}`) as Record<string, number>;
  const { index = -1, status = 0, retryAfterMs = 0 } = head;
  const header = (name: string): string | undefined =>
    name === 'retry-after' ? String(Math.ceil(retryAfterMs / 1000)) : undefined;
  const text = line.slice(at + BODY_MEMBER.length, -1);
  return [index, { status, text, header, mayBeResent: false }];
}

/** The attempts on one gateway. Each keeps its own response, timeout and signal. */
export class Combiner {
  readonly #url: string;
  readonly #transport: Transport;
  readonly #open = new Map<string, Group>();
  #inFlight = 0;
  #pausedUntil = 0;

  constructor(url: string, transport: Transport) {
    this.#url = url;
    this.#transport = transport;
  }

  async send(call: Call): Promise<HttpResponse> {
    const transport = this.#transport;
    const base = BASE.exec(call.path)?.[0] ?? '';
    const isCombinable =
      (call.method === 'GET' ? READ : WRITE).test(call.path.slice(base.length)) &&
      isSmall(call.body);
    if (!isCombinable || !transport.canCombine) return transport.send(call);
    const now = performance.now();
    try {
      if (++this.#inFlight <= SINGLE_CALLS_MAX || now < this.#pausedUntil) {
        return await transport.send(call);
      }
      const response = await this.#join(call, base);
      if (response) return response;
      if (call.signal?.aborted) throw noResponse(this.#url, 'CANCELLED', call.signal.reason, false);
      const timeoutMs = Math.max(call.timeoutMs - (performance.now() - now), 1);
      return await transport.send({ ...call, timeoutMs });
    } finally {
      this.#inFlight--;
    }
  }

  #groupFor(base: string, headers: HeaderMap): Group {
    const key = base + JSON.stringify(headers);
    const open = this.#open.get(key);
    if (open && open.waiting.size < GROUP_CALLS_MAX && open.length < GROUP_LENGTH_MAX) return open;
    const group: Group = { base, headers, length: 0, waiting: new Set() };
    this.#open.set(key, group);
    setTimeout(() => {
      if (this.#open.get(key) === group) this.#open.delete(key);
      if (group.waiting.size > 1) void this.#send(group);
      else for (const member of group.waiting) member.settle();
    }, GROUP_DELAY_MS);
    return group;
  }

  #join(call: Call, base: string): Promise<HttpResponse | undefined> {
    const [item, headers] = split(call, call.path.slice(base.length));
    const group = this.#groupFor(base, headers);
    return new Promise((resolve, reject) => {
      const settle: Member['settle'] = (result) => {
        if (!group.waiting.delete(member)) return;
        unwatch();
        if (group.waiting.size === 0) group.release?.();
        if (result instanceof PawlError) reject(result);
        else resolve(result);
      };
      const member = { item, timeoutMs: call.timeoutMs, settle };
      const unwatch = watch(call, (reason, cause) => {
        settle(noResponse(this.#url, reason, cause, group.release !== undefined));
      });
      group.waiting.add(member);
      group.length += item.length;
    });
  }

  async #send(group: Group): Promise<void> {
    const members = [...group.waiting];
    const controller = new AbortController();
    let lineCount = 0;
    group.release = () => {
      if (lineCount <= members.length) controller.abort();
    };
    const fail = (error: PawlError): void => {
      if (group.waiting.size === 0) return;
      if (lineCount === 0) this.#pausedUntil = performance.now() + PAUSE_MS;
      // After a gateway's problem no call has run, for example because the gateway is older.
      const isRejected = error.outcome === 'none' && error.response !== undefined;
      const message = error.message.slice(`${error.code}: `.length);
      for (const member of group.waiting) {
        member.settle(isRejected ? undefined : new PawlError(message, error));
      }
    };
    // Behind a proxy that buffers the response, a slow workflow would hold back the other results.
    const unstreamed = setTimeout(() => {
      this.#transport.close();
      fail(noResponse(this.#url, 'TIMEOUT', new Error('the response did not start in time'), true));
    }, FIRST_LINE_MS);
    try {
      const response = await this.#transport.send({
        method: 'POST',
        path: `${group.base}calls`,
        headers: { ...group.headers, 'Content-Type': 'application/json', Accept: STREAM_TYPE },
        body: `{"calls":[${members.map(({ item }) => item).join()}]}`,
        timeoutMs: Math.max(...members.map(({ timeoutMs }) => timeoutMs)),
        signal: controller.signal,
        onLine: (line) => {
          if (lineCount++ === 0) return clearTimeout(unstreamed);
          const [index, answer] = responseOf(line);
          members[index]?.settle(answer);
        },
      });
      if (lineCount === 0) answerOf(this.#url, response, () => false);
      if (group.waiting.size > 0) throw new Error('the response ended early');
    } catch (error) {
      fail(error instanceof PawlError ? error : noResponse(this.#url, 'NETWORK', error, true));
    } finally {
      clearTimeout(unstreamed);
    }
  }
}
