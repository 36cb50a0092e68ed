import { useState } from 'react';
import { useSearchParams } from 'react-router';
import { Button, Checkbox, Dialog, type Column } from '../../ui';

export interface ListColumn<Row> extends Column<Row> {
  /** Names the column in URLs and saved views. */
  id: string;
  /** Hides the column until the user chooses it. */
  isOptional?: boolean;
}

/** Returns the columns that the URL names, or else the default ones. The first is always shown. */
export function useChosenColumns<Row>(columns: ListColumn<Row>[]): ListColumn<Row>[] {
  const ids = useSearchParams()[0].getAll('column');
  return columns.filter(
    ({ id, isOptional }, index) => index === 0 || (ids.length ? ids.includes(id) : !isOptional),
  );
}

export function ColumnChoice<Row>({ columns }: { columns: ListColumn<Row>[] }) {
  const [params, setParams] = useSearchParams();
  const chosen = useChosenColumns(columns);
  const [draft, setDraft] = useState<string[]>();
  const apply = (ids: string[]) => {
    const next = new URLSearchParams(params);
    next.delete('column');
    for (const id of ids) next.append('column', id);
    setParams(next, { replace: true });
    setDraft(undefined);
  };
  return (
    <>
      <Button icon="list" onClick={() => setDraft(chosen.map(({ id }) => id))}>
        Columns
      </Button>
      {draft && (
        <Dialog
          title="Columns"
          onClose={() => setDraft(undefined)}
          onSubmit={() => apply(draft)}
          footer={
            <>
              <Button onClick={() => apply([])}>Reset</Button>
              <Button type="submit" variant="primary">
                Apply
              </Button>
            </>
          }
        >
          <div className="column-choice">
            {columns.slice(1).map(({ id, header }) => (
              <Checkbox
                key={id}
                label={header}
                checked={draft.includes(id)}
                onChange={({ target }) =>
                  setDraft(target.checked ? [...draft, id] : draft.filter((other) => other !== id))
                }
              />
            ))}
          </div>
        </Dialog>
      )}
    </>
  );
}
