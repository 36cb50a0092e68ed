import { expect, test } from 'vitest';
import type { Schemas } from '../../../api/client';
import { incidentKindOf } from './operations';

test('incidents with the same text are told apart by their fields', () => {
  const kindOf = (wait: Partial<Schemas['Wait']>) =>
    incidentKindOf({ reason: 'incident', message: '', detail: 'the same text', ...wait });

  const values = { incidentKind: 'fault' };
  expect(kindOf({ values })).toBe('fault');
  expect(kindOf({ values, reason: 'child-workflow' })).toBeUndefined();
});
