// A wait that times out explains its run, and still ends on time.
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

import { Client } from '../dist/fetch.js';

const WHY = { workflowId: 'w', run: 'r', status: 'running', waits: [{ message: 'no worker' }] };

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

/** Returns a client whose gateway answers only the first `answerCount` calls of why. */
function connect(answerCount: number) {
  const seen = { whyCount: 0, waits: [] as (string | null)[] };
  const fetch = async (url: unknown, init?: RequestInit): Promise<Response> => {
    if (!String(url).endsWith('/why')) seen.waits.push(new Headers(init?.headers).get('Prefer'));
    else if (++seen.whyCount <= answerCount) return new Response(JSON.stringify(WHY));

    return new Promise((_, reject) => init?.signal?.addEventListener('abort', reject));
  };
  return { seen, client: new Client({ url: 'http://gateway.invalid', token: 't', fetch }) };
}

/** Returns the error of a wait. No time passes after its timeout. */
async function expire(timeoutMs: number, wait: (signal: AbortSignal) => Promise<unknown>) {
  const timeout = new AbortController();
  const ended = wait(timeout.signal).catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(timeoutMs);
  timeout.abort(new DOMException('late', 'TimeoutError'));
  return ended;
}

test.each<(client: Client, signal: AbortSignal) => Promise<unknown>>([
  (client, signal) => client.workflow('w').result({ signal }),
  (client, signal) => client.workflow('w').signalAndWait('ask', null, { signal }),
  (client, signal) => client.execute('flow', { id: 'w', signal }),
])('a timeout has the last explanation, although the gateway hangs (%#)', async (wait) => {
  const { client, seen } = connect(1);
  const error = await expire(5000, (signal) => wait(client, signal));

  const message = expect.stringContaining('after 1.5 s, workflow "w" was running: no worker');
  expect(error).toMatchObject({ code: 'CANCELLED', message, stack: message });
  await vi.advanceTimersByTimeAsync(60_000);
  expect(seen).toEqual({ whyCount: 2, waits: ['wait=20'] });
});

test('a short wait asks nothing, and many long ones ask little', async () => {
  const { client, seen } = connect(Infinity);
  const wait = (signal: AbortSignal) => client.workflow('w').result({ signal });
  await expire(1000, wait);
  expect(seen.whyCount).toBe(0);

  await expire(2000, (signal) => Promise.all(Array.from({ length: 6 }, () => wait(signal))));
  expect(seen.whyCount).toBe(4);
});
