/** The step that the current code belongs to. */
import { AsyncLocalStorage } from 'node:async_hooks';

export interface LogFields {
  workflowId: string;
  run: string;
  stepType: string;
  attempt: number;
}

const KEY = Symbol.for('pawl.logFields');

/** One for the process, which may have loaded both the ES module and the CommonJS build. */
function storage(): AsyncLocalStorage<LogFields> {
  return ((globalThis as { [KEY]?: AsyncLocalStorage<LogFields> })[KEY] ??=
    new AsyncLocalStorage());
}

export function withLogFields<Result>(fields: LogFields, action: () => Result): Result {
  return storage().run(fields, action);
}

/** Returns the fields of the step whose handler or middleware is running, or an empty object. */
export function logFields(): Partial<LogFields> {
  return { ...storage().getStore() };
}
