// A schedule in words, as a cron expression, and as its next times.
import { isObject, valueAt } from '../../lib/json';
import type { Schedule } from './process';

export const WEEKDAYS = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
export const MONTHS = Array.from({ length: 12 }, (_, month) =>
  new Date(2001, month, 15).toLocaleString('en', { month: 'long' }),
);

const DAY_MS = 86_400_000;

function clockOf({ at }: Schedule): [hour: number, minute: number] {
  const [hour = 0, minute = 0] = at.split(':').map(Number);
  return [hour, minute];
}

export function cronOf(schedule: Schedule): string {
  const { every, day, month = 1 } = schedule;
  const [hour, minute] = clockOf(schedule);
  const weekday = every === 'week' ? day : every === 'working day' ? '1-5' : '*';
  const date = every === 'year' ? [day, month] : [every === 'month' ? day : '*', '*'];
  return [minute, every === 'hour' ? '*' : hour, ...date, weekday].join(' ');
}

export function scheduleWords({ every, at, day, month = 1 }: Schedule): string {
  if (every === 'hour') return `Every hour at minute ${Number(at.slice(3))}`;
  if (every === 'month') return `On day ${day} of every month at ${at}`;
  if (every === 'year') return `Every year on ${MONTHS[month - 1]} ${day} at ${at}`;
  return `Every ${every === 'week' ? WEEKDAYS[day] : every} at ${at}`;
}

/** Returns the next times on the clocks of the zone, each as if it were a time in UTC. */
export function nextTimes(schedule: Schedule, zone: string, now: number, count: number): number[] {
  const { every, day, month = 1 } = schedule;
  const [hour, minute] = clockOf(schedule);
  const hours = every === 'hour' ? [...Array(24).keys()] : [hour];
  // Swedish is the locale that writes a time as ISO 8601 does.
  const clock = new Date(now).toLocaleString('sv', { timeZone: zone }).replace(' ', 'T');
  const local = Date.parse(`${clock}Z`);

  const times: number[] = [];
  const first = local - (local % DAY_MS);
  const last = first + count * 366 * DAY_MS;
  for (let start = first; times.length < count && start <= last; start += DAY_MS) {
    const date = new Date(start);
    if (every === 'working day' && date.getUTCDay() % 6 === 0) continue;
    if (every === 'week' && date.getUTCDay() !== day) continue;
    if (every === 'month' && date.getUTCDate() !== day) continue;
    if (every === 'year' && (date.getUTCDate() !== day || date.getUTCMonth() + 1 !== month))
      continue;
    const ofDay = hours.map((each) => start + (each * 60 + minute) * 60_000);
    times.push(...ofDay.filter((time) => time > local));
  }
  return times.slice(0, count);
}

/**
 * Older designs omit a start that is over an hour late. Returns the definition without that
 * setting, as the next edit writes it.
 */
export function withoutOldCatchUp(definition: unknown): unknown {
  const path = ['document', 'metadata', 'pawl', 'schedule'];
  if (valueAt(definition, ...path, 'catchUp') !== 'PT1H') return definition;

  const without = (value: unknown, [key, ...rest]: string[]): unknown => {
    if (!isObject(value)) return value;
    if (key !== undefined) return { ...value, [key]: without(value[key], rest) };
    return Object.fromEntries(Object.entries(value).filter(([name]) => name !== 'catchUp'));
  };
  return without(definition, path);
}
