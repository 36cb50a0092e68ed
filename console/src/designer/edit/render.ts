// Writes new fragments of YAML in the style of the text around them.
import { isScalar, isSeq, visit } from 'yaml';
import { isObject, stringifyJson } from '../../lib/json';
import { columnOf, isFlow, parseSource, type Entry, type Tree } from './source';

export interface Style {
  isJson: boolean;
  /** The indentation of a nested map, and of a list below its key. */
  indent: number;
  listIndent: number;
}

export const DEFAULT_STYLE: Style = { isJson: false, indent: 2, listIndent: 2 };

/** The text of a value after its colon: the rest of that line, and the lines below it. */
export interface Rendered {
  head: string;
  /** Indented relative to the key. */
  lines: string[];
}

// libyaml treats some of these as line breaks and rejects the others.
const UNPRINTABLE = /[\p{Cc}\p{Cs}\u2028\u2029\ufeff\ufffe\uffff]/u;

export function styleOf({ text, root }: Tree): Style {
  const found: Partial<Style> = {};
  visit(root, {
    Pair(_, pair) {
      const { key, value } = pair as Entry;
      if (!value || isFlow(value) || !('items' in value)) return undefined;
      const step = columnOf(text, value.range[0]) - columnOf(text, key.range[0]);
      if (isSeq(value)) found.listIndent ??= Math.max(0, step);
      else if (step > 0) found.indent ??= step;
      return 'indent' in found && 'listIndent' in found ? visit.BREAK : undefined;
    },
  });
  const first = root && isFlow(root) && 'items' in root ? (root.items[0] as Entry) : undefined;
  if (isScalar(first?.key) && first.key.type === 'QUOTE_DOUBLE') {
    return { ...DEFAULT_STYLE, isJson: true };
  }
  return { ...DEFAULT_STYLE, ...found };
}

export function doubleQuoted(text: string): string {
  const escape = (character: string) =>
    `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return JSON.stringify(text).replace(new RegExp(UNPRINTABLE, 'gu'), escape);
}

export function quoted(text: string): string {
  return UNPRINTABLE.test(text) ? doubleQuoted(text) : `'${text.replaceAll("'", "''")}'`;
}

function renderString(text: string, isInFlow: boolean): string {
  // Most texts are names, for which the parser need not be asked.
  const isName = /^[a-z][\w.-]*$/i.test(text) && !/^(null|true|false)$/i.test(text);
  if (isName) return text;

  const isSafe =
    (isInFlow ? /^[\w$./][\w$./ -]*$/ : /^[\w$./]/).test(text) && !UNPRINTABLE.test(text);
  return isSafe && parseSource(text).value === text ? text : quoted(text);
}

export function renderKey(key: string, { isJson }: Style): string {
  return isJson ? doubleQuoted(key) : renderString(key, true);
}

/** Writes a value on one line, in a form that is also valid inside `[]` and `{}`. */
export function renderFlow(value: unknown, style: Style = DEFAULT_STYLE): string {
  if (typeof value === 'string')
    return style.isJson ? doubleQuoted(value) : renderString(value, true);
  if (Array.isArray(value)) return `[${value.map((item) => renderFlow(item, style)).join(', ')}]`;
  if (!isObject(value)) return stringifyJson(value);
  const entries = Object.entries(value).map(
    ([key, item]) => `${renderKey(key, style)}: ${renderFlow(item, style)}`,
  );
  return entries.length > 0 ? `{ ${entries.join(', ')} }` : '{}';
}

export function shift(lines: string[], by: number): string[] {
  const outdent = new RegExp(`^ {0,${Math.max(0, -by)}}`);
  return lines.map((line) => line && (by < 0 ? line.replace(outdent, '') : ' '.repeat(by) + line));
}

function renderLiteral(text: string, style: Style): Rendered | undefined {
  const lines = text.replace(/\n$/, '').split('\n');
  const isSafe = /^\S[^]*\S\n?$/.test(text) && !lines.some((line) => UNPRINTABLE.test(line));
  if (!text.includes('\n') || !isSafe) return undefined;
  return { head: text.endsWith('\n') ? ' |' : ' |-', lines: shift(lines, style.indent) };
}

export function renderBlock(value: unknown, style: Style): Rendered {
  if (typeof value === 'string') {
    return renderLiteral(value, style) ?? { head: ` ${renderString(value, false)}`, lines: [] };
  }
  if (Array.isArray(value) && value.some(isObject)) {
    return {
      head: '',
      lines: shift(
        value.flatMap((item) => renderItem(item, style)),
        style.listIndent,
      ),
    };
  }
  if (isObject(value) && Object.keys(value).length > 0) {
    return { head: '', lines: shift(renderLines(value, style), style.indent) };
  }
  return { head: ` ${renderFlow(value, style)}`, lines: [] };
}

/** Writes a value as a document of its own. */
export function renderLines(value: unknown, style: Style = DEFAULT_STYLE): string[] {
  if (Array.isArray(value) && value.some(isObject))
    return value.flatMap((item) => renderItem(item, style));
  if (!isObject(value) || Object.keys(value).length === 0) return [renderFlow(value, style)];
  return Object.entries(value).flatMap(([key, item]) => {
    const { head, lines } = renderBlock(item, style);
    return [`${renderKey(key, style)}:${head}`, ...lines];
  });
}

export function renderItem(value: unknown, style: Style): string[] {
  const [first = '', ...rest] = renderLines(value, style);
  return [`- ${first}`, ...shift(rest, 2)];
}
