// The designer of release 0.5.0 has written claim.yaml; only its line breaks differ.
import { expect, test } from 'vitest';
import { designOf } from '../blocks/context';
import { designProblems } from '../blocks/problems';
import { parseSource } from '../edit/source';
import { adopt, adoptionNotes } from './adopt';
import { gives, request, service } from '../../../test/support/kit';
import type { Process } from './process';
import { failuresOf } from '../../../test/support/engine';
import { read } from './read';
import text from '../../../test/fixtures/released/claim.yaml?raw';
import { render, rewrite } from './text';
import { allBlocks } from './tree';
import { write } from './write';

const source = parseSource(render(parseSource(text).value));
const old = read(source.value) as Process;

test('a definition of format 1 opens as blocks, with a warning', () => {
  expect(old.format).toBe(1);
  expect(allBlocks(old.blocks).filter(({ custom }) => custom)).toEqual([]);
  expect(designProblems(designOf(adopt(old)), old)).toMatchObject([{ severity: 'warning' }]);
});

test('an edit adopts format 2, and the designer says what changes', () => {
  const edited = read(parseSource(rewrite(source, write(adopt(old), source.value)).text).value);
  expect(edited).toEqual(adopt(old));
  expect(edited && adoptionNotes(edited)).toEqual([]);
  expect(adoptionNotes(old)).toMatchInlineSnapshot(`
    [
      "items: A stopped item of lines no longer counts in sums, lists or later loops.",
      "line: Its deadline no longer undoes anything.",
      "boss: "No" restores lines.",
      "boss: A correction that is not made in time no longer undoes earlier steps.",
      "boss: Its deadline no longer undoes anything.",
      "pay: It sends the contents of scan, not a reference.",
      "A task without a title of its own also names its request or item in the inbox.",
    ]
  `);
});

test.each([
  ['orders/{request.total}', 1],
  ['orders?total={request.total}', 0],
])('the designer says whether an empty field in %s stops the call', (path, count) => {
  const blocks = [service('call', { action: request(path) })];
  expect(adoptionNotes({ ...old, blocks })).toHaveLength(count);
});

test('an adopted process keeps its counter and its names, and pays only what was approved', () => {
  const answers = (...labels: string[]) => labels.map((answer) => gives({ answer, reason: 'Why' }));
  const paying = (total: number) => ({
    input: { rounds: 0, lines: [{ cost: 20 }, { cost: 5000 }] },
    steps: {
      line: answers('Yes', 'Yes', 'Yes', 'No'),
      boss: answers('No', 'Yes'),
      boss_correction1: gives({ answer: 'Submit again' }),
      pay: { with: { body: { 'claim.total': total, rounds: 2, scan: null } }, output: {} },
    },
  });
  expect(failuresOf(old, paying(5020))).toEqual([]);
  expect(failuresOf(adopt(old), paying(20))).toEqual([]);
  expect(failuresOf(adopt(old), paying(5020))).not.toEqual([]);
});
