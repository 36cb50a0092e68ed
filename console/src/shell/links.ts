/** The console's URLs. Names that users choose go into the query, where any text is safe. */

import { urlOf } from '../api/request';

type Query = Record<string, string | undefined>;

export function pageLink(namespace: string, page: string, query: Query = {}): string {
  return urlOf(`/n/{namespace}${page && '/'}${page}`, { path: { namespace }, query });
}

/** `namespace` and `task` open one task; `workflow` and `q` filter the list. */
export function inboxLink(
  query: Partial<
    Record<'workflow' | 'namespace' | 'task' | 'q', string> & { view: 'decisions' }
  > = {},
) {
  return urlOf('/inbox', { query });
}

/** The view `new` lists the request forms; `namespace` and `form` open one of them. In the other
 * view, `namespace` and `request` open a request. */
export function requestsLink(view: 'requests' | 'new', query: Query = {}): string {
  return urlOf('/inbox', { query: { view, ...query } });
}

export function searchLink(namespace: string, query: string): string {
  return pageLink(namespace, 'workflows', { q: query || undefined });
}

/** Without `run`, the link shows the latest run of the workflow. */
export function workflowLink(namespace: string, id: string | undefined, run?: string): string {
  return pageLink(namespace, 'workflow', { id, run });
}

export function definitionLink(namespace: string, name: string, version?: string): string {
  return pageLink(namespace, 'definition', { name, version });
}

export function designerLink(namespace: string, definition?: string, version?: string): string {
  return pageLink(namespace, 'designer', { definition, version });
}
