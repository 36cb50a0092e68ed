import { expect, test } from 'vitest';

import { makeStep } from '../dist/testing.js';

test('a test step records what its handler reports', async () => {
  const step = makeStep({}, { checkpoint: 3 });
  step.progress({ row: step.checkpoint });
  step.log('a\0');
  await step.save(4);
  expect(() => step.progress('x'.repeat(1023))).toThrow('the limit is 1024');
  await expect(step.save('x'.repeat(16383))).rejects.toThrow('the limit is 16384');
  expect(step.reported).toEqual({ progress: { row: 3 }, log: 'a\uFFFD\n', checkpoint: 4 });
});
