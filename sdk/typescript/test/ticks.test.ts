// The requests of a process with the workers `a`, `b` and `c`, with scripted gateways and a stopped
// clock. The test takes the place of the handlers' thread.
import { setImmediate } from 'node:timers/promises';
import { MessageChannel } from 'node:worker_threads';

import { expect, onTestFinished, test, vi } from 'vitest';

import { nodePlatform } from '../dist/node/transport.js';
import { type HttpRequest, noResponse, type Transport, watch } from '../dist/platform.js';
import { type FromService, type ServiceOptions, Services } from '../dist/worker/service.js';

const NAMES = ['a', 'b', 'c'];
const URLS = ['http://first.invalid', 'http://second.invalid'];
const FORBIDDEN = { code: 'FORBIDDEN', outcome: 'none', retryable: false };

interface Call {
  /** The namespace and the route, such as `a poll`. */
  name: string;
  body: { held?: string[]; slots?: number; started?: string[]; reports?: { fence: string }[] };
  answer: (body: unknown, status?: number) => void;
}

interface Request {
  url: string | undefined;
  calls: Call[];
  signal: AbortSignal | undefined;
  breakOff: () => void;
}

/** Lets messages and immediates pass. Each hop takes one iteration of the event loop. */
async function settle(): Promise<void> {
  for (let i = 0; i < 8; i++) await setImmediate();
}

function callOf(path: string, body: Call['body'], answer: Call['answer']): Call {
  const parts = path.split('/');
  return { name: `${parts.at(-4)} ${parts.at(-1)}`, body, answer };
}

function scriptGateways(requests: Request[]): void {
  const transports = URLS.map((url) => nodePlatform({}).transport(url));
  const prototype = Object.getPrototypeOf(transports[0]) as Transport;

  function send(this: Transport, request: HttpRequest): ReturnType<Transport['send']> {
    const url = URLS[transports.findIndex(({ identity }) => identity === this.identity)];
    const { path, onLine, signal } = request;
    const body = JSON.parse(request.body as string);
    return new Promise((resolve, reject) => {
      const alone: Call['answer'] = (answer, status = 200) => {
        const text = JSON.stringify(answer);
        const bytes = Buffer.from(text);
        resolve({ status, text, bytes, header: () => '1', mayBeResent: false });
      };
      const calls = body.calls?.map((call: { path: string; body: object }, index: number) =>
        callOf(call.path, call.body, (answer, status = 200) =>
          onLine?.(Buffer.from(JSON.stringify({ index, status, body: answer }))),
        ),
      ) ?? [callOf(path, body, alone)];

      watch(request, (reason, cause) => reject(noResponse('url', reason, cause, true)));
      const breakOff = () => reject(noResponse('url', 'NETWORK', new Error('reset'), true));
      requests.push({ url, calls, signal, breakOff });
      onLine?.(Buffer.from(''));
    });
  }

  const spy = vi.spyOn(prototype, 'send').mockImplementation(send);
  onTestFinished(() => spy.mockRestore());
}

async function start() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const requests: Request[] = [];
  scriptGateways(requests);

  const { port1, port2 } = new MessageChannel();
  const received: [number, FromService][] = [];
  port1.on('message', (batch) => received.push(...batch));
  new Services(port2);
  const post = (name: string, ...messages: object[]): Promise<void> => {
    port1.postMessage(messages.map((message) => [NAMES.indexOf(name), message]));
    return settle();
  };
  onTestFinished(async () => {
    for (const name of NAMES) await post(name, { kind: 'close' });
    port1.close();
    vi.useRealTimers();
  });

  for (const namespace of NAMES) {
    const options = { urls: URLS, namespace, token: 'token', types: ['t'], slots: 99 };
    await post(namespace, { kind: 'open', options: options as ServiceOptions });
  }

  const last = (name: string): Call =>
    requests.flatMap(({ calls }) => calls).findLast((call) => call.name === name) as Call;
  let seen = requests.length;
  return {
    requests,
    post,
    last,
    kinds: (name: string) =>
      received.filter(([id]) => NAMES[id] === name).map(([, { kind }]) => kind),
    /** Returns the calls of each request since the last time. */
    sent: () =>
      requests
        .slice(seen, (seen = requests.length))
        .map(({ calls }) => calls.map(({ name }) => name).join(', ')),
    assign(name: string, ...fences: string[]): Promise<void> {
      const steps = fences.map((fence) => ({ fence, run: 'run', step: 1, type: 't' }));
      last(`${name} poll`).answer({ steps, revoked: [], leaseMs: 10_000 });
      return settle();
    },
    /** Starts the steps of a worker, of which these finish immediately. */
    run(name: string, ...fences: string[]): Promise<void> {
      const ending = { outcome: 'completed', members: ',"output":1' };
      const reports = fences.map((fence) => ({ kind: 'ended', fence, ending }));
      return post(name, { kind: 'started' }, ...reports);
    },
    acknowledge(name: string): Promise<void> {
      const { body, answer } = last(`${name} reports`);
      answer({ results: body.reports?.map(({ fence }) => ({ fence, code: 'OK' })) });
      return settle();
    },
    async wait(durationMs: number): Promise<void> {
      await vi.advanceTimersByTimeAsync(durationMs);
      await settle();
    },
  };
}

