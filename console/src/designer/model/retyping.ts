// Stops a migration that would give a stored value another currency, or a type that it does not
// have. The operator can enter the value again as part of the migration.
import { FIELD_TYPES, isComputed, REQUEST, type Field } from './process';
import { shownSchema } from './record';

/** An expression has a limited size. */
const FIELDS_PER_CHECK = 12;

function descriptionsOf(fields: Field[], outer: string[] = []): object[] {
  return fields.flatMap((field) => {
    const { key, label, type, currency, columns = [] } = field;
    const path = [...outer, key];
    // A formula is computed again, in its new type.
    const json = isComputed(field) ? undefined : shownSchema(field).type;
    const own = { path, label, type, name: FIELD_TYPES[type], currency, json };
    return [own, ...descriptionsOf(columns, path)];
  });
}

// `$f` describes a field of this version, and `$was` is that field in the previous one.
const CHECK = [
  `def stored($p): reduce $p[1:][] as $k ([.${REQUEST}[$p[0]]]; map(arrays[] | .[$k])) | map(values);`,
  'def kind: if type == "number" and . == floor then "integer", type else type end;',
  'reduce FIELDS[] as $f (.;',
  '(reduce $f.path[] as $k ({columns: $previous.designer.fields};',
  '[.columns // [] | .[] | select(.key == $k)][0])) as $was |',
  'if $was == null or [$was.type, $was.currency] == [$f.type, $f.currency] then .',
  'else stored($f.path) as $values |',
  'if $was.currency and $f.currency and $values != [] and $values == ($context | stored($f.path))',
  'then error("\\($f.label) is in \\($was.currency), but this version takes \\($f.currency); enter it again")',
  'elif $f.json and any($values[]; all(kind; . != $f.json))',
  'then error("\\($f.label) does not fit its new type, \\($f.name); enter it again")',
  'else . end end)',
].join(' ');

/** Returns updates for `onMigrate` that change nothing, but can fail. */
export function retypingChecks(fields: Field[]): string[] {
  const all = descriptionsOf(fields);
  const checks: string[] = [];
  for (let at = 0; at < all.length; at += FIELDS_PER_CHECK)
    checks.push(
      CHECK.replace('FIELDS', () => JSON.stringify(all.slice(at, at + FIELDS_PER_CHECK))),
    );
  return checks;
}
