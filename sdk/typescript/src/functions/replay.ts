/** Checks changed functions against the runs that they will have to continue. */
import type { BaseClient } from '../client.js';
import { PawlError } from '../errors.js';
import { Warnings } from '../values.js';
import { WorkflowCodeError } from './errors.js';
import { Execution } from './execution.js';
import { Journal } from './journal.js';
import type { Turn } from './protocol.js';
import { type AnyFunction, typeOf } from './workflow.js';

async function turnsOf(client: BaseClient, workflowId: string, run: string): Promise<Turn[]> {
  try {
    const history = await client.workflow(workflowId, run).history();
    return history
      .filter(({ event }) => event === 'turn-accepted')
      .map(({ value }) => value as Turn);
  } catch (error) {
    if (error instanceof PawlError && error.code === 'NOT_FOUND') return []; // deleted meanwhile
    throw error;
  }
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
    const query = `definition = ${JSON.stringify(name)} and status in (running, waiting, paused)`;
    for await (const { workflowId, run, version } of client.search(query)) {
      const workflow = functions.find((each) =>
        each['~function'].versions.some((own) => typeOf(each.name, own) === typeOf(name, version)),
      );
      if (!workflow) {
        throw new WorkflowCodeError(
          `workflow ${workflowId}: no function serves ${name} ${version}; list that version in ` +
            '`also`, or keep its function',
        );
      }

      const turns = await turnsOf(client, workflowId, run);
      await new Journal(new Execution(workflow, version, warnings))
        .replay(turns)
        .catch((cause: Error) => {
          throw new WorkflowCodeError(`workflow ${workflowId}: ${cause.message}`, { cause });
        });
      count++;
    }
  }
  return count;
}
