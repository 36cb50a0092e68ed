/** Unsent entries. The tab's storage keeps them through a login, which reloads the page. */

import { useState } from 'react';
import { parseJson, stringifyJson } from '../lib/json';
import { useSession } from '../shell/session';

const PREFIX = 'pawl.entries ';

/** Serves a browser that denies access to its storage. */
const memory = new Map<string, unknown>();

function withStorage<T>(action: (storage: Storage) => T): T | undefined {
  try {
    return action(sessionStorage);
  } catch {
    return undefined;
  }
}

export function discardDrafts(): void {
  withStorage((storage) => {
    for (const key of Object.keys(storage)) if (key.startsWith(PREFIX)) storage.removeItem(key);
  });
}

/** Like `useState`, by user and `subject`. The third element discards the stored value. */
export function useFormDraft<T>(subject: string, initial: () => T) {
  const key = `${PREFIX}${subject} ${useSession().name}`;
  const [value, setValue] = useState(() => {
    const stored =
      memory.get(key) ?? withStorage((storage) => parseJson(storage.getItem(key) ?? 'null'));
    return (stored ?? initial()) as T;
  });
  const change = (next: T) => {
    memory.set(key, next);
    withStorage((storage) => storage.setItem(key, stringifyJson(next ?? null)));
    setValue(next);
  };
  const discard = () => {
    memory.delete(key);
    withStorage((storage) => storage.removeItem(key));
  };
  return [value, change, discard] as const;
}
