import { expect, test } from 'vitest';
import { parse } from 'yaml';
import text from '../../test/fixtures/released/leave-request.yaml?raw';
import { drawnTask, heatAt, runsAt, withHiddenStates } from './cards';
import { buildGraph, lineage, type Task } from './graph';
import { layOut } from './layout';
import { traceProgress } from './overlay';

const graph = buildGraph(parse(text));
const tasks = [...graph.tasks.values()];
const named = (name: string) => tasks.find((task) => task.name === name) as Task;
const cards = ['approval', 'remind'].map(named);

test('every task has a card that stands for it', () => {
  const drawn = layOut(graph, false).boxes.map(({ task }) => task.name);
  expect(new Set(tasks.map((task) => drawnTask(task).name))).toEqual(new Set(drawn));
});

test.each([
  ['current', 'interval', ['current', 'current']],
  ['stopped', 'interval', ['current', 'stopped']],
  ['stopped', 'reminder', ['current', 'stopped']],
  ['stopped', 'with reminders', ['stopped', undefined]],
  ['failed', 'with deadline', ['failed', undefined]],
] as const)('the state %s at "%s" is on a card', (state, name, expected) => {
  const overlay = { current: [named('approval').pointer], stopped: [''], failed: [''] };
  overlay[state].push(named(name).pointer);
  const { states } = withHiddenStates(traceProgress(graph, overlay));
  expect(cards.map((card) => states.get(card))).toEqual(expected);
});

test.each([
  ['interval', [0, 1]],
  ['approval', [1, undefined]],
  ['with deadline', [1, undefined]],
  ['with reminders', [1, undefined]],
])('an incident at "%s" is counted on one card', (name, expected) => {
  const runs = Object.fromEntries(
    lineage(named(name)).map(({ pointer }) => [pointer, { open: 1, faulted: 0, incidents: 1 }]),
  );
  expect(cards.map((card) => runsAt(card, runs)?.incidents)).toEqual(expected);
});

test('the time between reminders is on their card', () => {
  const heat = { [named('interval').pointer]: { value: 1, label: '3d' } };
  expect(cards.map((card) => heatAt(card, heat)?.label)).toEqual([undefined, '3d']);
});
