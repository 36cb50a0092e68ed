// The messages between the two threads of a process's workers.
import { once } from 'node:events';
import { MessageChannel } from 'node:worker_threads';

import { expect, onTestFinished, test } from 'vitest';

import { Exchange } from '../dist/worker/exchange.js';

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
