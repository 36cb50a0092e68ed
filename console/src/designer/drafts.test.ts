import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test, vi } from 'vitest';
import { parseSource } from './edit/source';
import { read } from './model/read';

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

// tests/compat/stored/record.py wrote these with the designer of each release that has blocks.
const SAMPLES = fileURLToPath(new URL('../../../tests/compat/stored/samples', import.meta.url));

interface Sample {
  storage: Record<string, string>;
  blocks: Record<string, unknown>;
}

test('the drafts of blocks open as the same blocks', async () => {
  const { readDraft } = await import('./drafts');
  const archives = readdirSync(SAMPLES)
    .map((release) => `${SAMPLES}/${release}/drafts.tar.zst`)
    .filter(existsSync);
  expect(archives).not.toEqual([]);

  for (const archive of archives) {
    const json = execFileSync('tar', ['-xOf', archive], { encoding: 'utf8', maxBuffer: Infinity });
    const { storage, blocks } = JSON.parse(json) as Sample;
    Object.assign(entries, storage);

    for (const [id, process] of Object.entries(blocks)) {
      const draft = readDraft(id);
      expect(draft).toMatchObject(JSON.parse(storage[`pawl.draft.${id}`] ?? '') as object);

      // A release does not mark the processes of its own format.
      const opened = read(parseSource(draft?.file ?? '').value);
      expect({ ...opened, format: undefined }).toEqual(process);
    }
  }
});
