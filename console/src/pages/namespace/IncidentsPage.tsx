import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Link } from 'react-router';
import { api, type Schemas } from '../../api/client';
import { readIncidents } from '../../api/incidents';
import { usePages } from '../../api/pages';
import { isOutage, useApi } from '../../api/queries';
import { ActionDialog } from '../../forms/ActionDialog';
import { JsonField } from '../../forms/JsonField';
import { capitalize, plural, sentence } from '../../lib/format';
import { useSearchParam } from '../../lib/hooks';
import { tryParseJson } from '../../lib/json';
import { useBlocksOfRow } from '../../process/context';
import { titleOf, withTitles } from '../../process/names';
import { keyOf, readDoubts, useDoubts } from '../../repairs/doubts';
import { ErrorChoice, errorLabel, GroupMessages, totalOf } from '../../repairs/ErrorChoice';
import { pageLink, searchLink } from '../../shell/links';
import { useDenial, useNamespace } from '../../shell/session';
import {
  Badge,
  Button,
  Card,
  Dialog,
  Empty,
  ErrorState,
  Field,
  Notice,
  Page,
  Select,
  Time,
  toast,
  type Column,
} from '../../ui';
import { formatCapped, PagedTable, POLL_MS, ReasonField, WorkflowLink } from '../common';
import { control, isFailedFunction, OPERATIONS, VERDICTS } from '../workflow/actions/operations';

type Cause = Schemas['IncidentCause'];
type Resolution = Schemas['ResolveRequest']['resolution'];

const RESOLUTIONS: Record<Resolution, string> = {
  retry: 'Runs the task again. Fix the external problem first.',
  skip: 'Continues without the task.',
  'give-up': OPERATIONS['give-up'].effect,
};

const DONE = { retry: 'Retried', skip: 'Skipped', 'give-up': 'Gave up' };

function usePlace(cause: Cause): string {
  const { definition, task } = cause;
  const blocks = useBlocksOfRow(cause, task);
  return task ? `${definition} › ${titleOf(blocks, task)}` : definition;
}

const SETTLED = 'Settled, and ready to be resolved';

/** Returns the node's groups of the errors of a cause. */
function useErrorGroups(cause: Cause) {
  const blocks = useBlocksOfRow(cause, cause.task);
  const isHidden = useDenial('read') !== undefined;
  const doubts = [...useDoubts(cause).values()];
  const errors: Schemas['IncidentError'][] = cause.errors ?? [cause];

  return errors.map((error) => {
    const { cause: id, count, type, effect, messages } = error;
    const settled = doubts.filter(({ group, isSettled }) => group === id && isSettled).length;
    if (settled === count)
      return { id, count, label: effect === 'done' ? 'Settled as done' : SETTLED };

    const kind = type?.split('/').findLast(Boolean);
    const detail = isHidden && kind ? sentence(kind) : withTitles(blocks, error.detail);
    const label = errorLabel({ ...error, detail }) + (settled > 0 ? ` · ${settled} settled` : '');
    return { id, count, label, effect, messages };
  });
}

/** Reads what the cluster advises for the example of a cause. */
function useAdvice({ namespace, run, incident }: Cause) {
  const { data } = useApi('/v1/namespaces/{namespace}/runs/{run}/why', {
    path: { namespace, run },
  });
  return data?.waits.find((wait) => wait.incident === incident);
}

async function resolveAll(
  { namespace, cause }: Cause,
  body: Schemas['ResolveRequest'],
  requestId: string,
) {
  const total = { resolved: 0, rejections: [] as Schemas['IncidentRejection'][] };
  let after: string | undefined;
  do {
    const page = await api.post('/v1/namespaces/{namespace}/incidents/{cause}/resolve', {
      path: { namespace, cause },
      query: { after },
      body,
      requestId,
    });
    total.resolved += page.resolved;
    total.rejections.push(...page.rejections);
    after = page.next ?? undefined;
  } while (after);
  return total;
}

/** Each request names its incident, so repeating it changes nothing. */
async function resolveEach(
  incidents: Schemas['Incident'][],
  { resolution, output, reason }: Schemas['ResolveRequest'],
  requestId: string,
) {
  const total = { resolved: 0, rejections: [] as Schemas['IncidentRejection'][] };
  const queue = incidents.values();
  const work = async () => {
    for (const each of queue) {
      const { run, incident } = each;
      try {
        await control(
          each,
          resolution,
          { incident, output, reason },
          `${requestId}/${run}/${incident}`,
        );
        total.resolved++;
      } catch (error) {
        if (isOutage(error) || !(error instanceof Error)) throw error;
        total.rejections.push({ ...each, code: '', detail: error.message });
      }
    }
  };
  await Promise.all([work(), work(), work(), work()]);
  return total;
}

