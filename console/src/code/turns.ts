/** Reads the operations of a function from the turns in its run's history. */

import { valueAt } from '../lib/json';

export interface Operation {
  id: number;
  /** The command, such as "step" or "sleep". */
  kind: string;
  name: string;
  line: string | undefined;
  time: string;
  arguments: unknown;
  state: 'open' | 'completed' | 'failed' | 'cancelled';
  /** The result or the error that the function has received. */
  outcome?: unknown;
}

interface Recorded {
  event: string;
  time: string;
  value?: unknown;
}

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

  for (const { event, time, value } of history) {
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
  return [...operations.values()];
}
