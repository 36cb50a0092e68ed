import { useState } from 'react';
import { Button, type Selection } from '../../ui';

/** Keeps the selected rows of a list until its `search` changes. */
export function useSelection<Row>(search: string, nameOf: (row: Row) => string): Selection<Row> {
  const [state, setState] = useState({ search, rows: [] as readonly Row[] });
  if (state.search !== search) setState({ search, rows: [] });
  return { rows: state.rows, nameOf, onChange: (rows) => setState({ search, rows }) };
}

export function ClearSelection<Row>({ selection }: { selection: Selection<Row> }) {
  if (selection.rows.length === 0) return null;
  return (
    <Button variant="ghost" onClick={() => selection.onChange([])}>
      Clear selection
    </Button>
  );
}
