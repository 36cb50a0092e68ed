import { useQuery } from '@tanstack/react-query';
import { useRef } from 'react';
import { ApiError, type Schemas } from '../../../api/client';
import { capitalize } from '../../../lib/format';
import { useTaskName } from '../../../process/context';
import {
  argumentsFor,
  checkResend,
  hasFailed,
  resend,
  type RepairedRun,
} from '../../../repairs/resend';
import { ErrorState, Notice } from '../../../ui';
import { readRun } from '../live';
import { control, type ControlBody } from './operations';

type Step = Schemas['OutdatedStep'];

const IN_DOUBT =
  'may already have taken effect with the old values. Find out and settle it first, then edit the data.';

type Verdict = 'possible' | 'in doubt' | 'impossible';

async function verdictOf(run: RepairedRun, step: Step): Promise<Verdict> {
  try {
    await checkResend(run, step);
    return 'possible';
  } catch (error) {
    if (!(error instanceof ApiError) || error.code !== 'CONFLICT') throw error;
    return error.reason === 'key-may-have-effect' ? 'in doubt' : 'impossible';
  }
}

/** Completes an edit of the record by sending the failed steps that it affects again. */
export function useRecordEdit(
  { namespace, run }: Schemas['Workflow'],
  outdated: Step[],
  reason: string,
) {
  const taskName = useTaskName();
  const namesOf = (steps: Step[]) =>
    [...new Set(steps.map(({ task }) => `“${taskName(task)}”`))].join(', ');
  const failed = outdated.filter(hasFailed);
  const open = outdated.filter((step) => !hasFailed(step));
  const repaired: RepairedRun = {
    waits: async () => (await readRun({ namespace, run })).waits,
    control: (operation, body) =>
      control({ namespace, run }, operation, { ...body, reason: reason || undefined }),
  };

  const { data: verdicts, error } = useQuery({
    queryKey: ['resend', run, failed.map((step) => [step.incident, step.arguments === undefined])],
    queryFn: () => Promise.all(failed.map((step) => verdictOf(repaired, step))),
    enabled: failed.length > 0,
    gcTime: 0,
  });
  const having = (verdict: Verdict) => failed.filter((_, at) => verdicts?.[at] === verdict);
  const [resent, doubtful, stuck] = [having('possible'), having('in doubt'), having('impossible')];

  // Once the record is saved, no dry run finds these steps again, so a second attempt needs them.
  const attempt = useRef({ requestId: '', steps: resent, first: {} });
  async function save(requestId: string, setRecord: (more: ControlBody) => Promise<unknown>) {
    // The first step changes together with the record, so a closed tab cannot separate the two.
    if (attempt.current.requestId !== requestId) {
      const first = resent[0] ? await argumentsFor(repaired, resent[0]) : {};
      attempt.current = { requestId, steps: resent, first };
    }
    const { steps, first } = attempt.current;
    await setRecord(first);

    try {
      for (const [at, step] of steps.entries()) await resend(repaired, step, at === 0);
    } catch (cause) {
      // An unknown outcome lets the user submit again, with the same request ID for the record.
      const message = `The data was saved, but ${namesOf(steps)} may not have run again. Save again.`;
      throw new ApiError(
        `${message} ${capitalize((cause as Error).message)}`,
        0,
        'UNAVAILABLE',
        'unknown',
        true,
      );
    }
    return steps.length > 0;
  }

  const doubt = doubtful.length > 0 ? `${namesOf(doubtful)} ${IN_DOUBT}` : undefined;
  const notes = (
    <>
      {error && <ErrorState error={error} />}
      {doubt && <Notice tone="warning">{doubt}</Notice>}
      {!doubt && resent.length > 0 && (
        <Notice>Saving runs {namesOf(resent)} again with the new values.</Notice>
      )}
      {stuck.length > 0 && (
        <Notice tone="warning">
          {namesOf(stuck)} cannot get the new values, and Retry would send the old ones. Check that
          no field that it needs is empty.
        </Notice>
      )}
      {open.length > 0 && (
        <Notice tone="warning">
          Already started, and continuing with the old values: {namesOf(open)}.
        </Notice>
      )}
    </>
  );
  const disabledReason = failed.length > 0 && !verdicts ? 'Checking…' : doubt;
  return { resends: failed.length > stuck.length, disabledReason, notes, save };
}
