/** Downloads the large members of a run. */

import { replaceSummaries, summariesIn } from '../lib/large';
import { request, urlOf } from './request';

export interface RunPath {
  namespace: string;
  run: string;
}

const ROUTE = '/v1/namespaces/{namespace}/runs/{run}/values/{valueId}';

export function memberUrl({ namespace, run }: RunPath, valueId: string): string {
  return urlOf(ROUTE, { path: { namespace, run, valueId } });
}

/** Replaces each summary with its member. Data that a run has shown must pass through here. */
export async function withMembers<Value>(
  { namespace, run }: RunPath,
  value: Value,
): Promise<Value> {
  const members = new Map<string, unknown>();
  for (const [, { id: valueId }] of summariesIn(value)) {
    if (members.has(valueId)) continue;
    const path = { namespace, run, valueId };
    members.set(valueId, await request('GET', ROUTE, { path, slow: true }));
  }
  return members.size > 0 ? (replaceSummaries(value, ({ id }) => members.get(id)) as Value) : value;
}
