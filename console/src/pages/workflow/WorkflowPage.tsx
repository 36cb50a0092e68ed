import { lazy, Suspense, useContext, useState, type ReactNode } from 'react';
import { Link, Navigate, useLocation, useSearchParams } from 'react-router';
import type { Schemas } from '../../api/client';
import { useDefinition } from '../../api/definitions';
import { memberUrl } from '../../api/large';
import { useApi } from '../../api/queries';
import { displayValue, valueAt } from '../../lib/json';
import { BlocksContext, GeneratedTasksChoice, useBlocks } from '../../process/context';
import { fieldLabel, outcomeText } from '../../process/names';
import { definitionLink, searchLink, workflowLink } from '../../shell/links';
import { useDenial, useNamespace } from '../../shell/session';
import {
  Badge,
  Button,
  CopyButton,
  Elapsed,
  ErrorState,
  Facts,
  Loaded,
  MemberUrlContext,
  Menu,
  Page,
  Time,
} from '../../ui';
import { isOpen, StatusBadge, WorkflowLink } from '../common';
import { StartDialog } from '../definitions/StartDialog';
import { literal } from '../search/completion';
import { Activity } from './Activity';
import { useHistory, useLiveUpdates, useRun, type RunState } from './live';
import { loopFacts } from './history/loops';
import {
  hasIncident,
  isRuledOut,
  OPERATIONS,
  type ControlBody,
  type Operation,
} from './actions/operations';
import { StepChunks } from './StepChunks';
import { RunNotes, unsettledMessages } from './UnknownOutcomes';
import { unnotifiedMessage } from './Unnotified';
import { useUnreachableMessage } from './Unreachable';
import { warningsMessage } from './Warnings';
import { Why } from './Why';
import './workflow.css';

const ControlDialog = lazy(() => import('./actions/ControlDialog'));
const SignalDialog = lazy(() => import('./actions/SignalDialog'));

type Workflow = Schemas['Workflow'];
type Wait = Schemas['Wait'];

type OpenDialog =
  | { kind: 'control'; operation: Operation; task?: string; preset?: ControlBody }
  | { kind: 'signal'; wait?: Wait }
  | { kind: 'start' };

/** The parent may be in another namespace, or deleted. */
function ParentLink({ run }: { run: string }) {
  const { data } = useApi('/v1/namespaces/{namespace}/runs/{run}', {
    path: { namespace: '-', run },
  });
  return data ? <WorkflowLink of={data} /> : <span className="muted">{run}</span>;
}

function Summary({ workflow, blocks }: { workflow: Workflow; blocks: unknown }) {
  const { namespace, definition, version, run, parentRun, attributes = {} } = workflow;
  const runLink = (other?: string) =>
    other && (
      <Link to={workflowLink(namespace, workflow.workflowId, other)}>…{other.slice(-12)}</Link>
    );
  return (
    <Facts
      inline
      items={[
        [
          'Definition',
          <Link to={definitionLink(namespace, definition, version)}>
            {definition} {version}
          </Link>,
        ],
        ['Workflow ID', workflow.request && workflow.workflowId],
        ['Requested by', workflow.request?.requestedBy],
        ['Started', <Time value={workflow.startedAt} />],
        ['Duration', <Elapsed from={workflow.startedAt} to={workflow.finishedAt} />],
        [
          'Run',
          <span className="run-id" title={run}>
            …{run.slice(-12)}
            <CopyButton text={run} label="the run ID" />
          </span>,
        ],
        ['Parent', parentRun && <ParentLink run={parentRun} />],
        ['Queued behind', runLink(workflow.queuedBehind)],
        ['Next in queue', runLink(workflow.nextRun)],
        ['Priority', workflow.priority],
        ['Committed', workflow.committed && 'Some work is final, even after a cancel'],
        ...loopFacts(workflow.loops, blocks),
        ...Object.entries(attributes).map(([name, value]): [string, ReactNode] => [
          fieldLabel(blocks, name),
          <Link to={searchLink(namespace, `${name} = ${literal(value)}`)}>
            {displayValue(value)}
          </Link>,
        ]),
      ]}
    />
  );
}

/** A queued run that is paused is the first in its queue, and can be resumed. */
const QUEUED_OPERATIONS: Operation[] = ['cancel', 'terminate', 'resume', 'migrate'];

function Actions({ state, open }: { state: RunState; open: (dialog: OpenDialog) => void }) {
  const { workflow, waits } = state;
  const denials = {
    control: useDenial('control'),
    signal: useDenial('signal'),
    start: useDenial('start'),
    read: useDenial('read'),
  };
  const items = (Object.keys(OPERATIONS) as Operation[])
    .filter((operation) => OPERATIONS[operation].applies(workflow, waits))
    .filter((operation) => !isRuledOut(operation, waits))
    .filter((operation) => !workflow.queuedBehind || QUEUED_OPERATIONS.includes(operation))
    .map((operation) => ({
      label: OPERATIONS[operation].label,
      icon: OPERATIONS[operation].icon,
      disabledReason: denials.control,
      onSelect: () => open({ kind: 'control', operation }),
    }));
  const takesSignals = isOpen(workflow.status) && !workflow.queuedBehind;
  const blocks = useContext(BlocksContext);
  const awaited = blocks ? waits.filter(({ reason }) => reason === 'event') : [];
  const signal = {
    label: 'Send a signal',
    icon: 'send' as const,
    disabledReason: denials.signal,
    onSelect: () => open({ kind: 'signal', wait: awaited.length === 1 ? awaited[0] : undefined }),
  };
  return (
    <>
      {!isOpen(workflow.status) && (
        <Button
          icon="play"
          disabledReason={denials.start ?? denials.read}
          onClick={() => open({ kind: 'start' })}
        >
          Start again
        </Button>
      )}
      {items.length > 0 && (
        <Menu label="Actions" items={takesSignals ? [signal, ...items] : items} />
      )}
    </>
  );
}

