// No replay may depend on the order in which a value was built, at any nesting.
import { expect, test } from 'vitest';

import { digestOf } from '../dist/functions/changes.js';
import { differences } from '../dist/functions/fields.js';
import { checked } from '../dist/functions/values.js';
import { isCompatible } from '../dist/values.js';

const CONTAINERS = [
  (inner: unknown) => inner,
  (inner: unknown) => [1, inner],
  (inner: unknown) => ({ inner }),
  (inner: unknown) => Object.assign(Object.create(null), { inner }),
];
const NESTINGS = CONTAINERS.flatMap((outer) =>
  CONTAINERS.map((inner) => (value: unknown) => checked('the input', outer(inner(value)))),
);

const digest = (now: unknown) =>
  digestOf({ command: 'step', id: 1 }, [{ path: '', now, recorded: 0 }]);

test('the order of members changes neither a replay nor an accepted digest', () => {
  for (const nested of NESTINGS) {
    const [now, recorded] = [nested({ a: 1, b: 2 }), nested({ b: 2, a: 1 })];
    expect([isCompatible(now, recorded), differences(now, recorded)]).toEqual([true, []]);
    expect(digest(now)).toBe(digest(recorded));
  }
});

test('the order of items changes both', () => {
  for (const nested of NESTINGS) {
    const [now, recorded] = [nested([1, 2]), nested([2, 1])];
    expect([isCompatible(now, recorded), differences(now, recorded).length]).toEqual([false, 2]);
    expect(digest(now)).not.toBe(digest(recorded));
  }
});

test('a Set or a Map is rejected', () => {
  for (const nested of NESTINGS) {
    expect(() => nested(new Set([1]))).toThrow('an instance of Set');
    expect(() => nested(new Map([[1, 2]]))).toThrow('an instance of Map');
  }
});
