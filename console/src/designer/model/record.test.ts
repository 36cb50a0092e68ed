// The types of fields, and the values that leave the record.
import { expect, test } from 'vitest';
import { designOf } from '../blocks/context';
import { scenarioOf } from '../blocks/trial';
import { EMPTY_SETUP } from '../testing/setup';
import { mistakesOf } from './check';
import {
  after,
  answer,
  back,
  choice,
  each,
  field,
  first,
  gives,
  lookup,
  person,
  processOf,
  request,
  service,
  stop,
  update,
  when,
} from '../../../test/support/kit';
import type { Action, Branch } from './process';
import { definitionOf, failuresOf, verdictsOf } from '../../../test/support/engine';
import { newName } from './tree';

const FILE = {
  $file: `default/${'0'.repeat(64)}`,
  name: 'a.pdf',
  type: 'application/pdf',
  size: 1,
};
const FILES = [
  field('scan', 'file'),
  field('extra', 'file', { optional: true }),
  field('lines', 'list', {
    columns: [field('days2', 'integer', { name: 'days' }), field('bill', 'file')],
  }),
];
const EMBEDDED = { name: FILE.name, type: FILE.type, content: { $base64: FILE } };
const calling = (action: object) =>
  processOf(FILES, [service('send', { action: action as Action })], 'Done');
const SCAN = { scan: '{request.scan}' };

test.each<[string, object, object]>([
  [
    'nested names',
    request('x', {
      'payee.name': '{request.requester.name}',
      'payee.bank.code': '7',
      'odata\\.type': 'a',
    }),
    { body: { payee: { name: 'requester', bank: { code: 7 } }, 'odata.type': 'a' } },
  ],
  [
    'files in JSON',
    request('x', { ...SCAN, extra: '{request.extra}', lines: '{request.lines}' }),
    {
      embedFiles: true,
      body: { scan: EMBEDDED, extra: null, lines: [{ days: 2, bill: EMBEDDED }] },
    },
  ],
  [
    'a form upload',
    { ...request('x', { ...SCAN, kind: 'bill' }), multipart: true },
    { body: { kind: 'bill' }, files: { scan: [FILE] } },
  ],
  [
    'attachments',
    {
      type: 'mail',
      call: 'mail.main',
      to: 'a@example.com',
      subject: 'Hi',
      text: 'Hi',
      attachments: FILES.map(({ key }) => `request.${key}`),
    },
    { attachments: [FILE, FILE] },
  ],
])('a call sends %s', (_, action, sent) => {
  const input = { scan: FILE, lines: [{ days2: 2, bill: FILE }] };
  expect(
    failuresOf(calling(action), { input, steps: { send: { with: sent, output: {} } } }),
  ).toEqual([]);
});

test.each<[string, object]>([
  ['both a value and members', request('x', { payee: '1', 'payee.name': '2' })],
  ['an empty part', request('x', { 'payee.': '1' })],
  ['only with POST', request('x', SCAN, 'get')],
  ['A form upload cannot', { ...request('x', { lines: '{request.lines}' }), multipart: true }],
])('a body has an error: %s', (expected, action) => {
  expect(mistakesOf(calling(action)).map(({ message }) => message)).toEqual([
    expect.stringContaining(expected),
  ]);
});

test('a choice from data offers the items that still count', () => {
  const fields = [
    field('offers', 'list', {
      later: true,
      columns: [field('vendor2', 'text', { name: 'vendor' })],
    }),
    field('winner', 'choice', { later: true, optionsFrom: { list: 'offers', column: 'vendor2' } }),
  ];
  const check = person('check', { show: ['e.vendor2'] }, answer('Yes'), answer('No', stop('No')));
  const process = processOf(
    fields,
    [
      lookup('find', ['offers']),
      each('e', 'offers', check),
      person('pick', { fields: ['winner'] }),
    ],
    'Done',
  );
  const picking = (winner: string) => {
    const find = gives({ offers: [{ vendor: 'Yes' }, { vendor: 'No' }] });
    const answers = ['Yes', 'No'].map((each) => ({
      with: { title: `check: ${each}` },
      output: { answer: each },
    }));
    return failuresOf(process, {
      input: {},
      steps: { find, check: answers, pick: gives({ winner }) },
    });
  };

  expect(picking('Yes')).toEqual([]);
  expect(picking('No')).toHaveLength(1);
  expect(failuresOf(process, scenarioOf(designOf(process), EMPTY_SETUP))).toEqual([]);
});

