import http from 'node:http';

import { afterEach, expect, test, vi } from 'vitest';

import { Combiner } from '../dist/combiner.js';
import { Gateways } from '../dist/gateways.js';
import { nodePlatform } from '../dist/node/transport.js';
import {
  type HttpRequest,
  type HttpResponse,
  noResponse,
  type Transport,
} from '../dist/platform.js';

const START = { method: 'POST', path: '/v1/namespaces/n/workflows', headers: {}, body: '{}' };
const LIMITS = { timeoutMs: 9000, waitMs: 0, signal: undefined };
const RESULT = { method: 'GET', path: '/v1/namespaces/n/runs/r/result', body: '', waitMs: 7000 };
const TRANSPORT = { ownsConnections: true, canCombine: true, close: () => undefined };

type Own = Partial<HttpRequest & { waitMs: number; hasPeers: boolean }>;
type Sent = HttpRequest & { respond: (status: number, text: string) => void };

afterEach(() => void vi.useRealTimers());

function busyCombiner(canCombine = true): [Sent[], (own?: Own) => Promise<unknown>] {
  vi.useFakeTimers();
  const requests: Sent[] = [];
  const combiner = new Combiner('url', {
    ...TRANSPORT,
    canCombine,
    send: (request) =>
      new Promise<HttpResponse>((resolve) => {
        const respond: Sent['respond'] = (status, text) => {
          resolve({ status, text, header: () => undefined, mayBeResent: false });
        };
        requests.push({ ...request, respond });
      }),
  });
  const send = (own?: Own): Promise<unknown> =>
    combiner.send({ ...START, ...LIMITS, ...own }).catch((error: unknown) => error);
  for (let i = 0; i < 8; i++) void send();
  expect(requests.splice(0)).toHaveLength(8);
  return [requests, send];
}

test('combined calls keep their signals, timeouts and trace contexts', async () => {
  const [requests, send] = busyCombiner();
  const [early, late] = [new AbortController(), new AbortController()];
  const unsent = send({ signal: early.signal });
  const sent = send({ signal: late.signal });
  const traced = send({ headers: { traceparent: 'own' } });
  const brief = send({ timeoutMs: 5000 });
  void send({ headers: { Authorization: 'another' } });
  early.abort();
  await vi.advanceTimersByTimeAsync(1);
  expect(requests.map(({ path }) => path.split('/').pop())).toEqual(['calls', 'workflows']);
  const { body = '', onLine, signal } = requests[0] as HttpRequest;
  expect(JSON.parse(body)).toMatchObject({ calls: [{}, { traceparent: 'own' }, {}] });
  onLine?.(Buffer.from(''));
  late.abort();
  onLine?.(Buffer.from('{"index":1,"status":201,"body":{"a":1,"body":2}}'));
  expect(await unsent).toMatchObject({ code: 'CANCELLED', outcome: 'none' });
  expect(await sent).toMatchObject({ code: 'CANCELLED', outcome: 'unknown' });
  expect(await traced).toMatchObject({ status: 201, text: '{"a":1,"body":2}' });
  expect(signal?.aborted).toBe(false);
  await vi.advanceTimersByTimeAsync(5000);
  expect(await brief).toMatchObject({ code: 'TIMEOUT', outcome: 'unknown' });
  expect(signal?.aborted).toBe(true);
});

test('a response that does not start pauses the combining', async () => {
  const [requests, send] = busyCombiner();
  const held = Promise.all([send(), send()]);
  await vi.advanceTimersByTimeAsync(2001);
  expect(await held).toMatchObject([{ code: 'TIMEOUT' }, { retryable: true }]);
  void Promise.all([send(), send()]);
  expect(requests).toHaveLength(3);
});

