/** Starts the session thread with the first worker of a process, and ends it with the last. */
import { type MessagePort, SHARE_ENV, Worker as Thread } from 'node:worker_threads';

import type { ServiceOptions } from './service.js';
import { SESSION_SOURCE } from './session-source.js';

type OnFailure = (error: Error) => void;

interface Shared {
  thread: Thread;
  workers: Map<MessagePort, OnFailure>;
}

/** The thread that takes new workers. */
let current: Shared | undefined;

function start(): Shared {
  const thread = new Thread(SESSION_SOURCE, {
    eval: true,
    env: SHARE_ENV, // a later worker uses the proxy variables of its own start
    execArgv: [],
    resourceLimits: { maxYoungGenerationSizeMb: 6 },
  });
  const shared: Shared = { thread, workers: new Map() };

  thread.on('error', (error: Error) => {
    if (current === shared) current = undefined;
    for (const onFailure of shared.workers.values()) onFailure(error);
  });
  return shared;
}

/** Serves the other end of the port. Call the returned function after closing that end. */
export function serveOnThread(
  options: ServiceOptions,
  port: MessagePort,
  onFailure: OnFailure,
): () => Promise<void> {
  const shared = (current ??= start());
  shared.workers.set(port, onFailure);
  try {
    shared.thread.postMessage({ options, port }, [port]);
  } catch (error) {
    onFailure(error as Error); // an option cannot pass to another thread
  }

  return async () => {
    shared.workers.delete(port);
    if (shared.workers.size > 0) return;
    if (current === shared) current = undefined;
    await shared.thread.terminate();
  };
}
