/**
 * The port between the handlers' thread and the session thread, which all workers of a process share.
 *
 * A message wakes the other thread, and what arrives in one message leaves in one request to each
 * gateway. The messages of all workers therefore travel together if they can, and in order.
 */
import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads';

export type Batch<Message> = [worker: number, message: Message][];

export class Exchange<Sent, Received> {
  readonly #port: MessagePort;
  readonly #schedule: (flush: () => void) => void;
  readonly #receive: (batch: Batch<Received>) => void;
  readonly #unsent: Batch<Sent> = [];
  readonly #moved: ArrayBuffer[] = [];

  /** `schedule` decides how long the first message of a batch waits for others. */
  constructor(
    port: MessagePort,
    schedule: (flush: () => void) => void,
    receive: (batch: Batch<Received>) => void,
  ) {
    this.#port = port;
    this.#schedule = schedule;
    this.#receive = receive;
    port.on('message', receive);
  }

  /** Adds a message to the next batch. The sender gives up the buffers of any bytes in `moved`. */
  queue(worker: number, message: Sent, moved: readonly unknown[] = []): void {
    for (const part of moved) {
      if (part instanceof Uint8Array) this.#moved.push(part.buffer as ArrayBuffer);
    }
    if (this.#unsent.push([worker, message]) === 1) this.#schedule(() => this.#flush());
  }

  /** Sends a message now, after those that are queued. Throws if it cannot be cloned. */
  send(worker: number, message: Sent): void {
    this.#flush();
    this.#port.postMessage([[worker, message]] satisfies Batch<Sent>);
  }

  /** Receives a batch that has arrived while the thread was busy. Returns whether there was one. */
  receiveNext(): boolean {
    const arrived = receiveMessageOnPort(this.#port);
    if (arrived) this.#receive(arrived.message as Batch<Received>);
    return arrived !== undefined;
  }

  #flush(): void {
    if (this.#unsent.length === 0) return;
    this.#port.postMessage(this.#unsent.splice(0), this.#moved.splice(0));
  }
}
