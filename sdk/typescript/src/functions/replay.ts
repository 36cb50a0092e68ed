/** Checks changed functions against the runs that they will have to continue. */
import type { BaseClient } from '../client.js';
import { PawlError } from '../errors.js';
import type { Schemas } from '../types.js';
import { Warnings } from '../values.js';
import { obstacleOf } from './deployment.js';
import { WorkflowCodeError } from './errors.js';
import { Execution } from './execution.js';
import { Journal } from './journal.js';
import type { Turn } from './protocol.js';
import { type AnyFunction, typeOf } from './workflow.js';

interface Recording {
  history: Schemas['HistoryEvent'][];
  /** The digests of the changed arguments that an operator has accepted. */
  accepted: string[];
}

/** Returns undefined if the run has been deleted since the search. */
async function recordingOf(
  client: BaseClient,
  workflowId: string,
  run: string,
): Promise<Recording | undefined> {
  try {
    const handle = client.workflow(workflowId, run);
    const shown = await handle.show();
    return { history: await handle.history(), accepted: shown.acceptedArguments ?? [] };
  } catch (error) {
    if (error instanceof PawlError && error.code === 'NOT_FOUND') return undefined;
    throw error;
  }
}

function serves(workflow: AnyFunction, type: string): boolean {
  const { versions } = workflow['~function'];
  return versions.some((version) => typeOf(workflow.name, version) === type);
}

async function replayTurns(execution: Execution, { history, accepted }: Recording): Promise<void> {
  const turns = history.filter(({ event }) => event === 'turn-accepted');
  await new Journal(execution).replay(
    turns.map(({ value }) => value as Turn),
    { accepted },
  );
}

/**
 * Replays every open run of these functions, without running a step, and returns their number.
 * Rejects with a `WorkflowCodeError` that names the first run whose history differs, or whose
 * version none of the functions serves.
 */
export async function replayOpenRuns(
  client: BaseClient,
  ...functions: AnyFunction[]
): Promise<number> {
  const warnings = new Warnings(console);
  let count = 0;
  for (const name of new Set(functions.map((each) => each.name))) {
    const checkedVersions = new Set<string>();
    const query = `definition = ${JSON.stringify(name)} and status in (running, waiting, paused)`;
    for await (const { workflowId, run, version } of client.search(query)) {
      const workflow = functions.find((each) => serves(each, typeOf(name, version)));
      if (!workflow) {
        throw new WorkflowCodeError(
          `workflow ${workflowId}: no function serves ${name} ${version}; list that version in ` +
            '`also`, or keep its function',
        );
      }

      const recording = await recordingOf(client, workflowId, run);
      if (!recording) continue;

      if (!checkedVersions.has(version)) {
        const obstacle = await obstacleOf(client, name, version);
        if (obstacle) throw new WorkflowCodeError(`workflow ${workflowId}: ${obstacle}`);
        checkedVersions.add(version);
      }

      const replay = replayTurns(new Execution(workflow, version, warnings), recording);
      await replay.catch((cause: Error) => {
        throw new WorkflowCodeError(`workflow ${workflowId}: ${cause.message}`, { cause });
      });
      count++;
    }
  }
  return count;
}
