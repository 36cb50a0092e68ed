import { expect, test } from 'vitest';
import {
  definitionOf,
  failuresOf,
  findingsOf,
  problemsExcept,
} from '../../../../test/support/engine';
import * as kit from '../../../../test/support/kit';
import type { Block, Branch, Exit } from '../process';
import { repeatedIn } from './repeated';

const PAY = kit.service('pay');
const NO = kit.stop('No');
const AGAIN = kit.answer('Again', kit.back('form'));
const LINES = kit.field('lines', 'list', { columns: [kit.field('item')] });

const boss = (...content: (Block | Exit)[]) =>
  kit.person('boss', {}, kit.answer('Yes'), kit.answer('Other', ...content), AGAIN);
const clerk = (...content: (Block | Exit)[]) =>
  kit.person('clerk', {}, kit.answer('Yes'), kit.answer('Other', ...content));

test.each<[boolean, Block[]]>([
  [false, [boss(PAY, NO)]],
  [false, [boss(PAY)]],
  [false, [clerk(PAY, NO), boss()]],
  [true, [PAY, boss()]],
  [true, [clerk(PAY), boss()]],
  [true, [boss(PAY, kit.back('form'))]],
  [true, [clerk(PAY, boss(), NO)]],
  [true, [kit.each('e', 'lines', clerk(PAY, NO)), boss()]],
  [true, [kit.parallel('p', [clerk(PAY, NO)], [boss()])]],
])('the designer and the linter agree that a step repeats: %s (%#)', (repeats, rest) => {
  const blocks = [kit.person('form'), ...rest];
  const findings = findingsOf([definitionOf(kit.processOf([LINES], blocks, 'Done'))]);

  expect(findings.some(({ reason }) => reason === 'write-in-round')).toBe(repeats);
  expect(repeatedIn(blocks).includes(PAY)).toBe(repeats);
});

const BACK = kit.back('form');
const REFUSED = kit.refused(BACK);

test.each<[boolean, Branch[], Block[]]>([
  [false, [REFUSED], []],
  [false, [kit.after('1 hours', NO), REFUSED], [clerk(NO)]],
  [false, [kit.refused(boss(NO))], []],
  [true, [REFUSED], [boss(NO)]],
  [true, [kit.refused(NO), kit.after('1 hours', BACK)], []],
  [true, [kit.after('1 hours', BACK), REFUSED], []],
  [true, [], [kit.lookup('check', [], REFUSED)]],
])('a refused step has no effect that could repeat: %s (%#)', (repeats, exits, rest) => {
  const pay = kit.service('pay', {}, ...exits);
  const blocks = [kit.person('form'), pay, ...rest];
  const findings = findingsOf([definitionOf(kit.processOf([], blocks, 'Done'))]);

  expect(findings.some(({ reason }) => reason === 'write-in-round')).toBe(repeats);
  expect(repeatedIn(blocks).includes(pay)).toBe(repeats);
});

test('a refused payment is corrected and sent again, without a problem', () => {
  const action = kit.request('pay', { iban: '{request.iban}' });
  const pay = kit.service('pay', { action }, kit.refused(kit.back('pay', 'iban')));
  const process = kit.processOf([kit.field('iban')], [pay], 'Paid');
  const steps = {
    pay: [kit.REFUSAL, { output: {} }],
    pay_correction0: { by: 'requester', output: { answer: 'Submit again', iban: 'DE2' } },
  };
  const answers = {
    pay: { answer: 'Done' },
    pay_correction0: { answer: 'Submit again', by: 'requester' },
  };
  const expected = { status: 'completed', output: { iban: 'DE2', outcome: 'Paid', ...answers } };

  expect(problemsExcept(process)).toEqual([]);
  expect(failuresOf(process, { input: { iban: 'FR1' }, steps, expect: expected })).toEqual([]);
});
