import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { formOf } from '../forms/schema';
import { rebased } from './revisions';

const COLUMNS = ['item', 'count', 'price'];
const cells = Object.fromEntries(COLUMNS.map((name) => [name, { type: 'string' }]));
const FORM = formOf({ properties: { lines: { type: 'array', items: { properties: cells } } } });

type Row = Record<string, string>;
const linesAfter = (typed: Row[], base: Row[], current: Row[]) =>
  (rebased(FORM, { lines: typed }, { lines: base }, { lines: current }) as { lines: Row[] }).lines;

test('a typed quantity leaves the price that an operator has set meanwhile', () => {
  const row = (count: string, price: string) => ({ item: 'desk', count, price });
  const [desk, twin] = [row('1', '100'), row('1', '100')];
  expect(linesAfter([row('2', '100'), twin], [desk, twin], [row('1', '777'), twin])).toEqual([
    row('2', '777'),
    twin,
  ]);
});

/** What one person does to each of four rows, and whether they add one. */
const edits = fc.record({
  rows: fc.array(fc.constantFrom('keep', 'remove', 'count', 'price'), {
    minLength: 4,
    maxLength: 4,
  }),
  adds: fc.boolean(),
});

test('each cell comes from the last person who has changed it', async () => {
  const rowOf = (name: string): Row => ({ item: name, count: `${name} c`, price: `${name} p` });
  const base = ['a', 'b', 'c', 'd'].map(rowOf);
  const changed = (row: Row, who: string, edit = 'keep') =>
    edit === 'keep' ? row : { ...row, [edit]: `${who} ${row.item}` };

  const property = fc.property(edits, edits, (mine, theirs) => {
    const listOf = (who: string, { rows, adds }: typeof mine) => [
      ...base.flatMap((row, at) => (rows[at] === 'remove' ? [] : [changed(row, who, rows[at])])),
      ...(adds ? [rowOf(who)] : []),
    ];
    // A new row in the place of a removed one is also an edit of all its cells.
    const replaces = ({ rows, adds }: typeof mine) =>
      adds && rows[rows.filter((each) => each !== 'remove').length] === 'remove';
    fc.pre(!replaces(mine) && !replaces(theirs));

    const kept = base.flatMap((row, at) =>
      [mine.rows[at], theirs.rows[at]].includes('remove')
        ? []
        : [changed(changed(row, 'them', theirs.rows[at]), 'me', mine.rows[at])],
    );
    const added = [...(mine.adds ? ['me'] : []), ...(theirs.adds ? ['them'] : [])].map(rowOf);
    expect(linesAfter(listOf('me', mine), base, listOf('them', theirs))).toEqual([
      ...kept,
      ...added,
    ]);
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
