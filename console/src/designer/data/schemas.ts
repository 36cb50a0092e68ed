// Edits a JSON Schema as a list of fields. Keywords that the list does not show stay as they are.
import { valueAt, type Members, type Path } from '../../diagram/graph';
import { formOf, type FormField } from '../../forms/schema';
import { isObject } from '../../lib/json';
import { isEqual, type Change } from '../edit/changes';

export const FIELD_TYPES: Record<string, Members> = {
  Text: { type: 'string' },
  'Long text': { type: 'string', maxLength: 10_000 },
  Number: { type: 'number' },
  'Whole number': { type: 'integer' },
  'Yes or no': { type: 'boolean' },
  Date: { type: 'string', format: 'date' },
  'Date and time': { type: 'string', format: 'date-time' },
  Choice: { type: 'string', enum: ['Option 1'] },
  'Choice with codes': { type: 'string', oneOf: [{ const: 'option1', title: 'Option 1' }] },
  Group: { type: 'object' },
  'List of texts': { type: 'array', items: { type: 'string' } },
  'List of groups': { type: 'array', items: { type: 'object' } },
};

/** Returns the schema of a field with or without null among its values. */
export function withNull(schema: unknown, allowsNull: boolean): unknown {
  if (!isObject(schema)) return schema;

  const toggled = (list: unknown, entry: unknown) => [
    ...[list].flat().filter((each) => !isEqual(each, entry)),
    ...(allowsNull ? [entry] : []),
  ];
  const types = toggled(schema.type, 'null');
  return {
    ...schema,
    ...('type' in schema && { type: types.length === 1 ? types[0] : types }),
    ...('enum' in schema && { enum: toggled(schema.enum, null) }),
    ...('oneOf' in schema && { oneOf: toggled(schema.oneOf, { type: 'null' }) }),
  };
}

/** Returns a key of `FIELD_TYPES`, or "Other". */
export function fieldTypeOf(given: unknown): string {
  // The lists of options cannot show null, so such a choice is edited as text.
  const isChoice = valueAt(given, ['enum']) ?? valueAt(given, ['oneOf']);
  const schema = isChoice ? given : withNull(given, false);
  const traits = (each: unknown) => [
    formOf(each).isMultiline,
    ...[['type'], ['format'], ['items', 'type']].map((path) => valueAt(each, path)),
  ];
  const coded = valueAt(schema, ['oneOf']);
  if (Array.isArray(coded))
    return coded.every((each) => typeof valueAt(each, ['const']) === 'string')
      ? 'Choice with codes'
      : 'Other';
  const choices = valueAt(schema, ['enum']);
  if (Array.isArray(choices))
    return choices.every((each) => typeof each === 'string') ? 'Choice' : 'Other';
  return (
    Object.keys(FIELD_TYPES).find((type) => isEqual(traits(FIELD_TYPES[type]), traits(schema))) ??
    'Other'
  );
}

/** The constraints of the old type do not apply to the new one, so only the texts remain. */
export function retyped(schema: unknown, type: string): Members {
  const texts = Object.entries(isObject(schema) ? schema : {}).filter(
    ([key]) => key === 'title' || key === 'description',
  );
  return { ...Object.fromEntries(texts), ...FIELD_TYPES[type] };
}

export function requiredOf(schema: unknown): unknown[] {
  return [valueAt(schema, ['required']) ?? []].flat();
}

export function setRequired(
  document: unknown,
  at: Path,
  name: string,
  isRequired: boolean,
): Change[] {
  const names = requiredOf(valueAt(document, at));
  const path = [...at, 'required'];
  if (names.includes(name) === isRequired) return [];
  if (!isRequired)
    return [{ op: 'remove', path: names.length > 1 ? [...path, names.indexOf(name)] : path }];
  return names.length > 0
    ? [{ op: 'insert', path, index: names.length, value: name }]
    : [{ op: 'set', path, value: [name] }];
}

export function objectSchema(properties: Members): Members {
  return { type: 'object', required: Object.keys(properties), properties };
}

/** Returns a value with which a test can start. It ignores constraints such as `pattern`. */
export function exampleOf(field: FormField): unknown {
  if (field.default !== undefined) return field.default;
  switch (field.kind) {
    case 'object':
      return Object.fromEntries(
        field.fields
          .filter(({ required }) => required)
          .map((member) => [member.name, exampleOf(member)]),
      );
    case 'list':
      return field.item ? [exampleOf(field.item)] : [];
    case 'number':
    case 'integer':
      if ((field.minimum ?? 1) > 1) return field.minimum;
      return (field.maximum ?? 1) < 1 ? field.maximum : 1;
    case 'choice':
      return field.choices[0];
    case 'boolean':
      return field.choices[0] ?? true;
    case 'date':
      return '2030-01-01';
    case 'date-time':
      return '2030-01-01T09:00:00Z';
    case 'string':
      return 'example';
    case 'json':
      return field.isList ? [] : {};
  }
}
