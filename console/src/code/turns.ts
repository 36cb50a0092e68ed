/** Reads the operations of a function from the turns in its run's history. */

import { DETAIL } from '../api/details';
import { valueAt } from '../lib/json';

export interface Operation {
  id: number;
  /** The command, such as "step" or "sleep". */
  kind: string;
  name: string;
  line: string | undefined;
  time: string;
  arguments: unknown;
  state: 'open' | 'completed' | 'failed' | 'cancelled' | 'compensated';
  /** Its result or its error. */
  outcome?: unknown;
  /** Its failed attempts, and the error of the last one. */
  failures?: { count: number; error: unknown };
}

interface Recorded {
  event: string;
  time: string;
  value?: unknown;
  /** The events of an operation have its ID here. */
  items?: number[];
  detail?: string;
  step?: number;
}

const COMPLETIONS = ['step-completed', 'step-skipped', 'event-consumed'];

function textAt(value: unknown, key: string): string | undefined {
  const found = valueAt(value, key);
  return typeof found === 'string' ? found : undefined;
}

export function operationsOf(history: readonly Recorded[]): Operation[] {
  const operations = new Map<unknown, Operation>();
  const close = (
    operation: Operation | undefined,
    state: Operation['state'],
    outcome?: unknown,
  ) => {
    if (operation?.state === 'open') Object.assign(operation, { state, outcome });
  };

  const compensations = new Set<number | undefined>();
  const results = new Map<unknown, unknown>();
  const compensated = new Set<number | undefined>();
  for (const { event, time, value, items, step, detail } of history) {
    if (event === 'step-scheduled' && detail === DETAIL.COMPENSATION) compensations.add(step);
    if (COMPLETIONS.includes(event) && !compensations.has(step)) results.set(items?.[0], value);
    if (event === 'compensation-step-completed') compensated.add(items?.[0]);

    const failed =
      event === 'step-failed' && !compensations.has(step) && operations.get(items?.[0]);
    if (failed) failed.failures = { count: (failed.failures?.count ?? 0) + 1, error: value };

    const events = event === 'turn-accepted' && valueAt(value, 'events');
    for (const each of Array.isArray(events) ? (events as unknown[]) : []) {
      const [id, input, kind] = [
        valueAt(each, 'id'),
        textAt(each, 'input'),
        textAt(each, 'command'),
      ];
      if (input === 'result') close(operations.get(id), 'completed', valueAt(each, 'value'));
      else if (input === 'error') close(operations.get(id), 'failed', valueAt(each, 'error'));
      else if (input === 'cancel') operations.forEach((open) => close(open, 'cancelled'));
      else if (kind === 'cancel') close(operations.get(id), 'cancelled');
      else if (kind && typeof id === 'number')
        operations.set(id, {
          id,
          kind,
          name: textAt(each, 'name') ?? kind,
          line: textAt(each, 'source'),
          time,
          arguments: valueAt(each, 'arguments') ?? valueAt(each, 'correlate'),
          state: 'open',
        });
    }
  }

  // A function that fails, or that has no worker, has not received its last results in any turn.
  for (const [id, result] of results) close(operations.get(id), 'completed', result);
  return [...operations.values()].map((operation) =>
    compensated.has(operation.id) ? { ...operation, state: 'compensated' } : operation,
  );
}
