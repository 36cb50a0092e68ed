/** A form for a value, with nested objects and lists. */

import {
  useEffect,
  useId,
  useLayoutEffect,
  useRef,
  useState,
  type CSSProperties,
  type ComponentType,
  type ReactNode,
} from 'react';
import { plainText } from '../lib/format';
import { isObject, valueAt } from '../lib/json';
import { Button, Checkbox } from '../ui';
import { comparisonError } from './comparisons';
import { applyRules } from './conditions';
import {
  ChoiceControl,
  JsonControl,
  NumberControl,
  StringControl,
  TimeControl,
  type ControlProps,
} from './controls';
import { FieldValue, FieldValues } from './FieldValue';
import {
  defaultOf,
  hintOf,
  Incomputable,
  type Computed,
  type FieldError,
  type FormField,
} from './schema';
import './forms.css';

interface PartProps extends ControlProps {
  /** The rejection, if it is about this value or a part of it. Its path starts here. */
  rejection?: FieldError;
  requiredToReject?: string[];
  isRejecting?: boolean;
  answer?: Record<string, unknown>;
  notes?: Map<string, string>;
  computed?: Computed;
}

/**
 * Holds a value as its last change has left it. An upload and a key can change two parts of it
 * before the next render, and the second change must not start from the rendered value.
 */
function useLatest<T>(value: T) {
  const latest = useRef(value);
  useLayoutEffect(() => {
    latest.current = value;
  }, [value]);
  return latest;
}

function Result({ field, computed }: { field: FormField; computed: Computed }) {
  const value = valueAt(computed.value, field.name);
  if (computed.deferred?.includes(field.name))
    return <span className="muted">Computed after you submit</span>;
  if (!(value instanceof Incomputable)) return <FieldValue field={field} value={value} />;
  return (
    <span className="field-error" role="alert" tabIndex={-1} data-incomputable>
      {value.message}
    </span>
  );
}

function Results({ computed }: { computed?: Computed }) {
  return computed?.fields
    .filter(({ kind }) => kind !== 'list')
    .map((field) => (
      <div key={field.name} className="form-result" role="group" aria-label={field.label}>
        <span>{field.label}</span>
        <Result field={field} computed={computed} />
      </div>
    ));
}

function below(rejection: FieldError | undefined, key: string): FieldError | undefined {
  return rejection?.path[0] === key ? { ...rejection, path: rejection.path.slice(1) } : undefined;
}

interface GroupProps extends PartProps {
  /** The columns of a table. */
  layout?: CSSProperties;
  children: ReactNode;
}

function Group({ field, label, error, value, layout, children }: GroupProps) {
  const id = useId();
  const count = Array.isArray(value) ? value.length : 0;
  const isAtLimit = count < (field.minItems ?? 0) || count >= (field.maxItems ?? Infinity);
  const note = error ?? (isAtLimit ? hintOf(field) : field.description);
  return (
    <fieldset
      className={layout ? 'form-group form-table stack' : 'form-group stack'}
      style={layout}
      tabIndex={-1}
      data-invalid={error && true}
      aria-describedby={note && id}
    >
      <legend>{label}</legend>
      {note && (
        <div id={id} className={error ? 'field-error' : 'field-hint'}>
          {note}
        </div>
      )}
      {children}
    </fieldset>
  );
}

function labelOf(member: FormField, isRequired: boolean, props: PartProps): string {
  const { name, label } = member;
  const note = props.requiredToReject?.includes(name)
    ? 'required to reject'
    : props.notes?.get(name);
  return member.required || note === '' || (isRequired && !note)
    ? label
    : `${label} (${note ?? 'optional'})`;
}

