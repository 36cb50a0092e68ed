// Templates, literals, conditions and decision tables as expressions.
import { COUNTING, inputsOf } from './formula';
import {
  isAsked,
  isNumeric,
  isOrdered,
  type Condition,
  type Field,
  type Process,
  type Ref,
  type Table,
  type Template,
} from './process';
import { fieldAt, type Records } from './tree';

const PLACEHOLDER = /\{([a-z]\w*(?:\.[a-z]\w*)+)\}/;
const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?$/;

/** The texts are at even positions, and the references between them. */
export const partsOf = (template: Template) => template.split(PLACEHOLDER);
export const refsIn = (template: Template): Ref[] => partsOf(template).filter((_, at) => at % 2);

/** Returns the field if the template is nothing else. */
export function onlyRef(template: Template): Ref | undefined {
  const [before, ref, after, more] = partsOf(template.trim());
  return before === '' && after === '' && more === undefined ? ref : undefined;
}

/** Reads a typed value for a field. Returns undefined if the field cannot hold it. */
export function literalOf(field: Field, typed: string): string | number | boolean | undefined {
  const text = typed.trim();
  if (isNumeric(field)) return NUMBER.test(text) ? Number(text) : undefined;
  if (field.type === 'boolean') return /^(yes|no)$/i.test(text) ? /^y/i.test(text) : undefined;
  if (field.optionsFrom) return text;
  if (field.type === 'time') return /^([01]\d|2[0-3]):[0-5]\d$/.test(text) ? text : undefined;
  if (field.type === 'choice' || field.type === 'choices')
    return field.options?.find((option) => option.toLowerCase() === text.toLowerCase());
  if (field.type === 'date') return /^\d{4}-\d\d-\d\d$/.test(text) ? text : undefined;
  return field.type === 'list' || field.type === 'file' ? undefined : text;
}

/** How expressions reach the fields. */
export interface Reader {
  records: Records;
  jq: (ref: Ref) => string;
  /** Whether `jq` marks optional fields. */
  marks?: boolean;
}

/** Maps a list that may not have been filled yet. */
export const eachItemJq = (list: string, filter: string) =>
  `(${list} | if . == null then null else map(${filter}) end)`;

/** Returns the value without the items that no longer count. */
function countingJq(field: Field | undefined, source: string): string {
  if (!field?.outcomes) return source;

  const inner = (field.columns ?? [])
    .filter(({ outcomes }) => outcomes)
    .map((column) => ` | . + {${column.key}: ${countingJq(column, `.${column.key}`)}}`);
  return eachItemJq(source, COUNTING + inner.join(''));
}

export const readerOf = (records: Records, context = '$context'): Reader => ({
  records,
  jq(ref) {
    const field = fieldAt(records, ref);
    if (field?.emptyIsZero) return `(${context}.${ref} // 0)`;
    return field?.source ?? countingJq(field, `${context}.${ref}`);
  },
});

/** An answer, whose key has a dot, is missing if its block was skipped. So are some facts. */
function mayBeEmpty(field: Field, fields: Field[], seen: Field[] = []): boolean {
  if (field.optional || field.askIf || field.key.includes('.')) return true;

  const inputs = inputsOf(field, fields);
  return fields.some(
    (each) =>
      inputs.includes(each.key) &&
      !each.emptyIsZero &&
      !seen.includes(each) &&
      mayBeEmpty(each, fields, [...seen, field]),
  );
}

/** Returns the reader for requests and for `<` and `>`, where an unmarked field must have a value. */
export function marking(reader: Reader, { marked }: Process): Reader {
  if (!marked) return reader;

  const { records } = reader;
  const jq = (ref: Ref) => {
    const [field, path] = [fieldAt(records, ref), reader.jq(ref)];
    const fields = records.get(ref.slice(0, ref.indexOf('.'))) ?? [];
    return field && /^[$\w.]+$/.test(path) && mayBeEmpty(field, fields) ? `${path}?` : path;
  };
  return { records, jq, marks: true };
}

/** Returns a filter that turns a value of the field into text for people. */
export function displayJq(field?: Field): string {
  const unlessEmpty = (jq: string) => `if . == null then "" else ${jq} end`;
  switch (field?.type) {
    case 'money':
      return unlessEmpty(
        '(if . < 0 then "-" else "" end) + (fabs * 100 | round | ' +
          `"\\(. / 100 | floor).\\(. % 100 + 100 | tostring | .[1:]) ${field.currency ?? ''}")`,
      );
    case 'boolean':
      return unlessEmpty('if . then "Yes" else "No" end');
    case 'choices':
      return '. // [] | join(", ")';
    case 'file':
      return '.name // ""';
    default:
      return '. // "" | tostring';
  }
}

/** Text that looks like an expression stays text. */
export const escaped = (text: string) => text.replaceAll('${', () => '${ "${" }');

/** Returns a string of a definition. */
export function textOf(template: Template, { records, jq }: Reader, filter?: string): string {
  return partsOf(template)
    .map((part, at) =>
      at % 2 ? `\${ ${jq(part)} | ${filter ?? displayJq(fieldAt(records, part))} }` : escaped(part),
    )
    .join('');
}

