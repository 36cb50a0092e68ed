import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { buildGraph } from '../diagram/graph';
import { pawlProgram } from '../../test/support/samples';
import { completions } from './completion';
import { addTask } from './edit/actions';
import { applyChanges } from './edit/changes';
import { parseSource } from './edit/source';
import { templateProgram } from './inspector/template';
import { templateGroups } from './templates';
import { mockableTypes } from './testing/setup';
import { proposeVersion } from './versions';

const pawl = (input: string, ...words: string[]) =>
  execFileSync(pawlProgram(), words, { input, encoding: 'utf8', stdio: 'pipe' });

test('every task of the palette is valid once its lists have a task', () => {
  let source = parseSource(
    "document: { dsl: '1.0.3', namespace: shop, name: all, version: '1.0.0' }\n",
  );
  const add = (
    name: string,
    body: Record<string, unknown>,
    isTarget: (length: number) => boolean,
  ) => {
    const graph = buildGraph(source.value);
    const list = graph.lists.find(({ tasks }) => isTarget(tasks.length));
    if (list) source = applyChanges(source, addTask(graph, { list, index: 0 }, name, body).changes);
    return list !== undefined;
  };
  for (const { name, body } of Object.values(templateGroups('shop', ['mail.send:1.0.0'])).flat())
    add(name, body, () => true);
  while (add('filler', { wait: 'PT1S' }, (length) => length === 0));
  expect(source.text).toContain('- send:');
  expect(pawl(source.text, 'def', 'lint', '-')).toContain('all@1.0.0');
});

test('the palette sends requests through a named service', () => {
  const offered = Object.values(templateGroups('shop', ['http', 'api.billing'])).flat();

  expect(offered.find(({ label }) => label === 'Service')?.body.call).toBe('api.billing');
  expect(offered.map(({ body }) => body.call)).not.toContain('http');
});

test.each([
  ['1.0.0', [], '1.0.0'],
  ['1.0.1', ['1.0.0', '2.0.0'], '1.0.1'],
  ['1.9.0', ['1.10.3', '1.10.3-rc.1', '1.9.0'], '1.11.0'],
  ['2.0.0-rc.9', ['2.0.0-rc.9', '2.0.0-rc.10'], '2.0.0-rc.11'],
  ['2.0.0-beta', ['2.0.0-beta'], '2.0.0-beta.1'],
])('after %s with %j deployed comes %s', (own, deployed, expected) => {
  expect(proposeVersion(own, deployed)).toBe(expected);
});

test('the preview evaluates a value as the engine does', () => {
  const value = {
    a: '${ .n + 1 }',
    b: 'n is ${ {n} } "${ "}\\(.n)" }"',
    c: ['${ empty }', '${ $secrets.key }', 7],
  };
  expect(JSON.parse(pawl('{"n": 1}', 'expr', templateProgram(value)))).toEqual({
    a: 2,
    b: 'n is {"n":1} "}1"',
    c: [null, '${ $secrets.key }', 7],
  });
});

test('steps inside functions can be mocked', () => {
  const { value } = parseSource(`
use:
  functions:
    send: { do: [{ a: { call: book } }, { b: { call: send } }] }
    unused: { call: never }
do:
  - x: { call: send, metadata: { pawl: { compensate: { call: cancel } } } }
  - y: { run: { shell: { command: ls } } }
  - c: { call: pawl.commit }
  - z: { call: pawl.compensate }`);
  expect(mockableTypes(value)).toEqual(['book', 'send', 'cancel', 'shell']);
});

test.each([
  ['doc', 'document'],
  ['do:\n  - a:\n      call: x\n      ti', 'timeout'],
  [
    'do:\n- a:\n    try:\n    - b:\n        set: {}\n    #\n    catch:\n      retry:\n        ba',
    'backoff',
  ],
  ['do:\n  - a:\n      switch:\n        - x:\n            wh', 'when'],
  ['schedule:\n  read: e', 'envelope'],
  ['do:\n  - a: { call: pay', 'payment.charge'],
])('%j is completed with %s', (before, label) => {
  const schema: unknown = JSON.parse(pawl('', 'def', 'schema'));
  const labels = completions(before, { schema, stepTypes: ['payment.charge'], targets: [] }).map(
    (each) => each.label,
  );
  expect(labels).toContain(label);
  expect(labels).not.toContain('dsl');
});
