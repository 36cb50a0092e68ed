/** Derives a form from a JSON Schema. The cluster remains the judge of the value. */

import { ApiError } from '../api/request';
import { capitalize, plural, sentence } from '../lib/format';
import { isObject, stringifyJson, valueAt, valueAtPointer } from '../lib/json';
import { isNumeric, numberText, readNumber } from '../lib/numbers';
import { comparisonsOf, type Comparison } from './comparisons';
import { rulesOf, type Rule } from './conditions';

type Scalar = 'string' | 'number' | 'integer' | 'boolean' | 'date' | 'date-time';

export interface FormField {
  name: string;
  label: string;
  description?: string;
  required: boolean;
  kind: Scalar | 'choice' | 'list' | 'object' | 'json';
  /** Its value, which is of the kind `json`, is the reference of an uploaded file. */
  isFile?: boolean;
  choices: unknown[];
  /** By the index of the choice; missing if the choice is shown as it is. */
  choiceLabels: (string | undefined)[];
  /** The members of an object. */
  fields: FormField[];
  /** Each element of a list. */
  item?: FormField;
  default?: unknown;
  minimum?: number | bigint;
  maximum?: number | bigint;
  isMultiline: boolean;
  /** Also true for a list that is entered as JSON. */
  isList: boolean;
  /** The code of the currency of an amount. */
  currency?: string;
  multipleOf?: number;
  minItems?: number;
  maxItems?: number;
  isEmail?: boolean;
  /** The cluster rejects a text that has only spaces. */
  needsText?: boolean;
  /** It is shown, and not asked for. */
  isReadOnly?: boolean;
  /** Each of its choices is a button that submits the form. */
  hasButtons?: boolean;
  /** Of an object: when its members are required or hidden. */
  rules?: Rule[];
  comparisons?: Comparison[];
  /** The names to offer, if the value is a person. */
  people?: string[];
  isTimeOfDay?: boolean;
  /** A list of different choices. */
  isUnique?: boolean;
}

/** The results of a form's formulas. The `fields` of a list among them are its computed columns. */
export interface Computed {
  fields: FormField[];
  value: unknown;
  /** The names of the `fields` that only the cluster can compute from the entries. */
  deferred?: string[];
}

/** Takes the place of a result at which the process would stop. Its form cannot be submitted. */
export class Incomputable extends Error {}

/** References can make a short schema describe a huge form. The remainder is entered as JSON. */
const FIELDS_MAX = 500;
const LINE_LENGTH_MAX = 200;

const asString = (value: unknown) => (typeof value === 'string' ? value : undefined);
const asNumber = (value: unknown) => (isNumeric(value) ? value : undefined);

function detailsOf(schema: Record<string, unknown>, required: boolean): Partial<FormField> {
  const asPlain = (value: unknown) => (typeof value === 'number' ? value : undefined);
  return {
    currency: asString(schema['x-currency']),
    multipleOf: asPlain(schema.multipleOf),
    minItems: asPlain(schema.minItems),
    maxItems: asPlain(schema.maxItems),
    isEmail: schema.format === 'email',
    needsText: schema.pattern === '\\S',
    isReadOnly: schema.readOnly === true && !required,
    hasButtons: schema['x-buttons'] === true,
    rules: rulesOf(schema),
    comparisons: comparisonsOf(schema),
    isTimeOfDay: schema['x-time'] === true,
    isUnique: schema.uniqueItems === true,
  };
}

function resolve(root: unknown, schema: unknown): Record<string, unknown> {
  if (!isObject(schema)) return {};
  const isPointer = /^#(\/|$)/.test(asString(schema.$ref) ?? '');
  const target = isPointer && valueAtPointer(root, String(schema.$ref));
  return isObject(target) ? { ...target, ...schema } : schema;
}

function alternativesOf(schema: Record<string, unknown>): unknown[] {
  const alternatives = schema.anyOf ?? schema.oneOf;
  return Array.isArray(alternatives) ? alternatives : [];
}

/** Rewrites alternatives that are labelled constants, or that only add null to one schema. */
function simplify(root: unknown, schema: Record<string, unknown>): Record<string, unknown> {
  const all = alternativesOf(schema).map((each) => resolve(root, each));
  const others = all.filter(({ type }) => type !== 'null');
  if (schema.type !== 'boolean' && others.length > 0 && others.every((each) => 'const' in each))
    return { enum: others.map((each) => each.const), ...schema, anyOf: others };
  return others.length === 1 && all.length === 2
    ? { ...others[0], ...schema, nullable: true }
    : schema;
}

