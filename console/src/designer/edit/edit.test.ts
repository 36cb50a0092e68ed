import { describe, expect, test } from 'vitest';
import { buildGraph, type Graph, type Task } from '../../diagram/graph';
import { examples } from '../../../test/support/samples';
import {
  addCase,
  addRetries,
  addTask,
  clearValue,
  moveTask,
  removeTask,
  renameTask,
  type Action,
} from './actions';
import { applyChanges } from './changes';
import { encodeLike, hasMixedLineEnds, normalize, readTextFile } from './encoding';
import { taskAt, tokenAt } from './positions';
import { parseSource } from './source';
import { valueText } from './splice';

function edit(
  text: string,
  action: (task: (name: string) => Task, graph: Graph) => Action,
): string {
  const source = parseSource(text);
  const graph = buildGraph(source.value);
  const task = (name: string) =>
    [...graph.tasks.values()].find((each) => each.name === name) as Task;
  return applyChanges(source, action(task, graph).changes).text;
}

const set = (text: string, path: (string | number)[], value: unknown, lines?: string[]) =>
  edit(text, () => ({ changes: [{ op: 'set', path, value, lines }] }));
const first = (task: Task, list = 0) => ({ list: task.lists[list] ?? task.list, index: 0 });

describe('a task', () => {
  const text = `do:
  # about a
  - a:   { wait: PT1S }  # short

  - t:
      try: [] # to come
      catch:
        retry: quick
        do:
          - h: { wait: PT2S }
# the end
`;

  test('moves with its comments, and fills an empty list as a block', () => {
    expect(edit(text, (task) => moveTask(task('a'), first(task('t'))))).toBe(`do:

  - t:
      try: # to come
        # about a
        - a:   { wait: PT1S }  # short
      catch:
        retry: quick
        do:
          - h: { wait: PT2S }
# the end
`);
  });

  test('leaves no empty catch.do, which would ignore the error', () => {
    expect(edit(text, (task) => removeTask(task('h')))).toBe(text.replace(/ {8}do:\n.*\n/, ''));
  });

  test('cannot move into itself or take the name of a neighbour', () => {
    expect(() => edit(text, (task) => moveTask(task('t'), first(task('t'))))).toThrow(
      'into itself',
    );
    expect(() => edit(text, (task) => renameTask(task('t'), 'a'))).toThrow('already named');
    expect(() => edit(text, (task) => renameTask(task('t'), 'end'))).toThrow('flow directive');
  });

  test('starts an empty text', () => {
    expect(
      edit('', (_, { root }) =>
        addTask(buildGraph(null), { list: root, index: 0 }, 'a', { wait: 'PT1S' }),
      ),
    ).toBe('do:\n  - a:\n      wait: PT1S\n');
  });
});

test.each(['pawl.compensate', 'pawl.commit'])('the scope of %s follows a new name', (call) => {
  const text = (name: string) =>
    `do:\n- ${name}:\n    do:\n    - c: { call: ${call}, with: { scope: ${name} } }\n`;
  expect(edit(text('a'), (task) => renameTask(task('a'), 'z'))).toBe(text('z'));
});

describe('flow directives', () => {
  const text = `do:
- s: { switch: [{ x: { when: .x, then: b } }, { y: { then: a } }] }
- a: { wait: PT1S, if: .a, then: c }
- b: { wait: PT1S }
- c: { wait: PT1S }
`;

  test('follow a new name', () => {
    expect(edit(text, (task) => renameTask(task('b'), 'z'))).toBe(
      text.replace('then: b', 'then: z').replace('- b', '- z'),
    );
  });

  test('bypass a removed task', () => {
    expect(edit(text, (task) => removeTask(task('a')))).toBe(
      text.replace('then: a', 'then: c').replace(/- a.*\n/, ''),
    );
    expect(edit(text, (task) => removeTask(task('c')))).toContain('if: .a, then: exit }');
  });

  test('lead to a task that is dropped onto their edge', () => {
    const edited = edit(text, (_, graph) =>
      addTask(graph, { list: graph.root, index: 1 }, 'n', { wait: 'PT1S' }),
    );
    expect(edited).toBe(
      text.replace('then: a', 'then: n').replace('- a:', '- n:\n    wait: PT1S\n- a:'),
    );
  });

  test('get a new case before the default', () => {
    expect(edit(text, (task) => addCase(task('s')))).toBe(
      text.replace('{ y:', "{ case: { when: 'false', then: continue } }, { y:"),
    );
  });

  test('move to the try that adds retries', () => {
    const wrapper = [
      ...buildGraph(parseSource(edit(text, (task, graph) => addRetries(graph, task('a')))).value)
        .root.tasks,
    ][1];
    expect(wrapper?.body).toMatchObject({
      if: '.a',
      then: 'c',
      catch: { retry: { delay: 'PT1S' } },
    });
    expect(wrapper?.body.try).toEqual([{ a: { wait: 'PT1S' } }]);
    expect(wrapper?.list.tasks[0]?.cases[1]?.then).toBe('aWithRetries');
  });
});

