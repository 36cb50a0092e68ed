import { isObject } from '../../lib/json';
import { isEqual } from './changes';

const DEFAULTS = ['document', 'metadata', 'pawl', 'defaults'];

/** Removes `defaults: safe`, and the objects around it that then have no member. */
function withoutSafe(value: unknown, path: string[]): unknown {
  const [key, ...rest] = path;
  if (key === undefined) return value === 'safe' ? undefined : value;
  if (!isObject(value)) return value;

  const members = Object.entries({ ...value, [key]: withoutSafe(value[key], rest) });
  const kept = members.filter(([, member]) => member !== undefined);
  return kept.length > 0 ? Object.fromEntries(kept) : undefined;
}

/** Only the stored version may have an extra `defaults: safe`: one without it can be standard. */
export function isDeployedAs(draft: unknown, stored: unknown): boolean {
  return isEqual(draft, stored) || isEqual(draft, withoutSafe(stored, DEFAULTS));
}
