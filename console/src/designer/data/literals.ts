// Converts between what a user types and the values, names and paths of a definition.
import { plural } from '../../lib/format';
import { stringifyJson, tryParseJson } from '../../lib/json';
import {
  isNumeric,
  numberText,
  readNumber,
  roundingError,
  spacedNumber,
  type Reading,
} from '../../lib/numbers';
import { hasZone, readTime, timeStyle } from '../../lib/time';
import { EditError } from '../edit/source';

function accepted<T>(reading: Reading<T>): T {
  if (reading.error !== undefined) throw new EditError(reading.error);
  return reading.value;
}

export const parseNumber = (text: string, locale?: string) => accepted(readNumber(text, locale));

/** Returns RFC 3339. A time without a zone is in the one that the page shows. */
export function parseTime(text: string): string {
  const time = accepted(readTime(text, timeStyle.get()));
  return hasZone(text) && /^.{10}T\d\d:/.test(text) ? text : new Date(time).toISOString();
}

export function parseDate(text: string): string {
  if (text.includes(':')) throw new EditError('Enter a date without a time, such as 2030-12-31.');
  return new Date(accepted(readTime(text, 'utc'))).toISOString().slice(0, 10);
}

/** Digits in groups are not, because they may be an address or a telephone number. */
function isNumberLiteral(text: string, locale?: string): boolean {
  const plain = text.trim().replace(numberText(0.5, locale).charAt(1), '.');
  if (/^-?[1-9]\d{18,19}$/.test(plain)) return !roundingError(plain);
  return /^-?(0|[1-9]\d{0,17})(\.\d+)?$/.test(plain);
}

/** Reads a number, `true`, `null` and `"5"` as such. Anything else, such as `007`, is text. */
export function parseLiteral(text: string, locale?: string): unknown {
  if (isNumberLiteral(text, locale)) return parseNumber(text, locale);
  const { value } = tryParseJson(text);
  return value === null || typeof value === 'string' || typeof value === 'boolean' ? value : text;
}

export function literalText(value: unknown, locale?: string): string {
  if (isNumeric(value)) return numberText(value, locale);
  const isPlain = typeof value === 'string' && !isNumberLiteral(value, locale);
  return isPlain && parseLiteral(value, locale) === value ? value : stringifyJson(value);
}

export function numberReading(text: string): string | undefined {
  const { value } = readNumber(text);
  return value === undefined ? undefined : `the number ${spacedNumber(value)}`;
}

/** Describes a literal that is a number, or only looks like one. */
export function literalReading(text: string): string | undefined {
  if (isNumberLiteral(text)) return numberReading(text);
  const hasOnlyDigits = /^[+−-]?\p{Nd}[\p{Nd}\s.,'’٫٬e]*$/u.test(text.trim());
  return hasOnlyDigits ? 'text, not as a number' : undefined;
}

const UNITS = { second: 'PT#S', minute: 'PT#M', hour: 'PT#H', day: 'P#D' };

/** Turns "2 days" into "P2D", and a German "1,5h" into "1.5h". */
export function parseDuration(typed: string, locale?: string): string {
  const isCode = /^P|[:{]/.test(typed);
  const text = isCode
    ? typed
    : typed.replace(/\d+([.,'’]\d+)+/g, (number) => String(parseNumber(number, locale)));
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

/** Appends a member or an index to a jq path. */
export function childPath(path: string, key: string | number): string {
  if (typeof key === 'number' || !/^[a-z_]\w*$/i.test(key))
    return `${path}[${JSON.stringify(key)}]`;
  return path === '.' ? `.${key}` : `${path}.${key}`;
}
