import { useState, type ReactNode } from 'react';

export interface Column<Row> {
  header: string;
  cell: (row: Row) => ReactNode;
  /** For numbers and buttons. */
  right?: boolean;
  /** Leaves the header to screen readers. */
  hideHeader?: boolean;
}

export interface Selection<Row> {
  rows: readonly Row[];
  /** Names a row's checkbox. */
  nameOf: (row: Row) => string;
  onChange: (rows: readonly Row[]) => void;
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
  selection?: Selection<Row>;
}

/** Returns the held rows with their current content, followed by rows that were appended. */
function inPlace<Row>(held: readonly Row[], rows: readonly Row[], rowKey: (row: Row) => string) {
  const positions = new Map(rows.map((row, index) => [rowKey(row), index]));
  const indexes = held.map((row) => positions.get(rowKey(row)) ?? -1);
  const last = Math.max(-1, ...indexes);
  const current = held.map((row, at) => rows[indexes[at] ?? -1] ?? row);
  return last < 0 ? current : [...current, ...rows.slice(last + 1)];
}

export function Table<Row>(props: TableProps<Row>) {
  const { label, columns, rows, rowKey, empty, holdStill, selection } = props;
  const [held, setHeld] = useState<readonly Row[]>();
  // A selected row stays visible, even if a newer answer no longer has it.
  const [pinned, setPinned] = useState(selection?.rows);
  const selected = new Set(selection?.rows.map(rowKey));
  const kept = selected.size > 0 ? pinned : held;
  const shown = kept ? inPlace(kept, rows, rowKey) : rows;
  const isSelected = (row: Row) => selected.has(rowKey(row));
  const hasAll = selected.size > 0 && shown.every(isSelected);
  const select = (wanted: (row: Row) => boolean) => {
    setPinned(shown);
    selection?.onChange(shown.filter(wanted));
  };
  if (rows.length === 0 && selected.size === 0 && empty) return empty;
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
      <table className="table stacks" aria-label={label}>
        <thead>
          <tr>
            {selection && (
              <th scope="col" className="select">
                <input
                  type="checkbox"
                  aria-label="Select all shown rows"
                  checked={hasAll}
                  ref={(box) => {
                    if (box) box.indeterminate = selected.size > 0 && !hasAll;
                  }}
                  onChange={() => select(() => !hasAll)}
                />
              </th>
            )}
            {columns.map(({ header, right, hideHeader }, index) => (
              <th key={index} scope="col" className={right ? 'right' : undefined}>
                {hideHeader ? <span className="visually-hidden">{header}</span> : header}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map((row) => (
            <tr key={rowKey(row)}>
              {selection && (
                <td className="select">
                  <input
                    type="checkbox"
                    aria-label={`Select ${selection.nameOf(row)}`}
                    checked={isSelected(row)}
                    onChange={() => select((other) => isSelected(other) !== (other === row))}
                  />
                </td>
              )}
              {columns.map(({ header, hideHeader, cell, right }, index) => (
                <td
                  key={index}
                  data-label={index > 0 && !hideHeader ? header : undefined}
                  className={right ? 'right' : undefined}
                >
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