function labelsOf(schema: Record<string, unknown>, choices: unknown[]): FormField['choiceLabels'] {
  const titles = new Map(
    alternativesOf(schema).map((each) => [valueAt(each, 'const'), valueAt(each, 'title')]),
  );
  return choices.map((choice) => asString(titles.get(choice)));
}

function choicesOf(schema: Record<string, unknown>): unknown[] {
  if ('const' in schema) return [schema.const];
  return Array.isArray(schema.enum) ? schema.enum : [];
}

function kindOf(schema: Record<string, unknown>, required: boolean): FormField['kind'] {
  if (Array.isArray(schema.enum) || ('const' in schema && schema.type !== 'boolean'))
    return 'choice';
  // An optional member that may be null is omitted instead.
  const types = [schema.type, schema.nullable === true ? 'null' : []]
    .flat()
    .filter((type) => required || type !== 'null');
  const type = types.length === 1 ? types[0] : 'mixed';
  const { format, properties } = schema;
  if (type === 'string') return format === 'date' || format === 'date-time' ? format : type;
  if (type === 'number' || type === 'integer' || type === 'boolean') return type;
  if (type === 'array') return schema.prefixItems ? 'json' : 'list';
  const hasMembers = isObject(properties) && Object.keys(properties).length > 0;
  return hasMembers && (type === 'object' || type === undefined) ? 'object' : 'json';
}

function peopleOf(root: unknown): string[] {
  const names = [valueAt(root, 'x-people')].flat().filter((name) => typeof name === 'string');
  return [...new Set(names)].sort((a, b) => a.localeCompare(b));
}

/** Returns the form of a new request, without the fields that the cluster fills in. */
export function requestFormOf(schema: unknown): FormField {
  const form = formOf(schema);
  const isFilled = ({ name }: FormField) =>
    valueAt(schema, 'x-requester-email') !== undefined &&
    valueAt(schema, 'properties', name, 'x-requester') === 'email';
  return { ...form, fields: form.fields.filter((field) => !isFilled(field)) };
}

/** Returns the field for a whole value. */
export function formOf(root: unknown): FormField {
  let count = 0;
  const fieldOf = (name: string, given: unknown, required: boolean, outer: unknown[]) => {
    const schema = simplify(root, resolve(root, given));
    const choices = choicesOf(schema);
    const isConfirmation = choices.length === 1 && typeof choices[0] === 'boolean';
    const field: FormField = {
      name,
      label: asString(schema.title) ?? sentence(name),
      description: asString(schema.description),
      required,
      kind: schema.format === 'file' ? 'json' : kindOf(schema, required),
      isFile: schema.format === 'file',
      choices,
      choiceLabels: labelsOf(schema, choices),
      fields: [],
      default: isConfirmation ? undefined : (valueAt(schema, 'default') ?? undefined),
      minimum: asNumber(schema.minimum),
      maximum: asNumber(schema.maximum),
      isMultiline: (asNumber(schema.maxLength) ?? 0) > LINE_LENGTH_MAX,
      isList: schema.type === 'array',
      people: schema['x-person'] === true ? peopleOf(root) : undefined,
      ...detailsOf(schema, required),
    };
    // The list would look blank, and still send its default.
    if (
      field.kind === 'choice' &&
      !choices.some((each) => stringifyJson(each) === stringifyJson(field.default ?? null))
    )
      field.default = undefined;
    const isPastLimit = ++count > FIELDS_MAX;
    if (field.kind !== 'list' && field.kind !== 'object') return field;
    const content = field.kind === 'list' ? schema.items : schema.properties;
    const inner = [...outer, content];
    if (isPastLimit || outer.includes(content)) field.kind = 'json';
    else if (field.kind === 'list') field.item = fieldOf('', content, true, inner);
    else {
      const names: unknown[] = Array.isArray(schema.required) ? schema.required : [];
      field.fields = Object.entries(content ?? {}).map(([key, member]) =>
        fieldOf(key, member, names.includes(key), inner),
      );
    }
    if (field.item?.kind === 'json') field.kind = 'json';
    return field;
  };
  return fieldOf('value', root, true, []);
}

