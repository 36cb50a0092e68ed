// Escapes a field that is picked into a body of text, by the syntax with which that text begins.
import { textPath, type Markable } from '../data/marks';

const EXPRESSION = /\$\{[^}]*\}/g;

export function inTextBody(field: Markable, before: string): string {
  const path = textPath(field);
  const text = before.replace(EXPRESSION, '').trimStart();
  if (text.startsWith('<')) return `${path} | @html`;
  if (/^[\w.%-]+=\S*$/.test(text)) return `${path} | @uri`;
  if (!/^[{[]/.test(text)) return path;

  const isInString = text.replace(/\\./g, '').split('"').length % 2 === 0;
  return isInString ? `${path} | tostring | tojson | .[1:-1]` : `${field.path} | tojson`;
}
