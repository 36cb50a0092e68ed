import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import { ActionDialog } from '../../forms/ActionDialog';
import { TimeField } from '../../forms/TimeField';
import { capitalize, formatNumber, plural } from '../../lib/format';
import { useDebounced } from '../../lib/hooks';
import { useStore } from '../../lib/store';
import { spelledTime, timeStyle } from '../../lib/time';
import { Notice, toast } from '../../ui';
import { ConfirmButton } from '../common';
import { scheduleName } from './scheduleName';

type Schedule = Schemas['Schedule'];

const ROUTE = '/v1/namespaces/{namespace}/schedules/{name}';
const MANY_STARTS = 1000;

const pathOf = (row: Schedule) => ({ namespace: row.namespace, name: scheduleName(row) });

/** Starts a backfill. The button stays disabled until the range has been counted. */
export function BackfillDialog({ schedule, onClose }: { schedule: Schedule; onClose: () => void }) {
  const [form, setForm] = useState<{ from?: string; until?: string }>({});
  const isUtc = useStore(timeStyle) === 'utc';
  const path = pathOf(schedule);
  const settled = useDebounced(form, 250);
  const range = form.from && form.until ? { from: form.from, until: form.until } : undefined;
  const send = async (dryRun?: true, requestId?: string) =>
    range && api.post(`${ROUTE}/backfill`, { path, body: { ...range, dryRun }, requestId });
  const count = useQuery({
    queryKey: ['backfill-count', path, schedule.version, schedule.backfilledTo === null, range],
    queryFn: () => send(true),
    enabled: range !== undefined && settled === form,
    gcTime: 0,
  });
  const total = count.error ? undefined : count.data?.backfill?.total;
  const subject = total === undefined ? undefined : plural(total, 'workflow');
  const field = (name: keyof typeof form, label: string) => (
    <TimeField
      label={label}
      required
      value={form[name]}
      onChange={(time) => setForm({ ...form, [name]: time })}
    />
  );
  return (
    <ActionDialog
      title={`Backfill ${scheduleName(schedule)}`}
      submitLabel={total ? `Start ${subject}` : 'Backfill'}
      disabledReason={
        total ? undefined : subject ? 'There is nothing to start.' : 'The range is not counted yet.'
      }
      values={form}
      send={(requestId) => send(undefined, requestId)}
      onClose={onClose}
      onDone={() => {
        toast('The backfill has started.');
        onClose();
      }}
    >
      <p className="muted">
        Starts the workflows scheduled in this period, except for times that have had a run. Times
        are in{' '}
        {isUtc ? 'UTC' : `your time zone, ${Intl.DateTimeFormat().resolvedOptions().timeZone}`}.
      </p>
      {field('from', 'From')}
      {field('until', 'Until')}
      {count.error && <Notice tone="warning">{capitalize(count.error.message)}</Notice>}
      {range && !count.error && (
        <Notice role="status" tone={(total ?? 0) >= MANY_STARTS ? 'warning' : 'accent'}>
          {total === undefined && 'Counting…'}
          {total === 0 && 'No time in this period is without a run.'}
          {Boolean(total) && `This starts up to ${subject}. You can stop it while it runs.`}
        </Notice>
      )}
    </ActionDialog>
  );
}

export function BackfillProgress({ backfill }: Pick<Schedule, 'backfill'>) {
  if (!backfill) return null;
  return (
    <div className="muted small">
      <progress aria-label="Backfill" value={backfill.done} max={backfill.total || 1} />
      <div>
        {formatNumber(backfill.done)} of {formatNumber(backfill.total)}
      </div>
    </div>
  );
}

/** Stops the backfill that was running when the dialog opened, and no later one. */
export function StopBackfill({ schedule }: { schedule: Schedule }) {
  const { from, until } = schedule.backfill ?? {};
  const style = useStore(timeStyle);
  const local = (time: string) => spelledTime(Date.parse(time), style);
  return (
    <ConfirmButton
      label="Stop backfill"
      subject={`of ${scheduleName(schedule)}`}
      permission="control"
      done="The backfill was stopped."
      send={(requestId) =>
        api.post(`${ROUTE}/stop-backfill`, {
          path: pathOf(schedule),
          body: { from, until },
          requestId,
        })
      }
    >
      The backfill {from && until && `from ${local(from)} until ${local(until)} `}starts no further
      workflow. The schedule and the workflows that have started continue.
    </ConfirmButton>
  );
}
