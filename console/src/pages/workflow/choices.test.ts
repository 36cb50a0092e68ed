import { expect, test } from 'vitest';
import { describeChoices, describeLateReport } from './choices';

test('a repair with an unknown operation or condition is not offered', () => {
  const choices = [
    { operation: 'settle', when: 'reported', request: {} },
    { operation: 'retry', when: 'later', request: {} },
    { operation: 'give-up', when: 'always', request: {} },
    { operation: 'cancel', when: 'always', request: {} },
  ];
  expect(describeChoices(choices).map(({ label }) => label)).toEqual([
    'If you trust the late report',
    'To compensate and end the run',
  ]);
});

test('a late report shows its result, unless that was omitted', () => {
  const report = { outcome: 'completed', effect: 'done', at: '' };
  expect(describeLateReport({ ...report, result: false })).toBe('completed with false');
  expect(describeLateReport({ ...report, omitted: true })).toBe('completed, too large to show');
});

test('a change of runtime offers its retry', () => {
  const choices = [{ operation: 'retry', when: 'earlier-runtime', request: {} }];
  expect(describeChoices(choices).map(({ label }) => label)).toEqual([
    'With a worker on the earlier runtime',
  ]);
});
