import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { api } from '../../api/client';
import { usePages } from '../../api/pages';
import { useApi } from '../../api/queries';
import { candidatesOf, useUnreachableTasks } from '../../api/tasks';
import { capitalize, plural } from '../../lib/format';
import { pageLink, searchLink } from '../../shell/links';
import { useNamespace } from '../../shell/session';
import { Badge, Card, Elapsed, Empty, Loaded, Page, Stat, type Tone } from '../../ui';
import { ClusterProblems, useCluster, useHealth } from '../cluster/NodesPage';
import { formatCapped, PagedTable, POLL_MS } from '../common';
import { CauseLink, useIncidentCauses } from '../namespace/IncidentsPage';
import { useLimits } from '../namespace/LimitsPage';
import { useWorkers } from '../namespace/WorkersPage';
import { workflowColumns } from '../search/columns';
import { useConcerns } from './concerns';

const FAILED_QUERY = 'status = faulted and @startedAt > 1d ago';
const ITEMS_MAX = 6;
const RECENT_COUNT = 8;

interface Item {
  key: string;
  tone: Tone;
  kind: string;
  subject: ReactNode;
  detail: ReactNode;
}

/** Lists what an operator should look at. */
function Attention({ namespace }: { namespace: string }) {
  const causes = useIncidentCauses(namespace);
  const { queues } = useWorkers(namespace);
  const limits = useLimits(namespace);
  const concerns = useConcerns(namespace);
  const unreachable = useUnreachableTasks(namespace);
  // A failure of these searches must not hide the other items.
  const runs: Item[] | undefined = concerns.error
    ? [
        {
          key: 'runs',
          tone: 'warning',
          kind: 'Unknown',
          subject: 'Cannot count unsettled runs',
          detail: concerns.error.message,
        },
      ]
    : concerns.data?.map(({ q, title, advice, count, isCapped }) => ({
        key: q,
        tone: 'warning',
        kind: isCapped ? `${formatCapped(count, true)} runs` : plural(count, 'run'),
        subject: <Link to={searchLink(namespace, q)}>{title}</Link>,
        detail: advice,
      }));
  const shown = ITEMS_MAX + (runs?.length ?? 0);
  const link = (page: string, text: string) => <Link to={pageLink(namespace, page)}>{text}</Link>;
  const data: Item[] | undefined = causes.data &&
    queues.data &&
    runs &&
    limits.data && [
      ...runs,
      ...limits.data.limits
        .filter(({ breaker, paused }) => paused || (breaker && breaker !== 'closed'))
        .map((limit): Item => ({
          key: `limit/${limit.type}`,
          tone: limit.paused ? 'warning' : 'danger',
          kind: limit.paused ? 'Paused' : `Breaker ${limit.breaker}`,
          subject: link('limits', limit.type),
          detail: capitalize(limit.message ?? plural(limit.waiting, 'waiting step')),
        })),
      ...causes.data.map((cause): Item => ({
        key: cause.cause,
        tone: 'danger',
        kind:
          cause.count > 1
            ? `${formatCapped(cause.count, cause.countCapped)} incidents`
            : 'Incident',
        subject: <CauseLink cause={cause} />,
        detail: cause.detail,
      })),
      ...queues.data
        .filter(({ workers }) => workers === 0)
        .map((queue): Item => ({
          key: `queue/${queue.type}`,
          tone: 'warning',
          kind: 'No worker',
          subject: link('workers', queue.type),
          detail: (
            <>
              {formatCapped(queue.waiting, queue.waitingCapped)} waiting, for up to{' '}
              <Elapsed from={queue.oldestAt} />
            </>
          ),
        })),
      ...unreachable.map((task): Item => ({
        key: task.id,
        tone: 'warning',
        kind: 'Reaches no user',
        subject: (
          <Link to={pageLink(namespace, 'tasks', { workflow: task.workflowId })}>{task.title}</Link>
        ),
        detail: `Assigned to ${candidatesOf(task)}`,
      })),
    ];
  return (
    <Card flush title="Needs attention">
      <Loaded query={{ data, error: causes.error ?? queues.error ?? limits.error }}>
        {(items) =>
          items.length === 0 ? (
            <Empty icon="success" title="Nothing needs attention">
              There are no incidents, unsettled runs, stalled steps, open breakers or queues without
              a worker.
            </Empty>
          ) : (
            <ul className="attention">
              {items.slice(0, shown).map(({ key, tone, kind, subject, detail }) => (
                <li key={key}>
                  <div className="grow">
                    <div className="truncate">{subject}</div>
                    <div className="muted small truncate">{detail}</div>
                  </div>
                  <Badge tone={tone}>{kind}</Badge>
                </li>
              ))}
              {items.length > shown && <li className="muted">and {items.length - shown} more</li>}
            </ul>
          )
        }
      </Loaded>
    </Card>
  );
}

