import { api } from '../../api/client';
import { usePages } from '../../api/pages';
import { sentence } from '../../lib/format';
import { Empty, Page, Time } from '../../ui';
import { PagedTable, POLL_MS } from '../common';
import { AdminOnly } from './AdminOnly';

function Records() {
  const list = usePages(
    ['audit'],
    async (query, signal) => {
      const { records, next } = await api.get('/v1/audit', { query, signal });
      return { rows: records, next };
    },
    POLL_MS,
  );
  return (
    <PagedTable
      label="Audit records"
      list={list}
      rowKey={(row) => row.id}
      empty={<Empty icon="list" title="No audit records" />}
      columns={[
        {
          header: 'Operation',
          cell: (row) => <span className="nowrap">{sentence(row.operation)}</span>,
        },
        { header: 'Detail', cell: (row) => row.detail },
        {
          header: 'Credential',
          cell: (row) => <span title={row.keyPrefix && `Key ${row.keyPrefix}`}>{row.actor}</span>,
        },
        { header: 'Time', right: true, cell: (row) => <Time value={row.time} /> },
      ]}
    />
  );
}

export function AuditPage() {
  return (
    <Page
      title="Audit log"
      description="The newest 10,000 administrative operations in all namespaces."
    >
      <AdminOnly>
        <Records />
      </AdminOnly>
    </Page>
  );
}
