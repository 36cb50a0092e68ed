// Sorts the work that a run lists by what it asks of an operator.
import type { Schemas } from '../../api/client';

export type Step = Schemas['UnknownStep'];
export type WorkKind = 'inDoubt' | 'done' | 'unfinished' | 'note';
type Listing = Pick<Schemas['Workflow'], 'unknownOutcomes' | 'noteCount' | 'unknownSteps'>;

export interface WorkGroup {
  kind: WorkKind;
  steps: Step[];
  /** Includes the steps that did not fit into the answer. */
  count: number;
}

function kindOf({ note, cause }: Step): WorkKind {
  if (note) return 'note';
  if (cause === 'dropped' || cause === 'unfinished' || cause === 'unstarted') return 'unfinished';
  if (cause === 'unfit') return 'unfinished';
  return cause ? 'done' : 'inDoubt';
}

/** Returns the keys that the banner of an incident shows. */
export const keysShownBy = ({ choices, effect, keys = [] }: Schemas['Wait']) =>
  choices && effect !== 'none' ? keys : [];

/** Returns the groups that are not empty, without the steps that have one of `shownKeys`. */
export function groupWork(listing: Listing, shownKeys: string[]): WorkGroup[] {
  const { unknownOutcomes = 0, noteCount = 0, unknownSteps: all = [] } = listing;
  const omittedNotes = noteCount - all.filter(({ note }) => note).length;
  const omitted: [WorkKind, number][] = [
    ['inDoubt', unknownOutcomes - all.length - omittedNotes],
    ['done', 0],
    ['unfinished', 0],
    ['note', omittedNotes],
  ];

  return omitted.flatMap(([kind, omittedCount]) => {
    const steps = all.filter((step) => kindOf(step) === kind && !shownKeys.includes(step.key));
    const count = steps.length + Math.max(omittedCount, 0);
    return count > 0 ? { kind, steps, count } : [];
  });
}
