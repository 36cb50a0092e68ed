// Writes `onMigrate`, with which the engine turns a record of any other version into one of this.
//
// A version does not know its predecessors, so it adds every field that is missing, and computes
// every formula again. The engine sees which of these updates change something. Each filter here
// takes a record or a row, which was `$old` before the migration.
import { isObject, valueAt } from '../../lib/json';
import { inRows, isCarrier } from './decisions/edits';
import { inputsOf } from './formula';
import { DONE, isAsked, isComputed, type Block, type Field, type Process } from './process';
import { computedInOrder, computedJq, isRequired, withDefinitions } from './record';
import { retypingChecks } from './retyping';
import { stageAt } from './stages';
import { FORM_MARK, partName } from './taskNames';
import { allBlocks, hasAnswer, isApproval, ownBlocks, placesOf, type Records } from './tree';

interface Update {
  filter: string;
  /** Of a computed field: its label, and the path to its values. */
  value?: { title: string; path: string };
}

const quoted = (text?: string) => JSON.stringify(text);

function computing(field: Field, fields: Field[], zone: string): string {
  const { key, label, formula } = field;
  const emptied = quoted(`${label} would become empty; enter the fields that it depends on`);
  const computed =
    `(${computedJq(field, fields, zone)}) as $new | ` +
    `if $new == null and .${key} != null then error(${emptied}) else . + {${key}: $new} end`;
  if (!formula || !/\btoday\s*\(/i.test(formula)) return computed;

  // The passing of time alone must not move a value.
  const same = `select(.key == ${quoted(key)} and .formula == ${quoted(formula)})`;
  const hadFormula = `[$previous.designer.fields | .. | objects | ${same}] != []`;
  const involved = `{${[key, ...inputsOf(field, fields)].join(', ')}}`;
  return `if ${hadFormula} and ${involved} == ($old | ${involved}) then . else ${computed} end`;
}

/** The rows precede the computed fields, because a total reads their computed columns. */
function updatesOf(fields: Field[], zone: string): Update[] {
  const empty = fields.map(
    (field) => `${field.key}: ${field.type === 'list' && isAsked(field) ? '[]' : 'null'}`,
  );
  const ofRows = fields.flatMap(({ key, label, columns }) =>
    (columns ? updatesOf(columns, zone) : []).map(({ filter, value }) => ({
      filter: inRows(key, filter),
      value: value && { title: `${label}: ${value.title}`, path: `.${key}[]? | ${value.path}` },
    })),
  );
  const computed = computedInOrder(fields).map((field) => ({
    filter: computing(field, fields, zone),
    value: { title: field.label, path: `.${field.key}` },
  }));
  return [{ filter: `{${empty.join(', ')}} + $old + .` }, ...ofRows, ...computed];
}

/** Returns filters that drop the answers of a round that was sent back, and awaits a correction. */
function withoutReturnedAnswers(process: Process): string[] {
  const places = placesOf(process);
  return [...places.values()].flatMap(({ block, records }) =>
    block.branches.flatMap(({ label, exit }, at) => {
      if (exit?.kind !== 'back' || !exit.correct) return [];

      const pathOf = ({ id }: Block) => `.${records.at(-1)}.${id}`;
      const paths = ownBlocks(stageAt(exit.to, process, places))
        .filter(isApproval)
        .map(pathOf);
      if (paths.length === 0) return [];

      const dropIf = (condition: string) =>
        `if ${condition} then del(${paths.join(', ')}) else . end`;
      if (hasAnswer(block)) return dropIf(`${pathOf(block)}.answer == ${quoted(label)}`);

      // A Choice leaves no answer, so the position decides. In a loop, it may be another item's.
      if (records.length > 1) return [];
      return dropIf(`any($tasks[]; . == ${quoted(partName(block.id, 'correction', at))})`);
    }),
  );
}

/**
 * Returns a condition for an approval that has been answered. It looks for answers instead of
 * naming the approvals, because this version may have removed the one that a request has passed.
 */
function approvedJq(process: Process): string {
  const forms = allBlocks(process.blocks).filter(
    (block) => block.kind === 'ask' && !isApproval(block),
  );
  const ignored = [FORM_MARK, ...forms.map(({ id }) => `^${id}$`)].join('|');
  const answer = `select(.value | objects | has("by") and has("answer") and .answer != "${DONE}")`;
  const members = [...withoutReturnedAnswers(process), '.. | objects | to_entries[]'].join(' | ');
  return `[${members} | ${answer} | select(.key | test("${ignored}") | not)] != []`;
}

/** Returns the keys of the fields that have a value once their block has run. */
function requiredKeys(fields: Field[]): Set<string> {
  const keys = new Set(
    fields.filter((field) => !isComputed(field) && isRequired(field)).map(({ key }) => key),
  );
  for (const field of computedInOrder(fields))
    if (inputsOf(field, fields).every((key) => keys.has(key))) keys.add(field.key);
  return keys;
}

export function onMigrateOf(process: Process, records: Records) {
  const hook = { required: [] as string[], optional: [] as string[], updates: [] as object[] };
  hook.updates.push(...retypingChecks(process.fields).map((as) => ({ as })));

  const isApproved = approvedJq(process);
  for (const [name, all] of records) {
    const fields = all.filter(({ key, source }) => !key.includes('.') && !source);
    const required = requiredKeys(fields);
    for (const { key } of fields)
      hook[required.has(key) ? 'required' : 'optional'].push(`$context.${name}.${key}`);

    for (const { filter, value } of updatesOf(fields, process.zone)) {
      const changed = `. + {${name}: (.${name} | ${filter})}`;
      const as = withDefinitions(`$context.${name} as $old | if $old then ${changed} else . end`);
      const approved = `[.${name} | ${value?.path} | select(. != null)] != [] and ${isApproved}`;
      hook.updates.push(value ? { title: value.title, as, approved } : { as });
    }
  }
  return hook;
}

/**
 * `onMigrate` and the carrying filters of `onSet` are not part of the format: older designs have
 * none, and each edit writes them again.
 */
export function withoutOnMigrate(definition: unknown): unknown {
  const document = valueAt(definition, 'document');
  const metadata = valueAt(document, 'metadata');
  const options = valueAt(metadata, 'pawl');
  if (!isObject(definition) || !isObject(document) || !isObject(metadata) || !isObject(options))
    return definition;

  const pawl = Object.fromEntries(Object.entries(options).filter(([key]) => key !== 'onMigrate'));
  if (Array.isArray(pawl.onSet)) pawl.onSet = pawl.onSet.filter((jq) => !isCarrier(jq));
  return { ...definition, document: { ...document, metadata: { ...metadata, pawl } } };
}
