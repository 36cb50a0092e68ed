/** What a worker and the task `pawl.code` exchange. Times are milliseconds by the cluster clock. */
import type { Problem } from '../errors.js';

/** The only rules that this SDK implements. A run keeps those of its first turn. */
export const RULES = 2;

export type Json = Record<string, unknown>;

export type Input =
  | {
      input: 'start';
      at: number;
      value: unknown;
      run: string;
      workflowId: string;
      startedBy?: string;
      mayFail?: boolean;
      baggage?: string;
      parentWorkflowId?: string;
    }
  | { input: 'result'; at: number; id: number; value: unknown }
  | { input: 'error'; at: number; id: number; error: Problem; mayFail?: boolean }
  | { input: 'signal'; at: number; signal: string; type: string; value: unknown }
  | { input: 'cancel'; at: number };

export interface Command extends Json {
  command: string;
  id?: number;
  name?: string;
  source?: string | undefined;
}

/** A turn that the cluster has accepted. */
export interface Turn {
  number: number;
  fence: string;
  events: (Input | Command)[];
  /** More commands follow in the next turn. */
  more?: boolean;
  /** Only in the first turn. Default: 1. */
  rules?: number;
  memo?: { extraMembers?: string[]; runtime?: string };
}

export interface TurnPage {
  turns: Turn[];
  count: number;
  /** The digests of the changed arguments that an operator has accepted. */
  accepted?: string[];
}

/** The input of a step that resumes a function. */
export interface TurnRequest {
  turn: number;
  fence: string;
  inputs: Input[];
}

/** The input of a step that runs a closure. */
export interface InlineRequest {
  inline: number;
  name: string;
  turn: number;
}

export interface Assignment {
  fence: string;
  run: string;
  step: number;
  type: string;
  input?: unknown;
  /** The ID of the operation that the step performs for a function. */
  operation?: number;
  now?: number;
  /** The run's rules, or before its first turn the newest that the cluster offers. Default: 1. */
  rules?: number;
}

/** The type of the error of an inline step whose function could not be replayed. */
export const CODE_ERROR = 'https://pawl.dev/errors/function-code';

/** The cluster compares the runtime in a function's error with that of its last turn. */
export const runtime = (): string => `Node.js ${parseInt(process.versions.node)}`;

export function isInput(event: Input | Command): event is Input {
  return !('command' in event);
}
