/**
 * Finds the fields that a release has probably renamed, whose recorded values are then lost.
 *
 * A replay accepts a removed field and an added one. One object with both looks like a rename if the
 * removed field had a value, and the added one is empty:
 *
 *     recorded { amount: 4900 }, now { amountCents: 0 }
 *
 * That alone counts if the function has written both objects. A sender may always have had an extra
 * member, and an omitted field may always have been declared, so otherwise the two must also have
 * similar names or the same type.
 *
 * Many extra members have the type of some empty field. Each is therefore found when it arrives,
 * even without such a field, so that its turn can record that it was never read.
 */
import { isRecord } from '../values.js';
import { choicesOf, type Fields, jsonSchemaOf, memberOf } from './fields.js';
import type { Json } from './protocol.js';

const SIMILAR_CHARACTERS_MIN = 3;
/** In one value. More are data, and would fill its turn. */
const EXTRA_MEMBERS_MAX = 256;

export interface Rename {
  /** The path of the object, such as `items[].`. It has no index or key, which are data. */
  prefix: string;
  lost: string[];
  gained: string[];
  /** One member is lost, and `gained` has the fields of its type, if there are any. */
  isByType?: boolean;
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

function hasTypeOf(value: unknown, choices: Json[]): boolean {
  const type = Array.isArray(value) ? 'array' : typeof value;
  const declared = choices.flatMap((each) => each.type ?? (each.properties ? 'object' : []));
  return declared.some((each) => (each === 'integer' ? 'number' : each) === type);
}

/** `declared` has the schemas of each field. */
function renamesInObject(
  now: Json,
  recorded: Json,
  declared: Map<string, () => Json[]>,
  direction: Direction,
): Omit<Rename, 'prefix'>[] {
  const lost = Object.keys(recorded).filter((key) => !declared.has(key) && !isEmpty(recorded[key]));
  if (lost.length === 0) return [];
  const gained = [...declared.keys()]
    .filter((key) => !Object.hasOwn(recorded, key) && isEmpty(memberOf(now, key)))
    .sort();

  // A validator can keep a member that it does not declare, so only an argument shows the loss.
  const isKept = (old: string): boolean => direction === 'passed' && Object.hasOwn(now, old);
  const isPair = (old: string, key: string): boolean =>
    (direction === 'passed' && Object.hasOwn(now, key) && !isKept(old)) || areSimilar(old, key);
  const paired = lost.filter((old) => gained.some((key) => isPair(old, key))).sort();
  const byName = {
    lost: paired,
    gained: gained.filter((key) => lost.some((old) => isPair(old, key))),
  };

  const byType = lost
    .filter((old) => !paired.includes(old) && !isKept(old))
    .map((old) => ({
      lost: [old],
      gained: gained.filter((key) => hasTypeOf(recorded[old], declared.get(key)?.() ?? [])),
      isByType: true,
    }));
  return paired.length > 0 ? [byName, ...byType] : byType;
}

/** Without a schema, nothing declares a field, and there is no rename. */
export function renames(
  value: unknown,
  recordedValue: unknown,
  fields: Fields | undefined,
  direction: Direction,
): Rename[] {
  const root = fields && jsonSchemaOf(fields);
  const found = new Map<string, Rename>();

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
    const schemasOf = (key: string) => choices.map((each) => memberOf(each.properties, key));
    const declared = new Map(
      choices
        .flatMap((each) => Object.keys(each.properties ?? {}))
        .map((key) => [key, () => choicesOf(schemasOf(key), root)]),
    );
    // The members of an object without fields are data.
    for (const each of declared.size > 0
      ? renamesInObject(now, recorded, declared, direction)
      : []) {
      found.set(JSON.stringify([prefix, each]), { prefix, ...each });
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
  const all = [...found.values()];
  const extras = new Set(
    all.filter((each) => each.isByType).map((each) => each.prefix + each.lost[0]),
  );
  return all.filter((each) => !each.isByType || extras.size <= EXTRA_MEMBERS_MAX);
}

export function describeRename({ prefix, lost, gained }: Rename): string {
  const paths = (names: string[]): string => names.map((name) => prefix + name).join(', ');
  return `the history has a value in ${paths(lost)}, but the type now has the empty ${paths(gained)}`;
}
