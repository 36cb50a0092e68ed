// Converts between what a user types and the values, names and paths of a definition.
import { plural } from '../../lib/format';
import { stringifyJson, tryParseJson } from '../../lib/json';

/** Reads `5`, `true`, `null` and `"5"` as JSON. Anything else, such as `007`, is text. */
export function parseLiteral(text: string): unknown {
  const { value } = tryParseJson(text);
  if (value === undefined || (typeof value === 'object' && value !== null)) return text;
  const isNumber = typeof value === 'number' || typeof value === 'bigint';
  return isNumber && !/^-?\d{1,18}(\.\d+)?$/.test(text.trim()) ? text : value;
}

export function literalText(value: unknown): string {
  return typeof value === 'string' && parseLiteral(value) === value ? value : stringifyJson(value);
}

const UNITS = { second: 'PT#S', minute: 'PT#M', hour: 'PT#H', day: 'P#D' };

/** Turns "2 days" into "P2D", and returns any other text as it is. */
export function parseDuration(text: string): string {
  const [, count = '', unit] = /^(\d+) *(second|minute|hour|day|week)s?$/i.exec(text) ?? [];
  const name = unit?.toLowerCase() as keyof typeof UNITS | 'week' | undefined;
  if (name === 'week') return `P${Number(count) * 7}D`;
  return name ? UNITS[name].replace('#', count) : text;
}

export function durationText(duration: string): string {
  const count = /\d{1,3}/.exec(duration)?.[0] ?? '0';
  const unit = Object.entries(UNITS).find(([, form]) => form.replace('#', count) === duration);
  return unit ? plural(Number(count), unit[0]) : duration;
}

function wordsOf(text: string): string[] {
  return (
    text
      .normalize('NFKD')
      .replace(/\p{M}/gu, '')
      .replaceAll('ß', 'ss')
      .match(/[a-z\d]+/gi) ?? []
  );
}

/** Turns "Expense approval" into "expense-approval". */
export function definitionName(title: string): string {
  return wordsOf(title).join('-').toLowerCase().slice(0, 63).replace(/-$/, '');
}

/** Turns "Cost centre" into "costCentre", with a number if that name is taken. */
export function memberName(label: string, isTaken: (name: string) => boolean): string {
  const base = wordsOf(label)
    .map((word, index) =>
      index === 0
        ? word.replace(/^[A-Z]+/, (start) => start.toLowerCase())
        : word.replace(/^./, (start) => start.toUpperCase()),
    )
    .join('')
    .replace(/^(?![a-z])/, 'field');
  let name = base;
  for (let number = 2; isTaken(name); number++) name = `${base}${number}`;
  return name;
}

/** Returns the jq for a field as a timestamp. A date means 00:00 UTC. */
export function timestampOfField({ path, format }: { path: string; format?: string }): string {
  return format === 'date' ? `${path} + "T00:00:00Z"` : path;
}

/** Appends a member or an index to a jq path. */
export function childPath(path: string, key: string | number): string {
  if (typeof key === 'number' || !/^[a-z_]\w*$/i.test(key))
    return `${path}[${JSON.stringify(key)}]`;
  return path === '.' ? `.${key}` : `${path}.${key}`;
}
