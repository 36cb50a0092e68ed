/** The periods that the statistics cover, in the browser's time zone. */

const HOUR_MS = 3_600_000;

export interface Range {
  from: Date;
  /** Absent: now. */
  until?: Date;
}

/** A period as the URL has it. `first` and `last` are the days of a custom one: 2026-12-31. */
export interface Period {
  id: string;
  first?: string;
  last?: string;
  /** The step of the charts. Absent: it suits the length. */
  interval?: 'day' | 'week' | 'month';
}

const day = (date: Date, offset: number) =>
  new Date(date.getFullYear(), date.getMonth(), date.getDate() + offset);
const monday = (date: Date, offset: number) => day(date, 7 * offset - ((date.getDay() + 6) % 7));
const month = (date: Date, offset: number) =>
  new Date(date.getFullYear(), date.getMonth() + offset);

const recent = (hours: number) => (now: Date) => ({ from: new Date(+now - hours * HOUR_MS) });
const whole = (start: typeof day, offset: number) => (now: Date) => ({
  from: start(now, offset),
  until: start(now, offset + 1),
});

export const CUSTOM = 'custom';

export const PERIODS: { id: string; label: string; at: (now: Date) => Range }[] = [
  { id: '15m', label: 'Last 15 minutes', at: recent(1 / 4) },
  { id: '1h', label: 'Last hour', at: recent(1) },
  { id: '24h', label: 'Last 24 hours', at: recent(24) },
  { id: '7d', label: 'Last 7 days', at: recent(7 * 24) },
  { id: '30d', label: 'Last 30 days', at: recent(30 * 24) },
  { id: '90d', label: 'Last 90 days', at: recent(90 * 24) },
  { id: 'today', label: 'Today', at: whole(day, 0) },
  { id: 'yesterday', label: 'Yesterday', at: whole(day, -1) },
  { id: 'week', label: 'This week', at: whole(monday, 0) },
  { id: 'last-week', label: 'Previous week', at: whole(monday, -1) },
  { id: 'month', label: 'This month', at: whole(month, 0) },
  { id: 'last-month', label: 'Previous month', at: whole(month, -1) },
];

export function formatDay(date: Date): string {
  const parts = [date.getFullYear(), date.getMonth() + 1, date.getDate()];
  return parts.map((part) => String(part).padStart(2, '0')).join('-');
}

function parseDay(text = ''): Date | undefined {
  const date = new Date(`${text}T00:00`);
  return date.getFullYear() >= 1970 && formatDay(date) === text ? date : undefined;
}

/** Returns undefined for a custom period with a missing day, or with its days in the wrong order. */
export function rangeOf({ id, first, last }: Period, now: Date): Range | undefined {
  if (id !== CUSTOM) return PERIODS.find((period) => period.id === id)?.at(now);
  const [from, until] = [parseDay(first), parseDay(last)];
  return from && until && from <= until ? { from, until: day(until, 1) } : undefined;
}

/** Browsers report these former names, which a minimal tzdata package does not have. */
const RENAMED: Record<string, string> = {
  'America/Buenos_Aires': 'America/Argentina/Buenos_Aires',
  'America/Godthab': 'America/Nuuk',
  'America/Indianapolis': 'America/Indiana/Indianapolis',
  'America/Louisville': 'America/Kentucky/Louisville',
  'Asia/Calcutta': 'Asia/Kolkata',
  'Asia/Katmandu': 'Asia/Kathmandu',
  'Asia/Rangoon': 'Asia/Yangon',
  'Asia/Saigon': 'Asia/Ho_Chi_Minh',
  'Atlantic/Faeroe': 'Atlantic/Faroe',
  'Europe/Kiev': 'Europe/Kyiv',
};

export function zoneName(): string {
  const name = Intl.DateTimeFormat().resolvedOptions().timeZone;
  return RENAMED[name] ?? name;
}

/** Returns the browser's offset from UTC at that time: +05:30. */
export function zoneOffset(date: Date): string {
  const minutes = -date.getTimezoneOffset();
  const parts = [Math.floor(Math.abs(minutes) / 60), Math.abs(minutes) % 60];
  return (minutes < 0 ? '-' : '+') + parts.map((part) => String(part).padStart(2, '0')).join(':');
}

/** Returns "Dec 1 – 31, 2026" for whole days, and otherwise includes the times. */
export function formatRange(from: Date, until: Date): string {
  const hasWholeDays = [from, until].every((date) => +date === +day(date, 0));
  return new Intl.DateTimeFormat('en-US', {
    dateStyle: 'medium',
    ...(!hasWholeDays && { timeStyle: 'short', hourCycle: 'h23' }),
  }).formatRange(from, hasWholeDays && until > from ? day(until, -1) : until);
}
