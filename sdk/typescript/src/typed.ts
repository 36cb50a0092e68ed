/** Typed handles of definitions and step types, which `pawl def types` generates. */
import type { Check } from './shapes.js';

/** A definition with the types of its input and output. */
export interface Definition<Input, Output> {
  readonly name: string;
  /** Checks the output. */
  readonly '~check'?: Check;
  /** Carries the types, and is absent at run time. */
  readonly '~types'?: { readonly input: Input; readonly output: Output };
}

/** A step type with the types of its arguments and result. */
export interface StepType<Input, Output> {
  readonly type: string;
  /** Checks the arguments. */
  readonly '~check'?: Check;
  /** Carries the types, and is absent at run time. */
  readonly '~types'?: { readonly input: Input; readonly output: Output };
}

/** A signal or an update of a workflow function, with the types of its data and its reply. */
export interface Message<Data, Reply> {
  readonly type: string;
  /** Carries the types, and is absent at run time. */
  readonly '~types'?: { readonly data: Data; readonly reply: Reply };
}

/** The argument for the data of a message. It is optional if the message needs none. */
export type DataOf<Data> = undefined extends Data ? [data?: Fixed<Data>] : [data: Fixed<Data>];

/** Makes the handle alone decide a type argument. `NoInfer` would need TypeScript 5.4. */
export type Fixed<Type> = [Type][Type extends unknown ? 0 : never];
