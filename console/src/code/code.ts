import { valueAt } from '../lib/json';

/** The definition has only the task `pawl.code`, and a run's turns record its operations. */
export const isFunction = (document: unknown) =>
  valueAt(document, 'do', 0, 'function', 'call') === 'pawl.code';
