/** The entry point of the session thread, which serves all workers of a process. */
import { type MessagePort, workerData } from 'node:worker_threads';

import { Services } from './service.js';

new Services(workerData as MessagePort);
