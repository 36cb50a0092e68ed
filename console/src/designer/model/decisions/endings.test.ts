import { expect, test } from 'vitest';
import { designOf } from '../../blocks/context';
import { accept } from '../acceptance';
import { withoutOrphans } from '../defaults';
import {
  after,
  answer,
  body,
  each,
  field,
  finish,
  first,
  group,
  person,
  processOf,
  refused,
  request,
  service,
  stop,
} from '../../../../test/support/kit';
import type { Block, Exit } from '../process';
import { definitionOf } from '../../../../test/support/engine';
import { read } from '../read';
import { removeBlock, withIds } from '../tree';
import { doubtfulEndings, processEndings } from './endings';

const LINES = field('lines', 'list', { columns: [field('item')] });
const withBlocks = (...blocks: Block[]) => processOf([LINES], blocks, 'Done');
const boss = (...no: (Block | Exit)[]) => person('boss', {}, answer('Yes'), answer('No', ...no));

const PAY = service('pay');
const BOOK = service('book', { undo: request('cancel') });
const BOSS = boss(stop('No'));
const VETO = boss({ kind: 'stop', outcome: 'No', endsRequest: true });

test.each<[string, Block[]]>([
  ['pay stays?, book undone', [PAY, BOOK, BOSS]],
  ['pay stays, book stays', [PAY, BOOK, boss(finish('No'))]],
  ['pay stays', [boss(PAY, stop('No')), BOOK]],
  [
    '',
    [
      person(
        'boss',
        {},
        answer('No', stop('No')),
        answer('Yes', PAY),
        answer('Again', { kind: 'back', to: 'boss' }),
      ),
    ],
  ],
  ['', [service('render', { harmless: true }), BOSS]],
  ['', [service('pay', {}, refused(stop('No')))]],
  ['book undone?', [BOOK, first('trip', after('9 days')), BOSS]],
  ['book stays', [{ ...each('e', 'lines', BOOK), final: true } as Block, BOSS]],
  ['book undone', [PAY, each('e', 'lines', BOOK, BOSS)]],
  ['pay stays?, book undone', [PAY, each('e', 'lines', VETO, BOOK)]],
  ['book undone', [group('g', body(BOOK), after('1 days', finish('Late')))]],
])('the first ending has "%s", where ? is a doubt (%#)', (expected, blocks) => {
  const words = processEndings(designOf(withBlocks(...blocks)))[0]?.effects.map(
    ({ step, isUndone, doubt }) => `${step.id} ${isUndone ? 'undone' : 'stays'}${doubt ? '?' : ''}`,
  );
  expect(words?.join(', ')).toBe(expected);
});

test('an acceptance follows its blocks, and covers no later ending', () => {
  const process = withBlocks(PAY, BOSS);
  const accepted = accept(process, doubtfulEndings(designOf(process))[0]?.doubts ?? []);
  expect(read(definitionOf(accepted))?.accepted).toHaveLength(2);
  expect(doubtfulEndings(designOf(withIds(accepted, new Map([['boss', 'chief']]))))).toEqual([]);
  expect(withoutOrphans(accepted, removeBlock(accepted, 'boss')).accepted).toBeUndefined();

  const longer = { ...accepted, blocks: [PAY, BOSS, person('form')] };
  expect(doubtfulEndings(designOf(longer))).toMatchObject([
    { doubts: [{ text: 'It stays after "form: Deadline".' }] },
  ]);
});