test.for<[string, string, string, number]>([
  ['POST', 'workflows', 'x'.repeat(32768), 1],
  ['POST', 'workflows', 'x'.repeat(32769), 2],
  ['POST', 'workflows', '€'.repeat(10923), 2],
  ['POST', 'runs/r/signals', '{}', 1],
  ['POST', 'workflows/w/signal-with-start', '{}', 1],
  ['GET', 'workflows/w/result', '', 1],
  ['GET', 'workflows', '', 2],
  ['GET', 'workflows/result', '', 2],
  ['POST', 'workflows/signals/cancel', '{}', 2],
  ['POST', 'events', '{}', 2],
])('only small starts, signals and waits are combined: %#', async ([method, path, body, count]) => {
  const [requests, send] = busyCombiner();
  for (let i = 0; i < 2; i++) void send({ method, path: `/v1/namespaces/n/${path}`, body });
  await vi.advanceTimersByTimeAsync(1);
  expect(requests).toHaveLength(count);
});

test("the caller's agent and a tracer get every call alone", () => {
  const url = 'http://127.0.0.1:1';
  const standard = nodePlatform({}).transport(url);
  expect(standard.canCombine).toBe(true);
  expect(nodePlatform({ agent: new http.Agent() }).transport(url).canCombine).toBe(false);
  const wrapped = Object.assign(vi.spyOn(http, 'request'), { __wrapped: true });
  expect(standard.canCombine).toBe(false);
  wrapped.mockRestore();
  const [requests, send] = busyCombiner(false);
  void Promise.all([send(), send()]);
  expect(requests).toHaveLength(2);
});

test('a raw request is sent alone, because only headers identify its answer', () => {
  const send = vi.fn(() => new Promise<HttpResponse>(() => undefined));
  const transport = (): Transport => ({ ...TRANSPORT, send });
  const gateways = new Gateways(['url'], { ...nodePlatform({}), transport });
  for (let i = 0; i < 10; i++) void gateways.send({ ...START, ...LIMITS, isAnswer: undefined });
  expect(send).toHaveBeenCalledTimes(10);
});

const callsOf = ({ body = '' }: HttpRequest): unknown[] | undefined =>
  (JSON.parse(body) as { calls?: unknown[] }).calls;

test('a group has one token, and each call its namespace, key and wait', async () => {
  const [requests, send] = busyCombiner();
  const headers = { Authorization: 'a' };
  void send({ headers: { ...headers, 'Idempotency-KEY': 'k', Prefer: 'wait=7' }, waitMs: 7000 });
  void send({ headers, waitMs: 1000, timeoutMs: 20_000, path: `${START.path}?a=b` });
  void send({ headers: { Authorization: 'b' }, waitMs: 1000 });
  void send({ headers, waitMs: 1000, path: '/v1/namespaces/other/workflows' });
  await vi.advanceTimersByTimeAsync(1);
  expect(requests.map(callsOf)).toMatchObject([
    [
      { idempotencyKey: 'k', waitMs: 7000 },
      { path: 'n/workflows?a=b' },
      { path: 'other/workflows' },
    ],
    undefined,
  ]);
  expect(requests[0]).toMatchObject({ timeoutMs: 20_000, headers: { authorization: 'a' } });
});

test('clients share requests only if they connect in the same way', () => {
  const identity = (port: number, key?: unknown) =>
    nodePlatform({ tls: { key: key as string } }).transport(`https://127.0.0.1:${port}`).identity;
  expect(identity(1, 'a')).toBe(identity(1, 'a'));
  const others = [identity(1), identity(2), identity(1, 'a'), identity(1, {}), identity(1, {})];
  expect(new Set(others).size).toBe(others.length);
});

test('with a JWT, the URL of each request names the namespace of its calls', async () => {
  const [requests, send] = busyCombiner();
  const headers = { Authorization: 'Bearer a.b.c' };
  for (const name of 'aabb') {
    void send({ headers, path: `/v1/namespaces/${name}/workflows` });
    void send({ headers, path: `/v1/namespaces/${name}/workers/w/poll`, hasPeers: true });
  }
  await vi.advanceTimersByTimeAsync(1);
  expect(requests.map(({ path }) => path.split('/')[3]).join('')).toBe('aabbab');
});

