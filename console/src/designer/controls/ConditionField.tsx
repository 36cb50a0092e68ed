import { valueAt, type Task } from '../../diagram/graph';
import { pathWords } from '../../diagram/words';
import { displayValue, stringifyJson, tryParseJson } from '../../lib/json';
import { isNumeric } from '../../lib/numbers';
import { Checkbox } from '../../ui';
import { useDesigner } from '../context';
import type { DataField } from '../data/available';
import {
  canIgnoreCase,
  comparisonsFor,
  conditionText,
  hasValue,
  isDate,
  isOrdering,
  isPartial,
  isPath,
  parseCondition,
  type Clause,
  type Comparison,
  type Condition,
} from '../data/conditions';
import {
  literalReading,
  literalText,
  numberReading,
  parseDate,
  parseLiteral,
  parseNumber,
  parseTime,
} from '../data/literals';
import { markedPath, withoutMark } from '../data/marks';
import { useFields } from '../data/useFields';
import { clearValue, setValue, type Action } from '../edit/actions';
import { ChoiceField, TextField, withField, type ValueFieldProps } from '../inspector/fields';
import type { Place } from '../inspector/sample';
import { Builder, RemoveButton } from './Builder';
import { FieldPicker } from './FieldPicker';

interface ClauseProps {
  task: Task;
  place: Place;
  clause: Clause;
  /** Replaces the clause, or removes it. */
  toAction: (...clause: Clause[]) => Action;
}

const isFreeText = (field?: DataField) =>
  field?.type === 'string' && !field.choices && !isDate(field.format);

/** A choice is equal to an option or not, as a yes-or-no field is. */
const comparisonsOf = (field?: DataField) =>
  comparisonsFor(
    field?.choices && field.type !== 'number' ? 'boolean' : field?.type,
    field?.format,
  );

function firstValue(field: DataField | undefined): string {
  if (field?.choices) return stringifyJson(field.choices[0]);
  return { number: '0', boolean: 'true' }[field?.type ?? ''] ?? '""';
}

const withMark = (clause: Clause, field?: DataField): Clause =>
  field?.needsMark && isOrdering(clause.comparison)
    ? { ...clause, field: markedPath(field) }
    : clause;

function newClause(field: DataField): Clause {
  const clause = {
    field: field.path,
    comparison: comparisonsOf(field)[0] ?? 'is',
    ignoresCase: isFreeText(field),
    value: firstValue(field),
  };
  return withMark(clause, field);
}

/** jq compares a string with a number without an error, so the value gets the field's type. */
function operandOf(text: string, type: string | undefined, format?: string): string {
  const path = /^\$\{ (.*) \}$/.exec(text)?.[1];
  if (path !== undefined && isPath(path)) return path;
  if (type === 'number') return stringifyJson(parseNumber(text));
  if (isDate(format)) return stringifyJson(format === 'date' ? parseDate(text) : parseTime(text));
  return stringifyJson(type === 'string' ? text : parseLiteral(text));
}

function Operand({ place, clause, toAction, field }: ClauseProps & { field?: DataField }) {
  const literal = tryParseJson(clause.value).value;
  const isPart = isPartial(clause.comparison);
  const format = isPart ? undefined : field?.format;
  const type = isPart ? 'string' : (field?.type ?? (isNumeric(literal) ? 'number' : undefined));
  const choices = type === 'boolean' ? [true, false] : field?.choices;
  if (choices) {
    const label = (choice: unknown) =>
      type === 'boolean' ? (choice ? 'Yes' : 'No') : displayValue(choice);
    return (
      <ChoiceField
        label="Value"
        value={clause.value}
        options={choices.map((choice, at) => [
          stringifyJson(choice),
          field?.choiceLabels?.[at] ?? label(choice),
        ])}
        toAction={(value) => toAction({ ...clause, value })}
      />
    );
  }
  const text = type === 'string' ? displayValue(literal) : literalText(literal);
  return (
    <TextField
      label="Value"
      value={isPath(clause.value) ? `\${ ${clause.value} }` : text}
      placeholder={{ date: '2030-12-31', 'date-time': '2030-12-31 09:00' }[format ?? '']}
      toReading={type === 'number' ? numberReading : type ? undefined : literalReading}
      toAction={(typed) => toAction({ ...clause, value: operandOf(typed.trim(), type, format) })}
      picking={{
        place,
        types: type ? [type] : undefined,
        replaces: true,
        marks: isOrdering(clause.comparison),
      }}
    />
  );
}

