import { expect, test } from 'vitest';
import { collectedFacts, loopFacts } from './loops';

test('inner loops do not displace an outer one', () => {
  const inner = [0, 1, 2, 3].map((item) => ({ task: '/in', items: [item], finished: 0, total: 1 }));
  const facts = loopFacts([...inner, { task: '/do/0/each', items: [], finished: 40, total: 100 }]);
  expect(facts).toHaveLength(4);
  expect(facts.slice(0, 2)).toEqual([
    ['Loop each', '40 of 100 items finished'],
    ['Loop in[0]', '0 of 1 item finished'],
  ]);
});

test('a dry run shows the room for results', () => {
  const loop = { task: '/each', items: [], results: 3, remainingBytes: 2048, remainingNodes: 9 };
  expect(collectedFacts([loop])).toEqual([['Results of each', '3 kept; room for 2 KiB']]);
});