describe('a value', () => {
  test.each([
    ["v: '1.0.0' # keep\n", '1.1.0', "v: '1.1.0' # keep\n"],
    ['v: # keep\n  a: 1\nw: 2\n', 'x', 'v: x # keep\nw: 2\n'],
    ['v: # keep\nw: 2\n', { a: '${ .a }' }, 'v: # keep\n  a: ${ .a }\nw: 2\n'],
    ['v: |\n  old\n\nw: 2\n', 'a\nb', 'v: |-\n  a\n  b\n\nw: 2\n'],
    ['{"v":1,"w":18446744073709551615}', ['a'], '{"v": ["a"],"w":18446744073709551615}'],
  ])('in %j is replaced', (text, value, expected) => {
    expect(set(text, ['v'], value)).toBe(expected);
  });

  test('goes through a form with its comments', () => {
    const text = 'a:\n  v:\n    # why\n    b: 1 # one\n  w: 2\n';
    const shown = valueText(parseSource(text), ['a', 'v'], { b: 1 });
    expect(shown).toBe('# why\nb: 1 # one');
    expect(set(text, ['a', 'v'], { b: 5 }, shown.replace('1', '5').split('\n'))).toBe(
      text.replace('1', '5'),
    );
  });

  test('takes the maps that it empties with it', () => {
    const text = 't:\n  call: a\n  metadata:\n    pawl: { failFast: true }\n';
    const changes = clearValue(parseSource(text).value, ['t', 'metadata', 'pawl', 'failFast'], 1);
    expect(edit(text, () => ({ changes }))).toBe('t:\n  call: a\n');
  });
});

describe('anchors', () => {
  const text = `do:
  - a: { set: &box { w: 2 } }
  - b: { set: { <<: *box, h: 9 } }
  - c: { set: *box }
`;

  test('survive an edit of another part', () => {
    expect(set(text, ['do', 1, 'b', 'set', 'w'], 3)).toBe(text.replace('h: 9', 'h: 9, w: 3'));
  });

  test('make the designer decline what would change other tasks', () => {
    expect(() => set(text, ['do', 0, 'a', 'set', 'w'], 3)).toThrow('anchor');
    expect(() => set(text, ['do', 2, 'c', 'set', 'w'], 3)).toThrow('anchor');
    expect(() => edit(text, (task) => removeTask(task('a')))).toThrow('anchor');
    expect(() => edit(text, (task) => moveTask(task('c'), first(task('a'))))).toThrow('anchor');
  });

  test('that never end are an error', () => {
    expect(parseSource('do: &a [{ x: { do: *a } }]').error?.message).toMatch('too large');
  });
});

describe('a file', () => {
  test.each(examples)('$name keeps its byte order mark and CRLF', ({ text }) => {
    const file = `\ufeff${text.replaceAll('\n', '\r\n')}`;
    const added = edit(normalize(file), (_, graph) =>
      addTask(graph, { list: graph.root, index: 0 }, 'n', { wait: 'PT1S' }),
    );
    expect(encodeLike(file, added).replace(/ *- n:\r\n *wait: PT1S\r\n/, '')).toBe(file);
    expect([hasMixedLineEnds(file), hasMixedLineEnds(`${file}\n`)]).toEqual([false, true]);
  });

  test.each(['utf16le', 'latin1'] as const)('in %s is rejected', async (encoding) => {
    const file = Object.assign(new Blob([Buffer.from('do: é', encoding)]), { name: 'a.yaml' });
    await expect(readTextFile(file)).rejects.toThrow('a.yaml is not UTF-8');
  });
});

test("the linter's positions count code points", () => {
  const source = parseSource("do:\n  - g:\n      do: [{ '😀😀': { cal: x } }]\n");
  const { from, to } = tokenAt(source.text, 3, 22);
  expect(source.text.slice(from, to)).toBe('cal');
  expect(taskAt(source, buildGraph(source.value), from)?.name).toBe('😀😀');
});

test.each(['to: [ a,  old ] # c\n', 'to:\n  # b\n  - a\n  - old # c\n'])(
  'an item of %j is replaced in place',
  (text) => {
    const edited = applyChanges(parseSource(text), [{ op: 'set', path: ['to', 1], value: 'x, y' }]);
    expect(edited.text).toBe(text.replace('old', "'x, y'"));
  },
);
