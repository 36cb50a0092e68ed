// Applies random edits to every sample definition, written in several styles.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { buildGraph, contains, type Graph, type Task } from '../../diagram/graph';
import { examples, pawlProgram, samples } from '../../../test/support/samples';
import { stringifyJson } from '../../lib/json';
import { templateGroups } from '../templates';
import {
  addRetries,
  addTask,
  clearValue,
  moveTask,
  removeTask,
  renameTask,
  setValue,
  type Action,
} from './actions';
import { applyChanges } from './changes';
import { rangeOf } from './positions';
import { EditError, parseSource, type Source } from './source';

const SEED = 27;
const TEMPLATES = Object.values(templateGroups('shop', ['payment.charge'])).flat();
const STRINGS = [
  'plain',
  'a: b',
  'a #b',
  "it's",
  '"q"',
  '- x',
  '[x], {y}',
  '*a',
  '<<',
  'true',
  '1.5',
  'null',
  '<b>é😀',
  '\\',
  'a\u2028b\u0085',
];
const VALUES = [
  ...STRINGS,
  '',
  ' pad ',
  'a\tb',
  'two\nlines',
  'ends\n',
  ' odd\n\n',
  2n ** 63n - 1n,
  null,
  {},
  [],
  { a: [1, { b: 'x\ny' }] },
];

const restyle = (options: Parameters<typeof stringify>[2]) => (text: string) =>
  stringify(parseSource(text).value, { lineWidth: 0, ...(options as object) });
const STYLES: Record<string, (text: string) => string> = {
  'as written': (text) => text,
  'without a final line break': (text) => text.trimEnd(),
  'with comments and blank lines': (text) =>
    restyle({})(text).replace(/^( *)- (\w+):$/gm, '\n$1# above $2\n$1- $2: # beside $2'),
  'with four spaces and flush lists': restyle({ indent: 4, indentSeq: false }),
  'in flow style': restyle({ collectionStyle: 'flow' }),
  'as JSON': (text) => stringifyJson(parseSource(text).value, 2),
};

interface Edit {
  action: Action;
  /** The task that the user works on. */
  task?: Task;
  removes?: boolean;
}

function editOf({ value }: Source, graph: Graph, numbers: number[]): Edit {
  const pick = <T>(from: readonly T[]) => from[(numbers.pop() ?? 0) % from.length] as T;
  const slotIn = (lists: Graph['lists']) => {
    const list = pick(lists);
    return { list, index: pick([...list.tasks.keys(), list.tasks.length]) };
  };
  const kind = pick([
    'add',
    'add',
    'move',
    'move',
    'move',
    'remove',
    'rename',
    'connect',
    'retry',
    'set',
    'clear',
  ]);
  const task = pick([...graph.tasks.values()]) as Task | undefined;
  if (!task || kind === 'add') {
    const { name, body } = pick(TEMPLATES);
    return { action: addTask(graph, slotIn(graph.lists), name, body) };
  }
  if (kind === 'move')
    return {
      task,
      action: moveTask(task, slotIn(graph.lists.filter((list) => !contains(task, list)))),
    };
  if (kind === 'remove') return { task, action: removeTask(task), removes: true };
  if (kind === 'retry' && task.kind === 'call') return { task, action: addRetries(graph, task) };
  if (kind === 'rename') {
    const free = STRINGS.filter((name) => !task.list.tasks.some((other) => other.name === name));
    return { task, action: renameTask(task, pick(free)) };
  }
  if (kind === 'connect') {
    const targets = task.list.role === 'branches' ? [] : task.list.tasks;
    const from = pick([task, ...task.cases]);
    const to = pick([...targets.map(({ name }) => name), 'end']);
    return { task, action: setValue([...from.path, 'then'], to) };
  }
  const path = [
    ...task.path,
    ...pick([['metadata', 'note'], ['metadata', 'a', 'b'], ['timeout'], ['output', 'as']]),
  ];
  if (kind === 'clear')
    return { task, action: { changes: clearValue(value, path, task.path.length) } };
  const next = path.includes('metadata')
    ? pick(VALUES)
    : path.includes('as')
      ? '{ a: .a }'
      : { after: 'PT1S' };
  return { task, action: { changes: [{ op: 'set', path, value: next }] } };
}

