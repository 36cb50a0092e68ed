import { useQueries, useQuery } from '@tanstack/react-query';
import { buildGraph, type Graph } from '../diagram/graph';
import { compareVersions } from '../lib/versions';
import { api, type Schemas } from './client';
import { refetchInterval, useApi } from './queries';

/** Reads all versions of one definition, or of all, with the highest version first. */
export function useVersions(namespace: string, name?: string, enabled = true) {
  return useQuery({
    queryKey: ['api', 'versions', namespace, name],
    async queryFn({ signal }) {
      const versions: Schemas['DefinitionSummary'][] = [];
      let after: string | undefined;
      do {
        const page = await api.get('/v1/namespaces/{namespace}/definitions', {
          path: { namespace },
          query: { name, limit: 1000, after },
          signal,
        });
        versions.push(...page.definitions);
        after = page.next ?? undefined;
      } while (after);
      return versions.sort((a, b) => compareVersions(b.version, a.version));
    },
    refetchInterval: refetchInterval(30_000),
    enabled,
  });
}

export function useDefinition(namespace: string, name: string, version: string) {
  return useApi('/v1/namespaces/{namespace}/definitions/{name}/versions/{version}', {
    path: { namespace, name, version },
  });
}

/** Returns the document of a version once it has been chosen and read. */
export function useDocument(namespace: string, name = '', version = ''): unknown {
  return useApi(
    '/v1/namespaces/{namespace}/definitions/{name}/versions/{version}',
    { path: { namespace, name, version } },
    { enabled: name !== '' && version !== '', immutable: true },
  ).data?.definition;
}

const graphsOf = (results: { data?: Schemas['Definition'] }[]): Map<string, Graph> =>
  new Map(
    results.flatMap(({ data }) => (data ? [[data.version, buildGraph(data.definition)]] : [])),
  );

/** Reads the graphs of several versions of a definition. It returns those that have arrived. */
export function useGraphs(namespace: string, name: string, versions: readonly string[]) {
  const route = '/v1/namespaces/{namespace}/definitions/{name}/versions/{version}';
  return useQueries({
    queries: [...new Set(versions)].map((version) => {
      const path = { namespace, name, version };
      return {
        queryKey: ['api', route, { path }],
        queryFn: () => api.get(route, { path }),
        staleTime: 'static' as const,
      };
    }),
    combine: graphsOf,
  });
}
