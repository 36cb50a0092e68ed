import { useVirtualizer } from '@tanstack/react-virtual';
import { useCallback, useRef, useState, type ReactNode } from 'react';
import { Icon } from '../../ui';

interface RowsProps<Row> {
  label: string;
  rows: readonly Row[];
  /** Must be a stable function. */
  keyOf: (row: Row) => number;
  summary: (row: Row) => ReactNode;
  details: (row: Row) => ReactNode;
}

const ROW_HEIGHT = 31;

/** A list of any length that renders only its visible rows. Any number of rows can be expanded. */
export function Rows<Row>({ label, rows, keyOf, summary, details }: RowsProps<Row>) {
  const scroller = useRef<HTMLDivElement>(null);
  const [expanded, setExpanded] = useState<ReadonlySet<number>>(new Set());
  const virtualizer = useVirtualizer({
    count: rows.length,
    getScrollElement: () => scroller.current,
    getItemKey: useCallback((index: number) => keyOf(rows[index] as Row), [rows, keyOf]),
    estimateSize: () => ROW_HEIGHT,
    overscan: 10,
  });
  const toggle = (key: number) => {
    const next = new Set(expanded);
    if (!next.delete(key)) next.add(key);
    setExpanded(next);
  };
  return (
    <div ref={scroller} className="rows">
      <ul aria-label={label} style={{ height: virtualizer.getTotalSize() }}>
        {virtualizer.getVirtualItems().map(({ index, start }) => {
          const row = rows[index] as Row;
          const key = keyOf(row);
          const isExpanded = expanded.has(key);
          return (
            <li
              key={key}
              ref={virtualizer.measureElement}
              data-index={index}
              aria-posinset={index + 1}
              aria-setsize={rows.length}
              style={{ top: start }}
            >
              <button type="button" aria-expanded={isExpanded} onClick={() => toggle(key)}>
                <Icon name={isExpanded ? 'down' : 'right'} size={12} />
                {summary(row)}
              </button>
              {isExpanded && <div className="row-details stack">{details(row)}</div>}
            </li>
          );
        })}
      </ul>
    </div>
  );
}
