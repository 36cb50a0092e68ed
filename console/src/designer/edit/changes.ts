// Applies changes to a text. Each is also applied to the plain value, and the edit is declined
// unless the new text has exactly that value.
import { isAlias, visit } from 'yaml';
import { valueAt, type Path } from '../../diagram/graph';
import { isObject } from '../../lib/json';
import { styleOf, type Style } from './render';
import {
  crossesAlias,
  EditError,
  nodeAt,
  parseSource,
  parseTree,
  type Source,
  type Tree,
} from './source';
import { insertItem, itemLines, removeValue, renameKey, setValue } from './splice';

/** The paths of a change refer to the document as the changes before it have left it. */
export type Change =
  | { op: 'set'; path: Path; value: unknown; lines?: string[] }
  | { op: 'remove'; path: Path }
  | { op: 'rename'; path: Path; name: string }
  | { op: 'insert'; path: Path; index: number; value: unknown }
  /** `to` and `index` refer to the document without the item. */
  | { op: 'move'; path: Path; to: Path; index: number };

const SHARED =
  'Other parts share this one through an anchor, so they would change too. Edit it in the YAML.';

function update(value: unknown, [key, ...rest]: Path, change: (old: unknown) => unknown): unknown {
  if (key === undefined) return change(value);
  const child = update(valueAt(value, [key]), rest, change);
  if (typeof key === 'number' && Array.isArray(value)) return value.with(key, child);
  return { ...(isObject(value) ? value : {}), [key]: child };
}

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
const entriesOf = (value: unknown) => Object.entries(isObject(value) ? value : {});

export function applyToValue(value: unknown, change: Change): unknown {
  const { path } = change;
  const [parent, key] = [path.slice(0, -1), path.at(-1)];
  switch (change.op) {
    case 'set':
      return update(value, path, () => change.value);
    case 'insert':
      return update(value, path, (list) => listOf(list).toSpliced(change.index, 0, change.value));
    case 'remove':
      return update(value, parent, (old) =>
        typeof key === 'number'
          ? listOf(old).toSpliced(key, 1)
          : Object.fromEntries(entriesOf(old).filter(([name]) => name !== key)),
      );
    case 'rename':
      return update(value, parent, (old) =>
        Object.fromEntries(
          entriesOf(old).map(([name, item]) => [name === key ? change.name : name, item]),
        ),
      );
    case 'move':
      return applyToValue(applyToValue(value, { op: 'remove', path }), {
        op: 'insert',
        path: change.to,
        index: change.index,
        value: valueAt(value, path),
      });
  }
}

/** Declines to change what an alias or a merge key supplies. A member itself can be overridden. */
function requireWritten(tree: Tree, value: unknown, path: Path): void {
  const isMerged = path.some((_, depth) => {
    const part = path.slice(0, depth + 1);
    return valueAt(value, part) !== undefined && nodeAt(tree, part) === undefined;
  });
  if (isMerged || crossesAlias(tree, [...path, 0])) throw new EditError(SHARED);
}

function applyToText(tree: Tree, value: unknown, change: Change, style: Style): string {
  const { path } = change;
  const parent = path.slice(0, -1);
  requireWritten(tree, value, change.op === 'insert' ? path : parent);
  switch (change.op) {
    case 'set':
      return setValue(tree, path, change, style);
    case 'insert':
      return insertItem(tree, path, change.index, change, style);
    case 'remove':
      if (nodeAt(tree, path) === undefined) throw new EditError(SHARED);
      return removeValue(tree, path);
    case 'rename':
      return renameKey(tree, path, change.name, style);
    case 'move': {
      const item = { value: valueAt(value, path), lines: itemLines(tree, path) };
      const rest = parseTree(removeValue(tree, path));
      requireWritten(rest, applyToValue(value, { op: 'remove', path }), change.to);
      return insertItem(rest, change.to, change.index, item, style);
    }
  }
}

export function isEqual(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || typeof b !== 'object' || !a || !b) return Object.is(a, b);
  if (a === b) return true;

  const keys = Object.keys(a) as (keyof object)[];
  return (
    Array.isArray(a) === Array.isArray(b) &&
    keys.length === Object.keys(b).length &&
    keys.every((key) => isEqual(a[key], Object.hasOwn(b, key) ? b[key] : undefined))
  );
}

function hasAlias({ root }: Tree): boolean {
  let found = false;
  visit(root, (_, node) => {
    found ||= isAlias(node);
  });
  return found;
}

/** Returns the edited source, or throws an `EditError`. */
export function applyChanges(source: Source, changes: readonly Change[]): Source {
  if (source.error) throw new EditError('The YAML has a syntax error. Fix that first.');
  const style = styleOf(source);
  const isTerminated = source.text.endsWith('\n') || source.text === '';
  let text = isTerminated ? source.text : `${source.text}\n`;
  let value = source.value;
  for (const change of changes) {
    text = applyToText(text === source.text ? source : parseTree(text), value, change, style);
    value = applyToValue(value, change);
  }
  const edited = parseSource(isTerminated ? text : text.slice(0, -1));
  if (!edited.error && isEqual(edited.value, value)) return edited;
  throw new EditError(
    hasAlias(source) ? SHARED : 'The designer cannot make this change safely. Make it in the YAML.',
  );
}
