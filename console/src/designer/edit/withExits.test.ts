import { expect, test } from 'vitest';
import { buildGraph, valueAt, type Task } from '../../diagram/graph';
import leave from '../../../test/fixtures/released/leave-request.yaml?raw';
import { verdictsOf } from '../../../test/support/engine';
import { setValue, type Action } from './actions';
import { applyChanges } from './changes';
import { parseSource, type Source } from './source';
import { waitingOf } from './waiting';
import {
  duplicateWithExits,
  groupWithExits,
  moveWithExits,
  openSlot,
  removeWithExits,
  slotAfter,
  withEscalation,
} from './withExits';

const LEAVE = parseSource(leave);

const human = (group: string) =>
  `{ call: pawl.human, with: { title: Sign, groups: [${group}] }, export: { as: '$context + { ask: . }' } }`;

const between = (tasks: string) =>
  parseSource(`do:
  - a: { wait: PT1S } # stays${tasks}
  - z:
      do:
        - y: { wait: PT2S }
`);

const REJECTED = '\n  - rejected: { if: $context.ask.value.approved != true, do: [], then: end }';
const plain = between(`\n  - ask: ${human('staff')}${REJECTED}`);
const escalated = between(`
  - askOrEscalation:
      try:
        - ask: ${human('staff')}
      catch:
        errors: { with: { type: timeout } }
        do:
          - escalation: ${human('board')}${REJECTED}`);

const named = ({ value }: Source, name: string) =>
  [...buildGraph(value).tasks.values()].find((task) => task.name === name) as Task;

const edited = (source: Source, edit: (document: unknown, task: Task) => Action, name: string) =>
  applyChanges(source, edit(source.value, named(source, name)).changes);

test('an escalation is deleted with its wrapper', () => {
  expect(edited(escalated, removeWithExits, 'escalation').text).toBe(plain.text);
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
  expect(set('ask', 'groups', ['finance'])).toEqual(['board']);
  expect(set('ask', 'title', 'Both')).toBe('Both');
  set('escalation', 'title', 'Overdue');
  expect(set('ask', 'title', 'First')).toBe('Overdue');
});

test.each([plain, escalated])('an approval is moved and deleted with its exits (%#)', (source) => {
  const ask = named(source, 'ask');
  expect(applyChanges(source, removeWithExits(source.value, ask).changes).text).toBe(
    between('').text,
  );
  const { list } = named(source, 'a');
  for (const [slot, index] of [
    [{ list, index: 0 }, 1],
    [{ list, index: 2 }, 2],
    [{ list, index: 4 }, 3],
    [slotAfter(named(source, 'y')), 2],
  ] as const) {
    const { changes, select } = moveWithExits(source.value, ask, slot);
    const decision = named(applyChanges(source, changes), 'rejected');
    expect(decision.index).toBe(index);
    expect(decision.list.tasks[index - 1]?.pointer).toBe(select);
    expect(select).toContain('/ask');
  }
});

const YES = { output: { approved: true } };
const NO = { output: { approved: false, reason: 'Too long' } };
const NEVER = { after: 'never' };

/** Returns the last task of the leave request for each set of answers. */
function endsOf({ value: definition }: Source, ...answers: object[]): unknown[] {
  const input = { employee: 'Kim', firstDay: '2030-02-01', lastDay: '2030-02-08' };
  const trials = answers.map((given) => ({
    definition,
    scenarios: { only: { input, steps: { ...given, 'mail.main': { output: {} } } } },
  }));
  return verdictsOf(trials).map(({ path }) => path.at(-1));
}

test.each([
  [['remind'], 'with deadline', 'clean up'],
  [['deadline passed'], 'with reminders', 'interval'],
  [['remind', 'deadline passed'], 'approval', 'approval'],
  [['deadline passed', 'remind'], 'approval', 'approval'],
])('without %j, the answers of a released approval still count', (parts, first, overdue) => {
  const source = parts.reduce((old, name) => edited(old, removeWithExits, name), LEAVE);

  expect(buildGraph(source.value).root.tasks[0]?.name).toBe(first);
  expect(endsOf(source, { approval: YES }, { approval: NO }, { approval: NEVER })).toEqual([
    'done',
    'undo',
    overdue,
  ]);
});

test('a copy decides for itself, also in a group', () => {
  const source = edited(edited(LEAVE, duplicateWithExits, 'approval'), groupWithExits, 'approval');

  expect(['approval', 'approval2'].map((name) => waitingOf(named(source, name)))).toMatchObject([
    { key: 'approval', row: { length: 3 } },
    { key: 'approval2', row: { length: 3 } },
  ]);
  expect(
    endsOf(source, { approval: YES, approval2: YES }, { approval: YES, approval2: NO }),
  ).toEqual(['done', 'undo2']);
});

test('no slot separates the generated parts, or follows the end of an exit', () => {
  const open = buildGraph(LEAVE.value).lists.flatMap((list) =>
    [...list.tasks, undefined].flatMap((_, index) => {
      const slot = openSlot({ list, index });
      return `${slot.list.owner?.name ?? ''}${slot.index}`;
    }),
  );
  expect(new Set(open)).toEqual(
    new Set(['0', '3', '4', '5', 'remind0', 'remind1', 'deadline passed0', 'rejected0']),
  );
});
