import { afterAll, expect, test, vi } from 'vitest';

// The local storage of a browser, as each release wrote it. Add entries, but never change one.
const RELEASED = {
  'pawl.draft.of-0.2.0': JSON.stringify({
    namespace: 'shop',
    file: '# Größe\r\ndo: []\r\n',
    setup: {
      mode: 'file',
      input: '{ id: 7 }',
      events: '- { type: paid }',
      mocks: { charge: { outcome: 'flaky', output: '{ ok: true }', error: 'timeout' } },
      file: 'scenarios: []',
    },
    changedAt: 1_700_000_000_000,
  }),
  'pawl.draft.of-0.3.0': JSON.stringify({
    namespace: 'shop',
    file: 'do: []\n',
    setup: {
      mode: 'mocks',
      input: '{}',
      events: '',
      mocks: {},
      tasks: { charge: { outcome: 'lost', output: '', error: 'communication' } },
      file: '',
    },
    changedAt: 1_600_000_000_000,
  }),
  'pawl.draft.of-0.4.0': JSON.stringify({
    namespace: 'shop',
    file: 'document: { metadata: { pawl: { defaults: safe } } }\ndo: []\n',
    setup: {
      mode: 'mocks',
      input: '{}',
      events: '',
      mocks: {},
      tasks: {
        paid: { outcome: 'succeed', output: '{}', error: '', after: 'PT2H' },
        check: { outcome: 'succeed', output: '{ approved: false }', error: '', thenApproves: true },
      },
      file: '',
    },
    basedOn: 'shop/order@1.2.0',
    changedAt: 1_500_000_000_000,
  }),
};

const entries: Record<string, string> = { ...RELEASED };
const methods = { getItem: (key: string) => entries[key] ?? null };
vi.stubGlobal('localStorage', Object.setPrototypeOf(entries, methods));
vi.stubGlobal('window', new EventTarget());
afterAll(() => vi.unstubAllGlobals());

test('the drafts of every release open whole', async () => {
  const { listDrafts } = await import('./drafts');
  expect(listDrafts('shop')).toMatchObject(
    Object.entries(RELEASED).map(([key, text]) => ({
      id: key.replace('pawl.draft.', ''),
      ...(JSON.parse(text) as object),
    })),
  );
});
