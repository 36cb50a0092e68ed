// The fields of a record as JSON Schemas, and the expressions that store and compute them.
import { ADDRESS_INPUT } from './facts';
import { definitionsFor, FormulaError, formulaJq, inputsOf } from './formula';
import { isAsked, isComputed, isNumeric, type Field, type FieldType } from './process';
import { literalOf, tableJq } from './values';

export type Members = Record<string, unknown>;

const SCHEMAS: Record<FieldType, Members & { type: string }> = {
  text: { type: 'string' },
  paragraph: { type: 'string', maxLength: 10_000 },
  email: { type: 'string', format: 'email', pattern: '^[^@\\s]+@[^@\\s]+$' },
  integer: { type: 'integer' },
  number: { type: 'number', multipleOf: 0.0001 },
  money: { type: 'number', multipleOf: 0.01 },
  date: { type: 'string', format: 'date', pattern: '^\\d{4}-\\d\\d-\\d\\d$' },
  time: { type: 'string', 'x-time': true, pattern: '^([01]\\d|2[0-3]):[0-5]\\d$' },
  boolean: { type: 'boolean' },
  choice: { type: 'string' },
  choices: { type: 'array', uniqueItems: true },
  person: { type: 'string', 'x-person': true, pattern: '\\S' },
  file: { type: 'object', format: 'file' },
  list: { type: 'array' },
};

/** The schema by which a value is shown. */
export function shownSchema(field: Field): Members {
  const { type, format } = SCHEMAS[field.type];
  const columns = field.columns?.map((column) => [column.key, shownSchema(column)] as const);
  return {
    title: field.label,
    type,
    ...(format !== undefined && { format }),
    ...(field.type === 'money' && { 'x-currency': field.currency }),
    ...(field.type === 'choices' && { items: { type: 'string' } }),
    ...(columns && { items: { type: 'object', properties: Object.fromEntries(columns) } }),
  };
}

function askedSchema(field: Field, zone?: string): Members {
  const { type, optional, help, min, max, compare, today, options = [], optionsFrom } = field;
  const hasItems = type === 'list' || type === 'choices';
  const suffix = isNumeric(field) ? 'imum' : hasItems ? 'Items' : 'Length';
  const comparisons = [
    ...(compare ? [{ is: compare.is, field: compare.key }] : []),
    ...(today && zone ? [{ is: today, today: zone }] : []),
  ];
  const schema: Members = {
    title: field.label,
    ...(help && { description: help }),
    ...(!optional && (type === 'text' || type === 'paragraph') && { pattern: '\\S' }),
    ...(!optional && hasItems && { minItems: 1 }),
    ...SCHEMAS[type],
    ...(type === 'money' && { 'x-currency': field.currency }),
    ...(type === 'choice' && !optionsFrom && { enum: [...options, ...(optional ? [null] : [])] }),
    ...(type === 'choices' && { items: optionsFrom ? { type: 'string' } : { enum: options } }),
    ...(comparisons.length > 0 && { 'x-compare': comparisons }),
    ...(field === ADDRESS_INPUT && { 'x-requester': 'email' }),
    ...(type === 'list' && { items: formSchema((field.columns ?? []).filter(isAsked), zone) }),
    ...(min !== undefined && { [`min${suffix}`]: min }),
    ...(max !== undefined && { [`max${suffix}`]: max }),
  };
  return optional ? { ...schema, type: [schema.type, 'null'] } : schema;
}

export const isRequired = ({ optional, askIf }: Field) => !optional && !askIf;

export interface Form {
  type: 'object';
  required: string[];
  properties: Members;
  allOf?: Members[];
}

export const whenOneOf = (key: string, values: unknown[]) => ({
  required: [key],
  properties: { [key]: { enum: values } },
});

/** Without a zone, dates are not compared with today. */
export function formSchema(fields: Field[], zone?: string): Form {
  const allOf = fields.flatMap(({ key, askIf, optional }) => {
    const other = fields.find((each) => each.key === askIf?.key);
    if (!askIf || !other) return [];
    return {
      if: whenOneOf(other.key, [literalOf(other, askIf.value) ?? null]),
      ...(!optional && { then: { required: [key] } }),
      else: { properties: { [key]: false } },
    };
  });
  return {
    type: 'object',
    required: fields.filter(isRequired).map(({ key }) => key),
    properties: Object.fromEntries(fields.map((field) => [field.key, askedSchema(field, zone)])),
    ...(allOf.length > 0 && { allOf }),
  };
}

/** Returns the computed fields, each after its inputs. Those in a cycle are missing. */
export function computedInOrder(fields: Field[]): Field[] {
  const ordered: Field[] = [];
  let waiting = fields.filter(isComputed);
  for (;;) {
    const isReady = (field: Field) =>
      inputsOf(field, fields).every((input) => !waiting.some(({ key }) => key === input));
    const ready = waiting.filter(isReady);
    if (ready.length === 0) return ordered;
    ordered.push(...ready);
    waiting = waiting.filter((field) => !ready.includes(field));
  }
}

