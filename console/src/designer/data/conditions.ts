// The conditions that the builder can show: comparisons, all joined by `and` or all by `or`.

/** Compares points in time, whatever their zones. It is false if one of them is missing. */
const inTime = (operator: string) =>
  `(((FIELD | values | fromdate) ${operator} (VALUE | values | fromdate)) // false)`;

export const COMPARISONS = {
  is: 'FIELD == VALUE',
  'is not': 'FIELD != VALUE',
  'is greater than': 'FIELD > VALUE',
  'is at least': 'FIELD >= VALUE',
  'is less than': 'FIELD < VALUE',
  'is at most': 'FIELD <= VALUE',
  contains: '(FIELD // "" | contains(VALUE))',
  'does not contain': '(FIELD // "" | contains(VALUE) | not)',
  'starts with': '(FIELD // "" | startswith(VALUE))',
  'does not start with': '(FIELD // "" | startswith(VALUE) | not)',
  'ends with': '(FIELD // "" | endswith(VALUE))',
  'does not end with': '(FIELD // "" | endswith(VALUE) | not)',
  'is before': inTime('<'),
  'is after': inTime('>'),
  'is on or before': inTime('<='),
  'is on or after': inTime('>='),
  'is the same as': inTime('=='),
  'is not the same as': inTime('!='),
  'is empty': '(FIELD | IN(null, "", [], {}))',
  'is not empty': '(FIELD | IN(null, "", [], {}) | not)',
};

export type Comparison = keyof typeof COMPARISONS;

export interface Clause {
  field: string;
  comparison: Comparison;
  /** jq: a literal, or the path of another field. It is empty if the comparison has no value. */
  value: string;
  ignoresCase?: boolean;
}

export interface Condition {
  join: 'and' | 'or';
  clauses: Clause[];
}

const STRING = String.raw`"(?:[^"\\\n]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"`;
const NAME = String.raw`[a-zA-Z_]\w*`;
const PATH = String.raw`(?:[$.]${NAME}|\.(?![.\w]))(?:\.${NAME}|\[(?:\d+|${STRING})\])*\??`;
const VALUE = String.raw`${STRING}|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]\d+)?|true|false|null|${PATH}`;

const ALL = Object.keys(COMPARISONS) as Comparison[];

export const isTemporal = (comparison: Comparison) => COMPARISONS[comparison].includes('fromdate');

/** Reports whether the value is only a part of the text. */
export const isPartial = (comparison: Comparison) => COMPARISONS[comparison].includes('(VALUE)');

export const canIgnoreCase = (comparison: Comparison) =>
  isPartial(comparison) || comparison === 'is' || comparison === 'is not';

function formOf({ comparison, ignoresCase }: Pick<Clause, 'comparison' | 'ignoresCase'>): string {
  const form = COMPARISONS[comparison];
  if (!ignoresCase || !canIgnoreCase(comparison)) return form;
  return isPartial(comparison)
    ? form.replace(/""|VALUE/g, '$& | casefold')
    : form.replace(/FIELD|VALUE/g, '($& // "" | casefold)');
}

const PATTERNS = [
  ...ALL.map((comparison) => ({ comparison })),
  ...ALL.filter(canIgnoreCase).map((comparison) => ({ comparison, ignoresCase: true })),
].map((kind) => {
  const source = formOf(kind)
    .replace(/[()[\]{}|]/g, '\\$&')
    .replaceAll(' ', '\\s*')
    .replace(/FIELD|VALUE/g, (part) =>
      part === 'FIELD' ? `(?<field>${PATH})` : `(?<value>${VALUE})`,
    );
  return [kind, new RegExp(`^${source}(?:$|\\s+(?<join>and|or)\\s+)`)] as const;
});

export function isPath(text: string): boolean {
  return new RegExp(`^${PATH}$`).test(text);
}

/** Returns the root of a path, which is a variable or `.`, and then its keys. */
export function splitPath(path: string): (string | number)[] {
  if (!isPath(path)) return [];
  const keys = [...path.matchAll(new RegExp(`\\.(${NAME})|\\[(\\d+|${STRING})\\]`, 'g'))].map(
    ([, name, key = '']) => name ?? (JSON.parse(key) as string | number),
  );
  return [/^\$\w+/.exec(path)?.[0] ?? '.', ...keys];
}

export function hasValue(comparison: Comparison): boolean {
  return COMPARISONS[comparison].includes('VALUE');
}

/** Returns undefined if the builder cannot show the expression. */
export function parseCondition(expression: string): Condition | undefined {
  let rest = expression
    .trim()
    .replace(/^\$\{(.*)\}$/s, '$1')
    .trim();
  const clauses: Clause[] = [];
  const joins = new Set<string>();
  while (rest !== '') {
    const found = PATTERNS.find(([, pattern]) => pattern.test(rest));
    if (!found) return undefined;
    const [kind, pattern] = found;
    const { field = '', value = '', join } = pattern.exec(rest)?.groups ?? {};
    clauses.push({ field, ...kind, value });
    if (join) joins.add(join);
    rest = rest.replace(pattern, '');
  }
  return joins.size > 1 ? undefined : { join: joins.has('or') ? 'or' : 'and', clauses };
}

export function conditionText({ join, clauses }: Condition): string {
  return clauses
    .map(({ field, value, ...kind }) =>
      formOf(kind).replace(/FIELD|VALUE/g, (part) => (part === 'FIELD' ? field : value)),
    )
    .join(` ${join} `);
}

export const isOrdering = (comparison: Comparison) => /^FIELD [<>]/.test(COMPARISONS[comparison]);

export const isDate = (format?: string) => format === 'date' || format === 'date-time';

/** Lists the comparisons that suit a JSON Schema type, the most common one first. */
export function comparisonsFor(type: string | undefined, format?: string): Comparison[] {
  const presence: Comparison[] = ['is not empty', 'is empty'];
  if (type === 'array' || type === 'object') return presence;
  if (type === 'boolean') return ['is', 'is not', ...presence];
  if (isDate(format)) return [...ALL.filter(isTemporal), ...presence];
  const all = ALL.filter((each) => !isTemporal(each));
  // A new field is a text, and as a text "1000" is less than "500".
  if (type === 'string') return all.filter((each) => !isOrdering(each));
  if (type !== 'number') return all;
  return [
    'is greater than',
    'is at least',
    'is less than',
    'is at most',
    'is',
    'is not',
    ...presence,
  ];
}
