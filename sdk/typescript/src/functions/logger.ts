/** The logger of a function, which names the workflow and is silent in replays. */
import { format } from 'node:util';

import type { Logger } from '../caller.js';
import { storage } from './idle.js';

/** Each method takes the arguments of `console.log`. */
export type FunctionLogger = Record<
  'debug' | 'info' | 'warn' | 'error',
  (...parts: unknown[]) => void
>;

/** Writes to the worker's logger. The console takes the levels for which that has no method. */
export function functionLogger(
  target: Logger & Partial<FunctionLogger>,
  context: { workflowId: string; run: string; isReplaying: boolean },
): FunctionLogger {
  const method =
    (level: keyof FunctionLogger) =>
    (...parts: unknown[]): void => {
      if (context.isReplaying) return;

      const name = `workflowId=${JSON.stringify(context.workflowId)} run=${context.run}`;
      const writer = target[level] ? (target as FunctionLogger) : console;
      // The promises of a logger's transport do not belong to the function.
      storage().run(undefined, () => writer[level]('%s', `${name}: ${format(...parts)}`));
    };

  return {
    debug: method('debug'),
    info: method('info'),
    warn: method('warn'),
    error: method('error'),
  };
}
