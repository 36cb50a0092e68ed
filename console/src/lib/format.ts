import { displayValue } from './json';
import { isNumeric, numberText } from './numbers';

const numbers = new Intl.NumberFormat('en-US', { maximumFractionDigits: 1 });

export function formatNumber(value: number | bigint): string {
  return numbers.format(value);
}

/** Returns a value as a form shows and reads it. */
export function plainText(value: unknown): string {
  if (typeof value === 'boolean') return value ? 'Yes' : 'No';
  return isNumeric(value) ? numberText(value) : displayValue(value);
}

/** Returns "1 step" or "3 steps". */
export function plural(count: number, noun: string, nouns = `${noun}s`): string {
  return `${formatNumber(count)} ${count === 1 ? noun : nouns}`;
}

const UNITS = [
  ['d', 86_400],
  ['h', 3600],
  ['m', 60],
  ['s', 1],
] as const;

/** Returns at most two units: "850ms", "4.2s", "3m 20s", "2d 4h". */
export function formatDuration(ms: number): string {
  if (ms < 999.5) return `${Math.max(0, Math.round(ms))}ms`;
  if (ms < 9950) return `${formatNumber(ms / 1000)}s`;
  const seconds = Math.round(ms / 1000);
  const at = UNITS.findIndex(([, size]) => seconds >= size);
  return UNITS.slice(at, at + 2)
    .map(([unit, size], index) => {
      const count = Math.floor((index ? seconds % (UNITS[at]?.[1] ?? 1) : seconds) / size);
      return count ? `${count}${unit}` : '';
    })
    .join(' ')
    .trim();
}

/** Turns the cluster's "PT5400S" into "1 hour 30 minutes", without rounding. */
export function intervalWords(interval = ''): string | undefined {
  const seconds = Number(/^PT([\d.e+-]+)S$/.exec(interval)?.[1]);
  if (!seconds) return undefined;
  if (!Number.isInteger(seconds)) return `${seconds} seconds`;

  const nouns = { d: 'day', h: 'hour', m: 'minute', s: 'second' };
  return UNITS.flatMap(([unit, size], at) => {
    const count = Math.floor((seconds % (UNITS[at - 1]?.[1] ?? Infinity)) / size);
    return count > 0 ? plural(count, nouns[unit]) : [];
  }).join(' ');
}

/** Returns the largest unit only: "5m ago", "in 2h". */
export function formatRelative(time: number, now: number): string {
  const seconds = Math.abs(now - time) / 1000;
  const unit = UNITS.find(([, size]) => seconds >= size);
  if (!unit) return 'now';
  const text = `${Math.floor(seconds / unit[1])}${unit[0]}`;
  return time < now ? `${text} ago` : `in ${text}`;
}

export function formatBytes(bytes: number): string {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${formatNumber(bytes / 1024 ** power)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

/** Turns "step-completed" into "Step completed", and "dryRun" into "Dry run". */
export function sentence(name: string): string {
  const words = name
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .replace(/[-_]/g, ' ')
    .toLowerCase();
  return capitalize(words);
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Returns the name of the task that a pointer such as /do/0/order/try/1/pay refers to. */
export function taskName(pointer: string): string {
  return pointer
    .slice(pointer.lastIndexOf('/') + 1)
    .replace(/^pawl-(?=(code|catch|all|race)$)/, '')
    .replaceAll('~1', '/')
    .replaceAll('~0', '~');
}

/** Returns the task of a wait as a command selects it, with its loop items: /do/0/pay[3]. */
export function taskSelector(wait: { task?: string; items?: number[] }): string | undefined {
  return wait.task && wait.task + (wait.items ?? []).map((index) => `[${index}]`).join('');
}
