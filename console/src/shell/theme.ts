import { createStore, readPreference, writePreference } from '../lib/store';

type Theme = 'light' | 'dark';

const system = matchMedia('(prefers-color-scheme: dark)');

function preferredTheme(): Theme {
  const chosen = readPreference('theme');
  if (chosen === 'light' || chosen === 'dark') return chosen;
  return system.matches ? 'dark' : 'light';
}

export const theme = createStore<Theme>(preferredTheme());

export function toggleTheme(): void {
  theme.set(theme.get() === 'dark' ? 'light' : 'dark');
  writePreference('theme', theme.get());
}

/** Applies the theme, and follows the system's until the user chooses one. */
export function initTheme(): void {
  const apply = () => (document.documentElement.dataset.theme = theme.get());
  apply();
  theme.subscribe(apply);
  system.addEventListener('change', () => theme.set(preferredTheme()));
}
