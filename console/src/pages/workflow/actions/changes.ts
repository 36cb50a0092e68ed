import { isObject, stringifyJson, valueAt } from '../../../lib/json';

const isSame = (a: unknown, b: unknown) => a !== undefined && stringifyJson(a) === stringifyJson(b);

/** Returns the part of `after` that differs, for a merge by key; undefined if nothing does. */
export function patchOf(before: unknown, after: unknown): unknown {
  if (after === undefined || isSame(before, after)) return undefined;
  if (!isObject(before) || !isObject(after)) return after;
  const changed = Object.entries(after).filter(
    ([key, value]) => !isSame(valueAt(before, key), value),
  );
  return changed.length > 0 ? Object.fromEntries(changed) : undefined;
}

export interface Change {
  name: string;
  before: unknown;
  /** Undefined if the member is removed. */
  after: unknown;
}

/** Lists the members that differ, or the whole value under `name` if it is not an object. */
export function changesOf(name: string, before: unknown, after: unknown): Change[] {
  if (!isObject(before) || !isObject(after))
    return isSame(before, after) ? [] : [{ name, before, after }];
  return Object.keys({ ...before, ...after }).flatMap((key) =>
    changesOf(`${name}.${key}`, valueAt(before, key), valueAt(after, key)),
  );
}