test('calls go alone for a while after their group was rejected', async () => {
  const [requests, send] = busyCombiner();
  const burst = async (): Promise<string[]> => {
    requests.length = 0;
    for (const name of 'aabb') void send({ path: `/v1/namespaces/${name}/workflows` });
    await vi.advanceTimersByTimeAsync(1);
    return requests.map(({ path }) => path.slice('/v1/namespaces/'.length));
  };
  expect(await burst()).toEqual(['-/calls']);
  requests.pop()?.respond(400, '{"code":"INVALID","outcome":"none","retryable":false}');
  await vi.advanceTimersByTimeAsync(0);
  expect(requests).toHaveLength(4);
  expect(await burst()).toEqual([...'aabb'].map((name) => `${name}/workflows`));
});

test("one client's waits do not crowd the lane of another", async () => {
  vi.useFakeTimers();
  const requests: HttpRequest[] = [];
  const send = (request: HttpRequest) => new Promise<never>(() => requests.push(request));
  const [slow, quick] = [1, 2].map(
    () => new Combiner('url', { ...TRANSPORT, identity: 'x', send }),
  );
  const wait = { ...START, ...LIMITS, ...RESULT };
  for (let i = 0; i < 300; i++) {
    void Promise.all([
      quick.send({ ...wait, path: '/v1/namespaces/quick/runs/r/result' }),
      slow.send(wait),
    ]);
    await vi.advanceTimersByTimeAsync(1);
    const sent = requests.splice(0).find(({ path, body }) => `${path}${body}`.includes('quick'));
    expect(sent).toBeDefined();
    // Once the slow lane is crowded, it has groups of its own.
    if (i >= 4 && !sent?.onLine) return expect(i).toBeGreaterThan(100);
    for (const line of ['', '{"index":0,"status":200,"body":{}}'])
      sent?.onLine?.(Buffer.from(line));
  }
  expect.unreachable();
});

test.for<[number, number]>([
  [1, 128],
  [32768, 16],
])('a group of calls with %i bytes has at most %i', async ([size, count]) => {
  const [requests, send] = busyCombiner();
  for (let i = 0; i < count + 2; i++) void send({ body: '1'.repeat(size) });
  await vi.advanceTimersByTimeAsync(1);
  expect(requests.map((request) => callsOf(request)?.length)).toEqual([count, 2]);
});

test.for(['none', 'unknown'])(
  'a problem with the outcome %s pauses for a minute',
  async (outcome) => {
    const [requests, send] = busyCombiner();
    const first = send();
    void send();
    await vi.advanceTimersByTimeAsync(1000);
    requests.pop()?.respond(404, JSON.stringify({ code: 'NOT_FOUND', outcome, retryable: false }));
    await vi.advanceTimersByTimeAsync(0);
    const repeated = requests.splice(0).map(({ timeoutMs }) => timeoutMs);
    expect(repeated).toEqual(outcome === 'none' ? [8000, 8000] : []);
    if (outcome === 'unknown') expect(await first).toMatchObject({ outcome });
    for (const ms of [59_999, 1]) {
      await vi.advanceTimersByTimeAsync(ms);
      void send();
      expect(requests).toHaveLength(1);
    }
  },
);

test('a call without a line has an unknown outcome, and combining continues', async () => {
  const [requests, send] = busyCombiner();
  const [lost, throttled, alsoLost] = [send(), send(), send()];
  await vi.advanceTimersByTimeAsync(2000);
  const request = requests.pop();
  request?.onLine?.(Buffer.from(''));
  await vi.advanceTimersByTimeAsync(2000);
  request?.onLine?.(Buffer.from('{"index":1,"status":429,"retryAfterMs":7000,"body":{}}'));
  request?.respond(200, '');
  expect(((await throttled) as HttpResponse).header('retry-after')).toBe('7');
  expect(await lost).toMatchObject({ code: 'NETWORK', outcome: 'unknown', retryable: true });
  expect(await lost).not.toBe(await alsoLost);
  void send();
  expect(requests).toHaveLength(0);
});

