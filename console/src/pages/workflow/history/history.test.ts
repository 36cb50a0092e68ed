import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Schemas } from '../../../api/client';
import { detailOf, extendHistory, hasEarlier, type History } from './history';

const PAGE = 3;

/** Pages like the API: the newest events of the range, in chronological order. */
function pageOf(length: number, range: { before?: string; after?: string }): Schemas['History'] {
  const [from, to] = [Number(range.after ?? 0), Number(range.before ?? length)];
  const start = Math.max(from, to - PAGE);
  return {
    workflowId: 'w',
    run: 'r',
    status: 'running',
    events: Array.from({ length: to - start }, (_, at) => ({
      event: 'task-completed',
      time: '',
      step: start + at,
    })),
    previous: start > from ? String(start) : null,
    next: String(to),
    truncated: false,
  };
}

test('each event is loaded once and in order, however the run grows meanwhile', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 20 }), fc.array(fc.nat(8)), async (length, growth) => {
      let history: History | undefined;
      const read = (range: object) => Promise.resolve(pageOf((length += growth.pop() ?? 0), range));
      while (growth.length > 0 || !history || hasEarlier(history))
        history = await extendHistory(history, read);
      history = await extendHistory(history, read);
      expect(history.events.map(({ step }) => step)).toEqual([...Array(length).keys()]);
      expect(new Set(history.events.map(({ key }) => key)).size).toBe(length);
      expect(await extendHistory(history, read)).toBe(history);
    }),
  );
});

test('shows the stored details of a compensation in standard terms', () => {
  expect(detailOf({ event: 'step-scheduled', detail: 'undo' })).toBe('compensation');
  expect(detailOf({ event: 'compensation-completed', detail: '2 undone' })).toBe('2 compensated');
  expect(detailOf({ event: 'operator-request', detail: 'undo' })).toBe('undo');
});
