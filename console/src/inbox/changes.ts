// Puts the changes of a request's fields between its decisions.
import type { Schemas } from '../api/client';
import type { FormField } from '../forms/schema';
import { isObject, stringifyJson, valueAt } from '../lib/json';

type Decision = Schemas['RequestDecision'];
type Change = Schemas['RequestFieldChange'];

/** Both values are undefined if they were too large to record. */
export interface Difference {
  label: string;
  field: FormField;
  before: unknown;
  after: unknown;
  /** A return has brought the value back. */
  restored?: boolean;
}

/**
 * A decision with the changes and the return that it caused, another return, a missed deadline, or
 * the changes of one other moment.
 */
export interface Entry {
  time: string;
  round: number;
  decision?: Decision;
  back?: Schemas['RequestReturn'];
  missed?: Schemas['RequestMissedDeadline'];
  byOperator?: boolean;
  differences: Difference[];
}

/** A table that keeps its number of rows is compared cell by cell. */
export function inDetail(whole: Difference): Difference[] {
  const { label, field, before, after } = whole;
  const columns = field.item?.fields ?? [];
  if (!Array.isArray(before) || !Array.isArray(after)) return [whole];
  if (columns.length === 0 || before.length !== after.length) return [whole];

  return after.flatMap((row, at) =>
    columns
      .map((column) => ({
        ...whole,
        label: `${label} ${at + 1}, ${column.label}`,
        field: column,
        before: valueAt(before[at], column.name) ?? null,
        after: valueAt(row, column.name) ?? null,
      }))
      .filter((cell) => stringifyJson(cell.before) !== stringifyJson(cell.after)),
  );
}

/** A return voids the answers of its round, except the one that has caused it. */
const isCause = ({ decision, back: known }: Entry, back: Schemas['RequestReturn']) =>
  decision?.label !== undefined && decision.label === back.label && !decision.outdated && !known;

export function entriesOf(
  decisions: Decision[],
  changes: Change[],
  fields: FormField[],
  returns: Schemas['RequestReturn'][] = [],
  missedDeadlines: Schemas['RequestMissedDeadline'][] = [],
): Entry[] {
  const entries = decisions.map((decision): Entry => ({
    time: decision.decidedAt,
    round: decision.round,
    decision,
    differences: [],
  }));
  for (const { field: name, changedAt: time, before, after, byOperator, restored } of changes) {
    const field = fields.find((each) => each.name === name);
    const differences = field
      ? inDetail({ label: field.label, field, before, after, restored })
      : [];
    if (differences.length === 0) continue;

    const at = entries.findLastIndex((entry) => entry.time <= time);
    const last = entries[at];
    if (last?.time === time && last.byOperator === byOperator)
      last.differences.push(...differences);
    else entries.splice(at + 1, 0, { time, round: last?.round ?? 1, byOperator, differences });
  }

  const insert = (time: string, entry: Partial<Entry>) => {
    const at = entries.findLastIndex((each) => each.time <= time);
    entries.splice(at + 1, 0, { time, round: entries[at]?.round ?? 1, differences: [], ...entry });
  };
  for (const missed of missedDeadlines) insert(missed.missedAt, { missed });
  for (const back of returns) {
    const last = entries.findLast((each) => each.time <= back.returnedAt);
    if (last && isCause(last, back)) last.back = back;
    else insert(back.returnedAt, { back });
  }
  return entries;
}

/** A return is stored with the answer that causes it, but its person saw the earlier values. */
export function asDecided(
  request: Schemas['RequestDetails'],
  decidedAt?: string,
): Schemas['RequestDetails'] {
  const seen = (request.changes ?? [])
    .filter(({ restored, changedAt }) => restored && changedAt === decidedAt)
    .flatMap(({ field, before }) => (before === undefined ? [] : [[field, before] as const]));
  if (!isObject(request.fields)) return request;
  return { ...request, fields: { ...request.fields, ...Object.fromEntries(seen) } };
}
