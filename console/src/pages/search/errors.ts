/** The errors that a bulk action would act on, in the node's groups. */

import type { Schemas } from '../../api/client';
import { taskName } from '../../lib/format';
import { errorLabel, type ErrorGroup } from '../../repairs/ErrorChoice';
import { readMatches } from './list';

export const STOPPED_MAX = 20_000;

type StoppedRun = Pick<Schemas['WorkflowSummary'], 'definition' | 'errors'>;

export const readStopped = (namespace: string, query: string, signal: AbortSignal) =>
  readMatches(namespace, `${query} and (status = faulted or incident = true)`, STOPPED_MAX, signal);

/** Counts the runs of each group, and of each of its messages. The most frequent come first. */
export function groupsOf(runs: readonly StoppedRun[]): ErrorGroup[] {
  const errors = runs.flatMap(({ definition, errors = [] }) =>
    errors.map((error) => ({ ...error, place: `${definition} › ${taskName(error.task)}` })),
  );
  const hasOnePlace = errors.every(({ place }) => place === errors[0]?.place);

  return [...Map.groupBy(errors, ({ cause }) => cause)]
    .flatMap(([id, members]) => {
      const [example] = members;
      if (!example) return [];

      const messages = [...Map.groupBy(members, ({ detail }) => detail)].map(([detail, same]) => ({
        detail,
        count: same.length,
      }));
      const label = errorLabel({ ...example, messages });
      const count = members.length;
      return { id, count, messages, label: hasOnePlace ? label : `${example.place} · ${label}` };
    })
    .sort((a, b) => b.count - a.count);
}

export const narrowTo = (group: string, query: string) => `${query} and @cause = "${group}"`;

/** Returns the other groups of the runs in this one. */
export const groupsBeside = (group: string, runs: readonly StoppedRun[]) =>
  groupsOf(runs.filter(({ errors }) => errors?.some(({ cause }) => cause === group))).filter(
    ({ id }) => id !== group,
  );
