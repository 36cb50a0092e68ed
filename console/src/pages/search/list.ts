import { api } from '../../api/client';

/** Returns a function that reads one page of the matching workflows, with their tasks and errors. */
export function workflowPages(namespace: string, query: string) {
  return async (page: { limit: number; after?: string }, signal: AbortSignal) => {
    const answer = await api.get('/v1/namespaces/{namespace}/workflows', {
      path: { namespace },
      query: { ...page, q: query || undefined, details: true },
      signal,
    });
    return { ...answer, rows: answer.workflows };
  };
}
