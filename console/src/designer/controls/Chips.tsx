import type { Task } from '../../diagram/graph';
import { textParts } from '../../diagram/words';

/** Covers a control that does not have the focus, and shows its picked fields by name. */
export function Chips({ text, task }: { text: string; task?: Task }) {
  const parts = textParts(text, task);
  if (parts.length === 1) return null;
  return (
    <div className="chips" aria-hidden="true">
      {parts.map((part, index) =>
        index % 2 ? <mark key={index}>{part}</mark> : <span key={index}>{part}</span>,
      )}
    </div>
  );
}