/** Returns a field for each property; none if the schema does not describe an object. */
export function fieldsOf(schema: unknown): FormField[] {
  return formOf(schema).fields;
}

/** Returns the value with which a field starts; undefined if it starts blank. */
export function defaultOf(field: FormField): unknown {
  if (field.default !== undefined || !field.required) return field.default;
  if (field.kind === 'object') return defaultsOf(field.fields);
  return field.kind === 'list' ? [] : undefined;
}

export function defaultsOf(fields: FormField[]): Record<string, unknown> {
  const members = fields.map((field) => [field.name, defaultOf(field)] as const);
  return Object.fromEntries(members.filter(([, value]) => value !== undefined));
}

/** Returns what is wrong with the text of a number field, if anything. */
export function numberError(
  { kind, minimum, maximum, multipleOf }: FormField,
  text: string,
): string | undefined {
  const { value, error } = readNumber(text);
  if (value === undefined) return error;
  if (kind === 'integer' && !Number.isInteger(Number(value))) return 'Enter a whole number.';
  if (minimum !== undefined && value < minimum) return `The minimum is ${numberText(minimum)}.`;
  if (maximum !== undefined && value > maximum) return `The maximum is ${numberText(maximum)}.`;
  const decimals = /^0\.(0*1)$/.exec(String(multipleOf))?.[1]?.length;
  if (decimals && Number(Number(value).toFixed(decimals)) !== Number(value))
    return `Enter at most ${plural(decimals, 'decimal')}.`;
  return undefined;
}

/** Returns the help of a field, followed by its limits. */
export function hintOf(field: FormField): string | undefined {
  const isList = field.kind === 'list';
  const [least, most] = isList ? [field.minItems, field.maxItems] : [field.minimum, field.maximum];
  const [from, to] = [least, most].map((limit) => limit !== undefined && numberText(limit));
  const limits =
    from && to ? `${from} to ${to}.` : (from && `At least ${from}.`) || (to && `At most ${to}.`);
  const parts = [field.description, limits];
  return parts.filter(Boolean).join(' ') || undefined;
}

export interface FieldError {
  /** The names and indexes that lead to the field. */
  path: string[];
  message: string;
}

/** The values of the reason `schema-mismatch`. */
export interface Mismatch {
  path?: string;
  problem?: string;
  missing?: string;
}

/** The names in a path such as `/items/0/sku` are not escaped, so they are matched, not split. */
function locate(field: FormField, path: string[], mismatch: Mismatch): FieldError | undefined {
  const { path: rest = '', problem = '' } = mismatch;
  const descend = (inner: FormField, name: string) =>
    locate(inner, [...path, name], { ...mismatch, path: rest.slice(name.length + 1) });

  const index = /^\/(\d+)(\/|$)/.exec(rest)?.[1];
  if (field.kind === 'list' && field.item && index) return descend(field.item, index);
  const [member] = field.fields
    .filter(({ name }) => `${rest}/`.startsWith(`/${name}/`))
    .sort((a, b) => b.name.length - a.name.length);
  if (member) return descend(member, member.name);

  const missing = field.fields.find(({ name }) => rest === '' && name === mismatch.missing);
  if (missing) return { path: [...path, missing.name], message: 'This field is required.' };
  if (path.length === 0 && field.kind === 'object') return undefined;
  return { path, message: `${capitalize(`${rest} ${problem}`.trim())}.` };
}

/** Finds the field that the cluster's rejection of a value refers to. */
export function fieldErrorOf(form: FormField, error: unknown): FieldError | undefined {
  if (!(error instanceof ApiError) || error.reason !== 'schema-mismatch') return undefined;
  return error.values.problem ? locate(form, [], error.values) : undefined;
}

/** Describes a mismatch by the labels of the form, as in "Lines 2, Amount: This field is required." */
export function mismatchText(form: FormField, mismatch: Mismatch): string {
  const { path, message } = locate(form, [], mismatch) ?? {};
  if (!path || !message) return capitalize(`${mismatch.problem}.`);

  let [field, place]: [FormField | undefined, string] = [form, ''];
  for (const name of path) {
    const item: FormField | undefined = field?.item;
    field = item ?? field?.fields.find((each) => each.name === name);
    place += item ? ` ${Number(name) + 1}` : `${place && ', '}${field?.label}`;
  }
  return `${place}: ${message}`;
}
