import type { Schemas } from '../../../api/client';
import { withMembers } from '../../../api/large';
import { request } from '../../../api/request';
import type { IconName } from '../../../ui';
import { isOpen } from '../../common';

type Workflow = Schemas['Workflow'];

interface OperationInfo {
  label: string;
  icon: IconName;
  effect: string;
  done: string;
  danger?: boolean;
  /** Whether it is worth offering. The dry run decides whether it is possible. */
  applies: (workflow: Workflow, waits: Schemas['Wait'][]) => boolean;
  /** It must also reach a workflow that advances faster than a dialog can be submitted. */
  stops?: boolean;
}

export const hasIncident = ({ incidents, status }: Workflow) =>
  isOpen(status) && incidents.some((incident) => !incident.resolvedAt);
const isRepairable = ({ status }: Workflow) => isOpen(status) || status === 'faulted';

const operations = {
  retry: {
    label: 'Retry',
    icon: 'retry',
    effect: 'Runs the failed or blocked task again now. Completed steps stay completed.',
    done: 'The workflow was retried.',
    applies: isRepairable,
  },
  skip: {
    label: 'Skip',
    icon: 'skip',
    effect:
      'Continues without the current step, wait or compensation. A skipped step is not compensated later.',
    done: 'The task was skipped.',
    applies: isRepairable,
  },
  set: {
    label: 'Edit data',
    icon: 'edit',
    effect:
      'A top-level key that you delete keeps its value; a nested one is removed. A failed workflow stays failed until you retry it.',
    done: 'The data was changed.',
    applies: isRepairable,
  },
  move: {
    label: 'Move',
    icon: 'right',
    effect:
      'Abandons what the workflow is waiting for and continues at another task. Repeated steps get new idempotency keys.',
    done: 'The workflow was moved.',
    applies: isRepairable,
  },
  migrate: {
    label: 'Migrate',
    icon: 'upload',
    effect:
      'Continues under another version of the definition. Each active task needs a counterpart there.',
    done: 'The workflow was migrated.',
    applies: isRepairable,
  },
  pause: {
    label: 'Pause',
    icon: 'pause',
    effect: 'Starts no further task or step. Running steps, child workflows and timeouts continue.',
    done: 'The workflow was paused.',
    stops: true,
    applies: ({ status }) => status === 'running' || status === 'waiting',
  },
  resume: {
    label: 'Resume',
    icon: 'play',
    effect: 'Continues the workflow. A wait or retry that became due meanwhile fires once.',
    done: 'The workflow was resumed.',
    applies: (_, waits) => waits.some(({ reason }) => reason === 'paused'),
  },
  'give-up': {
    label: 'Give up',
    icon: 'alert',
    effect:
      'The error of a failed task fails the workflow, unless it is caught. Any other incident terminates the workflow.',
    done: 'The incident was resolved as a failure.',
    danger: true,
    applies: hasIncident,
  },
  cancel: {
    label: 'Cancel workflow',
    icon: 'undo',
    effect:
      'Stops the workflow and compensates its completed steps in reverse order. Child workflows are cancelled afterwards.',
    done: 'The cancel was accepted.',
    stops: true,
    danger: true,
    applies: isRepairable,
  },
  terminate: {
    label: 'Terminate',
    icon: 'stop',
    effect: 'Stops the workflow immediately. Nothing is compensated.',
    done: 'The workflow was terminated.',
    stops: true,
    danger: true,
    applies: ({ status }) => isOpen(status),
  },
} satisfies Record<string, OperationInfo>;

export type Operation = keyof typeof operations;
export const OPERATIONS: Record<Operation, OperationInfo> = operations;

/** What retry and skip mean for an `outcome-unknown` incident. */
export const VERDICTS: Partial<
  Record<Operation, Pick<OperationInfo, 'label' | 'effect' | 'done'>>
> = {
  retry: {
    label: 'Compensate',
    effect: 'States that the step took effect, and runs its compensation.',
    done: 'The compensation was started.',
  },
  skip: {
    label: 'Nothing happened',
    effect: 'States that the step had no effect, and drops its compensation.',
    done: 'The compensation was dropped.',
  },
};

/** Returns what a retry means if it accepts a doubtful value. */
export function acceptanceOf({ accept, always }: ControlBody = {}) {
  if (!accept) return undefined;
  return {
    label: always ? 'Always accept the value' : 'Accept the value',
    effect: always
      ? 'Continues with the value as it is, in this run and in all others of its version.'
      : 'Continues this run with the value as it is.',
    done: 'The value was accepted.',
  };
}

/** Returns the kind of the run's own incident that causes the wait, if there is one. */
export const incidentKindOf = ({ reason, values }: Schemas['Wait']) =>
  reason === 'incident' ? (values?.incidentKind as Schemas['IncidentKind'] | undefined) : undefined;

export const needsVerdict = (wait: Schemas['Wait']) => incidentKindOf(wait) === 'outcome-unknown';

export type ControlBody = Partial<
  Schemas['RetryRequest'] &
    Schemas['SettleRequest'] &
    Schemas['SkipRequest'] &
    Schemas['SetRequest'] &
    Schemas['MigrateRequest']
>;

/** All operations have the same answer, but the typed client cannot express their union. */
export async function control(
  { namespace, run }: Pick<Workflow, 'namespace' | 'run'>,
  operation: Operation | 'settle',
  body: ControlBody,
  requestId?: string,
): Promise<Schemas['ControlResult']> {
  const whole = await withMembers({ namespace, run }, body);
  const options = { path: { namespace, run, operation }, body: whole, requestId };
  const answer = request('POST', '/v1/namespaces/{namespace}/runs/{run}/{operation}', options);
  return answer as Promise<Schemas['ControlResult']>;
}

/** The function itself has failed. It would only fail again after a skip. */
export const isFailedFunction = ({ failedFunction, choices = [] }: Schemas['Wait']) =>
  failedFunction !== undefined ||
  choices.some(({ when }) => when === 'corrected-code' || when === 'earlier-runtime');

/** A failed function, or a run that has no task yet, takes only the repairs that the node offers. */
export function isRuledOut(operation: Operation, waits: Schemas['Wait'][]): boolean {
  const isOffered = waits.some(({ choices }) => choices?.some((at) => at.operation === operation));
  return (
    ['retry', 'skip', 'set', 'move'].includes(operation) &&
    waits.some((wait) => isFailedFunction(wait) || wait.reason === 'delayed') &&
    !isOffered
  );
}
