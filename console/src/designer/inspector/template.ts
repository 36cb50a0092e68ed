// Turns a value with `${ }` in its strings into one jq program, for the preview.
import { isObject, stringifyJson } from '../../lib/json';

/** Returns the offset of the `close` that ends the jq code at `from`, or -1. */
function codeEnd(text: string, from: number, open: string, close: string): number {
  for (let at = from, depth = 0; at >= 0 && at < text.length; at++) {
    if (text[at] === '"') at = stringEnd(text, at + 1);
    else if (text[at] === open) depth++;
    else if (text[at] === close && depth-- === 0) return at;
    if (at < 0) break;
  }
  return -1;
}

function stringEnd(text: string, from: number): number {
  for (let at = from; at >= 0 && at < text.length; at++) {
    if (text[at] === '"') return at;
    if (text[at] === '\\' && text[++at] === '(') at = codeEnd(text, at + 1, '(', ')');
    if (at < 0) break;
  }
  return -1;
}

/** A definition uses the first output, or null. The line break ends a comment in the code. */
const firstOutput = (code: string) => `[limit(1; ${code}\n)][0]`;

function stringProgram(text: string): string {
  const parts: string[] = [];
  let done = 0;
  for (let start = text.indexOf('${'); start >= 0; start = text.indexOf('${', done)) {
    const end = codeEnd(text, start + 2, '{', '}');
    if (end < 0) break;
    const [whole, code] = [text.slice(start, end + 1), text.slice(start + 2, end)];
    const program = code.trim().startsWith('$secrets.') ? JSON.stringify(whole) : firstOutput(code);
    if (whole === text.trim()) return program;
    parts.push(JSON.stringify(text.slice(done, start)), `(${program} | tostring)`);
    done = end + 1;
  }
  return [...parts, JSON.stringify(text.slice(done))].join(' + ');
}

export function templateProgram(value: unknown): string {
  if (typeof value === 'string') return stringProgram(value);
  if (Array.isArray(value)) return `[${value.map(templateProgram).join(', ')}]`;
  if (!isObject(value)) return stringifyJson(value);
  const members = Object.entries(value).map(
    ([key, item]) => `${JSON.stringify(key)}: (${templateProgram(item)})`,
  );
  return `{${members.join(', ')}}`;
}

/** For a place that is always an expression, where `${ }` is optional. */
export function expressionProgram(value: unknown): string {
  return typeof value === 'string' && !value.trim().startsWith('${')
    ? value
    : templateProgram(value);
}