/** Returns a process whose last request has a report and a poll of both `a` and `b`. */
async function reported(fencesOfA = ['a1']) {
  const process = await start();
  await process.assign('a', ...fencesOfA);
  await process.assign('b', 'b1');
  await process.wait(10);
  await process.run('a', ...fencesOfA);
  expect(process.sent()).toEqual([]);

  await process.run('b', 'b1');
  expect(process.sent()).toEqual(['a reports, b reports, a poll, b poll']);
  return process;
}

const MANY = Array.from({ length: 20 }, (_, i) => `a${i}`);

test('with few reports in flight, the next one does not wait', async () => {
  const { assign, run, sent } = await reported();
  await assign('c', 'c1');
  await run('c', 'c1');
  expect(sent()).toEqual(['c reports, c poll']);
});

test.for(['acknowledged', 'silent'])('a busy process waits until it is %s', async (outcome) => {
  const { acknowledge, assign, run, sent, wait } = await reported(MANY);
  await assign('c', 'c1');
  await run('c', 'c1');
  await wait(49);
  expect(sent()).toEqual([]);

  await (outcome === 'silent' ? wait(1) : acknowledge('a'));
  expect(sent()).toEqual(['c reports, c poll']);
});

test('a handler that blocks holds back one tick, and keeps its lease', async () => {
  const { assign, last, run, sent, wait } = await start();
  await assign('a', 'a1');
  await assign('b', 'b1');
  await run('a', 'a1');
  await wait(50);
  expect(sent()).toEqual(['a reports, a poll, b poll']);

  expect(last('b poll').body.held).toEqual(['b1']);

  await assign('c', 'c1');
  await run('c', 'c1');
  expect(sent()).toEqual(['c reports, c poll']);
});

test('a worker that closes before it starts its steps holds back nothing', async () => {
  const { assign, post, run, sent } = await start();
  await assign('a', 'a1');
  await assign('b', 'b1');
  await run('a', 'a1');
  await post('b', { kind: 'close' });
  expect(sent()).toEqual(['a reports, a poll']);
});

test('if a gateway dies half way, the next one gets only the unanswered reports', async () => {
  const { acknowledge, assign, last, requests, run, sent, wait } = await reported(MANY);
  await acknowledge('b');
  requests.at(-1)?.breakOff();
  await wait(0);
  expect(sent().join(', ')).toBe('a reports, a poll, b poll');
  expect(requests.at(-1)?.url).toBe(URLS[1]);
  expect(last('a reports').body.reports?.map(({ fence }) => fence)).toEqual(MANY);
  expect([last('a poll').body.held, last('b poll').body.held]).toEqual([MANY, []]);

  // The failed request no longer makes the process busy.
  await acknowledge('a');
  await assign('b', 'b2');
  await run('b', 'b2');
  expect(sent()).toEqual(['b reports, b poll']);
});

test("a drain abandons the worker's poll, and no other call of the request", async () => {
  const { acknowledge, assign, kinds, last, post, requests, sent } = await reported();
  const shared = requests.at(-1);
  await post('a', { kind: 'drain' }, { kind: 'deliver' });
  expect(sent()).toEqual(['a poll']);
  expect(last('a poll').body).toMatchObject({ slots: 0, held: ['a1'] });
  expect(shared?.signal?.aborted).toBe(false);

  await acknowledge('a');
  await assign('b', 'b2');
  expect(kinds('b')).toEqual(['polled', 'polled']);
});

test('a worker leaves only after the report that waits for a tick', async () => {
  const { acknowledge, assign, last, post, run, sent } = await reported(MANY);
  await assign('c', 'c1');
  await run('c', 'c1');
  await post('c', { kind: 'leave', running: [] });
  expect(sent()).toEqual([]);

  await acknowledge('a');
  expect(sent()).toEqual(['c reports, c poll']);
  await acknowledge('c');
  expect(sent()).toEqual(['c leave']);
  expect(last('c leave').body.started).toEqual([]);
});

test('the other workers continue when the namespace of one is rejected', async () => {
  const { acknowledge, assign, kinds, last, post, run, sent } = await reported(MANY);
  for (const route of ['reports', 'poll']) last(`a ${route}`).answer(FORBIDDEN, 403);
  await acknowledge('b');
  expect(kinds('a')).toContain('rejected');
  await post('a', { kind: 'close' });
  sent();

  await assign('b', 'b2');
  await run('b', 'b2');
  expect(sent()).toEqual(['b reports, b poll']);
  expect(kinds('b')).toEqual(['polled', 'polled']);
});
