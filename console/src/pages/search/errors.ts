/** The errors that a bulk action would act on. A list, and `@error`, know only one for each run. */

import { api } from '../../api/client';
import { readIncidents } from '../../api/incidents';
import { literal } from './completion';
import { readMatches } from './list';

export const STOPPED_MAX = 20_000;
/** A query has room for this many run IDs beside the search. */
export const RUN_IDS_MAX = 50;

export interface StoppedRun {
  run: string;
  /** The error that `@error` compares. */
  listed?: string;
  errors: Set<string>;
}

/** Shortens a message as a list does. */
const asListed = (message: string) =>
  message.slice(0, new TextEncoder().encodeInto(message, new Uint8Array(500)).read);

export async function readStopped(namespace: string, query: string, signal: AbortSignal) {
  const stopped = `${query} and (status = faulted or incident = true)`;
  const runs = new Map<string, StoppedRun>();
  const definitions = new Set<string>();
  for (const row of await readMatches(namespace, stopped, STOPPED_MAX, signal)) {
    const { run, errorMessage: listed } = row;
    runs.set(run, { run, listed, errors: new Set(listed ? [listed] : []) });
    if (row.status !== 'faulted') definitions.add(row.definition);
  }
  let after: string | undefined;
  while (definitions.size > 0) {
    const { causes, next } = await api.get('/v1/namespaces/{namespace}/incidents', {
      path: { namespace },
      query: { after },
      signal,
    });
    for (const cause of causes.filter(({ definition }) => definitions.has(definition)))
      for (const { run, detail } of await readIncidents(cause, signal))
        if (detail) runs.get(run)?.errors.add(asListed(detail));
    if (!next) break;
    after = next;
  }
  return [...runs.values()];
}

/** Narrows a query to the runs with an error. Returns undefined if that takes too many run IDs. */
export function narrowTo(error: string, query: string, runs: readonly StoppedRun[]) {
  const ids = runs.flatMap(({ run, listed, errors }) =>
    listed !== error && errors.has(error) ? run : [],
  );
  if (ids.length > RUN_IDS_MAX) return undefined;
  const unlisted = ids.length > 0 ? ` or @run in (${ids.join(', ')})` : '';
  return `${query} and (@error = ${literal(error)}${unlisted})`;
}

/** Returns the other errors of the runs that have this one, once for each run. */
export function errorsBeside(error: string, runs: readonly StoppedRun[]): string[] {
  return runs
    .flatMap(({ errors }) => (errors.has(error) ? [...errors] : []))
    .filter((other) => other !== error);
}
