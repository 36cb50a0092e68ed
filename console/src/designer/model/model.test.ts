import { expect, test } from 'vitest';
import { parseSource } from '../edit/source';
import { mistakesOf } from './check';
import {
  after,
  answer,
  back,
  choice,
  each,
  EMAIL,
  field,
  first,
  gives,
  later,
  mail,
  person,
  processOf,
  refused,
  request,
  service,
  stop,
  update,
  when,
} from '../../../test/support/kit';
import type { Action, Block, Field, Process } from './process';
import { definitionOf, findingsOf, verdictsOf } from '../../../test/support/engine';
import { read } from './read';
import { render } from './text';
import { allBlocks } from './tree';
import { write } from './write';

const FIELDS: Field[] = [
  EMAIL,
  field('price', 'money'),
  field('dollars', 'money', { currency: 'USD' }),
  field('gross', 'money', { formula: 'price * 1.19' }),
  field('lines', 'list', { columns: [field('item')] }),
  later('limit', 'money'),
];
const designOf = (...blocks: Block[]) => processOf(FIELDS, blocks, 'Done');
const approval = (id: string, to?: string) =>
  person(id, {}, answer('Yes'), answer('No', to ? back(to) : stop('No')));
const sending = (values: object) => service('send', { action: request('x', values) });
const setting = (id: string) => update(id, { price: '1' });

test.each<[string, Block[]]>([
  ['mixes EUR and USD', [choice('c', when('price > {request.dollars}', mail('m', 'Hi')))]],
  ['valid value for price', [choice('c', when('price > 1,000', mail('m', 'Hi')))]],
  ['A value is not calculated', [sending({ a: '{request.price} * {request.price}' })]],
  ['lines is a list', [mail('m', 'We need {request.lines}')]],
  ['no field named "Prize"', [mail('m', 'It costs {Prize}')]],
  ['was removed', [mail('m', '{request.gone}')]],
  ['only inside that loop', [each('e', 'lines', service('s')), mail('m', '{e.item}')]],
  ['not part of its request or item', [each('e', 'lines', setting('s'))]],
  ['gross is computed', [update('u', { gross: '1' })]],
  ['only to an earlier block', [approval('a', 'b'), approval('b')]],
  ['only to an earlier block', [approval('a'), each('e', 'lines', approval('b', 'a'))]],
  ['Two answers or exits', [person('a', {}, answer('Yes'), answer('Yes', stop('No')))]],
])('a design error: %s', (message, blocks) => {
  const messages = mistakesOf(designOf(...blocks)).map((mistake) => mistake.message);
  expect(messages).toEqual([expect.stringContaining(message)]);
});

test('a scheduled process excludes no requester', () => {
  const schedule = { every: 'day', at: '08:00', day: 1 } as const;
  const blocks = [person('a', { except: ['requester'] })];
  const definition = definitionOf({ ...processOf([], blocks, 'Done'), schedule });
  expect(render(definition)).not.toContain('startedBy');
  expect(findingsOf([definition])).toEqual([]);
});

test('the linter finds a case that an earlier one covers', () => {
  const cases = [when('price > 1000', approval('a')), when('price > 10000', approval('b'))];
  const findings = findingsOf([definitionOf(designOf(choice('c', ...cases)))]);
  expect(findings).toMatchObject([{ reason: 'covered-case' }]);
});

test('rows of a database may have nulls, decimals as text and other spellings', () => {
  const columns = [field('unitPrice', 'money'), field('note', 'text', { optional: true })];
  const fields = [
    field('rows', 'list', { columns, later: true }),
    field('total', 'money', { formula: 'sum(rows.unitPrice)' }),
  ];
  const action = { type: 'sql' as const, call: 'sql.main', sql: 'select 1', parameters: [] };
  const definition = definitionOf(
    processOf(fields, [service('query', { action, results: { rows: '' } })], 'Done'),
  );
  const giving = (price: unknown) => ({
    query: gives({
      results: [{ rows: ['0.10', price].map((each) => ({ unit_price: each, note: null })) }],
    }),
  });
  const rows = [0.1, 0.2].map((unitPrice) => ({ unitPrice, note: null }));
  const scenarios = {
    complete: {
      input: {},
      steps: giving('0.20'),
      expect: { output: { rows, total: 0.3, outcome: 'Done' } },
    },
    incomplete: { input: {}, steps: giving(null), expect: { incident: 'query-result' } },
  };
  expect(verdictsOf([{ definition, scenarios }]).map(({ failures }) => failures)).toEqual([[], []]);
});

