// The record of a running process, as an operator edits it or sends values to it.
import { isComputed, type Field } from '../designer/model/process';
import { read } from '../designer/model/read';
import { computeJq, formSchema, withDefinitions } from '../designer/model/record';
import { placesOf, recordsOf } from '../designer/model/tree';
import { taskName } from '../lib/format';
import { valueAt } from '../lib/json';
import { branchOf, ownerOf } from './names';

/** The rows come first, because a total reads their computed columns. */
function recordFilter(fields: Field[], zone: string): string {
  const lists = fields.map(({ key, columns }) =>
    columns ? ` | if .${key} then .${key} |= map(${recordFilter(columns, zone)}) else . end` : '',
  );
  return `.${lists.join('')}${computeJq(fields, zone)}`;
}

/** Returns a jq program that computes the fields of each record in a part of `$context`. */
export function recomputeJq(document: unknown): string {
  const process = read(document);
  if (!process) return '.';

  const filters = [...recordsOf(process)].map(
    ([name, fields]) =>
      `if .${name} then .${name} |= (${recordFilter(fields, process.zone)}) else . end`,
  );
  return withDefinitions(filters.join(' | '));
}

function editable(fields: Field[]): Field[] {
  return fields
    .filter((field) => !isComputed(field))
    .map(({ later, askIf, columns, ...field }) => ({
      ...field,
      // The limits apply to what people enter, and a service may have stored any value.
      min: undefined,
      max: undefined,
      optional: Boolean(field.optional || later || askIf),
      columns: columns && editable(columns),
    }));
}

export const recordSchema = (document: unknown) =>
  formSchema(editable(read(document)?.fields ?? []));

interface Group {
  required: string[];
  properties: Record<string, unknown>;
}

/** Returns the schema of the data that an Event stores. A path into a list has no form. */
export function eventSchema(document: unknown, pointer: string): Group | undefined {
  const [process, block] = [read(document), ownerOf(document, pointer)];
  const branch = branchOf(block, taskName(pointer));
  if (!process || !block || branch?.on !== 'signal') return undefined;

  const record = placesOf(process).get(block.id)?.records.at(-1) ?? '';
  const root: Group = { required: [], properties: {} };
  for (const field of recordsOf(process).get(record) ?? []) {
    const path = valueAt(branch.results, field.key);
    if (typeof path !== 'string') continue;
    const steps = path.split('.').filter(Boolean);
    if (steps.length === 0 || steps.some((step) => /^\d+$/.test(step))) return undefined;

    const schema = formSchema(editable([{ ...field, later: false }])).properties[field.key];
    let group: Partial<Group> = root;
    for (const [at, step] of steps.entries()) {
      if (!group.properties) return undefined;
      if (!field.optional) group.required?.push(step);
      group.properties[step] ??= at + 1 < steps.length ? { required: [], properties: {} } : schema;
      group = group.properties[step] ?? {};
    }
  }
  return root;
}