function textOf(source: Source, task: Task): string {
  const { from, to } = rangeOf(source, task) ?? { from: 0, to: 0 };
  return source.text.slice(from, to);
}

function checkEdit(before: Source, graph: Graph, { action, task, removes }: Edit, after: Source) {
  const isInside = (other: Task) =>
    task !== undefined && (other === task || contains(task, other.list));
  for (const other of graph.tasks.values()) {
    const isMended = action.changes.some(({ path }) =>
      `/${path.join('/')}/`.startsWith(`${other.pointer}/`),
    );
    const isAround = other.lists.length > 0;
    if (!isInside(other) && !isMended && !isAround)
      expect(after.text).toContain(textOf(before, other));
  }
  const header = before.text.slice(0, before.text.search(/^do:|^ {2}"do":| do: /m));
  expect(after.text.slice(0, header.length)).toBe(header);

  const comments = ({ text }: Source) => (text.match(/# (above|beside) \w+$/gm) ?? []).sort();
  if (removes)
    expect(comments(before).length - comments(after).length).toBeLessThanOrEqual(
      2 + textOf(before, task as Task).split('# ').length,
    );
  else expect(comments(after)).toEqual(comments(before));

  const edited = buildGraph(after.value);
  const tasks = [...edited.tasks.values()];
  expect(
    tasks.flatMap(({ transitions }) => transitions).filter(({ to }) => to === 'missing').length,
  ).toBe(0);
  if (action.select) expect(edited.tasks.has(action.select)).toBe(true);
  if (before.text.startsWith('{\n')) expect(() => JSON.parse(after.text) as unknown).not.toThrow();
}

const folder = mkdtempSync(join(tmpdir(), 'pawl-designer-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** pawl has another YAML parser than the designer. Both must read the same document. */
function checkWithPawl({ text, value }: Source) {
  const [edited, expected] = [join(folder, 'edited.yaml'), join(folder, 'expected.json')];
  writeFileSync(edited, text);
  writeFileSync(
    expected,
    stringifyJson(value).replace(
      /[\u2028\u0085]/g,
      (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`,
    ),
  );
  const { stdout, stderr } = spawnSync(pawlProgram(), ['def', 'diff', edited, expected], {
    encoding: 'utf8',
  });
  // A moved task may use a variable that its new place does not have.
  const errors = (path: string) =>
    stderr
      .split('\n')
      .filter((line) => line.startsWith(path))
      .map((line) => line.replace(/^\S+ /, ''));
  expect(errors(edited)).toEqual(errors(expected));
  if (stderr === '') expect(stdout).toBe('the tasks are identical\n');
}

describe.each(Object.entries(STYLES))('definitions %s', (style, rewrite) => {
  test.each(style === 'as written' ? samples : examples)(
    '$name',
    { timeout: 120_000 },
    async ({ name, text }) => {
      const edits = fc.array(fc.array(fc.nat(1000), { minLength: 5, maxLength: 5 }), {
        minLength: 8,
        maxLength: 8,
      });
      const property = fc.property(fc.noBias(edits), (steps) => {
        let source = parseSource(rewrite(text));
        for (const numbers of steps) {
          const graph = buildGraph(source.value);
          const edit = editOf(source, graph, [...numbers]);
          try {
            const after = applyChanges(source, edit.action.changes);
            checkEdit(source, graph, edit, after);
            source = after;
          } catch (error) {
            const mayDecline = /: \*\w/.test(text) ? /anchor/ : /comments would be lost/;
            if (!(error instanceof EditError && mayDecline.test(error.message))) {
              throw new Error(`${stringifyJson(edit.action.changes)} on\n${source.text}`, {
                cause: error,
              });
            }
          }
        }
        checkWithPawl(source);
      });
      const numRuns = Number(process.env.PAWL_EDIT_RUNS ?? (name.startsWith('docs') ? 1 : 3));
      await fc.assert(property, {
        seed: SEED + text.length + style.length,
        numRuns,
        endOnFailure: true,
      });
    },
  );
});
