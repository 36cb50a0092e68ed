// A connector does not send a step again while its outcome is unknown, so a retry only brings the
// incident back. The incident keeps its error after the step is settled; only its run knows that.
import { useQuery } from '@tanstack/react-query';
import type { Schemas } from '../api/client';
import { readIncidents } from '../api/incidents';
import { readMatches } from '../pages/search/list';

const OUTCOME_UNKNOWN = 'https://pawl.dev/errors/outcome-unknown';

export interface Doubt {
  /** The ID of the incident's group of errors. */
  group: string;
  isSettled: boolean;
}

export const keyOf = ({ run, incident }: { run: string; incident: number }) => `${run}/${incident}`;

/** Reads the incidents of a cause whose error is an unknown outcome, by their `keyOf`. */
export async function readDoubts(
  { namespace, errors = [] }: Schemas['IncidentCause'],
  signal: AbortSignal,
): Promise<Map<string, Doubt>> {
  const doubts = new Map<string, Doubt>();
  for (const { cause: group } of errors.filter(({ type }) => type === OUTCOME_UNKNOWN)) {
    const incidents = await readIncidents({ namespace, cause: group }, signal);

    // An incident that closes between the two reads counts as unsettled, which changes nothing.
    const query = `@cause = "${group}" and @unknownOutcomes = false`;
    const rows = await readMatches(namespace, query, Infinity, signal);
    const settled = new Set(rows.map(({ run }) => run));
    for (const each of incidents)
      doubts.set(keyOf(each), { group, isSettled: settled.has(each.run) });
  }
  return doubts;
}

export function useDoubts(cause: Schemas['IncidentCause']): Map<string, Doubt> {
  const { data } = useQuery({
    queryKey: ['api', 'doubts', cause.namespace, cause.cause, cause.count, cause.errors],
    queryFn: ({ signal }) => readDoubts(cause, signal),
    refetchInterval: 30_000,
  });
  return data ?? new Map<string, Doubt>();
}
