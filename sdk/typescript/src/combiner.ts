/** Decides which concurrent attempts of a process share a request, across its namespaces. */
import { type Call, Group, NAMESPACES } from './group.js';
import { Lane } from './lane.js';
import { type HeaderMap, type HttpResponse, noResponse, type Transport } from './platform.js';
import { maySpanClusters } from './token.js';

/** In flight, before further ones are combined. */
const SINGLE_CALLS_MAX = 8;
const BODY_BYTES_MAX = 32 << 10;
/** The call of a worker has many reports. */
const WORK_LENGTH_MAX = 64 << 10;
const GROUP_DELAY_MS = 1;
const CONNECTIONS_MAX = { writes: 64, polls: 16, waits: 256, steps: Infinity };

/** A name that is not valid must get the error of its own request. */
const NAMESPACE = /^\/v1\/namespaces\/([A-Za-z0-9][A-Za-z0-9-]{0,62})\//;
const START = /^workflows(\?|$)/;
const WRITE = /^(workflows|(workflows|runs)\/[^/]+\/(signals|signal-with-start))(\?|$)/;
const READ = /^(workflows|runs)\/[^/]+\/result(\?|$)/;
const WORK = /^workers\/[^/]+\/(poll|reports)$/;
const PER_CALL = [
  'idempotency-key',
  'traceparent',
  'pawl-started-run',
  'prefer',
  'content-type',
  'accept',
];

/** The calls of all clients or workers that reach one gateway in the same way. */
interface Traffic {
  inFlight: number;
  open: Map<string, Group>;
}

/** By the identity of the transport. An entry exists only while it has calls in flight. */
const traffics = new Map<string | Transport, Traffic>();

/** A UTF-16 code unit takes one to three bytes. */
function isSmall({ body = '', hasPeers }: Call): boolean {
  if (hasPeers) return body.length <= WORK_LENGTH_MAX;
  if (typeof body !== 'string') return body.length <= BODY_BYTES_MAX;
  if (3 * body.length <= BODY_BYTES_MAX) return true;
  return body.length <= BODY_BYTES_MAX && new TextEncoder().encode(body).length <= BODY_BYTES_MAX;
}

/** A poll asks for a result or a reply without waiting for it. */
function kindOf({ method, path, waitMs, hasPeers }: Call): keyof typeof CONNECTIONS_MAX {
  if (hasPeers) return 'steps';
  if (waitMs > 0) return 'waits';
  return method === 'GET' || path.includes('?reply=true') ? 'polls' : 'writes';
}

/** Returns how long a call may wait for others. That of a worker has already waited for its tick. */
function delayMsOf({ method, hasPeers }: Call, lane: Lane): number {
  if (hasPeers) return 0;
  return Math.max(GROUP_DELAY_MS + lane.extraDelayMs, method === 'POST' ? lane.patienceMs : 0);
}

/** Returns an attempt that is answered immediately. Its caller then asks again. */
function withoutWait(call: Call): Call {
  const headers = { ...call.headers };
  delete headers.Prefer;
  return { ...call, headers, waitMs: 0 };
}

/** Returns the headers that a group must share, and those of the call alone. */
function split(headers: HeaderMap): [HeaderMap, HeaderMap] {
  const [shared, own]: [HeaderMap, HeaderMap] = [{}, {}];
  for (const [name, value] of Object.entries(headers)) {
    const lower = name.toLowerCase();
    (PER_CALL.includes(lower) ? own : shared)[lower] = value;
  }
  return [shared, own];
}

/** The attempts of one client or worker on one gateway. */
export class Combiner {
  readonly #url: string;
  readonly #transport: Transport;
  readonly #lanes = {
    writes: new Lane(CONNECTIONS_MAX.writes),
    polls: new Lane(CONNECTIONS_MAX.polls),
    waits: new Lane(CONNECTIONS_MAX.waits),
    steps: new Lane(CONNECTIONS_MAX.steps),
  };

  constructor(url: string, transport: Transport) {
    this.#url = url;
    this.#transport = transport;
  }

  async send(call: Call): Promise<HttpResponse> {
    const transport = this.#transport;
    const namespace = NAMESPACE.exec(call.path)?.[1];
    if (!namespace || !transport.ownsConnections) return transport.send(call);
    const path = call.path.slice(NAMESPACES.length + namespace.length + 1);
    const combinable = call.hasPeers ? WORK : call.method === 'GET' ? READ : WRITE;
    if (!combinable.test(path)) return transport.send(call);

    const lane = this.#lanes[kindOf(call)];
    if (!transport.canCombine || !isSmall(call)) return this.#alone(lane, call);

    const identity = transport.identity ?? transport;
    const traffic = traffics.get(identity) ?? { inFlight: 0, open: new Map<string, Group>() };
    if (traffic.inFlight++ === 0) traffics.set(identity, traffic);
    const now = performance.now();
    try {
      const isBusy = call.hasPeers || traffic.inFlight > SINGLE_CALLS_MAX;
      if (!isBusy || now < lane.pausedUntil) return await this.#alone(lane, call);
      if (lane.extraDelayMs > 0 && call.waitMs > 0 && START.test(path)) {
        return await this.send(withoutWait(call));
      }

      const [shared, own] = split(call.headers);
      const isConfined = maySpanClusters(shared.authorization ?? '');
      if (isConfined && call.hasPeers) return await this.#alone(lane, call);

      const group = this.#groupFor(traffic, call, shared, isConfined ? namespace : '');
      group.sendWithin(delayMsOf(call, lane));
      const response = await group.join({ call, lane, namespace, own });
      if (!response) lane.noteLoneCall();
      else if (call.method === 'POST') lane.noteDuration(performance.now() - now);
      return response ?? (await this.#alone(lane, this.#resume(call, now)));
    } finally {
      if (--traffic.inFlight === 0) traffics.delete(identity);
    }
  }

  /** Returns an unsent call with the rest of its timeout. Throws if it was aborted meanwhile. */
  #resume(call: Call, since: number): Call {
    if (call.signal?.aborted) throw noResponse(this.#url, 'CANCELLED', call.signal.reason, false);
    return { ...call, timeoutMs: Math.max(call.timeoutMs - (performance.now() - since), 1) };
  }

  /** Makes the attempt in a request of its own. A wait never queues behind other waits. */
  async #alone(lane: Lane, call: Call): Promise<HttpResponse> {
    if (call.waitMs > 0 && lane.requests >= CONNECTIONS_MAX.waits) {
      return this.send(withoutWait(call));
    }
    let hasSlot = lane.tryAcquire();
    lane.requests++;
    try {
      if (hasSlot) return await this.#transport.send(call);
      const now = performance.now();
      await lane.enqueue(this.#url, call);
      hasSlot = true;
      return await this.#transport.send(this.#resume(call, now));
    } finally {
      lane.requests--;
      if (hasSlot) lane.release();
    }
  }

  /** `namespace` is empty if the group may have the calls of any. */
  #groupFor({ open }: Traffic, call: Call, headers: HeaderMap, namespace: string): Group {
    const kind = kindOf(call);
    const { extraDelayMs } = this.#lanes[kind];
    const key = JSON.stringify([kind, extraDelayMs > 0, namespace, headers]);
    const existing = open.get(key);
    if (existing?.hasSpace) return existing;

    const group = new Group(this.#url, this.#transport, headers, call, () => {
      if (open.get(key) === group) open.delete(key);
    });
    open.set(key, group);
    return group;
  }
}