/** An optional object is omitted while it is blank, and none of its members is required then. */
function Members(props: PartProps) {
  const { field, required, requiredToReject, rejection, value, onChange } = props;
  const requiredNow = props.isRejecting ? requiredToReject : undefined;
  const members = isObject(value) ? value : {};
  const now = applyRules(field.rules, { ...members, ...props.answer });
  const latest = useLatest(value);
  const change = (name: string, member: unknown) => {
    const changed = { ...(isObject(latest.current) ? latest.current : {}), [name]: member };
    const { hidden } = applyRules(field.rules, { ...changed, ...props.answer });
    const next = Object.fromEntries(
      Object.entries(changed).filter(([key]) => !hidden.includes(key)),
    );
    latest.current = next;
    onChange(required || Object.values(next).some((each) => each !== undefined) ? next : undefined);
  };
  const parts = field.fields.map((member) => {
    const { name } = member;
    const computed = props.computed?.fields.find((each) => each.name === name);
    if (now.hidden.includes(name) || (computed && computed.kind !== 'list')) return null;
    if (member.isReadOnly) return <FieldValues key={name} fields={[member]} value={value} />;

    const isConditional = now.required.includes(name);
    const isRequired = isConditional || (requiredNow?.includes(name) ?? member.required);
    const message = comparisonError(field, member, value);
    const own = valueAt(value, name);
    const isBlank = own === null && !member.required && (member.kind !== 'json' || member.isFile);
    return (
      <Part
        key={name}
        field={member}
        label={labelOf(member, isConditional, props)}
        required={isRequired && (required || value !== undefined)}
        rejection={message ? { path: [], message } : below(rejection, name)}
        value={isBlank ? undefined : own}
        computed={computed && { ...computed, value: valueAt(props.computed?.value, name) }}
        onChange={(next) => change(name, next)}
      />
    );
  });

  // The results follow the last entry from which they can come, and precede the reason for an answer.
  const end = field.fields.findLastIndex(({ name }) => !props.notes?.get(name)) + 1;
  return parts.toSpliced(end, 0, <Results key="/results" computed={props.computed} />);
}

function ObjectControl(props: PartProps) {
  return (
    <Group {...props}>
      <Members {...props} />
    </Group>
  );
}

const COLUMNS_MAX = 6;

/** Returns the columns of a list whose items fit on one line each. */
function columnsOf({ item }: FormField, computed?: Computed): FormField[] | undefined {
  if (item?.kind !== 'object' || item.rules?.length) return undefined;

  const columns = [...item.fields, ...(computed?.fields ?? [])];
  const isSmall = ({ kind, isFile, isMultiline, isReadOnly }: FormField) =>
    !isMultiline && !isReadOnly && (isFile === true || !['list', 'object', 'json'].includes(kind));
  return columns.length <= COLUMNS_MAX && columns.every(isSmall) ? columns : undefined;
}

const isAmount = ({ kind }: FormField) => kind === 'number' || kind === 'integer';

function widthOf(column: FormField): string {
  if (isAmount(column)) return `minmax(0, ${column.currency ? 3 : 2}fr)`;
  return 'minmax(0, 4fr)';
}

function ListControl(props: PartProps) {
  const { field, required, rejection, computed, value, onChange } = props;
  const item = field.item as FormField;
  const items: unknown[] = Array.isArray(value) ? value : [];
  // The controls keep half-typed text, so each row needs a key that survives a removal.
  const [keys, setKeys] = useState(() => items.map((_, index) => index));
  const [added, setAdded] = useState<number>();
  const addButton = useRef<HTMLButtonElement>(null);
  const addedRow = useRef<HTMLDivElement>(null);
  useEffect(
    () => addedRow.current?.querySelector<HTMLElement>('input, select, textarea, button')?.focus(),
    [added],
  );
  const latest = useLatest(value);
  const latestKeys = useLatest(keys);
  const update = (edit: (list: unknown[]) => unknown[]) => {
    const next = edit(Array.isArray(latest.current) ? latest.current : []);
    latest.current = next;
    onChange(required || next.length > 0 ? next : undefined);
  };
  // The upload of a row can end after that row has moved, or was removed.
  const replace = (key: number | undefined, index: number, next: unknown) => {
    const at = key === undefined ? index : latestKeys.current.indexOf(key);
    if (at >= 0) update((list) => list.with(at, next ?? null));
  };
  const add = () => {
    const key = Math.max(added ?? 0, keys.at(-1) ?? 0) + 1;
    setKeys([...keys, key]);
    setAdded(key);
    update((list) => [...list, defaultOf(item) ?? null]);
  };
  const remove = (index: number) => {
    setKeys(keys.toSpliced(index, 1));
    update((list) => list.toSpliced(index, 1));
    addButton.current?.focus();
  };
  const columns = columnsOf(field, computed);
  const layout = columns && ({ '--columns': columns.map(widthOf).join(' ') } as CSSProperties);
  return (
    <Group {...props} layout={layout}>
      {columns && items.length > 0 && (
        <div className="form-table-head" aria-hidden="true">
          {columns.map((column) => (
            <span key={column.name} className={isAmount(column) ? 'shown-amount' : undefined}>
              {column.label}
            </span>
          ))}
        </div>
      )}
      {items.map((each, index) => {
        const label = `${item.label || field.label || 'Item'} ${index + 1}`;
        const key = keys[index];
        return (
          <div
            key={key}
            className={item.kind === 'object' ? 'form-item form-row' : 'form-item'}
            ref={key === added ? addedRow : undefined}
          >
            <Part
              field={item}
              label={label}
              required
              rejection={below(rejection, String(index))}
              value={each ?? undefined}
              computed={computed && { ...computed, value: (computed.value as unknown[])[index] }}
              onChange={(next) => replace(key, index, next)}
            />
            <Button
              variant="ghost"
              icon="trash"
              aria-label={`Remove ${label}`}
              onClick={() => remove(index)}
            />
          </div>
        );
      })}
      <Button
        ref={addButton}
        icon="plus"
        aria-label={`Add to ${field.label}`}
        disabledReason={
          items.length >= (field.maxItems ?? Infinity) ? 'The list is full.' : undefined
        }
        onClick={add}
      >
        Add
      </Button>
    </Group>
  );
}

