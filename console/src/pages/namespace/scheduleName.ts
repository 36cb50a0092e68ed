import type { Schemas } from '../../api/client';

/** Returns the name by which the routes address a schedule. */
export function scheduleName({ definition, key }: Schemas['Schedule']): string {
  return key === undefined ? definition : `${definition}:${key}`;
}
