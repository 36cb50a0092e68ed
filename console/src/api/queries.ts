import { MutationCache, QueryCache, QueryClient, useQuery } from '@tanstack/react-query';
import { api, ApiError, type Answer, type Options, type PathOf } from './client';

export const SESSION_KEY = ['session'];
const RECONNECT_MS = 1500;

export function isOutage(error: unknown): error is ApiError {
  return error instanceof ApiError && error.retryable;
}

function checkSession(error: unknown): void {
  if (error instanceof ApiError && error.status === 401)
    queryClient.setQueryData(SESSION_KEY, null);
}

/** Repeats a query during an outage until it succeeds, and otherwise every `pollMs`, if given. */
export function refetchInterval(pollMs?: number) {
  return ({ state }: { state: { error: unknown } }) =>
    isOutage(state.error) ? RECONNECT_MS : (pollMs ?? false);
}

export const queryClient: QueryClient = new QueryClient({
  queryCache: new QueryCache({ onError: checkSession }),
  mutationCache: new MutationCache({ onError: checkSession }),
  defaultOptions: {
    // The gateway may be on this machine, so the browser's offline state says nothing about it.
    queries: { retry: false, networkMode: 'always', refetchInterval: refetchInterval() },
    mutations: { networkMode: 'always' },
  },
});

export interface QuerySettings {
  /** Reads again at this interval while the tab is visible. */
  pollMs?: number;
  enabled?: boolean;
  /** Marks an answer that never changes. */
  immutable?: boolean;
}

export function useApi<P extends PathOf<'get'>>(
  path: P,
  options: Options<P, 'get'>,
  { pollMs, enabled, immutable }: QuerySettings = {},
) {
  return useQuery<Answer<P, 'get'>>({
    queryKey: ['api', path, options],
    queryFn: ({ signal }) => api.get(path, { ...options, signal }),
    refetchInterval: refetchInterval(pollMs),
    staleTime: immutable ? 'static' : 0,
    enabled,
  });
}

/** Reads everything on the page again. Call it after a change. */
export function refresh(): Promise<void> {
  return queryClient.invalidateQueries({ queryKey: ['api'] });
}
