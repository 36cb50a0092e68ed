import type { Heat, Overlay } from '../../diagram/overlay';
import { formatNumber, taskName } from '../../lib/format';
import { blockAt } from '../model/read';
import { idOfPart, isOfCorrection, parseName } from '../model/taskNames';
import { END, type Figure, type State } from './Canvas';
import type { Design } from './context';

/** Returns how far a run has come with each block. */
export function statesOf({ places }: Design, overlay: Overlay): Map<string, State> {
  const states = new Map<string, State>();
  const mark = (state: State, pointers: readonly string[] = []) => {
    for (const id of pointers.flatMap((pointer) => blockAt(pointer, places) ?? []))
      states.set(id, state);
  };
  for (const pointer of new Set(overlay.path))
    for (const name of pointer.split('/')) if (idOfPart(name, 'block')) mark('visited', [name]);
  if (overlay.path?.every((pointer) => taskName(pointer) !== END)) states.set(END, 'unreached');

  // An answer may be a rejection, so neither of these has the colour of success.
  mark(
    'unfinished',
    overlay.unfinished?.filter((pointer) => places.has(taskName(pointer))),
  );
  mark('decided', Object.keys(overlay.chosen ?? {}));
  mark('undone', overlay.compensated);
  mark('current', overlay.current);
  // An exit and a caught error are turns of the process, so only an incident is a failure here.
  mark('failed', overlay.stopped);
  return states;
}

/** Returns the block with an incident, or else the one at which the run waits or has ended. */
export function positionOf({ places }: Design, { stopped = [], current = [], path = [] }: Overlay) {
  const isBlock = (pointer: string) => blockAt(pointer, places) !== undefined;
  return blockAt([...stopped, ...current].find(isBlock) ?? path.findLast(isBlock) ?? '', places);
}

/** Returns each block's answers, its number of runs, or the heat of its call or hottest task. */
export function figuresOf({ places }: Design, { runs = {}, heat = {}, chosen = {} }: Overlay) {
  const figures = new Map<string, Figure[]>();
  for (const [pointer, text] of Object.entries(chosen))
    if (!pointer.split('/').map(parseName).some(isOfCorrection))
      figures.set(blockAt(pointer, places) ?? '', [{ text, tone: 'neutral' }]);

  const rank = ([pointer, { value }]: [string, Heat]) =>
    places.has(taskName(pointer)) ? 2 : value;
  const bestLast = Object.entries(heat).sort((a, b) => rank(a) - rank(b));
  for (const [pointer, { label, value }] of bestLast)
    figures.set(blockAt(pointer, places) ?? '', [{ text: label, tone: 'neutral', heat: value }]);

  // A run counts in every task around it, so each block has its total at one task.
  for (const [pointer, count] of Object.entries(runs)) {
    const name = taskName(pointer);
    const id = idOfPart(name, 'block', 'correction') ?? name;
    if (id === name && places.get(id)?.block.kind !== 'custom') continue;

    const { open, faulted, incidents = 0, compensating = 0 } = count;
    const parts = [
      [
        open - incidents - compensating,
        idOfPart(name, 'correction') ? 'sent back' : 'open',
        'accent',
      ],
      [compensating, 'compensating', 'warning'],
      [incidents, 'with an incident', 'danger'],
      [faulted, 'failed', 'danger'],
    ] as const;
    const shown = parts
      .filter(([number]) => number > 0)
      .map(([number, word, tone]) => ({ text: `${formatNumber(number)} ${word}`, tone }));
    figures.set(id, [...(figures.get(id) ?? []), ...shown]);
  }
  return figures;
}
