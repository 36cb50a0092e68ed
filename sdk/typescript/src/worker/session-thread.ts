/** The entry point of a worker's session thread. */
import { type MessagePort, workerData } from 'node:worker_threads';

import { serve, type ServiceOptions } from './service.js';

const { options, port } = workerData as { options: ServiceOptions; port: MessagePort };
void serve(options, port); // an unhandled rejection reaches the runner as the thread's error
