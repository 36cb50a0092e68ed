import { useState, type ReactNode } from 'react';

export interface Column<Row> {
  header: string;
  cell: (row: Row) => ReactNode;
  /** For numbers and buttons. */
  right?: boolean;
  /** Leaves the header to screen readers. */
  hideHeader?: boolean;
}

interface TableProps<Row> {
  label: string;
  columns: Column<Row>[];
  rows: readonly Row[];
  rowKey: (row: Row) => string;
  /** Shown in place of a table without rows. */
  empty?: ReactNode;
  /** Keeps the rows in place under the pointer, for a list that grows at the top. */
  holdStill?: boolean;
}

/** Returns the held rows with their current content, followed by rows that were appended. */
function inPlace<Row>(held: readonly Row[], rows: readonly Row[], rowKey: (row: Row) => string) {
  const positions = new Map(rows.map((row, index) => [rowKey(row), index]));
  const indexes = held.map((row) => positions.get(rowKey(row)) ?? -1);
  const last = Math.max(-1, ...indexes);
  const current = held.map((row, at) => rows[indexes[at] ?? -1] ?? row);
  return last < 0 ? current : [...current, ...rows.slice(last + 1)];
}

export function Table<Row>({ label, columns, rows, rowKey, empty, holdStill }: TableProps<Row>) {
  const [held, setHeld] = useState<readonly Row[]>();
  if (rows.length === 0 && empty) return empty;
  return (
    <div
      className="table-scroll"
      tabIndex={0}
      role="group"
      aria-label={label}
      onPointerMove={({ pointerType }) =>
        holdStill && !held && pointerType === 'mouse' && setHeld(rows)
      }
      onPointerLeave={() => setHeld(undefined)}
    >
      <table className="table" aria-label={label}>
        <thead>
          <tr>
            {columns.map(({ header, right, hideHeader }) => (
              <th key={header} scope="col" className={right ? 'right' : undefined}>
                {hideHeader ? <span className="visually-hidden">{header}</span> : header}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {(held ? inPlace(held, rows, rowKey) : rows).map((row) => (
            <tr key={rowKey(row)}>
              {columns.map(({ header, cell, right }) => (
                <td key={header} className={right ? 'right' : undefined}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
