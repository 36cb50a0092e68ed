/** The exports that `pawl-sdk` and `pawl-sdk/fetch` share. */
export type { Baggage } from './baggage.js';
export type {
  Call,
  ClientMiddleware,
  Logger,
  ReadOptions,
  RequestOptions,
  WriteOptions,
} from './caller.js';
export type { StartOptions, TypedStartOptions } from './client.js';
export type { Duration } from './duration.js';
export {
  type Outcome,
  PawlError,
  type Problem,
  RejectedError,
  WorkflowFailedError,
} from './errors.js';
export type { Feed, FeedOptions } from './feed.js';
export type { FileReference, UploadOptions } from './files.js';
export type { FollowOptions, FollowTokenOptions } from './following.js';
export { parse as parseJson, stringify as stringifyJson } from './json.js';
export type { ScheduleHandle, ScheduleSettings } from './schedule.js';
export type { TokenFunction } from './token.js';
export type { Definition, Message, StepType } from './typed.js';
export type { Schemas } from './types.js';
export type { EventOptions, ResultOptions, StateOptions, WorkflowHandle } from './workflow.js';