/** The list keeps the order of the choices. */
function ChoicesControl(props: PartProps) {
  const { field, required, value, onChange } = props;
  const { choices, choiceLabels } = field.item as FormField;
  const chosen: unknown[] = Array.isArray(value) ? value : [];
  const toggle = (choice: unknown) => {
    const next = choices.filter((each) => chosen.includes(each) !== (each === choice));
    onChange(required || next.length > 0 ? next : undefined);
  };
  return (
    <Group {...props}>
      {choices.map((choice, index) => (
        <Checkbox
          key={index}
          label={choiceLabels[index] ?? plainText(choice)}
          checked={chosen.includes(choice)}
          onChange={() => toggle(choice)}
        />
      ))}
    </Group>
  );
}

function hasCheckboxes({ isUnique, item }: FormField, value: unknown): boolean {
  if (!isUnique || item?.kind !== 'choice') return false;
  return [value ?? []].flat().every((each) => item.choices.includes(each));
}

const CONTROLS: Record<FormField['kind'], ComponentType<PartProps>> = {
  string: StringControl,
  date: TimeControl,
  'date-time': TimeControl,
  number: NumberControl,
  integer: NumberControl,
  json: JsonControl,
  boolean: ChoiceControl,
  choice: ChoiceControl,
  list: ListControl,
  object: ObjectControl,
};

/** Whether the field's own control can show the value. Otherwise it would hide what is sent. */
function canShow({ kind }: FormField, value: unknown): boolean {
  if (value === undefined) return true;
  if (kind === 'list') return Array.isArray(value);
  if (kind === 'object') return isObject(value);
  if (kind === 'date') return typeof value === 'string' && /^\d{4}-\d\d-\d\d$/.test(value);
  return kind !== 'date-time' || (typeof value === 'string' && !Number.isNaN(Date.parse(value)));
}

function Part(props: PartProps) {
  const { field, value, rejection } = props;
  const [kind] = useState(canShow(field, value) ? field.kind : 'json');
  const [isChecked] = useState(kind === 'list' && hasCheckboxes(field, value));
  const Control = isChecked ? ChoicesControl : CONTROLS[kind];
  const isOwn = rejection && (rejection.path.length === 0 || kind === 'json');
  // An error takes the place of the description, which may say how to correct it.
  const error = isOwn ? `${rejection.message} ${field.description ?? ''}`.trim() : undefined;
  return <Control {...props} error={error} />;
}

interface SchemaFormProps {
  form: FormField;
  value: unknown;
  /** The members that the browser requires instead of the schema's, while `isRejecting`. */
  requiredToReject?: string[];
  isRejecting?: boolean;
  /** The member that the pressed button adds. The form's conditions can depend on it. */
  answer?: Record<string, unknown>;
  /** By member, the words that take the place of "optional". They can be empty. */
  notes?: Map<string, string>;
  computed?: Computed;
  /** Appears at its field, which takes the focus. */
  rejection?: FieldError;
  onChange: (value: unknown) => void;
}

export function SchemaForm({ form, value, rejection, onChange, ...rest }: SchemaFormProps) {
  const ref = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (rejection)
      ref.current?.querySelector<HTMLElement>('[aria-invalid=true], [data-invalid]')?.focus();
  }, [rejection]);
  const Root = form.kind === 'object' ? Members : Part;
  return (
    <div ref={ref} className="stack">
      <Root
        field={form}
        label={form.label}
        required
        {...rest}
        rejection={rejection}
        value={value}
        onChange={onChange}
      />
    </div>
  );
}
