/** Reads one run and keeps it current. */

import { useQuery } from '@tanstack/react-query';
import { useEffect } from 'react';
import { api, type Schemas } from '../../api/client';
import { queryClient, refetchInterval } from '../../api/queries';
import { urlOf } from '../../api/request';
import { isOpen, type Status } from '../common';
import { extendHistory, hasEarlier, type History } from './history/history';

export interface RunPath {
  namespace: string;
  run: string;
}

const RECONNECT_MS = 2000;
const MESSAGES_PER_SECOND_MAX = 1000;
const REFRESH_GAP_MS = 200;

/** A failed run can be retried, and any other finished run can only be deleted. */
const canChange = (status: Status) => isOpen(status) || status === 'faulted';
const pollMs = (status?: Status) => (status && !canChange(status) ? undefined : 2000);

export interface RunState {
  workflow: Schemas['Workflow'];
  waits: Schemas['Wait'][];
  /** The precondition that holds while no branch moves on. */
  visit?: string;
  /** The tasks that the workflow is at. */
  current: readonly string[];
}

export const positionsOf = ({ position, positions = [] }: Schemas['Workflow']) =>
  [position, ...positions.map((each) => each.position)].filter(Boolean);

const stateKey = (run: string) => ['api', 'run', run, 'state'];

/** Resolves after the page has read the run again, so that the next dialog sees the change. */
export async function andReload<T>(run: string, change: Promise<T>): Promise<T> {
  const result = await change;
  await queryClient.invalidateQueries({ queryKey: stateKey(run) });
  return result;
}

/** Reads the visit first: with a visit that is newer than the data, a stale form would pass. */
export async function readRun(path: RunPath, signal?: AbortSignal): Promise<RunState> {
  const why = await api.get('/v1/namespaces/{namespace}/runs/{run}/why', { path, signal });
  const workflow = await api.get('/v1/namespaces/{namespace}/runs/{run}', { path, signal });
  // The run may have finished between the two answers.
  const { waits, visit } = canChange(workflow.status) ? why : { waits: [], visit: undefined };
  const tasks = waits.flatMap(({ task }) => task ?? []);
  const current = [...new Set(tasks.length ? tasks : positionsOf(workflow))];
  return { workflow, waits, visit, current };
}

export function useRun(path: RunPath) {
  return useQuery({
    queryKey: stateKey(path.run),
    queryFn: ({ signal }) => readRun(path, signal),
    refetchInterval: (query) => refetchInterval(pollMs(query.state.data?.workflow.status))(query),
  });
}

export function useHistory(path: RunPath, status: Status) {
  const queryKey = ['api', 'run', path.run, 'history'];
  const query = useQuery({
    queryKey,
    queryFn: ({ signal }) =>
      extendHistory(queryClient.getQueryData<History>(queryKey), (query) =>
        api.get('/v1/namespaces/{namespace}/runs/{run}/history', { path, query, signal }),
      ),
    refetchInterval: (query) =>
      refetchInterval(
        hasEarlier(query.state.data) && !query.state.error ? 50 : pollMs(query.state.data?.status),
      )(query),
    structuralSharing: false,
    gcTime: 0,
  });
  // The stream closes when the run finishes, possibly before it has announced the last events.
  const { refetch } = query;
  useEffect(() => void refetch(), [status, refetch]);
  return query;
}

/** Returns a function that runs `work`, and once more afterwards if it was called meanwhile. */
function coalesce(work: () => Promise<unknown>): () => void {
  let state: 'idle' | 'busy' | 'again' = 'idle';
  const run = () => {
    if (state !== 'idle') return void (state = 'again');
    state = 'busy';
    const finish = () => {
      const again = state === 'again';
      state = 'idle';
      if (again) run();
    };
    void work().finally(() => setTimeout(finish, REFRESH_GAP_MS));
  };
  return run;
}

/**
 * Refreshes the run as soon as the event feed mentions it. This is the tab's only stream, and it is
 * closed while the tab is hidden, because a browser has just six connections for all tabs. The feed
 * cannot be filtered by run, so on a very busy definition the page falls back to polling.
 */
export function useLiveUpdates(
  { namespace, run }: RunPath,
  definition: string,
  status: Status,
): void {
  const isLive = canChange(status);
  useEffect(() => {
    if (!isLive) return;
    const url = urlOf('/v1/namespaces/{namespace}/events', {
      path: { namespace },
      query: { after: 'now', definition },
    });
    const update = coalesce(() => queryClient.invalidateQueries({ queryKey: ['api', 'run', run] }));
    let source: EventSource | undefined;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const close = () => {
      clearTimeout(timer);
      source?.close();
    };
    const connect = () => {
      close();
      if (document.hidden) return;
      let [second, messages] = [0, 0];
      source = new EventSource(url);
      source.onopen = update;
      source.onmessage = ({ data, timeStamp }: MessageEvent<string>) => {
        if (timeStamp - second > 1000) [second, messages] = [timeStamp, 0];
        if (++messages > MESSAGES_PER_SECOND_MAX) close();
        if (data.includes(run)) update();
      };
      // EventSource gives up permanently after an error status, such as 503 without a leader.
      source.onerror = () => {
        close();
        timer = setTimeout(connect, RECONNECT_MS);
      };
    };
    connect();
    document.addEventListener('visibilitychange', connect);
    return () => {
      document.removeEventListener('visibilitychange', connect);
      close();
    };
  }, [namespace, run, definition, isLive]);
}
