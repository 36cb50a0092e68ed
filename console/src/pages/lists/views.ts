import { tryParseJson, valueAt } from '../../lib/json';

export interface View {
  name: string;
  /** The query string of the list's URL. */
  search: string;
}

const isView = (value: unknown): value is View =>
  typeof valueAt(value, 'name') === 'string' && typeof valueAt(value, 'search') === 'string';

/** Reads the stored views, and skips whatever is not one. */
export function parseViews(text: string | null): View[] {
  const { value } = tryParseJson(text ?? '');
  return Array.isArray(value) ? value.filter(isView) : [];
}
