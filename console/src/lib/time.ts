import { createStore, readPreference, writePreference } from './store';

export type TimeStyle = 'local' | 'utc' | 'relative';

const stored = readPreference('times');

export const timeStyle = createStore<TimeStyle>(
  stored === 'utc' || stored === 'relative' ? stored : 'local',
);
timeStyle.subscribe(() => writePreference('times', timeStyle.get()));

/** Returns the minutes east of UTC at that time, which daylight saving changes. */
export function offsetAt(time: number, style: TimeStyle): number {
  return style === 'utc' ? 0 : -new Date(time).getTimezoneOffset();
}

const shifted = (time: number, offset: number) => new Date(time + offset * 60_000).toISOString();

/** Returns "14:30:05.120". */
export function formatClock(time: number, offset: number): string {
  return shifted(time, offset).slice(-13, -1);
}

/** Returns "2026-12-01 14:30:05 UTC+5:30". */
export function formatAbsolute(time: number, offset: number): string {
  const size = formatClock(0, Math.abs(offset))
    .slice(0, 5)
    .replace(/^0|:00$/g, '');
  const zone = offset === 0 ? 'UTC' : `UTC${offset > 0 ? '+' : '-'}${size}`;
  return `${shifted(time, offset).slice(0, -5).replace('T', ' ')} ${zone}`;
}
