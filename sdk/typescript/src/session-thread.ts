/** The entry point of a worker's session thread. */
import { type MessagePort, workerData } from 'node:worker_threads';

import { Session, type SessionOptions, type ToSession } from './session.js';

const { options, port } = workerData as { options: SessionOptions; port: MessagePort };
const session = new Session(options, (message) => {
  port.postMessage(message);
});
port.on('message', (message: ToSession) => {
  session.receive(message);
});
await session.run();
