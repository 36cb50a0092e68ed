/** What has changed in a task since its person saw it, and what becomes of their entries. */

import type { Schemas } from '../api/client';
import { isStored } from '../forms/computed';
import { fieldsOf, formOf, type FormField } from '../forms/schema';
import { isObject, stringifyJson, valueAt } from '../lib/json';
import { inDetail, type Difference } from './changes';

export interface TaskView {
  task: Schemas['RequestTask'];
  request?: Schemas['RequestDetails'];
}

const isSame = (a: unknown, b: unknown) => stringifyJson(a ?? null) === stringifyJson(b ?? null);

/** Returns each value of the page with its field, by a name that is the same in every revision. */
function valuesOf({ task, request }: TaskView): Map<string, [FormField, unknown]> {
  const values = new Map<string, [FormField, unknown]>();
  for (const field of fieldsOf(task.form)) values.set(field.name, [field, field.default]);
  for (const field of fieldsOf({ properties: request?.fieldSchemas }))
    values.set(field.name, [field, valueAt(request?.fields, field.name)]);

  const shown = isObject(task.show) ? task.show : { details: task.show };
  for (const field of fieldsOf({
    properties: Object.fromEntries(Object.keys(shown).map((key) => [key, {}])),
  }))
    values.set(`show ${field.name}`, [field, shown[field.name]]);
  return values.set('the title', [formOf({ title: 'Title' }), task.title]);
}

export function differencesOf(seen: TaskView, current: TaskView): Difference[] {
  const [old, now] = [valuesOf(seen), valuesOf(current)];
  return [...new Map([...old, ...now])].flatMap(([name, [field]]) => {
    const [before = null, after = null] = [old.get(name)?.[1], now.get(name)?.[1]];
    return isSame(before, after) ? [] : inDetail({ label: field.label, field, before, after });
  });
}

/** A form starts a list that has no value with no items. */
const emptyLike = (entry: unknown) => (Array.isArray(entry) ? [] : null);

/**
 * After a return, a form starts with the entries of the previous round, which may be those of another
 * person. Returns the request's own value for each field that starts with a different one. The node
 * supplies those values as `x-stored`, because the page of the request can hide a field.
 */
export function displacedOf({ task }: TaskView): Record<string, unknown> {
  const displaced = fieldsOf(task.form).flatMap(({ name, isReadOnly, default: entry }) => {
    const stored = valueAt(task.form, 'x-stored', name);
    const isOwn = isReadOnly || stored === undefined || isStored(entry, stored ?? emptyLike(entry));
    return isOwn ? [] : [[name, stored] as const];
  });
  return Object.fromEntries(displaced);
}

/** Returns what an untouched form would change in the request. */
export function proposalsOf(view: TaskView): Difference[] {
  const displaced = displacedOf(view);
  return fieldsOf(view.task.form).flatMap((field) => {
    const [before, after = null] = [valueAt(displaced, field.name), field.default];
    return before === undefined ? [] : inDetail({ label: field.label, field, before, after });
  });
}

/** Returns the index in `rows` of each row of `base` that is still there. Rows have no IDs. */
function positionsOf({ fields }: FormField, base: unknown[], rows: unknown[]): Map<number, number> {
  const cellsOf = (row: unknown) =>
    fields.length > 0 ? fields.map(({ name }) => valueAt(row, name)) : [row];
  const textsOf = (row: unknown) => cellsOf(row).map((cell) => stringifyJson(cell ?? null));
  const [before, after] = [base.map(textsOf), rows.map(textsOf)];
  const distance = (from: number, to: number) =>
    after[to]?.filter((cell, at) => cell !== before[from]?.[at]).length ?? Infinity;

  const positions = new Map<number, number>();
  const free = new Set(rows.keys());
  const pair = (limit: number, candidatesOf: (from: number) => Iterator<number>) => {
    for (const from of base.keys().filter((each) => !positions.has(each))) {
      const fits = (to: number) => free.has(to) && distance(from, to) <= limit;
      const to = Iterator.from(candidatesOf(from)).find(fits);
      if (to !== undefined && free.delete(to)) positions.set(from, to);
    }
  };

  // The most similar rows come first. One that shares no cell can only have stayed in its place.
  const width = Math.max(fields.length, 1);
  for (let limit = 0; limit <= width; limit++) {
    pair(limit, (from) => [from].values());
    if (limit < width) pair(limit, () => free.values());
  }
  return positions;
}

/** A row that either side has removed is gone, and those that either has added are there. */
function rebasedRows(item: FormField, typed: unknown[], base: unknown[], current: unknown[]) {
  const origins = new Map([...positionsOf(item, base, typed)].map(([from, to]) => [to, from]));
  const positions = positionsOf(item, base, current);
  const rows = typed.flatMap((row, at) => {
    const from = origins.get(at);
    if (from === undefined) return [row];

    const to = positions.get(from);
    return to === undefined ? [] : [rebased(item, row, base[from], current[to])];
  });

  const known = new Set(positions.values());
  return [...rows, ...current.filter((_, at) => !known.has(at))];
}

/** Keeps what was typed over the value `base`. Every other member and cell is that of `current`. */
export function rebased(
  field: FormField,
  typed: unknown,
  base: unknown,
  current: unknown,
): unknown {
  if (field.isReadOnly) return current;
  if (field.kind === 'object' && isObject(typed) && !isSame(typed, base)) {
    const members = field.fields.map((member) => {
      const [own, old, now] = [typed, base, current].map((each) => valueAt(each, member.name));
      return [member.name, rebased(member, own, old, now)] as const;
    });
    const all = { ...(isObject(current) && current), ...Object.fromEntries(members) };
    return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
  }
  if (isSame(typed, base)) return current;
  if (isSame(current, base) || !field.item) return typed;

  const [own = [], old = [], now = []] = [typed, base, current].map((each): unknown[] =>
    Array.isArray(each) ? each : [],
  );
  return rebasedRows(field.item, own, old, now);
}
