// Changes the text of one node and leaves all other bytes alone. Each function expects a text
// that ends with a line break and returns the new text. `applyChanges` verifies the results.
import { CST, isMap, isScalar, isSeq, Lexer, type ParsedNode, type YAMLSeq } from 'yaml';
import type { Path } from '../../diagram/graph';
import { stringifyJson } from '../../lib/json';
import {
  doubleQuoted,
  quoted,
  renderBlock,
  renderFlow,
  renderItem,
  renderKey,
  renderLines,
  shift,
  type Rendered,
  type Style,
} from './render';
import {
  colonEnd,
  columnOf,
  EditError,
  entryAt,
  entryEnd,
  entryOf,
  isFlow,
  lineEnd,
  lineStart,
  nodeAt,
  nodeEnd,
  type Entry,
  type Tree,
} from './source';

/** A value to write, with the lines in which it was written before, if any. */
export interface Fragment {
  value: unknown;
  lines?: string[];
}

interface Span {
  from: number;
  to: number;
}

const replace = (text: string, from: number, to: number, insert: string) =>
  text.slice(0, from) + insert + text.slice(to);

const below = (lines: string[], column: number) =>
  shift(lines, column)
    .map((line) => `\n${line}`)
    .join('');

const indentAt = (text: string, offset: number) =>
  text.slice(lineStart(text, offset)).search(/[^ ]/);

function hasComment(text: string): boolean {
  let isScalarNext = false;
  for (const token of new Lexer().lex(text)) {
    if (!isScalarNext && token.startsWith('#')) return true;
    isScalarNext = token === CST.SCALAR;
  }
  return false;
}

function unsupported(): never {
  throw new EditError('The designer cannot change this part of the text. Edit it in the YAML.');
}

// Flow style: `[a, b]` and `{ a: b }`, which includes JSON.

function flowText({ value, lines }: Fragment, style: Style, indent?: number): string {
  if (lines && hasComment(lines.join('\n'))) {
    throw new EditError(
      'Its comments would be lost inside [ ] or { }. Make this change in the YAML.',
    );
  }
  if (!style.isJson || indent === undefined) return renderFlow(value, style);
  return stringifyJson(value, 2).replaceAll('\n', `\n${' '.repeat(indent)}`);
}

function flowSpans(text: string, node: ParsedNode): Span[] {
  if (isMap(node)) return node.items.map((e) => ({ from: e.key.range[0], to: entryEnd(text, e) }));
  const items = isSeq(node) ? node.items : [];
  return items.map((item) => ({ from: item.range[0], to: nodeEnd(text, item) }));
}

/** `write` receives the indentation if the items are on lines of their own. */
function flowInsert(
  text: string,
  node: ParsedNode,
  index: number,
  write: (indent?: number) => string,
): string {
  const spans = flowSpans(text, node);
  const [first, next, last] = [spans[0], spans[index], spans.at(-1)];
  if (!first || !last) {
    const padding = isMap(node) ? ' ' : '';
    return replace(text, node.range[0] + 1, node.range[0] + 1, padding + write() + padding);
  }
  const column = columnOf(text, first.from);
  const indent = column === indentAt(text, first.from) ? column : undefined;
  const separator = indent === undefined ? ', ' : `,\n${' '.repeat(indent)}`;
  if (next) return replace(text, next.from, next.from, write(indent) + separator);
  return replace(text, last.to, last.to, separator + write(indent));
}

function flowRemove(text: string, node: ParsedNode, index: number): string {
  const spans = flowSpans(text, node);
  const [before, span = unsupported(), after] = [spans[index - 1], spans[index], spans[index + 1]];
  const from = after ? span.from : (before?.to ?? node.range[0] + 1);
  const to = after?.from ?? (before ? span.to : nodeEnd(text, node) - 1);
  if ((text.slice(from, span.from) + text.slice(span.to, to)).includes('#')) unsupported();
  return replace(text, from, to, '');
}

// Block style.

/** Returns the end of the line at `offset`, or of the comments below it deeper than `column`. */
function blockEnd(text: string, offset: number, column: number): number {
  const deeperComment = new RegExp(`(?:\\n *)*\\n {${column + 1},}#.*`, 'y');
  let end = lineEnd(text, offset);
  for (deeperComment.lastIndex = end; deeperComment.test(text);) end = deeperComment.lastIndex;
  return end;
}

