import { expect, test } from 'vitest';

import { parse, stringify } from '../dist/json.js';
import { UndecodedResponse } from '../dist/platform.js';
import { type Outline, parsePoll, stepsOf } from '../dist/worker/inputs.js';
import { encoded, reportsBody } from '../dist/worker/reports.js';

const TEXTS = ['', '\\', '"', '\\"]}', '"input":{', 'é😀'];
const CONTAINERS = [{}, [], [[{ input: [2n ** 63n - 1n] }]], { fence: 0 }, TEXTS];
const VALUES = [...CONTAINERS, ...TEXTS, null, 0, false];
const STEPS = VALUES.flatMap((input) =>
  VALUES.flatMap((other) => [
    { input, checkpoint: other, fence: 'last' },
    { fence: 'first', checkpoint: { input: other }, 'a"input': other, input },
  ]),
);

const outlineOf = (text: string) =>
  parsePoll(new UndecodedResponse(200, Buffer.from(text), () => undefined)) as Outline;

function emptied([key, value]: [string, unknown]): [string, unknown] {
  if (typeof value !== 'object' || value === null) return [key, value];
  return [key, Array.isArray(value) ? [] : {}];
}

test.each([':', ': '])('every input arrives unchanged after %j, and is parsed once', (colon) => {
  const text = stringify({ steps: STEPS, revoked: ['a'] }).replaceAll('t":', `t"${colon}`);
  const { steps } = parse(text) as { steps: object[] };
  const { bytes, ...outline } = outlineOf(text);

  expect(stepsOf(bytes)).toEqual(steps);
  expect(outline).toEqual({
    steps: steps.map((step) => Object.fromEntries(Object.entries(step).map(emptied))),
    revoked: ['a'],
  });
});

test('a truncated response is rejected', () => {
  const text = stringify({ steps: [{ input: { texts: TEXTS } }] });
  for (let end = 0; end < text.length; end++) expect(() => outlineOf(text.slice(0, end))).toThrow();
});

test('short and long results arrive unchanged in one request', () => {
  const outputs = [1, 20_000].map((count) => 'é😀'.repeat(count));
  const expected = outputs.flatMap((output) =>
    outputs.map((turn) => ({ fence: 'f', run: 'r', step: 1, outcome: 'completed', output, turn })),
  );
  const reports = expected.map(({ fence, run, step, output, turn }) => {
    const members = `,"output":"${output}"`;
    return {
      fence,
      run,
      step,
      ending: encoded({ outcome: 'completed', members, turn: `"${turn}"` }),
    };
  });

  const body = reportsBody(structuredClone(reports));
  expect(body).toBeInstanceOf(Uint8Array);
  expect(JSON.parse(body.toString())).toEqual({ reports: expected });
});

test.each([
  ['9007199254740993', 9007199254740993n],
  ['-9007199254740993', -9007199254740993n],
  ['[-10000000000000001]', [-10000000000000001n]],
  [`["${'0'.repeat(32)}", 9007199254740993]`, ['0'.repeat(32), 9007199254740993n]],
  ['{"a":1234567890123456,"b":12345678901234567}', { a: 1234567890123456, b: 12345678901234567n }],
])('%s keeps its digits', (text, value) => {
  for (let i = 0; i < 2; i++) expect(parse(text)).toEqual(value);
});
