import { afterEach, expect, test, vi } from 'vitest';

import { Combiner } from '../dist/combiner.js';
import type { HttpRequest, HttpResponse } from '../dist/platform.js';

afterEach(() => void vi.useRealTimers());

function busyCombiner(): [HttpRequest[], (own?: Partial<HttpRequest>) => Promise<unknown>] {
  vi.useFakeTimers();
  const requests: HttpRequest[] = [];
  const combiner = new Combiner('url', {
    canCombine: true,
    close: () => undefined,
    send: (request) => new Promise<HttpResponse>(() => requests.push(request)),
  });
  const start = { method: 'POST', path: '/v1/namespaces/n/workflows', headers: {}, body: '{}' };
  const send = (own?: Partial<HttpRequest>): Promise<unknown> =>
    combiner
      .send({ ...start, timeoutMs: 9000, waitMs: 0, signal: undefined, ...own })
      .catch((error: unknown) => error);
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
