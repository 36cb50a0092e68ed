/** Looks among the requests for plain words that have found no workflow. */

import { useQuery } from '@tanstack/react-query';
import { Link, Navigate, type To } from 'react-router';
import { useNamespace } from '../../shell/session';
import { literal } from './completion';
import { workflowPages } from './list';

const RUN_ID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;

/** Returns the text of a search that had no operator. `queryOf` turns one word into an ID. */
function wordsOf(query: string): string | undefined {
  const words = /^@workflowId = "([^"\\*]+)"$/.exec(query)?.[1] ?? query.trim();
  return /^[^"<>!=()]+$/.test(words) ? words : undefined;
}

/** A search by ID uses an index, and this one scans, so it comes second. */
export function useRequestSearch(query: string, hasFoundNothing: boolean) {
  const namespace = useNamespace();
  const words = wordsOf(query);
  const wanted = `${RUN_ID.test(words ?? '') ? '@run' : '@request'} = ${literal(words ?? '')}`;
  const { data, isLoading } = useQuery({
    queryKey: ['api', 'request-search', namespace, wanted],
    queryFn: ({ signal }) => workflowPages(namespace, wanted)({ limit: 1 }, signal),
    enabled: hasFoundNothing && words !== undefined,
  });
  if (!hasFoundNothing) return undefined;
  return {
    words,
    wanted,
    isLoading,
    isFound: Boolean(data?.rows.length),
    hasOlder: Boolean(data?.next),
  };
}

interface RequestSearchProps {
  search: NonNullable<ReturnType<typeof useRequestSearch>>;
  linkTo: (query: string) => To;
}

export function RequestSearch({ search, linkTo }: RequestSearchProps) {
  const { words, wanted, isFound, hasOlder } = search;
  if (isFound) return <Navigate replace to={linkTo(wanted)} />;
  return hasOlder ? <Link to={linkTo(wanted)}>Search older requests for “{words}”</Link> : null;
}
