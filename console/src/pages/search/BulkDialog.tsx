import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useNavigate } from 'react-router';
import { api, type Schemas } from '../../api/client';
import { ActionDialog } from '../../forms/ActionDialog';
import { JsonField } from '../../forms/JsonField';
import { capitalize, plural } from '../../lib/format';
import { tryParseJson } from '../../lib/json';
import { BulkMigration, useTarget, type Migration } from '../../repairs/BulkMigration';
import { BulkSettlement, type Effect } from '../../repairs/BulkSettlement';
import { ErrorChoice } from '../../repairs/ErrorChoice';
import { Evaluation } from '../../repairs/Evaluation';
import { pageLink } from '../../shell/links';
import { useNamespace } from '../../shell/session';
import { Checkbox, ErrorState, Field, Input, Notice, Select, TextArea } from '../../ui';
import { ReasonField } from '../common';
import type { WorkflowRow } from './columns';
import { useCount } from './count';
import { groupsBeside, groupsOf, narrowTo, readStopped, STOPPED_MAX } from './errors';
import { readMatches } from './list';

type Operation = Schemas['BatchOperation'];
type Scope = 'search' | 'ids' | 'keys';

const EFFECTS: Record<Operation, string> = {
  retry: 'Continues each failed or blocked workflow. Completed steps stay completed.',
  skip: 'Continues each workflow without the step at which it has stopped.',
  settle: 'States whether the steps with unknown outcomes have taken effect.',
  pause: 'Starts no further task or step. Running steps can still report.',
  resume: 'Continues each paused workflow.',
  signal: 'Sends the same event to each workflow.',
  migrate: 'Continues each workflow under another version of its definition.',
  cancel: 'Stops each workflow and runs its compensations.',
  terminate: 'Stops each workflow immediately, without compensation.',
  delete: 'Deletes each finished workflow and its history permanently.',
};

/**
 * Narrows a query to the workflows that exist now, and further to those that do not move on. Both
 * limits come from the cluster, and are read before the count.
 */
function useExisting(namespace: string, query: string) {
  return useQuery({
    queryKey: ['existing', namespace, query],
    async queryFn({ signal }) {
      const workflows = await readMatches(namespace, '', 1, signal);
      const newest = workflows[0] ? Date.parse(workflows[0].startedAt) : 0;
      const { next } = await api.get('/v1/namespaces/{namespace}/events', {
        path: { namespace },
        query: { after: 'now' },
        signal,
      });
      const started = `(${query}) and @startedAt < ${new Date(newest + 1).toISOString()}`;
      return { started, unchanged: `${started} and @changed <= ${next}` };
    },
    staleTime: Infinity,
    gcTime: 0,
  });
}

function useErrors(namespace: string, query?: string) {
  return useQuery({
    queryKey: ['errors', namespace, query],
    async queryFn({ signal }) {
      const runs = await readStopped(namespace, query ?? '', signal);
      return { runs, groups: groupsOf(runs) };
    },
    enabled: query !== undefined,
    staleTime: Infinity,
    gcTime: 0,
  });
}

interface BulkDialogProps {
  search: string;
  /** If there are any, only these runs are changed, and only if they still match the search. */
  selected: readonly WorkflowRow[];
  onClose: () => void;
}

