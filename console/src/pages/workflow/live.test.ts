import { expect, test, vi } from 'vitest';
import { api } from '../../api/client';
import { readRun } from './live';

test('the visit is never newer than the data, however late it is answered', async () => {
  let moves = 0;
  const answer = async (route: string) => {
    if (!route.endsWith('/why')) return { status: 'waiting', variables: ++moves };
    await Promise.resolve();
    return { waits: [], visit: String(++moves) };
  };
  vi.spyOn(api, 'get').mockImplementation(answer as never);
  const state = await readRun({ namespace: 'shop', run: 'r' });
  expect(state).toMatchObject({ visit: '1', workflow: { variables: 2 } });
});
