/** Shows values as their schemas describe them: money, dates, labelled choices and tables. */

import { Shown } from '../inbox/Shown';
import { isObject, stringifyJson, valueAt } from '../lib/json';
import { formatMoney, isNumeric, spacedNumber } from '../lib/numbers';
import { isFileReference } from './files';
import type { FormField } from './schema';

const days = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeZone: 'UTC' });
const moments = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'long' });

const isAmount = ({ kind }: FormField) => kind === 'number' || kind === 'integer';

/** Returns undefined for a value that has no special form, or that does not fit its field. */
function textOf(field: FormField, value: unknown): string | undefined {
  const choice = field.choices.findIndex((each) => stringifyJson(each) === stringifyJson(value));
  if (choice >= 0) return field.choiceLabels[choice];
  if (isNumeric(value) && field.currency) return formatMoney(value, field.currency);
  if (isNumeric(value) && field.kind === 'number') return spacedNumber(value);

  const time = typeof value === 'string' ? Date.parse(value) : NaN;
  if (Number.isNaN(time)) return undefined;
  if (field.kind === 'date-time') return moments.format(time);
  // Date.parse takes 30 February for 2 March.
  const isDay = field.kind === 'date' && new Date(time).toISOString().slice(0, 10) === value;
  return isDay ? days.format(time) : undefined;
}

function Rows({
  field,
  columns,
  rows,
}: {
  field: FormField;
  columns: FormField[];
  rows: unknown[];
}) {
  const alignment = (column: FormField) => (isAmount(column) ? 'shown-amount' : undefined);
  return (
    <div className="shown-table" role="group" aria-label={field.label} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column.name} scope="col" className={alignment(column)}>
                {column.label}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr key={index}>
              {columns.map((column) => (
                <td key={column.name} className={alignment(column)} data-label={column.label}>
                  <FieldValue field={column} value={valueAt(row, column.name)} />
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export function FieldValue({ field, value = null }: { field: FormField; value: unknown }) {
  const { item } = field;
  if (field.kind === 'object' && isObject(value))
    return <FieldValues fields={field.fields} value={value} />;
  if (item && Array.isArray(value) && value.length > 0) {
    if (item.kind === 'object' && value.every(isObject))
      return <Rows field={field} columns={item.fields} rows={value} />;
    return <Shown value={value.map((each: unknown) => textOf(item, each) ?? each)} />;
  }
  return <Shown value={textOf(field, value) ?? value} />;
}

/** Lists the members of `value` that have a field, in the order of the fields. */
export function FieldValues({ fields, value }: { fields: FormField[]; value: unknown }) {
  const members = fields
    .map((field) => ({ field, member: valueAt(value, field.name) ?? null }))
    .filter(({ member }) => member !== null);
  if (members.length === 0) return null;
  return (
    <dl className="shown">
      {members.map(({ field, member }) => (
        <div
          key={field.name}
          className={typeof member === 'object' && !isFileReference(member) ? 'nested' : undefined}
        >
          <dt>{field.label}</dt>
          <dd>
            <FieldValue field={field} value={member} />
          </dd>
        </div>
      ))}
    </dl>
  );
}
