import { useQuery } from '@tanstack/react-query';
import { api } from '../api/client';
import { isDesigned } from '../designer/model/marker';
import { useDebounced } from '../lib/hooks';
import { isObject, parseJson, stringifyJson } from '../lib/json';

/** Brings the computed fields of edited variables up to date, with the engine's own arithmetic. */
export function useComputed(
  document: unknown,
  variables: unknown,
): { variables?: unknown; obstacle?: string } {
  const text = isDesigned(document) && isObject(variables) ? stringifyJson(variables) : undefined;
  const settled = useDebounced(text, 250);
  const { data, error } = useQuery({
    queryKey: ['computed', settled],
    async queryFn({ signal }) {
      const { recomputeJq } = await import('./record');
      const body = { expression: recomputeJq(document), input: parseJson(settled ?? '') };
      return api.post('/v1/authoring/expression', { body, signal });
    },
    enabled: settled !== undefined,
    staleTime: Infinity,
    gcTime: 0,
  });
  if (text === undefined) return { variables };

  const failure = error ?? data?.error;
  if (failure) return { obstacle: `Cannot compute the fields: ${failure.message}` };
  return data && settled === text ? { variables: data.outputs[0] } : { obstacle: 'Computing…' };
}
