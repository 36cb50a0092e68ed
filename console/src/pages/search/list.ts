import { api, type Schemas } from '../../api/client';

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

/** Reads pages until it has `count` matches, or all. */
export async function readMatches(
  namespace: string,
  query: string,
  count: number,
  signal: AbortSignal,
) {
  const rows: Schemas['WorkflowSummary'][] = [];
  let after: string | undefined;
  do {
    const page = await workflowPages(namespace, query)(
      { limit: Math.min(count, 1000), after },
      signal,
    );
    rows.push(...page.rows);
    after = page.next ?? undefined;
  } while (after && rows.length < count);
  return rows;
}
