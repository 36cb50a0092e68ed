// The record of a running process, as an operator edits it or sends values to it.
import {
  isComputed,
  isDownload,
  isScalar,
  type Field,
  type Results,
} from '../designer/model/process';
import { read } from '../designer/model/read';
import { formSchema } from '../designer/model/record';
import { placesOf, recordsOf } from '../designer/model/tree';
import { taskName } from '../lib/format';
import { isObject, valueAt } from '../lib/json';
import { branchOf, ownerOf } from './names';

function editable(fields: Field[], withComputed = false): Field[] {
  return fields
    .filter((field) => withComputed || !isComputed(field))
    .map(({ later, askIf, columns, ...field }) => ({
      ...field,
      formula: undefined,
      table: undefined,
      // The limits apply to what people enter, and a service may have stored any value.
      min: undefined,
      max: undefined,
      optional: Boolean(field.optional || later || askIf || isComputed(field)),
      columns: columns && editable(columns, withComputed),
    }));
}

/** Nothing follows an edit in format 1, so the operator also enters its computed fields. */
export function recordSchema(document: unknown) {
  const process = read(document);
  return formSchema(editable(process?.fields ?? [], process?.format === 1));
}

const lacks = (record: unknown, { key, optional }: Field) =>
  !optional && (valueAt(record, key) ?? null) === null;

/** Returns the schema of the empty required cells of a list, with a group for each such row. */
function newCellsSchema({ key, label, columns = [] }: Field, record: object) {
  const rows = valueAt(record, key);
  const groups = (Array.isArray(rows) ? rows : []).flatMap((row: unknown, at) => {
    const empty = columns.filter((column) => isScalar(column) && lacks(row, column));
    const title = `${label} ${at + 1}`;
    return empty.length > 0 ? [[at, { ...formSchema(empty), title }] as const] : [];
  });
  const required = groups.map(([at]) => String(at));
  const schema = { type: 'object', title: label, required, properties: Object.fromEntries(groups) };
  return groups.length > 0 ? [[key, schema] as const] : [];
}

/** Returns the schema of the values that a version adds to a record. Later fields can stay empty. */
export function newFieldsSchema(document: unknown, record: object) {
  const takesValues = valueAt(document, 'document', 'metadata', 'pawl', 'onMigrate') !== undefined;
  const fields = (takesValues && read(document)?.fields) || [];
  const all = editable(fields);
  const added = all.filter((field) => !Object.hasOwn(record, field.key) || lacks(record, field));
  const cells = all.flatMap((field) => newCellsSchema(field, record));
  if (added.length + cells.length === 0) return undefined;

  const schema = formSchema(added);
  return { ...schema, properties: { ...schema.properties, ...Object.fromEntries(cells) } };
}

/** A change replaces a list as a whole, so the cells that were entered join their stored rows. */
export function withNewCells(record: object, entered: Record<string, unknown>) {
  return Object.fromEntries(
    Object.entries(entered).map(([key, value]) => {
      const rows = valueAt(record, key);
      if (!Array.isArray(rows) || !isObject(value)) return [key, value];
      return [key, rows.map((row: object, at) => ({ ...row, ...(value[at] as object) }))];
    }),
  );
}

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
  return schemaOfPaths(branch.results ?? {}, recordsOf(process).get(record) ?? []);
}

/** Returns the schema of those members of a step's result that fill fields, if they have a form. */
export function resultSchema(document: unknown, pointer: string): Group | undefined {
  const [process, block] = [read(document), ownerOf(document, pointer)];
  if (!process || block?.kind !== 'step') return undefined;
  if (block.action.type === 'sql' || isDownload(block.action)) return undefined;

  const record = placesOf(process).get(block.id)?.records.at(-1) ?? '';
  const filled =
    recordsOf(process)
      .get(record)
      ?.filter(({ key }) => key in block.results) ?? [];
  return filled.every(isScalar) ? schemaOfPaths(block.results, filled) : undefined;
}

function schemaOfPaths(results: Results, fields: Field[]): Group | undefined {
  const root: Group = { required: [], properties: {} };
  for (const field of fields) {
    const path = valueAt(results, field.key);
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
