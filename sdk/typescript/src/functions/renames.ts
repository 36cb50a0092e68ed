/**
 * Finds the fields that a release has probably renamed, whose recorded values are then lost.
 *
 * A replay accepts a removed field and an added one. One object with both looks like a rename if the
 * removed field had a value, and the added one is empty:
 *
 *     recorded { amount: 4900 }, now { amountCents: 0 }
 *
 * That alone counts only if the function has written both objects. A sender may always have had an
 * extra member, and an omitted field may always have been declared, so the names must then be
 * similar.
 */
import { isRecord } from '../values.js';
import { choicesOf, type Fields, jsonSchemaOf, memberOf } from './fields.js';
import type { Json } from './protocol.js';

const SIMILAR_CHARACTERS_MIN = 3;

export interface Rename {
  /** The path of the object, such as `items[].`. It has no index or key, which are data. */
  prefix: string;
  lost: string[];
  gained: string[];
}

/** Whether the function has passed a value as an argument, or has read it from the recorded one. */
type Direction = 'passed' | 'received';

function isEmpty(value: unknown): boolean {
  if (Array.isArray(value)) return value.length === 0;
  if (!isRecord(value)) return !value;

  // A validator can return an instance of a class, such as a Date.
  const isPlain = Object.prototype.toString.call(value) === '[object Object]';
  return isPlain && Object.values(value).every(isEmpty);
}

function areSimilar(...names: [string, string]): boolean {
  const [short = '', long = ''] = names
    .map((name) => name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, ''))
    .sort((a, b) => a.length - b.length);
  return short === long || (short.length >= SIMILAR_CHARACTERS_MIN && long.includes(short));
}

function pairsOf(now: Json, recorded: Json, declared: Set<string>, direction: Direction) {
  const lost = Object.keys(recorded).filter((key) => !declared.has(key) && !isEmpty(recorded[key]));
  const gained = [...declared].filter(
    (key) => !Object.hasOwn(recorded, key) && isEmpty(memberOf(now, key)),
  );

  const isReplaced = (old: string, key: string): boolean =>
    direction === 'passed' && Object.hasOwn(now, key) && !Object.hasOwn(now, old);
  return lost.flatMap((old) =>
    gained
      .filter((key) => isReplaced(old, key) || areSimilar(old, key))
      .map((key) => ({ old, key })),
  );
}

/** Without a schema, nothing declares a field, and there is no rename. */
export function renames(
  value: unknown,
  recordedValue: unknown,
  fields: Fields | undefined,
  direction: Direction,
): Rename[] {
  const root = fields && jsonSchemaOf(fields);
  const found: Rename[] = [];

  function visit(now: unknown, recorded: unknown, schemas: unknown[], path: string): void {
    if (typeof recorded !== 'object' || !schemas.some(isRecord)) return;
    const choices = choicesOf(schemas, root);

    if (Array.isArray(now) && Array.isArray(recorded) && now.length === recorded.length) {
      for (const i of now.keys()) {
        const inner = choices.map((each) => (each.prefixItems as unknown[])?.[i] ?? each.items);
        visit(now[i], recorded[i], inner, `${path}[]`);
      }
    }
    if (!isRecord(now) || !isRecord(recorded)) return;

    const prefix = path && `${path}.`;
    const declared = new Set(choices.flatMap((each) => Object.keys(each.properties ?? {})));
    const pairs = pairsOf(now, recorded, declared, direction);
    if (pairs.length > 0) {
      const lost = [...new Set(pairs.map(({ old }) => old))].sort();
      found.push({ prefix, lost, gained: [...new Set(pairs.map(({ key }) => key))].sort() });
    }

    for (const key of Object.keys(recorded)) {
      const isDeclared = declared.has(key);
      const inner = choices.map((each) =>
        isDeclared ? memberOf(each.properties, key) : each.additionalProperties,
      );
      visit(memberOf(now, key), recorded[key], inner, isDeclared ? prefix + key : `${path}[]`);
    }
  }

  visit(value, recordedValue, [root], '');
  return found;
}

export function describeRename({ prefix, lost, gained }: Rename): string {
  const paths = (names: string[]): string => names.map((name) => prefix + name).join(', ');
  return `the history has a value in ${paths(lost)}, but the type now has the empty ${paths(gained)}`;
}
