import { api, type Schemas } from './client';

/** Reads all open incidents of a cause. */
export async function readIncidents(
  { namespace, cause }: { namespace: string; cause: string },
  signal: AbortSignal,
) {
  const incidents: Schemas['Incident'][] = [];
  let after: string | undefined;
  do {
    const page = await api.get('/v1/namespaces/{namespace}/incidents/{cause}', {
      path: { namespace, cause },
      query: { limit: 1000, after },
      signal,
    });
    incidents.push(...page.incidents);
    after = page.next ?? undefined;
  } while (after);
  return incidents;
}
