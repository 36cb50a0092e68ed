import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { buildGraph, valueAt, type Task } from '../../diagram/graph';
import { pawlProgram } from '../../diagram/samples';
import { APPROVAL } from '../templates';
import { setValue, type Action } from './actions';
import {
  duplicateWithExits,
  groupWithExits,
  openSlot,
  moveWithExits,
  removeWithExits,
  slotAfter,
} from './approval';
import { applyChanges } from './changes';
import { addEscalation, removeEscalation, withEscalation } from './escalation';
import {
  addApproval,
  addReminders,
  removeReminders,
  replaceDecision,
  setEnding,
  UNDO,
} from './intents';
import { parseSource, type Source } from './source';
import { escalationOf, waitingOf, type Escalation, type Waiting } from './waiting';

const START = parseSource(
  'do:\n  - a: { wait: PT1S,  then: z } # stays\n  - z:\n      do:\n        - y: { wait: PT2S }\n',
);

const named = ({ value }: Source, name: string) =>
  [...buildGraph(value).tasks.values()].find((task) => task.name === name) as Task;

const plain = applyChanges(
  START,
  addApproval(START.value, slotAfter(named(START, 'a')), 'ask', APPROVAL.body).changes,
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
  expect(set('ask', 'groups', ['finance'])).toEqual(['example-group']);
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
    const decision = named(applyChanges(source, changes), 'rejected');
    expect(decision.index).toBe(index);
    expect(decision.list.tasks[index - 1]?.pointer).toBe(select);
    expect(select).toContain('/ask');
  }
});

type Edit = (document: unknown, waiting: Waiting) => Action;

const edited = (source: Source, ...edits: Edit[]) =>
  edits.reduce(
    (old, edit) =>
      applyChanges(old, edit(old.value, waitingOf(named(old, 'ask')) as Waiting).changes),
    source,
  );

const escalate: Edit = (document, { task }) => addEscalation(buildGraph(document), task);
const remind: Edit = (document, waiting) =>
  addReminders(document, waiting, 'PT40H', { call: 'nudge' });
const expire: Edit = (document, waiting) => setEnding(document, waiting, 'overdue', UNDO);

function withApproval(middle: string, after: string): Source {
  const source = parseSource(`document:
  { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0', metadata: { pawl: { defaults: safe } } }
do:
  - book: { call: book, metadata: { pawl: { compensate: { call: cancel } } } }${middle}
  - pay: { set: { outcome: Paid } }
`);
  return applyChanges(
    source,
    addApproval(source.value, slotAfter(named(source, after)), 'ask', APPROVAL.body).changes,
  );
}

/** Lints the definition without any warning, and runs the scenarios with the engine. */
function expectRuns({ text }: Source, scenarios: object): void {
  const cwd = mkdtempSync(join(tmpdir(), 'pawl-designer-'));
  writeFileSync(join(cwd, 'd.yaml'), text);
  const steps = { book: { output: {} }, ...(text.includes('nudge') && { nudge: { output: {} } }) };
  writeFileSync(join(cwd, 't.yaml'), JSON.stringify({ definition: 'd.yaml', steps, scenarios }));
  const results = ['def lint --pedantic d.yaml', 'def test t.yaml'].map((words) =>
    spawnSync(pawlProgram(), words.split(' '), { cwd, encoding: 'utf8' }),
  );
  rmSync(cwd, { recursive: true });
  for (const { status, stdout, stderr } of results) expect(status, stdout + stderr).toBe(0);
}

const [YES, NO, NEVER] = [
  { output: { approved: true } },
  { output: { approved: false } },
  { after: 'never' },
];
const PAID = { output: { outcome: 'Paid' }, compensations: [] };
const undone = (outcome: string) => ({ output: { outcome }, compensations: ['cancel'] });

test.each([
  [escalate, remind, expire],
  [escalate, expire, remind],
  [remind, escalate, expire],
  [remind, expire, escalate],
  [expire, escalate, remind],
  [expire, remind, escalate],
])('the options work in any order, in a list and in a branch (%#)', (...edits) => {
  const fork = '\n  - both:\n      fork:\n        branches:\n          - other: { wait: PT1S }';
  for (const start of [withApproval('', 'book'), withApproval(fork, 'other')]) {
    const source = edited(start, ...edits);
    expectRuns(source, {
      approved: { steps: { ask: { ...YES, after: 'PT41H' } }, expect: { ...PAID, took: 'PT41H' } },
      escalated: { steps: { ask: NEVER, escalation: YES }, expect: PAID },
      rejected: { steps: { ask: NO }, expect: undone('Rejected') },
      overdue: {
        steps: { ask: NEVER, escalation: NEVER },
        expect: { ...undone('No answer in time'), took: 'P9D' },
      },
    });
    const drop =
      (name: string): Edit =>
      (document) =>
        removeWithExits(document, named({ ...source, value: document }, name));
    expect(
      edited(source, drop('deadline passed'), drop('escalation'), removeReminders).value,
    ).toEqual(start.value);
  }
});

test('an exit can ask again, and an old answer does not count', () => {
  const again: Edit = (document, waiting) => setEnding(document, waiting, 'rejected', 'ask');
  expectRuns(edited(withApproval('', 'book'), again, remind, expire), {
    second: { steps: { ask: [NO, YES] }, expect: PAID },
    silent: { steps: { ask: [NO, NEVER] }, expect: undone('No answer in time') },
  });
});

test('a copy decides for itself, also in a group', () => {
  const copy: Edit = (document, { task }) => duplicateWithExits(document, task);
  const group: Edit = (document, { task }) => groupWithExits(document, task);
  const source = edited(withApproval('', 'book'), remind, expire, copy, group);
  expect(['ask', 'ask2'].map((name) => waitingOf(named(source, name)))).toMatchObject([
    { key: 'ask', row: { length: 3 } },
    { key: 'ask2', row: { length: 3 } },
  ]);
  expectRuns(source, {
    both: { steps: { ask: YES, ask2: YES }, expect: PAID },
    second: { steps: { ask: YES, ask2: NO }, expect: undone('Rejected') },
  });
});

test('no slot separates the generated parts, or follows the end of an exit', () => {
  const { lists } = buildGraph(edited(withApproval('', 'book'), escalate, remind, expire).value);
  const open = lists.flatMap((list) =>
    [...list.tasks, undefined].flatMap((_, index) => {
      const slot = openSlot({ list, index });
      return `${slot.list.owner?.name ?? ''}${slot.index}`;
    }),
  );
  expect(new Set(open)).toEqual(
    new Set(['0', '1', '4', '5', 'remind0', 'remind1', 'deadline passed0', 'rejected0']),
  );
});

test('an approval of release 0.3.0 gets the new options, and then an exit for its switch', () => {
  const start = withApproval('', 'book');
  const cases = [
    { Approved: { when: '$context.ask.value.approved == true', then: 'continue' } },
    { Rejected: { then: 'end' } },
  ];
  const old = applyChanges(start, [
    { op: 'remove', path: ['do', 2] },
    { op: 'insert', path: ['do'], index: 2, value: { decision: { switch: cases } } },
  ]);
  const undo: Edit = (document, waiting) => setEnding(document, waiting, 'rejected', UNDO);
  expectRuns(edited(old, remind, expire, replaceDecision, undo), {
    approved: { steps: { ask: YES }, expect: PAID },
    rejected: { steps: { ask: NO }, expect: undone('Rejected') },
  });
});
