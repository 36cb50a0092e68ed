// The conditions that the builder can show: comparisons, all joined by `and` or all by `or`.

export const COMPARISONS = {
  is: 'FIELD == VALUE',
  'is not': 'FIELD != VALUE',
  'is greater than': 'FIELD > VALUE',
  'is at least': 'FIELD >= VALUE',
  'is less than': 'FIELD < VALUE',
  'is at most': 'FIELD <= VALUE',
  contains: '(FIELD // "" | contains(VALUE))',
  'starts with': '(FIELD // "" | startswith(VALUE))',
  'is empty': '(FIELD | IN(null, "", [], {}))',
  'is not empty': '(FIELD | IN(null, "", [], {}) | not)',
};

export type Comparison = keyof typeof COMPARISONS;

export interface Clause {
  field: string;
  comparison: Comparison;
  /** jq: a literal, or the path of another field. It is empty if the comparison has no value. */
  value: string;
}

export interface Condition {
  join: 'and' | 'or';
  clauses: Clause[];
}

const STRING = String.raw`"(?:[^"\\\n]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"`;
const NAME = String.raw`[a-zA-Z_]\w*`;
const PATH = String.raw`(?:[$.]${NAME}|\.(?![.\w]))(?:\.${NAME}|\[(?:\d+|${STRING})\])*`;
const VALUE = String.raw`${STRING}|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]\d+)?|true|false|null|${PATH}`;

const PATTERNS = Object.entries(COMPARISONS).map(([comparison, form]) => {
  const source = form
    .replace(/[()[\]{}|]/g, '\\$&')
    .replaceAll(' ', '\\s*')
    .replace(/FIELD|VALUE/g, (part) =>
      part === 'FIELD' ? `(?<field>${PATH})` : `(?<value>${VALUE})`,
    );
  return [comparison as Comparison, new RegExp(`^${source}(?:$|\\s+(?<join>and|or)\\s+)`)] as const;
});

export function isPath(text: string): boolean {
  return new RegExp(`^${PATH}$`).test(text);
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
    const [comparison, pattern] = found;
    const { field = '', value = '', join } = pattern.exec(rest)?.groups ?? {};
    clauses.push({ field, comparison, value });
    if (join) joins.add(join);
    rest = rest.replace(pattern, '');
  }
  return joins.size > 1 ? undefined : { join: joins.has('or') ? 'or' : 'and', clauses };
}

export function conditionText({ join, clauses }: Condition): string {
  return clauses
    .map(({ field, comparison, value }) =>
      COMPARISONS[comparison].replace(/FIELD|VALUE/g, (part) => (part === 'FIELD' ? field : value)),
    )
    .join(` ${join} `);
}

export const isOrdering = (comparison: Comparison) => /[<>]/.test(COMPARISONS[comparison]);

export const isDate = (format?: string) => format === 'date' || format === 'date-time';

/** Lists the comparisons that suit a JSON Schema type, the most common one first. */
export function comparisonsFor(type: string | undefined, format?: string): Comparison[] {
  const presence: Comparison[] = ['is not empty', 'is empty'];
  if (type === 'array' || type === 'object') return presence;
  if (type === 'boolean') return ['is', 'is not', ...presence];
  const all = Object.keys(COMPARISONS) as Comparison[];
  // A new field is a text, and as a text "1000" is less than "500".
  if (type === 'string' && !isDate(format)) return all.filter((each) => !isOrdering(each));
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
