/** Reads the numbers and times of a query as the page shows them. The cluster reads the rest. */

import { isAmbiguous, readNumber, roundingError, spacedNumber, toAscii } from '../../lib/numbers';
import {
  formatTimestamp,
  hasZone,
  offsetAt,
  readTime,
  spelledTime,
  type TimeStyle,
} from '../../lib/time';

interface Operand {
  field: string;
  isOrdering: boolean;
  text: string;
}

const QUOTED = String.raw`"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'`;
const WORD = String.raw`[^\s"<>!=()]+`;
const PHRASE = String.raw`${WORD}(?:\s+(?!(?:and|or)\b)${WORD})*`;
const COMPARISON = new RegExp(
  String.raw`${QUOTED}|(${WORD})(?:(\s*[<>!=]+\s*)(${QUOTED}|${PHRASE})|(\s+(?:not\s+)?in\s*\()((?:${QUOTED}|[^"')])*))`,
  'gi',
);
const ITEM = new RegExp(String.raw`${QUOTED}|[^\s,]+`, 'g');
const DECIMAL = /^[+-]?\d+(\.\d+)?$/;

const isTime = (field: string) => /^(@startedAt|@finishedAt)$/i.test(field);
const isAttribute = (field: string) => !/^(@.*|status|definition|version|incident)$/i.test(field);
const unquoted = (text: string) => text.replace(/^(["'])(.*)\1$/, '$2');

function mapOperands(query: string, map: (operand: Operand) => string): string {
  return query.replace(COMPARISON, (all, ...groups: (string | undefined)[]) => {
    const [field, operator, text = '', opening, list = ''] = groups;
    if (!field) return all;
    if (operator)
      return field + operator + map({ field, isOrdering: /^[<>]=?$/.test(operator.trim()), text });
    return `${field}${opening}${list.replace(ITEM, (item) => map({ field, isOrdering: false, text: item }))}`;
  });
}

function explicitNumber(text: string, isOrdering: boolean, locale?: string): string {
  const ascii = toAscii(text);
  if (ascii.includes('.') && isAmbiguous(ascii, locale))
    throw new Error(
      `${text} can be read in two ways. Write ${ascii.replace('.', '')}, or ${ascii}0 for the fraction.`,
    );
  if (DECIMAL.test(text)) {
    // A long row of digits also equals the string, which may be an account number.
    const error = (isOrdering || text.includes('.')) && roundingError(text.replace('+', ''));
    if (error) throw new Error(`${error} Put it in quotes to compare text.`);
    return text;
  }
  if (isOrdering && /^\d\d?([./-])\d\d?\1\d{4}\b|^\d\d?\/\d\d?\/\d\d$/.test(ascii))
    throw new Error(`${text} would be compared as text. Write the year first, as in 2030-12-31.`);
  if (!/^[+-]?\d[\d .,'’٫٬]*$/.test(ascii)) return text;
  const { value, error } = readNumber(text, locale);
  if (/^[\d.]+$/.test(text)) {
    // Digits with several points may be a version or an address.
    if (error || (!isOrdering && text.split('.').length === 4)) return text;
    throw new Error(`${text} can be read in two ways. Write ${value}, or "${text}" for the text.`);
  }
  if (error) throw new Error(`Cannot read ${text}. ${error}`);
  return isAmbiguous(String(value), locale) ? `${value}0` : String(value);
}

function explicitTime(text: string, style: TimeStyle, locale?: string): string {
  const bare = unquoted(text);
  const isAge = /^P|^[\d.,]+ *[wdhms]|ago$/i.test(bare);
  if (isAge) return text.replace(/\d+([.,]\d+)+/g, (count) => explicitNumber(count, true, locale));
  if (hasZone(bare) && bare === toAscii(bare)) return text;
  const { value, error } = readTime(bare, style);
  if (value === undefined) throw new Error(`Cannot read ${text}. ${error}`);
  return formatTimestamp(value, offsetAt(value, style));
}

/**
 * Returns a typed query in a form that means the same in every zone and locale, so that it can be
 * shared and saved. Throws if a value is ambiguous.
 */
export function explicitQuery(typed: string, style: TimeStyle, locale?: string): string {
  return mapOperands(typed, ({ field, isOrdering, text }) => {
    if (isTime(field)) return explicitTime(text, style, locale);
    return isAttribute(field) ? explicitNumber(text, isOrdering, locale) : text;
  });
}

/** Describes how the cluster reads the numbers and times of a query. */
export function readingsOf(query: string, style: TimeStyle): string[] {
  const readings: string[] = [];
  mapOperands(query, ({ field, isOrdering, text }) => {
    const time = readTime(unquoted(text), 'utc').value;
    const number = DECIMAL.test(text) ? readNumber(text, 'en').value : undefined;
    if (time !== undefined)
      readings.push(`${field}: ${isTime(field) ? spelledTime(time, style) : `the text ${text}`}`);
    else if (number !== undefined && isAttribute(field))
      readings.push(`${field}: ${spacedNumber(number)}`);
    else if (isOrdering && isAttribute(field) && !isTime(field) && Number.isNaN(Number(text)))
      readings.push(`${field}: the text ${text}`);
    return text;
  });
  return readings;
}
