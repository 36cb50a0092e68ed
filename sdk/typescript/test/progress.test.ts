import { expect, test } from 'vitest';

import { Client } from '../dist/fetch.js';
import { plain, step, type StreamingStep, workflow } from '../dist/index.js';
import { makeStep, Sandbox } from '../dist/testing.js';

test('a test step records what its handler reports', async () => {
  const step = makeStep({}, { checkpoint: 3 });
  step.progress({ row: step.checkpoint });
  step.log('a\0');
  await step.save(4);
  expect(() => step.progress('x'.repeat(1023))).toThrow('the limit is 1024');
  await expect(step.save('x'.repeat(16383))).rejects.toThrow('the limit is 16384');
  expect(step.reported).toEqual({ progress: { row: 3 }, log: 'a\uFFFD\n', checkpoint: 4 });
});

test('a test step records its chunks', () => {
  const step = makeStep({});
  for (const chunk of ['\\ud83c\uDF89', { row: 1 }, null, ['x'.repeat(65535)]]) step.stream(chunk);
  expect(() => step.stream(NaN)).toThrow('cannot be serialised');
  expect(step.reported.chunks).toEqual([
    '\\ud83c\uFFFD',
    { row: 1 },
    null,
    { 'pawl.omitted': true },
  ]);
});

test('a sandbox shows the chunks of an inline step', async () => {
  const talk = workflow('talk', '1.0.0', async (ctx) => {
    await ctx.step('count', (step) => step.stream([1]));
  });
  const box = new Sandbox({ workflows: [talk] });
  try {
    await (await box.start(talk)).result();
    expect(box.chunks).toEqual([['count', [1]]]);
  } finally {
    await box.close();
  }
});

test('a client with fetch follows a workflow until it is aborted, and closes the body', async () => {
  let isClosed = false;
  const body = new ReadableStream<Uint8Array>({
    start: (sink) => sink.enqueue(Buffer.from('event: chunk\nid: 1\ndata: {"data":"a"}\n\n')),
    cancel: () => void (isClosed = true),
  });
  const response = new Response(body, { headers: { 'Content-Type': 'text/event-stream' } });
  const fetch = () => Promise.resolve(response);
  const client = new Client({ url: 'http://pawl.test', token: 'token', fetch });
  const stop = new AbortController();

  const events = client.workflow('w').follow({ signal: stop.signal });
  expect((await events.next()).value).toEqual({ data: 'a' });
  const waiting = events.next();
  stop.abort();
  await expect(waiting).rejects.toMatchObject({ code: 'CANCELLED' });
  expect(isClosed).toBe(true);
});

test('a declared and a plain handler can stream', async () => {
  const made = makeStep('Hello');
  await step('greet', ({ input, stream }: StreamingStep<string>) => stream(input)).handler?.(made);
  await plain((input: string, { stream }) => stream(input.length))(made);
  expect(made.reported.chunks).toEqual(['Hello', 5]);
});
