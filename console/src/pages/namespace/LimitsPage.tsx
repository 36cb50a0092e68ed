import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import { useApi } from '../../api/queries';
import { capitalize, sentence } from '../../lib/format';
import { displayValue } from '../../lib/json';
import { useDenial, useNamespace } from '../../shell/session';
import { Badge, Button, Card, Empty, Loaded, Page, Table, type Column } from '../../ui';
import { ConfirmButton, formatCapped, POLL_MS } from '../common';
import { countsRuns, KeyLimitButton, LimitDialog } from './LimitDialog';

type Limit = Schemas['LimitStatus'];
type LimitState = Pick<
  Limit,
  'blockedBy' | 'message' | 'breaker' | 'running' | 'waiting' | 'waitingCapped'
>;

export function useLimits(namespace: string) {
  return useApi('/v1/namespaces/{namespace}/limits', { path: { namespace } }, { pollMs: POLL_MS });
}

const CONSEQUENCES = {
  steps: {
    resume: 'Waiting steps are dispatched again.',
    pause:
      'No further step is dispatched. Running steps continue, and waiting steps use no attempt.',
  },
  runs: {
    resume: 'Waiting runs begin again.',
    pause: 'No further run begins. Running ones continue, and new starts wait.',
  },
};

function PauseButton({
  limit,
  paused,
  limitKey: key,
}: {
  limit: Limit;
  paused: boolean;
  limitKey?: string;
}) {
  const verb = paused ? 'resume' : 'pause';
  const path = { namespace: limit.namespace, type: limit.type };
  return (
    <ConfirmButton
      label={capitalize(verb)}
      subject={key ? `${limit.type} for ${key}` : limit.type}
      permission="control"
      done={`Dispatching was ${verb}d.`}
      send={(requestId) =>
        api.post(`/v1/namespaces/{namespace}/limits/{type}/${verb}`, {
          path,
          body: { key },
          requestId,
        })
      }
    >
      {CONSEQUENCES[countsRuns(limit.type) ? 'runs' : 'steps'][verb]}
    </ConfirmButton>
  );
}

function Actions({ limit }: { limit: Limit }) {
  const [isEditing, setEditing] = useState(false);
  const path = { namespace: limit.namespace, type: limit.type };
  return (
    <div className="row">
      <Button
        small
        aria-label={`Edit ${limit.type}`}
        disabledReason={useDenial('control')}
        onClick={() => setEditing(true)}
      >
        Edit
      </Button>
      <PauseButton limit={limit} paused={limit.paused} />
      <ConfirmButton
        label="Remove"
        subject={`the limits of ${limit.type}`}
        permission="control"
        danger
        disabledReason={
          limit.declaredBy ? `The definition ${limit.declaredBy} declares these limits.` : undefined
        }
        done="The limits were removed."
        send={(requestId) =>
          api.delete('/v1/namespaces/{namespace}/limits/{type}', { path, requestId })
        }
      >
        Limits that a definition declares apply again. A pause remains.
      </ConfirmButton>
      {isEditing && <LimitDialog limit={limit} onClose={() => setEditing(false)} />}
    </div>
  );
}

function stateOf({ blockedBy, breaker, message }: LimitState) {
  const isTripped = breaker === 'open' || breaker === 'half-open';
  const label = isTripped
    ? `Breaker ${breaker}`
    : blockedBy === 'paused'
      ? 'Paused'
      : 'Holding back';
  if (!isTripped && !blockedBy)
    return (
      <Badge dot tone="success">
        Dispatching
      </Badge>
    );
  return (
    <>
      <Badge dot tone={isTripped ? 'danger' : 'warning'}>
        {label}
      </Badge>
      {message && <div className="muted small">{capitalize(message)}</div>}
    </>
  );
}

const stateColumns: Column<LimitState>[] = [
  { header: 'State', cell: stateOf },
  { header: 'Running', right: true, cell: (row) => row.running },
  { header: 'Waiting', right: true, cell: (row) => formatCapped(row.waiting, row.waitingCapped) },
];

function describe({ settings: { running, rate, breaker, key, ...other } = {} }: Limit): string[] {
  return [
    running && `${running} at once`,
    rate,
    breaker && `breaker at ${displayValue(breaker.failures)} failures`,
    key && `per ${key}`,
    ...Object.entries(other).map(([name, value]) =>
      name === 'keys'
        ? 'overrides by key'
        : `${sentence(name).toLowerCase()} ${displayValue(value)}`,
    ),
  ].filter((text) => typeof text === 'string');
}

const columns: Column<Limit>[] = [
  {
    header: 'Step type',
    cell: (row) => (
      <>
        {row.type}
        {countsRuns(row.type) && <div className="muted small">Counts runs</div>}
        {row.declaredBy && <div className="muted small">Declared by {row.declaredBy}</div>}
      </>
    ),
  },
  {
    header: 'Limits',
    cell: (row) => (
      <div className="row tags">
        {describe(row).map((text) => (
          <Badge key={text}>{text}</Badge>
        ))}
      </div>
    ),
  },
  ...stateColumns,
  { header: 'Actions', hideHeader: true, right: true, cell: (row) => <Actions limit={row} /> },
];

function Keys({ limit }: { limit: Limit }) {
  const path = { namespace: limit.namespace, type: limit.type };
  const query = useApi('/v1/namespaces/{namespace}/limits/{type}', { path }, { pollMs: POLL_MS });
  return (
    <Card flush title={`Keys of ${limit.type}`}>
      <Loaded query={query}>
        {({ keys = [] }) => (
          <Table<Schemas['LimitKeyStatus']>
            label={`Keys of ${limit.type}`}
            rows={keys}
            rowKey={(row) => row.key}
            empty={<Empty title="No key has running or waiting work" />}
            columns={[
              { header: 'Key', cell: (row) => row.key },
              ...stateColumns,
              { header: 'Weight', right: true, cell: (row) => row.weight },
              {
                header: 'Actions',
                hideHeader: true,
                right: true,
                cell: ({ key }) =>
                  key && (
                    <div className="row">
                      <KeyLimitButton limit={limit} limitKey={key} />
                      <PauseButton
                        limit={limit}
                        limitKey={key}
                        paused={limit.pausedKeys.includes(key)}
                      />
                    </div>
                  ),
              },
            ]}
          />
        )}
      </Loaded>
      {query.data?.hasMoreKeys && <p className="table-foot muted">Further keys are not shown.</p>}
    </Card>
  );
}

export function LimitsPage() {
  const query = useLimits(useNamespace());
  const [isAdding, setAdding] = useState(false);
  const empty = (
    <Empty icon="gauge" title="No step type has limits">
      A step that a limit holds back waits in its queue and uses no attempt.
    </Empty>
  );
  return (
    <Page
      title="Limits"
      description="Concurrency limits, rate limits and circuit breakers protect the service behind a step type."
      actions={
        <Button icon="plus" disabledReason={useDenial('control')} onClick={() => setAdding(true)}>
          Set limits
        </Button>
      }
    >
      <Card flush>
        <Loaded query={query}>
          {({ limits }) => (
            <Table
              label="Limits"
              columns={columns}
              rows={limits}
              rowKey={(row) => row.type}
              empty={empty}
            />
          )}
        </Loaded>
        {query.data?.hasMore && (
          <p className="table-foot muted">Further step types are not shown.</p>
        )}
      </Card>
      {query.data?.limits
        .filter(({ settings }) => settings?.key)
        .map((limit) => (
          <Keys key={limit.type} limit={limit} />
        ))}
      {isAdding && <LimitDialog onClose={() => setAdding(false)} />}
    </Page>
  );
}
