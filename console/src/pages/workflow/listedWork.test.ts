import { expect, test } from 'vitest';
import { groupWork, type Step } from './listedWork';

const step = (key: string, facts: Partial<Step> = {}) => ({ key, ...facts }) as Step;
const summary = (...given: Parameters<typeof groupWork>) =>
  groupWork(...given).map(({ kind, count, steps }) => [
    kind,
    count,
    ...steps.map(({ key }) => key),
  ]);

test('dropped work is never among the work that took effect', () => {
  const unknownSteps = [
    step('a', { cause: 'dropped', note: 'no-effect' }),
    step('b', { cause: 'dropped' }),
    step('c', { cause: 'unfinished' }),
    step('d', { cause: 'abandoned' }),
    step('e'),
  ];
  expect(summary({ unknownOutcomes: 5, noteCount: 1, unknownSteps }, [])).toEqual([
    ['inDoubt', 1, 'e'],
    ['done', 1, 'd'],
    ['unfinished', 2, 'b', 'c'],
    ['note', 1, 'a'],
  ]);
});

test('the step of an incident is left out, and omitted steps still count', () => {
  const unknownSteps = [step('a')];
  expect(summary({ unknownOutcomes: 1, unknownSteps }, ['a'])).toEqual([]);
  expect(summary({ unknownOutcomes: 6, noteCount: 3, unknownSteps }, ['a'])).toEqual([
    ['inDoubt', 2],
    ['note', 3],
  ]);
});
