import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { compensationOf } from './describe';
import { buildGraph, contains, nearestTask, type Graph, type Transition } from './graph';
import { layOut, type Box } from './layout';
import { traceProgress, type Overlay } from './overlay';
import { pawlProgram, samples } from '../../test/support/samples';

const graphOf = (text: string) => buildGraph(parse(text, { merge: true }));
const sample = (name: string) => graphOf(samples.find((each) => each.name === name)?.text ?? '');

/** Lists the edges between tasks in the output of `pawl def graph`, as `from -label-> to`. */
function chartEdges(text: string): string[] {
  const chart = execFileSync(pawlProgram(), ['def', 'graph', '-'], { input: text }).toString();
  const names = new Map<string, string>();
  for (const [, id = '', name = ''] of chart.matchAll(/\b([tu]\d+) ?[[{]\/?"([^"<:]+)/g)) {
    names.set(id, name);
  }
  const edges = chart.matchAll(/^ *(t\d+) (?:-- "(.*)" -->|-->|-\. (undo) \.-) (\w+)/gm);
  return [...edges].map(([, from = '', label, undo, to = '']) => {
    const target = to === 'stop' ? 'end' : to.startsWith('out') ? 'exit' : names.get(to);
    return `${names.get(from)} -${label ?? undo ?? ''}-> ${target}`;
  });
}

function edgeText({ from, to, cause, caseIndex = -1 }: Transition): string[] {
  const label = cause === 'skipped' ? 'if not' : (from.cases[caseIndex]?.name ?? '');
  const target = typeof to === 'object' ? to.name : from.list.owner || to !== 'exit' ? to : 'end';
  // The chart leaves the end of a nested list implicit.
  const isLast = from.list.role === 'branches' || from.index === from.list.tasks.length - 1;
  return to === 'exit' && from.list.owner && isLast && !label
    ? []
    : [`${from.name} -${label}-> ${target}`];
}

function graphEdges(graph: Graph): string[] {
  return [...graph.tasks.values()].flatMap((task) => [
    ...task.transitions.flatMap(edgeText),
    ...(compensationOf(task) ? [`${task.name} -undo-> ${compensationOf(task)}`] : []),
  ]);
}

const overlap = (a: Box, b: Box) =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

describe.each(samples)('$name', ({ text }) => {
  // The chart draws the tasks inside a function, whereas the diagram draws only its call.
  if (!/^ {2}functions:/m.test(text)) {
    test('has the edges of pawl def graph', () => {
      const edges = chartEdges(text);
      expect(edges).not.toEqual([]);
      expect(graphEdges(graphOf(text)).sort()).toEqual(edges.sort());
    });
  }

  test.each([false, true])(
    'draws each task and transition clear of the others (%s)',
    (editable) => {
      const graph = graphOf(text);
      const { boxes, edges, slots, width, height } = layOut(graph, editable);
      expect(boxes.map(({ task }) => task.pointer)).toEqual([...graph.tasks.keys()]);
      const drawn = edges.flatMap((edge) => edge.transitions ?? []);
      expect(drawn.length).toBe(boxes.flatMap(({ task }) => task.transitions).length);
      if (editable) expect(slots.length).toBe(graph.tasks.size + graph.lists.length);
      boxes.forEach((box, index) => {
        expect(box.x > 0 && box.x + box.width < width && box.y + box.height < height).toBe(true);
        for (const before of boxes.slice(0, index)) {
          expect(overlap(box, before)).toBe(contains(before.task, box.task.list));
        }
        if (box.task.lists.length > 0) return;
        const crossing = edges.filter(({ points }) =>
          points.slice(1).some(([x, y], at) => {
            const [fromX, fromY] = points[at] ?? [x, y];
            const corner = { x: Math.min(x, fromX), y: Math.min(y, fromY) };
            return overlap(box, {
              ...box,
              ...corner,
              width: Math.abs(x - fromX),
              height: Math.abs(y - fromY),
            });
          }),
        );
        expect(crossing.map(({ points }) => points)).toEqual([]);
      });
    },
  );
});

test.each([
  null,
  'text',
  { do: 7 },
  { do: [null, 3, {}, { a: null }, { b: { switch: [1] } }, { c: { try: {} } }] },
])('draws the malformed document %j', (document) => {
  const graph = buildGraph(document);
  const scene = layOut(graph, true);
  expect(scene.boxes.length).toBe(graph.tasks.size);
  expect(scene.width * scene.height).toBeGreaterThan(0);
});

describe('a run', () => {
  const graph = sample('examples/order/order.yaml');
  const pointers = (...names: string[]) =>
    names.flatMap((name) => [...graph.tasks.keys()].filter((key) => key.endsWith(`/${name}`)));
  const takenBy = (overlay: Overlay) =>
    [...traceProgress(graph, overlay).taken]
      .map(({ from, to }) => `${from.name}>${typeof to === 'object' ? to.name : to}`)
      .sort();

  test('takes only the chosen case, and stops at the current task', () => {
    const path = pointers('reserve', 'charge', 'charge', 'size', 'settle');
    expect(takenBy({ path, current: pointers('settle') })).toEqual([
      'charge>exit',
      'pay>size',
      'reserve>pay',
      'size>settle',
    ]);
  });

  test('leaves a try through its catch', () => {
    const path = pointers('reserve', 'charge', 'unreachable', 'undo', 'failed');
    expect(takenBy({ path })).toEqual(['failed>exit', 'order>exit', 'reserve>pay', 'undo>failed']);
  });

  test('is shown at the call of a function that it is in', () => {
    expect(nearestTask(graph, '/do/0/order/try/0/reserve/call/0/f/do/1/x')?.name).toBe('reserve');
  });
});