test('a call that has finished is no longer in flight', async () => {
  const send = vi.fn(() => Promise.reject(new Error('lost')));
  const combiner = new Combiner('url', { ...TRANSPORT, send });
  for (let count = 1; count <= 9; count++) {
    const call = combiner.send({ ...START, ...LIMITS });
    expect(send).toHaveBeenCalledTimes(count);
    await expect(call).rejects.toThrow('lost');
  }
});

test('single starts queue for 64 connections, with their signals and timeouts', async () => {
  const [requests, send] = busyCombiner(false);
  for (let i = 8; i < 64; i++) void send();
  const controller = new AbortController();
  const queued = [send({ signal: controller.signal }), send({ timeoutMs: 2000 })];
  void Promise.all([send(), send()]);
  controller.abort();
  await vi.advanceTimersByTimeAsync(1000);
  requests.splice(0, 56)[0]?.respond(201, '{}');
  await vi.advanceTimersByTimeAsync(0);
  expect(requests).toMatchObject([{ timeoutMs: 8000 }]);
  expect(await Promise.all(queued)).toMatchObject([
    { code: 'CANCELLED', outcome: 'none' },
    { code: 'NETWORK', outcome: 'none', retryable: true },
  ]);
});

test('waits that arrive one by one share requests, and delay no start', async () => {
  const [requests, send] = busyCombiner();
  let count = 0;
  for (let i = 0; i < 2000; i++) {
    void send(RESULT);
    await vi.advanceTimersByTimeAsync(2);
    count += requests.length;
    for (const request of requests.splice(0)) request.onLine?.(Buffer.from(''));
  }
  expect(count).toBeLessThan(200);
  void send({ waitMs: 7000, headers: { Prefer: 'wait=7' } });
  await vi.advanceTimersByTimeAsync(1);
  expect(requests.find(({ path }) => path === START.path)?.headers).toEqual({});
});

test('starts wait for others only while they are slow, and hold back no result', async () => {
  const [requests, send] = busyCombiner();
  const execute = () => send({ waitMs: 7000 });
  /** Returns the delay of two calls, which are then answered after that time. */
  const delayMs = async (durationMs: number, second = execute): Promise<number> => {
    const begin = performance.now();
    const both = Promise.all([execute(), second()]);
    while (requests.length === 0) await vi.advanceTimersByTimeAsync(1);
    const [sentAt, request] = [performance.now(), requests.pop()];
    request?.onLine?.(Buffer.from(''));
    await vi.advanceTimersByTimeAsync(durationMs);
    for (const index of [0, 1]) {
      request?.onLine?.(Buffer.from(`{"index":${index},"status":200,"body":{}}`));
    }
    await both;
    return sentAt - begin;
  };

  expect(await delayMs(1000)).toBe(1);
  for (let i = 0; i < 20; i++) await delayMs(1000);
  expect(await delayMs(1000)).toBe(24);

  void execute(); // No other call joins this one.
  await vi.advanceTimersByTimeAsync(25);
  expect(requests.splice(0)).toMatchObject([{ path: START.path }]);
  expect(await delayMs(1000)).toBe(12);

  expect(await delayMs(3, () => send(RESULT))).toBe(1);
  expect(await delayMs(3)).toBe(1);
});

test('a failure to connect does not pause the combining', async () => {
  const send = vi.fn(() => Promise.reject(noResponse('url', 'NETWORK', 'refused', false)));
  const combiner = new Combiner('url', { ...TRANSPORT, send });
  const start = (): Promise<unknown> => combiner.send({ ...START, ...LIMITS });
  for (let i = 0; i < 2; i++) await Promise.allSettled(Array.from({ length: 20 }, start));
  expect(send).toHaveBeenCalledTimes(18);
});
