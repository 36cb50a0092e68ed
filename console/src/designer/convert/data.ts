// Converts schemas to fields, and the expressions that the forms wrote to templates and conditions.
import { sentence } from '../../lib/format';
import { tryParseJson } from '../../lib/json';
import { parseCondition } from '../data/conditions';
import { parseMoment } from '../data/moments';
import { withNull } from '../data/schemas';
import { isEqual } from '../edit/changes';
import {
  REQUEST,
  type Comparison,
  type Condition,
  type Field,
  type FieldType,
  type Ref,
  type Template,
  type Time,
} from '../model/process';
import { literalOf, onlyRef, readerOf, refsIn, valueOf } from '../model/values';
import { itemsOf, membersOf, reject, rejectValue, takeName, type Conversion } from './conversion';

const TYPES: [FieldType, object][] = [
  ['text', { type: 'string' }],
  ['paragraph', { type: 'string', maxLength: 10_000 }],
  ['date', { type: 'string', format: 'date' }],
  ['number', { type: 'number' }],
  ['integer', { type: 'integer' }],
  ['boolean', { type: 'boolean' }],
];

/** Returns the members of an object's schema as fields, under their old names. */
export function fieldsOf(at: Conversion, schema: unknown): Field[] {
  const {
    type = 'object',
    required,
    properties,
  } = membersOf(at, schema, ['type', 'required', 'properties']);
  const members = membersOf(at, properties);
  if (type !== 'object') rejectValue(at, 'type', type);
  if (itemsOf(required).some((key) => !Object.hasOwn(members, String(key))))
    reject(at, 'a required field without a type');

  return Object.entries(members).map(([key, member]) => {
    const isOptional = !itemsOf(required).includes(key);
    const {
      title,
      description,
      enum: choices,
      ...rest
    } = membersOf(at, isOptional ? withNull(member, false) : member);
    const [kind] = TYPES.find(([, known]) => isEqual(known, rest)) ?? [];
    const options = itemsOf(choices).map(String);
    const isChoice = kind === 'text' && isEqual(options, choices);
    if (!kind || (choices !== undefined && !isChoice))
      reject(at, `a type or a limit of the field "${key}"`);

    return {
      key,
      label: typeof title === 'string' ? title : sentence(key),
      ...(isChoice ? { type: 'choice', options } : { type: kind }),
      ...(typeof description === 'string' && { help: description }),
      ...(isOptional && { optional: true }),
    };
  });
}

/**
 * Adds the fields of a result to the record, and returns their old names by their new keys. Each
 * gets a key of its own, because a result never replaced the start form or another result.
 */
export function receive(at: Conversion, fields: Field[], paths: string[]): Record<string, string> {
  const entries = fields.map((old) => {
    const field = { ...old, key: takeName(at, sentence(old.key)), later: true };
    at.fields.push(field);
    for (const path of paths) at.sources.set(`${path}.${old.key}`, field);
    return [field.key, old.key] as const;
  });
  return Object.fromEntries(entries);
}

const refOf = ({ key }: Field): Ref => `${REQUEST}.${key}`;

/** A block marks its optional fields by itself. */
const sourceOf = (at: Conversion, path: string): Field =>
  at.sources.get(path.replace(/\?( \/\/ "")?$/, '')) ?? rejectValue(at, 'expression', path);

/** `filter` is what must follow each field, because the block will apply it. */
export function templateOf(at: Conversion, text: unknown, filter = ''): Template {
  if (typeof text !== 'string') rejectValue(at, 'text', text);

  const parts = text.split(/\$\{\s*(.*?)\s*\}/).map((part, index) => {
    const isLiteral = index % 2 === 0;
    if (isLiteral) return /[{}]/.test(part) ? rejectValue(at, 'text', text) : part;
    if (!part.endsWith(filter)) rejectValue(at, 'expression', part);

    const field = sourceOf(at, part.slice(0, part.length - filter.length));
    if (field.optional || field.type === 'boolean')
      at.changes.add('A text shows an empty field as nothing, and true and false as Yes and No.');
    return `{${refOf(field)}}`;
  });
  return parts.join('');
}

/** A block reads the type of an argument from its text, so the text "5" would become a number. */
export function argumentOf(at: Conversion, value: unknown): Template {
  const isScalar = typeof value === 'number' || typeof value === 'boolean';
  const template = isScalar ? String(value) : templateOf(at, value);

  const isLiteral = refsIn(template).length === 0;
  const changesType = isLiteral
    ? valueOf(template, readerOf(new Map())) !== value
    : onlyRef(template) !== undefined && template !== template.trim();
  return changesType ? rejectValue(at, 'value', value) : template;
}

const COMPARISONS: Partial<Record<string, Comparison>> = {
  is: '=',
  'is not': '!=',
  'is greater than': '>',
  'is at least': '>=',
  'is less than': '<',
  'is at most': '<=',
};

export function conditionOf(at: Conversion, text: unknown): Condition {
  const condition = typeof text === 'string' ? parseCondition(text) : undefined;
  if (!condition) rejectValue(at, 'condition', text);

  const tests = condition.clauses.map((clause) => {
    const field = sourceOf(at, clause.field);
    const is = COMPARISONS[clause.comparison];
    const literal = tryParseJson(clause.value).value;
    const value = typeof literal === 'boolean' ? (literal ? 'Yes' : 'No') : String(literal);
    const isSameValue = literal !== undefined && literalOf(field, value) === literal;
    // In jq, a missing value is less than every number. In a block, it is not.
    if (!is || !isSameValue || (field.optional && is !== '=')) rejectValue(at, 'condition', text);

    if (['text', 'paragraph'].includes(field.type) && !clause.ignoresCase)
      at.changes.add(`${at.place} ignores case when it compares ${field.label}.`);
    return { field: refOf(field), is, value: templateOf(at, value) };
  });
  return { tests, ...(condition.join === 'or' && { any: true }) };
}

const DURATIONS = [
  ['days', /^P(\d+)D$/],
  ['hours', /^PT(\d+)H$/],
  ['minutes', /^PT(\d+)M$/],
] as const;

export function timeOf(at: Conversion, value: unknown): Time {
  for (const [unit, pattern] of DURATIONS) {
    const amount = typeof value === 'string' && pattern.exec(value)?.[1];
    if (amount) return { amount: Number(amount), unit };
  }

  const moment = parseMoment(value);
  if (!moment || moment.use === 'day' || moment.unit === 'months' || moment.holidays.length > 0)
    rejectValue(at, 'time', value);
  if (at.zones.add(moment.zone).size > 1) reject(at, 'a second time zone');

  const { from, count: amount, time } = moment;
  const unit = moment.unit === 'days' ? 'days' : 'working days';
  if (from === 'now' && time === '' && unit === 'working days') return { amount, unit };

  const date = at.sources.get(from);
  if (date?.type !== 'date' || time !== '09:00') rejectValue(at, 'time', value);
  return { amount, unit, from: refOf(date) };
}
