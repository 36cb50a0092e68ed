import { expect, test } from 'vitest';
import { dataSchemaOf, expectedEvents, initialData } from './signals';

test('each open filter gives an event with the values that it expects', () => {
  const task = {
    listen: { to: { any: [{ with: { type: 'paid', source: '/bank', subject: '${ .id }' } }] } },
  };
  const events = [
    {
      type: 'paid',
      expected: [
        { from: '.["subject"]', value: 's' },
        { from: '.data.order.id', value: 9007199254740993n },
      ],
    },
    {
      type: 'note',
      expected: [
        { from: '(.data.x | tostring)', value: '7' },
        { from: '.data.text', value: `a ", or 'b' with .data.c 1` },
        { from: '.data.large' },
      ],
    },
    { type: '', expected: [] },
  ];
  expect(expectedEvents(task, {})).toEqual([
    { type: 'paid', data: {}, attributes: { source: '/bank' } },
  ]);
  expect(expectedEvents(task, { values: { events } })).toEqual([
    {
      type: 'paid',
      data: { order: { id: 9007199254740993n } },
      attributes: { source: '/bank', subject: 's' },
    },
    { type: 'note', data: { text: `a ", or 'b' with .data.c 1` }, attributes: {} },
    { type: '', data: {}, attributes: {} },
  ]);
});

test.each([
  ['.[0]', 'object'],
  ['${ first }', 'object'],
  [undefined, 'item'],
  ['.[0].inner', undefined],
])('with output.as %j the data has the schema %j', (as, type) => {
  const document = { type: 'object', items: { type: 'item' } };
  expect(dataSchemaOf({ listen: {}, output: { as, schema: { document } } })).toEqual(
    type && expect.objectContaining({ type }),
  );
});

test('a signal starts without data, unless a schema or a filter asks for some', () => {
  expect(initialData(undefined, {})).toBe('');
  expect(initialData({ type: 'object' }, {})).toBe('{}');
  expect(JSON.parse(initialData(undefined, { order: 7 }))).toEqual({ order: 7 });
});
