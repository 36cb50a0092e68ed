import { createContext, useContext } from 'react';
import type { Field, Process, Ref } from '../model/process';
import { placesOf, recordsOf, type Place, type Records } from '../model/tree';

/** A process with what is derived from it. */
export interface Design {
  process: Process;
  records: Records;
  places: Map<string, Place>;
}

export const designOf = (process: Process): Design => ({
  process,
  records: recordsOf(process),
  places: placesOf(process),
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
  edit: (process: Process) => void;
}

export const EditingContext = createContext<Editing | undefined>(undefined);

export function useEditing(): Editing {
  const editing = useContext(EditingContext);
  if (!editing) throw new Error('useEditing was called outside the editor of blocks');
  return editing;
}
