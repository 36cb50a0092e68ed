// The units in which approvals are tracked. A cell is one stored value as it appears in one field:
// `total = nights * rate` has a cell for `nights` and one for `rate`. A person who sees only the
// total therefore approves those two cells, but not the field `nights` itself.
import { inputPathsOf } from '../formula';
import { isComputed, REQUEST, type Field, type Process, type Ref } from '../process';
import type { Place } from '../tree';

/** The keys from the request down to a field or column, joined by dots. */
export type Path = string;

export interface Cell {
  field: Path;
  stored: Path;
  /** The fields that show this value: `field`, `stored` and the computed ones between them. */
  through: Path[];
  startsEmpty: boolean;
  /** A loop works on a copy of its item. This is the cell from which it is copied. */
  original?: Cell;
}

export const isWithin = (path: Path, outer: Path) => path === outer || path.startsWith(`${outer}.`);

function requestCells(top: Field[]): Cell[] {
  const nodes = new Map<Path, { inputs?: Path[]; startsEmpty: boolean }>();
  const visit = (fields: Field[], prefix: Path, isLater: boolean) => {
    for (const field of fields) {
      const path = `${prefix}.${field.key}`;
      const inputs = inputPathsOf(field, fields).map((input) => `${prefix}.${input}`);
      const startsEmpty = isLater || field.later === true;
      nodes.set(path, { ...(isComputed(field) && { inputs }), startsEmpty });
      visit(field.columns ?? [], path, startsEmpty);
    }
  };
  visit(top, REQUEST, false);

  const sourcesOf = (path: Path) => {
    const found = new Set([path]);
    for (const each of found) for (const input of nodes.get(each)?.inputs ?? []) found.add(input);
    return [...found];
  };
  return [...nodes.keys()].flatMap((field) =>
    sourcesOf(field).flatMap((stored) => {
      const node = nodes.get(stored);
      if (!node || node.inputs) return [];

      const through = sourcesOf(field).filter((each) => sourcesOf(each).includes(stored));
      return { field, stored, through, startsEmpty: node.startsEmpty };
    }),
  );
}

export function cellsOf({ fields }: Process, places: Map<string, Place>) {
  const byRecord = new Map([[REQUEST, { path: REQUEST, cells: requestCells(fields) }]]);
  for (const { block, records } of places.values()) {
    const outer = byRecord.get(records.at(-1) ?? '');
    if (block.kind !== 'each' || !outer) continue;

    const path = `${outer.path}.${block.list}`;
    const columns = outer.cells.filter(({ stored }) => stored.startsWith(`${path}.`));
    byRecord.set(block.id, { path, cells: columns.map((cell) => ({ ...cell, original: cell })) });
  }

  const inRecord = (record: string) => byRecord.get(record)?.cells ?? [];
  const pathOf = (ref: Ref) => ref.replace(/^\w+/, (record) => byRecord.get(record)?.path ?? '');
  const selecting = (paths: (cell: Cell) => Path[]) => {
    const known = new Map<Ref, Cell[]>();
    return (ref: Ref): Cell[] => {
      const [record = ''] = ref.split('.');
      const path = pathOf(ref);
      const cells =
        known.get(ref) ??
        inRecord(record).filter((cell) => paths(cell).some((each) => isWithin(each, path)));
      known.set(ref, cells);
      return cells;
    };
  };
  return {
    inRecord,
    pathOf,
    sent: selecting(({ field }) => [field]),
    shown: selecting(({ through }) => through),
    written: selecting(({ stored }) => [stored]),
  };
}

export type Cells = ReturnType<typeof cellsOf>;
