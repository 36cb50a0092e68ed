import { createContext, useContext } from 'react';
import { memoized } from '../../lib/memoized';
import { availabilityOf, type Availability, type Available } from '../model/availability';
import type { Field, Process, Ref } from '../model/process';
import { reversalsOf, type Reversals } from '../model/reversals';
import { placesOf, recordsOf, type Place, type Records } from '../model/tree';

/** A process with what is derived from it. */
export interface Design {
  process: Process;
  records: Records;
  places: Map<string, Place>;
  reversals: Reversals;
  availability: Availability;
}

/** An edit asks for the design of its result several times. */
export const designOf = memoized((process: Process): Design => {
  const records = recordsOf(process);
  const reversals = reversalsOf(process, records);
  const availability = availabilityOf(process, records, reversals);
  return { process, records, places: placesOf(process), reversals, availability };
});

/** A field that a block can read, under a name that no other field there has. */
export interface Named {
  ref: Ref;
  name: string;
  field: Field;
}

export function namedFields({ records, places }: Design, names = [...records.keys()]): Named[] {
  return names.flatMap((record) => {
    const loop = places.get(record)?.block.title;
    return (records.get(record) ?? []).map((field) => ({
      ref: `${record}.${field.key}`,
      name: loop === undefined ? field.label : `${field.label} (${loop})`,
      field,
    }));
  });
}

export interface Editing extends Design {
  stepTypes: readonly string[];
  /** What the selected block can read, and the fields of its own record that it can change. */
  readable: Named[];
  writable: Field[];
  /** The readable fields that can have a value at the point that is being edited. */
  available?: Available;
  edit: (process: Process) => void;
  select: (id: string) => void;
}

export const EditingContext = createContext<Editing | undefined>(undefined);

export function useEditing(): Editing {
  const editing = useContext(EditingContext);
  if (!editing) throw new Error('useEditing was called outside the editor of blocks');
  return editing;
}

/** Returns the fields for a menu. Those that are already chosen stay, so that they keep a name. */
export function useOffered(...chosen: (Ref | undefined)[]): Named[] {
  const { readable, available } = useEditing();
  return readable.filter(({ ref }) => available?.has(ref) || chosen.includes(ref));
}
