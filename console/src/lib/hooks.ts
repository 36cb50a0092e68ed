import { useEffect, useState } from 'react';
import { useSearchParams } from 'react-router';
import { createStore, useStore } from './store';

const clock = createStore(Date.now());
// Unit tests load components without a page.
if (typeof document !== 'undefined')
  setInterval(() => document.hidden || clock.set(Date.now()), 1000);

/** Returns the current time, and renders again each second. */
export function useNow(): number {
  return Math.max(useStore(clock), Date.now());
}

/** Returns `value` once it has not changed for `delayMs`. */
export function useDebounced<T>(value: T, delayMs: number): T {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), delayMs);
    return () => clearTimeout(timer);
  }, [value, delayMs]);
  return settled;
}

const savers = new Set<() => void>();
// These listeners precede the router's, which removes the page's fields immediately.
if (typeof document !== 'undefined')
  for (const name of ['pagehide', 'popstate'])
    window.addEventListener(name, () => [...savers].forEach((save) => save()));

/** Calls `save` when the page is closed, reloaded, or left by Back, none of which blurs a field. */
export function useLeaving(save: () => void): void {
  useEffect(() => {
    savers.add(save);
    return () => void savers.delete(save);
  });
}

/** Keeps a piece of state in the URL, so that a link or a reload restores it. */
export function useSearchParam(name: string, fallback = ''): [string, (value: string) => void] {
  const [params, setParams] = useSearchParams();
  const set = (value: string) => {
    const next = new URLSearchParams(location.search);
    if (value === fallback) next.delete(name);
    else next.set(name, value);
    setParams(next, { replace: true });
  };
  return [params.get(name) ?? fallback, set];
}
