import { Link, useSearchParams } from 'react-router';
import { api, type Schemas } from '../../api/client';
import { useApi } from '../../api/queries';
import { capitalize, formatNumber, plural } from '../../lib/format';
import { pageLink, searchLink, workflowLink } from '../../shell/links';
import { useNamespace } from '../../shell/session';
import {
  Badge,
  Card,
  Elapsed,
  Empty,
  Facts,
  Loaded,
  Notice,
  Page,
  Table,
  Time,
  type Column,
} from '../../ui';
import { ConfirmButton, formatCapped, POLL_MS } from '../common';

type Batch = Schemas['Batch'];

const TONES = {
  running: 'accent',
  paused: 'warning',
  stopped: 'neutral',
  completed: 'success',
} as const;

const stateOf = ({ state }: Batch) => (
  <Badge dot tone={TONES[state]}>
    {capitalize(state)}
  </Badge>
);

function BatchActions({ batch: { namespace, batchId, state } }: { batch: Batch }) {
  if (state === 'completed' || state === 'stopped') return null;
  const action = (verb: 'pause' | 'resume' | 'stop', done: string, effect: string) => (
    <ConfirmButton
      label={capitalize(verb)}
      subject="the batch"
      permission="control"
      done={done}
      send={(requestId) =>
        api.post(`/v1/namespaces/{namespace}/batches/{batchId}/${verb}`, {
          path: { namespace, batchId },
          requestId,
        })
      }
    >
      {effect}
    </ConfirmButton>
  );
  return (
    <>
      {state === 'paused'
        ? action('resume', 'The batch was resumed.', 'The batch continues with the next workflow.')
        : action(
            'pause',
            'The batch was paused.',
            'The batch changes no further workflow until you resume it.',
          )}
      {action(
        'stop',
        'The batch was stopped.',
        'The batch cannot be resumed. Changes already made remain.',
      )}
    </>
  );
}

function Progress({ batch }: { batch: Batch }) {
  const visited = batch.applied + batch.skipped + batch.rejected;
  const remaining = batch.remaining ?? 0;
  return (
    <Card
      title={
        <>
          {capitalize(batch.operation)} {batch.version} {stateOf(batch)}
        </>
      }
      actions={<BatchActions batch={batch} />}
    >
      {batch.query && (
        <Link className="mono wrap" to={searchLink(batch.namespace, batch.query)}>
          {batch.query}
        </Link>
      )}
      <progress aria-label="Progress" value={visited} max={visited + remaining || 1} />
      <Facts
        inline
        items={[
          ['Listed', batch.listed && formatNumber(batch.listed)],
          ['Effect', batch.effect],
          ['Applied', formatNumber(batch.applied)],
          ['Skipped', formatNumber(batch.skipped)],
          ['Rejected', formatNumber(batch.rejected)],
          ['Remaining', formatCapped(remaining, batch.remainingCapped)],
          ['Rate', batch.rate],
          ['Duration', <Elapsed from={batch.startedAt} to={batch.finishedAt} />],
          ['Started by', batch.actor],
          ['Reason', batch.reason],
        ]}
      />
      {batch.archiveNotSearched && (
        <p>This deletion leaves the archived workflows of the namespace.</p>
      )}
      {batch.rejections.map(({ reason, count, run, entry }) => (
        <Notice key={reason} tone="warning" title={plural(count, 'rejection')}>
          <p>
            {capitalize(reason)}.{' '}
            {run ? (
              <Link to={workflowLink(batch.namespace, undefined, run)}>Open an example</Link>
            ) : (
              <code>{entry}</code>
            )}
          </p>
        </Notice>
      ))}
    </Card>
  );
}

function SelectedBatch({ batchId }: { batchId: string }) {
  const path = { namespace: useNamespace(), batchId };
  const query = useApi('/v1/namespaces/{namespace}/batches/{batchId}', { path }, { pollMs: 1000 });
  return <Loaded query={query}>{(batch) => <Progress batch={batch} />}</Loaded>;
}

const columns: Column<Batch>[] = [
  {
    header: 'Action',
    cell: (row) => (
      <Link to={pageLink(row.namespace, 'batches', { id: row.batchId })}>
        {capitalize(row.operation)}
      </Link>
    ),
  },
  { header: 'State', cell: stateOf },
  {
    header: 'Query',
    cell: (row) => (
      <code className="clamp" title={row.query}>
        {row.query || `A list of ${formatNumber(row.listed ?? 0)}`}
      </code>
    ),
  },
  { header: 'Applied', right: true, cell: (row) => formatNumber(row.applied) },
  { header: 'Rejected', right: true, cell: (row) => formatNumber(row.rejected) },
  { header: 'Started by', cell: (row) => row.actor },
  { header: 'Started', right: true, cell: (row) => <Time value={row.startedAt} /> },
];

export function BatchesPage() {
  const namespace = useNamespace();
  const query = useApi(
    '/v1/namespaces/{namespace}/batches',
    { path: { namespace } },
    { pollMs: POLL_MS },
  );
  const batchId = useSearchParams()[0].get('id') ?? query.data?.batches[0]?.batchId;
  const empty = (
    <Empty
      icon="layers"
      title="No batches"
      action={<Link to={searchLink(namespace, '')}>Search workflows</Link>}
    >
      Search for workflows and choose Bulk action to change them all.
    </Empty>
  );
  return (
    <Page
      title="Batches"
      description="A batch applies one action to every workflow that matches a query."
    >
      {batchId && <SelectedBatch batchId={batchId} />}
      <Card flush>
        <Loaded query={query}>
          {({ batches }) => (
            <Table
              label="Batches"
              columns={columns}
              rows={batches}
              rowKey={(row) => row.batchId}
              empty={empty}
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
