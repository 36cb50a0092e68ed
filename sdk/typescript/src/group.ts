/** One request to the route `calls`. Each of its calls keeps its response, timeout and signal. */
import { answerOf } from './answers.js';
import { PawlError } from './errors.js';
import type { Lane } from './lane.js';
import {
  type HeaderMap,
  type HttpRequest,
  type HttpResponse,
  noResponse,
  STREAM_TYPE,
  type Transport,
  UndecodedResponse,
  type Utf8,
  watch,
} from './platform.js';

export const NAMESPACES = '/v1/namespaces/';
const ALL_NAMESPACES = '-';

const CALLS_MAX = 128;
const LENGTH_MAX = 512 << 10;
const PAUSE_MS = 60_000;
const BODY_MEMBER = ',"body":';
/** That of workers must be shorter than the wait of an idle poll, which ends a buffered response. */
const FIRST_LINE_MS = { clients: 2000, workers: 800 };

export interface Call extends HttpRequest {
  /** How long the gateway may hold the request. */
  waitMs: number;
  /** It is from one of several workers of the process. */
  hasPeers?: boolean;
}

export interface Entry {
  call: Call;
  lane: Lane;
  namespace: string;
  /** The headers that differ between calls, in lower case. */
  own: HeaderMap;
}

interface Member {
  entry: Entry;
  /** Without a result, the attempt is to be made alone. */
  settle: (result?: HttpResponse | PawlError) => void;
}

function itemOf({ call, own }: Entry, base: string): string {
  const { method, body, waitMs } = call;
  const { 'idempotency-key': idempotencyKey, traceparent, 'pawl-started-run': startedRun } = own;
  const path = call.path.slice(base.length);
  // A worker's wait is in its body, and can exceed the limit of this member.
  const wait = call.hasPeers ? undefined : waitMs;
  const members = { method, path, idempotencyKey, traceparent, startedRun, waitMs: wait };
  const head = JSON.stringify(members);
  const text = typeof body === 'object' ? new TextDecoder().decode(body) : body;
  return text ? `${head.slice(0, -1)}${BODY_MEMBER}${text}}` : head;
}

/** The body is the last member of a line. It stays as it is, so that it is parsed like any other. */
function responseOf(line: Utf8): [number, HttpResponse] {
  const at = line.indexOf(BODY_MEMBER);
  const head = JSON.parse(`${line.subarray(0, at).toString()}}`) as Record<string, number>;
  const { index = -1, status = 0, retryAfterMs = 0 } = head;
  const header = (name: string): string | undefined =>
    name === 'retry-after' ? String(Math.ceil(retryAfterMs / 1000)) : undefined;
  const body = line.subarray(at + BODY_MEMBER.length, -1);
  return [index, new UndecodedResponse(status, body, header)];
}

export class Group {
  readonly #url: string;
  readonly #transport: Transport;
  readonly #headers: HeaderMap;
  readonly #senders: keyof typeof FIRST_LINE_MS;
  readonly #onSend: () => void;
  readonly #waiting = new Set<Member>();
  /** The request counts in a lane only while that lane has calls in it. These are their numbers. */
  readonly #lanes = new Map<Lane, number>();
  #sent: Member[] = [];
  /** Set once the group is sent. */
  #controller: AbortController | undefined;
  #dueAt = Infinity;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #length = 0;
  #lineCount = 0;

  constructor(
    url: string,
    transport: Transport,
    headers: HeaderMap,
    { hasPeers }: Call,
    onSend: () => void,
  ) {
    this.#url = url;
    this.#transport = transport;
    this.#headers = headers;
    this.#onSend = onSend;
    this.#senders = hasPeers ? 'workers' : 'clients';
  }

  get hasSpace(): boolean {
    return this.#waiting.size < CALLS_MAX && this.#length < LENGTH_MAX;
  }

