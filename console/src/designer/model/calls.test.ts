// What services and mail servers receive from the blocks.
import { expect, test } from 'vitest';
import { withLookups } from './defaults';
import {
  answer,
  back,
  choice,
  EMAIL,
  every,
  field,
  gives,
  later,
  mail,
  person,
  processOf,
  request,
  service,
  SILENCE,
  stop,
  when,
} from '../../../test/support/kit';
import type { Block } from './process';
import { read } from './read';
import { definitionOf, failuresOf, problemsExcept, verdictsOf } from '../../../test/support/engine';

const mailTo = (to: string, text = 'Hi') =>
  mail('tell', text, { action: { type: 'mail', call: 'mail.main', to, subject: 'Hi', text } });

test('a text cannot change the syntax of a path, a query or a body', () => {
  const name = 'a/b?c=d&e#"<f>';
  const encoded = encodeURIComponent(name);
  const action = request('x/{request.name}?q={request.name}', { note: 'For {request.name}' });
  const process = processOf([field('name')], [service('send', { action })], 'Done');

  const sent = { path: `/x/${encoded}?q=${encoded}`, body: { note: `For ${name}` } };
  const steps = { send: { with: sent, output: {} } };
  expect(failuresOf(process, { input: { name }, steps })).toEqual([]);
});

test.each([undefined, 300])('an advance of %s counts in formulas, cases and calls', (advance) => {
  const fields = [
    field('advance', 'money', { optional: true, emptyIsZero: true }),
    field('balance', 'money', { formula: '800 - advance' }),
  ];
  const action = request('pay', { advance: '{request.advance}', balance: '{request.balance}' });
  const blocks = [choice('c', when('advance < 500', service('pay', { action }), stop('Paid')))];

  const body = { advance: advance ?? 0, balance: 800 - (advance ?? 0) };
  const steps = { pay: { with: { body }, output: {} } };
  const scenario = { input: { advance }, steps, expect: { attributes: { outcome: 'Paid' } } };
  expect(failuresOf(processOf(fields, blocks, 'Done'), scenario)).toEqual([]);
});

test('a person whose name is an address still gets a mail', () => {
  const blocks = [mailTo('{request.boss}, {request.team}@example.com')];
  const process = withLookups(processOf([field('boss', 'person'), field('team')], blocks, 'Done'));

  const steps = { tell: { with: { to: ['ada@example.com', 'hr@example.com'] }, output: {} } };
  expect(failuresOf(process, { input: { boss: 'ada@example.com', team: 'hr' }, steps })).toEqual(
    [],
  );
});

test.each([
  ['is sent', { with: { to: ['ada@example.com'], subject: 'Two lines' }, output: {} }],
  ['is rejected', { error: { type: 'communication', status: 550, final: true } }],
  ['fails repeatedly', { error: { type: 'communication', status: 503 } }],
  ['hangs', SILENCE],
])('a request takes no longer if its notice %s', (_, response) => {
  const settings = {
    requester: true,
    notify: 'mail.main',
    subject: '{request.note}',
    fields: ['note'],
  };
  const task = person('task', settings, answer('Yes'), answer('No', back('task', 'note')));
  const process = {
    ...processOf([field('note')], [task, mailTo('{request.requester.email}')], 'Done'),
    request: { title: '', sees: [] },
    origin: 'https://pawl.example.com',
  };
  const scenario = {
    input: { note: 'Two\nlines', requester_email: 'ada@example.com' },
    steps: {
      task: gives({ answer: 'Yes', note: 'x' }, 'PT1H'),
      'task-mail': response,
      tell: gives({}),
    },
    expect: { took: 'PT1H', attributes: { outcome: 'Done' } },
  };

  expect(failuresOf(process, scenario)).toEqual([]);
  const [verdict] = verdictsOf([{ definition: definitionOf(process), scenarios: { scenario } }]);
  expect(verdict?.path).toContain('task-mail');
});

test('a notice that ends in an endless wait still runs, and opens as a block', () => {
  const blocks = [person('task', { notify: 'mail.main' })];
  const process = { ...processOf([], blocks, 'Done'), origin: 'https://pawl.example.com' };
  const wait = { 'task-notified': { wait: 'P36500D', then: 'task-notified' } };
  const text = JSON.stringify(definitionOf(process), (key, value: { do: object[] }) => {
    if (key === 'task-notice') return { do: [...value.do, wait] };
    return key === 'background' ? undefined : value;
  });
  const definition: unknown = JSON.parse(text);

  expect(read(definition)).toEqual(process);
  expect(JSON.stringify(definition)).toContain('P36500D');
  const scenario = { steps: { task: gives({}, 'PT1H') }, expect: { took: 'PT1H' } };
  expect(verdictsOf([{ definition, scenarios: { scenario } }])).toMatchObject([{ failures: [] }]);
});

const CITY = 'In {request.city}';

test.each<[number, Block]>([
  [1, mailTo('{request.email}', CITY)],
  [1, mailTo('{request.owner}, agency@example.com', CITY)],
  [0, mailTo('{request.owner}', CITY)],
  [0, mailTo('staff@example.com', `${CITY}: {request.request.task}`)],
  [0, person('again', {}, every('1 days', mailTo('staff@example.com', CITY)))],
])('a mail with a value that changed after its approval has %i warnings (%#)', (count, last) => {
  const fields = [EMAIL, field('city'), field('owner', 'person')];
  const show = fields.map(({ key }) => `request.${key}`);
  const boss = person('boss', { show }, answer('Yes'), answer('No', stop('No')));
  const process = processOf(fields, [boss, person('move', { fields: ['city'] }), last], 'Done');

  const problems = problemsExcept({ ...process, origin: 'https://pawl.example.com' });
  expect(problems.map(({ doubts }) => doubts?.[0]?.topic)).toEqual(Array(count).fill('changed'));
});

test.each([
  [true, '', []],
  [true, 'letter', ['error']],
  [false, 'letter', ['warning']],
])('only a whole document fills a File field (%#)', (download, letter, expected) => {
  const action = { ...request('letters'), download };
  const blocks = [service('render', { action, results: { letter } })];
  const problems = problemsExcept(processOf([later('letter', 'file')], blocks, 'Done'));
  expect(problems.map(({ severity }) => severity)).toEqual(expected);
});
