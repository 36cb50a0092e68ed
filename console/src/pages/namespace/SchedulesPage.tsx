import { useState } from 'react';
import { Link } from 'react-router';
import { api, type Schemas } from '../../api/client';
import { useApi } from '../../api/queries';
import { formatNumber, intervalWords } from '../../lib/format';
import { definitionLink, workflowLink } from '../../shell/links';
import { useDenial, useNamespace } from '../../shell/session';
import { Badge, Button, Card, Empty, Loaded, Page, Table, Time, type Column } from '../../ui';
import { ConfirmButton, POLL_MS } from '../common';
import { BackfillDialog, BackfillProgress, StopBackfill } from './Backfill';
import { scheduleName } from './scheduleName';

type Schedule = Schemas['Schedule'];

function Actions({ schedule }: { schedule: Schedule }) {
  const [isBackfilling, setBackfilling] = useState(false);
  const denial = useDenial('control');
  const { namespace, paused } = schedule;
  const name = scheduleName(schedule);
  const common = { subject: `the schedule of ${name}`, permission: 'control' } as const;
  const send = (verb: 'pause' | 'resume' | 'trigger') => (requestId: string) =>
    api.post(`/v1/namespaces/{namespace}/schedules/{name}/${verb}`, {
      path: { namespace, name },
      requestId,
    });
  return (
    <div className="row">
      <ConfirmButton
        {...common}
        label="Trigger"
        send={send('trigger')}
        done="A workflow was started."
      >
        Starts one workflow now, in addition to the schedule, even if an earlier one is still open.
      </ConfirmButton>
      {schedule.backfilledTo ? (
        <StopBackfill schedule={schedule} />
      ) : (
        <Button small disabledReason={denial} onClick={() => setBackfilling(true)}>
          Backfill
        </Button>
      )}
      {paused ? (
        <ConfirmButton
          {...common}
          label="Resume"
          send={send('resume')}
          done="The schedule was resumed."
        >
          Starts that were missed during the pause are not made up.
        </ConfirmButton>
      ) : (
        <ConfirmButton
          {...common}
          label="Pause"
          send={send('pause')}
          done="The schedule was paused."
        >
          No workflow starts automatically until you resume the schedule. A running backfill ends.
        </ConfirmButton>
      )}
      {isBackfilling && (
        <BackfillDialog schedule={schedule} onClose={() => setBackfilling(false)} />
      )}
    </div>
  );
}

function stateOf({ paused, backfilledTo }: Schedule) {
  if (paused)
    return (
      <Badge dot tone="warning">
        Paused
      </Badge>
    );
  return backfilledTo ? (
    <Badge dot tone="accent">
      Backfilling
    </Badge>
  ) : (
    <Badge dot tone="success">
      Active
    </Badge>
  );
}

const columns: Column<Schedule>[] = [
  {
    header: 'Definition',
    cell: (row) => (
      <Link to={definitionLink(row.namespace, row.definition, row.version)}>
        {scheduleName(row)}
      </Link>
    ),
  },
  {
    header: 'State',
    cell: (row) => (
      <>
        {stateOf(row)}
        <BackfillProgress backfill={row.backfill} />
      </>
    ),
  },
  {
    header: 'Schedule',
    cell: (row) => (
      <>
        {row.kind} {intervalWords(row.expression) ?? <code>{row.expression}</code>}{' '}
        {row.kind === 'cron' && <span className="muted">{row.timeZone}</span>}
      </>
    ),
  },
  { header: 'Next start', cell: (row) => <Time value={row.paused ? null : row.nextAt} /> },
  {
    header: 'Last run',
    cell: (row) =>
      row.lastRun ? (
        <Link to={workflowLink(row.namespace, undefined, row.lastRun)}>Open</Link>
      ) : (
        <span className="muted">–</span>
      ),
  },
  { header: 'Started', right: true, cell: (row) => formatNumber(row.started) },
  { header: 'Missed', right: true, cell: (row) => formatNumber(row.missed) },
  { header: 'Actions', hideHeader: true, right: true, cell: (row) => <Actions schedule={row} /> },
];

export function SchedulesPage() {
  const path = { namespace: useNamespace() };
  const query = useApi('/v1/namespaces/{namespace}/schedules', { path }, { pollMs: POLL_MS });
  const empty = (
    <Empty icon="clock" title="No schedules">
      Add <code>schedule: {"{ cron: '0 6 * * *' }"}</code> to a definition to start it
      automatically.
    </Empty>
  );
  return (
    <Page
      title="Schedules"
      description="Definitions that start workflows at set times or on events."
    >
      <Card flush>
        <Loaded query={query}>
          {({ schedules }) => (
            <Table
              label="Schedules"
              columns={columns}
              rows={schedules}
              rowKey={scheduleName}
              empty={empty}
            />
          )}
        </Loaded>
        {query.data?.hasMore && (
          <p className="table-foot muted">Further schedules are not shown.</p>
        )}
      </Card>
    </Page>
  );
}
