/** The entry point of the session thread, which serves all workers of a process. */
import { type MessagePort, parentPort } from 'node:worker_threads';

import { type FromService, serve, type ServiceOptions } from './service.js';

parentPort?.on('message', ({ options, port }: { options: ServiceOptions; port: MessagePort }) => {
  // An unhandled rejection would end the thread, and with it the other workers.
  serve(options, port).catch((error: unknown) => {
    port.postMessage({ kind: 'crashed', error: error as Error } satisfies FromService);
  });
});
