/** Reading the statistics, and what several figures derive from them. */

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { api, ApiError, type Schemas } from '../api/client';
import { refetchInterval } from '../api/queries';
import { formatDuration, formatNumber } from '../lib/format';
import { literal } from '../pages/search/completion';
import { searchLink } from '../shell/links';
import { rangeOf, zoneName, zoneOffset, type Period } from './periods';

export type Runs = Schemas['RunStatistics'];
export type Counts = Omit<Runs, 'duration'>;
export type Durations = Schemas['DurationSummary'];
export type Statistics = Schemas['DefinitionStatistics'];
export type Report = Omit<Schemas['NamespaceStatistics'], 'definitions'>;

const POLL_MS = 5000;

interface RangeQuery {
  from: string;
  until?: string;
  interval?: Period['interval'];
  timeZone: string;
}

function useReport<T>(
  key: unknown[],
  period: Period,
  read: (range: RangeQuery, signal: AbortSignal) => Promise<T>,
) {
  return useQuery({
    queryKey: ['api', 'statistics', period, ...key],
    enabled: rangeOf(period, new Date()) !== undefined,
    queryFn: async ({ signal }) => {
      const { from, until } = rangeOf(period, new Date()) ?? { from: new Date() };
      const { interval } = period;
      const range = { from: from.toISOString(), until: until?.toISOString(), interval };
      try {
        return await read({ ...range, timeZone: zoneName() }, signal);
      } catch (error) {
        // The reader may not know the name.
        if (!(error instanceof ApiError) || error.status !== 400) throw error;
        return read({ ...range, timeZone: zoneOffset(from) }, signal);
      }
    },
    refetchInterval: refetchInterval(POLL_MS),
    placeholderData: keepPreviousData,
  });
}

export function useNamespaceStatistics(namespace: string, period: Period) {
  return useReport([namespace], period, (query, signal) =>
    api.get('/v1/namespaces/{namespace}/statistics', { path: { namespace }, query, signal }),
  );
}

export interface Selection {
  namespace: string;
  name: string;
  period: Period;
  version?: string;
  attribute?: string;
  sortBy?: string;
}

/** The result names its selection, because it stays while another one loads. */
export function useStatistics({ namespace, name, period, ...selection }: Selection) {
  return useReport([namespace, name, selection], period, async (range, signal) => ({
    ...selection,
    ...(await api.get('/v1/namespaces/{namespace}/statistics/{name}', {
      path: { namespace, name },
      query: { ...range, ...selection },
      signal,
    })),
  }));
}

/** The workflows that a report covers. */
export interface Scope {
  namespace: string;
  name?: string;
  version?: string;
  from: string;
  until: string;
}

/** Links to the search for the scope's workflows that meet the conditions. */
export function linkTo(scope: Scope, ...conditions: string[]): string {
  const all = [
    scope.name && `definition = ${literal(scope.name)}`,
    scope.version && `version = ${literal(scope.version)}`,
    ...conditions,
    `@startedAt >= ${scope.from.replace(':00.000Z', 'Z')}`,
    `@startedAt < ${scope.until.replace(':00.000Z', 'Z')}`,
  ];
  return searchLink(scope.namespace, all.filter(Boolean).join(' and '));
}

export const COMPLETED = 'status = completed';
export const FAILED = 'status = faulted';
export const FINISHED = 'status in (completed, faulted)';
export const STOPPED = 'status in (cancelled, terminated)';
export const OPEN = 'status in (running, waiting, paused)';

export function successRate({ completed, faulted }: Counts): number | undefined {
  return completed + faulted > 0 ? completed / (completed + faulted) : undefined;
}

/** Shows 0% and 100% only if they are exact. */
export function formatShare(share: number | undefined): string {
  if (share === undefined) return '–';
  const percent = share > 0 && share < 1 ? Math.min(99.9, Math.max(0.1, share * 100)) : share * 100;
  return `${formatNumber(percent)}%`;
}

export function formatMs(ms: number | undefined): string {
  return ms === undefined ? '–' : formatDuration(ms);
}

export function countCells(counts: Counts) {
  const { started, completed, faulted, cancelled, terminated, open } = counts;
  const rate = successRate(counts);
  return { started, completed, failed: faulted, cancelled, terminated, open, success_rate: rate };
}

export function durationCells(name: string, durations: Durations | undefined) {
  return {
    [`${name}_mean_ms`]: durations?.meanMs,
    [`${name}_p50_ms`]: durations?.p50Ms,
    [`${name}_p90_ms`]: durations?.p90Ms,
    [`${name}_p95_ms`]: durations?.p95Ms,
    [`${name}_p99_ms`]: durations?.p99Ms,
  };
}

export function runCells(runs: Runs) {
  return { ...countCells(runs), ...durationCells('duration', runs.duration) };
}

/** Returns the tasks of a version in the order of the definition. */
export function tasksOf({ tasks }: Statistics, version: string) {
  const position = (task: string) => task.replaceAll('/catch/', '/try/catch/');
  return tasks
    .filter((task) => task.version === version)
    .sort((a, b) => position(a.task).localeCompare(position(b.task), 'en', { numeric: true }));
}