test('a wait ends at a time of day, and a case tests one of several choices', () => {
  const fields = [
    field('day', 'date'),
    field('hour', 'time'),
    field('needs', 'choices', { options: ['Desk', 'Phone', 'Car'] }),
  ];
  const time = { amount: 0, unit: 'days', from: 'request.day', at: 'request.hour' };
  const wait = first('w', { ...after('1 days'), time } as Branch);
  const cases = choice('c', when('needs has Car', stop('Car')), when('needs has Phone', wait));
  const scenario = {
    now: '2027-01-08T08:00:00Z',
    input: { day: '2027-01-08', hour: '14:30', needs: ['Desk', 'Phone'] },
    expect: { took: 'PT5H30M', attributes: { outcome: 'Desk, Phone' } },
  };
  expect(failuresOf(processOf(fields, [cases], '{request.needs}'), scenario)).toEqual([]);
});

test('the attributes follow the searchable fields, also when those are restored', () => {
  const fields = [
    field('name', 'text', { searchable: true }),
    field('order', 'text', { searchable: true, later: true }),
  ];
  const check = (id: string) =>
    person(id, {}, answer('Yes'), answer('No', stop('No')), answer('Back', back('a')));
  const process = processOf(
    fields,
    [check('a'), lookup('l', ['order']), update('u', { name: 'Bo' }), check('b')],
    'Done',
  );
  const answering = (b: string, attributes: object) => {
    const steps = {
      a: ['Yes', 'No'].map((each) => gives({ answer: each })),
      l: gives({ order: 'A7' }),
      b: gives({ answer: b }),
    };
    return failuresOf(process, {
      input: { name: 'é'.repeat(5000) },
      steps,
      expect: { attributes },
    });
  };

  expect(answering('Yes', { name: 'Bo', order: 'A7', outcome: 'Done' })).toEqual([]);
  expect(answering('Back', { name: 'é'.repeat(100), outcome: 'No' })).toEqual([]);
});

test.each([
  ['from', 5, 6],
  ['to', 3, 2],
])('a form that changes only "%s" compares it with the other field', (key, valid, invalid) => {
  const fields = [
    field('from', 'integer'),
    field('to', 'integer', { compare: { is: '>=', key: 'from' } }),
  ];
  const process = processOf(fields, [person('edit', { fields: [key] })], 'Done');
  const entering = (value: number) =>
    failuresOf(process, { input: { from: 3, to: 5 }, steps: { edit: gives({ [key]: value }) } });

  expect(entering(valid)).toEqual([]);
  expect(entering(invalid)).toHaveLength(1);
});

test('the default title of a task has no field that the page of the request hides', () => {
  const process = processOf(
    [field('illness'), field('team')],
    [person('a', { show: ['request.illness'] })],
    'Done',
  );
  const steps = { a: { with: { title: 'a: Sales, requester' }, output: {} } };
  const scenario = { input: { illness: 'Flu', team: 'Sales' }, steps };
  expect(failuresOf({ ...process, request: { title: '', sees: ['team'] } }, scenario)).toEqual([]);
});

test.each([null, ''])('a path with the value %j opens an incident, and is not called', (id) => {
  const fields = [field('id', 'text', { later: true, optional: true })];
  const removal = request('orders/{request.id}', {}, 'delete');
  const cancel = person('ask', {}, answer('Keep'), answer('Cancel', stop('Cancelled')));
  const steps = { order: gives({ id }), remove: gives({}), ask: gives({ answer: 'Cancel' }) };

  const order = { results: { id: 'id' } };
  for (const blocks of [
    [service('order', order), service('remove', { action: removal }), cancel],
    [service('order', { ...order, undo: removal }), cancel, service('remove')],
  ]) {
    const scenario = { steps, expect: { status: 'incident', compensations: [] } };
    const definition = definitionOf(processOf(fields, blocks, 'Done'));
    expect(verdictsOf([{ definition, scenarios: { scenario } }])).toMatchObject([{ failures: [] }]);
  }
});

test('a field can have the name of a function as its key', () => {
  const keys = ['Days', 'Count', 'Sum', 'All'].map((label) =>
    newName(processOf([], [], ''), label),
  );
  const fields = [
    ...keys.map((key) => field(key, 'integer')),
    field('lines', 'list', { columns: [field('price', 'integer')] }),
    field('start', 'date'),
    field('last', 'date', { formula: 'start + days' }),
    field('total', 'integer', {
      formula: 'sum(lines.price) * count + count(all(lines)) + sum + all',
    }),
  ];
  const action = request('x', { last: '{request.last}', total: '{request.total}' });
  const input = {
    days: 2,
    count: 3,
    sum: 100,
    all: 1000,
    lines: [{ price: 10 }],
    start: '2030-01-01',
  };
  const sent = { method: 'post', path: '/x', body: { last: '2030-01-03', total: 1131 } };

  const process = processOf(fields, [service('send', { action })], 'Sent');
  expect(failuresOf(process, { input, steps: { send: { with: sent, output: {} } } })).toEqual([]);
});
