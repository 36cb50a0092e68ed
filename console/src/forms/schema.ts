/** Derives a flat form from a JSON Schema. The cluster remains the judge of the value. */

import { sentence } from '../lib/format';
import { isObject, valueAt, valueAtPointer } from '../lib/json';

export interface FormField {
  name: string;
  label: string;
  description?: string;
  required: boolean;
  kind: 'string' | 'number' | 'integer' | 'boolean' | 'choice' | 'json';
  choices: unknown[];
  default?: unknown;
  minimum?: number;
  maximum?: number;
}

const asString = (value: unknown) => (typeof value === 'string' ? value : undefined);
const asNumber = (value: unknown) => (typeof value === 'number' ? value : undefined);

function resolve(root: unknown, schema: unknown): Record<string, unknown> {
  if (!isObject(schema)) return {};
  const target = asString(schema.$ref) && valueAtPointer(root, String(schema.$ref));
  return isObject(target) ? { ...target, ...schema } : schema;
}

function kindOf({ type, enum: choices }: Record<string, unknown>): FormField['kind'] {
  if (Array.isArray(choices)) return 'choice';
  const isSimple =
    type === 'string' || type === 'number' || type === 'integer' || type === 'boolean';
  return isSimple ? type : 'json';
}

/** Returns a field for each property; none if the schema does not describe an object. */
export function fieldsOf(schema: unknown): FormField[] {
  const { properties, required } = resolve(schema, schema);
  return Object.entries(isObject(properties) ? properties : {}).map(([name, given]) => {
    const property = resolve(schema, given);
    return {
      name,
      label: asString(property.title) ?? sentence(name),
      description: asString(property.description),
      required: Array.isArray(required) && required.includes(name),
      kind: kindOf(property),
      choices: Array.isArray(property.enum) ? property.enum : [],
      default: valueAt(property, 'default') ?? property.const,
      minimum: asNumber(property.minimum),
      maximum: asNumber(property.maximum),
    };
  });
}

export function defaultsOf(fields: FormField[]): Record<string, unknown> {
  const given = fields.filter((field) => field.default !== undefined);
  return Object.fromEntries(given.map((field) => [field.name, field.default]));
}

/** Returns what is wrong with the value of a number field, if anything. */
export function numberError(
  { kind, minimum, maximum }: FormField,
  value: unknown,
): string | undefined {
  if (typeof value !== 'number' && typeof value !== 'bigint')
    return 'Enter a number, such as 12.5.';
  if (kind === 'integer' && !Number.isInteger(Number(value))) return 'Enter a whole number.';
  if (minimum !== undefined && value < minimum) return `The minimum is ${minimum}.`;
  if (maximum !== undefined && value > maximum) return `The maximum is ${maximum}.`;
  return undefined;
}