/** Returns the computed fields that change with these. */
function dependentsOf(fields: Field[], written: string[]): Field[] {
  const changed = new Set(written);
  return computedInOrder(fields).filter(
    (field) => inputsOf(field, fields).some((key) => changed.has(key)) && changed.add(field.key),
  );
}

export function computedJq(field: Field, fields: Field[], zone: string): string {
  let jq: string;
  try {
    jq = field.table ? tableJq(field, field.table, fields) : formulaJq(field, fields, zone);
  } catch (error) {
    if (!(error instanceof FormulaError)) throw error;
    return `error(${JSON.stringify(`${field.label}: ${error.message}`)})`;
  }
  // In jq, null is less than every number, so a missing input must not reach a comparison.
  const inputs = inputsOf(field, fields);
  const missing = inputs.map((key) => `.${key} == null`);
  const guarded = missing.length > 0 ? `if ${missing.join(' or ')} then null else ${jq} end` : jq;

  const zeros = fields
    .filter(({ key, emptyIsZero }) => emptyIsZero && inputs.includes(key))
    .map(({ key }) => `${key}: (.${key} // 0)`);
  return zeros.length > 0 ? `(. + {${zeros.join(', ')}} | ${guarded})` : guarded;
}

/** Returns the filters that follow a record to compute all of its fields, or those affected. */
export function computeJq(fields: Field[], zone: string, written?: string[]): string {
  const computed = written ? dependentsOf(fields, written) : computedInOrder(fields);
  return computed
    .map((field) => ` | . + {${field.key}: (${computedJq(field, fields, zone)})}`)
    .join('');
}

export const withDefinitions = (jq: string) => definitionsFor(jq) + jq;

/** A database gives decimals as text, and its own spelling of names. */
export type Origin = 'form' | 'service' | 'download' | 'sql';

export const SQL_ROW = 'with_entries(.key |= (ascii_downcase | gsub("[^a-z0-9]"; "")))';
export const sqlName = (name: string) => name.toLowerCase().replace(/[^a-z\d]/g, '');

/** Returns a filter that makes a whole record of an object from outside. */
export function recordJq(fields: Field[], origin: Origin, zone: string): string {
  const members = fields.map((field) => {
    const name = origin === 'form' ? field.key : (field.name ?? field.key);
    const source = origin === 'sql' ? `."${sqlName(name)}"` : `.${name}`;
    return `${field.key}: ${isAsked(field) ? storedJq(field, source, origin, zone) : 'null'}`;
  });
  return `{${members.join(', ')}}${computeJq(fields, zone)}`;
}

const OFFICE = 'application/vnd.openxmlformats-officedocument';
const EXTENSIONS = {
  'application/pdf': '.pdf',
  'application/zip': '.zip',
  [`${OFFICE}.spreadsheetml.sheet`]: '.xlsx',
  [`${OFFICE}.wordprocessingml.document`]: '.docx',
  'image/jpeg': '.jpg',
  'image/png': '.png',
  'text/csv': '.csv',
};

/** The document from `/orders/7/pdf` arrives as "pdf", which a recipient's computer cannot open. */
function namedJq({ label }: Field): string {
  const extension = `${JSON.stringify(EXTENSIONS)}[(.type + ";") | split(";")[0]]`;
  const name = `${JSON.stringify(label)} + (${extension} // "")`;
  return `if .name // "" | contains(".") then . else . + {name: (${name})} end`;
}

/** Returns the value as the record holds it. Only a form has been checked against a schema. */
export function storedJq(field: Field, source: string, origin: Origin, zone: string): string {
  let convert = '.';
  if (field.type === 'list') {
    const row = recordJq(field.columns ?? [], origin, zone);
    convert = `map(${origin === 'sql' ? `${SQL_ROW} | ` : ''}${row})`;
  } else if (origin === 'form') return source;
  else if (isNumeric(field)) convert = 'tonumber';
  else if (field.type === 'boolean') convert = 'if . == 1 or . == 0 then . == 1 else toboolean end';
  else if (field.type === 'date') convert = '.[:10]';
  else if (field.type === 'time') convert = '.[:5]';
  else if (field.type === 'choices') convert = 'map(tostring)';
  else if (field.type !== 'file') convert = 'tostring';
  else if (origin === 'download') convert = namedJq(field);

  const isNeeded = origin !== 'form' && !field.optional;
  const missing = isNeeded ? `error(${JSON.stringify(`the result has no ${field.label}`)})` : '';
  const empty = missing || (field.type === 'list' ? '[]' : 'null');
  return `(${source} | if . == null then ${empty} else ${convert} end)`;
}
