/**
 * Reads the definitions that the SDKs generate for workflows written as code. The names of
 * generated tasks start with "pawl-", and a code step's output describes the tasks that follow it.
 */

import { DETAIL } from '../api/details';
import { valueAt } from '../lib/json';
import type { HistoryEvent } from '../pages/workflow/history/history';

export const markerOf = (document: unknown) =>
  valueAt(document, 'document', 'metadata', 'pawl-code');

/** The definition has only the task `pawl.code`, and a run's turns record its operations. */
export const isFunction = (document: unknown) =>
  valueAt(document, 'do', 0, 'function', 'call') === 'pawl.code';

export const isCode = (document: unknown) =>
  markerOf(document) !== undefined || isFunction(document);

const isGenerated = (task = '') => /\/pawl-[^/]*$/.test(task);

export function isScaffolding({ event, task }: HistoryEvent): boolean {
  return (
    event === 'fault-caught' || (isGenerated(task) && !/^(incident|workflow|operator)-/.test(event))
  );
}

/** Returns the line in a code step's output or a run's variables, such as "order.py:17". */
export function lineOf(value: unknown): string | undefined {
  const source = valueAt(value, 'source');
  return typeof source === 'string' ? source : undefined;
}

function argumentsOf(output: unknown, { task = '', items }: HistoryEvent): unknown {
  const all = valueAt(output, 'arguments');
  if (!/\/pawl-(all|race)\//.test(task) || !Array.isArray(all)) return all;
  return valueAt(all[items?.[0] ?? Number(task.includes('/pawl-second/'))], 'arguments');
}

/** Adds the source line and the arguments to each event that starts an operation. */
export function withLines(events: readonly HistoryEvent[]): HistoryEvent[] {
  let output: unknown;
  return events.map((event) => {
    if (event.event === 'step-completed' && isGenerated(event.task) && lineOf(event.value))
      output = event.value;
    return /^(step-scheduled|(wait|listen)-started)$/.test(event.event) &&
      event.detail !== DETAIL.COMPENSATION
      ? { ...event, code: { line: lineOf(output), arguments: argumentsOf(output, event) } }
      : event;
  });
}
