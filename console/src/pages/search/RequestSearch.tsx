/** Looks among the requests for plain words that have found no workflow. */

import { useQuery } from '@tanstack/react-query';
import { Link, Navigate, type To } from 'react-router-dom';
import { useNamespace } from '../../shell/session';
import { literal } from './completion';
import { workflowPages } from './list';

const RUN_ID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;

/** Returns the text of a search that had no operator. `queryOf` turns one word into an ID. */
function wordsOf(query: string): string | undefined {
  const words = /^id = "([^"\\*]+)"$/.exec(query)?.[1] ?? query.trim();
  return /^[^"<>!=()]+$/.test(words) ? words : undefined;
}

/** A search by ID uses an index, and this one scans, so it comes second. */
export function RequestSearch({ query, linkTo }: { query: string; linkTo: (query: string) => To }) {
  const namespace = useNamespace();
  const words = wordsOf(query);
  const wanted = `${RUN_ID.test(words ?? '') ? '@run' : '@request'} = ${literal(words ?? '')}`;
  const { data } = useQuery({
    queryKey: ['api', 'request-search', namespace, wanted],
    queryFn: ({ signal }) => workflowPages(namespace, wanted)({ limit: 1 }, signal),
    enabled: words !== undefined,
  });
  if (data?.rows.length) return <Navigate replace to={linkTo(wanted)} />;
  return data?.next ? <Link to={linkTo(wanted)}>Search older requests for “{words}”</Link> : null;
}
