import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import { useApi } from '../../api/queries';
import { capitalize, formatBytes, formatDuration, formatNumber, plural } from '../../lib/format';
import { useNow } from '../../lib/hooks';
import {
  Badge,
  Card,
  Facts,
  Loaded,
  Notice,
  Page,
  Stat,
  Table,
  type Column,
  type Tone,
} from '../../ui';
import { ConfirmButton, POLL_MS } from '../common';
import { Parts } from './Parts';

type Cluster = Schemas['Cluster'];
type ClusterNode = Schemas['ClusterNode'];

export function useCluster() {
  return useApi('/v1/cluster', {}, { pollMs: 2000 });
}

/** Two polls have passed without an answer. A request itself times out much later. */
const STALE_MS = 5000;

/** Returns the health of the cluster, or that it is unknown because its status is old. */
export function useHealth(): { label: string; tone: Tone } | undefined {
  const { data, error, dataUpdatedAt } = useCluster();
  const isStale = useNow() - dataUpdatedAt > STALE_MS;
  return data && (error || isStale ? { label: 'No answer', tone: 'warning' } : healthOf(data));
}

function healthOf({ leader, problems }: Cluster): { label: string; tone: Tone } {
  if (!leader) return { label: 'No leader', tone: 'danger' };
  return problems.length
    ? { label: 'Degraded', tone: 'warning' }
    : { label: 'Healthy', tone: 'success' };
}

export function ClusterProblems({ cluster }: { cluster: Cluster }) {
  if (cluster.problems.length === 0) return null;
  return (
    <Notice
      tone={healthOf(cluster).tone}
      title={`The cluster has ${plural(cluster.problems.length, 'problem')}`}
    >
      {cluster.problems.map((problem) => (
        <p key={problem}>{problem}</p>
      ))}
    </Notice>
  );
}

function NodeActions({ status }: { status: Schemas['NodeStatus'] }) {
  const { name } = status;
  const common = { subject: name, permission: 'admin' } as const;
  const send = (verb: 'drain' | 'resume' | 'defragment') => () =>
    api.post(`/v1/nodes/{node}/${verb}`, { path: { node: name } });
  return (
    <>
      {status.role === 'follower' && (
        <ConfirmButton
          {...common}
          label="Transfer leadership"
          subject={`to ${name}`}
          done={`${name} is the leader.`}
          send={() => api.post('/v1/cluster/transfer', { body: { node: name } })}
        >
          Requests are delayed briefly while the leader changes.
        </ConfirmButton>
      )}
      {status.drained ? (
        <ConfirmButton
          {...common}
          label="Resume"
          done={`${name} was resumed.`}
          send={send('resume')}
        >
          The node can become the leader again.
        </ConfirmButton>
      ) : (
        <ConfirmButton {...common} label="Drain" done={`${name} was drained.`} send={send('drain')}>
          The node gives up and avoids the leadership until it restarts. Do this before maintenance.
        </ConfirmButton>
      )}
      <ConfirmButton
        {...common}
        label="Defragment"
        done="Defragmentation has started."
        send={send('defragment')}
      >
        The node rewrites its store to free disk space, and keeps serving meanwhile.
      </ConfirmButton>
    </>
  );
}

const bytes = (count?: number) => (count ? formatBytes(count) : undefined);

function NodeDetails({ name }: { name: string }) {
  const query = useApi('/v1/nodes/{node}', { path: { node: name } }, { pollMs: POLL_MS });
  return (
    <Card title={`Node ${name}`} actions={query.data && <NodeActions status={query.data} />}>
      <Loaded query={query}>
        {(status) => (
          <>
            {[
              status.waitingFor,
              status.stoppedReason,
              status.quarantineReason,
              status.ineligibleReason,
              status.divergence,
            ]
              .flatMap((text) => text || [])
              .map((text, index) => (
                <Notice key={index} tone="warning">
                  {capitalize(text)}
                </Notice>
              ))}
            <Facts
              inline
              items={[
                ['Uptime', status.uptimeMs && formatDuration(status.uptimeMs)],
                ['Term', status.term],
                ['Commit index', status.commitIndex],
                ['Compacted to', status.compactedIndex],
                ['Memory', bytes(status.memoryBytes)],
                ['Store file', bytes(status.storeBytes)],
                ['Store in use', bytes(status.storeUsedBytes)],
                ['Clock offset', status.clockOffsetMs !== undefined && `${status.clockOffsetMs}ms`],
                [
                  'State',
                  (['drained', 'defragmenting', 'recovering', 'stalled'] as const)
                    .filter((flag) => status[flag])
                    .join(', '),
                ],
              ]}
            />
          </>
        )}
      </Loaded>
    </Card>
  );
}

