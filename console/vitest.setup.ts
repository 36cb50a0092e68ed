import fc from 'fast-check';
import { setImmediate } from 'node:timers/promises';
import { afterEach } from 'vitest';

// Vitest fails a run whose synchronous tests together block the event loop for a minute.
afterEach(() => setImmediate());

// The verdict of a test must depend on the source alone.
fc.configureGlobal({ seed: 1 });

// Browsers have these methods of ES2023, but Debian 12's Node.js 18 does not.
const MUTATIONS: Record<string, (copy: unknown[], ...args: never) => unknown> = {
  toReversed: (copy) => copy.reverse(),
  toSorted: (copy, compare?: (a: unknown, b: unknown) => number) => copy.sort(compare),
  toSpliced: (copy, ...args: [number, number, ...unknown[]]) => copy.splice(...args),
  with(copy, index: number, value: unknown) {
    if (index < -copy.length || index >= copy.length) throw new RangeError('Invalid index');
    copy.splice(index, 1, value);
  },
};

for (const [name, mutate] of Object.entries(MUTATIONS)) {
  if (name in Array.prototype) continue;
  Object.defineProperty(Array.prototype, name, {
    value(this: unknown[], ...args: unknown[]) {
      const copy = [...this];
      Reflect.apply(mutate, undefined, [copy, ...args]);
      return copy;
    },
  });
}
