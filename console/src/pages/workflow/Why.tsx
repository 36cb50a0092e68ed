import { lazy, Suspense, useContext, useState, type ReactNode } from 'react';
import type { Schemas } from '../../api/client';
import { Traceback } from '../../code/Traceback';
import { capitalize, taskSelector } from '../../lib/format';
import { BlocksContext, useTaskName, useWithTitles } from '../../process/context';
import { isSentNotice, readsResult } from '../../process/names';
import { inboxLink, pageLink, workflowLink } from '../../shell/links';
import { useDenial } from '../../shell/session';
import { Time, type Tone } from '../../ui';
import { Banner, type Action, type Message } from './Banner';
import { Candidates } from './HumanTasks';
import { Incident, incidentActions, lacksOutput, LastOperation, type Repairs } from './Incident';
import {
  incidentKindOf,
  needsVerdict,
  OPERATIONS,
  VERDICTS,
  type Operation,
} from './actions/operations';
import { SettleDialog, type SettleProps } from './actions/Settle';
import { StepProgress } from './StepProgress';

const ResultDialog = lazy(() => import('../../repairs/ResultDialog'));

type Wait = Schemas['Wait'];

interface Explanation {
  title: string;
  tone: Tone;
  operations?: Operation[];
  /** The page that helps. */
  page?: 'workers' | 'limits';
}

const EXPLANATIONS: Partial<Record<Wait['reason'], Explanation>> = {
  failed: { title: 'Failed', tone: 'danger' },
  incident: { title: 'Incident', tone: 'danger', operations: ['retry', 'set', 'skip'] },
  'no-worker': { title: 'No worker', tone: 'warning', operations: ['skip'], page: 'workers' },
  'workers-busy': { title: 'Workers are busy', tone: 'warning', page: 'workers' },
  'workers-drained': { title: 'Workers are drained', tone: 'warning', page: 'workers' },
  'workers-disconnected': { title: 'Workers are disconnected', tone: 'warning', page: 'workers' },
  'workers-too-old': { title: 'Workers need an upgrade', tone: 'warning', page: 'workers' },
  limit: { title: 'Held back by a limit', tone: 'warning', page: 'limits' },
  retry: { title: 'Waiting to retry', tone: 'warning', operations: ['retry'] },
  paused: { title: 'Paused', tone: 'warning', operations: ['resume'] },
  timer: { title: 'Waiting for a timer', tone: 'accent', operations: ['skip'] },
  event: { title: 'Waiting for an event', tone: 'accent' },
  'human-task': { title: 'Waiting for a decision', tone: 'accent' },
  'child-workflow': { title: 'Waiting for a child workflow', tone: 'accent' },
  'run-limit': { title: 'Waiting for a slot', tone: 'accent', page: 'limits' },
  queued: { title: 'Queued', tone: 'accent' },
  delayed: { title: 'Waiting for its start time', tone: 'accent' },
  draining: { title: 'Draining', tone: 'warning' },
  compensation: { title: 'Compensating', tone: 'warning' },
};

const RUNNING: Explanation = { title: 'Running', tone: 'accent' };
const CLUSTER_PAUSED: Explanation = { title: 'The cluster is paused', tone: 'warning' };

function explain(wait: Wait): Explanation {
  return wait.values?.isCluster ? CLUSTER_PAUSED : (EXPLANATIONS[wait.reason] ?? RUNNING);
}

function titleOf(wait: Wait, taskName: (task: string) => string): string {
  const { task, reason, failedFunction } = wait;
  if (failedFunction) {
    const { lastOperation } = failedFunction;
    return lastOperation ? `The function failed after ${lastOperation}` : 'The function failed';
  }

  const { title } = explain(wait);
  if (!task) return title;
  if (reason === 'incident' && lacksOutput(wait))
    return `Waiting for the output of ${taskName(task)}`;
  return `${title} at ${taskName(task)}`;
}

