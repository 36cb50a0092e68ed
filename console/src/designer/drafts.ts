// Drafts live in the browser's local storage, one entry each, so that tabs never overwrite each
// other's drafts. A draft that cannot be stored stays in memory until the page is closed.
import { newRequestId } from '../api/request';
import { stringAt } from '../diagram/graph';
import { isObject } from '../lib/json';
import { emptyProcess } from './model/palette';
import { render } from './model/text';
import { write } from './model/write';
import { EMPTY_SETUP, type TestSetup } from './testing/setup';

const PREFIX = 'pawl.draft.';

export interface Draft {
  id: string;
  /** The namespace of the page on which it was created. */
  namespace: string;
  /** The text as it is downloaded, with its own line ends. */
  file: string;
  setup: TestSetup;
  /** The deployed version that it was opened from or last deployed as: `namespace/name@version`. */
  basedOn?: string;
  changedAt: number;
}

const unstored = new Map<string, Draft>();

export function storageKey(id: string): string {
  return PREFIX + id;
}

export function readDraft(id: string): Draft | undefined {
  try {
    const stored: unknown = JSON.parse(localStorage.getItem(storageKey(id)) ?? 'null');
    if (unstored.has(id) || !isObject(stored) || typeof stored.file !== 'string')
      return unstored.get(id);
    return {
      id,
      namespace: stringAt(stored, ['namespace']) ?? '',
      file: stored.file,
      setup: { ...EMPTY_SETUP, ...(isObject(stored.setup) && stored.setup) },
      basedOn: stringAt(stored, ['basedOn']),
      changedAt: Number(stored.changedAt) || 0,
    };
  } catch {
    return unstored.get(id);
  }
}

export function writeDraft({ id, ...draft }: Draft): void {
  try {
    localStorage.setItem(storageKey(id), JSON.stringify(draft));
    unstored.delete(id);
  } catch {
    unstored.set(id, { id, ...draft });
  }
}

export function isStored(id: string): boolean {
  return !unstored.has(id);
}

export function deleteDraft(id: string): void {
  unstored.delete(id);
  if (readDraft(id)) localStorage.removeItem(storageKey(id));
}

function storedIds(): string[] {
  try {
    const keys = Object.keys(localStorage).filter((key) => key.startsWith(PREFIX));
    return keys.map((key) => key.slice(PREFIX.length));
  } catch {
    return [];
  }
}

/** Lists the drafts of a namespace, the most recently changed first. */
export function listDrafts(namespace: string): Draft[] {
  return [...new Set([...storedIds(), ...unstored.keys()])]
    .flatMap((id) => readDraft(id) ?? [])
    .filter((draft) => draft.namespace === namespace)
    .sort((a, b) => b.changedAt - a.changedAt);
}

/** Returns the draft that has exactly this text, and creates it if there is none. */
export function draftOf(namespace: string, file: string, basedOn?: string): Draft {
  const existing = listDrafts(namespace).find((draft) => draft.file === file);
  const draft = {
    id: newRequestId(),
    namespace,
    file,
    setup: EMPTY_SETUP,
    ...existing,
    ...(basedOn && { basedOn }),
    changedAt: Date.now(),
  };
  writeDraft(draft);
  return draft;
}

export function emptyBlocks(namespace: string): string {
  const document = { dsl: '1.0.3', namespace, name: 'untitled', version: '1.0.0' };
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  return render(write(emptyProcess(timeZone), { document }));
}

export function emptyDefinition(namespace: string): string {
  return `document:
  dsl: '1.0.3'
  namespace: '${namespace}'
  name: untitled
  version: '1.0.0'
do: []
`;
}

window.addEventListener('beforeunload', (event) => {
  if (unstored.size > 0) event.preventDefault();
});
