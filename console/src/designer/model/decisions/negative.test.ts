import { expect, test } from 'vitest';
import { problemsExcept } from '../../../../test/support/engine';
import * as kit from '../../../../test/support/kit';
import type { Block, Field } from '../process';

const BOSS = kit.person(
  'boss',
  { show: ['request.refund'] },
  kit.answer('Yes'),
  kit.answer('No', kit.stop('No')),
);
const LIMIT = kit.choice('limit', kit.when('refund >= 100', BOSS));
const PAY = kit.service('pay', { action: kit.request('pay', { value: '{request.refund}' }) });
const stopIf = (test: string) => kit.choice('sign', kit.when(test, kit.stop('No')));

function messagesOf(formula: string, blocks: Block[], more: Record<string, Partial<Field>> = {}) {
  const fields = [
    kit.field('amount', 'money', { min: 0, ...more.amount }),
    kit.field('fee', 'money', { min: 0, ...more.fee }),
    kit.field('net', 'money', { formula: 'amount - fee' }),
    kit.field('refund', 'money', { formula }),
    kit.decided('level', ['refund'], [['>= 100', 'High']], 'Low'),
  ];
  return problemsExcept(kit.processOf(fields, blocks, 'Paid')).map(({ message }) => message);
}

test.each<[string, Block[]]>([
  ['amount - fee', [LIMIT, PAY]],
  ['net * 1.19', [LIMIT, PAY]],
  ['min(net, 500)', [stopIf('refund > 400'), LIMIT, PAY]],
  ['net', [kit.choice('limit', kit.when('level = High', BOSS)), PAY]],
])('a negative value of %s would skip its approval', (formula, blocks) => {
  expect(messagesOf(formula, blocks)).toEqual([
    'refund can be negative, and then reaches "pay" without the approval. ' +
      'Limit fee, or add a case for a value below 0.',
  ]);
});

test.each<[string, string, Block[], Record<string, Partial<Field>>?]>([
  ['nothing is subtracted', 'amount + fee', [LIMIT, PAY]],
  ['a constant is subtracted', 'amount - 5', [LIMIT, PAY]],
  ['a share is subtracted', 'amount - amount * 0.1', [LIMIT, PAY]],
  ['the formula has a floor', 'max(0, net)', [LIMIT, PAY]],
  ['the fee has a maximum', 'net', [LIMIT, PAY], { fee: { max: 20 } }],
  ['the fee is compared', 'net', [LIMIT, PAY], { fee: { compare: { is: '<=', key: 'amount' } } }],
  ['the amount is compared', 'net', [LIMIT, PAY], { amount: { compare: { is: '>', key: 'fee' } } }],
  ['a case tests the sign', 'net', [stopIf('refund < 0'), LIMIT, PAY]],
  ['a case tests the sign of its input', 'net', [stopIf('net <= 0'), LIMIT, PAY]],
  ['a case tests the fee', 'net', [stopIf('amount < {request.fee}'), LIMIT, PAY]],
  ['the approval is always needed', 'net', [BOSS, PAY]],
  ['no step receives it', 'net', [LIMIT, kit.service('note')]],
])('a difference gets no warning if %s', (_, formula, blocks, more) => {
  expect(messagesOf(formula, blocks, more)).toEqual([]);
});
