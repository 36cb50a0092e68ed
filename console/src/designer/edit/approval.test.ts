import { expect, test } from 'vitest';
import { buildGraph, valueAt, type Task } from '../../diagram/graph';
import { APPROVAL } from '../templates';
import { setValue } from './actions';
import { addApproval, moveWithExits, removeWithExits, slotAfter } from './approval';
import { applyChanges } from './changes';
import {
  addEscalation,
  escalationOf,
  removeEscalation,
  withEscalation,
  type Escalation,
} from './escalation';
import { parseSource, type Source } from './source';

const START = parseSource(
  'do:\n  - a: { wait: PT1S,  then: z } # stays\n  - z:\n      do:\n        - y: { wait: PT2S }\n',
);

const named = ({ value }: Source, name: string) =>
  [...buildGraph(value).tasks.values()].find((task) => task.name === name) as Task;

const plain = applyChanges(
  START,
  addApproval(buildGraph(START.value), slotAfter(named(START, 'a')), 'ask', APPROVAL.body).changes,
);
const escalated = applyChanges(
  plain,
  addEscalation(buildGraph(plain.value), named(plain, 'ask')).changes,
);

test('an escalation takes over the jumps, exports the same result, and can be removed', () => {
  const wrapper = named(escalated, 'askOrEscalation');
  expect(escalated.text).toContain('{ wait: PT1S,  then: askOrEscalation } # stays');
  for (const name of ['ask', 'escalation'])
    expect(named(escalated, name).body.export).toEqual({ as: '$context + { ask: . }' });
  expect(slotAfter(named(escalated, 'ask')).index).toBe(3);
  const { changes } = removeEscalation(escalationOf(wrapper) as Escalation);
  expect(applyChanges(escalated, changes).text).toBe(plain.text);
});

test('an escalation follows the title of its approval until it has its own', () => {
  let source = escalated;
  const set = (name: string, key: string, value: unknown) => {
    const task = named(source, name);
    source = applyChanges(
      source,
      withEscalation(task, setValue([...task.path, 'with', key], value)).changes,
    );
    return valueAt(named(source, 'escalation').body, ['with', key]);
  };
  expect(set('ask', 'groups', ['finance'])).toEqual(['managers']);
  expect(set('ask', 'title', 'Both')).toBe('Both');
  set('escalation', 'title', 'Overdue');
  expect(set('ask', 'title', 'First')).toBe('Overdue');
});

test.each([plain, escalated])('an approval is moved and deleted with its exits (%#)', (source) => {
  const ask = named(source, 'ask');
  expect(applyChanges(source, removeWithExits(source.value, ask).changes).text).toBe(START.text);
  const { list } = named(source, 'a');
  for (const [slot, index] of [
    [{ list, index: 0 }, 1],
    [{ list, index: 2 }, 2],
    [{ list, index: 4 }, 3],
    [slotAfter(named(source, 'y')), 2],
  ] as const) {
    const { changes, select } = moveWithExits(source.value, ask, slot);
    const decision = named(applyChanges(source, changes), 'decision');
    expect(decision.index).toBe(index);
    expect(decision.list.tasks[index - 1]?.pointer).toBe(select);
    expect(select).toContain('/ask');
  }
});
