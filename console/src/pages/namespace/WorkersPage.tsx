import { api, type Schemas } from '../../api/client';
import { useApi } from '../../api/queries';
import { capitalize } from '../../lib/format';
import { useNamespace } from '../../shell/session';
import { Badge, Card, Elapsed, Empty, Loaded, Page, Table, Time, type Column } from '../../ui';
import { ConfirmButton, formatCapped, POLL_MS } from '../common';

type Worker = Schemas['Worker'];
type Queue = Schemas['Queue'] & { workers: number };

/** Reads the workers, and the queues with the number of workers that serve each. */
export function useWorkers(namespace: string) {
  const settings = { pollMs: POLL_MS };
  const workers = useApi('/v1/namespaces/{namespace}/workers', { path: { namespace } }, settings);
  const queues = useApi('/v1/namespaces/{namespace}/queues', { path: { namespace } }, settings);
  const serving = workers.data?.workers.filter(({ state }) => state === 'serving');
  const data =
    serving &&
    queues.data?.queues.map((queue): Queue => ({
      ...queue,
      workers: serving.filter(({ types }) => types.includes(queue.type)).length,
    }));
  return { workers, queues: { data, error: queues.error ?? workers.error } };
}

const TONES = {
  serving: 'success',
  drained: 'warning',
  stopping: 'neutral',
  disconnected: 'danger',
} as const;

const nameOf = (worker: Worker) => worker.program || worker.sessionId.slice(0, 8);

function DrainButton({ worker }: { worker: Worker }) {
  const path = { namespace: worker.namespace, worker: worker.sessionId };
  const common = { subject: nameOf(worker), permission: 'control' } as const;
  const send = (verb: 'drain' | 'resume') => () =>
    api.post(`/v1/namespaces/{namespace}/workers/{worker}/${verb}`, { path });
  return worker.state === 'drained' ? (
    <ConfirmButton {...common} label="Resume" send={send('resume')} done="The worker was resumed.">
      The worker receives steps again.
    </ConfirmButton>
  ) : (
    <ConfirmButton {...common} label="Drain" send={send('drain')} done="The worker was drained.">
      The worker finishes its steps and receives no new ones, until it restarts or the leader
      changes.
    </ConfirmButton>
  );
}

const workerColumns: Column<Worker>[] = [
  {
    header: 'Program',
    cell: (row) => (
      <>
        <span className="nowrap">{nameOf(row)}</span> <span className="muted">{row.version}</span>
        <div className="muted small">{[row.host, row.pid].filter(Boolean).join(':')}</div>
      </>
    ),
  },
  {
    header: 'State',
    cell: (row) => (
      <Badge dot tone={TONES[row.state]}>
        {capitalize(row.state)}
      </Badge>
    ),
  },
  {
    header: 'Step types',
    cell: (row) => (
      <div className="row tags">
        {row.types.map((type) => (
          <Badge key={type}>{type}</Badge>
        ))}
      </div>
    ),
  },
  {
    header: 'Busy slots',
    cell: (row) => (
      <div className="meter">
        <progress aria-label="Busy slots" value={row.busySlots} max={row.slots || 1} />
        {row.busySlots} / {row.slots}
      </div>
    ),
  },
  { header: 'Connected', right: true, cell: (row) => <Time value={row.connectedAt} /> },
  { header: 'Actions', hideHeader: true, right: true, cell: (row) => <DrainButton worker={row} /> },
];

const queueColumns: Column<Queue>[] = [
  { header: 'Step type', cell: (row) => row.type },
  {
    header: 'Workers',
    cell: (row) =>
      row.workers || (
        <Badge dot tone="warning">
          No worker
        </Badge>
      ),
  },
  { header: 'Waiting', right: true, cell: (row) => formatCapped(row.waiting, row.waitingCapped) },
  { header: 'Longest wait', right: true, cell: (row) => <Elapsed from={row.oldestAt} /> },
];

export function WorkersPage() {
  const namespace = useNamespace();
  const { workers, queues } = useWorkers(namespace);
  const empty = (
    <Empty icon="worker" title="No worker is connected">
      Start one with an SDK, or run any program as a worker:{' '}
      <code>pawl run -n {namespace} --type TYPE -- COMMAND</code>
    </Empty>
  );
  return (
    <Page
      title="Workers"
      description="The programs that run steps, and the steps that wait for them."
    >
      <Card flush>
        <Loaded query={workers}>
          {({ workers }) => (
            <Table
              label="Workers"
              columns={workerColumns}
              rows={workers}
              rowKey={(row) => row.sessionId}
              empty={empty}
            />
          )}
        </Loaded>
      </Card>
      <Card flush title="Queues">
        <Loaded query={queues}>
          {(rows) => (
            <Table
              label="Queues"
              columns={queueColumns}
              rows={rows}
              rowKey={(row) => row.type}
              empty={<Empty icon="success" title="No step is waiting" />}
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
