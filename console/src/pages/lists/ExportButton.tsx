import { useMutation } from '@tanstack/react-query';
import { useEffect, useRef, useState } from 'react';
import { download } from '../../lib/files';
import { plural } from '../../lib/format';
import { toCsv, type Cell } from '../../measure/csv';
import { Button, Dialog, ErrorState, toast } from '../../ui';
import { readAll, type ReadPage } from './export';

interface ExportButtonProps<Row> {
  file: string;
  read: ReadPage<Row>;
  /** If there are any, only these rows are exported. */
  selected: readonly Row[];
  cells: (row: Row) => Record<string, Cell>;
}

/** Downloads a list as CSV, including the rows that the page has not loaded. */
export function ExportButton<Row>({ file, read, selected, cells }: ExportButtonProps<Row>) {
  const abort = useRef<AbortController>(null);
  const [count, setCount] = useState(0);
  useEffect(() => () => abort.current?.abort(), []);
  const job = useMutation({
    async mutationFn() {
      abort.current = new AbortController();
      setCount(0);
      const rows = selected.length ? selected : await readAll(read, abort.current.signal, setCount);
      if (rows.length === 0) throw new Error('The list is empty.');
      download(file, toCsv(rows.map(cells)), 'text/csv');
      toast(`Exported ${plural(rows.length, 'row')}.`);
    },
  });
  const close = () => {
    abort.current?.abort();
    job.reset();
  };
  return (
    <>
      <Button icon="download" onClick={() => job.mutate()}>
        {selected.length ? `Export ${selected.length} as CSV` : 'Export CSV'}
      </Button>
      {(job.isPending || job.isError) && (
        <Dialog
          title="Export CSV"
          onClose={close}
          footer={<Button onClick={close}>{job.isError ? 'Close' : 'Cancel'}</Button>}
        >
          {job.isError ? (
            <ErrorState title="Nothing was exported" error={job.error} />
          ) : (
            <p role="status">{plural(count, 'row')} read…</p>
          )}
        </Dialog>
      )}
    </>
  );
}