  /** Returns the response, or nothing if the attempt is to be made alone. */
  join(entry: Entry): Promise<HttpResponse | undefined> {
    return new Promise((resolve, reject) => {
      const settle: Member['settle'] = (result) => {
        if (!this.#waiting.delete(member)) return;
        unwatch();
        if (this.#controller) this.#leave(entry.lane);
        if (result instanceof PawlError) reject(result);
        else resolve(result);
      };
      const member = { entry, settle };
      const unwatch = watch(entry.call, (reason, cause) => {
        settle(noResponse(this.#url, reason, cause, this.#controller !== undefined));
      });

      this.#waiting.add(member);
      this.#length += entry.call.path.length + (entry.call.body?.length ?? 0);
    });
  }

  /** The most urgent call decides when the group leaves. A worker's calls all have no delay. */
  sendWithin(delayMs: number): void {
    const dueAt = performance.now() + delayMs;
    if (dueAt >= this.#dueAt) return;

    this.#dueAt = delayMs === 0 ? -Infinity : dueAt; // An immediate is scheduled only once.
    clearTimeout(this.#timer);
    if (delayMs === 0) setImmediate(() => void this.#send());
    else this.#timer = setTimeout(() => void this.#send(), Math.floor(delayMs));
  }

  async #send(): Promise<void> {
    this.#onSend();
    const members = (this.#sent = [...this.#waiting]);
    if (members.length < 2) return members[0]?.settle();

    const { signal } = (this.#controller = new AbortController());
    for (const { entry } of members) this.#enter(entry.lane);
    const namespace = this.#namespace();
    const base = namespace === ALL_NAMESPACES ? NAMESPACES : `${NAMESPACES}${namespace}/`;

    // Behind a proxy that buffers the response, a slow call would hold back the other results.
    const unstreamed = setTimeout(() => {
      const cause = new Error('the response did not start in time');
      this.#transport.close();
      this.#fail(noResponse(this.#url, 'TIMEOUT', cause, true));
    }, FIRST_LINE_MS[this.#senders]);

    try {
      const response = await this.#transport.send({
        method: 'POST',
        path: `${NAMESPACES}${namespace}/calls`,
        headers: { ...this.#headers, 'Content-Type': 'application/json', Accept: STREAM_TYPE },
        body: `{"calls":[${members.map(({ entry }) => itemOf(entry, base)).join()}]}`,
        timeoutMs: Math.max(...members.map(({ entry }) => entry.call.timeoutMs)),
        signal,
        onLine: (line) => {
          if (this.#lineCount++ === 0) return clearTimeout(unstreamed);
          const [index, answer] = responseOf(line);
          members[index]?.settle(answer);
        },
      });
      if (this.#lineCount === 0) answerOf(this.#url, response, () => false);
      if (this.#waiting.size > 0) throw new Error('the response ended early');
    } catch (error) {
      const isKnown = error instanceof PawlError;
      this.#fail(isKnown ? error : noResponse(this.#url, 'NETWORK', error, true));
    } finally {
      clearTimeout(unstreamed);
    }
  }

  #namespace(): string {
    const { namespace } = (this.#sent[0] as Member).entry;
    const isShared = this.#sent.every(({ entry }) => entry.namespace === namespace);
    return isShared && this.#senders === 'clients' ? namespace : ALL_NAMESPACES;
  }

  #enter(lane: Lane): void {
    const count = this.#lanes.get(lane) ?? 0;
    this.#lanes.set(lane, count + 1);
    if (count === 0) lane.requests++;
  }

  #leave(lane: Lane): void {
    const count = (this.#lanes.get(lane) as number) - 1;
    this.#lanes.set(lane, count);
    if (count === 0) lane.requests--;

    // After its last line, the request ends by itself and keeps its connection.
    if (this.#waiting.size === 0 && this.#lineCount <= this.#sent.length) this.#controller?.abort();
  }

  #fail(error: PawlError): void {
    if (this.#waiting.size === 0) return;
    const isUnsent = error.outcome === 'none' && error.response === undefined;
    const isUnsupported = this.#lineCount === 0 && !isUnsent;
    if (isUnsupported) {
      for (const lane of this.#lanes.keys()) lane.pausedUntil = performance.now() + PAUSE_MS;
    }

    // After a gateway's problem no call has run. Polls and reports are safe to repeat in any case.
    const isRejected = error.outcome === 'none' && error.response !== undefined;
    const goesAlone = isRejected || (isUnsupported && this.#senders === 'workers');
    const message = error.message.slice(`${error.code}: `.length);
    for (const member of this.#waiting) {
      member.settle(goesAlone ? undefined : new PawlError(message, error));
    }
  }
}
