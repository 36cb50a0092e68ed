import { sentence } from '../../lib/format';

const PICKED = /\$\{ (\$(?:workflow\.input|context)\.[\w.]+)(?: \| (?:@uri|tostring))? \}/;

const labelOf = (path: string) =>
  path
    .replace(/^\$(workflow\.input|context)\./, '')
    .split('.')
    .map(sentence)
    .join(' › ');

/** Covers an input that does not have the focus, and shows its picked fields by name. */
export function Chips({ text }: { text: string }) {
  const parts = text.split(PICKED);
  if (parts.length === 1) return null;
  return (
    <div className="chips" aria-hidden="true">
      {parts.map((part, index) =>
        index % 2 ? <mark key={index}>{labelOf(part)}</mark> : <span key={index}>{part}</span>,
      )}
    </div>
  );
}
