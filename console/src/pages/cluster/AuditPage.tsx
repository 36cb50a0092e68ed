import { useEffect, useState } from 'react';
import { api, type Schemas } from '../../api/client';
import { usePages } from '../../api/pages';
import { formatNumber, sentence } from '../../lib/format';
import { useSearchParam } from '../../lib/hooks';
import { useDenial } from '../../shell/session';
import { Badge, Button, Empty, Input, Page, Time, type Selection } from '../../ui';
import { PagedTable, POLL_MS } from '../common';
import { ColumnChoice, useChosenColumns, type ListColumn } from '../lists/ColumnChoice';
import type { ReadPage } from '../lists/export';
import { ExportButton } from '../lists/ExportButton';
import { SavedViews } from '../lists/SavedViews';
import { ClearSelection, useSelection } from '../lists/selection';
import { AdminOnly } from './AdminOnly';

type Row = Schemas['AuditRecord'];

const COLUMNS: ListColumn<Row>[] = [
  {
    id: 'operation',
    header: 'Operation',
    cell: ({ operation, count }) => (
      <span className="nowrap">
        {sentence(operation)} {count && <Badge>{formatNumber(count)}</Badge>}
      </span>
    ),
  },
  { id: 'namespace', header: 'Namespace', cell: (row) => row.namespace },
  {
    id: 'detail',
    header: 'Detail',
    cell: (row) => (
      <div className="clamp" title={row.detail}>
        {row.detail}
      </div>
    ),
  },
  { id: 'reason', header: 'Reason', cell: (row) => row.reason },
  {
    id: 'actor',
    header: 'Credential',
    cell: (row) => <span title={row.keyPrefix && `Key ${row.keyPrefix}`}>{row.actor}</span>,
  },
  { id: 'key', header: 'Key', isOptional: true, cell: (row) => <code>{row.keyPrefix}</code> },
  { id: 'time', header: 'Time', right: true, cell: (row) => <Time value={row.time} /> },
];

function cellsOf({ id, time, operation, namespace, detail, count, reason, actor, keyPrefix }: Row) {
  return { id, time, operation, namespace, detail, count, reason, actor, keyPrefix };
}

/** The log has at most ten full pages, so the browser filters it. */
function matching(filter: string): ReadPage<Row> {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  const matches = ({ operation, namespace, detail, reason, actor }: Row) => {
    const text = [operation, namespace, detail, reason, actor].join(' ').toLowerCase();
    return words.every((word) => text.includes(word));
  };
  return async (page, signal) => {
    const query = words.length ? { ...page, limit: 1000 } : page;
    const { records, next } = await api.get('/v1/audit', { query, signal });
    return { rows: records.filter(matches), next };
  };
}

function Filter() {
  const [filter, setFilter] = useSearchParam('q');
  const [text, setText] = useState(filter);
  useEffect(() => setText(filter), [filter]);
  return (
    <form
      className="row"
      role="search"
      onSubmit={(event) => {
        event.preventDefault();
        setFilter(text.trim());
      }}
    >
      <Input
        className="grow"
        aria-label="Filter"
        placeholder="Words in the operation, namespace, detail, reason or credential"
        value={text}
        onChange={(event) => setText(event.target.value)}
      />
      <Button type="submit">Search</Button>
    </form>
  );
}

function Records({ filter, selection }: { filter: string; selection: Selection<Row> }) {
  const list = usePages(
    ['audit', filter],
    matching(filter),
    selection.rows.length ? undefined : POLL_MS,
  );
  return (
    <PagedTable
      holdStill
      label="Audit records"
      list={list}
      rowKey={(row) => row.id}
      empty={<Empty icon="list" title={filter ? 'No audit record matches' : 'No audit records'} />}
      columns={useChosenColumns(COLUMNS)}
      selection={selection}
    />
  );
}

export function AuditPage() {
  const [filter] = useSearchParam('q');
  const selection = useSelection<Row>(filter, (row) => `record ${row.id}`);
  const isAdmin = !useDenial('admin');
  return (
    <Page
      title="Audit log"
      description="The newest 10,000 administrative operations, terminations and bulk repairs."
      actions={
        isAdmin && (
          <>
            <ClearSelection selection={selection} />
            <ColumnChoice columns={COLUMNS} />
            <ExportButton
              file="audit.csv"
              read={matching(filter)}
              selected={selection.rows}
              cells={cellsOf}
            />
          </>
        )
      }
    >
      <div className="stack">
        {isAdmin && (
          <>
            <Filter />
            <div className="row">
              <SavedViews scope="audit" />
            </div>
          </>
        )}
        <AdminOnly>
          <Records key={filter} filter={filter} selection={selection} />
        </AdminOnly>
      </div>
    </Page>
  );
}