function ClauseRow(props: ClauseProps) {
  const { task, place, clause } = props;
  const { attempt } = useDesigner();
  const { data, isPending } = useFields(task, place);
  const field = data?.fields.find(({ path }) => path === withoutMark(clause.field));
  // Any change of a comparison that has no mark yet adds it.
  const toAction = (...next: Clause[]) =>
    props.toAction(...next.map((each) => withMark(each, field)));
  const replace = (next: DataField) =>
    next.type === field?.type && next.format === field?.format && !next.choices && !field?.choices
      ? withMark({ ...clause, field: next.path }, next)
      : newClause(next);
  return (
    <fieldset className="builder-row clause" disabled={isPending}>
      <FieldPicker
        task={task}
        picking={{ place }}
        className="clause-field"
        title={clause.field}
        onPick={(next) => attempt(() => withField(next, props.toAction(replace(next))))}
      >
        <span className="truncate">{field?.label ?? pathWords(clause.field, task)}</span>
        <span className="truncate muted small">{field?.group}</span>
      </FieldPicker>
      <RemoveButton what="the comparison" changes={() => toAction().changes} />
      <ChoiceField
        label="Comparison"
        value={clause.comparison}
        options={comparisonsOf(field).map((each) => [each, each])}
        toAction={(chosen) =>
          toAction({
            ...clause,
            comparison: chosen as Comparison,
            value: clause.value || firstValue(field),
            ...(!field?.type && { ignoresCase: isPartial(chosen as Comparison) }),
          })
        }
      />
      {hasValue(clause.comparison) && <Operand {...props} toAction={toAction} field={field} />}
      {canIgnoreCase(clause.comparison) &&
        (isFreeText(field) || isPartial(clause.comparison) || clause.ignoresCase) && (
          <Checkbox
            label="Ignore upper and lower case"
            checked={Boolean(clause.ignoresCase)}
            onChange={({ target }) =>
              attempt(() => toAction({ ...clause, ignoresCase: target.checked }))
            }
          />
        )}
      {/^"-?\d[\d., ]*"$/.test(clause.value) && !isDate(field?.format) && !field?.choices && (
        <div className="field-hint">
          This value is a text. To compare amounts, make the field a number and enter the value
          again.
        </div>
      )}
      {field?.isOptional && isOrdering(clause.comparison) && (
        <div className="field-hint">
          {clause.field.endsWith('?')
            ? 'If this field is missing, it is less than every value.'
            : 'If this field is missing, the run stops with an incident.'}
        </div>
      )}
    </fieldset>
  );
}

interface ConditionFieldProps extends ValueFieldProps {
  task: Task;
  place: Place;
  /** The expression without any comparison. By default, the member is removed. */
  blank?: string;
}

export function ConditionField({ task, blank, ...props }: ConditionFieldProps) {
  const { base, path, place, placeholder } = props;
  const { source, attempt } = useDesigner();
  const at = [...base, ...path];
  const old = valueAt(source.value, at) ?? '';
  const condition = typeof old === 'string' ? parseCondition(old === blank ? '' : old) : undefined;
  const { join = 'and', clauses = [] } = condition ?? {};
  const write = (change: Partial<Condition>): Action => {
    const text = conditionText({ join, clauses, ...change }) || blank;
    return text ? setValue(at, text) : { changes: clearValue(source.value, at, base.length) };
  };
  return (
    <Builder text={{ ...props, type: 'expression' }} canShow={condition !== undefined}>
      {clauses.length > 1 && (
        <div className="builder-row">
          <ChoiceField
            label="Match"
            value={join}
            options={[
              ['and', 'All of these are true'],
              ['or', 'Any of these is true'],
            ]}
            toAction={(chosen) => write({ join: chosen as Condition['join'] })}
          />
        </div>
      )}
      {clauses.map((clause, index) => (
        <ClauseRow
          key={index}
          task={task}
          place={place}
          clause={clause}
          toAction={(...next) => write({ clauses: clauses.toSpliced(index, 1, ...next) })}
        />
      ))}
      <div className="row">
        {clauses.length === 0 && (
          <span className="muted small">{old === blank ? 'Never' : placeholder}</span>
        )}
        <FieldPicker
          task={task}
          picking={{ place }}
          small
          variant="ghost"
          icon="plus"
          onPick={(field) =>
            attempt(() => withField(field, write({ clauses: [...clauses, newClause(field)] })))
          }
        >
          Add a condition
        </FieldPicker>
      </div>
    </Builder>
  );
}
