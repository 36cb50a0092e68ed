/** A large member of a value reaches the console as a summary, which must never be sent back. */

import { formatBytes, plural } from './format';
import { isObject, valueAt } from './json';

export interface Summary {
  type: string;
  length: number;
  bytes: number;
  id: string;
}

const UNITS: Record<string, string> = { array: 'item', object: 'member', string: 'character' };

function summaryOf(value: unknown): Summary | undefined {
  const summary = valueAt(value, '$large');
  if (!isObject(summary) || Object.keys(value as object).length > 1) return undefined;

  const { type, length, bytes, id } = summary;
  const isComplete =
    typeof type === 'string' && typeof length === 'number' && typeof bytes === 'number';
  return isComplete && typeof id === 'string' && /^[0-9a-f]{64}$/.test(id)
    ? { type, length, bytes, id }
    : undefined;
}

/** Returns the summaries in a value, each with a path such as "data.rows" or "pages[2]". */
export function summariesIn(value: unknown, path = ''): [path: string, summary: Summary][] {
  if (typeof value !== 'object' || value === null) return [];
  const summary = summaryOf(value);
  if (summary) return [[path, summary]];

  const pathOf = (key: string) =>
    Array.isArray(value) ? `${path}[${key}]` : `${path}${path && '.'}${key}`;
  return Object.entries(value).flatMap(([key, part]) => summariesIn(part, pathOf(key)));
}

/** Returns "array of 200,000 items, 46 MiB". */
export function describeSummary({ type, length, bytes }: Summary): string {
  return `${type} of ${plural(length, UNITS[type] ?? 'item')}, ${formatBytes(bytes)}`;
}

/** Returns a copy in which `replace` has replaced each summary. */
export function replaceSummaries(value: unknown, replace: (summary: Summary) => unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const summary = summaryOf(value);
  if (summary) return replace(summary);

  if (Array.isArray(value)) return value.map((part) => replaceSummaries(part, replace));
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [key, replaceSummaries(part, replace)]),
  );
}
