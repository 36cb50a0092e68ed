export * from './common.js';
export { type Effect, StepError, type StepErrorOptions } from './errors.js';
export type { CancellableScope, Context } from './functions/context.js';
export { child, event, human, signal, update } from './functions/declarations.js';
export type {
  ChildOptions,
  Correlation,
  Decision,
  DeclaredEvent,
  DeclaredHuman,
  DeclaredSignal,
  DeclaredUpdate,
  EventDeclarationOptions,
  HumanOptions,
  MessageOptions,
} from './functions/declarations.js';
export {
  CancelledError,
  ContinuedError,
  StepFailedError,
  WorkflowCodeError,
} from './functions/errors.js';
export type { FunctionLogger } from './functions/logger.js';
export { step } from './functions/steps.js';
export type {
  AnyStep,
  DeclaredStep,
  InlineStepOptions,
  RetryPolicy,
  StepOptions,
} from './functions/steps.js';
export { workflow } from './functions/workflow.js';
export type {
  RunLimit,
  Schedule,
  WorkflowFunction,
  WorkflowOptions,
} from './functions/workflow.js';
export { Client, type ClientOptions } from './node/client.js';
export type { ConnectionOptions, HttpAgent, TlsOptions } from './node/options.js';
export { type LogFields, logFields } from './worker/context.js';
export { once, type SqliteConnection } from './worker/once.js';
export type { DrizzleDatabase, PostgresPool, PrismaDatabase } from './worker/once-connections.js';
export type {
  Handler,
  Middleware,
  Schema,
  Step,
  StreamingStep,
  WorkerHandler,
  WorkerStep,
} from './worker/step.js';
export { plain } from './worker/step.js';
export { Worker, type WorkerOptions, type WorkerState } from './worker/worker.js';
