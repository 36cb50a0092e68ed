// The tasks that keep the record: they store, save, restore and index its fields, and never wait.
import { expression, ownField, type Scope } from './calls';
import { IS_STOPPED } from './formula';
import { ENDED_BY, NOT_NEEDED, REQUEST, type Block, type Branch, type Each } from './process';
import { computeJq, withDefinitions, type Members } from './record';
import { keysOf } from './reversals';
import { restoreJq, saveJq } from './snapshots';
import { partName, withTail } from './taskNames';
import { conditionJq, readerOf } from './values';

/** An item of a list of tasks: its name, with its body. */
export type Task = Record<string, Members>;

export const task = (name: string, body: Members): Task => ({ [name]: body });

// The attributes of a run have 4 KiB together, and a character has up to four bytes.
export const SEARCHABLE_MAX = 8;
const ATTRIBUTE_LENGTH_MAX = 100;

function exporting({ record, records, process }: Scope, changed: string[], more = ''): Members {
  const compute = computeJq(records.get(record) ?? [], process.zone, changed);
  const as = `$context + {${record}: ($context.${record} + .${compute}${more})}`;
  return { export: { as: withDefinitions(as) } };
}

/** Adds the output of a task to the record. Computed fields change in the same step. */
export function storing(scope: Scope, written: string[]): Members {
  // A new value replaces the entry of an earlier round.
  const entries = written
    .filter((key) => scope.reversals.prefilled.has(key))
    .map((key) => ` | . + {${key}_entry: null}`);
  return exporting(scope, written, entries.join(''));
}

const SHORTENED = `if type == "string" then .[:${ATTRIBUTE_LENGTH_MAX}] else . end`;

// An empty field removes its attribute. Inside a list, the linter does not require a value.
const attributeOf = (key: string) => expression(`[$context.${REQUEST}.${key}][0] | ${SHORTENED}`);

export function attributesTask(name: string, keys: string[]): Task {
  const attributes = Object.fromEntries(keys.map((key) => [key, attributeOf(key)]));
  return task(withTail(name, 'record-index'), { call: 'pawl.attributes', with: attributes });
}

/** Updates the attributes of the searchable fields among those that were written. */
export function indexing(name: string, written: string[], scope: Scope): Task[] {
  const keys = written.filter((key) => ownField(scope, key)?.searchable);
  return scope.record === REQUEST && keys.length > 0 ? [attributesTask(name, keys)] : [];
}

/** Saves what a later exit or refusal restores to its value before the block. */
export function saving(name: string, { id }: Block, scope: Scope): Task[] {
  const parts = [...scope.reversals.byBranch.values()].filter(({ since }) => since === id);
  if (parts.length === 0) return [];

  const set = expression(`$context.${scope.record} | ${saveJq(id, parts)}`);
  return [task(name, { set, ...exporting(scope, []) })];
}

export function restoring(name: string, branch: Branch, scope: Scope): Task[] {
  const { record, records, process, reversals } = scope;
  const reversal = reversals.byBranch.get(branch);
  if (!reversal) return [];

  const how = { since: reversal.since, zone: process.zone, prefilled: reversals.prefilled };
  const jq = `$context.${record} | ${restoreJq(reversal, records.get(record) ?? [], how)}`;
  return [
    task(name, { set: expression(jq), ...exporting(scope, keysOf(reversal)) }),
    ...indexing(name, reversal.keys, scope),
  ];
}

/** Ends the requester's permission to withdraw. */
export const bindingTask = (name: string, scope: Scope) =>
  task(partName(name, 'record-binding'), { set: { withdrawable: false }, ...exporting(scope, []) });

/** Returns the tasks that precede a block. */
export function preparing(block: Block, scope: Scope): Task[] {
  const saved = saving(partName(block.id, 'record-save'), block, scope);
  if (scope.process.request?.withdrawUntil !== block.id) return saved;

  return [bindingTask(block.id, scope), ...saved];
}

/**
 * Returns the expressions of a loop that ends early. Items can finish in any order, so each result
 * has its index. The list changes only when its loop ends, so the condition reads a copy.
 */
export function endingEarly({ id, list, until }: Block & Each, outer: Scope) {
  if (!until) return undefined;

  const { record, records, process } = outer;
  const itemsWith = (unfinished: string) =>
    `(add as $done | $context.${record}.${list} | to_entries | map($done[.key | tostring] // ` +
    `(.value | if ${IS_STOPPED} then . else . + ${unfinished} end)))`;

  const compute = computeJq(records.get(record) ?? [], process.zone, [list]);
  const copy = `$context.${record} + {${list}: ${itemsWith('{outcome: null}')}}${compute}`;
  const holds = conditionJq(until, readerOf(records, '$now'), process);
  return {
    collect: `{($index | tostring): $context.${id}}`,
    until: withDefinitions(`($context + {${record}: (${copy})}) as $now | ${holds}`),
    items: itemsWith(`{outcome: "${NOT_NEEDED}", is_stopped: true}`),
  };
}

/** Values or expressions. */
interface End {
  isStopped: boolean | string;
  endedBy: string;
}

/** Gives a request or an item its outcome. An item that was stopped earlier stays as it is. */
export function ending(outcome: string, how: End, scope: Scope): Members {
  const { record, process } = scope;
  if (record === REQUEST || process.format === 1) {
    const { request, detailed } = process;
    const set = {
      outcome,
      ...(request && detailed && { [ENDED_BY]: how.endedBy }),
      ...(request?.mayWithdraw === 'exit' && { withdrawable: false }),
    };
    return { set, ...exporting(scope, []) };
  }

  const item = `$context.${record}`;
  const ended = `if ${item}${IS_STOPPED} then ${item} else ${item} + . end`;
  const as = `$context + {${record}: (${ended})}`;
  return { set: { outcome, is_stopped: how.isStopped }, export: { as } };
}
