// The state of a conversion. Every part of the old definition is either understood or rejected.
import type { Members } from '../../diagram/graph';
import { isObject, stringifyJson } from '../../lib/json';
import { emptyProcess } from '../model/palette';
import type { Field } from '../model/process';
import { newName } from '../model/tree';

export class ConversionError extends Error {}

export interface Conversion {
  fields: Field[];
  /** By the path with which the old tasks read a value, the field that now holds it. */
  sources: Map<string, Field>;
  /** The keys of the fields and the IDs of the blocks. */
  names: string[];
  /** The time zones of the old tasks. A process has only one. */
  zones: Set<string>;
  /** The differences in behaviour, as sentences for the analyst. */
  changes: Set<string>;
  /** Names the task or setting that is being converted. */
  place: string;
}

export function reject({ place }: Conversion, what: string): never {
  throw new ConversionError(`${place} has ${what}, which cannot be converted.`);
}

export function rejectValue(at: Conversion, kind: string, value: unknown): never {
  reject(at, value === undefined ? `no ${kind}` : `the ${kind} ${stringifyJson(value)}`);
}

/** Returns a map that may be absent. With `known`, any other member is rejected, never dropped. */
export function membersOf(at: Conversion, value: unknown, known?: string[]): Members {
  if (value === undefined) return {};
  if (!isObject(value)) rejectValue(at, 'value', value);

  const other = known && Object.keys(value).find((key) => !known.includes(key));
  if (other !== undefined) rejectValue(at, 'setting', other);
  return value;
}

export const itemsOf = (value: unknown): unknown[] => (value === undefined ? [] : [value].flat());

export function takeName({ names }: Conversion, label: string): string {
  const name = newName(emptyProcess('UTC'), label, names);
  names.push(name);
  return name;
}
