import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import { ActionDialog } from '../../forms/ActionDialog';
import { capitalize, formatNumber, plural } from '../../lib/format';
import { useDebounced } from '../../lib/hooks';
import { Field, Input, Notice, toast } from '../../ui';
import { ConfirmButton } from '../common';

type Schedule = Schemas['Schedule'];

const ROUTE = '/v1/namespaces/{namespace}/schedules/{name}';
const MANY_STARTS = 1000;

const pathOf = ({ namespace, definition }: Schedule) => ({ namespace, name: definition });

function rangeOf(from: string, until: string) {
  if ([from, until].some((text) => Number.isNaN(Date.parse(text)))) return undefined;
  return { from: new Date(from).toISOString(), until: new Date(until).toISOString() };
}

/** Starts a backfill. The button stays disabled until the range has been counted. */
export function BackfillDialog({ schedule, onClose }: { schedule: Schedule; onClose: () => void }) {
  const [form, setForm] = useState({ from: '', until: '' });
  const path = pathOf(schedule);
  const settled = useDebounced(form, 250);
  const range = rangeOf(form.from, form.until);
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
    <Field label={label}>
      <Input
        type="datetime-local"
        required
        value={form[name]}
        onChange={(event) => setForm({ ...form, [name]: event.target.value })}
      />
    </Field>
  );
  return (
    <ActionDialog
      title={`Backfill ${schedule.definition}`}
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
        are in your time zone, {Intl.DateTimeFormat().resolvedOptions().timeZone}.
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

export function BackfillProgress({ backfill }: Schedule) {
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
  const local = (time: string) => new Date(time).toLocaleString();
  return (
    <ConfirmButton
      label="Stop backfill"
      subject={`of ${schedule.definition}`}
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
