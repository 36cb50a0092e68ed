export * from './common.js';
export { StepError, type StepErrorOptions } from './errors.js';
export { Client, type ClientOptions } from './node/client.js';
export type { ConnectionOptions, HttpAgent, TlsOptions } from './node/options.js';
export { type LogFields, logFields } from './worker/context.js';
export type {
  Handler,
  Middleware,
  Schema,
  Step,
  WorkerHandler,
  WorkerStep,
} from './worker/step.js';
export { Worker, type WorkerOptions, type WorkerState } from './worker/worker.js';
