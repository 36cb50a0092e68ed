/** The errors that a workflow function can meet. */
/* eslint-disable @typescript-eslint/no-unsafe-declaration-merging -- see `derive` */
import { dataMembers } from '../error-data.js';
import {
  brand,
  derive,
  messageOf,
  type Problem,
  RejectedError,
  StepError,
  summaryOf,
} from '../errors.js';

const STANDARD_TYPE = /^https:\/\/serverlessworkflow\.io\/spec\/1\.0\.0\/errors\//;
const OWN_TYPE = /^https:\/\/pawl\.dev\/errors\/(?=(outcome-unknown|breaker-open|quota-exceeded)$)/;
const STATUSES = new Map(
  Object.entries({
    configuration: 400,
    validation: 400,
    expression: 400,
    authentication: 401,
    authorization: 403,
    timeout: 408,
  }),
);
const DETAIL_CHARACTERS_MAX = 2048;

/** A step or a child workflow has failed, after its retries. */
export class StepFailedError extends Error {
  override name = 'StepFailedError';
  /** The name of the step or child. */
  readonly step: string;
  /** A URI, or the name of a standard type such as `timeout`. */
  readonly type: string;
  readonly status: number;
  readonly title: string | undefined;
  readonly detail: string;
  readonly problem: Problem;

  constructor(step: string, problem: Problem) {
    super(`${step} failed: ${problem.detail || problem.title || problem.type}`);
    this.step = step;
    this.type = (problem.type ?? 'runtime').replace(STANDARD_TYPE, '').replace(OWN_TYPE, '');
    this.status = problem.status ?? 500;
    this.title = problem.title;
    this.detail = problem.detail ?? '';
    this.problem = { ...problem };
    // The frames are the SDK's. They differ in a replay, and a function may pass them to a step.
    this.stack = `${this.name}: ${this.message}`;
  }
}

export interface StepFailedError {
  /** The text of the error, without the causes and the stack trace that `detail` can have. */
  summary: string;
  /** The JSON data of the error, if it has any. */
  data: unknown;
}

derive(StepFailedError, {
  summary: ({ problem }) => summaryOf(problem),
  data: ({ problem }) => problem.data,
});

/** A function has a defect, or does not match its history. A worker raises an incident. */
export class WorkflowCodeError extends Error {
  override name = 'WorkflowCodeError';
  /** The data of the incident's error. */
  declare '~data'?: unknown;
}

/** Thrown where a function waits, when its run or its scope is cancelled. */
export class CancelledError extends Error {
  override name = 'CancelledError';
  /** `timeout` means that the `timeoutMs` of a scope has passed. */
  readonly reason: 'run' | 'scope' | 'timeout';

  constructor(reason: 'run' | 'scope' | 'timeout') {
    super(reason === 'timeout' ? 'the scope has timed out' : `the ${reason} was cancelled`);
    this.reason = reason;
    this.stack = `${this.name}: ${this.message}`;
  }
}

/** The rejection of `ctx.continueWith`. A `catch` block must rethrow it. */
export class ContinuedError extends Error {
  override name = 'ContinuedError';

  constructor() {
    super('the function continues in a new run');
    this.stack = `${this.name}: ${this.message}`;
  }
}

brand(ContinuedError, 'ContinuedError');
brand(CancelledError, 'CancelledError');
brand(StepFailedError, 'StepFailedError');
brand(WorkflowCodeError, 'WorkflowCodeError');

/** `Promise.any` wraps the cancellations of its branches. */
export function isCancellation(error: unknown): boolean {
  if (error instanceof AggregateError) return error.errors.some(isCancellation);
  return error instanceof CancelledError;
}

/** Whether the error shows a mistake in the code, which no later `catch` is meant for. */
export function isMistake(error: unknown): boolean {
  return [TypeError, ReferenceError].some((type) => error instanceof type);
}

function dataOf(error: unknown): Problem {
  if (error instanceof StepError || error instanceof RejectedError) return dataMembers(error);
  if (!(error instanceof StepFailedError)) return {};
  return { data: error.problem.data, dataOmitted: error.problem.dataOmitted };
}

/** Returns the members of the command that rejects a message. Its sender gets no stack trace. */
export function rejectionOf(error: unknown): Problem {
  const message =
    error instanceof StepFailedError
      ? `${error.step} failed: ${summaryOf(error.problem) || error.type}`
      : messageOf(error);
  return { message, ...dataOf(error) };
}

export function problemOf(error: StepError | StepFailedError): Problem {
  const { type, title, status = STATUSES.get(type) ?? 500 } = error;
  const text = error instanceof StepFailedError ? error.detail : error.message;
  const detail = [...text].slice(0, DETAIL_CHARACTERS_MAX).join('');
  const message = error instanceof StepFailedError ? error.problem.message : undefined;
  return { type, status, ...(title && { title }), detail, message, ...dataOf(error) };
}
