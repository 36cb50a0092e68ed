import { expect, test } from 'vitest';

import { parse, stringify } from '../dist/json.js';
import { parsePoll, type PolledStep, withInput } from '../dist/worker/inputs.js';

const TEXTS = ['', '\\', '"', '\\"]}', '"input":{', 'é😀'];
const CONTAINERS = [{}, [], [[{ input: [2n ** 63n - 1n] }]], { inputText: 0 }, TEXTS];
const VALUES = [...CONTAINERS, ...TEXTS, null, 0, false];
const STEPS = VALUES.flatMap((input) =>
  VALUES.flatMap((other) => [
    { input, checkpoint: other },
    { checkpoint: { input: other }, 'a"input': other, input },
  ]),
);

test.each([':', ': '])('every input arrives unchanged after %j', (colon) => {
  const text = stringify({ steps: STEPS, revoked: ['a'] }).replaceAll('t":', `t"${colon}`);
  const { steps, ...others } = parsePoll(text) as { steps: PolledStep[] };
  expect({ steps: steps.map(withInput), ...others }).toEqual(parse(text));

  const unparsed = steps.filter(({ inputText }) => inputText !== undefined);
  expect(unparsed).toHaveLength(2 * CONTAINERS.length * VALUES.length);
});

test('a truncated response is rejected', () => {
  const text = stringify({ steps: [{ input: { texts: TEXTS } }] });
  for (let end = 0; end < text.length; end++) expect(() => parsePoll(text.slice(0, end))).toThrow();
});
