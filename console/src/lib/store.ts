import { useSyncExternalStore } from 'react';

export interface Store<T> {
  get: () => T;
  set: (value: T) => void;
  subscribe: (listener: () => void) => () => void;
}

/** Creates a value that lives outside React and that components read with `useStore`. */
export function createStore<T>(value: T): Store<T> {
  const listeners = new Set<() => void>();
  return {
    get: () => value,
    set(next) {
      value = next;
      listeners.forEach((listener) => listener());
    },
    subscribe(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
}

export function useStore<T>(store: Store<T>): T {
  return useSyncExternalStore(store.subscribe, store.get);
}

/** Preferences are optional: a browser may deny access to its storage. */
export function readPreference(name: string): string | null {
  try {
    return localStorage.getItem(`pawl.${name}`);
  } catch {
    return null;
  }
}

/** Returns false if the browser did not store the value. */
export function writePreference(name: string, value: string): boolean {
  try {
    localStorage.setItem(`pawl.${name}`, value);
    return true;
  } catch {
    return false;
  }
}
