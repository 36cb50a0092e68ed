import { useQuery } from '@tanstack/react-query';
import { useMemo, useState } from 'react';
import { Link } from 'react-router';
import { api, type Schemas } from '../../api/client';
import { usePages } from '../../api/pages';
import { refetchInterval, refresh } from '../../api/queries';
import { isFunction } from '../../code/code';
import { partName } from '../../designer/model/taskNames';
import { scopeOf } from '../../diagram/cards';
import { buildGraph } from '../../diagram/graph';
import type { RunCount } from '../../diagram/overlay';
import { plural, taskName } from '../../lib/format';
import { valueAtPointer } from '../../lib/json';
import { GeneratedTasksChoice, useBlocks } from '../../process/context';
import { ownerOf, titleOf } from '../../process/names';
import { ProcessDiagram } from '../../process/ProcessDiagram';
import { searchLink } from '../../shell/links';
import { useNamespace } from '../../shell/session';
import { Button, Card, Empty, ErrorState, JsonView } from '../../ui';
import { PagedTable, POLL_MS } from '../common';
import { workflowColumns } from '../search/columns';
import { literal } from '../search/completion';
import { workflowPages } from '../search/list';

const COLUMNS = workflowColumns.filter(({ id }) =>
  ['workflowId', 'status', 'duration'].includes(id),
);

/** Counts the runs in each task. The count scans, so it is polled only if it takes one request. */
function useRunCounts(namespace: string, q: string) {
  return useQuery({
    queryKey: ['api', 'runs-per-task', namespace, q],
    async queryFn({ signal }) {
      const runs: Record<string, Required<RunCount>> = {};
      let [total, requests] = [0, 0];
      let after: string | undefined;
      do {
        const page = await api.get('/v1/namespaces/{namespace}/workflow-count', {
          path: { namespace },
          query: { q, after, details: true },
          signal,
          slow: true,
        });
        for (const { task, open, faulted, incidents = 0, compensating = 0 } of page.tasks ?? []) {
          const sum = (runs[task] ??= { open: 0, faulted: 0, incidents: 0, compensating: 0 });
          sum.open += open;
          sum.faulted += faulted;
          sum.incidents += incidents;
          sum.compensating += compensating;
        }
        total += page.count;
        requests++;
        after = page.next ?? undefined;
      } while (after);
      return { runs, total, isPolled: requests === 1 };
    },
    refetchInterval: (query) =>
      refetchInterval(query.state.data?.isPolled ? POLL_MS : undefined)(query),
    refetchOnWindowFocus: false,
  });
}

function RunsAtTask({ name, query, pollMs }: { name: string; query: string; pollMs?: number }) {
  const namespace = useNamespace();
  const list = usePages(['workflows', namespace, query], workflowPages(namespace, query), pollMs);
  return (
    <Card
      flush
      title={`Runs at ${name}`}
      actions={<Link to={searchLink(namespace, query)}>Open as a search</Link>}
    >
      <PagedTable
        holdStill
        label="Runs at the task"
        list={list}
        columns={COLUMNS}
        rowKey={(row) => row.run}
        empty={<Empty title="No run is at this task" />}
      />
    </Card>
  );
}

export function DiagramTab({ definition }: { definition: Schemas['Definition'] }) {
  const { namespace, name, version } = definition;
  const [selected, setSelected] = useState<string | null>(null);
  const task = selected && valueAtPointer(definition.definition, selected);
  const card = selected ? buildGraph(definition.definition).tasks.get(selected) : undefined;
  const query = `definition = ${literal(name)} and version = ${literal(version)}`;
  const { data, error, isFetching } = useRunCounts(
    namespace,
    `${query} and status in (running, waiting, paused, faulted)`,
  );
  const blocks = useBlocks(definition.definition);
  const overlay = useMemo(() => ({ runs: data?.runs }), [data?.runs]);
  const isAt = (pointer: string) => {
    const block = ownerOf(blocks, pointer);
    if (!block) return `@task = ${literal(card ? scopeOf(card).pointer : pointer)}`;

    const corrections = block.branches.flatMap(({ exit }, at) =>
      exit?.kind === 'back' && exit.correct ? partName(block.id, 'correction', at) : [],
    );
    return `@task in (${[partName(block.id, 'block'), ...corrections].map(literal).join(', ')})`;
  };
  if (isFunction(definition.definition))
    return (
      <Card title="This workflow is written as code">
        Its function chooses each step while it runs. Open a run to see its operations.
      </Card>
    );
  return (
    <div className="stack">
      {error ? (
        <ErrorState title="The runs could not be counted" error={error} />
      ) : (
        <div className="row muted small">
          {data
            ? `This version has ${plural(data.total, 'open or failed run')}. Select a ${blocks ? 'block' : 'task'} to list its runs.`
            : 'Counting the runs…'}
          {data && !data.isPolled && (
            <Button small icon="retry" busy={isFetching} onClick={() => void refresh()}>
              Count again
            </Button>
          )}
          <span className="grow" />
          <GeneratedTasksChoice document={definition.definition} />
        </div>
      )}
      <div className="definition-view with-runs">
        <div className="card diagram-card">
          <ProcessDiagram
            document={definition.definition}
            overlay={overlay}
            selected={selected}
            onSelect={setSelected}
            label={`Diagram of ${name}`}
          />
        </div>
        {selected && task !== undefined && (
          <div key={selected} className="stack task-panel">
            <RunsAtTask
              name={titleOf(blocks, selected)}
              query={`${query} and ${isAt(selected)}`}
              pollMs={data?.isPolled ? POLL_MS : undefined}
            />
            {!blocks && (
              <Card title={taskName(selected)}>
                <JsonView label="Task" value={task} />
              </Card>
            )}
          </div>
        )}
      </div>
    </div>
  );
}