test('forms reject blanks and values beyond their limits, and texts stay texts', () => {
  const fields = [
    field('name'),
    field('count', 'integer', { min: 1 }),
    field('abroad', 'boolean'),
    field('country', 'text', { askIf: { key: 'abroad', value: 'Yes' } }),
  ];
  const values = { text: '${ 1 } {request.name}', number: '5', code: '007' };
  const steps = {
    send: { with: { body: { text: '${ 1 } Ada', number: 5, code: '007' } }, output: {} },
  };
  const input = { name: 'Ada', count: 1, abroad: false };
  const wrong = [{ name: ' ' }, { count: 0 }, { abroad: true }, { country: 'Chile' }];
  const scenarios = {
    valid: { input },
    ...Object.fromEntries(
      wrong.map((more, at) => [
        at,
        { input: { ...input, ...more }, expect: { error: 'validation' } },
      ]),
    ),
  };
  const verdicts = verdictsOf([
    { definition: definitionOf(processOf(fields, [sending(values)], 'Done')), steps, scenarios },
  ]);
  expect(verdicts.map(({ failures }) => failures)).toEqual(Array(5).fill([]));
});

test('an error exit takes a refusal, but no conflict and no missing permission', () => {
  const definition = definitionOf(
    processOf([], [service('pay', {}, refused(stop('Refused')))], 'Done'),
  );
  const failing = (error: object, expect: object) => ({
    input: {},
    steps: { pay: { error: { type: 'communication', final: true, ...error } } },
    expect,
  });
  const scenarios = {
    refused: failing(
      { status: 402 },
      { output: { outcome: 'Refused', pay: { answer: 'Refused' } } },
    ),
    forbidden: failing({ status: 403 }, { incident: 'pay' }),
    inDoubt: failing({ status: 409, effect: 'unknown' }, { incident: 'pay' }),
  };
  expect(verdictsOf([{ definition, scenarios }]).map(({ failures }) => failures)).toEqual([
    [],
    [],
    [],
  ]);
});

test('an error exit takes no refusal of a write that may have taken effect', () => {
  const failure = (status: number, effect: string) => ({
    error: { type: 'communication', status, effect },
  });
  const [lost, unsent] = [failure(503, 'unknown'), failure(503, 'none')];
  const refusal = failure(404, 'none');
  const incident = { incident: 'call' };
  const exit = { output: { outcome: 'Refused', call: { answer: 'Refused' } } };
  const trial = (action: Action, responses: object[], expect: object) => ({
    definition: definitionOf(
      processOf([], [service('call', { action }, refused(stop('Refused')))], 'Done'),
    ),
    scenarios: { only: { input: {}, steps: { [action.call]: responses }, expect } },
  });

  const verdicts = verdictsOf([
    trial(request('x'), [failure(404, 'unknown')], incident),
    trial(request('x', {}, 'delete'), [lost, refusal], incident),
    trial({ type: 'worker', call: 'bank.pay', values: {} }, [lost, refusal], incident),
    trial(request('x'), [unsent, refusal], exit),
    trial(request('x', {}, 'get'), [lost, refusal], exit),
  ]);
  expect(verdicts.map(({ failures }) => failures)).toEqual(Array(5).fill([]));
});

