import { createStore, useStore } from '../lib/store';
import type { Tone } from './Badge';
import { Notice } from './States';

const toasts = createStore<{ id: number; message: string; tone: Tone }[]>([]);
let lastId = 0;

/** Confirms an action for a few seconds. An error that needs a response belongs on the page. */
export function toast(message: string, tone: Tone = 'success'): void {
  const id = ++lastId;
  toasts.set([...toasts.get().slice(-2), { id, message, tone }]);
  setTimeout(() => toasts.set(toasts.get().filter((item) => item.id !== id)), 5000);
}

export function Toasts() {
  return (
    <div className="toasts stack" role="status">
      {useStore(toasts).map(({ id, message, tone }) => (
        <Notice key={id} tone={tone}>
          {message}
        </Notice>
      ))}
    </div>
  );
}
