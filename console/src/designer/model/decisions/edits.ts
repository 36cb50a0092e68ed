// The expressions with which the engine completes an operator's edit, whichever program sends it.
// Each filter takes a record or a row, which was `$old` before the edit.
import { inputsOf } from '../formula';
import type { Field } from '../process';
import { computedInOrder, computedJq, withDefinitions } from '../record';
import type { Records } from '../tree';

function fieldFilter(field: Field, fields: Field[], zone: string, isRow: boolean): string {
  const { key, label } = field;
  const message = JSON.stringify(`${label} is computed; change the fields that it depends on`);

  // Rows can move, so a row that differs from the old one in its place proves no attempt to set it.
  const checked = isRow
    ? '$new'
    : `if .${key} | IN($old.${key}, $new) then $new else error(${message}) end`;
  const computed = `(${computedJq(field, fields, zone)}) as $new | . + {${key}: (${checked})}`;

  // An edit of something else must not move a value that was computed with `today()`.
  const involved = `{${[key, ...inputsOf(field, fields)].join(', ')}}`;
  return `if $old and ${involved} == ($old | ${involved}) then . else ${computed} end`;
}

/** Applies a filter to each row of a list. */
export function inRows(key: string, filter: string): string {
  const rows = `[.${key} | to_entries[] | $old.${key}[.key] as $old | .value | ${filter}]`;
  return `if .${key} then . + {${key}: ${rows}} else . end`;
}

/** The rows come first, because a total reads their computed columns. */
function filtersOf(fields: Field[], zone: string, isRow = false): string[] {
  const ofRows = fields.flatMap(({ key, columns = [] }) =>
    filtersOf(columns, zone, true).map((filter) => inRows(key, filter)),
  );
  return [
    ...ofRows,
    ...computedInOrder(fields).map((field) => fieldFilter(field, fields, zone, isRow)),
  ];
}

const EDITED = 'as $edited';

/** An edit also reaches the snapshots and prefills, or "Send back" would bring the old value back. */
const CARRY =
  `. as $new | [keys[] | select($new[.] != $old[.])] ${EDITED} | with_entries(` +
  'if (.key | endswith("_before")) and .value != null ' +
  'then .value |= with_entries(if .key | IN($edited[]) then .value = $new[.key] else . end) ' +
  'elif .key | IN($edited[] + "_entry") then .value = null else . end)';

function carriers(fields: Field[]): string[] {
  const ofRows = fields.flatMap(({ key, columns = [], outcomes }) =>
    outcomes ? carriers(columns).map((filter) => inRows(key, filter)) : [],
  );
  return [...ofRows, CARRY];
}

/** The carrying filters are not part of the format: older designs have none. */
export const isCarrier = (jq: unknown) => typeof jq === 'string' && jq.includes(EDITED);

/** An edit can name only some fields of a record. The others keep their values. */
const MERGE = '$old + .';

/** Returns one expression for each computed field, because an expression has a limited size. */
export function onSetJq(records: Records, zone: string, hasSnapshots: boolean): string[] {
  return [...records].flatMap(([name, fields]) =>
    [MERGE, ...filtersOf(fields, zone), ...(hasSnapshots ? carriers(fields) : [])].map((filter) => {
      const changed = `. + {${name}: (.${name} | ${filter})}`;
      return withDefinitions(
        `$context.${name} as $old | if .${name} == $old then . else ${changed} end`,
      );
    }),
  );
}
