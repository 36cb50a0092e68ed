import { useQuery } from '@tanstack/react-query';
import { api } from '../../api/client';

/** Counts the workflows that match. A count can scan millions of runs, so it is not polled. */
export function useCount(namespace: string, q: string, enabled = true) {
  return useQuery({
    queryKey: ['api', 'count', namespace, q],
    async queryFn({ signal }) {
      let total = 0;
      let after: string | undefined;
      do {
        const page = await api.get('/v1/namespaces/{namespace}/workflow-count', {
          path: { namespace },
          query: { q: q || undefined, after },
          signal,
          slow: true,
        });
        total += page.count;
        after = page.next ?? undefined;
      } while (after);
      return total;
    },
    gcTime: 0,
    refetchOnWindowFocus: false,
    enabled,
  });
}