/** Counts the incidents of a cause, or of one group, once. `raisedUntil` excludes later ones. */
function useOpenIncidents(whole: Cause, group?: string) {
  const { namespace } = whole;
  const cause = group ?? whole.cause;
  return useQuery({
    queryKey: ['open-incidents', namespace, cause],
    async queryFn({ signal }) {
      const incidents = await readIncidents({ namespace, cause }, signal);
      let raisedUntil = '';
      for (const { raisedAt } of incidents) if (raisedAt > raisedUntil) raisedUntil = raisedAt;
      return { incidents, doubts: await readDoubts(whole, signal), raisedUntil };
    },
    staleTime: Infinity,
    gcTime: 0,
  });
}

function ResolveDialog({ cause, onClose }: { cause: Cause; onClose: () => void }) {
  const [only, setOnly] = useState<string>();
  const groups = useErrorGroups(cause);
  const { data: shown, error } = useOpenIncidents(cause, only);
  const [resolution, setResolution] = useState<Resolution>('retry');
  const place = usePlace(cause);
  const advice = useAdvice(cause);
  const offered = Object.keys(RESOLUTIONS).filter(
    (name) => name !== 'skip' || !advice || !isFailedFunction(advice),
  );
  const [output, setOutput] = useState('');
  const [reason, setReason] = useState('');
  const [outcome, setOutcome] = useState<Awaited<ReturnType<typeof resolveAll>>>();
  const verdicts = cause.kind === 'outcome-unknown' ? VERDICTS : {};
  const isInDoubt = (each: Schemas['Incident']) =>
    shown?.doubts.get(keyOf(each))?.isSettled === false;
  const isResent = resolution === 'retry' && !verdicts.retry;
  const chosen = shown?.incidents.filter((each) => !isResent || !isInDoubt(each));
  const leftOut = (shown?.incidents.length ?? 0) - (chosen?.length ?? 0);
  const doubted = shown?.incidents.find(isInDoubt);
  const toSettle = (doubted && shown?.doubts.get(keyOf(doubted))?.group) ?? only ?? cause.cause;
  const mayHaveEffect = groups.some(
    ({ id, effect }) => effect === 'unknown' && id === (only ?? id),
  );
  const labelOf = (name: Resolution) => verdicts[name]?.label ?? sentence(name);
  const done = verdicts[resolution] ? 'Decided' : DONE[resolution];
  const body = {
    resolution,
    raisedUntil: shown?.raisedUntil,
    output: resolution === 'skip' ? tryParseJson(output).value : undefined,
    reason: reason || undefined,
  };
  if (outcome)
    return (
      <Dialog
        title={`${done} ${outcome.resolved}; ${outcome.rejections.length} rejected`}
        onClose={onClose}
        footer={<Button onClick={onClose}>Close</Button>}
      >
        {outcome.rejections.slice(0, 20).map((rejection) => (
          <Notice
            key={`${rejection.run}/${rejection.incident}`}
            tone="warning"
            title={<WorkflowLink of={{ ...rejection, namespace: cause.namespace }} />}
          >
            {capitalize(rejection.detail)}
          </Notice>
        ))}
      </Dialog>
    );
  return (
    <ActionDialog
      title={`The incidents at ${place}`}
      submitLabel={`${labelOf(resolution)} (${formatCapped(chosen?.length ?? cause.count, !shown && cause.countCapped)})`}
      disabledReason={
        chosen?.length
          ? undefined
          : shown
            ? leftOut > 0
              ? 'Settle these steps first.'
              : 'No incident is open.'
            : 'The incidents are not counted yet.'
      }
      danger={resolution === 'give-up'}
      values={[body, only]}
      send={(requestId) =>
        leftOut === 0
          ? resolveAll({ ...cause, cause: only ?? cause.cause }, body, requestId)
          : resolveEach(chosen ?? [], body, requestId)
      }
      notes={
        (doubted || mayHaveEffect) &&
        !verdicts.retry && (
          <Notice
            tone="warning"
            title={
              leftOut > 0
                ? `${plural(leftOut, 'step')} may have taken effect, and will not be retried`
                : 'These steps may have taken effect'
            }
          >
            <p>
              Look up each key in the service.{' '}
              <Link to={searchLink(cause.namespace, `@cause = "${toSettle}"`)}>
                List the workflows
              </Link>
              , and choose Settle as a bulk action.
            </p>
          </Notice>
        )
      }
      onClose={onClose}
      onDone={(result) => {
        if (result.rejections.length > 0) return setOutcome(result);
        const caveat =
          resolution === 'retry' ? ' Any that fail again will return to this page.' : '';
        toast(`${done} ${plural(result.resolved, 'task')}.${caveat}`);
        onClose();
      }}
    >
      <Notice
        tone="warning"
        title={
          chosen
            ? `This applies to ${plural(chosen.length, 'incident')}, and to none raised later`
            : 'Counting…'
        }
      />
      <ErrorChoice
        groups={groups}
        unlisted={cause.count - totalOf(groups)}
        value={only}
        onChange={setOnly}
      />
      {error && <ErrorState error={error} />}
      <Field label="Action" hint={verdicts[resolution]?.effect ?? RESOLUTIONS[resolution]}>
        <Select
          value={resolution}
          onChange={(event) => setResolution(event.target.value as Resolution)}
        >
          {offered.map((name) => (
            <option key={name} value={name}>
              {labelOf(name as Resolution)}
            </option>
          ))}
        </Select>
      </Field>
      {resolution === 'skip' && !verdicts.skip && (
        <JsonField label="Output (optional)" text={output} onChange={setOutput} />
      )}
      <ReasonField value={reason} onChange={setReason} />
    </ActionDialog>
  );
}

