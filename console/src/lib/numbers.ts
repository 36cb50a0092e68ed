/** Reads and shows numbers in the notation of a locale, by default the browser's. */

/** The meaning of typed text, or the reason why it has none. */
export type Reading<T> = { value: T; error?: undefined } | { value?: undefined; error: string };

type Numeric = number | bigint;

const PLAIN = /^-?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i;
/** Thousands, or India's lakhs and crores, with one kind of separator. */
const GROUPED = /^-?(?:[1-9]\d{0,2}(\D)(?:\d{3}\1)*|[1-9]\d?(\D)(?:\d\d\2)+)\d{3}$/;

export const isNumeric = (value: unknown) => typeof value === 'number' || typeof value === 'bigint';

const notations = new Map<string | undefined, { decimal: string; groups: string }>();

function notationOf(locale?: string) {
  let notation = notations.get(locale);
  if (!notation) {
    const sample = (12345.5).toLocaleString(locale, { numberingSystem: 'latn' });
    const decimal = sample.endsWith(',5') ? ',' : '.';
    notation = { decimal, groups: ` '’٬${decimal === ',' ? '.' : sample.charAt(2)}` };
    notations.set(locale, notation);
  }
  return notation;
}

/** Replaces the digits of other scripts, unusual spaces and minus signs, and drops direction marks. */
export function toAscii(text: string): string {
  // Unicode stores the digits of each script in a row, from zero.
  const valueOf = (code: number): number =>
    /\p{Nd}/u.test(String.fromCodePoint(code - 1)) ? valueOf(code - 1) + 1 : 0;
  return text
    .replace(/\p{Nd}/gu, (digit) => String(valueOf(digit.codePointAt(0) ?? 1) % 10))
    .replace(/\p{Bidi_Control}/gu, '')
    .replaceAll('−', '-')
    .replace(/\s/g, ' ')
    .trim();
}

function significantDigits(plain: string): string {
  return plain.replace(/e.*|\D/gi, '').replace(/^0+|0+$/g, '');
}

/** Returns why a number in JSON's notation cannot be stored as a 64-bit integer or a double. */
export function roundingError(plain: string): string | undefined {
  if (/^-?\d+$/.test(plain) && BigInt(plain) >= -(2n ** 63n) && BigInt(plain) < 2n ** 64n)
    return undefined;
  const stored = Number(plain);
  if (!Number.isFinite(stored)) return `${plain} is too large.`;
  if (significantDigits(String(stored)) === significantDigits(plain)) return undefined;
  return `${plain} has too many digits, and would be rounded to ${stored}.`;
}

/** Whether its only separator may group thousands, or be the decimal separator of another locale. */
export function isAmbiguous(text: string, locale?: string): boolean {
  return /^[+-]?[1-9]\d{0,2}[.,]\d{3}$/.test(text) && !text.includes(notationOf(locale).decimal);
}

/** Accepts the locale's notation, and that of JSON where it can mean nothing else. */
export function readNumber(typed: string, locale?: string): Reading<Numeric> {
  const { decimal, groups } = notationOf(locale);
  const text = toAscii(typed)
    .replace(/^\+(?!-)/, '')
    .replace('٫', decimal);
  if (isAmbiguous(text, locale)) {
    // With its zeros, the smaller reading would look like the larger one in another notation.
    const larger = text.replace(/[.,]/, '');
    const smaller = numberText(Number(text.replace(',', '.')), locale);
    const advice = `Enter ${larger} for the thousands, or ${smaller} if the separator marks decimals.`;
    return { error: `${text} can be read in two ways. ${advice}` };
  }
  const [whole = '', ...fraction] = text.split(decimal);
  const [, thousands, separator = thousands] = GROUPED.exec(whole) ?? [];
  const digits = separator && groups.includes(separator) ? whole.replaceAll(separator, '') : whole;
  const joined = [digits, ...fraction].join('.');
  if (!PLAIN.test(joined)) return { error: `Enter a number, such as 1250 or 12${decimal}5.` };
  const plain = joined.replace(/(\d)\.0*$/, '$1');
  const error = roundingError(plain);
  if (error) return { error };
  const isBig = /^-?\d+$/.test(plain) && !Number.isSafeInteger(Number(plain));
  return { value: isBig ? BigInt(plain) : Number(plain) };
}

/** Returns every digit, without groups. `readNumber` reads it back. */
export function numberText(value: Numeric, locale?: string): string {
  return String(value).replace('.', notationOf(locale).decimal);
}

/** Separates thousands with spaces, which no reader takes for a decimal separator. */
const spaced = (digits: string) =>
  digits.replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, '\u00a0'));

export function spacedNumber(value: Numeric, locale?: string): string {
  return spaced(numberText(value, locale));
}

/** Writes an amount with at least two decimals, and then its currency. */
export function formatMoney(amount: Numeric, currency: string, locale?: string): string {
  const decimals = { minimumFractionDigits: 2, maximumFractionDigits: 20 } as const;
  const digits = amount.toLocaleString('en', { ...decimals, useGrouping: false });
  return `${spaced(digits).replace('.', notationOf(locale).decimal)} ${currency}`;
}

/** Returns how a number was read if another country reads it otherwise, as it does 1.250. */
export function doubtfulReading(
  typed: string,
  currency?: string,
  typedLocale?: string,
): string | undefined {
  const { value } = readNumber(typed, typedLocale);
  if (value === undefined || !/^[+-]?[1-9]\d{0,2}[.,٫]\d{3}$/.test(toAscii(typed)))
    return undefined;
  return currency ? formatMoney(value, currency) : spacedNumber(value);
}
