// Formulas such as `sum(lines.amount) * 1.19`. They are calculated as fractions of integers, and
// rounded once, half away from zero.
import { isNumeric, type Field } from './process';

/** The message is for the analyst. */
export class FormulaError extends Error {}

export type Formula =
  | { op: 'number' | 'text'; text: string }
  | { op: 'field'; field: Field; column?: Field }
  | { op: '+' | '-' | '*' | '/' | '&'; left: Formula; right: Formula }
  | { op: 'call'; name: string; values: Formula[] };

type Naming = 'key' | 'label';

interface Token {
  text: string;
  field?: Field;
  column?: Field;
}

const nameOf = ({ field, column }: Token, naming: Naming) =>
  [field, column].flatMap((each) => each?.[naming] ?? []).join('.');

/** A label can contain spaces and operators, so the longest name that matches is taken. */
function tokensOf(text: string, fields: Field[], naming: Naming): Token[] {
  const names = fields
    .flatMap((field) => [{ field }, ...(field.columns ?? []).map((column) => ({ field, column }))])
    .map((each) => ({ ...each, text: nameOf({ ...each, text: '' }, naming).toLowerCase() }))
    .sort((a, b) => b.text.length - a.text.length);
  const tokens: Token[] = [];
  for (let rest = text; rest !== '';) {
    const lower = rest.toLowerCase();
    const name = names.find(
      (each) =>
        each.text !== '' &&
        lower.startsWith(each.text) &&
        !/^[\p{L}\d(]/u.test(rest.slice(each.text.length)),
    );
    const [other = rest] = /^("[^"]*"|\d+(\.\d+)?|[\p{L}\d]+|\s+|[^])/u.exec(rest) ?? [];
    const length = name?.text.length ?? other.length;
    tokens.push({ ...name, text: rest.slice(0, length) });
    rest = rest.slice(length);
  }
  return tokens;
}

/** Translates between the labels that the analyst types and the keys that are stored. */
export function respell(text: string, fields: Field[], to: Naming): string {
  return tokensOf(text, fields, to === 'key' ? 'label' : 'key')
    .map((token) => (token.field ? nameOf(token, to) : token.text))
    .join('');
}

export function inputsOf({ formula, table }: Field, fields: Field[]): string[] {
  const named = tokensOf(formula ?? '', fields, 'key').flatMap(({ field }) => field?.key ?? []);
  return [...new Set([...named, ...(table?.inputs ?? [])])];
}

/** Like `inputsOf`, and also `LIST.COLUMN` for each column that the formula names. */
export function inputPathsOf(field: Field, fields: Field[]): string[] {
  const columns = tokensOf(field.formula ?? '', fields, 'key').filter(({ column }) => column);
  return [...inputsOf(field, fields), ...columns.map((token) => nameOf(token, 'key'))];
}

export function parseFormula(text: string, fields: Field[]): Formula {
  const tokens = tokensOf(text, fields, 'key').filter((token) => token.text.trim() !== '');
  const take = (...texts: string[]) =>
    texts.includes(tokens[0]?.text ?? '') ? tokens.shift()?.text : undefined;
  const close = <T>(value: T): T => {
    if (!take(')')) throw new FormulaError('A closing parenthesis is missing.');
    return value;
  };

  const operand = (): Formula => {
    if (take('(')) return close(level(0));
    if (take('-')) return { op: '-', left: { op: 'number', text: '0' }, right: operand() };
    const token = tokens.shift();
    if (!token) throw new FormulaError('The formula is incomplete.');
    if (token.field) return { op: 'field', field: token.field, column: token.column };
    if (/^\d{1,15}(\.\d{1,6})?$/.test(token.text)) return { op: 'number', text: token.text };
    if (/^".*"$/s.test(token.text)) return { op: 'text', text: token.text.slice(1, -1) };
    if (!take('(')) throw new FormulaError(`"${token.text}" is not a field.`);

    const values = [];
    if (tokens[0]?.text !== ')')
      do values.push(level(0));
      while (take(','));
    return close({ op: 'call', name: token.text.toLowerCase(), values });
  };
  const LEVELS = [['&'], ['+', '-'], ['*', '/']];
  const level = (depth: number): Formula => {
    const operators = LEVELS[depth];
    if (!operators) return operand();
    let left = level(depth + 1);
    for (let op; (op = take(...operators));)
      left = { op: op as '+', left, right: level(depth + 1) };
    return left;
  };

  const formula = level(0);
  if (tokens[0]) throw new FormulaError(`"${tokens[0].text}" is not expected there.`);
  return formula;
}

/** The divisor is a constant until the formula divides. */
interface Fraction {
  kind: 'number';
  top: string;
  bottom: bigint | string;
  currency?: string;
}
type Value = Fraction | { kind: 'date' | 'text'; jq: string };

export const scaleOf = ({ type }: Field): bigint =>
  type === 'money' ? 100n : type === 'number' ? 10_000n : 1n;

// An integer beyond 64 bits silently loses digits, and so does an amount beyond 15.
const DEFINITIONS = {
  exact: 'def exact: if fabs < 4e18 then . else error("a number is too large") end;',
  over:
    'def over($n; $d): ($n % $d) as $r | (($n - $r) / $d | round) + ' +
    '(if ($r | abs) * 2 < ($d | abs) then 0 elif ($n < 0) == ($d < 0) then 1 else -1 end)' +
    ' | if fabs < 1e15 then . else error("a number is too large") end;',
};

/** Returns what has to precede the expressions of formulas. */
export const definitionsFor = (jq: string) =>
  (jq.includes('| exact)') ? `${DEFINITIONS.exact} ` : '') +
  (jq.includes('over(') ? `${DEFINITIONS.over} ` : '');

function times(a: bigint | string, b: bigint | string): bigint | string {
  if (typeof a === 'bigint' && typeof b === 'bigint' && a * b < 10n ** 18n) return a * b;
  if (a === 1n || b === 1n) return a === 1n ? b : a;
  return `(${a} * ${b} | exact)`;
}

function scaled(field: Field): Fraction {
  const bottom = scaleOf(field);
  const top = `(.${field.key}${bottom > 1n ? ` * ${bottom}` : ''} | round | exact)`;
  return { kind: 'number', top, bottom, currency: field.currency };
}

function numberOf(value: Value): Fraction {
  if (value.kind !== 'number') throw new FormulaError(`A ${value.kind} is used as a number.`);
  return value;
}

/** Returns the value as a whole number of `1 / scale`. */
function rounded({ top, bottom }: Fraction, scale: bigint): string {
  const isReducible = typeof bottom === 'bigint' && bottom % scale === 0n;
  return isReducible ? `over(${top}; ${bottom / scale})` : `over(${times(top, scale)}; ${bottom})`;
}

function sameCurrency(a: Fraction, b: Fraction): string | undefined {
  if (a.currency && b.currency && a.currency !== b.currency)
    throw new FormulaError(`It mixes ${a.currency} and ${b.currency}.`);
  return a.currency ?? b.currency;
}

function arithmetic(op: string, a: Fraction, b: Fraction): Fraction {
  const currency = sameCurrency(a, b);
  const isBothMoney = Boolean(a.currency && b.currency);
  const kind = 'number';
  if (op === '*') {
    if (isBothMoney) throw new FormulaError('It multiplies two amounts of money.');
    return { kind, top: `${times(a.top, b.top)}`, bottom: times(a.bottom, b.bottom), currency };
  }
  if (op === '/') {
    const [top, bottom] = [`${times(a.top, b.bottom)}`, times(a.bottom, b.top)];
    return { kind, top, bottom, currency: isBothMoney ? undefined : a.currency };
  }

  // Constant divisors are powers of ten, so the larger is a multiple of the smaller.
  let [forA, forB] = [b.bottom, a.bottom];
  if (typeof forA === 'bigint' && typeof forB === 'bigint')
    [forA, forB] = forA > forB ? [forA / forB, 1n] : [1n, forB / forA];
  const top = `(${times(a.top, forA)} ${op} ${times(b.top, forB)} | exact)`;
  return { kind, top, bottom: times(a.bottom, forA), currency };
}

/** Without the default, a run of format 1 could not migrate. */
export const IS_STOPPED = '.is_stopped // false';
export const COUNTING = `select(${IS_STOPPED} | not)`;

/** Reads the arguments of sum and count: `List`, `all(List)`, or `List, "Outcome"`. */
function itemsOf([first, outcome, more]: Formula[]) {
  const isAll = first?.op === 'call' && first.name === 'all' && first.values.length === 1;
  const list = isAll ? first.values[0] : first;
  if (list?.op !== 'field' || more || (outcome && outcome.op !== 'text')) return {};

  const { field, column } = list;
  let filter = field.outcomes && !isAll ? COUNTING : undefined;
  if (outcome?.op === 'text') filter = `select(.outcome == ${JSON.stringify(outcome.text)})`;
  return { field, column, items: filter ? `(.${field.key} | map(${filter}))` : `.${field.key}` };
}

/** Throws a `FormulaError` if the formula selects an outcome that no item can get. */
function checkOutcomes(formula: Formula): void {
  if ('left' in formula) [formula.left, formula.right].forEach(checkOutcomes);
  if (formula.op !== 'call') return;
  formula.values.forEach(checkOutcomes);

  const { field } = itemsOf(formula.values);
  const [, outcome] = formula.values;
  if (!field || outcome?.op !== 'text') return;

  const { label, outcomes = [] } = field;
  if (outcomes.some((each) => each === outcome.text || each.includes('{'))) return;
  throw new FormulaError(
    outcomes.length > 0
      ? `No item of ${label} ends as "${outcome.text}". The outcomes are: ${outcomes.join(', ')}.`
      : `The items of ${label} get outcomes only in a For each.`,
  );
}

/** A new field is a text, even with a formula, so a forgotten type is the usual cause. */
function checkNumbers(formula: Formula): void {
  const check = (field?: Field) => {
    if (field?.type === 'text')
      throw new FormulaError(
        `${field.label} has the type Text. To calculate with it, change its type.`,
      );
  };

  if (formula.op === 'call') {
    if (formula.name === 'sum') check(itemsOf(formula.values).column);
    formula.values.forEach(checkNumbers);
  } else if ('left' in formula) {
    for (const side of [formula.left, formula.right]) {
      if (side.op === 'field' && formula.op !== '&') check(side.field);
      checkNumbers(side);
    }
  }
}

/** Throws a `FormulaError` with advice. Those of `formulaJq` are part of the stored format. */
export function checkFormula(field: Field, fields: Field[], zone: string): void {
  const tokens = tokensOf(field.formula ?? '', fields, 'key');
  const list = tokens.find(
    (token, at) => token.field?.columns && tokens[at + 1]?.text === '.',
  )?.field;
  if (list)
    throw new FormulaError(
      `${list.label} has no such column. To count an outcome, write count(${list.label}, "Done").`,
    );

  if (tokens.some(({ text }) => text === '%'))
    throw new FormulaError('Write a percentage as a factor, such as 0.8 for 80%.');

  const formula = parseFormula(field.formula ?? '', fields);
  checkNumbers(formula);
  formulaJq(field, fields, zone);
  checkOutcomes(formula);
}

function call(name: string, values: Formula[], zone: string): Value {
  const [first, second] = values;
  const { field, column, items } = itemsOf(values);
  const whole = (top: string): Fraction => ({ kind: 'number', top, bottom: 1n });
  if (name === 'sum') {
    if (!field || !column || !isNumeric(column))
      throw new FormulaError('Give sum a column of numbers, as in sum(Lines.Amount).');
    const each = scaled(column);
    const tops = `${items}[] | select(.${column.key} != null) | ${each.top}`;
    return { ...each, top: `(reduce (${tops}) as $n (0; (. + $n | exact)))` };
  }
  if (name === 'count') {
    if (field?.type !== 'list' && field?.type !== 'choices')
      throw new FormulaError('Give count a list, as in count(Lines).');
    return whole(`(${items}${column ? ` | map(select(.${column.key}))` : ''} | length)`);
  }
  if (name === 'today' && !first)
    return { kind: 'date', jq: `(now | strftime("%F"; ${JSON.stringify(zone)}))` };
  if (name !== 'min' && name !== 'max')
    throw new FormulaError(`The functions are sum, count, min, max and today, but not ${name}.`);

  if (!first || !second || values.length > 2) throw new FormulaError(`Give ${name} two numbers.`);
  const [a, b] = [numberOf(compile(first, zone)), numberOf(compile(second, zone))];
  const top = `([${rounded(a, 10_000n)}, ${rounded(b, 10_000n)}] | ${name})`;
  return { kind: 'number', top, bottom: 10_000n, currency: sameCurrency(a, b) };
}

function textOf(value: Value): string {
  if (value.kind !== 'number') return value.jq;
  return `(${rounded(value, 10_000n)} / 10000 | tostring)`;
}

function compile(formula: Formula, zone: string): Value {
  switch (formula.op) {
    case 'number': {
      const [whole = '', decimals = ''] = formula.text.split('.');
      const bottom = 10n ** BigInt(decimals.length);
      return { kind: 'number', top: `${BigInt(whole + decimals)}`, bottom };
    }
    case 'text':
      return { kind: 'text', jq: JSON.stringify(formula.text) };
    case 'field': {
      const { field } = formula;
      if (['list', 'file', 'boolean', 'choices'].includes(field.type))
        throw new FormulaError(`${field.label} is not a number, a date or a text.`);
      if (isNumeric(field)) return scaled(field);
      return { kind: field.type === 'date' ? 'date' : 'text', jq: `.${field.key}` };
    }
    case 'call':
      return call(formula.name, formula.values, zone);
  }

  const { op } = formula;
  const [left, right] = [compile(formula.left, zone), compile(formula.right, zone)];
  if (op === '&') return { kind: 'text', jq: `(${textOf(left)} + ${textOf(right)})` };
  if (left.kind === 'date' && right.kind === 'date' && op === '-') {
    const seconds = (date: string) => `(${date}[:10] | strptime("%F") | mktime)`;
    const top = `((${seconds(left.jq)} - ${seconds(right.jq)}) / 86400 | round)`;
    return { kind: 'number', top, bottom: 1n };
  }
  if (left.kind === 'date' && (op === '+' || op === '-')) {
    const days = `${rounded(numberOf(right), 1n)} as $days`;
    return { kind: 'date', jq: `(${days} | ${left.jq} | add_days(0 ${op} $days))` };
  }
  return arithmetic(op, numberOf(left), numberOf(right));
}

/** Returns the currency in which a valid formula calculates, if it has one. */
export function currencyOf(field: Field, fields: Field[], zone: string): string | undefined {
  const value = compile(parseFormula(field.formula ?? '', fields), zone);
  return value.kind === 'number' ? value.currency : undefined;
}

/** Returns an expression whose input is the record, or throws a `FormulaError`. */
export function formulaJq(field: Field, fields: Field[], zone: string): string {
  const value = compile(parseFormula(field.formula ?? '', fields), zone);
  if (isNumeric(field)) {
    const scale = scaleOf(field);
    sameCurrency(numberOf(value), scaled(field));
    return `${rounded(numberOf(value), scale)}${scale > 1n ? ` / ${scale}` : ''}`;
  }
  if (field.type === 'date' ? value.kind !== 'date' : !['text', 'paragraph'].includes(field.type))
    throw new FormulaError(`It gives a ${value.kind}, which does not fit the type of the field.`);
  return textOf(value);
}
