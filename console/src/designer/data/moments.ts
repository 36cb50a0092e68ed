// A point in time that is computed from a field or from now, and the jq that stands for it.
import { valueAt, type Task } from '../../diagram/graph';
import { isPath } from './conditions';

export const MOMENT_UNITS = { days: 'day', workdays: 'working day', months: 'month' };

export interface Moment {
  /** A path, or `now`. */
  from: string;
  count: number;
  unit: keyof typeof MOMENT_UNITS;
  /** Dates that are not working days. */
  holidays: string[];
  /** The local time of day, such as `09:00`. If it is empty, the time of `from` stays. */
  time: string;
  zone: string;
}

/** The jq before and after a moment. A timeout is a duration: the time that is left until then. */
const USES = {
  timeout: ['{ seconds: ([(', ' | fromdate) - $task.startedAt.epoch.seconds, 1] | max | ceil) }'],
  day: ['', ' | fromdate | strftime("%F"; ZONE)'],
  time: ['', ''],
} as const;

export type MomentUse = keyof typeof USES;

const ADD = String.raw`add_(days|workdays|months)\((-?\d+); (?:\[([-\d", ]*)\]; )?"([\w/+:-]+)"\)`;
const MOMENT = new RegExp(String.raw`[ (]([$.].*?|now) \| ${ADD}(?: \| at_time\("([\d:]+)")?`);

export function momentFrom(from: string, rest: Partial<Moment> = {}): Moment {
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  return { from, count: 0, unit: 'days', holidays: [], time: '', zone, ...rest };
}

export function momentText(moment: Moment, use: MomentUse): string {
  const { from, count, unit, holidays } = moment;
  const zone = JSON.stringify(moment.zone);
  const except = unit === 'workdays' && holidays.length > 0 ? `${JSON.stringify(holidays)}; ` : '';
  // Without a time, `fromdate` would read a date in UTC, which is the day before in America.
  const time = use === 'day' ? '12:00' : moment.time;
  const at = time && ` | at_time("${time}"; ${zone})`;
  const [before, after] = USES[use];
  const sum = `${from} | add_${unit}(${count}; ${except}${zone})`;
  return `\${ ${before}${sum}${at}${after.replace('ZONE', zone)} }`;
}

/** Returns undefined unless `momentText` writes exactly this value. */
export function parseMoment(value: unknown): (Moment & { use: MomentUse }) | undefined {
  const [, from = '', unit, count, dates = '', zone = '', time = ''] =
    MOMENT.exec(typeof value === 'string' ? value : '') ?? [];
  if (from !== 'now' && !isPath(from)) return undefined;
  const holidays = dates.match(/[\d-]+/g) ?? [];
  const moment = { from, count: Number(count), unit: unit as Moment['unit'], holidays, time, zone };
  const use = (Object.keys(USES) as MomentUse[]).find((each) => momentText(moment, each) === value);
  return use && { ...moment, use };
}

/** Reads a period that depends on the calendar, such as "3 working days" or "1 month". */
export function typedMoment(text: string): Moment | undefined {
  const [, count, unit] =
    /^(\d+) *((?:work(?:ing)?|business|week) ?day|month|year)s?$/.exec(text.toLowerCase()) ?? [];
  if (unit === undefined) return undefined;
  return momentFrom('now', {
    count: Number(count) * (unit === 'year' ? 12 : 1),
    unit: unit.endsWith('day') ? 'workdays' : 'months',
  });
}

/** Returns the moment of a task that only calculates a date. */
export const dateOf = ({ body }: Task) =>
  Object.keys(body.set ?? {}).length === 1
    ? parseMoment(valueAt(body, ['set', 'date']))
    : undefined;
