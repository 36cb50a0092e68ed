// The values that a call sends: nested names, lists, and the contents of files.
import type { Action, Field, Template } from './process';
import type { Members } from './record';
import { WITHOUT_SNAPSHOTS } from './snapshots';
import { fieldAt, type Records } from './tree';
import { eachItemJq, onlyRef, valueOf, type Reader } from './values';

type Request = Action & { type: 'service' };

export const hasBody = ({ method }: Request) => method !== 'get' && method !== 'delete';

export const hasFile = (field?: Field): boolean =>
  field?.type === 'file' || (field?.columns?.some(hasFile) ?? false);

export const sentField = (value: Template, records: Records) =>
  fieldAt(records, onlyRef(value) ?? '');

/** `payee.email` is the member `email` of `payee`, and `\.` is a dot in a name. */
export const namesIn = (name: string) =>
  name.split(/(?<!\\)\./).map((each) => each.replaceAll('\\.', '.'));

function nested(entries: [names: string[], value: unknown][]): Members {
  const members = entries.map(([[first = '', second], value]) => {
    if (second === undefined) return [first, value] as const;

    const inner = entries.filter(([names]) => names[0] === first && names.length > 1);
    return [first, nested(inner.map(([names, each]) => [names.slice(1), each]))] as const;
  });
  return Object.fromEntries(members);
}

/** Returns `source` itself if the value is sent as the record holds it. */
function sentJq(field: Field, source: string, embeds: boolean, marks = false): string {
  const labels = marks ? 'name: .name?, type: .type?' : 'name, type';
  if (field.type === 'file' && embeds)
    return `(${source} | if . == null then null else {${labels}, content: {"$base64": .}} end)`;

  const changes = (field.columns ?? []).flatMap((column) => {
    const { key, name = key } = column;
    const value = sentJq(column, `.${key}`, embeds, marks);
    return name === key && value === `.${key}` ? [] : `del(.${key}) + {"${name}": ${value}}`;
  });
  if (field.outcomes) changes.push('del(.is_stopped)', WITHOUT_SNAPSHOTS);
  return changes.length > 0 ? eachItemJq(source, changes.join(' | ')) : source;
}

export function sentValue(value: Template, reader: Reader, embeds = false): unknown {
  const field = sentField(value, reader.records);
  if (!field) return valueOf(value, reader);
  return valueOf(value, {
    ...reader,
    jq: (ref) => sentJq(field, reader.jq(ref), embeds, reader.marks),
  });
}

/** Returns the arguments of a service's call that make its body. */
export function bodyArguments({ values, multipart }: Request, reader: Reader): Members {
  const all = Object.entries(values);
  const files = all.filter(([, value]) => hasFile(sentField(value, reader.records)));
  const isForm = multipart && files.length > 0;

  const members = isForm ? all.filter((entry) => !files.includes(entry)) : all;
  const body = members.length > 0 && {
    body: nested(members.map(([name, value]) => [namesIn(name), sentValue(value, reader, true)])),
  };
  if (!isForm) return { ...body, ...(files.length > 0 && { embedFiles: true }) };

  const parts = files.map(([name, value]) => [name, filesOf([onlyRef(value) ?? ''], reader)]);
  return { ...body, files: Object.fromEntries(parts) };
}

function filesJq(field: Field | undefined, source: string): string[] {
  if (!field?.columns) return field?.type === 'file' ? [source] : [];
  return field.columns.flatMap((each) => filesJq(each, `(${source} // [])[].${each.key}`));
}

/** Returns an expression for the list of all files in these fields. */
export function filesOf(refs: string[], { records, jq }: Reader): string {
  const files = refs.flatMap((ref) => filesJq(fieldAt(records, ref), jq(ref)));
  return `\${ [${files.join(', ')}] | map(values) }`;
}
