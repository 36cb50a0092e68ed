/** The time of a delayed start, which the SDK takes as a `Date` or from `Temporal`. */
import { invalid } from './errors.js';

/** A `Temporal.Instant` or `Temporal.ZonedDateTime`. This type needs no declarations of those. */
interface TemporalInstant {
  readonly epochMilliseconds: number;
}

export interface StartAtOption {
  /** Delays the run's first task until this time. After a past time, it begins immediately. */
  startAt?: Date | TemporalInstant | undefined;
}

/** `JSON.stringify` would turn an invalid `Date` into null, and a plain time has no zone. */
export function writeStartAt(time: StartAtOption['startAt']): string | undefined {
  if (time === undefined) return undefined;

  // A `Date` of another realm, as in Jest, is no instance of this one's.
  const given = time as Partial<Date & TemporalInstant> | null;
  const date = new Date(given?.epochMilliseconds ?? given?.getTime?.() ?? NaN);
  if (Number.isNaN(date.getTime())) {
    throw invalid('startAt must be a valid Date, Temporal.Instant or Temporal.ZonedDateTime');
  }
  return date.toISOString();
}
