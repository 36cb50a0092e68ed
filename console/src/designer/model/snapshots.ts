// The expressions that save and restore a part of a record. Each takes the record, and gives the
// members that change.
//
// `ID_before` holds the values from before the block ID. Each item has its own, so a correction can
// add and remove items. `KEY_entry` holds a restored entry, in a list because it can be null.
import type { Field } from './process';
import { computeJq } from './record';
import { keysOf, type Part } from './reversals';
import { eachItemJq } from './values';

export function saveJq(since: string, parts: Part[]): string {
  const keys = new Set(parts.flatMap((part) => part.keys));
  const lists = new Set(parts.flatMap((part) => Object.keys(part.lists)));

  // The keys are data here, because an item has no outcome or answers before its first loop.
  const values = `. as $all | ${JSON.stringify([...keys])} | map({(.): $all[.]}) | add`;
  const saved = `${since}_before: (${values})`;
  const items = [...lists].map((key) => {
    const inner = parts.flatMap((part) => part.lists[key] ?? []);
    return `${key}: ${eachItemJq(`.${key}`, `. + ${saveJq(since, inner)}`)}`;
  });
  return `{${[...(keys.size > 0 ? [saved] : []), ...items].join(', ')}}`;
}

interface Restoring {
  since: string;
  zone: string;
  prefilled: Set<string>;
}

export function restoreJq(part: Part, fields: Field[], how: Restoring): string {
  const entered = part.keys.filter((key) => how.prefilled.has(key));
  const items = Object.entries(part.lists).map(([key, item]) => {
    const columns = fields.find((field) => field.key === key)?.columns ?? [];
    const compute = computeJq(columns, how.zone, keysOf(item));
    return `${key}: ${eachItemJq(`.${key}`, `. + (${restoreJq(item, columns, how)})${compute}`)}`;
  });
  const members = [
    ...part.keys.map((key) => `${key}: $old.${key}`),
    ...entered.map((key) => `${key}_entry: (.${key}_entry // [.${key}])`),
    ...items,
  ];
  const changed = `{${members.join(', ')}}`;
  if (part.keys.length === 0) return changed;

  // A new item has no snapshot, and neither has a run that has migrated past it.
  const empty = part.empty.map((key) => `${key}: null`).join(', ');
  return `(. + {${empty}} + (.${how.since}_before // {})) as $old | ${changed}`;
}

export const WITHOUT_SNAPSHOTS =
  'delpaths([keys[] | select(endswith("_before") or endswith("_entry")) | [.]])';

/** Returns a filter that removes the snapshots and prefills from a record and its items. */
export function tidyJq(fields: Field[]): string {
  const lists = fields
    .filter(({ outcomes }) => outcomes)
    .map(({ key, columns = [] }) => `${key}: ${eachItemJq(`.${key}`, tidyJq(columns))}`);
  return WITHOUT_SNAPSHOTS + (lists.length > 0 ? ` + {${lists.join(', ')}}` : '');
}