test('a harmless step is declared so, and may repeat before its error exit', () => {
  const action: Action = { type: 'worker', call: 'quote', values: {} };
  const block = service('call', { action, harmless: true }, refused(stop('Refused')));
  const definition = definitionOf(processOf([], [block], 'Done'));
  expect(JSON.stringify(definition)).toContain('"pawl":{"harmless":true}');
  expect(read(parseSource(render(definition)).value)?.blocks).toEqual([block]);

  const quote = [503, 404].map((status) => ({
    error: { type: 'communication', status, effect: 'unknown' },
  }));
  const output = { outcome: 'Refused', call: { answer: 'Refused' } };
  const scenarios = { only: { input: {}, steps: { quote }, expect: { output } } };
  expect(verdictsOf([{ definition, scenarios }]).map(({ failures }) => failures)).toEqual([[]]);
});

test('a deadline counts working days, or from a date, in the zone of the process', () => {
  const waiting = (time: object) =>
    definitionOf(
      processOf(
        [field('due', 'date')],
        [first('w', { ...after('1 days'), time } as Block['branches'][0])],
        'Done',
      ),
    );
  const taking = (took: string) => ({
    friday: { now: '2027-01-08T08:00:00Z', input: { due: '2027-01-12' }, expect: { took } },
  });
  const verdicts = verdictsOf([
    { definition: waiting({ amount: 1, unit: 'working days' }), scenarios: taking('P3D') },
    {
      definition: waiting({ amount: -2, unit: 'hours', from: 'request.due' }),
      scenarios: taking('P3DT22H'),
    },
    {
      definition: waiting({ amount: -9, unit: 'days', from: 'request.due' }),
      scenarios: taking('PT0S'),
    },
  ]);
  expect(verdicts.map(({ failures }) => failures)).toEqual([[], [], []]);
});

test('texts that look like other values stay texts', () => {
  const texts = [
    'null',
    'NULL',
    'True',
    'false',
    'no',
    'e3',
    '1e3',
    '0x1f',
    '.inf',
    'a.b-1',
    'a\n',
  ];
  expect(parseSource(render({ texts })).value).toEqual({ texts });
});

test('only the block that was changed by hand becomes custom, and nothing is lost', () => {
  const text = render(
    definitionOf(designOf(choice('c', when('price > 5', service('a'), service('b'))))),
  );
  const edited = (from: string, to: string) => parseSource(text.replace(from, to)).value;

  const changed = edited('path: /b', 'path: /other');
  const process = read(changed);
  expect(allBlocks(process?.blocks ?? []).map(({ custom }) => Boolean(custom))).toEqual([
    false,
    false,
    true,
  ]);
  expect(process && write(process, changed)).toEqual(changed);

  const added = edited('    - c-block:', '    - mine: { wait: PT1S }\n    - c-block:');
  expect(read(added)?.blocks.map(({ kind }) => kind)).toEqual(['custom', 'choice']);

  const broken = [
    ['format: 2', 'format: 3'],
    ['request-result', 'result'],
    ['branches: []', 'branches: 1'],
    ['Europe/Berlin', 'Mars'],
  ];
  for (const [from = '', to = ''] of broken) expect(read(edited(from, to))).toBeUndefined();
});

test('a schedule omits no late start, and an older design that does still opens', () => {
  const process: Process = {
    ...processOf([], [service('bill')], 'Done'),
    schedule: { every: 'month', day: 1, at: '08:00' },
  };
  const text = JSON.stringify(definitionOf(process));
  expect(text).not.toContain('catchUp');

  const withCatchUp = (period: string): unknown =>
    JSON.parse(text.replace('"overlap":"skip"', `$&,"catchUp":"${period}"`));
  expect(withCatchUp('PT1H')).toHaveProperty('document.metadata.pawl.schedule.catchUp');
  expect(read(withCatchUp('PT1H'))).toEqual(process);
  expect(write(process, withCatchUp('PT1H'))).toEqual(definitionOf(process));
  // An edit would lose a period that a user has written.
  expect(read(withCatchUp('PT5M'))).toBeUndefined();
});
