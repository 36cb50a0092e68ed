// After an edit of the record, a failed step still has the arguments that it was sent with.
//
// These functions combine the existing repairs so that it is sent with the new ones. They address
// only the failed call, by its incident and visit, so no completed step runs again. The call gets a
// new key, which the cluster grants only if the old one is known to have had no effect.
import type { Schemas } from '../api/client';
import { partName } from '../designer/model/taskNames';
import { taskName, taskSelector } from '../lib/format';
import type { ControlBody } from '../pages/workflow/actions/operations';

type Step = Schemas['OutdatedStep'];

export interface RepairedRun {
  waits: () => Promise<Schemas['Wait'][]>;
  control: (operation: 'set' | 'move' | 'retry', body: ControlBody) => Promise<unknown>;
}

export const hasFailed = ({ incident }: Step) => incident !== undefined;

async function waitOf(run: RepairedRun, { incident }: Step) {
  return (await run.waits()).find((wait) => wait.incident === incident);
}

/** A mail to people gets their addresses from the task before it, which has no effect. */
const lookupOf = ({ task }: Step) => ({ task: partName(taskName(task), 'people'), input: {} });

/** Returns the members of a `set` that give the step its new arguments, if those are known. */
export async function argumentsFor(run: RepairedRun, step: Step): Promise<ControlBody> {
  if (step.arguments === undefined) return {};
  return { task: taskSelector((await waitOf(run, step)) ?? step), input: step.arguments };
}

/** Throws unless the failed step can be sent with other values. */
export async function checkResend(run: RepairedRun, step: Step): Promise<void> {
  await run.control('retry', { incident: step.incident, newKey: true, dryRun: true });
  if (step.arguments === undefined) await run.control('move', { ...lookupOf(step), dryRun: true });
  else await run.control('set', { ...(await argumentsFor(run, step)), dryRun: true });
}

/** Does nothing if the incident has been resolved, so it can be repeated after a failure. */
export async function resend(run: RepairedRun, step: Step, hasArguments = false): Promise<void> {
  const wait = await waitOf(run, step);
  if (!wait) return;
  await checkResend(run, step);

  const { visit } = wait;
  if (step.arguments === undefined) {
    await run.control('move', { ...lookupOf(step), visit });
    return;
  }
  if (!hasArguments)
    await run.control('set', { task: taskSelector(wait), input: step.arguments, visit });
  await run.control('retry', { incident: step.incident, newKey: true });
}
