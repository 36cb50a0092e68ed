// The messages between the two threads of a process's workers.
import { once } from 'node:events';
import { MessageChannel, receiveMessageOnPort } from 'node:worker_threads';

import { expect, onTestFinished, test } from 'vitest';

import { Exchange } from '../dist/worker/exchange.js';
import type { ServiceOptions } from '../dist/worker/service.js';
import { Workers } from '../dist/worker/shared-thread.js';

function connected() {
  const { port1, port2 } = new MessageChannel();
  onTestFinished(() => port1.close());
  const batches: unknown[] = [];
  const sender = new Exchange<unknown, never>(port1, setImmediate, () => expect.unreachable());
  const receiver = new Exchange(port2, setImmediate, (batch) => batches.push(batch));
  return { sender, receiver, batches, arrival: () => once(port2, 'message') };
}

test('the messages of several workers travel together, and their bytes move', async () => {
  const { sender, batches, arrival } = connected();
  const bytes = Uint8Array.of(7);
  sender.queue(1, 'text', ['text']);
  sender.queue(2, bytes, [bytes]);
  await arrival();

  expect(batches).toEqual([
    [
      [1, 'text'],
      [2, Uint8Array.of(7)],
    ],
  ]);
  expect(bytes.buffer.detached).toBe(true);
});

test('an urgent message needs no event loop, and overtakes nothing', () => {
  const { sender, receiver, batches } = connected();
  sender.queue(1, 'report');
  sender.send(1, 'leave');
  while (receiver.receiveNext());
  expect(batches).toEqual([[[1, 'report']], [[1, 'leave']]]);
});

test("a message that cannot be cloned loses no other worker's", () => {
  const { sender, receiver, batches } = connected();
  sender.queue(1, 'report');
  expect(() => sender.send(2, () => undefined)).toThrow();
  while (receiver.receiveNext());
  expect(batches).toEqual([[[1, 'report']]]);
});

test("a finished step is reported before another worker's handler can block the loop", async () => {
  const { port1, port2 } = new MessageChannel();
  onTestFinished(() => port1.close());
  const workers = new Workers(port1, () => undefined);
  const add = (advance: () => void) =>
    workers.add({} as ServiceOptions, { receive: () => undefined, advance }, () => undefined);

  const ending = { outcome: 'completed', members: '' } as const;
  const quick = add(() => queueMicrotask(() => quick.end('fence', ending)));
  const sentBeforeBlocking = new Promise((resolve) => {
    add(() => resolve(receiveMessageOnPort(port2)?.message));
  });
  port2.postMessage([1, 2].map((worker) => [worker, { kind: 'polled', response: [] }]));

  expect(await sentBeforeBlocking).toEqual([
    [1, { kind: 'started' }],
    [1, { kind: 'ended', fence: 'fence', ending }],
  ]);
});