function AffectedWorkflows({ cause }: { cause: Cause }) {
  const place = usePlace(cause);
  const blocks = useBlocksOfRow(cause, cause.task);
  const doubts = useDoubts(cause);
  const path = { namespace: cause.namespace, cause: cause.cause };
  const list = usePages(
    ['incidents', path],
    async (query, signal) => {
      const { incidents, next } = await api.get('/v1/namespaces/{namespace}/incidents/{cause}', {
        path,
        query,
        signal,
      });
      return { rows: incidents, next };
    },
    POLL_MS,
  );
  return (
    <Card flush title={`Incidents at ${place}`}>
      <PagedTable
        label="Affected workflows"
        list={list}
        rowKey={keyOf}
        empty={<Empty title="This cause has no open incident" />}
        columns={[
          { header: 'Workflow ID', cell: (row) => <WorkflowLink of={row} /> },
          {
            header: 'Detail',
            cell: (row) =>
              doubts.get(keyOf(row))?.isSettled ? SETTLED : withTitles(blocks, row.detail),
          },
          { header: 'Raised', right: true, cell: (row) => <Time value={row.raisedAt} /> },
        ]}
      />
    </Card>
  );
}

export function useIncidentCauses(namespace: string) {
  return usePages(
    ['causes', namespace],
    async (query, signal) => {
      const { causes, next } = await api.get('/v1/namespaces/{namespace}/incidents', {
        path: { namespace },
        query,
        signal,
      });
      return { rows: causes, next };
    },
    POLL_MS,
  );
}

export function CauseLink({ cause }: { cause: Cause }) {
  return (
    <Link to={pageLink(cause.namespace, 'incidents', { cause: cause.cause })}>
      {usePlace(cause)}
    </Link>
  );
}

/** Each count leads to the workflows with that error, where a bulk action can change them. */
function CauseErrors({ cause }: { cause: Cause }) {
  const groups = useErrorGroups(cause);
  const rest = cause.count - totalOf(groups);
  return (
    <>
      {groups.map((group) => (
        <div key={group.id}>
          <p>
            <Link to={searchLink(cause.namespace, `@cause = "${group.id}"`)}>
              {plural(group.count, 'incident')}
            </Link>
            {' · '}
            {group.label}
          </p>
          <GroupMessages group={group} />
        </div>
      ))}
      {rest > 0 && <p>{plural(rest, 'incident')} with less frequent errors</p>}
    </>
  );
}

function ResolveButton({ cause, onClick }: { cause: Cause; onClick: () => void }) {
  return (
    <Button
      small
      aria-label={`Resolve all at ${usePlace(cause)}`}
      disabledReason={useDenial('control')}
      onClick={onClick}
    >
      Resolve all
    </Button>
  );
}

export function IncidentsPage() {
  const list = useIncidentCauses(useNamespace());
  const [wanted] = useSearchParam('cause');
  const [resolving, setResolving] = useState<Cause>();
  const selected = list.data?.find(({ cause }) => cause === wanted) ?? list.data?.[0];
  const columns: Column<Cause>[] = [
    { header: 'Cause', cell: (row) => <CauseLink cause={row} /> },
    { header: 'Kind', cell: (row) => <Badge tone="danger">{sentence(row.kind)}</Badge> },
    { header: 'Errors', cell: (row) => <CauseErrors cause={row} /> },
    { header: 'Workflows', right: true, cell: (row) => formatCapped(row.count, row.countCapped) },
    {
      header: 'Actions',
      hideHeader: true,
      right: true,
      cell: (row) => <ResolveButton cause={row} onClick={() => setResolving(row)} />,
    },
  ];
  return (
    <Page
      title="Incidents"
      description="An incident pauses a workflow until an operator resolves it."
    >
      <Card flush>
        <PagedTable
          label="Causes"
          list={list}
          columns={columns}
          rowKey={(row) => row.cause}
          empty={<Empty icon="success" title="No open incidents" />}
        />
      </Card>
      {selected && <AffectedWorkflows cause={selected} />}
      {resolving && <ResolveDialog cause={resolving} onClose={() => setResolving(undefined)} />}
    </Page>
  );
}
