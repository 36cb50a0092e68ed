import http from 'node:http';

import { afterEach, expect, test, vi } from 'vitest';

import { Combiner } from '../dist/combiner.js';
import { Gateways } from '../dist/gateways.js';
import { nodePlatform } from '../dist/node/transport.js';
import type { HttpRequest, HttpResponse, Transport } from '../dist/platform.js';

const START = { method: 'POST', path: '/v1/namespaces/n/workflows', headers: {}, body: '{}' };
const LIMITS = { timeoutMs: 9000, waitMs: 0, signal: undefined };

afterEach(() => void vi.useRealTimers());

function busyCombiner(
  canCombine = true,
): [HttpRequest[], (own?: Partial<HttpRequest>) => Promise<unknown>] {
  vi.useFakeTimers();
  const requests: HttpRequest[] = [];
  const combiner = new Combiner('url', {
    canCombine,
    close: () => undefined,
    send: (request) => new Promise<HttpResponse>(() => requests.push(request)),
  });
  const send = (own?: Partial<HttpRequest>): Promise<unknown> =>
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
  onLine?.('');
  late.abort();
  onLine?.('{"index":1,"status":201,"body":{"a":1,"body":2}}');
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
  const transport = (): Transport => ({ canCombine: true, close: () => undefined, send });
  const gateways = new Gateways(['url'], { ...nodePlatform({}), transport });
  for (let i = 0; i < 10; i++) void gateways.send({ ...START, ...LIMITS, isAnswer: undefined });
  expect(send).toHaveBeenCalledTimes(10);
});
