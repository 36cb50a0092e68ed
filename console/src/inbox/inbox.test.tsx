import { renderToStaticMarkup } from 'react-dom/server';
import { expect, test } from 'vitest';
import { ApiError } from '../api/client';
import { outcomeOf } from './outcomes';
import { Shown } from './Shown';

test.each([
  ['CONFLICT', 'task-completed', 'b', 'b decided first', true],
  ['CONFLICT', 'task-completed', 'me', 'You have already decided', true],
  ['CONFLICT', 'task-claimed', 'b', 'b has claimed this task', undefined],
  ['NOT_FOUND', 'task-not-found', undefined, 'This task is not open for you', true],
  ['CONFLICT', 'request-id-reused', undefined, undefined, undefined],
])('%s: %s by %s', (code, reason, user, title, isClosed) => {
  const outcome = outcomeOf(new ApiError('', 400, code, 'none', false, reason, { user }), 'me');
  expect([outcome?.title, outcome?.isClosed]).toEqual([title, isClosed]);
});

test.each([
  [{ cause: 'answered', user: 'b' }, 'b decided first'],
  [{ cause: 'withdrawn' }, 'The requester has withdrawn the request'],
  [{ cause: 'other-answer', user: 'b', answer: false }, 'b answered another task with “Rejected”'],
  [{ cause: 'other-answer' }, 'The answer to another task has closed this one'],
])('a task that was closed by %j', (values, title) => {
  const error = new ApiError('', 404, 'NOT_FOUND', 'none', false, 'task-not-found', values);
  expect(outcomeOf(error, 'me')).toMatchObject({ title, isClosed: true });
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
