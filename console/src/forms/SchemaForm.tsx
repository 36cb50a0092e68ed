/** A form for a value, with nested objects and lists. */

import { useEffect, useId, useRef, useState, type ComponentType, type ReactNode } from 'react';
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
import { FieldValues } from './FieldValue';
import { defaultOf, hintOf, type FieldError, type FormField } from './schema';
import './forms.css';

interface PartProps extends ControlProps {
  /** The rejection, if it is about this value or a part of it. Its path starts here. */
  rejection?: FieldError;
  requiredToReject?: string[];
  isRejecting?: boolean;
  answer?: Record<string, unknown>;
  notes?: Map<string, string>;
}

function below(rejection: FieldError | undefined, key: string): FieldError | undefined {
  return rejection?.path[0] === key ? { ...rejection, path: rejection.path.slice(1) } : undefined;
}

function Group({ field, label, error, value, children }: PartProps & { children: ReactNode }) {
  const id = useId();
  const count = Array.isArray(value) ? value.length : 0;
  const isAtLimit = count < (field.minItems ?? 0) || count >= (field.maxItems ?? Infinity);
  const note = error ?? (isAtLimit ? hintOf(field) : field.description);
  return (
    <fieldset
      className="form-group stack"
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
  return member.required || (isRequired && !note) ? label : `${label} (${note ?? 'optional'})`;
}

/** An optional object is omitted while it is blank, and none of its members is required then. */
function Members(props: PartProps) {
  const { field, required, requiredToReject, rejection, value, onChange } = props;
  const requiredNow = props.isRejecting ? requiredToReject : undefined;
  const members = isObject(value) ? value : {};
  const now = applyRules(field.rules, { ...members, ...props.answer });
  const change = (name: string, member: unknown) => {
    const changed = { ...members, [name]: member };
    const { hidden } = applyRules(field.rules, { ...changed, ...props.answer });
    const next = Object.fromEntries(
      Object.entries(changed).filter(([key]) => !hidden.includes(key)),
    );
    onChange(required || Object.values(next).some((each) => each !== undefined) ? next : undefined);
  };
  return field.fields.map((member) => {
    const { name } = member;
    if (now.hidden.includes(name)) return null;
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
        onChange={(next) => change(name, next)}
      />
    );
  });
}

function ObjectControl(props: PartProps) {
  return (
    <Group {...props}>
      <Members {...props} />
    </Group>
  );
}

function ListControl(props: PartProps) {
  const { field, required, rejection, value, onChange } = props;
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
  const add = () => {
    const key = Math.max(added ?? 0, keys.at(-1) ?? 0) + 1;
    setKeys([...keys, key]);
    setAdded(key);
    onChange([...items, defaultOf(item) ?? null]);
  };
  const remove = (index: number) => {
    setKeys(keys.toSpliced(index, 1));
    onChange(required || items.length > 1 ? items.toSpliced(index, 1) : undefined);
    addButton.current?.focus();
  };
  return (
    <Group {...props}>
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
              onChange={(next) => onChange(items.with(index, next ?? null))}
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
  /** By member, the words that take the place of "optional". */
  notes?: Map<string, string>;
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
