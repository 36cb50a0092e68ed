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

/** The rows come first, because a total reads their computed columns. */
function filtersOf(fields: Field[], zone: string, isRow = false): string[] {
  const ofRows = fields.flatMap(({ key, columns = [] }) =>
    filtersOf(columns, zone, true).map((filter) => {
      const rows = `[.${key} | to_entries[] | $old.${key}[.key] as $old | .value | ${filter}]`;
      return `if .${key} then . + {${key}: ${rows}} else . end`;
    }),
  );
  return [
    ...ofRows,
    ...computedInOrder(fields).map((field) => fieldFilter(field, fields, zone, isRow)),
  ];
}

/** An edit can name only some fields of a record. The others keep their values. */
const MERGE = '$old + .';

/** Returns one expression for each computed field, because an expression has a limited size. */
export function onSetJq(records: Records, zone: string): string[] {
  return [...records].flatMap(([name, fields]) =>
    [MERGE, ...filtersOf(fields, zone)].map((filter) => {
      const changed = `. + {${name}: (.${name} | ${filter})}`;
      return withDefinitions(
        `$context.${name} as $old | if .${name} == $old then . else ${changed} end`,
      );
    }),
  );
}
