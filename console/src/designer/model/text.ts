// Writes a changed definition as text, and keeps what a person has added to the old text.
import { isObject } from '../../lib/json';
import { applyChanges, isEqual, type Change } from '../edit/changes';
import { DEFAULT_STYLE, renderFlow, renderKey } from '../edit/render';
import { parseTree, type Source } from '../edit/source';
import type { Members } from './record';

const WIDTH = 100;

// Quoting asks the parser whether a text is safe, which is slow, and most texts outlast an edit.
const SCALARS_MAX = 20_000;
const scalars = new Map<unknown, string>();

function scalar(value: unknown): string {
  if (scalars.size > SCALARS_MAX) scalars.clear();
  let text = scalars.get(value);
  if (text === undefined) {
    text = typeof value === 'string' ? renderKey(value, DEFAULT_STYLE) : renderFlow(value);
    scalars.set(value, text);
  }
  return text;
}

/** Returns undefined as soon as the text would be longer than `room`. */
function flow(value: unknown, room: number): string | undefined {
  if (typeof value !== 'object' || value === null) return scalar(value);
  const isList = Array.isArray(value);
  let text = '';
  for (const key in value) {
    const item = (value as Members)[key];
    text += `${text && ', '}${isList ? '' : `${scalar(key)}: `}`;
    const inner = text.length < room ? flow(item, room - text.length) : undefined;
    if (inner === undefined || (text += inner).length > room) return undefined;
  }
  return isList ? `[${text}]` : text ? `{ ${text} }` : '{}';
}

export function render(definition: unknown): string {
  const lines: string[] = [];
  const members = (value: object, indent: string, first: string) => {
    let prefix = first;
    for (const key in value) {
      const item = (value as Members)[key];
      const head = `${prefix}${scalar(key)}:`;
      prefix = indent;

      const inline = flow(item, Math.max(WIDTH - head.length, WIDTH / 2));
      lines.push(inline === undefined ? head : `${head} ${inline}`);
      if (inline !== undefined) continue;
      if (isObject(item)) members(item, `${indent}  `, `${indent}  `);
      else for (const each of item as unknown[]) listItem(each, indent);
    }
  };
  // The dashes are not indented, because blocks nest deeply and a definition has a size limit.
  const listItem = (item: unknown, indent: string) => {
    const inline = flow(item, isObject(item) ? WIDTH / 2 : Infinity);
    if (inline === undefined) members(item as object, `${indent}  `, `${indent}- `);
    else lines.push(`${indent}- ${inline}`);
  };
  members(definition as object, '', '');
  return `${lines.join('\n')}\n`;
}

const nameOf = (item: unknown) => Object.keys(isObject(item) ? item : {}).join();

function listChanges(before: unknown[], after: unknown[], path: Change['path']): Change[] {
  if (
    before.length === after.length &&
    before.every((item, at) => nameOf(item) === nameOf(after[at]))
  )
    return after.flatMap((item, at) => changesOf(before[at], item, [...path, at]));

  const changes: Change[] = [];
  const current = [...before];
  for (const [index, value] of after.entries()) {
    const found = current.findIndex((item, at) => at >= index && nameOf(item) === nameOf(value));
    if (found < 0) {
      changes.push({ op: 'insert', path, index, value });
      current.splice(index, 0, value);
      continue;
    }
    if (found > index) changes.push({ op: 'move', path: [...path, found], to: path, index });
    current.splice(index, 0, ...current.splice(found, 1));
    changes.push(...changesOf(current[index], value, [...path, index]));
  }
  for (let index = current.length - 1; index >= after.length; index--)
    changes.push({ op: 'remove', path: [...path, index] });
  return changes;
}

function changesOf(before: unknown, after: unknown, path: Change['path']): Change[] {
  if (JSON.stringify(before, lossless) === JSON.stringify(after, lossless)) return [];
  if (Array.isArray(before) && Array.isArray(after)) return listChanges(before, after, path);

  const set: Change[] = [{ op: 'set', path, value: after }];
  if (!isObject(before) || !isObject(after)) return set;
  // The order of a form's fields is the order of these members.
  const isOrdered = path.at(-1) === 'properties' || path.at(-1) === 'fields';
  if (isOrdered && !isEqual(Object.keys(before), Object.keys(after))) return set;
  return [
    ...Object.keys(after).flatMap((key) => changesOf(before[key], after[key], [...path, key])),
    ...Object.keys(before)
      .filter((key) => !(key in after))
      .map((key): Change => ({ op: 'remove', path: [...path, key] })),
  ];
}

const lossless = (_: string, value: unknown) => (typeof value === 'bigint' ? `${value}n` : value);

const rendered = new WeakSet<Source>();

/** Returns the source of `value`, or throws an `EditError`. */
export function rewrite(source: Source, value: unknown): Source {
  if (source.error || !(rendered.has(source) || render(source.value) === source.text))
    return applyChanges(source, changesOf(source.value, value, []));

  // Nobody has commented or formatted this text, so it is written anew and parsed only on demand.
  const text = render(value);
  let root: Source['root'] | undefined;
  const next = {
    text,
    value,
    get root() {
      return (root ??= parseTree(text).root);
    },
  };
  rendered.add(next);
  return next;
}
