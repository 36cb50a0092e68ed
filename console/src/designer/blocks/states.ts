import type { Overlay } from '../../diagram/overlay';
import { blockAt } from '../model/read';
import type { State } from './Canvas';
import type { Design } from './context';

/** Returns how far a run has come with each block. */
export function statesOf({ places }: Design, overlay: Overlay): Map<string, State> {
  const states = new Map<string, State>();
  const mark = (state: State, pointers: readonly string[] = []) => {
    for (const id of pointers.flatMap((pointer) => blockAt(pointer, places) ?? []))
      states.set(id, state);
  };
  for (const pointer of new Set(overlay.path))
    for (const name of pointer.split('/')) if (name.endsWith('-block')) mark('visited', [name]);
  mark('undone', overlay.compensated);
  mark('current', overlay.current);
  // An exit and a caught error are turns of the process, so only an incident is a failure here.
  mark('failed', overlay.stopped);
  return states;
}
