import { lazy, Suspense, useState } from 'react';
import { Link, useNavigate, useSearchParams } from 'react-router';
import { ApiError } from '../../api/client';
import { useVersions } from '../../api/definitions';
import { usePages } from '../../api/pages';
import { refresh } from '../../api/queries';
import { formatNumber, plural } from '../../lib/format';
import { pageLink } from '../../shell/links';
import { useDenial, useNamespace } from '../../shell/session';
import { Badge, Button, Card, Empty, ErrorState, Loading, Notice, Page } from '../../ui';
import { PagedTable, POLL_MS } from '../common';
import { ColumnChoice, useChosenColumns } from '../lists/ColumnChoice';
import { ExportButton } from '../lists/ExportButton';
import { SavedViews } from '../lists/SavedViews';
import { ClearSelection, useSelection } from '../lists/selection';
import { searchColumns, workflowCells, type WorkflowRow } from './columns';
import { literal, queryOf, type Vocabulary } from './completion';
import { useCount } from './count';
import { FILTERS, splitFilter, withFilter } from './filters';
import { workflowPages } from './list';
import { QueryInput } from './QueryInput';
import { RequestSearch, useRequestSearch } from './RequestSearch';

/** A query has room for this many run IDs beside the search. */
const RUN_IDS_MAX = 50;

const BulkDialog = lazy(() => import('./BulkDialog'));

/** Returns why no bulk action can start. */
function bulkObstacle(search: string, selectedCount: number): string | undefined {
  if (selectedCount > RUN_IDS_MAX)
    return `Select at most ${RUN_IDS_MAX} workflows, or none to change all that match the search.`;
  return search || selectedCount
    ? undefined
    : 'Select or search for the workflows to change first.';
}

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

/** Links to another query with the same columns. */
function withQuery(params: URLSearchParams, query: string) {
  const next = new URLSearchParams(params);
  if (query) next.set('q', query);
  else next.delete('q');
  return { search: `?${next}` };
}

export function SearchPage() {
  const namespace = useNamespace();
  const navigate = useNavigate();
  const [params] = useSearchParams();
  const query = params.get('q') ?? '';
  const [isBulkOpen, setBulkOpen] = useState(false);
  const denial = useDenial('control');
  const selection = useSelection<WorkflowRow>(query, (row) => row.workflowId);
  const selected = selection.rows;
  const read = workflowPages(namespace, query);
  const list = usePages(
    ['workflows', namespace, query],
    read,
    selected.length ? undefined : POLL_MS,
  );
  const vocabulary = useVocabulary(namespace, list.data);
  const columns = searchColumns(list.data ?? [], params.getAll('column'));
  const chosen = useChosenColumns(columns);
  const isInvalid = list.error instanceof ApiError && list.error.status === 400;
  const requests = useRequestSearch(query, isInvalid || list.data?.length === 0);
  const mayBeRequest = requests && (requests.isLoading || requests.isFound);
  const empty = query ? (
    <Empty
      icon="search"
      title="No workflow matches this query"
      action={<Link to={withQuery(params, '')}>Clear the search</Link>}
    />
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
        <>
          <ClearSelection selection={selection} />
          <ColumnChoice columns={columns} />
          <ExportButton
            file={`${namespace}-workflows.csv`}
            read={read}
            selected={selected}
            cells={workflowCells}
          />
          <Button
            icon="layers"
            disabledReason={denial ?? bulkObstacle(query, selected.length)}
            onClick={() => setBulkOpen(true)}
          >
            {selected.length ? `Bulk action on ${selected.length}` : 'Bulk action'}
          </Button>
        </>
      }
    >
      <div className="stack">
        <QueryInput
          query={query}
          vocabulary={vocabulary}
          invalid={isInvalid}
          onSearch={(text) =>
            text === query ? void refresh() : void navigate(withQuery(params, queryOf(text)))
          }
        />
        <div className="row">
          {Object.entries(FILTERS).map(([label, filter]) => (
            <Link
              key={label}
              className="chip"
              to={withQuery(params, isInvalid ? filter : withFilter(query, filter))}
              aria-current={filter === splitFilter(query).filter}
            >
              {label}
            </Link>
          ))}
          <SavedViews scope={`workflows.${namespace}`} />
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
        {requests && <RequestSearch search={requests} linkTo={(next) => withQuery(params, next)} />}
        <Card flush>
          {mayBeRequest ? (
            <Loading />
          ) : (
            <PagedTable
              key={query}
              holdStill
              label="Workflows"
              list={list}
              columns={chosen}
              selection={selection}
              rowKey={(row) => row.run}
              empty={empty}
            />
          )}
        </Card>
      </div>
      {isBulkOpen && (
        <Suspense>
          <BulkDialog search={query} selected={selected} onClose={() => setBulkOpen(false)} />
        </Suspense>
      )}
    </Page>
  );
}
