/** Durations, which the SDK takes as milliseconds or from `Temporal`, and sends as milliseconds. */

/** A `Temporal.Duration`. This type does not need the declarations of `Temporal`. */
interface TemporalDuration {
  readonly [Symbol.toStringTag]: 'Temporal.Duration';
  readonly years: number;
  readonly months: number;
  total(options: { unit: 'milliseconds'; relativeTo: string }): number;
  toString(): string;
}

/** A number of milliseconds, or a `Temporal.Duration` without years and months. */
export type Duration = number | TemporalDuration;

type InMs<Value> = Value extends TemporalDuration ? number : Value;

/** Weeks need a starting date. From any date without a time zone, a day has 24 hours. */
const ANY_DATE = '2000-01-01';

/** Also recognises the objects of a polyfill, and those of another realm, as in Jest. */
function isTemporal(value: unknown): value is TemporalDuration {
  return (value as TemporalDuration | undefined)?.[Symbol.toStringTag] === 'Temporal.Duration';
}

/** Converts a `Temporal.Duration`, and leaves any other value for the caller to check. */
export function toMs<Value>(value: Value): InMs<Value> {
  if (!isTemporal(value)) return value as InMs<Value>;
  if (value.years !== 0 || value.months !== 0) {
    throw new RangeError(`the duration ${value.toString()} has no fixed length; use days or weeks`);
  }

  return Math.ceil(value.total({ unit: 'milliseconds', relativeTo: ANY_DATE })) as InMs<Value>;
}

/** Applies `toMs` to each member, and keeps their order. */
export function membersToMs<Members extends object>(
  members: Members,
): { [Key in keyof Members]: InMs<Members[Key]> } {
  const entries = Object.entries<unknown>(members as Record<string, unknown>);
  return Object.fromEntries(entries.map(([key, value]) => [key, toMs(value)])) as never;
}
