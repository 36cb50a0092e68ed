/**
 * What `defaults: 'safe'` means for a function.
 *
 * The definition of each version records the choice, so code that also serves an older version gives
 * the runs of that version their original behaviour.
 */

export interface Behaviour {
  /** A replay that finds a probable rename opens an incident, instead of logging a warning. */
  readonly pausesAtRename?: true;
  /** The default of that option of `ctx.continueWith`. */
  readonly unwind?: true;
}

const SAFE: Required<Behaviour> = { pausesAtRename: true, unwind: true };

export function behaviourOf(defaults: string | undefined): Behaviour {
  return defaults === 'safe' ? SAFE : {};
}

interface Stored {
  do?: { function?: { call?: string; with?: { defaults?: string } } }[];
}

/** Returns the choice in a deployed definition, which can also be of another kind. */
export function storedDefaults(definition: unknown): string | undefined {
  const task = (definition as Stored).do?.[0]?.function;
  return task?.call === 'pawl.code' ? task.with?.defaults : undefined;
}
