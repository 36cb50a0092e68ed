/**
 * Unsent entries. Each tab keeps its own, also through a login, which reloads the page. The browser
 * keeps the latest ones for a new tab, until they expire or the user logs out.
 */

import { useState } from 'react';
import { parseJson, stringifyJson, valueAt } from '../lib/json';
import { useSession } from '../shell/session';

const PREFIX = 'pawl.entries ';
const LIFETIME_MS = 7 * 86_400_000;

/** Serves a browser that denies access to its storage. */
const memory = new Map<string, unknown>();

/** A storage can be denied or full, and an item can be damaged. */
function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

const itemOf = (storage: Storage, key: string) =>
  attempt(() => parseJson(storage.getItem(key) ?? 'null'));

function remove(storage: Storage, isKept: (key: string) => boolean = () => false): void {
  for (const key of Object.keys(storage))
    if (key.startsWith(PREFIX) && !isKept(key)) storage.removeItem(key);
}

function sharedDraft(key: string): unknown {
  remove(
    localStorage,
    (each) => Number(valueAt(itemOf(localStorage, each), 'expiresAt')) > Date.now(),
  );
  return valueAt(itemOf(localStorage, key), 'value');
}

export function discardDrafts(): void {
  attempt(() => remove(sessionStorage));
  attempt(() => remove(localStorage));
}

/** Like `useState`, by user and `subject`. The third element discards the stored value. */
export function useFormDraft<T>(subject: string, initial: () => T) {
  const key = `${PREFIX}${subject} ${useSession().name}`;
  const [value, setValue] = useState(() => {
    const stored =
      memory.get(key) ?? attempt(() => itemOf(sessionStorage, key) ?? sharedDraft(key));
    return (stored ?? initial()) as T;
  });
  const change = (next: T) => {
    const shared = { value: next, expiresAt: Date.now() + LIFETIME_MS };
    memory.set(key, next);
    attempt(() => sessionStorage.setItem(key, stringifyJson(next ?? null)));
    attempt(() => localStorage.setItem(key, stringifyJson(shared)));
    setValue(next);
  };
  const discard = () => {
    memory.delete(key);
    attempt(() => sessionStorage.removeItem(key));
    attempt(() => localStorage.removeItem(key));
  };
  return [value, change, discard] as const;
}