export default function BulkDialog({ search, selected, onClose }: BulkDialogProps) {
  const runs = `@run in (${selected.map(({ run }) => run).join(', ')})`;
  const query = selected.length === 0 ? search : search ? `(${search}) and ${runs}` : runs;
  const namespace = useNamespace();
  const navigate = useNavigate();
  const existing = useExisting(namespace, query);
  const [isAnywhere, setAnywhere] = useState(false);
  const matching = existing.data?.[isAnywhere ? 'started' : 'unchanged'];
  const errors = useErrors(namespace, matching);
  const [only, setOnly] = useState<string>();
  const [migration, setMigration] = useState<Migration>({ version: '' });
  const stopped = errors.data?.runs ?? [];
  const narrowed = matching && only ? narrowTo(only, matching) : matching;
  const count = useCount(namespace, narrowed ?? '', narrowed !== undefined);
  const total = narrowed === undefined ? undefined : count.data;
  const error = existing.error ?? count.error ?? errors.error;
  const [operation, setOperation] = useState<Operation>('retry');
  const { target } = useTarget(operation === 'migrate' ? narrowed : undefined, migration.version);
  const [form, setForm] = useState({
    rate: '100/s',
    reason: '',
    type: '',
    data: '',
    task: '',
    output: '',
    list: '',
  });
  const [effect, setEffect] = useState<Effect>();
  const [renewDeadline, setRenewDeadline] = useState(false);
  const [deletion, setDeletion] = useState({ children: false, onlyThese: false });
  const [scope, setScope] = useState<Scope>('search');
  const isListed = scope !== 'search';
  const entries = [...new Set(form.list.split('\n').map((line) => line.trim()))].filter(Boolean);
  const isForSteps = operation === 'skip' || operation === 'settle';
  const renews = operation === 'retry' || operation === 'skip' || operation === 'settle';
  const hasOutput = operation === 'skip' || (operation === 'settle' && effect === 'done');
  const set = (name: keyof typeof form) => (value: string) => setForm({ ...form, [name]: value });
  const input = (name: keyof typeof form, pattern?: string) => (
    <Input
      required
      pattern={pattern}
      value={form[name]}
      onChange={(event) => set(name)(event.target.value)}
    />
  );
  const body = {
    operation,
    query: isListed ? '' : (narrowed ?? query),
    ids: scope === 'ids' ? entries : undefined,
    keys: scope === 'keys' ? entries : undefined,
    task: (isForSteps && form.task) || undefined,
    output: hasOutput ? tryParseJson(form.output).value : undefined,
    effect: operation === 'settle' ? effect : undefined,
    renewDeadline: (renews && renewDeadline) || undefined,
    rate: form.rate,
    reason: form.reason || undefined,
    ...(operation === 'migrate' && migration),
    ...(operation === 'delete' && deletion),
    event:
      operation === 'signal' ? { type: form.type, data: tryParseJson(form.data).value } : undefined,
  };
  const isDestructive = ['cancel', 'terminate', 'delete'].includes(operation);
  const subject = total === undefined ? 'workflows' : plural(total, 'workflow');
  const listed = plural(entries.length, scope === 'keys' ? 'key' : 'workflow');
  let obstacle: string | undefined;
  if (isListed) obstacle = entries.length ? undefined : 'The list is empty.';
  else if (total === 0) obstacle = 'No workflow matches.';
  else if (!total || !errors.data) obstacle = 'The workflows have not been counted yet.';
  return (
    <ActionDialog
      title="Bulk action"
      submitLabel={`${capitalize(operation)} ${isListed ? listed : subject}`}
      danger={isDestructive}
      disabledReason={obstacle}
      values={body}
      send={(requestId) =>
        api.post('/v1/namespaces/{namespace}/batches', { path: { namespace }, body, requestId })
      }
      onDone={({ batchId }) => void navigate(pageLink(namespace, 'batches', { id: batchId }))}
      onClose={onClose}
    >
      <Field label="Apply to">
        <Select value={scope} onChange={(event) => setScope(event.target.value as Scope)}>
          <option value="search">The {selected.length ? 'selected' : 'matching'} workflows</option>
          <option value="ids">A list of workflow IDs or run IDs</option>
          <option value="keys">A list of idempotency keys</option>
        </Select>
      </Field>
      {isListed ? (
        <Field label="Entries" hint="One on each line. The search does not apply.">
          <TextArea
            rows={5}
            value={form.list}
            onChange={(event) => set('list')(event.target.value)}
          />
        </Field>
      ) : error ? (
        <ErrorState error={error} />
      ) : (
        <Notice
          role="status"
          tone={isDestructive ? 'warning' : 'accent'}
          title={
            total === undefined
              ? 'Counting…'
              : selected.length
                ? `This applies to ${total} of ${plural(selected.length, 'selected workflow')}`
                : `The query matches ${subject}`
          }
        >
          <code>{selected.map(({ workflowId }) => workflowId).join(', ') || query}</code>
          <p>
            {isAnywhere
              ? 'Workflows that start from now on are left out. Each of the others is changed if it matches when the batch reaches it.'
              : 'Workflows that start or move on from now on are left out.'}
          </p>
        </Notice>
      )}
      {!isListed && errors.data && (
        <ErrorChoice
          groups={errors.data.groups}
          beside={only ? groupsBeside(only, stopped) : []}
          value={only}
          onChange={setOnly}
        />
      )}
      {!isListed && stopped.length >= STOPPED_MAX && (
        <p className="muted">
          These are the errors of the newest {plural(stopped.length, 'workflow')}.
        </p>
      )}
      <Field label="Action" hint={EFFECTS[operation]}>
        <Select
          value={operation}
          onChange={(event) => setOperation(event.target.value as Operation)}
        >
          {Object.keys(EFFECTS).map((name) => (
            <option key={name} value={name}>
              {capitalize(name)}
            </option>
          ))}
        </Select>
      </Field>
      {!isListed && (
        <Checkbox
          label="Apply even if a workflow has moved on"
          checked={isAnywhere}
          onChange={(event) => setAnywhere(event.target.checked)}
        />
      )}
      {operation === 'settle' && (
        <BulkSettlement query={narrowed ?? query} value={effect} onChange={setEffect} />
      )}
      {isForSteps && (
        <Field label="Task (optional)" hint="Applies to this task only, even if it has not failed.">
          <Input value={form.task} onChange={(event) => set('task')(event.target.value)} />
        </Field>
      )}
      {hasOutput && (
        <JsonField
          label="Output (optional)"
          hint={
            operation === 'settle'
              ? 'The result of each step. A workflow that waits at the step continues only with one.'
              : undefined
          }
          text={form.output}
          onChange={set('output')}
        />
      )}
      {operation === 'migrate' && narrowed && (
        <BulkMigration
          query={narrowed}
          isListed={isListed}
          value={migration}
          onChange={setMigration}
        />
      )}
      {operation === 'signal' && (
        <>
          <Field label="Event type">{input('type')}</Field>
          <JsonField label="Data (optional)" text={form.data} onChange={set('data')} />
        </>
      )}
      <Field label="Rate" hint="Workflows per second, minute or hour, such as 20/s or 100/m.">
        {input('rate', '[1-9][0-9]{0,6}\\/[smh]')}
      </Field>
      {renews && (
        <Checkbox
          label="Also continue workflows whose deadline has passed"
          checked={renewDeadline}
          onChange={(event) => setRenewDeadline(event.target.checked)}
        />
      )}
      {operation === 'delete' && (
        <>
          <Checkbox
            label="Also delete their finished child workflows"
            checked={deletion.children}
            onChange={(event) => setDeletion({ ...deletion, children: event.target.checked })}
          />
          <Checkbox
            label="Only these: child workflows and archived workflows may stay"
            checked={deletion.onlyThese}
            onChange={(event) => setDeletion({ ...deletion, onlyThese: event.target.checked })}
          />
        </>
      )}
      <ReasonField value={form.reason} onChange={set('reason')} />
      <Evaluation request={body} target={target} disabledReason={obstacle} />
    </ActionDialog>
  );
}
