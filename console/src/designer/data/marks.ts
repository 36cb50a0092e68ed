// A run stops for a missing value in a request or in `<` and `>`, unless its path has the mark `?`.
import type { DataField } from './available';

export type Markable = Pick<DataField, 'path' | 'type' | 'needsMark'>;

export const markedPath = ({ path, needsMark }: Markable) => (needsMark ? `${path}?` : path);

export const withoutMark = (path: string) => path.replace(/\?$/, '');

/** For a part of a text, where a missing field would appear as "null". */
export function textPath(field: Markable): string {
  const path = markedPath(field);
  if (!field.needsMark) return path;

  // `//` would also replace false.
  return field.type === 'string' || field.type === 'number'
    ? `${path} // ""`
    : `${path} | if . == null then "" else . end`;
}
