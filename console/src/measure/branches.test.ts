import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { Schemas } from '../api/client';
import text from '../../test/fixtures/released/leave-request.yaml?raw';
import { buildGraph } from '../diagram/graph';
import { branchesOf } from './branches';

/** Of twelve approvals, two are open and one is overdue. Three runs took the exit `rejected`. */
function shares(source: string): string[] {
  const document: unknown = parse(source);
  const figures: Record<string, object> = {
    approval: { count: 12, failures: 1, waitTime: { count: 10 } },
    'no answer': { count: 1 },
    declined: { count: 3 },
    retried: { count: 7, failures: 4 },
  };
  const tasks = [...buildGraph(document).tasks.values()]
    .filter(({ name }) => name in figures)
    .map(({ name, pointer }) => ({ task: pointer, failures: 0, branches: [], ...figures[name] }));
  return branchesOf(document, tasks as unknown as Schemas['TaskStatistics'][]).map(
    ({ name, share }) => `${name} ${share}`,
  );
}

test('the shares of an approval leave out open tasks and retries', () => {
  const expected = ['Approved or abandoned 0.6', 'Rejected 0.3', 'Deadline passed 0.1'];
  expect(shares(text)).toEqual(expected);
  expect(shares(text.replace(/ +(?=- declined)/, '$&- retried: { call: a }\n$&'))).toEqual(
    expected,
  );
});

test('a deadline that is treated as a rejection counts once', () => {
  expect(shares(text.replace(/ +- clean up.*\n.*\n/, ''))).toEqual([
    'Approved or abandoned 0.7',
    'Rejected 0.2',
    'Deadline passed 0.1',
  ]);
});

test('there are no shares if the rejections cannot be counted', () => {
  expect(shares(text.replace(/- declined:\n( +)/, '$&if: .a\n$1'))).toEqual([]);
});
