import { expect, test, vi } from 'vitest';

import { statedFacts, StepError, type StepErrorOptions } from '../src/errors.js';

test('an explicit retryable without effect warns once', () => {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  const stated = (options: StepErrorOptions) => statedFacts(new StepError('', options)).retryable;

  stated({ status: 409 });
  stated({ status: 409, retryable: true, temporary: true });
  stated({ retryable: true });
  for (const status of [408, 429, 503]) stated({ status, retryable: true });
  expect(warn).not.toHaveBeenCalled();

  expect(stated({ status: 409, retryable: true })).toBeUndefined();
  stated({ status: 409, retryable: true });
  stated({ type: 'validation', retryable: true });
  expect(warn.mock.calls).toEqual([
    [expect.stringMatching(/409.*temporary: true/)],
    [expect.stringContaining('400')],
  ]);
  warn.mockRestore();
});