const sum = (counts: number[]) => counts.reduce((total, count) => total + count, 0);

function Figures({ namespace }: { namespace: string }) {
  const cluster = useCluster().data;
  const causes = useIncidentCauses(namespace);
  const { workers, queues } = useWorkers(namespace);
  const failed = useApi(
    '/v1/namespaces/{namespace}/workflow-count',
    { path: { namespace }, query: { q: FAILED_QUERY } },
    { pollMs: 15_000 },
  ).data;
  const health = useHealth();
  const incidents = causes.data && sum(causes.data.map(({ count }) => count));
  const connected = workers.data?.workers;
  return (
    <div className="stats">
      <Stat
        label="Cluster"
        to={pageLink(namespace, 'nodes')}
        value={health?.label ?? '–'}
        tone={health?.tone}
        note={
          cluster &&
          `${cluster.nodes.filter(({ up }) => up).length} of ${plural(cluster.nodes.length, 'node')} up`
        }
      />
      <Stat
        label="Open incidents"
        to={pageLink(namespace, 'incidents')}
        value={
          incidents === undefined
            ? '–'
            : formatCapped(
                incidents,
                causes.hasMore || causes.data?.some((cause) => cause.countCapped),
              )
        }
        tone={incidents ? 'danger' : undefined}
        note={causes.data && plural(causes.data.length, 'cause')}
      />
      <Stat
        label="Failed workflows"
        to={searchLink(namespace, FAILED_QUERY)}
        value={failed ? formatCapped(failed.count, failed.next !== null) : '–'}
        tone={failed?.count ? 'danger' : undefined}
        note="started in the last day"
      />
      <Stat
        label="Waiting steps"
        to={pageLink(namespace, 'workers')}
        value={
          queues.data
            ? formatCapped(
                sum(queues.data.map(({ waiting }) => waiting)),
                queues.data.some((queue) => queue.waitingCapped),
              )
            : '–'
        }
        note={queues.data && `in ${plural(queues.data.length, 'queue')}`}
      />
      <Stat
        label="Workers"
        to={pageLink(namespace, 'workers')}
        value={connected?.length ?? '–'}
        note={
          connected &&
          `${sum(connected.map(({ busySlots }) => busySlots))} of ${plural(sum(connected.map(({ slots }) => slots)), 'slot')} busy`
        }
      />
    </div>
  );
}

export function OverviewPage() {
  const namespace = useNamespace();
  const cluster = useCluster();
  const recent = usePages(
    ['recent', namespace],
    async (query, signal) => {
      const { workflows, next } = await api.get('/v1/namespaces/{namespace}/workflows', {
        path: { namespace },
        query: { ...query, details: true },
        signal,
      });
      return { rows: workflows, next };
    },
    POLL_MS,
    RECENT_COUNT,
  );
  // "Show all" leads to further workflows, but an unfinished scan must not look like an empty list.
  const hasMore = recent.hasMore && recent.data?.length === 0;
  const empty = (
    <Empty
      icon="workflow"
      title="No workflows yet"
      action={<Link to={pageLink(namespace, 'definitions')}>Start one from a definition</Link>}
    >
      To try the console with example traffic, run <code>pawl dev --demo</code>.
    </Empty>
  );
  return (
    <Page title="Overview">
      {cluster.data && <ClusterProblems cluster={cluster.data} />}
      <Figures namespace={namespace} />
      <Attention namespace={namespace} />
      <Card
        flush
        title="Recent workflows"
        actions={<Link to={searchLink(namespace, '')}>Show all</Link>}
      >
        <PagedTable
          label="Recent workflows"
          holdStill
          list={{ ...recent, hasMore }}
          columns={workflowColumns}
          rowKey={(row) => row.run}
          empty={empty}
        />
      </Card>
    </Page>
  );
}
