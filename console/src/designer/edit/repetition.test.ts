import { expect, test } from 'vitest';
import { applyToValue } from './changes';
import { setMethod } from './repetition';

const definition = (method: string, atMostOnce?: boolean) => ({
  do: [
    {
      send: {
        call: 'http',
        with: { method },
        ...(atMostOnce !== undefined && { metadata: { pawl: { atMostOnce } } }),
      },
    },
  ],
});

test.each([
  ['get', undefined, 'post', true],
  ['post', false, 'patch', false],
  ['POST', true, 'get', undefined],
  ['put', true, 'delete', true],
])('%s with atMostOnce %s becomes %s with %s', (from, before, to, after) => {
  const document = definition(from, before);
  const { changes } = setMethod(document, ['do', 0, 'send'], to);
  expect(changes.reduce<unknown>(applyToValue, document)).toEqual(definition(to, after));
});

test('a harmless request that becomes a POST may repeat', () => {
  const task = { call: 'http', with: { method: 'get' }, metadata: { pawl: { harmless: true } } };
  expect(setMethod(task, [], 'post').changes.reduce<unknown>(applyToValue, task)).toMatchObject({
    metadata: { pawl: { harmless: true, atMostOnce: false } },
  });
});
