export type { ReadOptions, RequestOptions, WriteOptions } from './caller.js';
export { Client, type ClientOptions, type StartOptions } from './client.js';
export type { ConnectionOptions, TlsOptions } from './connection.js';
export {
  type Outcome,
  PawlError,
  type Problem,
  StepError,
  type StepErrorOptions,
  WorkflowFailedError,
} from './errors.js';
export type { Feed, FeedOptions } from './feed.js';
export { parse as parseJson, stringify as stringifyJson } from './json.js';
export type { Handler, Schema, Step } from './step.js';
export type { Schemas } from './types.js';
export { Worker, type WorkerOptions } from './worker.js';
export type { EventOptions, ResultOptions, WorkflowHandle } from './workflow.js';
