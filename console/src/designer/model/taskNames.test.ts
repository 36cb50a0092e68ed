import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { BUSINESS } from '../../../test/fixtures/business';
import { OFFICE } from '../../../test/fixtures/office';
import { buildGraph } from '../../diagram/graph';
import { REQUEST } from './process';
import {
  formId,
  NUMBERED_PARTS,
  parseName,
  partName,
  PLAIN_PARTS,
  withTail,
  type TaskName,
} from './taskNames';
import { allBlocks } from './tree';
import { write } from './write';

const TABLE = new URL('../../../../tests/workflow/definition/designer_names.txt', import.meta.url);

const cases = readFileSync(TABLE, 'utf8')
  .split('\n')
  .filter((line) => /^\w/.test(line))
  .map((line): [string, TaskName] => {
    const cells = line.split(/ +/).map((cell) => (cell === '.' ? undefined : cell));
    const [name = '', id, form, part, number, tail] = cells;
    return [
      name,
      { id, form: form && Number(form), part, number: number && Number(number), tail } as TaskName,
    ];
  });

function build({ id, form, part, number = 0, tail }: TaskName): string {
  const plain = PLAIN_PARTS.find((each) => each === part);
  const numbered = NUMBERED_PARTS.find((each) => each === part);

  let name = form === undefined ? id : formId(id, form);
  if (plain) name = partName(name, plain);
  if (numbered) name = partName(name, numbered, number);
  return tail ? withTail(name, tail) : name;
}

test.each(cases)('%s is parsed and built as the table says', (name, pieces) => {
  expect(parseName(name)).toEqual(pieces);
  expect(parseName(`${name}[3][10]`)).toEqual(pieces);
  expect(build(pieces)).toBe(name);
});

test('the table has every part', () => {
  const parts = cases.flatMap(([, { part }]) => part ?? []);
  expect(new Set(parts)).toEqual(new Set([...PLAIN_PARTS, ...NUMBERED_PARTS]));
});

test.each(Object.entries({ ...OFFICE, ...BUSINESS }))(
  'every task of %s names its block',
  (_, { process }) => {
    const names = [...buildGraph(write(process, {})).tasks.values()].map(({ name }) => name);
    const ids = [REQUEST, ...allBlocks(process.blocks).map(({ id }) => id)];
    expect(new Set(names.map((name) => parseName(name).id))).toEqual(new Set(ids));
  },
);
