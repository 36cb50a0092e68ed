import { expect, test } from 'vitest';
import { definitionOf, findingsOf } from '../../../../test/support/engine';
import * as kit from '../../../../test/support/kit';
import type { Block, Exit } from '../process';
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