/** A single field keeps its type, and so does a literal that fits `target` or is a number. */
export function valueOf(template: Template, reader: Reader, target?: Field): unknown {
  const ref = onlyRef(template);
  if (ref) return `\${ ${reader.jq(ref)} }`;

  const literal = target && refsIn(template).length === 0 ? literalOf(target, template) : undefined;
  if (target?.type === 'choices') return [textOf(String(literal ?? template), reader)];
  if (literal !== undefined) return typeof literal === 'string' ? textOf(literal, reader) : literal;
  if (target) return textOf(template, reader);
  if (NUMBER.test(template) && String(Number(template)) === template) return Number(template);
  return /^(true|false)$/.test(template) ? template === 'true' : textOf(template, reader);
}

/** People do not mean the case of a text that they type. */
const foldsCase = (field?: Field) => ['text', 'paragraph', 'email'].includes(field?.type ?? '');
const folded = (jq: string) => `(${jq} // "" | casefold)`;

export function conditionJq({ any, tests }: Condition, reader: Reader, process: Process): string {
  const { records, jq } = reader;
  const clauses = tests.map(({ field: ref, is, value }) => {
    const field = fieldAt(records, ref);
    if (is === 'empty' || is === 'filled') {
      const hasItems = field?.type === 'list' || field?.type === 'choices';
      const blank = hasItems ? '[]' : foldsCase(field) ? '""' : undefined;
      const sign = is === 'empty' ? '==' : '!=';
      if (field?.emptyIsZero) return `${jq(ref)} ${sign} 0`;
      return blank ? `(${jq(ref)} // ${blank}) ${sign} ${blank}` : `${jq(ref)} ${sign} null`;
    }
    const other = onlyRef(value);
    const operand = /[<>]/.test(is) ? marking(reader, process).jq : jq;
    const right = other
      ? operand(other)
      : JSON.stringify((field && literalOf(field, value)) ?? value);
    if (is === 'has') return `(${jq(ref)} // [] | any(. == ${right}))`;

    const sides = [operand(ref), right].map((side) => (foldsCase(field) ? folded(side) : side));
    const comparison = sides.join(is === '=' ? ' == ' : ` ${is} `);
    // In jq, null is less than every number.
    const mayBeNull = is.startsWith('<') && field && (field.optional || !isAsked(field));
    return mayBeNull ? `(${jq(ref)} != null and ${comparison})` : comparison;
  });
  return clauses.join(any ? ' or ' : ' and ') || 'false';
}

type Literal = string | number | boolean;
type Bound = { is: '<' | '<=' | '>' | '>='; value: Literal };

/** An empty cell has no bounds, and so matches everything. */
export type Cell = { bounds: Bound[] } | { oneOf: Literal[] };

/** Reads `> 5`, `5 to 10` or `red, green`. Returns undefined if the cell does not fit the field. */
export function cellOf(field: Field, typed: string): Cell | undefined {
  const text = typed.trim();
  if (text === '') return { bounds: [] };

  const [, is, limit] = (isOrdered(field) && /^([<>]=?)(.*)$/.exec(text)) || [];
  const [, from, to] = (isOrdered(field) && /^(.+) to (.+)$/.exec(text)) || [];
  // "1,000" is neither a thousand nor the two numbers 1 and 0.
  const texts = is ? [limit] : from ? [from, to] : text.split(isOrdered(field) ? ', ' : ',');
  const values = texts.flatMap((each) => literalOf(field, each ?? '') ?? []);
  if (values.length < texts.length) return undefined;

  const signs = (is ? [is] : from ? ['>=', '<='] : []) as Bound['is'][];
  if (signs.length === 0) return { oneOf: values };
  return { bounds: signs.map((sign, at) => ({ is: sign, value: values[at] ?? 0 })) };
}

function cellJq(field: Field, typed: string): string[] {
  const cell = cellOf(field, typed);
  if (!cell) return ['false'];
  const side = (jq: string) => (foldsCase(field) ? folded(jq) : jq);
  const compare = (is: string, value: Literal) =>
    `${side(`.${field.key}`)} ${is} ${side(JSON.stringify(value))}`;
  if ('bounds' in cell) return cell.bounds.map(({ is, value }) => compare(is, value));
  return [`(${cell.oneOf.map((value) => compare('==', value)).join(' or ')})`];
}

/** Returns an expression whose input is the record. */
export function tableJq(field: Field, { inputs, rows, otherwise }: Table, fields: Field[]): string {
  const result = (text: string) => JSON.stringify(literalOf(field, text) ?? null);
  const clauses = rows.map(({ cells, value }) => {
    const tests = inputs.flatMap((input, at) => {
      const column = fields.find(({ key }) => key === input);
      return column ? cellJq(column, cells[at] ?? '') : ['false'];
    });
    return `${tests.join(' and ') || 'true'} then ${result(value)}`;
  });
  if (clauses.length === 0) return result(otherwise);
  return `if ${clauses.join(' elif ')} else ${result(otherwise)} end`;
}