/** Returns the link to the child workflow of a step, whose type is [NAMESPACE/]NAME:VERSION. */
export function childLink(workflow: Schemas['Workflow'], type: string, id: string): string {
  return workflowLink(/^([^/]+)\//.exec(type)?.[1] ?? workflow.namespace, id);
}

/** The node's sentences suit a terminal. These waits are told from their fields, without IDs. */
function Reason({ wait }: { wait: Wait }): ReactNode {
  const withTitles = useWithTitles();
  const { reason, dueAt, actor, attempt, detail, values } = wait;
  const due = <Time value={dueAt} />;

  if (reason === 'human-task')
    return (
      <>
        {actor && `${actor} has claimed it. `}
        {dueAt && <>It times out: {due}</>}
      </>
    );
  if (reason === 'timer' && dueAt) return <>It continues: {due}</>;
  if (reason === 'delayed' && dueAt) return <>It starts: {due}</>;
  if (reason === 'child-workflow' && !values?.blockedWorkflow) return null;
  if (reason === 'retry' && dueAt)
    return (
      <>
        {detail && <Traceback message={withTitles(detail)} />}
        <p>
          Attempt {attempt} starts: {due}
        </p>
      </>
    );
  return <Traceback message={withTitles(wait.message)} />;
}

interface Handlers extends Repairs {
  signalDenial?: string;
  workDenial?: string;
  onSignal: (wait: Wait) => void;
}

/** Returns what helps a wait that has no `choices`, best first. */
function waitActions(workflow: Schemas['Workflow'], wait: Wait, handlers: Handlers): Action[] {
  const { operations = [], page } = explain(wait);
  const { namespace } = workflow;
  const { denial: disabledReason, onSettle, onOperation } = handlers;
  const actions: Action[] = [];

  if (page) actions.push({ label: capitalize(page), to: pageLink(namespace, page) });

  const child = workflow.steps.find(({ step }) => step === wait.step);
  if (child?.childWorkflowId)
    actions.push({
      label: 'Open child',
      to: childLink(workflow, child.type, child.childWorkflowId),
    });

  if (wait.reason === 'human-task' && !handlers.workDenial)
    actions.push({ label: 'Open in the inbox', to: inboxLink({ namespace, task: wait.detail }) });

  if (wait.reason === 'event')
    actions.push({
      label: 'Send signal',
      icon: 'send',
      disabledReason: handlers.signalDenial,
      onSelect: () => handlers.onSignal(wait),
    });

  const stepKey = wait.keys?.[0];
  const isCompensation = incidentKindOf(wait) === 'compensation-exhausted';
  const takesOutput = wait.repairs?.some(
    ({ operation, needs }) => operation === 'settle' && needs === 'output',
  );
  if (stepKey && (takesOutput || isCompensation))
    actions.push({
      label: 'Settle',
      disabledReason,
      onSelect: () => onSettle({ workflow, stepKey, takesOutput, isCompensation }),
    });

  const isVerdict = needsVerdict(wait);
  for (const operation of operations.filter((each) => !isVerdict || each in VERDICTS))
    actions.push({
      label: (isVerdict ? VERDICTS : OPERATIONS)[operation]?.label ?? operation,
      icon: OPERATIONS[operation].icon,
      isOptional: isVerdict || operation === 'skip',
      disabledReason,
      onSelect: () => onOperation(operation, taskSelector(wait)),
    });
  return actions;
}

interface WhyProps extends Pick<Handlers, 'onOperation' | 'onSignal'> {
  workflow: Schemas['Workflow'];
  waits: Wait[];
  /** What else there is to know about the run. */
  others: (Message | undefined)[];
}

/** Says what the workflow is waiting for, or why it failed, next to the action that helps. */
export function Why({ workflow, waits, others, onOperation, onSignal }: WhyProps) {
  const taskName = useTaskName();
  // The dialog keeps the step that the operator saw, even if the run moves on to another.
  const [settling, setSettling] = useState<SettleProps>();
  const [completing, setCompleting] = useState<Wait>();
  const blocks = useContext(BlocksContext);
  const handlers: Handlers = {
    denial: useDenial('control'),
    signalDenial: useDenial('signal'),
    workDenial: useDenial('work'),
    onOperation,
    onSignal,
    onSettle: setSettling,
  };

  const messageOf = (wait: Wait): Message => {
    const { tone } = explain(wait);
    const title = titleOf(wait, taskName);
    if (wait.choices) {
      const body = <Incident workflow={workflow} wait={wait} />;
      const actions = incidentActions(workflow, wait, handlers);
      if (readsResult(blocks, wait.task) && wait.choices.some(({ needs }) => needs === 'input'))
        actions.unshift({
          label: 'Complete the result',
          icon: 'edit',
          disabledReason: handlers.denial,
          onSelect: () => setCompleting(wait),
        });
      return { tone, title, body, actions };
    }

    const step = workflow.steps.find(({ step }) => step === wait.step);
    const body = (
      <>
        <Reason wait={wait} />
        <LastOperation wait={wait} />
        {wait.reason === 'human-task' && <Candidates args={step?.input} />}
        <StepProgress progress={wait.progress} log={wait.log} />
      </>
    );
    return { tone, title, body, actions: waitActions(workflow, wait, handlers) };
  };

  const messages = waits
    // The pause of a run has its own message.
    .filter(({ reason, step, values }) => reason !== 'paused' || !step || values?.isCluster)
    .filter(({ reason }) => reason !== 'unknown-outcomes') // So have these.
    .filter(({ reason, task }) => reason !== 'timer' || !isSentNotice(task))
    .map(messageOf);
  return (
    <>
      <Banner messages={[...messages, ...others.filter((other) => other !== undefined)]} />
      {settling && <SettleDialog {...settling} onClose={() => setSettling(undefined)} />}
      {completing && (
        <Suspense>
          <ResultDialog
            workflow={workflow}
            wait={completing}
            document={blocks}
            onClose={() => setCompleting(undefined)}
          />
        </Suspense>
      )}
    </>
  );
}
