// Compares two versions of a process by their blocks and fields.
import { designOf, namedFields, type Named } from '../designer/blocks/context';
import { conditionWords, timeWords, withNames } from '../designer/blocks/words';
import { isEqual } from '../designer/edit/changes';
import {
  FIELD_TYPES,
  type Block,
  type Branch,
  type Condition,
  type Field,
  type FieldType,
  type Process,
  type Time,
} from '../designer/model/process';
import { placesOf, type Place } from '../designer/model/tree';
import { sentence } from '../lib/format';
import { isObject, valueAt } from '../lib/json';
import { spacedNumber } from '../lib/numbers';

export interface Change {
  change: 'added' | 'removed' | 'moved' | 'changed';
  subject: string;
  parts: string[];
}

/** The settings whose keys are not the words of the designer. */
const WORDS: Partial<Record<string, string>> = {
  accepted: 'accepted problems',
  askIf: 'when it is asked',
  atATime: 'items at a time',
  call: 'target',
  closing: 'when it runs',
  custom: 'YAML',
  download: 'kind of response',
  emptyIsZero: 'whether empty counts as 0',
  except: 'who may not answer',
  findsPeople: 'how addresses are found',
  format: 'rules of the designer',
  hides: 'hidden fields',
  later: 'when it is filled in',
  max: 'maximum',
  min: 'minimum',
  notify: 'notice by mail',
  request: 'page of a request',
  show: 'shown fields',
  today: 'allowed dates',
  when: 'condition',
  zone: 'time zone',
};

/** The fields of the old and of the new version. */
type Names = [Named[], Named[]];

/** Returns undefined for a setting that has no short form. */
function valueWords(key: string, value: unknown, fields: Named[]): string | undefined {
  if (value === undefined || value === '') return 'none';
  if (key === 'when' || key === 'until') return conditionWords(value as Condition, fields);
  if (key === 'time') return timeWords(value as Time, fields);
  if (key === 'type' && Object.hasOwn(FIELD_TYPES, value as string))
    return FIELD_TYPES[value as FieldType];
  if (typeof value === 'number') return spacedNumber(value);
  if (typeof value === 'string') return withNames(value, fields);
  if (!['groups', 'users', 'options'].includes(key)) return undefined;
  return withNames((value as string[]).join(', '), fields) || 'none';
}

function settingsChanged(
  before: object,
  after: object,
  names: Names,
  ...ignored: string[]
): string[] {
  return Object.keys({ ...before, ...after }).flatMap((key) => {
    const [old, now] = [valueAt(before, key), valueAt(after, key)];
    if (ignored.includes(key) || isEqual(old, now)) return [];
    if (key === 'action' && isObject(old) && isObject(now)) return settingsChanged(old, now, names);
    if (key === 'title' || key === 'label') return `was “${String(old)}”`;

    const words = WORDS[key] ?? sentence(key).toLowerCase();
    const [from, to] = [valueWords(key, old, names[0]), valueWords(key, now, names[1])];
    return from === undefined || to === undefined ? words : `${words}: ${from} → ${to}`;
  });
}

function branchesByName({ branches }: Block): Map<string, Branch> {
  const isUnique = (label: string) => branches.filter((each) => each.label === label).length === 1;
  return new Map(
    branches.map((branch, at) => [
      branch.label && isUnique(branch.label) ? `“${branch.label}”` : `branch ${at + 1}`,
      branch,
    ]),
  );
}

function compare<T>(
  before: Map<string, T>,
  after: Map<string, T>,
  subjectOf: (item: T, key: string) => string,
  partsOf: (old: T, now: T) => string[],
): Change[] {
  return [...new Map([...before, ...after])].flatMap(([key, item]): Change | [] => {
    const [old, subject] = [before.get(key), subjectOf(item, key)];
    if (!old || !after.has(key)) return { change: old ? 'removed' : 'added', subject, parts: [] };

    const parts = partsOf(old, item);
    return parts.length > 0 ? { change: 'changed', subject, parts } : [];
  });
}

const asParts = (changes: Change[]) =>
  changes.map(({ change, subject, parts }) =>
    parts.length > 0 ? `${subject} changed (${parts.join(', ')})` : `${subject} ${change}`,
  );

function fieldChanges(before: Field[], after: Field[], noun: string, names: Names): Change[] {
  const byKey = (fields: Field[]) => new Map(fields.map((field) => [field.key, field]));
  return compare(
    byKey(before),
    byKey(after),
    ({ label }) => `${noun} ${label}`,
    (old, now) => [
      ...settingsChanged(old, now, names, 'columns'),
      ...asParts(fieldChanges(old.columns ?? [], now.columns ?? [], 'column', names)),
    ],
  );
}

function blockParts({ block: old }: Place, { block: now }: Place, names: Names): string[] {
  const branches = compare(
    branchesByName(old),
    branchesByName(now),
    (_, name) => name,
    (a, b) => settingsChanged(a, b, names, 'blocks'),
  );
  return [...settingsChanged(old, now, names, 'branches'), ...asParts(branches)];
}

/** Returns the fewest blocks whose moves explain the new order. */
function moves(before: Map<string, Place>, after: Map<string, Place>): Change[] {
  const listOf = (places: Map<string, Place>, id: string) => {
    const { block = '', branch = 0 } = places.get(id)?.slot ?? {};
    const owner = places.get(block)?.block;
    return owner && `${block} ${[...branchesByName(owner).keys()][branch]}`;
  };
  const kept = [...after.values()].map(({ block }) => block).filter(({ id }) => before.has(id));
  const oldOrder = [...before.keys()];

  // In each list, the longest sequence of blocks that is still in its old order has stayed.
  const sequences: { list?: string; last: number; ids: string[] }[] = [];
  for (const { id } of kept) {
    const [list, last] = [listOf(after, id), oldOrder.indexOf(id)];
    if (list !== listOf(before, id)) continue;
    const longest = sequences.findLast((each) => each.list === list && each.last < last);
    sequences.push({ list, last, ids: [...(longest?.ids ?? []), id] });
    sequences.sort((a, b) => a.ids.length - b.ids.length);
  }
  const stayed = [...new Map(sequences.map(({ list, ids }) => [list, ids])).values()].flat();
  return kept
    .filter(({ id }) => !stayed.includes(id))
    .map(({ title }) => ({ change: 'moved', subject: title, parts: [] }));
}

export function processChanges(before: Process, after: Process): Change[] {
  const [old, now] = [placesOf(before), placesOf(after)];
  const orderIn = ({ fields }: Process, other: Process) =>
    fields.map(({ key }) => key).filter((key) => other.fields.some((each) => each.key === key));
  const names: Names = [namedFields(designOf(before)), namedFields(designOf(after))];
  const parts = settingsChanged(before, after, names, 'blocks', 'fields');
  if (!isEqual(orderIn(before, after), orderIn(after, before))) parts.push('order of the fields');

  return [
    ...(parts.length > 0 ? [{ change: 'changed' as const, subject: 'The process', parts }] : []),
    ...fieldChanges(before.fields, after.fields, 'Field', names),
    ...compare(
      old,
      now,
      ({ block }) => block.title,
      (a, b) => blockParts(a, b, names),
    ),
    ...moves(old, now),
  ];
}