function RunView({ state }: { state: RunState }) {
  const { workflow, waits, current } = state;
  const { namespace, run, status, version } = workflow;
  const definition = useDefinition(namespace, workflow.definition, version);
  const document = definition.data?.definition;
  const blocks = useBlocks(document);
  // A scheduled process, or one that was started without its form, has an outcome too.
  const outcome = blocks
    ? { outcome: valueAt(workflow.output, 'outcome') }
    : workflow.request?.outcome;
  const [dialog, setDialog] = useState<OpenDialog & { opened: RunState }>();
  const open = (wanted: OpenDialog) => setDialog({ ...wanted, opened: state });
  const close = () => setDialog(undefined);
  const history = useHistory({ namespace, run }, status);
  useLiveUpdates({ namespace, run }, workflow.definition, status);
  const others = [
    useUnreachableMessage(workflow, waits),
    blocks === undefined ? undefined : unnotifiedMessage(blocks, history.data?.events),
    ...unsettledMessages(state),
    warningsMessage(history.data?.events),
  ];

  return (
    <BlocksContext value={blocks}>
      <div className="workflow-page">
        <Page
          title={workflow.request?.title ?? workflow.workflowId}
          badges={
            <>
              <StatusBadge status={status} outcome={outcomeText(outcome)} />
              {hasIncident(workflow) && <Badge tone="danger">Incident</Badge>}
            </>
          }
          actions={
            <>
              <GeneratedTasksChoice document={document} />
              <Actions state={state} open={open} />
            </>
          }
        >
          <Why
            workflow={workflow}
            waits={waits}
            others={others}
            onOperation={(operation, task, preset) =>
              open({ kind: 'control', operation, task, preset })
            }
            onSignal={(wait) => open({ kind: 'signal', wait })}
          />
          {waits.some(({ reason }) => reason === 'step-running') && (
            <StepChunks path={{ namespace, run }} />
          )}
          <RunNotes workflow={workflow} waits={waits} />
          <Summary workflow={workflow} blocks={blocks} />
          <Activity
            workflow={workflow}
            definition={definition}
            current={current}
            history={history}
          />
        </Page>
        {dialog?.kind === 'control' && (
          <Suspense>
            <ControlDialog
              operation={dialog.operation}
              task={dialog.task}
              preset={dialog.preset}
              events={history.data?.events}
              opened={dialog.opened}
              live={state}
              document={document}
              onClose={close}
            />
          </Suspense>
        )}
        {dialog?.kind === 'signal' && !definition.isPending && (
          <Suspense>
            <SignalDialog
              opened={dialog.opened}
              live={state}
              document={document}
              wait={dialog.wait}
              onClose={close}
            />
          </Suspense>
        )}
        {dialog?.kind === 'start' && (
          <StartDialog
            namespace={namespace}
            name={workflow.definition}
            version={version}
            input={workflow.input}
            inputOf={workflow}
            onClose={close}
          />
        )}
      </div>
    </BlocksContext>
  );
}

function Missing({ error }: { error: unknown }) {
  return (
    <Page title="Workflow">
      <ErrorState error={error} />
      <Link to={searchLink(useNamespace(), '')}>Search workflows</Link>
    </Page>
  );
}

function Run({ run }: { run: string }) {
  const path = { namespace: useNamespace(), run };
  const query = useRun(path);
  if (query.error && !query.data) return <Missing error={query.error} />;
  return (
    <MemberUrlContext value={(id) => memberUrl(path, id)}>
      <Loaded query={query}>{(data) => <RunView state={data} />}</Loaded>
    </MemberUrlContext>
  );
}

/** Redirects to the newest run of a workflow ID, so that all actions apply to the run shown. */
function LatestRun({ workflowId }: { workflowId: string }) {
  const path = { namespace: useNamespace(), workflowId };
  const { search } = useLocation();
  const { data, error, isFetching } = useApi('/v1/namespaces/{namespace}/workflows/{workflowId}', {
    path,
  });
  if (error) return <Missing error={error} />;
  return (
    <Loaded query={{ data: isFetching ? undefined : data, error }}>
      {({ run }) => <Navigate replace to={`${search}&run=${run}`} />}
    </Loaded>
  );
}

export function WorkflowPage() {
  const [params] = useSearchParams();
  const [run, id] = [params.get('run'), params.get('id')];
  if (run) return <Run key={run} run={run} />;
  return id ? <LatestRun workflowId={id} /> : <Missing error="The link names no workflow." />;
}