/** Returns the lines of an item, from the line break before the comments directly above it. */
function itemSpan(text: string, list: YAMLSeq.Parsed, index: number): Span & { column: number } {
  const tokens = list.srcToken?.type === 'block-seq' ? list.srcToken.items : [];
  const dashes = tokens.flatMap(({ start }) => start.filter(({ type }) => type === 'seq-item-ind'));
  const [dash = unsupported(), item = unsupported()] = [dashes[index], list.items[index]];
  const column = columnOf(text, dash.offset);
  if (column !== indentAt(text, dash.offset)) unsupported();
  const comment = new RegExp(`^ {0,${column}}#`);
  let from = dash.offset - column - 1;
  while (comment.test(text.slice(lineStart(text, from), from))) from = lineStart(text, from) - 1;
  return { from, to: blockEnd(text, nodeEnd(text, item), column), column };
}

function replaceBlockValue(text: string, entry: Entry, { head, lines }: Rendered): string {
  const colon = colonEnd(text, entry);
  const keyLineEnd = lineEnd(text, colon);
  const end = Math.max(colon, entryEnd(text, entry));
  const body = below(lines, columnOf(text, entry.key.range[0]));
  if (end <= keyLineEnd)
    return replace(text, colon, keyLineEnd, head + text.slice(end, keyLineEnd) + body);
  const comment = /\s+#.*/.exec(text.slice(colon, keyLineEnd))?.[0] ?? '';
  return replace(text, colon, lineEnd(text, end), head + comment + body);
}

