import { renderToStaticMarkup } from 'react-dom/server';
import { expect, test } from 'vitest';
import { ApiError } from '../api/client';
import { outcomeOf } from './outcomes';
import { Shown } from './Shown';

const decided = (name: string) => `the task was already completed by "${name}" at 2030-01-01`;

test.each([
  ['CONFLICT', decided('a" at "b'), 'a" at "b decided first', true],
  ['CONFLICT', decided('me'), 'You have already decided', true],
  ['CONFLICT', 'the task is claimed by "b"; nothing', 'b has claimed this task', undefined],
  ['NOT_FOUND', 'you have no open task', 'This task is not open', true],
  ['INVALID', decided('b'), undefined, undefined],
])('%s: %s', (code, message, title, isClosed) => {
  const outcome = outcomeOf(new ApiError(message, 400, code, 'none', false), 'me');
  expect([outcome?.title, outcome?.isClosed]).toEqual([title, isClosed]);
});

test('data is shown as text, including false, zero and keys that are data', () => {
  const value = { orderId: '<b>', paid: false, 'SKU-1': [0, 2n ** 60n], none: null };
  const texts = renderToStaticMarkup(<Shown value={value} />).split(/(?:<[^>]*>)+/);
  expect(texts.join('|')).toBe('|Order id|&lt;b&gt;|Paid|No|SKU-1|0|1152921504606846976|None|–|');
});

test.each([
  ['https://a.example/b_(c)', ['https://a.example/b_(c)']],
  ['See (http://a.example/1), or https://b.example.', ['http://a.example/1', 'https://b.example']],
  ['javascript:alert(1) data:text/html,a //a.example', []],
  ['https://bank.example@other.example', []],
])('the links in %s', (value, links) => {
  expect(renderToStaticMarkup(<Shown value={value} />).match(/(?<=href=")[^"]*/g) ?? []).toEqual(
    links,
  );
});
