// An analyst gives a process a title, from which its name in the cluster follows.
import { stringAt } from '../diagram/graph';
import { applyChanges } from './edit/changes';
import type { Source } from './edit/source';

const NAME_MAX = 63;

export const titleIn = (definition: unknown) =>
  stringAt(definition, ['document', 'title']) ?? stringAt(definition, ['document', 'name']) ?? '';

/** FNV-1a. `crypto.subtle` is missing on pages that are served without TLS. */
function digestOf(text: string): string {
  const bytes = new TextEncoder().encode(text);
  const hash = bytes.reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193), 0x811c9dc5);
  return (hash >>> 0).toString(16).padStart(8, '0');
}

/** A name has only ASCII letters and digits. If that loses a part of the title, a digest follows. */
export function nameFor(title: string): string {
  const plain = title.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();
  const words = plain.match(/[a-z\d]+/g)?.join('-');
  const isComplete = !/[\p{L}\p{N}]/u.test(plain.replace(/[a-z\d]/g, ''));
  if (words && isComplete && words.length <= NAME_MAX) return words;

  const digest = digestOf(title.trim().normalize());
  return `${(words ?? 'process').slice(0, NAME_MAX - digest.length - 1).replace(/-$/, '')}-${digest}`;
}

/** Returns the text of another process with the same content. */
export function copiedText(source: Source): string {
  const title = `Copy of ${titleIn(source.value)}`;
  const members = Object.entries({ title, name: nameFor(title), version: '1.0.0' });
  const changes = members.map(([key, value]) => ({
    op: 'set' as const,
    path: ['document', key],
    value,
  }));
  return applyChanges(source, changes).text;
}