function roleOf({ up, role }: ClusterNode) {
  if (!up)
    return (
      <Badge dot tone="danger">
        Down
      </Badge>
    );
  return (
    <Badge dot tone={role === 'leader' ? 'accent' : role === 'follower' ? 'success' : 'warning'}>
      {capitalize(role)}
    </Badge>
  );
}

function Drained({ name }: ClusterNode) {
  const { data } = useApi('/v1/nodes/{node}', { path: { node: name } }, { pollMs: POLL_MS });
  return data?.drained && <Badge tone="warning">Drained</Badge>;
}

const HOLDS: Record<Schemas['VersionHold']['reason'], string> = {
  'older-release': 'runs an older release',
  setting: 'sets max-cluster-version',
  unreachable: 'is unreachable',
};

function VersionHolds({ cluster: { versionHeldBy = [] } }: { cluster: Cluster }) {
  if (versionHeldBy.length === 0) return null;
  return (
    <Notice title="The cluster version is held back">
      {versionHeldBy.map(({ name, reason }) => `${name} ${HOLDS[reason]}`).join(', ')}.
    </Notice>
  );
}

function Nodes({ cluster }: { cluster: Cluster }) {
  const [chosen, setChosen] = useState(cluster.leader ?? cluster.nodes.find(({ up }) => up)?.name);
  // The panel never changes its node by itself, because its buttons would stay under the pointer.
  const selected = cluster.nodes.find(({ name, up }) => up && name === chosen)?.name;
  const health = useHealth();
  const columns: Column<ClusterNode>[] = [
    {
      header: 'Node',
      cell: (row) =>
        row.up ? (
          <button
            type="button"
            className="link"
            aria-pressed={row.name === selected}
            onClick={() => setChosen(row.name)}
          >
            {row.name}
          </button>
        ) : (
          row.name
        ),
    },
    {
      header: 'Role',
      cell: (row) => (
        <>
          {roleOf(row)} {row.up && <Drained {...row} />}
        </>
      ),
    },
    { header: 'Client address', cell: (row) => row.clientAddress },
    { header: 'Peer address', cell: (row) => row.peerAddress },
    { header: 'Version', cell: (row) => row.version },
    {
      header: 'Lag (entries)',
      right: true,
      cell: (row) => row.lag !== undefined && formatNumber(row.lag),
    },
    { header: 'Free disk', right: true, cell: (row) => bytes(row.freeBytes) },
  ];
  return (
    <>
      <ClusterProblems cluster={cluster} />
      <VersionHolds cluster={cluster} />
      <div className="stats">
        <Stat label="Cluster" value={health?.label} tone={health?.tone} />
        <Stat label="Leader" value={cluster.leader ?? 'None'} />
        <Stat label="Failures tolerated" value={cluster.failureTolerance} />
        <Stat label="Safe to restart" value={cluster.restartNext ?? 'None'} />
        <Stat label="Cluster version" value={cluster.clusterVersion ?? 'Unknown'} />
      </div>
      <Card flush>
        <Table label="Nodes" columns={columns} rows={cluster.nodes} rowKey={(row) => row.nodeId} />
      </Card>
      <Parts nodes={cluster.nodes} />
      {selected && <NodeDetails key={selected} name={selected} />}
    </>
  );
}

export function NodesPage() {
  const query = useCluster();
  return (
    <Page title="Nodes" description={query.data && `Cluster ${query.data.clusterId}`}>
      <Loaded query={query}>{(cluster) => <Nodes cluster={cluster} />}</Loaded>
    </Page>
  );
}
