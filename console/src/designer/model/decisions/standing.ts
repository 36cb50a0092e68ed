// What can be true of each cell at one point of a process, on at least one path.
import type { Cell, Path } from './cells';

export type Standing =
  | { is: 'empty' | 'undecided' }
  | { is: 'approved'; by: string }
  | { is: 'changed'; by: string; writer: string }
  | { is: 'rejected'; by: string; answer: string }
  /** Of the path of a list: nothing has read the outcomes that the loop `by` gave to its items. */
  | { is: 'unread'; by: string };

/** A point that no path reaches has no state. States are never changed in place. */
export type State = ReadonlyMap<Cell | Path, readonly Standing[]>;

export const UNDECIDED: Standing = { is: 'undecided' };

/** One example of an approval or a change is enough. A case can exclude a single rejection. */
const isSame = (a: Standing, b: Standing) =>
  a.is === 'rejected' && b.is === 'rejected'
    ? a.by === b.by && a.answer === b.answer
    : a.is === b.is;

const distinct = (all: readonly Standing[]) =>
  all.filter((each, at) => all.findIndex((other) => isSame(each, other)) === at);

export const standingsOf = (state: State | undefined, key: Cell | Path) => state?.get(key) ?? [];

export function updated<Key extends Cell | Path>(
  state: State,
  keys: Key[],
  change: (standings: readonly Standing[], key: Key) => readonly Standing[],
): State {
  if (keys.length === 0) return state;

  const next = new Map(state);
  for (const key of keys) next.set(key, distinct(change(standingsOf(state, key), key)));
  return next;
}

/** Returns `first` itself if the others add nothing to it. */
export function joined(first: State, ...others: (State | undefined)[]): State {
  return others.reduce<State>((all, other) => {
    if (!other || other === all) return all;

    const grown = [...other.keys()].filter((key) =>
      standingsOf(other, key).some(
        (each) => !standingsOf(all, key).some((old) => isSame(old, each)),
      ),
    );
    return updated(all, grown, (old, key) => [...old, ...standingsOf(other, key)]);
  }, first);
}

export function anyOf(states: (State | undefined)[]): State | undefined {
  const [first, ...others] = states.filter((state) => state !== undefined);
  return first && joined(first, ...others);
}

/** A rejected value stays rejected, because the writer may repeat it. */
export function afterWrite(old: Standing, writer: string): Standing {
  if (old.is === 'approved') return { is: 'changed', by: old.by, writer };
  return old.is === 'empty' ? UNDECIDED : old;
}

/** A decision says nothing about a field that is still empty. */
export const decided = (state: State, cells: Cell[], decision: Standing) =>
  updated(state, cells, (all) => all.map((old) => (old.is === 'empty' ? old : decision)));
