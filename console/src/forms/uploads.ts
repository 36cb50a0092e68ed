/** The uploads that are under way. A form waits for them before it sends its value. */

import { useState } from 'react';

const running = new Set<Promise<void>>();

/** `upload` must not reject, and must have rendered its result when it resolves. */
export function trackUpload(upload: Promise<void>): void {
  running.add(upload);
  void upload.then(() => running.delete(upload));
}

/** Calls `send` once the form has its files, unless one has failed or a value is invalid. */
export function useSubmit() {
  const [isWaiting, setWaiting] = useState(false);
  async function submit(form: HTMLFormElement | null, send: () => void): Promise<void> {
    setWaiting(running.size > 0);
    while (running.size > 0) await Promise.all(running);
    setWaiting(false);

    // The user may have left the page meanwhile.
    if (!form?.isConnected || !form.reportValidity()) return;

    // A result is no control, so the browser does not validate it.
    const incomputable = form.querySelector<HTMLElement>('[data-incomputable]');
    if (incomputable) incomputable.focus();
    else send();
  }
  return { isWaiting, submit };
}
