import { useState } from 'react';
import { Link, useNavigate, useSearchParams } from 'react-router-dom';
import { api, ApiError } from '../../api/client';
import { useVersions } from '../../api/definitions';
import { usePages } from '../../api/pages';
import { refresh } from '../../api/queries';
import { formatNumber, plural } from '../../lib/format';
import { pageLink, searchLink } from '../../shell/links';
import { useDenial, useNamespace } from '../../shell/session';
import { Badge, Button, Card, Empty, ErrorState, Notice, Page } from '../../ui';
import { PagedTable, POLL_MS } from '../common';
import { BulkDialog } from './BulkDialog';
import { attributesColumn, workflowColumns, type WorkflowRow } from './columns';
import { literal, queryOf, type Vocabulary } from './completion';
import { useCount } from './count';
import { QueryInput } from './QueryInput';

const PRESETS = {
  All: '',
  Open: 'status in (running, waiting, paused)',
  Waiting: 'status = waiting',
  Failed: 'status = faulted',
  'With an incident': 'incident = true',
  'Last hour': '@startedAt > 1h ago',
};

function useVocabulary(namespace: string, rows: WorkflowRow[] = []): Vocabulary {
  const words = new Map<string, Set<string>>();
  const add = (field: string, value: unknown) =>
    words.set(field, (words.get(field) ?? new Set<string>()).add(literal(value)));
  for (const { name, version } of useVersions(namespace).data ?? []) {
    add('definition', name);
    add('version', version);
  }
  for (const { attributes = {} } of rows)
    for (const [name, value] of Object.entries(attributes)) add(name, value);
  return new Map([...words].map(([field, values]) => [field, [...values].sort()]));
}

function Total({ query, shown, hasMore }: { query: string; shown: number; hasMore: boolean }) {
  const [wanted, setWanted] = useState(false);
  const count = useCount(useNamespace(), query, wanted);
  if (!hasMore) return <span className="muted">{plural(shown, 'workflow')}</span>;
  if (count.error) return <ErrorState error={count.error} />;
  if (count.data !== undefined)
    return (
      <span className="muted">
        {formatNumber(shown)} of {plural(count.data, 'workflow')}
      </span>
    );
  return (
    <Button small variant="ghost" busy={count.isFetching} onClick={() => setWanted(true)}>
      Count all
    </Button>
  );
}

export function SearchPage() {
  const namespace = useNamespace();
  const navigate = useNavigate();
  const query = useSearchParams()[0].get('q') ?? '';
  const [isBulkOpen, setBulkOpen] = useState(false);
  const denial = useDenial('control');
  const list = usePages(
    ['workflows', namespace, query],
    async (page, signal) => {
      const answer = await api.get('/v1/namespaces/{namespace}/workflows', {
        path: { namespace },
        query: { ...page, q: query || undefined },
        signal,
      });
      return { ...answer, rows: answer.workflows };
    },
    POLL_MS,
  );
  const vocabulary = useVocabulary(namespace, list.data);
  const hasAttributes = list.data?.some((row) => row.attributes);
  const empty = query ? (
    <Empty icon="search" title="No workflow matches this query">
      Compare with <code>=</code>, <code>!=</code>, <code>&lt;</code>, <code>&gt;</code> or{' '}
      <code>in (a, b)</code>, and combine with <code>and</code>, <code>or</code> and{' '}
      <code>not</code>.
    </Empty>
  ) : (
    <Empty
      icon="workflow"
      title="No workflows yet"
      action={<Link to={pageLink(namespace, 'definitions')}>Start one from a definition</Link>}
    />
  );
  return (
    <Page
      title="Workflows"
      actions={
        <Button
          icon="layers"
          disabledReason={
            denial ?? (query ? undefined : 'Search for the workflows to change first.')
          }
          onClick={() => setBulkOpen(true)}
        >
          Bulk action
        </Button>
      }
    >
      <div className="stack">
        <QueryInput
          query={query}
          vocabulary={vocabulary}
          invalid={list.error instanceof ApiError && list.error.status === 400}
          onSearch={(text) =>
            text === query ? void refresh() : navigate(searchLink(namespace, queryOf(text)))
          }
        />
        <div className="row">
          {Object.entries(PRESETS).map(([label, preset]) => (
            <Link
              key={label}
              className="chip"
              to={searchLink(namespace, preset)}
              aria-current={preset === query}
            >
              {label}
            </Link>
          ))}
          <span className="grow" />
          {query && list.first?.fullScan && (
            <span title="No index supports this query, so it is slow among millions of workflows.">
              <Badge>Full scan</Badge>
            </span>
          )}
          {list.data && (
            <Total key={query} query={query} shown={list.data.length} hasMore={list.hasMore} />
          )}
        </div>
        {list.first?.warning && <Notice tone="warning">{list.first.warning}</Notice>}
        <Card flush>
          <PagedTable
            key={query}
            holdStill
            label="Workflows"
            list={list}
            columns={[
              ...workflowColumns.slice(0, 3),
              ...(hasAttributes ? [attributesColumn] : []),
              ...workflowColumns.slice(3),
            ]}
            rowKey={(row) => row.run}
            empty={empty}
          />
        </Card>
      </div>
      {isBulkOpen && <BulkDialog query={query} onClose={() => setBulkOpen(false)} />}
    </Page>
  );
}
