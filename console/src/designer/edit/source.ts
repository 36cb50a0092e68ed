// A YAML text with its syntax tree and its value.
import { isAlias, isMap, isScalar, isSeq, parseDocument, type Pair, type ParsedNode } from 'yaml';
import type { Path } from '../../diagram/graph';

/** An edit that was declined. The message is for the user. */
export class EditError extends Error {}

export type Entry = Pair<ParsedNode, ParsedNode | null>;

export interface Tree {
  text: string;
  root: ParsedNode | null;
}

export interface Source extends Tree {
  /** Aliases are expanded, and integers beyond 2^53 are bigints. Undefined after an error. */
  value: unknown;
  error?: { message: string; offset: number };
}

// These are above pawl's own limits, and only stop aliases that never end.
const DEPTH_MAX = 256;
const NODES_MAX = 200_000;
const ALIASES_MAX = 10_000;

const OPTIONS = {
  merge: true,
  stringKeys: true,
  intAsBigInt: true,
  keepSourceTokens: true,
  prettyErrors: false,
  resolveKnownTags: false,
  logLevel: 'error',
} as const;

function expand(root: unknown): unknown {
  let nodes = 0;
  const copy = (value: unknown, depth: number): unknown => {
    if (depth > DEPTH_MAX || ++nodes > NODES_MAX) throw new Error('The document is too large');
    if (typeof value === 'bigint')
      return Number.isSafeInteger(Number(value)) ? Number(value) : value;
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map((item) => copy(item, depth + 1));
    return Object.fromEntries(Object.entries(value).map(([k, item]) => [k, copy(item, depth + 1)]));
  };
  return copy(root, 0);
}

export function parseTree(text: string): Tree {
  return { text, root: parseDocument(text, OPTIONS).contents };
}

export function parseSource(text: string): Source {
  const failed = (message: string, offset: number): Source => ({
    text,
    root: null,
    value: undefined,
    error: { message, offset: Math.min(offset, text.length) },
  });
  try {
    const document = parseDocument(text, OPTIONS);
    const [error] = document.errors;
    if (error?.code === 'MULTIPLE_DOCS')
      return failed('The text has several documents', error.pos[0]);
    if (error) return failed(error.message, error.pos[0]);
    const value = expand(document.toJS({ maxAliasCount: ALIASES_MAX }));
    return { text, root: document.contents, value };
  } catch (error) {
    return failed(error instanceof Error ? error.message : String(error), 0);
  }
}

export function entryOf(node: ParsedNode | null | undefined, key: unknown): Entry | undefined {
  if (!isMap(node)) return undefined;
  return node.items.find((entry) => isScalar(entry.key) && entry.key.value === key);
}

export function childOf(node: ParsedNode | null | undefined, key: string | number) {
  if (isSeq(node)) return typeof key === 'number' ? node.items[key] : undefined;
  return entryOf(node, key)?.value;
}

/** Returns the node that is written at `path`. Aliases and merge keys are not followed. */
export function nodeAt({ root }: Tree, path: Path): ParsedNode | null | undefined {
  return path.reduce<ParsedNode | null | undefined>(childOf, root);
}

export function entryAt(tree: Tree, path: Path): Entry | undefined {
  return entryOf(nodeAt(tree, path.slice(0, -1)), path.at(-1));
}

export function isFlow(node: unknown): boolean {
  return (isMap(node) || isSeq(node)) && node.flow === true;
}

/** Reports whether the path leads through an alias. */
export function crossesAlias(tree: Tree, path: Path): boolean {
  return path.some((_, depth) => isAlias(nodeAt(tree, path.slice(0, depth))));
}

export function lineStart(text: string, offset: number): number {
  return offset === 0 ? 0 : text.lastIndexOf('\n', offset - 1) + 1;
}

export function lineEnd(text: string, offset: number): number {
  const end = text.indexOf('\n', offset);
  return end < 0 ? text.length : end;
}

export function columnOf(text: string, offset: number): number {
  return offset - lineStart(text, offset);
}

/** Returns the offset after the colon of an entry. */
export function colonEnd(text: string, { key }: Entry): number {
  return text.indexOf(':', key.range[1]) + 1;
}

/** Returns the offset after the last character of a node, without the comments that follow. */
export function nodeEnd(text: string, node: ParsedNode): number {
  if (!isFlow(node)) {
    const [entry, item] = [isMap(node) && node.items.at(-1), isSeq(node) && node.items.at(-1)];
    if (entry) return entryEnd(text, entry);
    if (item) return nodeEnd(text, item);
  }
  let end = node.range[1];
  while (end > 0 && ' \t\n'.includes(text.charAt(end - 1))) end--;
  return end;
}

export function entryEnd(text: string, entry: Entry): number {
  return entry.value ? nodeEnd(text, entry.value) : entry.key.range[1];
}