function blockOf({ value, lines }: Fragment, style: Style, old?: ParsedNode | null): Rendered {
  const isCollection = typeof value === 'object' && value !== null;
  if (lines && isCollection) {
    const [first = ''] = lines;
    const isInline = lines.length === 1 && /^[[{]/.test(first);
    return isInline
      ? { head: ` ${first}`, lines: [] }
      : { head: '', lines: shift(lines, style.indent) };
  }
  const type = isScalar(old) && old.value !== '' ? old.type : undefined;
  const quote =
    type === 'QUOTE_SINGLE' ? quoted : type === 'QUOTE_DOUBLE' ? doubleQuoted : undefined;
  if (quote && typeof value === 'string' && !value.includes('\n'))
    return { head: ` ${quote(value)}`, lines: [] };
  return renderBlock(value, style);
}

/** Reports whether the node at `path` is `[]` or `{}` below a key in block style. */
function isEmptyInBlock(tree: Tree, path: Path): boolean {
  const node = nodeAt(tree, path);
  const parent = nodeAt(tree, path.slice(0, -1));
  return (
    (isMap(node) || isSeq(node)) && node.items.length === 0 && isMap(parent) && !isFlow(parent)
  );
}

// The operations.

/** Replaces an item of a list, or sets a member of a map and creates the missing maps around it. */
export function setValue(tree: Tree, path: Path, fragment: Fragment, style: Style): string {
  const { text } = tree;
  const [parentPath, key] = [path.slice(0, -1), path.at(-1)];
  const parent = nodeAt(tree, parentPath);
  if (typeof key === 'number' && isSeq(parent)) {
    const { from, to } = flowSpans(text, parent)[key] ?? unsupported();
    return replace(text, from, to, flowText(fragment, style));
  }
  if (typeof key !== 'string') unsupported();
  if (!isMap(parent) || isEmptyInBlock(tree, parentPath)) {
    const { head, lines } = blockOf(fragment, style);
    const outer = {
      value: { [key]: fragment.value },
      lines: [`${renderKey(key, style)}:${head}`, ...lines],
    };
    if (parentPath.length > 0) return setValue(tree, parentPath, outer, style);
    if (parent && parent.range[0] < parent.range[1]) unsupported();
    return `${text.trim() ? text : ''}${outer.lines.join('\n')}\n`;
  }
  const entry = entryOf(parent, key);
  if (isFlow(parent)) {
    const write = (indent?: number) => flowText(fragment, style, indent);
    if (!entry) {
      return flowInsert(text, parent, Infinity, (at) => `${renderKey(key, style)}: ${write(at)}`);
    }
    return replace(text, colonEnd(text, entry), entryEnd(text, entry), ` ${write()}`);
  }
  const rendered = blockOf(fragment, style, entry?.value);
  if (entry) return replaceBlockValue(text, entry, rendered);
  const last = parent.items.at(-1) ?? unsupported();
  const column = columnOf(text, last.key.range[0]);
  const end = blockEnd(text, entryEnd(text, last), column);
  const lines = [`${renderKey(key, style)}:${rendered.head}`, ...rendered.lines];
  return replace(text, end, end, below(lines, column));
}

/** Removes a member of a map or an item of a list. */
export function removeValue(tree: Tree, path: Path): string {
  const { text } = tree;
  const [parentPath, key] = [path.slice(0, -1), path.at(-1)];
  const parent = nodeAt(tree, parentPath);
  if (!isMap(parent) && !isSeq(parent)) unsupported();
  const entry = entryOf(parent, key);
  const index = isMap(parent) ? parent.items.indexOf(entry ?? unsupported()) : Number(key);
  if (isFlow(parent)) return flowRemove(text, parent, index);
  let span: Span;
  if (isSeq(parent)) {
    span = itemSpan(text, parent, index);
  } else {
    const start = (entry ?? unsupported()).key.range[0];
    if (columnOf(text, start) !== indentAt(text, start)) unsupported();
    const to = lineEnd(text, entryEnd(text, entry ?? unsupported())) + 1;
    span = { from: lineStart(text, start), to };
  }
  const rest = replace(text, span.from, span.to, '');
  if (parent.items.length > 1) return rest;
  // A key with nothing below it would be null.
  const colon = colonEnd(text, entryAt(tree, parentPath) ?? unsupported());
  return replace(rest, colon, colon, isSeq(parent) ? ' []' : ' {}');
}

export function renameKey(tree: Tree, path: Path, name: string, style: Style): string {
  const { key } = entryAt(tree, path) ?? unsupported();
  return replace(tree.text, key.range[0], key.range[1], renderKey(name, style));
}

/** Inserts an item into a list, and creates the list if it is missing. */
export function insertItem(
  tree: Tree,
  path: Path,
  index: number,
  item: Fragment,
  style: Style,
): string {
  const { text } = tree;
  const list = nodeAt(tree, path);
  const lines = item.lines ?? renderItem(item.value, style);
  if (!isSeq(list) || isEmptyInBlock(tree, path)) {
    const entry = entryAt(tree, path);
    if (entry && !isFlow(nodeAt(tree, path.slice(0, -1)))) {
      return replaceBlockValue(text, entry, { head: '', lines: shift(lines, style.listIndent) });
    }
    return setValue(tree, path, { value: [item.value], lines }, style);
  }
  if (isFlow(list)) return flowInsert(text, list, index, (indent) => flowText(item, style, indent));
  const { from, to, column } = itemSpan(text, list, Math.min(index, list.items.length - 1));
  const offset = index < list.items.length ? from : to;
  return replace(text, offset, offset, below(lines, column));
}

/** Returns the lines of an item as they would be written in a list at column 0. */
export function itemLines(tree: Tree, path: Path): string[] {
  const { text } = tree;
  const list = nodeAt(tree, path.slice(0, -1));
  const index = Number(path.at(-1));
  if (!isSeq(list)) unsupported();
  if (!isFlow(list)) {
    const { from, to, column } = itemSpan(text, list, index);
    return shift(text.slice(from + 1, to).split('\n'), -column);
  }
  const { from, to } = flowSpans(text, list)[index] ?? unsupported();
  const [first = '', ...rest] = text.slice(from, to).split('\n');
  return [`- ${first}`, ...shift(rest, 2)];
}

/** Returns a member of a map as a document of its own, with its comments. */
export function valueText(tree: Tree, path: Path, value: unknown): string {
  const { text } = tree;
  const entry = entryAt(tree, path);
  const node = entry?.value;
  if (!entry || (!isMap(node) && !isSeq(node)) || isFlow(node))
    return renderLines(value).join('\n');
  const from = lineEnd(text, colonEnd(text, entry)) + 1;
  const lines = text.slice(from, lineEnd(text, entryEnd(text, entry))).split('\n');
  return shift(lines, -columnOf(text, node.range[0])).join('\n');
}
